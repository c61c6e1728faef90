package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.GENESIS;
import static io.meshpay.state.rules.EpochLedger.KEYS;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.state.rules.TestShards.account;
import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.CapacityMessage.Pair;
import io.meshpay.state.rules.CapacityMessage.Question;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the counts and messages behind the rule that {@link ShardedCapacityTest} tests. */
final class ForeignCapacityTest {
  private static final PublicKey PAYER = account(0, 1);
  private static final PublicKey KNOWN = account(1, 2);
  private static final PublicKey NEW = account(1, 3);

  /** A shard that reports this much growth has no room left. */
  private static final long FULL = 10_000;

  private final TestShards shards = TestShards.funding(2, PAYER, KNOWN);
  private final TestShard source = shards.get(0);
  private final CrossShardCredits credits = source.ledger().credits();

  ForeignCapacityTest() throws IOException {}

  @Test
  void payeeTakesUpTheWindowFromItsVoteUntilItsCreditIsReported() throws IOException {
    TransferOrder first = pay(PAYER, NEW, 1, 0);
    Order thaw = thaw(first, pay(PAYER, NEW, 2, 0), pay(PAYER, account(0, 4), 2, 0));
    assertUnreported(2, source.vote(thaw));
    assertUnreported(3, source.vote(first));
    assertUnreported(3, source.execute(first));
    assertUnreported(2, source.execute(thaw));
    shards.quiesce();
    assertUnreported(1, source.vote(pay(PAYER, NEW, 1, 2)));
    Order withdrawal = withdrawal(PAYER, 1, 2);
    assertUnreported(0, source.execute(withdrawal));
    assertUnreported(0, source.settle(receipt(withdrawal, 0, Outcome.VOIDED, 1)));
  }

  /** Also asserts that opening the store again finds the same counts and limits. */
  private void assertUnreported(long payees, @Nullable ErrorCode refusal) {
    assertNull(refusal);
    Ledger reopened = open(source.store());
    reopened.credits().accept(shards.report(0, 1));
    assertEquals(payees, credits.capacity().unreported(1));
    assertEquals(payees, reopened.credits().capacity().unreported(1));
    assertEquals(source.ledger().usage(), reopened.usage());
    assertEquals(source.state(), LedgerState.of(reopened, source.store()));
  }

  private Ledger open(AccountStore store) {
    return Ledger.open(store, GENESIS, List.of(), KEYS, () -> 7, source.ledger().shard());
  }

  @Test
  void shareExcludesTheGenesisEntriesOfAllShards() {
    AccountStore store = new HeapAccountStore(1000);
    Ledger ledger = open(store);
    // Genesis has 4 gateway entries, the salt and 2 shard entries. The window is 31.
    assertEquals(7.0 / (7 + Math.floorDiv(800 - 7, 2) - 31), ledger.usage());
    for (PublicKey account : List.of(PAYER, KNOWN, NEW)) {
      ledger.credit(TestOrder.buffer(account), 0, USD, 1);
    }
    assertEquals(8.0 / (8 + Math.floorDiv(800 - 10, 2) - 30), ledger.usage());
    assertEquals(ledger.usage(), open(store).usage());
  }

  @Test
  void onlyTheLatestReportCountsAndAFullShardStillTakesKnownPayees() {
    TransferOrder toKnown = pay(PAYER, KNOWN, 1, 0);
    TransferOrder toNew = pay(PAYER, NEW, 1, 0);
    report(5, 0);
    report(5, FULL);
    report(4, 0);
    assertEquals(ErrorCode.OVERLOADED, source.vote(toNew));
    assertEquals(ErrorCode.OVERLOADED, source.vote(thaw(toKnown, toNew)));
    assertNull(source.vote(thaw(toKnown, pay(PAYER, account(0, 4), 1, 0))));
    assertNull(source.vote(toKnown));
  }

  @Test
  void payeeIsRefusedForGoodOnlyIfItIsAbsentAndItsShardIsFull() {
    long full = 0;
    do {
      report(1, ++full);
    } while (credits.capacity().allows(1, 1, false) && full < FULL);
    assertEquals(ErrorCode.OVERLOADED, ask(0));
    report(1, full - 1, answer(0, false));
    assertEquals(ErrorCode.ACCOUNTS_FULL, ask(0));
    report(1, full - 2);
    assertEquals(ErrorCode.OVERLOADED, ask(0));
    report(1, full, answer(0, true));
    assertEquals(ErrorCode.OVERLOADED, ask(0));
  }

  @Test
  void questionsAndAbsentPayeesAreBounded() {
    int max = CapacityMessage.QUESTIONS_MAX;
    for (int number = 0; number <= max; number++) {
      assertEquals(ErrorCode.OVERLOADED, ask(number));
    }
    List<Question> asked = credits.capacity().query(1).questions();
    assertEquals(max, asked.size());
    report(1, FULL, asked.getFirst());
    assertTrue(credits.wantsReport(1));
    report(1, FULL, asked.toArray(Question[]::new));
    assertFalse(credits.wantsReport(1));
    for (int number = max; number < 4 * max; number++) {
      report(1, FULL, answer(number, false));
    }
    assertEquals(ErrorCode.ACCOUNTS_FULL, ask(0));
    report(1, FULL, answer(4 * max, false));
    assertEquals(ErrorCode.OVERLOADED, ask(0));
  }

  @Test
  void shardReservesOnlyAbsentPairsOfItsOwnAccountsAndTokens() throws IOException {
    TestShard destination = shards.get(1);
    List<Question> questions =
        Stream.of(new Pair(NEW, 9), new Pair(PAYER, USD), new Pair(KNOWN, USD), new Pair(NEW, USD))
            .map(pair -> new Question(pair, 1, false, false))
            .toList();
    byte[] query = new CapacityMessage(0, 1, 0, 0, 0, questions).toBytes();
    CapacityMessage report =
        CapacityMessage.parse(
            destination.ledger().credits().report(query).resultNow(), source.ledger().shard());
    assertEquals(
        List.of(false, false, true, true),
        report.questions().stream().map(Question::isCovered).toList());
    assertEquals(1, report.growth());

    // The entry takes the place of its reservation, also for the next leader.
    assertNull(source.execute(pay(PAYER, NEW, 1, 0)));
    double usage = destination.ledger().usage();
    destination.lead();
    assertEquals(usage, destination.ledger().usage());
    shards.quiesce();
    assertEquals(usage, destination.ledger().usage());
    destination.lead();
    assertEquals(usage, destination.ledger().usage());
  }

  @Test
  void reservationIsLoggedOnceAndEveryReportWaitsForIt() {
    ByteArrayOutputStream records = new ByteArrayOutputStream();
    TestReservationLog log = new TestReservationLog(records);
    CrossShardCredits destination = shards.get(1).ledger().credits();
    assertThrows(IllegalArgumentException.class, () -> destination.lead(new byte[1], log));
    destination.lead(new byte[0], log);
    for (int again = 0; again < 2; again++) {
      byte[] report = destination.report(query(0)).resultNow();
      assertEquals(
          List.of(answer(0, true)),
          CapacityMessage.parse(report, source.ledger().shard()).questions());
      assertEquals(PayeeReservations.RECORD_BYTES, records.size());
    }
    log.isStalled = true;
    assertFalse(destination.report(query(1)).isDone());
    log.isStalled = false;
    assertFalse(destination.report(query(1)).isDone());
  }

  private static byte[] query(int number) {
    return new CapacityMessage(0, 1, 0, 0, 0, List.of(answer(number, false))).toBytes();
  }

  @Test
  void accountWithoutAVoteTakesUpNoWindow() {
    assertEquals(0, shards.get(1).ledger().credits().capacity().unreported(0));
    assertNull(shards.get(1).execute(pay(KNOWN, KNOWN, 1, 0)));
    assertEquals(0, shards.get(1).ledger().credits().capacity().unreported(0));
  }

  @Test
  void foreignPaymentDoesNotCreditTheRecipientOfAnEarlierVote() {
    assertUnreported(0, source.vote(pay(PAYER, PAYER, 1, 0)));
    assertUnreported(1, source.execute(pay(PAYER, NEW, 1, 0)));
  }

  @Test
  void payerThatHasAskedTooOftenCausesNoQuestion() {
    report(1, FULL);
    source
        .ledger()
        .limiter()
        .enforce(new QuotaSettings(9, 1, 9, 1, 0, 1 << 30), 9, () -> 0, () -> 7);
    for (int i = 0; i < 16; i++) {
      assertEquals(ErrorCode.OVERLOADED, source.vote(pay(PAYER, NEW, 1, 0)));
    }
    report(1, FULL, credits.capacity().query(1).questions().getFirst());
    assertEquals(ErrorCode.ACCOUNTS_FULL, source.vote(pay(PAYER, NEW, 1, 0)));
    assertFalse(credits.wantsReport(1));
  }

  private void report(long position, long growth, Question... answers) {
    credits.accept(new CapacityMessage(1, 0, position, 0, growth, List.of(answers)).toBytes());
  }

  /** Refuses an order that has a payee and a claimant of its own for each number. */
  private @Nullable ErrorCode ask(int number) {
    LedgerVerdict verdict = new LedgerVerdict();
    credits.capacity().refuse(1, pay(PAYER, account(1, 100 + number), 1, number), false, verdict);
    return verdict.error();
  }

  private static Question answer(int number, boolean isCovered) {
    return new Question(new Pair(account(1, 100 + number), USD), 0, false, isCovered);
  }
}
