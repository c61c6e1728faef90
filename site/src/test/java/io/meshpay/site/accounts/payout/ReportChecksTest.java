package io.meshpay.site.accounts.payout;

import static io.meshpay.site.contract.PayoutRequest.CheckResult.AGREES;
import static io.meshpay.site.contract.PayoutRequest.CheckResult.DIFFERS;
import static io.meshpay.site.contract.PayoutRequest.CheckResult.NOT_CHECKED;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.contract.DrawerRequest;
import io.meshpay.site.contract.HoldingRequest;
import io.meshpay.site.contract.HoldingRequest.CountSafe;
import io.meshpay.site.contract.HoldingRequest.Holding;
import io.meshpay.site.contract.HoldingRequest.OpenAmount;
import io.meshpay.site.contract.HoldingRequest.UndoWriteOff;
import io.meshpay.site.contract.HoldingRequest.WriteOff;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.BankSource;
import io.meshpay.site.contract.PayoutRequest.CheckResult;
import io.meshpay.site.contract.PayoutRequest.EventReport;
import io.meshpay.site.contract.SalesRequest.MoneyStatus;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReportChecksTest extends SiteFixture {
  /** Returns the check's text. */
  private String assertCheck(String id, CheckResult result, MoneyStatus status) throws Exception {
    EventReport report = call(ORGANISER, new PayoutRequest.FinalReport());
    var check = report.checks().stream().filter(each -> each.id().equals(id)).findAny().get();
    assertEquals(result, check.result(), check.text());
    assertEquals(status, report.moneyStatus(), report.problems()::toString);
    assertEquals(status == MoneyStatus.BALANCED, report.problems().isEmpty());
    return check.text();
  }

  private void deposit(BankSource source, long units) throws Exception {
    call(ORGANISER, new PayoutRequest.MoveToBank(key(), source, Math.abs(units), units < 0));
  }

  private HoldingRequest.WriteOffList writeOffs() throws Exception {
    return call(ORGANISER, new HoldingRequest.WriteOffs());
  }

  private WriteOff writeOff(Holding holding, long units) {
    return new WriteOff(key(), holding, Math.abs(units), units < 0, " Not found ");
  }

  @Test
  void aCountThatDiffersIsAProblemUntilItIsExplainedOrWrittenOff() throws Exception {
    deposit(BankSource.SAFE, -100_00);
    assertCheck("safe", NOT_CHECKED, MoneyStatus.BALANCED);
    assertRefused("AMOUNT_CHANGED", ORGANISER, writeOff(Holding.SAFE, 1));
    call(ORGANISER, new CountSafe(key(), 65_00, 10_00));
    assertTrue(assertCheck("safe", DIFFERS, MoneyStatus.UNBALANCED).contains("45.00 USD less"));

    deposit(BankSource.SAFE, 40_00);
    assertTrue(assertCheck("safe", DIFFERS, MoneyStatus.UNBALANCED).endsWith("count it again"));
    assertEquals(List.of(), writeOffs().open());
    call(ORGANISER, new CountSafe(key(), 65_00, 10_00));
    assertEquals(List.of(new OpenAmount(Holding.SAFE, 5_00)), writeOffs().open());
    assertRefused("AMOUNT_CHANGED", ORGANISER, writeOff(Holding.SAFE, 5_01));
    assertRefused("AMOUNT_CHANGED", ORGANISER, writeOff(Holding.SAFE, -5_00));
    call(ORGANISER, writeOff(Holding.SAFE, 5_00));
    assertRefused("AMOUNT_CHANGED", "colleague", writeOff(Holding.SAFE, 5_00));
    assertCheck("safe", AGREES, MoneyStatus.BALANCED);
    assertEquals(55_00, accountBalance(Channel.SAFE.account()));

    deposit(BankSource.SAFE, 1_00);
    assertCheck("safe", NOT_CHECKED, MoneyStatus.BALANCED);
  }

  @Test
  void negativeCashNeedsACountThatShowsTheOrganisersOwnMoney() throws Exception {
    deposit(BankSource.SAFE, 40_00);
    assertCheck("safe", NOT_CHECKED, MoneyStatus.UNKNOWN);
    call(ORGANISER, new CountSafe(key(), 10_00, 50_00));
    assertCheck("safe", AGREES, MoneyStatus.BALANCED);
  }

  @Test
  void aWriteOffOutlivesTheLedgerAndIsUndoneOnce() throws Exception {
    deposit(BankSource.TERMINAL, 3_00);
    assertTrue(assertCheck("bounds", DIFFERS, MoneyStatus.UNBALANCED).contains("3.00 USD more"));
    WriteOff request = writeOff(Holding.TERMINAL, -3_00);
    call(ORGANISER, request);
    loseLedger();
    call(ORGANISER, request);
    assertCheck("bounds", AGREES, MoneyStatus.BALANCED);
    assertEquals(-3_00, accountBalance(Posting.WRITE_OFFS));
    assertEquals("Not found", writeOffs().made().getFirst().reason());

    assertRefused("UNKNOWN_WRITE_OFF", ORGANISER, new UndoWriteOff(key(), key()));
    call(ORGANISER, new UndoWriteOff(key(), request.key()));
    call("colleague", new UndoWriteOff(key(), request.key()));
    loseLedger();
    assertEquals(0, accountBalance(Posting.WRITE_OFFS));
    assertEquals(List.of(), writeOffs().made());
    assertThrows(
        IllegalArgumentException.class, () -> new WriteOff(key(), Holding.SAFE, 1, null, " "));
  }

  @Test
  void aDepositOfAnOpenShiftsTakingsIsNoSurplus() throws Exception {
    String shift = Posting.terminal("anna", 1);
    ledger()
        .journal()
        .post(
            new Posting(
                Posting.Kind.HAND_IN, null, shift, Channel.OTHER.account(), "USD", 3_00, 0));
    deposit(BankSource.TERMINAL, 3_00);
    assertEquals(List.of(), writeOffs().open());
  }

  private void overpay(long units) throws Exception {
    String bank = Channel.BANK.account();
    ledger()
        .journal()
        .post(
            new Posting(
                Posting.Kind.OVERPAYMENT,
                Channel.BANK,
                Posting.OVERPAYMENTS,
                bank,
                "USD",
                units,
                0));
  }

  @Test
  void anOverpaymentThatComesBackAfterItsWriteOffIsAnImpossibleFigure() throws Exception {
    overpay(8_00);
    call(ORGANISER, writeOff(Holding.OVERPAID, 8_00));
    List<String> notes = call(ORGANISER, new PayoutRequest.FinalReport()).notes();
    assertTrue(notes.stream().noneMatch(each -> each.contains("paid twice")), notes::toString);

    overpay(-8_00);
    assertTrue(
        assertCheck("bounds", DIFFERS, MoneyStatus.UNBALANCED)
            .startsWith("assets:overpayments cannot be -8.00 USD"));
    assertRefused("AMOUNT_CHANGED", ORGANISER, writeOff(Holding.OVERPAID, -8_00));
  }

  private void recordImport() throws Exception {
    custody().actions().record(ORGANISER, ActionKind.IMPORT_STATEMENT, "");
  }

  @Test
  void afterARestoreOnlyNewEvidenceCounts() throws Exception {
    call(
        ORGANISER,
        new StallRequest.EditProduct(
            null, BAR, null, new StallRequest.Product("Tea", 3_00, 2_00), null));
    call(ORGANISER, new CountSafe(key(), 0, 0));
    recordImport();
    assertNull(call(BAR, new TillRequest.Login()).reportDue());
    byte[] backup = backUp();
    restore(backup);
    String first = requireNonNull(call(BAR, new TillRequest.Login()).reportDue());
    restore(backup);

    assertCheck("safe", NOT_CHECKED, MoneyStatus.UNKNOWN);
    call(ORGANISER, new CountSafe(key(), 0, 0));
    assertCheck("safe", AGREES, MoneyStatus.UNKNOWN);
    call(ORGANISER, new StallRequest.RevokeTerminal(null, terminalOf(GRILL)));
    call(BAR, new TillRequest.Reported(first, null));
    assertTrue(assertCheck("tills", NOT_CHECKED, MoneyStatus.UNKNOWN).endsWith(": bar, Till"));
    String second = requireNonNull(call(BAR, new TillRequest.Login()).reportDue());
    call(BAR, new TillRequest.Reported(second, null));
    assertNull(call(BAR, new TillRequest.Login()).reportDue());
    assertCheck("tills", AGREES, MoneyStatus.UNKNOWN);
    recordImport();
    assertCheck("statements", NOT_CHECKED, MoneyStatus.BALANCED);
  }

  @Test
  void anOpenGapAwaitsEveryTillEvenWithoutDeposits() throws Exception {
    restore(backUp());
    assertCheck("tills", AGREES, MoneyStatus.UNKNOWN);
    new RecoveryRepository(ledger()).openGap(Instant.EPOCH);

    call(BAR, new TillRequest.Reported(call(BAR, new TillRequest.Login()).reportDue(), null));
    assertTrue(assertCheck("tills", NOT_CHECKED, MoneyStatus.UNKNOWN).endsWith(": grill, Till"));
  }

  @Test
  void countsAndWriteOffsWaitForTheUpgrade() throws Exception {
    startUnfinalized();
    assertRefused("NOT_FINALIZED", ORGANISER, new CountSafe(key(), 0, 0));
    assertRefused("NOT_FINALIZED", ORGANISER, writeOff(Holding.TERMINAL, 1));
    assertTrue(assertCheck("safe", NOT_CHECKED, MoneyStatus.BALANCED).startsWith("finalize"));
  }

  @Test
  void aReturnThatIsBookedAwayKeepsTheStatementsInDoubt() throws Exception {
    String statement =
        """
        <Document><BkToCstmrStmt><GrpHdr><MsgId>1</MsgId></GrpHdr><Stmt><Id>1</Id>
        <Acct><Id><IBAN>%s</IBAN></Id></Acct>
        <Ntry><Amt Ccy="USD">35.00</Amt><CdtDbtInd>CRDT</CdtDbtInd><RvslInd>true</RvslInd>
        <Sts>BOOK</Sts><BookgDt><Dt>2026-08-10</Dt></BookgDt></Ntry>
        </Stmt></BkToCstmrStmt></Document>\
        """
            .formatted(organiserIban);
    String file = Base64.getEncoder().encodeToString(statement.getBytes(StandardCharsets.UTF_8));
    call(ORGANISER, new PayoutRequest.ImportStatement(file));
    String entry = post(ORGANISER, "/console/bank-entries", "{}").at("/waiting/0/entry").asString();
    post(
        ORGANISER,
        "/console/book-entries",
        """
        {"key": "%s", "entries": ["%s"], "as": "not-ours", "confirmed": true}\
        """
            .formatted(key(), entry));

    String text = assertCheck("statements", NOT_CHECKED, MoneyStatus.BALANCED);
    assertTrue(text.contains("somebody may be unpaid") && text.contains("35"), text);
  }

  @Test
  void aShiftThatARestoreHasOpenedAgainMustBeCounted() throws Exception {
    call(ORGANISER, new DrawerRequest.AddCashier(key(), "anna", 100_00, "a".repeat(32)));
    call(
        ORGANISER,
        new DrawerRequest.MoveCash(
            key(), "anna", DrawerRequest.CashDirection.FROM_SAFE, 30_00, null));
    assertCheck("drawers", NOT_CHECKED, MoneyStatus.BALANCED);
    restore(backUp());
    call(ORGANISER, new CountSafe(key(), 0, 30_00));
    assertCheck("drawers", NOT_CHECKED, MoneyStatus.UNKNOWN);

    call(ORGANISER, new DrawerRequest.CountDrawer(key(), "anna", 1, 30_00, null, null));
    assertCheck("drawers", AGREES, MoneyStatus.BALANCED);
  }
}
