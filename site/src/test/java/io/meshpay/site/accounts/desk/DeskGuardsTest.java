package io.meshpay.site.accounts.desk;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.FakeMesh;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.CashierRequest.CashOut;
import io.meshpay.site.contract.CashierRequest.ChangeCard;
import io.meshpay.site.contract.CashierRequest.Correct;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.ReverseRefund;
import io.meshpay.site.contract.CashierRequest.TopUp;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.DrawerRequest;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.HoldPaid;
import io.meshpay.site.contract.StallRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Each check of {@link Desk} on its own. {@link DeskTest} has the stories with files and threads.
 */
final class DeskGuardsTest extends SiteFixture {
  private static final String ANNA = "a".repeat(32);
  private static final String BEN = "b".repeat(32);
  private static final String SECRET = "ab".repeat(16);
  private static final String PICKUP = CashRecipients.cashRecipient(SECRET);
  private static final String DRAWER = Posting.drawer("anna", 1);

  @BeforeEach
  void addCashiers() throws Exception {
    call(ORGANISER, new DrawerRequest.AddCashier(key(), "anna", 100_00, ANNA));
    call(ORGANISER, new DrawerRequest.AddCashier(key(), "ben", 100_00, BEN));
  }

  private TopUp topUp(long units) {
    return new TopUp(key(), WALLET, units, null, null, null, null);
  }

  private TopUp cappedTopUp(long units) {
    return new TopUp(
        key(), WALLET, units, null, null, new CashierRequest.TopUpPolicy("50", null), null);
  }

  private TopUp terminalTopUp(long units) {
    return new TopUp(key(), WALLET, units, null, null, null, true);
  }

  private static CashOut cashOut(String key, long number, long units, String secret) {
    return new CashOut(key, WALLET, units, number, secret, null, null, null, null, null, null);
  }

  private CashOut cardCashOut(long units) {
    return new CashOut(
        key(), CARD.account(), units, 0, "", CARD.digits(), CARD.serial(), null, null, null, null);
  }

  /** Books the withdrawal that confirms a correction, and returns the cashier's request. */
  private Correct correction(String topUp, PublicKey account, long units) throws LedgerException {
    int number = ledger().withdrawals().after(0, 99).size();
    bookWithdrawal(account, number, "USD", units, CashRecipients.correctionRecipient(topUp));
    return new Correct(key(), topUp, account, units, number, null, null, null, null, null);
  }

  private void bookCredit(String key, long units) throws LedgerException {
    ledger()
        .book(
            List.of(
                new Credit("desk:" + key, Address.format(WALLET), "USD", units, "cashier anna")));
  }

  /** Asserts a refusal that is stored, so that its key cannot be used again. */
  private void assertNeverPayable(String key, Request<?> request) throws Exception {
    assertRefused("NOT_PAYABLE", ANNA, request);
    assertEquals(
        List.of("NOT_PAYABLE"),
        ledger()
            .transactions()
            .query(
                "SELECT refusal FROM request WHERE request_key = ?", row -> row.getString(1), key));
  }

  private void assertNeverPayable(CashOut request) throws Exception {
    assertNeverPayable(request.key(), request);
  }

  @Test
  void theLimitAndTheCapHoldToTheCent() throws Exception {
    mesh.add(WALLET, 20_00);
    assertRefused("CAP_EXCEEDED", ANNA, cappedTopUp(30_01));
    call(ANNA, cappedTopUp(30_00));
    assertRefused("LIMIT_EXCEEDED", ANNA, topUp(70_01));
    call(ANNA, topUp(70_00));

    assertEquals(
        100_00,
        requireNonNull(call(ANNA, new CashierRequest.CloseShift(key(), null, null, null)).totals())
            .expectedUnits());
  }

  @Test
  void onlyTopUpsWithACapWaitForEachOther() throws Exception {
    mesh.duringNextQuery(() -> {
      assertFails(IOException.class, () -> call(BEN, cappedTopUp(50_00)));
      return call(BEN, new TopUp(key(), CARD.account(), 1, null, null, null, null));
    });
    call(ANNA, cappedTopUp(50_00));

    assertEquals(-50_01, accountBalance(Posting.TOP_UPS_DUE));
  }

  @Test
  void aTopUpNeedsAVisitorAUsableCardAndAnExistingTerminal() throws Exception {
    call(ORGANISER, new DeskCardRequest.CardBlock(key(), CARD.serial()));

    assertRefused(
        "CREDIT_REJECTED",
        ANNA,
        new TopUp(key(), FakeMesh.GATEWAY.publicKey(), 1, null, null, null, null));
    assertRefused(
        "CARD_BLOCKED",
        ANNA,
        new TopUp(key(), CARD.account(), 1, CARD.serial(), CARD.digits(), null, null));
    assertRefused("CREDIT_REJECTED", ANNA, terminalTopUp(1));
  }

  @Test
  void theEndOfSalesRefusesTopUpsEvenWithoutAQuorum() throws Exception {
    call(ORGANISER, new StallRequest.EndSales(null, true));
    mesh.queriesLeft = 0;

    assertRefused("SALES_ENDED", ANNA, cappedTopUp(1));
  }

  @Test
  void aCreditWhoseEntryWasLostReturnsToItsDrawerWhateverTheLimit() throws Exception {
    TopUp lost = topUp(200_00);
    TopUp different = topUp(1);
    bookCredit(lost.key(), 200_00);
    bookCredit(different.key(), 2);
    call(ANNA, lost);

    assertRefused("KEY_REUSED", ANNA, different);
    assertEquals(200_00, accountBalance(DRAWER));
  }

  @Test
  void aTopUpHasArrivedOnlyWithAReceipt() throws Exception {
    TopUp request = topUp(1);
    assertEquals(false, call(ANNA, request).arrived());
    long id = ledger().after(0, 1).getFirst().id();
    onCreditBooked =
        () -> {
          ledger().assign(id, "gateway", 0);
          ledger().paid(id, "receipt");
        };
    assertEquals(true, call(ANNA, request).arrived());

    onCreditBooked = () -> isLogDown = true;
    assertEquals(false, call(ANNA, topUp(1)).arrived());
  }

  @Test
  void aTopUpWhoseCreditWasLostHasNotArrived() throws Exception {
    TopUp request = topUp(1);
    call(ANNA, request);
    loseLedger();

    assertEquals(false, call(ANNA, request).arrived());
    assertEquals(List.of(), ledger().after(0, 1));
  }

  @Test
  void aLedgerThatMayHaveLostEntriesMovesNoCash() throws Exception {
    bookWithdrawal(WALLET, 0, "USD", 5_00, PICKUP);
    onLedgerCheck =
        () -> {
          throw new IOException("the ledger is behind the mesh");
        };

    assertFails(IOException.class, () -> call(ANNA, topUp(1)));
    assertFails(IOException.class, () -> call(ANNA, cashOut(key(), 0, 5_00, SECRET)));
  }

  @Test
  void aRevocationStopsWaitingRequests() throws Exception {
    bookWithdrawal(WALLET, 0, "USD", 5_00, PICKUP);
    Map<String, Long> before = ledger().journal().balances("USD");

    onLedgerCheck = () -> call(ORGANISER, new DrawerRequest.RevokeCashier(key(), "anna"));
    assertEquals(
        "UNAUTHORIZED", assertThrows(SiteRefusal.class, () -> call(ANNA, topUp(1))).code());
    onLedgerCheck = () -> call(ORGANISER, new DrawerRequest.RevokeCashier(key(), "ben"));
    assertEquals(
        "UNAUTHORIZED",
        assertThrows(SiteRefusal.class, () -> call(BEN, cashOut(key(), 0, 5_00, SECRET))).code());
    assertEquals(before, ledger().journal().balances("USD"));
  }

  @Test
  void aCashOutNeedsAPayableWithdrawalOfItsAmountAndCurrency() throws Exception {
    bookWithdrawal(WALLET, 0, "USD", 5_00, PICKUP);
    ledger().withdrawals().holdUnpaid();
    bookWithdrawal(WALLET, 1, "USD", 4_99, PICKUP);
    bookWithdrawal(WALLET, 2, "BEANS", 5_00, PICKUP);

    for (int number = 0; number <= 3; number++) {
      assertNeverPayable(cashOut(key(), number, 5_00, SECRET));
    }
  }

  @Test
  void theRightSecretCollectsOnceEvenIfTheLedgerForgetsIt() throws Exception {
    bookWithdrawal(WALLET, 0, "USD", 5_00, PICKUP);
    String key = key();
    assertRefused("NOT_PAYABLE", ANNA, cashOut(key, 0, 5_00, "cd"));
    assertFalse(call(ANNA, cashOut(key, 0, 5_00, SECRET)).repeat());
    assertEquals(-5_00, accountBalance(DRAWER));
    loseLedger();
    bookWithdrawal(WALLET, 0, "USD", 5_00, PICKUP);

    assertNeverPayable(cashOut(key(), 0, 5_00, SECRET));
  }

  @Test
  void aCardMakesTheWithdrawalForItsCashOut() throws Exception {
    mesh.add(CARD.account(), 7_00);
    call(ANNA, cardCashOut(5_00));

    assertRefused("NOT_PAYABLE", BEN, cardCashOut(5_00));
    assertEquals(2_00, mesh.balance(CARD.account()));
    assertEquals(-5_00, accountBalance(DRAWER));
  }

  @Test
  void aResumedCashOutOfACardCollectsNoOtherWithdrawal() throws Exception {
    WithdrawalRepository withdrawals = ledger().withdrawals();
    long id =
        withdrawals
            .recordOutcome(
                new WithdrawalRecord(
                    Address.format(CARD.account()), 0, "USD", 5_00, PICKUP, false, "g", "c", "r"))
            .id();
    CashOut request = cardCashOut(5_00);
    assertFails(IOException.class, () -> call(ANNA, request));
    withdrawals.markAcknowledged(id);
    mayBeOldImage = true;
    assertFails(IOException.class, () -> call(ANNA, request));
    mayBeOldImage = false;

    assertNeverPayable(request);
  }

  @Test
  void aMachineThatMayBeAnOldImageTopsUpButPaysNothing() throws Exception {
    bookWithdrawal(WALLET, 0, "USD", 5_00, PICKUP);
    mayBeOldImage = true;
    call(ANNA, topUp(10_00));
    assertRefused("PAYOUTS_PAUSED", ANNA, cashOut(key(), 0, 5_00, SECRET));
    assertRefused("PAYOUTS_PAUSED", ANNA, cardCashOut(5_00));

    mayBeOldImage = false;
    call(ANNA, cashOut(key(), 0, 5_00, SECRET));
  }

  @Test
  void aCashOutThatVersion1LeftOpenNeedsNoSecretButACashWithdrawal() throws Exception {
    CashOut granted = cashOut(key(), 0, 5_00, "");
    CashOut toBank = cashOut(key(), 1, 5_00, "");
    call(
        "",
        new DeskNodeRequest.Import(
            null, List.of(), List.of(started(granted), started(toBank)), List.of()));
    long id = bookWithdrawal(WALLET, 0, "USD", 5_00, PICKUP).id();
    bookWithdrawal(WALLET, 1, "USD", 5_00, "a bank account");
    ledger()
        .payouts()
        .reserve(
            id, new Payout.Payer(Channel.DESK, "anna", "desk:" + granted.key() + " cashier anna"));
    call(ANNA, granted);

    assertRefused("NOT_PAYABLE", ANNA, toBank);
    assertEquals(-5_00, accountBalance(DRAWER));
    assertEquals(0, accountBalance(Channel.DESK.account()));
  }

  private static CashierRequest.DeskEntry started(CashOut request) {
    return new CashierRequest.DeskEntry(
        EntryKind.CASH_OUT,
        request.key(),
        "anna",
        Address.format(WALLET),
        "USD",
        request.units(),
        request.sequenceNumber(),
        CashierRequest.EntryState.STARTED,
        1,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  @Test
  void aCashierCorrectsOnlyWhatIsLeftOfTheirOwnTopUp() throws Exception {
    String topUp = call(ANNA, topUp(10_00)).entry().key();
    String corrected = call(ANNA, correction(topUp, WALLET, 4_00)).entry().key();

    assertRefused("NOT_CORRECTABLE", ANNA, correction(key(), WALLET, 1));
    assertRefused("NOT_CORRECTABLE", ANNA, correction(corrected, WALLET, 1));
    assertRefused("NOT_CORRECTABLE", BEN, correction(topUp, WALLET, 1));
    assertRefused("NOT_CORRECTABLE", ANNA, correction(topUp, CARD.account(), 1));
    assertRefused("NOT_CORRECTABLE", ANNA, correction(topUp, WALLET, 6_01));
    call(ANNA, correction(topUp, WALLET, 6_00));
    assertEquals(0, accountBalance(DRAWER));
  }

  @Test
  void aCorrectionNeedsAWithdrawalThatNamesItsTopUp() throws Exception {
    String topUp = call(ANNA, topUp(10_00)).entry().key();
    bookWithdrawal(WALLET, 0, "USD", 1, PICKUP);
    String key = key();

    assertNeverPayable(key, new Correct(key, topUp, WALLET, 1, 0, null, null, null, null, null));
  }

  @Test
  void aRefusedCorrectionTakesNothingOffACard() throws Exception {
    mesh.add(CARD.account(), 7_00);

    assertRefused(
        "NOT_CORRECTABLE",
        ANNA,
        new Correct(
            key(), key(), CARD.account(), 1, 0, CARD.digits(), CARD.serial(), null, null, null));
  }

  @Test
  void concurrentCorrectionsCannotExceedTheTopUpTogether() throws Exception {
    String topUp = call(ANNA, topUp(10_00)).entry().key();
    onLedgerCheck =
        () -> {
          onLedgerCheck = () -> {};
          call(ANNA, correction(topUp, WALLET, 6_00));
        };

    assertEquals(
        "NOT_CORRECTABLE",
        assertThrows(SiteRefusal.class, () -> call(ANNA, correction(topUp, WALLET, 5_00))).code());
    assertEquals(4_00, accountBalance(DRAWER));
  }

  @Test
  void aTopUpByBankCardIsCorrectedOnTheTerminal() throws Exception {
    hasTerminal = true;
    start();
    String topUp = call(ANNA, terminalTopUp(10_00)).entry().key();
    call(ANNA, correction(topUp, WALLET, 4_00));

    assertEquals(0, accountBalance(DRAWER));
    assertEquals(6_00, accountBalance(Posting.terminal("anna", 1)));
  }

  @Test
  void aCorrectionReturnsOnlyWhatTheTerminalHasNotRefunded() throws Exception {
    hasTerminal = true;
    start();
    String inCash = call(ANNA, topUp(20_00)).entry().key();
    String byCard = call(ANNA, terminalTopUp(10_00)).entry().key();
    bookWithdrawal(WALLET, 0, "USD", 7_00, PICKUP);
    call(BEN, new CashOut(key(), WALLET, 7_00, 0, SECRET, null, null, null, null, null, true));

    assertRefused("NOT_CORRECTABLE", ANNA, correction(byCard, WALLET, 3_01));
    assertEquals(
        List.of(0L, 7_00L),
        call(ANNA, new CashierRequest.TopUps(WALLET, null)).topUps().stream()
            .map(CashierRequest.PastTopUp::correctedUnits)
            .sorted()
            .toList());
    call(ANNA, correction(byCard, WALLET, 3_00));
    call(ANNA, correction(inCash, WALLET, 5_00));
    assertEquals(7_00, accountBalance(Posting.terminal("anna", 1)));
  }

  @Test
  void aDeclinedCorrectionIsReversedWithinTheLimitEvenAfterTheEndOfSales() throws Exception {
    hasTerminal = true;
    start();
    Correct declined = correction(call(ANNA, terminalTopUp(100_00)).entry().key(), WALLET, 4_00);
    call(ANNA, declined);
    call(ANNA, topUp(1));
    call(ORGANISER, new StallRequest.EndSales(null, true));
    assertRefused("LIMIT_EXCEEDED", ANNA, reversal(declined));
    call(ORGANISER, new DrawerRequest.LimitCashier(key(), "anna", 100_01));
    call(ANNA, reversal(declined));

    assertEquals(0, call(ANNA, new CashierRequest.Shift()).remainingUnits());
    assertEquals(100_00, accountBalance(Posting.terminal("anna", 1)));
    assertEquals(100_00, CashFlow.read(ledger(), "USD").units(CashFlow.Item.TERMINAL_IN));
  }

  @Test
  void aReversalNeedsAFinalizedUpgrade() throws Exception {
    hasTerminal = true;
    startUnfinalized();
    Correct declined = correction(call(ANNA, terminalTopUp(10_00)).entry().key(), WALLET, 4_00);
    call(ANNA, declined);

    assertRefused("NOT_REVERSIBLE", ANNA, reversal(declined));
  }

  @Test
  void onlyATerminalRefundOfTheCashiersOpenShiftIsReversed() throws Exception {
    CashOut refund = terminalRefund();
    String byCard = call(ANNA, terminalTopUp(7_00)).entry().key();
    bookWithdrawal(WALLET, 1, "USD", 7_00, PICKUP);
    String inCash = call(ANNA, cashOut(key(), 1, 7_00, SECRET)).entry().key();

    for (ReverseRefund each :
        List.of(
            new ReverseRefund(key(), key(), WALLET, 7_00, 0, null),
            new ReverseRefund(key(), byCard, WALLET, 7_00, 0, null),
            new ReverseRefund(key(), inCash, WALLET, 7_00, 1, null),
            new ReverseRefund(key(), refund.key(), WALLET, 6_99, 0, null),
            new ReverseRefund(key(), refund.key(), WALLET, 7_01, 0, null),
            new ReverseRefund(key(), refund.key(), WALLET, 7_00, 1, null),
            new ReverseRefund(key(), refund.key(), CARD.account(), 7_00, 0, null),
            new ReverseRefund(key(), refund.key(), WALLET, 7_00, 0, CARD.serial()))) {
      assertRefused("NOT_REVERSIBLE", ANNA, each);
    }
    assertRefused("NOT_REVERSIBLE", BEN, reversal(refund));
    call(ANNA, new CashierRequest.CloseShift(key(), 0L, null, null));
    assertRefused("NOT_REVERSIBLE", ANNA, reversal(refund));
  }

  @Test
  void concurrentTerminalRefundsCannotExceedTheTopUpTogether() throws Exception {
    terminalRefund();
    bookWithdrawal(WALLET, 1, "USD", 3_00, PICKUP);
    bookWithdrawal(WALLET, 2, "USD", 1, PICKUP);
    onLedgerCheck =
        () -> {
          onLedgerCheck = () -> {};
          call(BEN, onTerminal(1, 3_00));
        };

    assertEquals(
        "NOT_REFUNDABLE",
        assertThrows(SiteRefusal.class, () -> call(ANNA, onTerminal(2, 1))).code());
    assertEquals(10_00, CashFlow.read(ledger(), "USD").terminalRefundUnits());
  }

  @Test
  void aRefusedTerminalRefundTakesNothingOffACard() throws Exception {
    hasTerminal = true;
    start();
    mesh.add(CARD.account(), 7_00);

    assertRefused(
        "NOT_REFUNDABLE",
        ANNA,
        new CashOut(
            key(), CARD.account(), 1, 0, "", CARD.digits(), CARD.serial(), null, null, null, true));
  }

  @Test
  void aLedgerThatMayHaveLostEntriesReversesNothing() throws Exception {
    CashOut refund = terminalRefund();
    onLedgerCheck =
        () -> {
          throw new IOException("the ledger is behind the mesh");
        };

    assertFails(IOException.class, () -> call(ANNA, reversal(refund)));
  }

  @Test
  void aCashOutIsReversedOnceAndOutsideTheLimit() throws Exception {
    CashOut refund = terminalRefund();
    call(ANNA, topUp(90_00));
    call(ANNA, reversal(refund));

    assertRefused("NOT_REVERSIBLE", ANNA, reversal(refund));
    assertEquals(10_00, accountBalance(Posting.terminal("anna", 1)));
  }

  @Test
  void aReversalIsListedAsNotArrivedUntilItIsPaid() throws Exception {
    CashOut refund = terminalRefund();
    payCredits();
    CashierRequest.Completed reversed = call(ANNA, reversal(refund));

    assertEquals(List.of(reversed.entry()), call(ANNA, new CashierRequest.Shift()).notArrived());
    payCredits();
    assertEquals(List.of(), call(ANNA, new CashierRequest.Shift()).notArrived());
  }

  @Test
  void aReversalThatOnlyTheMeshRemembersIsNotPaidAgain() throws Exception {
    CashOut refund = terminalRefund();
    ReverseRefund lost = reversal(refund);
    call(ANNA, lost);
    restoreWithout(lost.key());
    call(ORGANISER, new DrawerRequest.ReplayDesk());
    call(ANNA, reversal(refund));

    assertEquals(List.of(), ledger().owed("g", 9));
    assertEquals(0, accountBalance(Channel.RECOVERED.account()));
    assertEquals(10_00, accountBalance(Posting.terminal("anna", 1)));
  }

  @Test
  void aReversedRefundThatOnlyTheMeshRemembersCannotBeReleased() throws Exception {
    CashOut refund = terminalRefund();
    call(ANNA, reversal(refund));
    restoreWithout(refund.key());
    call(ORGANISER, new DrawerRequest.ReplayDesk());
    String account = Address.format(WALLET);

    assertRefused("PAID_AT_DESK", ORGANISER, new PayoutRequest.HoldRelease(key(), account, 0));
    call(ORGANISER, new HoldPaid(key(), account, 0, null));
    assertRefused("NOT_PAYABLE", ANNA, cashOut(key(), 0, 7_00, SECRET));
    assertEquals(List.of(), ledger().owed("g", 9));
    for (Channel each : List.of(Channel.RECOVERED, Channel.TERMINAL, Channel.DESK)) {
      assertEquals(0, accountBalance(each.account()), each.name());
    }
    CashFlow flow = CashFlow.read(ledger(), "USD");
    assertEquals(List.of(10_00L, 0L), List.of(flow.inUnits(), flow.outUnits()));
    assertEquals(
        10_00,
        requireNonNull(call(ANNA, new CashierRequest.Visitor(WALLET, SECRET, null, null)).payable())
            .terminalUnits());
  }

  @Test
  void aReversalIsReplayedAfterItsRefundWasRecordedByHand() throws Exception {
    call(ANNA, reversal(terminalRefund()));
    restoreWithout("no entry");
    call(ORGANISER, new HoldPaid(key(), Address.format(WALLET), 0, null));

    assertEquals(List.of(), call(ORGANISER, new DrawerRequest.ReplayDesk()).problems());
    assertEquals(List.of(), ledger().owed("g", 9));
    assertEquals(10_00, accountBalance(Posting.terminal("anna", 1)));
    assertEquals(10_00, CashFlow.read(ledger(), "USD").inUnits());
  }

  @Test
  void aWithdrawalWhoseEntryAwaitsTheReplayCannotBeReleased() throws Exception {
    terminalRefund();
    restoreWithout("no entry");
    bookWithdrawal(WALLET, 1, "USD", 7_00, PICKUP);
    ledger().withdrawals().holdUnpaid();
    String account = Address.format(WALLET);

    assertRefused("PAID_AT_DESK", ORGANISER, new PayoutRequest.HoldRelease(key(), account, 0));
    assertEquals(
        PayoutRequest.PayoutStatus.PAYABLE,
        call(ORGANISER, new PayoutRequest.HoldRelease(key(), account, 1)).status());
  }

  /** Tops up 10.00 by bank card, and refunds 7.00 of it on the terminal. */
  private CashOut terminalRefund() throws Exception {
    hasTerminal = true;
    start();
    call(ANNA, terminalTopUp(10_00));
    bookWithdrawal(WALLET, 0, "USD", 7_00, PICKUP);
    CashOut refund = onTerminal(0, 7_00);
    call(ANNA, refund);
    return refund;
  }

  private CashOut onTerminal(long number, long units) {
    return new CashOut(key(), WALLET, units, number, SECRET, null, null, null, null, null, true);
  }

  /**
   * Loses the ledger and the entries that name a key. Like a restore, it then adopts the credits
   * from the mesh, and afterwards the first withdrawal.
   */
  private void restoreWithout(String entryKey) throws Exception {
    List<MeshPayment> paid = new ArrayList<>();
    for (OwedCredit each : ledger().owed("g", 9)) {
      Credit credit = each.credit();
      UUID orderId = CreditOrderId.of(credit.requestId());
      paid.add(
          new MeshPayment(
              "g", each.id(), orderId, credit.account(), "USD", credit.amount(), 0, "r"));
    }
    damageLogCopy(entryKey);
    loseLedger();
    new RecoveryRepository(ledger()).adopt(paid);
    bookWithdrawal(WALLET, 0, "USD", 7_00, PICKUP);
    ledger().withdrawals().holdUnpaid();
  }

  private ReverseRefund reversal(CashOut declined) {
    return new ReverseRefund(
        key(), declined.key(), WALLET, declined.units(), declined.sequenceNumber(), null);
  }

  private ReverseRefund reversal(Correct declined) {
    return new ReverseRefund(
        key(), declined.key(), WALLET, declined.units(), declined.sequenceNumber(), null);
  }

  @Test
  void aLostTerminalRefundIsReportedAsOneAndIsNotReturnedAgain() throws Exception {
    hasTerminal = true;
    start();
    String topUp = call(ANNA, terminalTopUp(10_00)).entry().key();
    call(ORGANISER, heldTerminalRefund(0, PICKUP));

    CashFlow flow = CashFlow.read(ledger(), "USD");
    assertEquals(7_00, flow.terminalRefundUnits());
    assertEquals(0, flow.units(CashFlow.Item.VISITORS_CASH_OUT));
    assertRefused("NOT_CORRECTABLE", ANNA, correction(topUp, WALLET, 3_01));
    call(ANNA, correction(topUp, WALLET, 3_00));
  }

  @Test
  void theReplayGivesATerminalRefundThatWasRecordedByHandToItsShift() throws Exception {
    hasTerminal = true;
    start();
    call(ANNA, terminalTopUp(10_00));
    bookWithdrawal(WALLET, 0, "USD", 7_00, PICKUP);
    call(BEN, new CashOut(key(), WALLET, 7_00, 0, SECRET, null, null, null, null, null, true));
    loseLedger();
    call(ORGANISER, heldTerminalRefund(0, PICKUP));
    call(ORGANISER, new DrawerRequest.ReplayDesk());

    assertEquals(-7_00, accountBalance(Posting.terminal("ben", 1)));
    assertEquals(
        3_00,
        requireNonNull(call(ANNA, new CashierRequest.Visitor(WALLET, SECRET, null, null)).payable())
            .terminalUnits());
  }

  @Test
  void aHoldEndsOnTheTerminalOnlyIfThatCanHavePaidIt() throws Exception {
    assertRefused("NOT_REFUNDABLE", ORGANISER, heldTerminalRefund(0, PICKUP));
    hasTerminal = true;
    start();
    assertRefused(
        "NOT_REFUNDABLE", ORGANISER, heldTerminalRefund(1, "Visitor DE02120300000000202051"));
    startUnfinalized();
    assertRefused("NOT_FINALIZED", ORGANISER, heldTerminalRefund(2, PICKUP));
  }

  @Test
  void thePayoutsSayWhetherThereIsATerminal() throws Exception {
    assertNull(call(ORGANISER, new PayoutRequest.Payouts()).hasTerminal());
    hasTerminal = true;
    start();
    assertEquals(true, call(ORGANISER, new PayoutRequest.Payouts()).hasTerminal());
  }

  private HoldPaid heldTerminalRefund(long number, String recipient) throws LedgerException {
    bookWithdrawal(WALLET, number, "USD", 7_00, recipient);
    ledger().withdrawals().holdUnpaid();
    return new HoldPaid(key(), Address.format(WALLET), number, true);
  }

  @Test
  void onlyTheOwnerMovesACardsMoneyButItsSerialBlocksIt() throws Exception {
    call(ANNA, new TopUp(key(), CARD.account(), 7_00, CARD.serial(), CARD.digits(), null, null));
    mesh.add(CARD.account(), 7_00);

    assertRefused("HOLDER_UNPROVEN", ANNA, change(EntryKind.CARD_MOVE, null));
    assertEquals(
        Address.format(WALLET),
        call(ANNA, change(EntryKind.CARD_MOVE, CARD.digits())).entry().address());
    assertEquals(7_00, mesh.balance(WALLET));
    assertEquals("", call(ANNA, change(EntryKind.CARD_BLOCK, null)).entry().address());
    assertTrue(custody().cards().card(CARD.serial()).blocked());
  }

  private ChangeCard change(EntryKind kind, @Nullable String digits) {
    return new ChangeCard(key(), kind, digits, CARD.serial(), null, null, null, null, null, WALLET);
  }
}
