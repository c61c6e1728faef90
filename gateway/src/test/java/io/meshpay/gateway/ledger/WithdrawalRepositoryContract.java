package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.BankEntryResult.Kind;
import io.meshpay.gateway.ledger.BankOrderRepository.BankOrder;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The contract tests that every withdrawal repository must pass. */
interface WithdrawalRepositoryContract {
  AtomicLong NOW_MILLIS = new AtomicLong(1_800_000_000_000L);

  /** Returns the repository of the current test. */
  WithdrawalRepository withdrawals() throws Exception;

  PrimaryLedger ledger();

  private static WithdrawalRecord withdrawal(long number, boolean isVoided, String gateway) {
    return new WithdrawalRecord(
        "mp1anna",
        number,
        "USD",
        2_000,
        "IBAN DE02 1203 0000 0000 2020 51, Zoë'; --",
        isVoided,
        gateway,
        "certificate " + number,
        "receipt of " + gateway + " " + isVoided);
  }

  private static BookedWithdrawal payable(WithdrawalRepository repository, long number)
      throws Exception {
    long id = repository.recordOutcome(withdrawal(number, false, "mp1one")).id();
    repository.markAcknowledged(id);
    return repository.after(id - 1, 1).getFirst();
  }

  private static State state(WithdrawalRepository repository, long id) throws Exception {
    return repository.after(id - 1, 1).getFirst().state();
  }

  private static BankEntry payment(String reference, int day) {
    return new BankEntry(false, reference, reference, LocalDate.of(2026, 3, day));
  }

  private static BankEntry returned(String reference, int day) {
    return new BankEntry(true, reference, reference, LocalDate.of(2026, 3, day));
  }

  @Test
  default void nothingIsPayableBeforeAQuorumHasAcknowledgedIt() throws Exception {
    WithdrawalRepository repository = withdrawals();
    BookedWithdrawal pending = repository.recordOutcome(withdrawal(0, false, "mp1one"));
    assertEquals(State.PENDING, pending.state());
    assertEquals(List.of(), repository.payable(10));
    assertFalse(repository.ordered(pending.id(), "", "order 1"));
    assertFalse(repository.paid(pending.id(), "cash"));
    assertFalse(repository.release(pending.id()));
    assertEquals(List.of(pending), repository.unpaid(10));
  }

  @Test
  default void aReturnedPayoutIsOwedAgainOnce() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long id = payable(repository, 0).id();
    assertTrue(repository.ordered(id, "", "order 1"));
    assertEquals(Kind.PAID, repository.book(id, payment("P1", 2)).kind());
    assertEquals(Kind.OWED_AGAIN, repository.preview(id, returned("R1", 4)).kind());
    assertEquals(State.PAID, state(repository, id));
    assertEquals(Kind.OWED_AGAIN, repository.book(id, returned("R1", 4)).kind());
    assertTrue(repository.ordered(id, "", "order 2"));
    assertEquals(Kind.KNOWN, repository.book(id, payment("P1", 2)).kind());
    assertEquals(Kind.KNOWN, repository.book(id, returned("R1", 4)).kind());
    assertEquals("order 2", repository.payable(1).getFirst().reference());
    assertEquals(Kind.PAID, repository.book(id, payment("P2", 6)).kind());
  }

  @Test
  default void statementsMayBeReadInAnyOrder() throws Exception {
    WithdrawalRepository repository = withdrawals();
    List<BankEntry> entries = List.of(payment("P1", 2), returned("R1", 4), payment("P2", 6));
    for (String order : List.of("012", "021", "102", "120", "201", "210")) {
      long id = payable(repository, Long.parseLong(order)).id();
      for (int i = 0; i < order.length(); i++) {
        var _ = repository.book(id, entries.get(order.charAt(i) - '0'));
      }
      assertEquals(State.PAID, state(repository, id), order);
      assertEquals(Kind.KNOWN, repository.book(id, entries.getLast()).kind(), order);
    }
  }

  @Test
  default void aSecondBankPaymentNamesTheFirst() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long id = payable(repository, 0).id();
    assertTrue(repository.paid(id, "by hand"));
    assertEquals(
        new BankEntryResult(Kind.CONFIRMED, "by hand"), repository.book(id, payment("P1", 2)));
    assertEquals(new BankEntryResult(Kind.PAID_TWICE, "P1"), repository.book(id, payment("P2", 3)));
    assertEquals(new BankEntryResult(Kind.PAID_TWICE, "P1"), repository.book(id, payment("P2", 3)));
    assertEquals(Kind.RECORDED, repository.book(id, returned("R2", 5)).kind());
    assertEquals(State.PAID, state(repository, id));
    long voided = repository.recordOutcome(withdrawal(1, true, "mp1one")).id();
    assertEquals(Kind.NOT_OWED, repository.book(voided, payment("P3", 3)).kind());
  }

  @Test
  default void aHoldEndsByStatementOrRelease() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long restored = payable(repository, 0).id();
    assertEquals(1, repository.holdUnpaid());
    long adopted = repository.adopt(withdrawal(1, false, "mp1other")).id();
    assertEquals(List.of(), repository.payable(10));
    assertFalse(repository.ordered(adopted, "", "order 1"));
    assertEquals(Kind.PAID, repository.book(restored, payment("P1", 2)).kind());
    assertEquals(Kind.OWED_AGAIN, repository.book(restored, returned("R1", 4)).kind());
    assertEquals(State.HELD, state(repository, restored), "a lost order may have paid it again");
    var _ = repository.book(restored, new BankEntry(true, "R2", "R2", LocalDate.of(2100, 1, 1)));
    assertEquals(State.PAYABLE, state(repository, restored));
    assertTrue(repository.release(adopted));
    assertEquals(State.PAYABLE, repository.adopt(withdrawal(1, false, "mp1other")).state());
  }

  /** A statement is imported while the console marks a held withdrawal as paid. */
  @Test
  default void aPayoutThatWasReturnedDuringItsHoldIsNotMarkedAsPaid() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long held = payable(repository, 0).id();
    long sentBack = payable(repository, 1).id();
    assertEquals(2, repository.holdUnpaid());
    var _ = repository.book(sentBack, new BankEntry(true, "R1", "R1", LocalDate.of(2100, 1, 1)));
    List<BookedWithdrawal> before = repository.after(0, 10);

    assertFalse(repository.paidWhileHeld(sentBack, "transfer 2"));
    assertEquals(before, repository.after(0, 10));
    assertTrue(repository.paidWhileHeld(held, "transfer 1"));
    assertEquals(State.PAID, state(repository, held));
    assertEquals(List.of(before.getLast()), repository.payable(10));
  }

  @Test
  default void aContradictedWithdrawalWaitsForTheOperator() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long unpaid = payable(repository, 0).id();
    long paid = payable(repository, 1).id();
    assertTrue(repository.paid(paid, "cash"));
    assertFalse(repository.resolve(unpaid, withdrawal(0, true, "mp1other")));
    assertTrue(repository.contradicted(unpaid));
    assertTrue(repository.contradicted(paid));
    assertFalse(repository.release(unpaid));
    assertFalse(repository.paid(unpaid, "cash"));
    assertEquals(List.of(), repository.payable(10));
    assertEquals(2, repository.unpaid(10).size());
    assertTrue(repository.resolve(unpaid, withdrawal(0, false, "mp1other")));
    assertEquals(State.HELD, state(repository, unpaid));
    assertTrue(repository.resolve(paid, withdrawal(1, true, "mp1other")));
    assertEquals(State.VOIDED, state(repository, paid));
  }

  @Test
  default void aLedgerIsNotClaimedUntilTheFirstGatewayClaimsIt() throws Exception {
    WithdrawalRepository repository = withdrawals();
    assertFalse(repository.isClaimed());
    repository.claim();
    repository.claim();
    assertTrue(repository.isClaimed());
  }

  @Test
  default void firstOutcomeWins() throws Exception {
    WithdrawalRepository repository = withdrawals();
    assertNull(repository.find("mp1anna", 7));
    BookedWithdrawal voided = repository.recordOutcome(withdrawal(7, true, "mp1one"));
    assertEquals(withdrawal(7, true, "mp1one"), voided.withdrawal());
    assertEquals(voided, repository.recordOutcome(withdrawal(7, false, "mp1other")));
    assertEquals(voided, repository.find("mp1anna", 7));
    assertFalse(voided.isPayable());
    assertFalse(repository.paid(voided.id(), "transfer"), "nobody is to be paid");
    assertEquals(List.of(), repository.payable(10));
  }

  @Test
  default void aRecipientIsPaidOnce() throws Exception {
    WithdrawalRepository repository = withdrawals();
    BookedWithdrawal first = payable(repository, 0);
    BookedWithdrawal second = payable(repository, 1);
    assertEquals(List.of(first, second), repository.payable(10));
    assertEquals(List.of(first), repository.payable(1));
    assertTrue(repository.paid(first.id(), "transfer 4711"));
    assertFalse(repository.paid(first.id(), "transfer 4712"));
    assertEquals(List.of(second), repository.payable(10));
    BookedWithdrawal paid = repository.after(0, 1).getFirst();
    assertEquals("transfer 4711", paid.reference());
    assertEquals(NOW_MILLIS.get(), paid.paidMillis());
    assertEquals(List.of(second), repository.after(first.id(), 10));
  }

  @Test
  default void onlyAPayableWithdrawalOutsideBankOrdersCanBeClaimed() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long held = payable(repository, 0).id();
    assertEquals(1, repository.holdUnpaid());
    long ordered = payable(repository, 1).id();
    assertTrue(repository.ordered(ordered, "", "order 1"));
    BookedWithdrawal free = payable(repository, 2);
    List<BookedWithdrawal> before = repository.after(0, 10);
    assertFalse(repository.claimPayout(held, "desk 1"));
    assertFalse(repository.claimPayout(ordered, "desk 1"));
    assertEquals(before, repository.ofAccount(free.withdrawal().account(), 0, 10));
    assertEquals(List.of(), repository.ofAccount("another account", 0, 10));

    assertTrue(repository.claimPayout(free.id(), "desk 1"));
    assertFalse(repository.claimPayout(free.id(), "desk 2"));
    assertFalse(repository.ordered(free.id(), "", "order 2"));
    assertEquals(
        "desk 1",
        repository.ofAccount(free.withdrawal().account(), ordered, 10).getFirst().reference());
  }

  /** Two operators may write bank orders concurrently. */
  @Test
  default void payoutIsInOnlyOneBankOrder() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long id = payable(repository, 0).id();
    assertTrue(repository.ordered(id, "", "order 1"));
    assertFalse(repository.ordered(id, "", "order 2"));
    assertEquals("order 1", repository.payable(1).getFirst().reference());
    assertTrue(repository.ordered(id, "order 1", "order 3"), "the bank has refused the first");
    assertTrue(repository.paid(id, "transfer 4711"));
    assertFalse(repository.ordered(id, "transfer 4711", "order 4"));
    assertEquals("transfer 4711", repository.after(0, 1).getFirst().reference());
    long voided = repository.recordOutcome(withdrawal(1, true, "mp1one")).id();
    assertFalse(repository.ordered(voided, "", "order 5"));
  }

  /** A statement is imported while the console marks an order as paid. */
  @Test
  default void aReturnedPayoutIsNotPaidByItsOrder() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long executed = payable(repository, 0).id();
    long sentBack = payable(repository, 1).id();
    assertTrue(repository.ordered(executed, "", "order 1"));
    assertTrue(repository.ordered(sentBack, "", "order 1"));
    assertEquals(Kind.PAID, repository.book(sentBack, payment("P1", 2)).kind());
    assertEquals(Kind.OWED_AGAIN, repository.book(sentBack, returned("R1", 4)).kind());
    List<BookedWithdrawal> before = repository.after(0, 10);

    assertFalse(repository.paidByOrder(sentBack, "order 1", "transfer 2"));
    assertEquals(before, repository.after(0, 10));
    assertTrue(repository.paidByOrder(executed, "order 1", "transfer 1"));
    assertEquals(State.PAID, state(repository, executed));
    assertEquals(List.of(before.getLast()), repository.payable(10));
  }

  @Test
  default void aBankOrderThatLosesARaceChangesNothing() throws Exception {
    WithdrawalRepository repository = withdrawals();
    List<BookedWithdrawal> listed = List.of(payable(repository, 0), payable(repository, 1));
    assertTrue(repository.claimPayout(listed.getLast().id(), "desk 1"));
    List<BookedWithdrawal> before = repository.after(0, 10);
    BankOrderRepository orders = new BankOrderRepository(ledger());
    BankOrder order = new BankOrder("order 1", 1, "treasurer", 2, 4_000);

    LedgerException refusal =
        assertThrows(LedgerException.class, () -> orders.add("key", order, listed, "document"));
    assertEquals(
        "no bank order was made, because one of its withdrawals has just changed; try again",
        refusal.getMessage());
    assertEquals(before, repository.after(0, 10));
    assertNull(orders.findByKey("key"));
  }

  @Test
  default void listsUnacknowledgedWithdrawalsUntilAcknowledged() throws Exception {
    WithdrawalRepository repository = withdrawals();
    BookedWithdrawal ended = repository.recordOutcome(withdrawal(3, true, "mp1one"));
    assertEquals(
        List.of(), repository.unacknowledged(ended.endedMillis(), 10), "it has only just ended");
    assertEquals(List.of(ended), repository.unacknowledged(ended.endedMillis() + 1, 10));
    repository.markAcknowledged(ended.id());
    assertEquals(List.of(), repository.unacknowledged(ended.endedMillis() + 1, 10));
  }

  /** Some gateways settle the withdrawal while others void it. */
  @Test
  default void concurrentGatewaysRecordOneOutcome() throws Exception {
    WithdrawalRepository repository = withdrawals();
    try (ExecutorService gateways = Executors.newFixedThreadPool(4)) {
      for (int round = 0; round < 25; round++) {
        long number = round;
        List<Future<BookedWithdrawal>> asked = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
          WithdrawalRecord wanted = withdrawal(number, i % 2 == 0, "mp1gateway" + i);
          asked.add(gateways.submit(() -> repository.recordOutcome(wanted)));
        }
        Set<BookedWithdrawal> ends = new HashSet<>();
        for (Future<BookedWithdrawal> each : asked) {
          ends.add(each.get());
        }
        assertEquals(1, ends.size(), ends.toString());
      }
    }
    assertEquals(25, repository.after(0, 100).size());
  }

  @Test
  default void onlyAnUnacknowledgedReceiptIsReplacedAndOnlyOnce() throws Exception {
    WithdrawalRepository repository = withdrawals();
    BookedWithdrawal booked = repository.recordOutcome(withdrawal(0, false, "mp1one"));
    assertFalse(repository.replaceUnacknowledged(booked, withdrawal(0, true, "mp1two")));
    assertTrue(repository.replaceUnacknowledged(booked, withdrawal(0, false, "mp1two")));
    assertFalse(repository.replaceUnacknowledged(booked, withdrawal(0, false, "mp1three")));
    BookedWithdrawal replaced = repository.after(0, 10).getFirst();
    assertEquals(withdrawal(0, false, "mp1two"), replaced.withdrawal());
    assertEquals(State.PENDING, replaced.state());
    repository.markAcknowledged(booked.id());
    assertFalse(repository.replaceUnacknowledged(replaced, withdrawal(0, false, "mp1three")));
    assertEquals(replaced.withdrawal(), repository.payable(10).getFirst().withdrawal());
  }
}
