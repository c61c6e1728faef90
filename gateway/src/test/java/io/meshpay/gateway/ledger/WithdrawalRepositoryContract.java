package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.ManualPayouts;
import io.meshpay.gateway.bank.ManualPayouts.Recording;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.WithdrawalRepository.Release;
import java.io.IOException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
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

  private static BankEntry payment(long number, String reference) {
    return new BankEntry(false, number, reference, List.of(reference), LocalDate.EPOCH);
  }

  private static BankEntry returned(long number, String reference) {
    return new BankEntry(true, number, reference, List.of(reference), LocalDate.EPOCH);
  }

  private static Payer cash(String reference) {
    return new Payer(Channel.SAFE, "treasurer", reference);
  }

  /** Returns the number of a new transfer. */
  private long order(long id, String order) throws Exception {
    return ledger()
        .payouts()
        .order(Objects.requireNonNull(withdrawals().find(id)), order, "treasurer");
  }

  /** Asserts what has left the bank account, and how much of that must be reclaimed. */
  private void assertBank(long paid, long overpaid) throws Exception {
    Map<String, Long> balances = ledger().journal().balances("USD");
    assertEquals(
        List.of(-paid, overpaid),
        List.of(
            balances.getOrDefault(Channel.BANK.account(), 0L),
            balances.getOrDefault(Posting.OVERPAYMENTS, 0L)));
  }

  @Test
  default void aDonationIsNeverPayableAndFollowsTheReceiptThatPrevails() throws Exception {
    String recipient = KeptWithdrawal.DONATION.recipient();
    WithdrawalRecord settled = withdrawal(0, false, "mp1one").withRecipient(recipient);
    long id = withdrawals().adopt(settled).id();
    assertEquals(State.PAID, state(withdrawals(), id));
    assertFalse(ledger().payouts().record(id, cash("again")));

    for (boolean isVoided : List.of(true, false)) {
      assertTrue(withdrawals().contradicted(id));
      assertTrue(
          withdrawals().resolve(id, withdrawal(0, isVoided, "mp1two").withRecipient(recipient)));
      CashFlow flow = CashFlow.read(ledger(), "USD");
      assertEquals(isVoided ? 0 : 2_000, flow.donatedUnits());
      assertEquals(0, flow.units(CashFlow.Item.OVERPAID));
      assertEquals(0, flow.outUnits());
    }
  }

  @Test
  default void nothingIsPayableBeforeAQuorumHasAcknowledgedIt() throws Exception {
    WithdrawalRepository repository = withdrawals();
    BookedWithdrawal pending = repository.recordOutcome(withdrawal(0, false, "mp1one"));
    assertEquals(State.PENDING, pending.state());
    assertEquals(List.of(), repository.payable(10));
    assertThrows(IllegalStateException.class, () -> order(pending.id(), "order 1"));
    assertFalse(ledger().payouts().record(pending.id(), cash("")));
    assertEquals(Release.NOT_HELD, repository.release(pending.id()));
    assertFalse(new BankOrders.Due(pending, null, null, false).isOrderable());
    assertEquals(List.of(pending), repository.unpaid(10));
  }

  @Test
  default void aReturnedPayoutIsOwedAgainOnce() throws Exception {
    Payouts payouts = ledger().payouts();
    long id = payable(withdrawals(), 0).id();
    long first = order(id, "order 1");
    assertEquals(id, first);
    assertEquals(BankEntryResult.PAID, payouts.book(id, payment(first, "P1")));
    assertEquals(
        BankEntryResult.OWED_AGAIN,
        ledger().transactions().preview(() -> payouts.book(id, returned(first, "R1"))));
    assertEquals(State.PAID, state(withdrawals(), id));
    assertEquals(BankEntryResult.OWED_AGAIN, payouts.book(id, returned(first, "R1")));
    assertBank(0, 0);

    long second = order(id, "order 2");
    assertEquals(BankEntryResult.KNOWN, payouts.book(id, payment(first, "P1")));
    assertEquals(BankEntryResult.KNOWN, payouts.book(id, returned(first, "R1")));
    assertEquals("order 2", withdrawals().payable(1).getFirst().reference());
    // Two transfers that the bank books on one day have the same key.
    assertEquals(BankEntryResult.PAID, payouts.book(id, payment(second, "P1")));
    assertBank(2_000, 0);
  }

  /** Fault L1: the first transfer was replaced before any statement was imported. */
  @Test
  default void statementsMayBeReadInAnyOrder() throws Exception {
    Payouts payouts = ledger().payouts();
    long paid = 0;
    for (String order : List.of("01", "10", "012", "021", "102", "120", "201", "210")) {
      long id = payable(withdrawals(), Long.parseLong("1" + order)).id();
      long first = order(id, "first " + order);
      assertTrue(payouts.fail(Objects.requireNonNull(payouts.live(id))));
      long second = order(id, "second " + order);
      assertTrue(payouts.confirm(Objects.requireNonNull(payouts.live(id)), ""));
      List<BankEntry> entries =
          List.of(payment(first, "P1"), returned(first, "R1"), payment(second, "P2"));
      for (int each : order.chars().toArray()) {
        var _ = payouts.book(id, entries.get(each - '0'));
        assertEquals(State.PAID, state(withdrawals(), id), order);
      }
      paid += 2_000;
      assertBank(paid, 0);
    }
  }

  @Test
  default void aDebitOfAReplacedTransferIsAnOverpaymentUntilTheOtherFails() throws Exception {
    Payouts payouts = ledger().payouts();
    long id = payable(withdrawals(), 0).id();
    long first = order(id, "order 1");
    assertTrue(payouts.fail(Objects.requireNonNull(payouts.live(id))));
    var _ = order(id, "order 2");

    assertEquals(BankEntryResult.RECORDED, payouts.book(id, payment(first, "P1")));
    assertBank(2_000, 2_000);

    assertTrue(payouts.fail(Objects.requireNonNull(payouts.live(id))));
    assertEquals("P1", Objects.requireNonNull(withdrawals().find(id)).reference());
    assertEquals(State.PAID, state(withdrawals(), id));
    assertBank(2_000, 0);
  }

  @Test
  default void aRecordedPaymentIsTheOrderedTransferIfTheBankCallsItSo() throws Exception {
    long id = payable(withdrawals(), 0).id();
    long number = order(id, "order 1");
    assertEquals(
        Recording.BESIDE_ORDER,
        new ManualPayouts(ledger(), () -> 0)
            .record(id, new Payer(Channel.BANK, "treasurer", "P1")));

    var _ = ledger().payouts().book(id, payment(number, "P1"));
    assertBank(2_000, 0);
    assertEquals(BankEntryResult.OWED_AGAIN, ledger().payouts().book(id, returned(number, "R1")));
    assertBank(0, 0);
  }

  @Test
  default void aSecondDebitIsAnOverpaymentUntilItIsReturned() throws Exception {
    Payouts payouts = ledger().payouts();
    long id = payable(withdrawals(), 0).id();
    assertTrue(payouts.record(id, new Payer(Channel.BANK, "treasurer", "by hand")));
    assertEquals(BankEntryResult.ASSUMED, payouts.book(id, payment(id, "P1")));
    assertEquals(BankEntryResult.RECORDED, payouts.book(id, payment(id, "P2")));
    assertBank(4_000, 2_000);
    assertEquals(BankEntryResult.RECORDED, payouts.book(id, returned(id, "R2")));
    assertEquals(State.PAID, state(withdrawals(), id));
    assertBank(2_000, 0);

    long voided = withdrawals().recordOutcome(withdrawal(1, true, "mp1one")).id();
    assertEquals(BankEntryResult.NOT_OWED, payouts.book(voided, payment(voided, "P3")));
    assertBank(4_000, 2_000);
  }

  @Test
  default void aHoldEndsOnlyByAPaymentOrARelease() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long restored = payable(repository, 0).id();
    assertEquals(1, repository.holdUnpaid());
    long adopted = repository.adopt(withdrawal(1, false, "mp1other")).id();
    assertEquals(List.of(), repository.payable(10));
    assertThrows(IllegalStateException.class, () -> order(adopted, "order 1"));

    assertEquals(BankEntryResult.PAID, ledger().payouts().book(restored, payment(77, "P1")));
    assertEquals(BankEntryResult.OWED_AGAIN, ledger().payouts().book(restored, returned(77, "R1")));
    assertEquals(State.HELD, state(repository, restored), "a lost order may have paid it again");

    assertEquals(Release.RELEASED, repository.release(adopted));
    assertEquals(State.PAYABLE, repository.adopt(withdrawal(1, false, "mp1other")).state());
    assertNotEquals(adopted, order(adopted, "order 1"), "a lost transfer may have had that number");
  }

  @Test
  default void aContradictedWithdrawalWaitsForTheOperator() throws Exception {
    WithdrawalRepository repository = withdrawals();
    long unpaid = payable(repository, 0).id();
    long paid = payable(repository, 1).id();
    assertTrue(ledger().payouts().record(paid, cash("")));
    assertFalse(repository.resolve(unpaid, withdrawal(0, true, "mp1other")));
    assertTrue(repository.contradicted(unpaid));
    assertTrue(repository.contradicted(paid));
    assertEquals(Release.NOT_HELD, repository.release(unpaid));
    assertFalse(ledger().payouts().record(unpaid, cash("")));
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
    assertFalse(ledger().payouts().record(voided.id(), cash("")), "nobody is to be paid");
    assertEquals(List.of(), repository.payable(10));
  }

  @Test
  default void aRecipientIsPaidOnce() throws Exception {
    WithdrawalRepository repository = withdrawals();
    BookedWithdrawal first = payable(repository, 0);
    BookedWithdrawal second = payable(repository, 1);
    assertEquals(List.of(first, second), repository.payable(10));
    assertEquals(List.of(first), repository.payable(1));
    assertTrue(ledger().payouts().record(first.id(), cash("transfer 4711")));
    assertFalse(ledger().payouts().record(first.id(), cash("transfer 4712")));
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
    var _ = order(ordered, "order 1");
    BookedWithdrawal free = payable(repository, 2);
    List<BookedWithdrawal> before = repository.after(0, 10);
    assertFalse(ledger().payouts().reserve(held, cash("desk 1")));
    assertFalse(ledger().payouts().reserve(ordered, cash("desk 1")));
    assertEquals(before, repository.ofAccount(free.withdrawal().account(), 0, 10));
    assertEquals(List.of(), repository.ofAccount("another account", 0, 10));

    assertTrue(ledger().payouts().reserve(free.id(), cash("desk 1")));
    assertFalse(ledger().payouts().reserve(free.id(), cash("desk 2")));
    assertThrows(IllegalStateException.class, () -> order(free.id(), "order 2"));
    assertEquals(
        "desk 1",
        repository.ofAccount(free.withdrawal().account(), ordered, 10).getFirst().reference());
  }

  /** A statement is imported while somebody marks an order as paid. */
  @Test
  default void aReturnedTransferIsNotMarkedAsPaid() throws Exception {
    Payouts payouts = ledger().payouts();
    long id = payable(withdrawals(), 0).id();
    long number = order(id, "order 1");
    Payout transfer = payouts.openIn("order 1").getFirst();
    assertThrows(IllegalStateException.class, () -> order(id, "order 2"));
    assertEquals(BankEntryResult.OWED_AGAIN, payouts.book(id, returned(number, "R1")));
    List<BookedWithdrawal> before = withdrawals().after(0, 10);
    ManualPayouts manual = new ManualPayouts(ledger(), () -> 0);

    assertFalse(payouts.confirm(transfer, ""));
    for (String reference : List.of("", "order 1", "R1")) {
      assertEquals(
          Recording.FAILED_TRANSFER,
          manual.record(id, new Payer(Channel.BANK, "treasurer", reference)));
    }

    assertEquals(before, withdrawals().after(0, 10));
    assertEquals(
        Recording.RECORDED,
        manual.record(id, new Payer(Channel.BANK, "treasurer", "another transfer")));
  }

  @Test
  default void aDecisionThatFailsChangesNothing() throws Exception {
    BookedWithdrawal due = payable(withdrawals(), 0);
    Map<String, Long> before = ledger().journal().balances("USD");

    assertThrows(
        IOException.class,
        () ->
            ledger()
                .transactions()
                .atomically(() -> {
                  assertTrue(ledger().payouts().reserve(due.id(), cash("")));
                  throw new IOException("refused");
                }));

    assertEquals(List.of(due), withdrawals().payable(10));
    assertEquals(before, ledger().journal().balances("USD"));
  }

  @Test
  default void oneOfSeveralCallersIsGrantedAPayout() throws Exception {
    long id = payable(withdrawals(), 0).id();
    try (ExecutorService callers = Executors.newFixedThreadPool(4)) {
      List<Future<Boolean>> asked =
          callers.invokeAll(
              Collections.<Callable<Boolean>>nCopies(
                  8, () -> ledger().payouts().reserve(id, cash(""))));
      assertEquals(1, asked.stream().filter(Future::resultNow).count());
    }
    assertEquals(-2_000, ledger().journal().balances("USD").get(Channel.SAFE.account()));
  }

  @Test
  default void listsUnacknowledgedWithdrawalsUntilAcknowledged() throws Exception {
    WithdrawalRepository repository = withdrawals();
    BookedWithdrawal ended = repository.recordOutcome(withdrawal(3, true, "mp1one"));
    assertEquals(List.of(ended), repository.unacknowledged(10));
    repository.markAcknowledged(ended.id());
    assertEquals(List.of(), repository.unacknowledged(10));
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

  @Test
  default void theCashFlowNamesTheChannelOfEveryCreditAndPayout() throws Exception {
    // Fault L5: the keys are chosen by users, and say nothing about the channel.
    List<String> ids = List.of("bank: 1", "voucher: 1", "aid:1", "Bank: 1", "desk:1");
    List<Channel> channels =
        List.of(Channel.VOUCHER, Channel.DESK, Channel.BANK, Channel.OTHER, Channel.RECOVERED);
    for (int i = 0; i < ids.size(); i++) {
      ledger().book(List.of(new Credit(ids.get(i), "mp1a", "USD", 100L << i, "")), channels.get(i));
    }
    ledger().book(List.of(new Credit("desk:2", "mp1a", "BEANS", 1, "")));
    ledger().assign(1, "g", 0);
    ledger().paid(1, "receipt");
    ledger().assign(2, "g", 1);
    WithdrawalRepository withdrawals = ledger().withdrawals();
    List<Channel> payouts = List.of(Channel.DESK, Channel.SAFE, Channel.BANK);
    new Payees(ledger().transactions())
        .set("mp1payer1", new Payees.Payee("tea", Channel.SAFE, "", false));
    for (int i = 0; i <= payouts.size(); i++) {
      long id =
          withdrawals
              .recordOutcome(
                  new WithdrawalRecord("mp1payer" + i, i, "USD", 1L << i, "to", false, "g", "", ""))
              .id();
      if (i < payouts.size()) {
        withdrawals.markAcknowledged(id);
        ledger().payouts().record(id, new Payout.Payer(payouts.get(i), "treasurer", "safe:1"));
      }
    }

    CashFlow flow = CashFlow.read(ledger(), "USD");
    assertEquals(
        List.of(100L, 200L, 400L, 800L, 1_600L, 1L, 2L, 4L, 8L, 8L, 200L, 100L),
        List.of(
                Item.VOUCHERS_IN,
                Item.CASH_IN,
                Item.BANK_IN,
                Item.OTHER_IN,
                Item.RECOVERED_IN,
                Item.VISITORS_CASH_OUT,
                Item.STALLS_CASH_OUT,
                Item.VISITORS_BANK_OUT,
                Item.UNPAID,
                Item.UNACKNOWLEDGED,
                Item.IN_FLIGHT,
                Item.ISSUED)
            .stream()
            .map(flow::units)
            .toList());
    assertEquals(Map.of("mp1a", 100L), CashFlow.vouchers(ledger(), "USD"));
    assertEquals(3_000, CashFlow.unpaidCreditUnits(ledger(), "mp1a", "USD"));
  }
}
