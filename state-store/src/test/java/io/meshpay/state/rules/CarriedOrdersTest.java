package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.CAROL;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.GENESIS;
import static io.meshpay.state.rules.EpochLedger.OTHER_GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.testing.TestCommittee.BEANS;
import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the ledger of a later epoch: carried orders, retired gateways and contested receipts. */
final class CarriedOrdersTest {
  private static final Committee NEXT = EpochLedger.REVOKED;
  private static final TransferOrder A = pay(ALICE, BOB, 30, 0);
  private static final TransferOrder B = pay(ALICE, CAROL, 20, 0);
  private static final TransferOrder C = pay(ALICE, CAROL, 5, 0);
  private static final WithdrawalOrder W = withdrawal(ALICE, 40, 0);

  private final EpochLedger old = EpochLedger.funded();

  @Test
  void onlyTheOpenWithdrawalGetsVotesAgainAfterItsExecution() {
    EpochLedger next = old.executed(W).change(NEXT).executed(pay(ALICE, BOB, 1, 1));
    LedgerState before = next.state();

    assertNull(next.vote(W));
    assertNull(next.execute(W));
    assertEquals(ErrorCode.SEQUENCE_ALREADY_USED, next.vote(withdrawal(ALICE, 41, 0)));
    assertEquals(before, next.state());

    assertNull(next.settle(receipt(W, 1, Outcome.VOIDED, 1)));
    assertEquals(ErrorCode.SEQUENCE_ALREADY_USED, next.vote(W));
  }

  @Test
  void loneCarriedOrderIsThePendingOrder() {
    for (Order lone : List.of(A, W)) {
      EpochLedger next = old.change(NEXT, lone).reopen();
      assertEquals(List.of(lone), next.ledger.pendingOrders());
      assertEquals(ErrorCode.CONFLICTING_ORDER, next.vote(B));
      assertEquals(ErrorCode.CONFLICTING_ORDER, next.recertify(B));
      assertNull(next.vote(lone));
      assertEquals(0, next.ledger.journalPosition());
      next.executed(lone);
      assertEquals(List.of(), next.export().carried());
      assertEquals(0, next.ledger.entriesReserved());
      assertEquals(100 - lone.amount(), next.balance(ALICE));
    }
  }

  @Test
  void ofSeveralOnlyACarriedOrderWithACertificateGetsTheOneVote() {
    for (Order shown : List.of(A, W)) {
      EpochLedger next = old.change(NEXT, A, B, W);
      assertEquals(ErrorCode.SEVERAL_CARRIED, next.vote(shown));
      assertEquals(ErrorCode.SEVERAL_CARRIED, next.recertify(C));
      assertEquals(ErrorCode.SEVERAL_CARRIED, next.recertify(withdrawal(ALICE, 1, 0)));
      assertNull(next.recertify(shown));
      assertNull(next.vote(shown));
      assertEquals(ErrorCode.CONFLICTING_ORDER, next.recertify(B));
      assertNull(next.executed(shown).reopen().vote(pay(ALICE, BOB, 1, 1)));
    }
  }

  @Test
  void carriedOrdersStayCarriedUntilTheirNumberIsSpent() {
    EpochLedger second = old.change(NEXT, A, B);
    assertNull(second.recertify(A));
    EpochState state = second.export();
    assertEquals(Set.of(A, B), Set.copyOf(state.carried(ALICE)));
    assertTrue(state.canCarry(B, NEXT, EpochLedger.KEYS));
    assertFalse(state.canCarry(C, NEXT, EpochLedger.KEYS));
    assertThrows(
        IllegalArgumentException.class,
        () -> state.importInto(new HeapAccountStore(100), NEXT, List.of(A)));
    assertEquals(ErrorCode.SEVERAL_CARRIED, second.change(NEXT).vote(A));
  }

  @Test
  void storeOpensOnlyWithItsCarriedOrders() {
    AccountStore store = old.change(NEXT, A, B).store;
    assertThrows(IllegalStateException.class, () -> new EpochLedger(store, NEXT, List.of()));
    assertThrows(IllegalArgumentException.class, () -> old.change(NEXT, pay(ALICE, BOB, 1, 1)));
  }

  @Test
  void carriedOrderGetsItsVoteInAFullStore() {
    AccountStore store = new HeapAccountStore(2);
    old.export().importInto(store, NEXT, List.of(A, B));
    assertNull(new EpochLedger(store, NEXT, List.of(A, B)).recertify(A));
  }

  @Test
  void thawMustListAllCarriedOrders() {
    EpochLedger next = old.change(NEXT, A, B);
    assertEquals(ErrorCode.THAW_INCOMPLETE, next.vote(thaw(A, C)));
    assertNull(next.vote(thaw(A, B)));
    assertEquals(List.of(), next.executed(thaw(A, B)).export().carried());
  }

  @Test
  void changeDropsAPendingThawAndForgetsTheExecutedOrder() {
    assertNull(old.executed(A).vote(thaw(A, B)));
    EpochLedger next = old.change(NEXT);
    assertEquals(ErrorCode.THAW_INCOMPLETE, next.vote(thaw(A, B)));
    assertNull(next.vote(pay(ALICE, BOB, 1, 1)));
    EpochLedger frozen = old.change(NEXT, pay(ALICE, BOB, 1, 1), pay(ALICE, BOB, 2, 1));
    assertEquals(ErrorCode.SEVERAL_CARRIED, frozen.vote(thaw(A, B)));
  }

  @Test
  void retiredGatewayGetsVotesOnlyForCarriedOrders() {
    TransferOrder credit = pay(GATEWAY, BOB, 7, 0);
    EpochLedger next = old.change(NEXT);
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, next.vote(credit));
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, next.recertify(credit));
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, next.vote(thaw(credit)));
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, next.vote(withdrawal(GATEWAY, 1, 0)));
    assertNull(next.vote(pay(OTHER_GATEWAY, BOB, 7, 0)));
    assertNull(old.change(NEXT, credit).vote(credit));
    assertNull(old.change(NEXT, credit, pay(GATEWAY, BOB, 8, 0)).recertify(credit));
  }

  @Test
  void openWithdrawalEndsInTheNextEpochButNotByARetiredGateway() {
    EpochLedger next = old.executed(W).change(NEXT);
    assertEquals(ErrorCode.WITHDRAWAL_UNDER_WAY, next.vote(withdrawal(ALICE, 1, 1)));
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, next.settle(receipt(W, 0, Outcome.SETTLED, 1)));
    assertNull(next.settle(receipt(W, 1, Outcome.SETTLED, 1)));
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, next.settle(receipt(W, 0, Outcome.VOIDED, 1)));
    assertEquals(List.of(60L, 40L), Stream.of(ALICE, OTHER_GATEWAY).map(next::balance).toList());
  }

  @Test
  void retiredGatewayGetsNoAcknowledgementForAWithdrawalThatWasNeverExecuted() {
    EpochLedger next = old.executed(A).change(NEXT);
    assertNull(next.vote(withdrawal(ALICE, 1, 1)));
    LedgerState before = next.state();

    assertEquals(ErrorCode.UNKNOWN_GATEWAY, next.settle(receipt(W, 0, Outcome.SETTLED, 1)));
    assertEquals(before, next.state());
  }

  @Test
  void recordedReceiptOfARetiredGatewayIsStillAcknowledged() {
    Settlement settled = receipt(W, 0, Outcome.SETTLED, 1);
    assertNull(old.executed(W).settle(settled));
    assertNull(old.change(NEXT).change(NEXT).settle(settled));
  }

  @Test
  void contestedWithdrawalIsNeverAcknowledgedAgain() {
    Settlement settled = receipt(W, 1, Outcome.SETTLED, 1);
    Settlement voided = receipt(W, 1, Outcome.VOIDED, 2);
    assertNull(old.executed(W).settle(voided));
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, old.settle(settled));
    EpochLedger next = old.change(NEXT).change(NEXT);
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, next.settle(voided));
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, next.settle(settled));
    assertEquals(voided, next.ledger.withdrawals().receipt(ALICE, 0));
    assertEquals(1, next.ledger.withdrawals().conflicts());
    assertEquals(100, next.balance(ALICE));
  }

  @Test
  void listsCarriedOrdersUntilTheirNumberIsSpent() {
    EpochLedger next = old.change(NEXT, A, B, A);
    assertEquals(
        Stream.of(A, B).sorted(CanonicalOrder.ORDERS).toList(), next.ledger.carriedOrders(ALICE));
    assertEquals(List.of(), next.ledger.carriedOrders(BOB));
    assertEquals(List.of(), next.executed(A).ledger.carriedOrders(ALICE));
  }

  @Test
  void pendingOrdersAreSortedByPayer() {
    List<Order> orders = new ArrayList<>(List.of(W));
    for (int i = 10; i < 16; i++) {
      old.credit(TestOrder.account(i), USD, 1);
      orders.add(pay(TestOrder.account(i), BOB, 1, 0));
    }
    orders.forEach(order -> assertNull(old.vote(order)));
    orders.sort(CanonicalOrder.ORDERS);
    assertEquals(orders, old.ledger.pendingOrders());
  }

  @Test
  void supplyLimitCountsCarriedCreditsButNoOtherToken() {
    long half = Long.MAX_VALUE / 2;
    EpochLedger next = old.change(NEXT, pay(GATEWAY, BOB, half, 0), pay(GATEWAY, CAROL, half, 0));
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, next.vote(pay(OTHER_GATEWAY, BOB, 2, 0)));
    assertNull(next.vote(pay(OTHER_GATEWAY, BOB, 1, 0)));

    TransferOrder all = pay(OTHER_GATEWAY, BOB, Long.MAX_VALUE, 0);
    assertNull(old.change(NEXT, pay(GATEWAY, BOB, BEANS, 1, 0)).vote(all));
  }

  @Test
  void gatewaysOwnFundsAreOutsideTheSupplyLimitAndDoNotRaiseIt() {
    old.executed(pay(ALICE, GATEWAY, 10, 0), pay(OTHER_GATEWAY, BOB, Long.MAX_VALUE, 0));
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, old.vote(pay(GATEWAY, BOB, 11, 0)));
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, old.vote(thaw(pay(OTHER_GATEWAY, BOB, 1, 1))));
    // Other members have certified a credit beyond the limit.
    old.executed(pay(OTHER_GATEWAY, BOB, 1, 1));
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, old.vote(thaw(pay(GATEWAY, BOB, 11, 0))));
    assertNull(old.change(GENESIS).vote(thaw(pay(GATEWAY, BOB, 10, 0))));
    assertNull(old.vote(pay(GATEWAY, BOB, 10, 0)));
  }

  @Test
  void anyGatewayCanBeRetired() {
    TestCommittee first = TestCommittee.of(1).withGateways(GATEWAY, OTHER_GATEWAY);
    EpochLedger next =
        old.change(first.next(GENESIS.gateways(), Set.of(1), GENESIS.tokens()).committee());
    LedgerVerdict verdict = new LedgerVerdict();
    next.ledger.thaws().vote(thaw(pay(OTHER_GATEWAY, BOB, 7, 0)), verdict);
    assertEquals(ErrorCode.UNKNOWN_GATEWAY, verdict.error());
    assertEquals(1, verdict.detail());
    assertNull(next.vote(pay(GATEWAY, BOB, 7, 0)));
  }

  @Test
  void retiredGatewaysContradictionIsAnsweredIfItChangesNothing() {
    Settlement settled = receipt(W, 0, Outcome.SETTLED, 1);
    assertNull(old.executed(W).settle(receipt(W, 1, Outcome.VOIDED, 1)));
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, old.settle(settled));
    assertEquals(ErrorCode.UNKNOWN_WITHDRAWAL, old.change(NEXT).settle(settled));
  }

  @Test
  void voteForACarriedOrderIsChargedForItsOwnAccounts() {
    TransferOrder toExisting = pay(ALICE, GATEWAY, 1, 0);
    EpochLedger paying = old.change(NEXT, toExisting, B);
    assertNull(paying.recertify(toExisting));
    assertEquals(0, paying.ledger.entriesReserved());

    // Another account's earlier withdrawal does not make this first one cost quota.
    EpochLedger next = old.executed(withdrawal(BOB, 1, 0)).change(NEXT, A, W);
    int quota = EntryQuotaTest.quota(next.store, ALICE);
    assertNull(next.vote(withdrawal(BOB, 1, 0)));
    assertNull(next.recertify(W));
    assertEquals(quota, EntryQuotaTest.quota(next.store, ALICE));
  }
}
