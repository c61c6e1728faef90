package io.meshpay.state.rules;

import static io.meshpay.state.rules.TestOrder.EUR;
import static io.meshpay.state.rules.TestOrder.USD;
import static io.meshpay.state.rules.TestOrder.account;
import static io.meshpay.state.rules.TestOrder.pay;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LedgerWithdrawalsTest {
  private static final PublicKey ALICE = account(1);
  private static final PublicKey BOB = account(2);
  private static final PublicKey GATEWAY = account(7);
  private static final PublicKey OTHER_GATEWAY = account(8);
  private static final Issuers GATEWAYS = Issuers.of(List.of(GATEWAY, OTHER_GATEWAY));

  private final LedgerFixture authority = authority(1000);

  private static LedgerFixture authority(long entriesMax) {
    return new LedgerFixture(new HeapAccountStore(entriesMax), GATEWAYS)
        .credit(ALICE, USD, 1000)
        .credit(ALICE, EUR, 50)
        .credit(BOB, EUR, 10);
  }

  private static WithdrawalOrder withdraw(PublicKey payer, long amount, long number) {
    return withdraw(payer, USD, amount, number, "IBAN " + amount);
  }

  /** The ledger does not verify signatures. */
  private static WithdrawalOrder withdraw(
      PublicKey payer, int token, long amount, long number, String recipient) {
    byte[] signature = new byte[Signature.BYTES];
    new SplittableRandom(amount + number).nextBytes(signature);
    return new WithdrawalOrder(
        new UUID(number, amount),
        payer,
        token,
        amount,
        number,
        TestOrder.NOW,
        TestOrder.NOW + 5,
        recipient,
        Signature.of(signature));
  }

  private static Settlement receipt(WithdrawalOrder order, Outcome outcome, int gateway) {
    return new Settlement(
        9,
        1,
        gateway,
        outcome,
        order.digest(),
        order.sender(),
        order.sequenceNumber(),
        TestOrder.NOW,
        order.signature());
  }

  private static WithdrawalOrderDecoder decoder(WithdrawalOrder order) {
    UnsafeBuffer frame = new UnsafeBuffer(new byte[400]);
    order.encode(frame, 24);
    return new WithdrawalOrderDecoder().wrap(frame, 24);
  }

  private static SettlementDecoder decoder(Settlement receipt) {
    UnsafeBuffer frame = new UnsafeBuffer(new byte[300]);
    frame.putBytes(8, receipt.block());
    return new SettlementDecoder()
        .wrap(frame, 8, SettlementDecoder.BLOCK_LENGTH, SettlementDecoder.SCHEMA_VERSION);
  }

  /** An operation on a ledger. */
  @FunctionalInterface
  private interface Request {
    void to(LedgerFixture ledger);
  }

  private static Request vote(WithdrawalOrder order) {
    return asked -> asked.ledger.withdrawals().vote(decoder(order), asked.verdict);
  }

  private static Request execute(WithdrawalOrder order) {
    UnsafeBuffer digest = new UnsafeBuffer(order.digest().toBytes());
    return asked -> asked.ledger.withdrawals().execute(decoder(order), digest, asked.verdict);
  }

  private static Request settle(Settlement receipt) {
    return asked -> asked.ledger.withdrawals().settle(decoder(receipt), asked.verdict);
  }

  /** Applies the request twice, and asserts that the second time changes nothing. */
  private void accepts(Request request) {
    request.to(authority);
    assertNull(authority.verdict.error());
    assertTrue(authority.verdict.hasChanged());
    LedgerState after = authority.state();
    request.to(authority);
    assertNull(authority.verdict.error());
    assertFalse(authority.verdict.hasChanged());
    assertEquals(after, authority.state());
  }

  private void refuses(ErrorCode code, long detail, Request request) {
    LedgerState before = authority.state();
    authority.verdict.accept(false); // The previous verdict must not pass for this one.
    request.to(authority);
    assertEquals(code, authority.verdict.error());
    assertEquals(detail, authority.verdict.detail());
    assertEquals(before, authority.state());
  }

  private String locked(PublicKey account) {
    return authority.read(account).locked(0).toString();
  }

  @Test
  void aVoteKeepsTheOrderByteForByte() {
    WithdrawalOrder order = withdraw(ALICE, USD, 400, 0, "é".repeat(64));
    accepts(vote(order));
    AccountView view = authority.read(ALICE);
    assertEquals(OrderKind.WITHDRAWAL, view.pendingKind());
    assertEquals(order, Order.read(OrderKind.WITHDRAWAL, view.pendingOrder(), 0));
    assertEquals("600", view.available(USD).toString());
    assertEquals("1000", authority.balance(ALICE, USD));
    List<Order> pending = new ArrayList<>();
    assertEquals(0, authority.ledger.forEachPending(0, pending::add));
    assertEquals(List.of(order), pending);
  }

  @Test
  void votesAreRefusedLikeThoseForTransfers() {
    refuses(ErrorCode.UNKNOWN_TOKEN, 3, vote(withdraw(ALICE, 3, 1, 0, "x")));
    refuses(ErrorCode.INVALID_AMOUNT, 0, vote(withdraw(ALICE, 0, 0)));
    refuses(ErrorCode.UNKNOWN_ACCOUNT, 0, vote(withdraw(account(5), 1, 0)));
    refuses(ErrorCode.SEQUENCE_TOO_HIGH, 0, vote(withdraw(ALICE, 1, 1)));
    refuses(ErrorCode.INSUFFICIENT_BALANCE, 1000, vote(withdraw(ALICE, 1001, 0)));
    refuses(ErrorCode.INSUFFICIENT_BALANCE, 0, vote(withdraw(GATEWAY, 1, 0)));
    authority.assertExecute(pay(ALICE, BOB, 1, 0));
    refuses(ErrorCode.SEQUENCE_ALREADY_USED, 1, vote(withdraw(ALICE, 1, 0)));
  }

  @Test
  void onlyOneOrderPerSequenceNumberGetsVoteAcrossKinds() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    TestOrder transfer = pay(ALICE, BOB, 1, 0);
    accepts(vote(order));
    refuses(ErrorCode.CONFLICTING_ORDER, 0, asked -> asked.vote(transfer));
    assertEquals(OrderKind.WITHDRAWAL, authority.verdict.pendingKind());
    assertEquals(order, Order.read(OrderKind.WITHDRAWAL, authority.verdict.pendingOrder(), 0));
    refuses(ErrorCode.CONFLICTING_ORDER, 0, vote(withdraw(ALICE, 401, 0)));
    List<List<Order>> proofs = new ArrayList<>();
    authority.ledger.equivocations().forEach((known, other) -> proofs.add(List.of(known, other)));
    Order signed = TransferOrder.read(new UnsafeBuffer(transfer.toBytes()), 0);
    assertEquals(List.of(List.of(order, signed)), proofs);
    assertEquals(2, authority.ledger.equivocations().seen());
  }

  @Test
  void pendingTransferBlocksWithdrawal() {
    TestOrder transfer = pay(ALICE, BOB, 1, 0);
    authority.assertVote(transfer);
    refuses(ErrorCode.CONFLICTING_ORDER, 0, vote(withdraw(ALICE, 1, 0)));
    assertEquals(OrderKind.TRANSFER, authority.verdict.pendingKind());
  }

  @Test
  void onlyUnlockedBalanceIsSpendable() {
    accepts(execute(withdraw(ALICE, 400, 0)));
    assertEquals("600", authority.balance(ALICE, USD));
    assertEquals("400", locked(ALICE));
    assertEquals(0, authority.read(ALICE).openWithdrawal());
    authority.assertVoteRefused(pay(ALICE, BOB, 601, 1), ErrorCode.INSUFFICIENT_BALANCE, 600);
    authority.assertVote(pay(ALICE, BOB, 600, 1));
    authority.assertExecute(pay(ALICE, BOB, 600, 1));
    assertEquals("1000", authority.total(USD));
  }

  @Test
  void settledWithdrawalCreditsGateway() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    accepts(vote(order));
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.SETTLED, 1)));
    assertEquals("600", authority.balance(ALICE, USD));
    assertEquals("0", locked(ALICE));
    assertEquals("400", authority.balance(OTHER_GATEWAY, USD));
    assertEquals("0", authority.balance(GATEWAY, USD));
    assertEquals("1000", authority.total(USD));
    assertEquals(AccountView.NONE, authority.read(ALICE).openWithdrawal());
  }

  @Test
  void voidedWithdrawalRefundsPayerDespiteLaterReceipts() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.VOIDED, 0)));
    assertEquals("1000", authority.balance(ALICE, USD));
    Digest voided = authority.state().digest();
    Request paid = settle(receipt(order, Outcome.SETTLED, 0));
    paid.to(authority);
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, authority.verdict.error());
    assertTrue(authority.verdict.hasChanged(), "the proof is journaled");
    assertEquals(voided, authority.state().digest());
    refuses(ErrorCode.UNKNOWN_WITHDRAWAL, Settlement.CONTRADICTED, paid);
    refuses(
        ErrorCode.UNKNOWN_WITHDRAWAL,
        Settlement.CONTRADICTED,
        settle(receipt(order, Outcome.SETTLED, 1)));
  }

  @Test
  void contradictingReceiptsConvergeAndOnlyTheFirstIsAcknowledged() {
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 50 * Seed.ROUNDS; round++) {
      WithdrawalOrder order = withdraw(ALICE, 400, 0);
      List<Settlement> receipts = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        Outcome outcome = random.nextInt(3) == 0 ? Outcome.VOIDED : Outcome.SETTLED;
        receipts.add(receipt(order, outcome, random.nextInt(2)));
      }
      Settlement first = receipts.getFirst();
      Settlement winner = Collections.min(receipts, Comparator.comparingInt(Settlement::rank));
      LedgerFixture expected = afterLaterWithdrawals(order, winner);
      LedgerFixture ledger = afterLaterWithdrawals(order, first);
      for (Settlement receipt : receipts) {
        ledger = new LedgerFixture(ledger.store, GATEWAYS); // Simulates a restart.
        settle(receipt).to(ledger);
        assertEquals(!receipt.contradicts(first), ledger.verdict.isAccepted());
        settle(receipt).to(ledger);
        assertEquals(!receipt.contradicts(first), ledger.verdict.isAccepted());
        assertFalse(ledger.verdict.hasChanged());
      }
      assertEquals(expected.state().digest(), ledger.state().digest());
      assertEquals(StateDigest.of(ledger.store), ledger.state().digest());
      assertEquals(winner.withRequestId(0), ledger.ledger.withdrawals().receipt(ALICE, 0));
      assertEquals(
          receipts.stream().anyMatch(first::contradicts) ? 1 : 0,
          ledger.ledger.withdrawals().conflicts());
    }
  }

  /**
   * Returns a ledger in which this withdrawal and a later withdrawal have ended, and a third is
   * open.
   */
  private static LedgerFixture afterLaterWithdrawals(WithdrawalOrder order, Settlement receipt) {
    LedgerFixture ledger = authority(1000);
    WithdrawalOrder later = withdraw(ALICE, EUR, 50, 1, "x");
    for (Request request :
        List.of(
            execute(order),
            settle(receipt),
            execute(later),
            settle(receipt(later, Outcome.SETTLED, 0)),
            execute(withdraw(ALICE, 100, 2)))) {
      request.to(ledger);
      assertTrue(ledger.verdict.hasChanged());
    }
    return ledger;
  }

  @Test
  void resignedReceiptIsAcknowledgedWithoutChange() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.SETTLED, 1)));
    LedgerState before = authority.state();
    settle(new Settlement(9, 1, 1, Outcome.SETTLED, order.digest(), ALICE, 0, 5, order.signature()))
        .to(authority);
    assertTrue(authority.verdict.isAccepted());
    assertEquals(before, authority.state());
  }

  @Test
  void aReceiptForAnotherOrderSupersedesNothing() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.SETTLED, 0)));
    refuses(
        ErrorCode.UNKNOWN_WITHDRAWAL,
        0,
        settle(receipt(withdraw(ALICE, 399, 0), Outcome.VOIDED, 0)));
  }

  @Test
  void aSupersedingReceiptIsReplayed() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    LedgerFixture live = afterLaterWithdrawals(order, receipt(order, Outcome.SETTLED, 0));
    LedgerFixture replayed = afterLaterWithdrawals(order, receipt(order, Outcome.SETTLED, 0));
    Settlement voided = receipt(order, Outcome.VOIDED, 1);
    settle(voided).to(live);
    replayed.ledger.withdrawals().restoreSettlement(decoder(voided));
    assertEquals(live.state(), replayed.state());
    assertEquals("900", replayed.balance(ALICE, USD));
  }

  @Test
  void capacityIsReservedForCreditsAndWithdrawals() {
    LedgerFixture filling = authority(100);
    assertEquals(80, fill(filling, ALICE, 1000));
    assertEquals(1.0, filling.ledger.usage());
    assertEquals(90, fill(filling, GATEWAY, 2000));
    vote(withdraw(BOB, EUR, 10, 0, "x")).to(filling);
    assertTrue(filling.verdict.isAccepted());
  }

  /** Pays new accounts until that is refused, and returns the number of entries. */
  private static long fill(LedgerFixture ledger, PublicKey payer, int firstAccount) {
    for (int number = 0; ; number++) {
      TestOrder order = pay(payer, account(firstAccount + number), 1, number);
      ledger.vote(order);
      if (!ledger.verdict.isAccepted()) {
        ledger.assertVoteRefused(order, ErrorCode.ACCOUNTS_FULL, 0);
        return ledger.ledger.entries();
      }
      ledger.assertExecute(order);
    }
  }

  @Test
  void oneAccountCannotFillTheReserveByCancellingWithdrawals() {
    LedgerFixture ledger = authority(100);
    for (int number = 0; ; number++) {
      WithdrawalOrder order = withdraw(ALICE, 1, number);
      var before = ledger.state();
      vote(order).to(ledger);
      if (!ledger.verdict.isAccepted()) {
        assertEquals(ErrorCode.ACCOUNTS_FULL, ledger.verdict.error());
        assertEquals(before, ledger.state());
        break;
      }
      execute(order).to(ledger);
      settle(receipt(order, Outcome.VOIDED, 0)).to(ledger);
    }
    assertEquals(80 + WithdrawalReserveQuota.WITHDRAWALS_MAX, ledger.ledger.entries());
    ledger.assertVote(pay(GATEWAY, account(500), 1, 0));
    vote(withdraw(BOB, EUR, 10, 0, "cash")).to(ledger);
    assertTrue(ledger.verdict.isAccepted());
  }

  @Test
  void allGatewaysShareTheSupplyLimitOfAToken() {
    TestOrder most = pay(GATEWAY, ALICE, Long.MAX_VALUE - 5, 0);
    TestOrder tooMuch = pay(OTHER_GATEWAY, ALICE, 6, 0);
    authority.assertVote(most);
    authority.assertVoteRefused(tooMuch, ErrorCode.INSUFFICIENT_BALANCE, 0);
    authority.assertExecute(most);
    authority.assertVoteRefused(tooMuch, ErrorCode.INSUFFICIENT_BALANCE, 0);
    authority.assertVote(pay(OTHER_GATEWAY, ALICE, 5, 0));
    authority.assertVote(pay(GATEWAY, ALICE, 6, 1).in(EUR));
  }

  @Test
  void aReceiptThatWasPrunedBeforeTheUpgradeIsStillAcknowledged() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.SETTLED, 0)));
    AccountStore withoutReceipts = new HeapAccountStore(1000);
    authority.store.forEach((account, offset, slot, record) -> {
      if (slot != AccountStore.RECEIPT_SLOT) {
        withoutReceipts.store(account, offset, slot, record);
      }
    });
    LedgerFixture upgraded = new LedgerFixture(withoutReceipts, GATEWAYS);
    LedgerState before = upgraded.state();
    settle(receipt(order, Outcome.SETTLED, 0)).to(upgraded);
    assertNull(upgraded.verdict.error());
    assertEquals(before, upgraded.state());

    LedgerWithdrawals withdrawals = upgraded.ledger.withdrawals();
    assertTrue(withdrawals.lacksReceipts());
    Settlement first = receipt(order, Outcome.SETTLED, 0).withRequestId(0);
    assertNull(withdrawals.receipt(BOB, 0));
    withdrawals.recordEarlierReceipt(order, first, 2);
    withdrawals.recordEarlierReceipt(order, receipt(order, Outcome.VOIDED, 0), 2);
    assertEquals(first, withdrawals.receipt(ALICE, 0));
    for (LedgerFixture complete :
        List.of(
            upgraded,
            new LedgerFixture(withoutReceipts, GATEWAYS),
            new LedgerFixture(authority(100).store, GATEWAYS))) {
      assertFalse(complete.ledger.withdrawals().lacksReceipts());
    }
  }

  @Test
  void receiptAppliesOnlyToItsOrder() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    refuses(ErrorCode.MISSING_PREDECESSOR, 0, settle(receipt(order, Outcome.SETTLED, 0)));
    refuses(
        ErrorCode.MISSING_PREDECESSOR,
        0,
        settle(receipt(withdraw(account(5), 1, 0), Outcome.SETTLED, 0)));
    accepts(execute(order));
    refuses(
        ErrorCode.UNKNOWN_WITHDRAWAL,
        0,
        settle(receipt(withdraw(ALICE, 399, 0), Outcome.SETTLED, 0)));
    authority.assertExecute(pay(ALICE, BOB, 1, 1));
    refuses(
        ErrorCode.UNKNOWN_WITHDRAWAL,
        0,
        settle(receipt(withdraw(ALICE, 1, 1), Outcome.SETTLED, 0)));
  }

  @Test
  void anAccountHasOneWithdrawalAtATime() {
    WithdrawalOrder first = withdraw(ALICE, 400, 0);
    WithdrawalOrder second = withdraw(ALICE, EUR, 50, 1, "x");
    accepts(execute(first));
    refuses(ErrorCode.WITHDRAWAL_UNDER_WAY, 0, vote(second));
    refuses(ErrorCode.WITHDRAWAL_UNDER_WAY, 0, execute(second));
    accepts(settle(receipt(first, Outcome.SETTLED, 0)));
    accepts(vote(second));
    accepts(execute(second));
    assertEquals(1, authority.read(ALICE).openWithdrawal());
  }

  @Test
  void certificateOverridesPendingVote() {
    accepts(vote(withdraw(ALICE, 400, 0)));
    accepts(execute(withdraw(ALICE, 300, 0)));
    assertEquals("300", locked(ALICE));
    assertEquals(OrderKind.NONE, authority.read(ALICE).pendingKind());
    assertEquals(1, authority.ledger.equivocations().size());
  }

  @Test
  void certifiedTransferClearsPendingWithdrawal() {
    accepts(vote(withdraw(ALICE, 400, 0)));
    authority.assertExecute(pay(ALICE, BOB, 1000, 0));
    assertEquals("0", authority.balance(ALICE, USD));
    accepts(vote(withdraw(ALICE, EUR, 50, 1, "x")));
  }

  @Test
  void preferredTransferBlocksAWithdrawalOfTheWholeBalance() {
    TransferOrder preferred = EpochLedger.pay(ALICE, BOB, 1, 0);
    authority.ledger.prefer(List.of(preferred));
    refuses(ErrorCode.CONFLICTING_ORDER, 0, vote(withdraw(ALICE, 1000, 0)));
    authority.ledger.prefer(List.of());
    accepts(vote(withdraw(ALICE, 1000, 0)));
  }

  @Test
  void executedWithdrawalGetsNoVoteInACommitteeWithoutEpochs() {
    accepts(execute(withdraw(ALICE, 400, 0)));
    refuses(ErrorCode.SEQUENCE_ALREADY_USED, 1, vote(withdraw(ALICE, 400, 0)));
  }

  @Test
  void executionChecksTheOrderAndKeepsTheCounters() {
    refuses(ErrorCode.UNKNOWN_TOKEN, 3, execute(withdraw(ALICE, 3, 1, 0, "x")));
    refuses(ErrorCode.MISSING_PREDECESSOR, 0, execute(withdraw(ALICE, 1, 1)));
    authority.assertVote(pay(ALICE, account(5), 1, 0));
    accepts(execute(withdraw(ALICE, 1, 0)));
    accepts(vote(withdraw(BOB, EUR, 1, 0, "x")));
    accepts(execute(withdraw(BOB, EUR, 1, 0, "x")));
    accepts(execute(withdraw(account(6), 1, 0)));
    assertEquals(new LedgerFixture(authority.store, GATEWAYS).state(), authority.state());
    assertEquals(1, authority.ledger.equivocations().seen());
  }

  @Test
  void receiptForATransferIsAcknowledgedOnlyBehindALaterWithdrawal() {
    authority.assertExecute(pay(ALICE, BOB, 1, 0));
    Request stray = settle(receipt(withdraw(ALICE, 1, 0), Outcome.SETTLED, 0));
    refuses(ErrorCode.UNKNOWN_WITHDRAWAL, 0, stray);
    accepts(execute(withdraw(ALICE, 1, 1)));
    LedgerState before = authority.state();
    authority.verdict.refuse(ErrorCode.MALFORMED, 0);
    stray.to(authority);
    assertNull(authority.verdict.error());
    assertEquals(before, authority.state());
  }

  @Test
  void withdrawalWithSeveralContradictionsCountsAsOneConflict() {
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.SETTLED, 1)));
    for (Outcome outcome : List.of(Outcome.SETTLED, Outcome.VOIDED)) {
      settle(receipt(order, outcome, 0)).to(authority);
      assertTrue(authority.verdict.hasChanged());
      assertEquals(1, authority.ledger.withdrawals().conflicts());
    }
  }

  @Test
  void voteCreatesBothEntriesAndAnEndedWithdrawalUnlocksItsOwnToken() {
    long entries = authority.ledger.entries();
    WithdrawalOrder order = withdraw(ALICE, EUR, 50, 0, "x");
    accepts(vote(order));
    assertEquals(entries + 2, authority.ledger.entries());
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.SETTLED, 0)));
    assertEquals(List.of("1000", "60"), List.of(authority.total(USD), authority.total(EUR)));
    assertNull(authority.ledger.withdrawals().receipt(BOB, 0));
  }

  @Test
  void receiptNeedsAnOpenWithdrawalWithBothItsDigestAndItsNumber() {
    authority.assertExecute(pay(ALICE, BOB, 1, 0));
    WithdrawalOrder order = withdraw(ALICE, 400, 1);
    refuses(ErrorCode.UNKNOWN_WITHDRAWAL, 0, voiding(Digest.of(new byte[Digest.BYTES]), -1));
    accepts(execute(order));
    authority.assertExecute(pay(ALICE, BOB, 1, 2));
    refuses(ErrorCode.UNKNOWN_WITHDRAWAL, 0, voiding(order.digest(), 2));
  }

  private static Request voiding(Digest order, long number) {
    Signature unsigned = Signature.of(new byte[Signature.BYTES]);
    return settle(new Settlement(9, 1, 0, Outcome.VOIDED, order, ALICE, number, 5, unsigned));
  }

  @Test
  void accountThatHasUsedItsPartOfTheReserveWithdrawsAgainOnceThereIsRoom() {
    LedgerFixture ledger = authority(100);
    List<PublicKey> payers = IntStream.range(100, 137).mapToObj(TestOrder::account).toList();
    payers.forEach(payer -> ledger.credit(payer, USD, 1));
    payers.forEach(payer -> ledger.vote(pay(payer, account(5), 1, 0)));
    for (int number = 0; number < WithdrawalReserveQuota.WITHDRAWALS_MAX; number++) {
      vote(withdraw(ALICE, 1, number)).to(ledger);
      ledger.execute(pay(ALICE, ALICE, 1, number));
    }
    Request next = vote(withdraw(ALICE, 1, WithdrawalReserveQuota.WITHDRAWALS_MAX));
    next.to(ledger);
    assertEquals(ErrorCode.ACCOUNTS_FULL, ledger.verdict.error());
    payers.forEach(payer -> ledger.execute(pay(payer, account(5), 1, 0)));
    next.to(ledger);
    assertNull(ledger.verdict.error());
  }

  @Test
  void aGatewayMayWithdrawFromItself() {
    authority.assertExecute(pay(ALICE, GATEWAY, 100, 0));
    WithdrawalOrder order = withdraw(GATEWAY, 70, 0);
    accepts(execute(order));
    accepts(settle(receipt(order, Outcome.SETTLED, 0)));
    assertEquals("100", authority.balance(GATEWAY, USD));
    assertEquals("1000", authority.total(USD));
  }

  @Test
  void voteRequiresCapacityForReceipt() {
    // Two tokens of each gateway, two of Alice and one of Bob leave room for one entry.
    LedgerFixture full = authority(8);
    vote(withdraw(ALICE, 400, 0)).to(full);
    assertEquals(ErrorCode.ACCOUNTS_FULL, full.verdict.error());
    // A certificate is still executed.
    execute(withdraw(ALICE, 400, 0)).to(full);
    assertTrue(full.verdict.hasChanged());
    settle(receipt(withdraw(ALICE, 400, 0), Outcome.VOIDED, 0)).to(full);
    assertTrue(full.verdict.isAccepted());
    vote(withdraw(ALICE, 400, 1)).to(full);
    assertEquals(ErrorCode.ACCOUNTS_FULL, full.verdict.error());

    // The first withdrawal of an account takes two entries, and each later one takes one.
    LedgerFixture roomy = authority(10);
    for (int number = 0; number < 2; number++) {
      WithdrawalOrder order = withdraw(ALICE, 400, number);
      for (Request step :
          List.of(vote(order), execute(order), settle(receipt(order, Outcome.VOIDED, 0)))) {
        step.to(roomy);
        assertTrue(roomy.verdict.isAccepted());
      }
    }
    assertEquals(10, roomy.ledger.entries());
  }

  @Test
  void replaysJournalledWithdrawalChanges() {
    LedgerFixture again = authority(1000);
    WithdrawalOrder order = withdraw(ALICE, 400, 0);
    UnsafeBuffer digest = new UnsafeBuffer(order.digest().toBytes());
    Settlement receipt = receipt(order, Outcome.SETTLED, 0);
    LedgerWithdrawals restored = again.ledger.withdrawals();
    assertThrows(IllegalStateException.class, () -> restored.restoreSettlement(decoder(receipt)));
    accepts(vote(order));
    restored.restoreVote(decoder(order));
    assertEquals(authority.state(), again.state());
    assertThrows(IllegalStateException.class, () -> restored.restoreVote(decoder(order)));
    accepts(execute(order));
    restored.restoreExecution(decoder(order), digest);
    assertEquals(authority.state(), again.state());
    assertThrows(
        IllegalStateException.class, () -> restored.restoreExecution(decoder(order), digest));
    accepts(settle(receipt));
    restored.restoreSettlement(decoder(receipt));
    assertEquals(authority.state(), again.state());
  }

  /** Each ledger receives the same messages, and retries those that it cannot apply yet. */
  @Test
  @Tag("slow")
  void stateConvergesInAnyArrivalOrder() {
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 20 * Seed.ROUNDS; round++) {
      List<Request> all = history(random);
      LedgerState first = null;
      for (int arrival = 0; arrival < 3; arrival++) {
        LedgerFixture ledger = authority(1000);
        List<Request> left = new ArrayList<>(all);
        while (!left.isEmpty()) {
          Collections.shuffle(left, new Random(random.nextLong()));
          int before = left.size();
          left.removeIf(request -> {
            request.to(ledger);
            return ledger.verdict.isAccepted();
          });
          assertTrue(left.size() < before, "something can always be taken");
        }
        LedgerState end = ledger.state();
        first = first == null ? end : first;
        assertEquals(first.digest(), end.digest());
        assertEquals(first.entriesCount(), end.entriesCount());
        assertEquals(all.size(), end.journalPosition());
        assertEquals("1000", ledger.total(USD));
        assertEquals("60", ledger.total(EUR));
      }
    }
  }

  /**
   * Returns a random history of certificates and receipts; each order was funded when it was voted
   * for.
   */
  private static List<Request> history(SplittableRandom random) {
    LedgerFixture voting = authority(1000);
    List<Request> all = new ArrayList<>();
    List<PublicKey> people = List.of(ALICE, BOB, account(3));
    while (all.size() < 60) {
      PublicKey payer = people.get(random.nextInt(people.size()));
      PublicKey payee = people.get(random.nextInt(people.size()));
      long number = voting.read(payer).nextSequenceNumber();
      int token = random.nextBoolean() ? USD : EUR;
      long amount = random.nextInt(1, 60);
      WithdrawalOrder withdrawal = withdraw(payer, token, amount, number, "x");
      boolean isLeaving = random.nextInt(3) == 0;
      TestOrder transfer = pay(payer, payee, amount, number).in(token);
      Request asked = isLeaving ? vote(withdrawal) : ledger -> ledger.vote(transfer);
      asked.to(voting);
      if (voting.verdict.isAccepted()) {
        Request done = isLeaving ? execute(withdrawal) : ledger -> ledger.execute(transfer);
        done.to(voting);
        all.add(done);
        if (isLeaving) {
          Outcome outcome = random.nextBoolean() ? Outcome.SETTLED : Outcome.VOIDED;
          Request ended = settle(receipt(withdrawal, outcome, random.nextInt(2)));
          ended.to(voting);
          all.add(ended);
        }
      }
    }
    return all;
  }
}
