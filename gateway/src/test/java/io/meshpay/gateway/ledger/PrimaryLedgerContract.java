package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract tests that every ledger implementation must pass. */
abstract class PrimaryLedgerContract
    implements WithdrawalRepositoryContract, RecoveryContract, RowsContract {
  private static final String DESK = "mp1desk";
  private static final String OTHER_DESK = "mp1other";
  private static final Credit ANNA = new Credit("a", "mp1anna", "USD", 1_000, "Anna");
  private static final Credit BEN = new Credit("b", "mp1ben", "USD", 500, "Ben Müller'; --");

  final AtomicLong nowMillis = WithdrawalRepositoryContract.NOW_MILLIS;
  private PrimaryLedger ledger;

  /**
   * Opens the test's ledger: the same one on every call within a test, and a fresh one in the next
   * test.
   */
  abstract PrimaryLedger open() throws Exception;

  @BeforeEach
  void setUp() throws Exception {
    ledger = open();
  }

  @AfterEach
  void tearDown() {
    ledger.close();
  }

  @Override
  public WithdrawalRepository withdrawals() {
    return ledger.withdrawals();
  }

  @Override
  public PrimaryLedger ledger() {
    return ledger;
  }

  private List<String> owedTo(String gateway) throws LedgerException {
    return ledger.owed(gateway, 100).stream().map(each -> each.credit().requestId()).toList();
  }

  @Test
  void theSameRequestIsBookedOnce() throws Exception {
    long firstMillis = nowMillis.get();
    assertTrue(ledger.preview(List.of(ANNA)).getFirst().isNew());
    assertEquals(
        List.of(
            new CreditBooking(ANNA, firstMillis, true), new CreditBooking(BEN, firstMillis, true)),
        ledger.book(List.of(ANNA, BEN)));
    nowMillis.addAndGet(5);
    Credit more = new Credit(ANNA.requestId(), ANNA.account(), "USD", 9_999, "Anna");
    assertEquals(
        List.of(
            new CreditBooking(BEN, firstMillis, false),
            new CreditBooking(ANNA, firstMillis, false)),
        ledger.book(List.of(BEN, more)));
    assertEquals(List.of("a", "b"), owedTo(DESK));
    assertEquals(
        List.of(
            new Turnover(
                "USD",
                BigInteger.valueOf(1_500),
                2,
                BigInteger.ZERO,
                0,
                BigInteger.ZERO,
                0,
                BigInteger.ZERO,
                0)),
        ledger.turnover(firstMillis, firstMillis + 1));
    assertEquals(List.of(), ledger.turnover(firstMillis + 1, Long.MAX_VALUE));
  }

  @Test
  void backlogCountsPendingEntriesSinceOldest() throws Exception {
    assertEquals(LedgerBacklog.NONE, ledger.backlog());
    long firstMillis = nowMillis.get();
    ledger.book(List.of(ANNA));
    nowMillis.addAndGet(5);
    ledger.book(List.of(BEN));
    assertEquals(new LedgerBacklog.PendingEntries(2, firstMillis), ledger.backlog().owed());
    for (int number = 0; number < 2; number++) {
      long id = ledger.owed(DESK, 1).getFirst().id();
      assertTrue(ledger.assign(id, DESK, number));
      assertEquals(2 - number, ledger.backlog().owed().count(), "it may not have been made");
      ledger.paid(id, "receipt");
    }
    assertEquals(LedgerBacklog.NONE, ledger.backlog());

    BookedWithdrawal settled = ledger.withdrawals().recordOutcome(withdrawal(0, false));
    BookedWithdrawal voided = ledger.withdrawals().recordOutcome(withdrawal(1, true));
    LedgerBacklog.PendingEntries one = new LedgerBacklog.PendingEntries(1, nowMillis.get());
    assertEquals(2, ledger.backlog().unacknowledged().count());
    ledger.withdrawals().markAcknowledged(settled.id());
    assertEquals(one, ledger.backlog().payable());
    assertEquals(one, ledger.backlog().unacknowledged());
    assertTrue(
        ledger.payouts().record(settled.id(), new Payout.Payer(Channel.BANK, "treasurer", "")));
    ledger.withdrawals().markAcknowledged(voided.id());
    assertEquals(LedgerBacklog.NONE, ledger.backlog());
  }

  private static WithdrawalRecord withdrawal(long number, boolean isVoided) {
    return new WithdrawalRecord(
        "mp1anna", number, "USD", 100, "bank", isVoided, DESK, "certificate", "receipt");
  }

  @Test
  void paidCreditIsNoLongerOwed() throws Exception {
    ledger.book(List.of(ANNA, BEN));
    OwedCredit anna = ledger.owed(DESK, 1).getFirst();
    assertTrue(ledger.assign(anna.id(), DESK, 7));
    assertEquals(7, ledger.owed(DESK, 1).getFirst().number());
    ledger.paid(anna.id(), "receipt");
    ledger.paid(anna.id(), "another receipt");
    assertFalse(ledger.assign(anna.id(), DESK, 8), "it is paid");
    assertEquals(List.of("b"), owedTo(DESK));
    Turnover sum = ledger.turnover(0, Long.MAX_VALUE).getFirst();
    assertEquals(BigInteger.valueOf(500), sum.owed());
    assertEquals(1, sum.topUps());
    assertEquals(BigInteger.valueOf(1_000), ledger.turnoverOf(DESK).getFirst().issued());
    assertEquals(List.of(), ledger.turnoverOf(OTHER_DESK));
  }

  @Test
  void creditsCanBeReadAsFeed() throws Exception {
    assertEquals(List.of(), ledger.after(0, 10));
    assertNull(ledger.find("a"));
    ledger.book(List.of(ANNA, BEN));
    List<BookedCredit> both = ledger.after(0, 10);
    assertEquals(List.of(ANNA, BEN), both.stream().map(BookedCredit::credit).toList());
    assertEquals(List.of(both.getFirst()), ledger.after(0, 1));
    assertEquals(List.of(both.getLast()), ledger.after(both.getFirst().id(), 10));
    assertEquals(both.getLast(), ledger.find("b"));
    assertNull(both.getLast().paidMillis());
    ledger.assign(both.getLast().id(), DESK, 0);
    nowMillis.addAndGet(7);
    ledger.paid(both.getLast().id(), "receipt");
    BookedCredit paid = Objects.requireNonNull(ledger.find("b"));
    assertEquals(nowMillis.get(), paid.paidMillis());
    assertEquals("receipt", paid.receipt());
  }

  @Test
  void refundIsBookedOnce() throws Exception {
    Redemption back = new Redemption("ab", "mp1anna", "USD", 300);
    ledger.recordRedemptions(DESK, List.of(back));
    nowMillis.addAndGet(1_000);
    ledger.recordRedemptions(DESK, List.of(back, new Redemption("cd", "mp1ben", "EUR", 1)));
    List<Turnover> sums = ledger.turnover(0, Long.MAX_VALUE);
    assertEquals(List.of("EUR", "USD"), sums.stream().map(Turnover::token).toList());
    assertEquals(BigInteger.valueOf(300), sums.getLast().returned());
    assertEquals(1, sums.getLast().redemptions());
    assertEquals(1, ledger.turnover(nowMillis.get(), Long.MAX_VALUE).size());
  }

  @Test
  void turnoverIncludesWithdrawals() throws Exception {
    WithdrawalRecord settled =
        new WithdrawalRecord(
            "mp1anna", 0, "USD", 700, "bank", false, DESK, "certificate", "receipt");
    WithdrawalRecord voided =
        new WithdrawalRecord("mp1anna", 1, "USD", 90, "bank", true, DESK, "certificate", "receipt");
    long id = ledger.withdrawals().recordOutcome(settled).id();
    ledger.withdrawals().recordOutcome(voided);
    Turnover sum = ledger.turnover(0, Long.MAX_VALUE).getFirst();
    assertEquals(BigInteger.valueOf(700), sum.withdrawn());
    assertEquals(1, sum.withdrawals());
    assertEquals(List.of(), ledger.turnoverOf(DESK), "the authorities don't know yet");
    ledger.withdrawals().markAcknowledged(id);
    assertEquals(BigInteger.valueOf(700), ledger.turnoverOf(DESK).getFirst().withdrawn());
    assertEquals(List.of(), ledger.turnoverOf(OTHER_DESK));
  }

  @Test
  void openingBalanceEqualsPreviousClosingBalance() throws Exception {
    long firstMillis = nowMillis.get();
    ledger.book(List.of(ANNA, BEN));
    assertEquals(
        BigInteger.ZERO, ledger.closings(firstMillis, firstMillis + 1).getFirst().closing());
    for (OwedCredit each : ledger.owed(DESK, 2)) {
      ledger.assign(each.id(), DESK, each.id());
      ledger.paid(each.id(), "receipt");
    }
    long secondMillis = nowMillis.addAndGet(1_000);
    ledger.recordRedemptions(DESK, List.of(new Redemption("ab", "mp1anna", "USD", 300)));
    ledger
        .withdrawals()
        .recordOutcome(
            new WithdrawalRecord("mp1ben", 0, "USD", 400, "bank", false, DESK, "certificate", "r"));
    long thirdMillis = nowMillis.addAndGet(1_000);

    PeriodClosing first = ledger.closings(firstMillis, secondMillis).getFirst();
    assertEquals(BigInteger.ZERO, first.opening());
    assertEquals(BigInteger.valueOf(1_500), first.closing());
    PeriodClosing second = ledger.closings(secondMillis, thirdMillis).getFirst();
    assertEquals(first.closing(), second.opening());
    assertEquals(BigInteger.valueOf(300), second.turnover().returned());
    assertEquals(BigInteger.valueOf(800), second.closing());
    assertEquals(
        List.of(
            new PeriodClosing(
                BigInteger.valueOf(800), Turnover.none("USD"), BigInteger.valueOf(800))),
        ledger.closings(thirdMillis, Long.MAX_VALUE));
    assertEquals(BigInteger.ZERO, first.unexplained().add(second.unexplained()));
    assertEquals(List.of(), ledger.closings(0, firstMillis), "nothing was there");
  }

  @Test
  void creditAssignedToOneGatewayIsHiddenFromOthers() throws Exception {
    ledger.book(List.of(ANNA, BEN));
    long anna = ledger.owed(DESK, 1).getFirst().id();
    assertTrue(ledger.assign(anna, DESK, 0));
    assertFalse(ledger.assign(anna, OTHER_DESK, 0));
    assertEquals(List.of("b"), owedTo(OTHER_DESK));
    assertTrue(ledger.assign(anna, DESK, 1), "its own may get another number");
  }

  @Test
  void sequenceNumberIsAssignedToOneCredit() throws Exception {
    ledger.book(List.of(ANNA, BEN));
    List<OwedCredit> owed = ledger.owed(DESK, 2);
    assertTrue(ledger.assign(owed.getFirst().id(), DESK, 0));
    assertThrows(LedgerException.class, () -> ledger.assign(owed.getLast().id(), DESK, 0));
    assertEquals(List.of("a", "b"), owedTo(DESK));
  }

  @Test
  void listIsBookedAtomically() throws Exception {
    Credit impossible = new Credit("c", "mp1carl", "TOKENOFTOOLONGANAME", 1, "");
    assertThrows(LedgerException.class, () -> ledger.book(List.of(ANNA, impossible)));
    assertEquals(List.of(), owedTo(DESK));
  }

  @Test
  void concurrentCallersBookEachRequestOnce() throws Exception {
    try (ExecutorService desks = Executors.newFixedThreadPool(4)) {
      List<Future<Integer>> booked = new ArrayList<>();
      for (int desk = 0; desk < 4; desk++) {
        Callable<Integer> work =
            () -> {
              int fresh = 0;
              for (int i = 0; i < 25; i++) {
                Credit credit = new Credit("r" + i, "mp1anna", "USD", 1, "");
                fresh += ledger.book(List.of(credit)).getFirst().isNew() ? 1 : 0;
              }
              return fresh;
            };
        booked.add(desks.submit(work));
      }
      int sum = 0;
      for (Future<Integer> each : booked) {
        sum += each.get();
      }
      assertEquals(25, sum);
    }
  }

  @Test
  void bookingsSurviveReopening() throws Exception {
    ledger.book(List.of(ANNA));
    ledger.close();
    ledger = open();
    assertEquals(ANNA, ledger.owed(DESK, 1).getFirst().credit());
  }
}
