package io.meshpay.state.rules;

import static io.meshpay.protocol.error.ErrorCode.ACCOUNTS_FULL;
import static io.meshpay.protocol.error.ErrorCode.OVERLOADED;
import static io.meshpay.state.rules.EntryQuotaTest.quota;
import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.GENESIS;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.HeapAccountStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class VoteLimiterTest {
  private static final int ENTRIES_MAX = 300;
  private static final QuotaSettings RATES = QuotaSettings.of(ENTRIES_MAX, 10, 1);

  /** The accounts that the two entry queues hand out at once. */
  private static final int SHARED_ACCOUNTS = 6;

  private final Map<PublicKey, Long> next = new HashMap<>();
  private final LedgerVerdict verdict = new LedgerVerdict();
  private long clockMicros = TestOrder.NOW;
  private int accounts = 100;
  private EpochLedger site = limited(empty(), RATES);

  private static EpochLedger empty() {
    return new EpochLedger(new HeapAccountStore(ENTRIES_MAX), GENESIS, List.of());
  }

  private EpochLedger limited(EpochLedger ledger, QuotaSettings rates) {
    SplittableRandom salt = new SplittableRandom(1);
    ledger.ledger.limiter().enforce(rates, 1_000_000, () -> clockMicros, salt::nextLong);
    return ledger;
  }

  private void elapse(Duration time) {
    clockMicros += time.toNanos() / 1000;
  }

  private PublicKey fresh() {
    return TestOrder.account(accounts++);
  }

  private long next(PublicKey account) {
    return next.getOrDefault(account, 0L);
  }

  private static TransferOrderDecoder decoder(TransferOrder order) {
    return new TransferOrderDecoder().wrap(new UnsafeBuffer(order.toBytes()), 0);
  }

  /** Pays, and returns false if the quota defers the vote. */
  private boolean pays(PublicKey payer, PublicKey payee, long amount) {
    TransferOrderDecoder order = decoder(pay(payer, payee, amount, next(payer)));
    site.ledger.vote(order, verdict);
    if (!verdict.isAccepted()) {
      assertEquals(verdict.detail() > 600_000 ? ACCOUNTS_FULL : OVERLOADED, verdict.error());
      assertTrue(verdict.detail() > 0);
      return false;
    }
    site.ledger.execute(order, verdict);
    next.merge(payer, 1L, Long::sum);
    return true;
  }

  private boolean withdraws(PublicKey payer, long amount, Outcome outcome) {
    Order order = withdrawal(payer, amount, next(payer));
    if (site.vote(order) == ACCOUNTS_FULL) {
      return false;
    }
    assertNull(site.executed(order).settle(receipt(order, 0, outcome, 1)));
    next.merge(payer, 1L, Long::sum);
    return true;
  }

  private PublicKey toppedUp(long amount) {
    PublicKey visitor = fresh();
    assertTrue(pays(GATEWAY, visitor, amount));
    return visitor;
  }

  /** Passes one cent along fresh keys until that is refused. The last key holds it. */
  private List<PublicKey> chain(PublicKey first) {
    List<PublicKey> chain = new ArrayList<>(List.of(first));
    for (PublicKey payee = fresh(); pays(chain.getLast(), payee, 1); payee = fresh()) {
      chain.add(payee);
    }
    return chain;
  }

  @Test
  @Tag("slow")
  void oneCentLeavesRoomForTopUpsFirstSalesAndCashOuts() {
    PublicKey regular = toppedUp(5000);
    List<PublicKey> chain = chain(toppedUp(1));
    assertTrue(chain.size() <= EntryQuota.PER_CREDIT + SHARED_ACCOUNTS, chain.size() + " keys");
    for (int i = chain.size() - 1; i > 0; i--) {
      int cancelled = 0;
      while (withdraws(chain.get(i), 1, Outcome.VOIDED)) {
        cancelled++;
      }
      assertTrue(cancelled >= 1, "the first withdrawal of every account is free");
      assertTrue(pays(chain.get(i), chain.get(i - 1), 1));
    }

    assertTrue(site.ledger.usage() < 1, "usage " + site.ledger.usage());
    assertTrue(pays(toppedUp(2000), fresh(), 300));
    assertTrue(pays(regular, fresh(), 300));
    assertTrue(withdraws(regular, 1000, Outcome.VOIDED));
    assertTrue(withdraws(regular, 1000, Outcome.SETTLED));
  }

  @Test
  void aRefusalChangesNothingAndTheSameOrderSucceedsAtItsTurn() {
    PublicKey last = chain(toppedUp(1)).getLast();
    PublicKey payee = fresh();
    LedgerState before = site.state();
    assertFalse(pays(last, payee, 1));
    assertEquals(before, site.state());

    elapse(Duration.ofMillis(verdict.detail() - 1));
    assertFalse(pays(last, payee, 1));
    elapse(Duration.ofMillis(1));
    assertTrue(pays(last, payee, 1));
  }

  @Test
  void aTopUpReleasesAWaitingOrderAtOnce() {
    PublicKey last = chain(toppedUp(1)).getLast();
    assertTrue(pays(GATEWAY, last, 1));
    assertTrue(pays(last, fresh(), 1));
  }

  @Test
  void retryingFasterDoesNotTakeTheTurnOfAnotherAccount() {
    TurnQueue queue = new TurnQueue(10, 0);
    assertEquals(10, queue.waitMicros(1, 1, 0));
    assertEquals(20, queue.waitMicros(2, 1, 0));
    assertEquals(0, queue.waitMicros(1, 1, 10));
    queue.use(1);
    assertEquals(20, queue.waitMicros(1, 1, 10));
    assertEquals(0, queue.waitMicros(2, 1, 20));
  }

  @Test
  void aFullQueueAdmitsClaimantsAgainOnceTurnsAreDue() {
    TurnQueue queue = new TurnQueue(1_000_000, 0);
    for (int claimant = 0; claimant < TurnQueue.CLAIMANTS_MAX; claimant++) {
      assertEquals((claimant + 1) * 1_000_000L, queue.waitMicros(claimant, 1, 0));
    }
    assertEquals(1_000_000, queue.waitMicros(-1, 1, 0));
    assertTrue(queue.waitMicros(-1, 1, 1_000_000) > 1_000_000);
    assertEquals(0, queue.waitMicros(-1, 1, (TurnQueue.CLAIMANTS_MAX + 1) * 1_000_000L));
  }

  @Test
  void aFullQueueForgetsDueTurnsAtMostOncePerSecond() {
    TurnQueue queue = new TurnQueue(1000, 0);
    for (int claimant = 1; claimant <= TurnQueue.CLAIMANTS_MAX; claimant++) {
      assertEquals(claimant * 1000L, queue.waitMicros(claimant, 1, 0));
    }
    assertEquals(4_096_000, queue.waitMicros(-1, 1, 1000));
    assertEquals(1_000_000, queue.waitMicros(-2, 1, 1_000_999));
    assertEquals(3_097_000, queue.waitMicros(-2, 1, 1_001_000));
    assertEquals(3_095_000, queue.waitMicros(TurnQueue.CLAIMANTS_MAX, 1, 1_001_000));
  }

  @Test
  void everyNewVoteIsLimitedOnceItHasPassedTheOtherChecks() {
    QuotaSettings closed = new QuotaSettings(0, 1_000_000, 0, 1_000_000, 0, 1_000_000);
    EpochLedger ledger = limited(EpochLedger.funded(), closed);
    TransferOrder transfer = pay(ALICE, BOB, 1, 0);
    Order withdrawal = withdrawal(ALICE, 1, 0);
    for (Order order : List.of(transfer, withdrawal, thaw(transfer))) {
      assertEquals(OVERLOADED, ledger.vote(order));
    }
    EpochLedger later = ledger.change(EpochLedger.REVOKED, transfer, withdrawal);
    assertNull(limited(later, closed).recertify(withdrawal));
    EpochLedger voted = EpochLedger.funded();
    assertNull(voted.vote(withdrawal));
    assertNull(limited(voted, closed).vote(withdrawal));
    assertEquals(ACCOUNTS_FULL, limited(EpochLedger.funded(7), closed).vote(withdrawal));
  }

  @Test
  void payerWithoutQuotaPaysOnlyKnownPayeesInEveryShard() throws IOException {
    PublicKey payer = TestShards.account(0, 1);
    PublicKey known = TestShards.account(1, 2);
    TestShards shards = TestShards.funding(2, known);
    assertNull(shards.get(1).execute(pay(known, payer, 10, 0)));
    shards.quiesce();
    TestShard source = shards.get(0);
    QuotaSettings noEntries = new QuotaSettings(0, 1, 100, 1, 0, 1_000_000_000);
    source.ledger().limiter().enforce(noEntries, 1000, () -> clockMicros, () -> 7);
    assertEquals(ACCOUNTS_FULL, source.vote(pay(payer, TestShards.account(1, 3), 1, 0)));
    assertNull(source.vote(pay(payer, known, 1, 0)));
    assertNull(source.execute(pay(payer, known, 1, 0)));
    assertNull(source.vote(pay(payer, GATEWAY, 1, 1)));
  }

  @Test
  void aClockThatIsSetBackDelaysNoTurn() {
    PublicKey last = chain(toppedUp(1)).getLast();
    Duration wait = Duration.ofMillis(verdict.detail());
    elapse(Duration.ofDays(-4000));
    assertFalse(pays(last, fresh(), 1));
    elapse(wait);
    assertTrue(pays(last, fresh(), 1));
  }

  @Test
  void aRestartAndAnEpochDoNotRenewTheQuota() {
    PublicKey last = chain(toppedUp(1)).getLast();
    site = limited(site.reopen(), RATES);
    List<PublicKey> afterRestart = chain(last);
    assertTrue(afterRestart.size() <= 1 + SHARED_ACCOUNTS);

    site = limited(site.change(EpochLedger.REVOKED), RATES);
    assertTrue(chain(afterRestart.getLast()).size() <= 2 + SHARED_ACCOUNTS);
  }

  @Test
  void aVisitorPaysNewStallsAndCashesOutInALaterEpoch() {
    PublicKey visitor = toppedUp(2000);
    site = limited(site.change(EpochLedger.REVOKED), withoutSharedQueues());
    for (int i = 0; i < 5; i++) {
      assertTrue(pays(visitor, fresh(), 100));
    }
    assertNull(site.vote(withdrawal(visitor, 1500, next(visitor))));
  }

  private static QuotaSettings withoutSharedQueues() {
    long day = Duration.ofDays(1).toNanos() / 1000;
    return new QuotaSettings(RATES.ownOrders(), RATES.ownOrderMicros(), 0, day, 0, day);
  }

  @Test
  @Tag("slow")
  void ordinaryVisitorsAndStallsNeverNeedTheSharedQueues() {
    site = limited(empty(), withoutSharedQueues());
    PublicKey stall = fresh();
    PublicKey voucher = toppedUp(20_000);
    PublicKey visitor = fresh();
    assertTrue(pays(voucher, visitor, 20_000));
    for (int i = 0; i < 150; i++) {
      assertTrue(pays(visitor, stall, 100));
    }
    PublicKey friend = fresh();
    assertTrue(pays(visitor, friend, 500));
    assertTrue(pays(friend, stall, 100));
    assertTrue(withdraws(friend, 400, Outcome.SETTLED));
    for (int i = 0; i < 3; i++) {
      assertTrue(pays(visitor, fresh(), 100));
    }
    assertTrue(withdraws(visitor, 4200, Outcome.SETTLED));

    // The stall sells a drink and refunds its cup every second for an hour, and then withdraws
    // again and again.
    for (int i = 0; i < 3600; i++) {
      elapse(Duration.ofSeconds(1));
      PublicKey customer = TestOrder.account(1000 + i % 100);
      assertTrue(i % 1000 >= 100 || pays(GATEWAY, customer, 2000));
      assertTrue(pays(customer, stall, 200), "sale " + i);
      assertTrue(pays(stall, customer, 50), "refund " + i);
    }
    for (int i = 0; i < 50; i++) {
      elapse(Duration.ofSeconds(1));
      assertTrue(withdraws(stall, 10, Outcome.SETTLED));
    }
  }

  @Test
  @Tag("slow")
  void theDescendantsOfOneCreditHaveABoundedRateOfOrders() {
    List<PublicKey> chain = chain(toppedUp(1));
    assertTrue(pays(chain.getLast(), chain.getFirst(), 1));
    circulate(chain);
    elapse(Duration.ofSeconds(100));

    long orders = circulate(chain);

    assertTrue(orders > 0 && orders <= 100 * (EntryQuota.PER_CREDIT / 10.0 + 2 * 10), "" + orders);
    assertTrue(pays(toppedUp(100), chain.getFirst(), 1), "others keep their own rate");
  }

  /** Spends every order that these accounts can get. Returns their number. */
  private long circulate(List<PublicKey> chain) {
    long votes = site.ledger.votes();
    for (int i = 0; i < chain.size(); i++) {
      PublicKey holder = chain.get(i);
      while (pays(holder, holder, 1)) {
        assertTrue(site.ledger.votes() - votes < 100_000);
      }
      // An execution is never refused, so the test can move the cent without a vote.
      PublicKey successor = chain.get((i + 1) % chain.size());
      site.ledger.execute(decoder(pay(holder, successor, 1, next(holder))), verdict);
      assertTrue(verdict.hasChanged());
      next.merge(holder, 1L, Long::sum);
    }
    return site.ledger.votes() - votes;
  }

  @Test
  @Tag("slow")
  void votesForWithdrawalsThatAreNeverCertifiedUseUpTheQuota() {
    PublicKey payer = toppedUp(1);
    long number = 0;
    while (site.vote(withdrawal(payer, 1, number)) == null) {
      site.executed(pay(payer, payer, 1, number++));
    }
    assertEquals(EntryQuota.PER_CREDIT + RATES.sharedEntries(), number);
  }

  @Test
  void thawsCannotCreateAccountsBeyondTheQuota() {
    PublicKey payer = toppedUp(1000);
    for (long number = 0; ; number += 2) {
      Order thaw = thaw(pay(payer, fresh(), 1, number), pay(payer, fresh(), 2, number));
      var refusal = site.vote(thaw);
      if (refusal != null) {
        assertEquals(ACCOUNTS_FULL, refusal);
        break;
      }
      site.executed(thaw);
    }
    assertTrue(site.ledger.accounts() < EntryQuota.PER_CREDIT + RATES.sharedEntries());
  }

  @Test
  void duplicatesAndCarriedOrdersAreNotLimited() {
    QuotaSettings closed = new QuotaSettings(0, 1_000_000, 0, 1_000_000, 0, 1_000_000);
    Order order = pay(ALICE, BOB, 1, 0);
    EpochLedger ledger = EpochLedger.funded();
    assertNull(ledger.vote(order));
    assertNull(limited(ledger, closed).vote(order));

    EpochLedger later = ledger.change(EpochLedger.REVOKED, order, pay(ALICE, BOB, 2, 0));
    assertNull(limited(later, closed).recertify(order));
  }

  @Test
  void onlyAGatewaysCreditBringsQuotaToAnotherShard() throws IOException {
    PublicKey payer = TestShards.account(0, 1);
    TestShards shards = TestShards.funding(2, payer);
    int other = shards.of(GATEWAY) == shards.get(0) ? 1 : 0;
    PublicKey credited = TestShards.account(other, 2);
    PublicKey paid = TestShards.account(1, 3);

    assertNull(shards.of(GATEWAY).execute(pay(GATEWAY, credited, 5, 0)));
    assertNull(shards.of(payer).execute(pay(payer, paid, 1000, 0)));
    shards.quiesce();

    assertEquals(EntryQuota.PER_CREDIT, quota(shards.of(credited).store(), credited));
    shards.of(credited).crashAndRebuild();
    assertEquals(EntryQuota.PER_CREDIT, quota(shards.of(credited).store(), credited));
    assertEquals(0, quota(shards.of(paid).store(), paid));
    assertEquals(EntryQuota.PER_CREDIT - 1, quota(shards.of(payer).store(), payer));
  }

  @Test
  @Tag("slow")
  void reservationsInAnotherShardAreLimitedAlthoughNoVoteFollows() throws IOException {
    List<PublicKey> payers = IntStream.range(0, 9).mapToObj(i -> TestShards.account(0, i)).toList();
    TestShards shards =
        new TestShards(TestShards.Epoch.funding(payers, ENTRIES_MAX), 2, new SplittableRandom(1));
    TestShard source = shards.get(0);
    source.ledger().limiter().enforce(RATES, 1_000_000, () -> clockMicros, () -> 7);
    for (PublicKey abandoning : payers.subList(1, payers.size())) {
      var _ = source.vote(pay(abandoning, TestShards.account(1, accounts++), 1, 0));
    }
    PublicKey payer = payers.getFirst();
    long number = 0;
    while (source.vote(pay(payer, TestShards.account(1, accounts++), 1, number)) == OVERLOADED) {
      shards.quiesce();
      assertNull(source.execute(pay(payer, payer, 1, number++)));
    }

    assertTrue(number > 0 && number <= 16 + SHARED_ACCOUNTS, number + " reservations");
    assertTrue(shards.get(1).ledger().usage() < 0.5);
  }

  @Test
  void aShortWaitForEntriesLeavesTheOrderPending() {
    site = limited(empty(), new QuotaSettings(100, 1, 100, 1, 0, 1_000_000));
    chain(toppedUp(1));
    assertEquals(OVERLOADED, verdict.error());
    assertEquals(3000, verdict.detail());
  }

  @Test
  @Tag("slow")
  void aVoteWithinTheLimitsAllocatesNothing() {
    PublicKey payer = toppedUp(1000);
    UnsafeBuffer bytes = new UnsafeBuffer(pay(payer, payer, 1, 0).toBytes());
    TransferOrderDecoder order = new TransferOrderDecoder().wrap(bytes, 0);
    AccountCursor balance = new AccountCursor();
    balance.load(site.store, TestOrder.buffer(payer), 0, USD);
    AllocationAssertions.assertNone(
        20_000,
        _ -> {
          clockMicros += RATES.ownOrderMicros();
          assertFalse(
              site.ledger
                  .limiter()
                  .refusesTransfer(
                      bytes, PaymentChange.senderOffset(order), balance.balance(), true, verdict));
        });
  }
}
