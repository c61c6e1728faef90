package io.meshpay.site.accounts.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.LogCopyFile;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.CashierRequest.CashOut;
import io.meshpay.site.contract.CashierRequest.CloseShift;
import io.meshpay.site.contract.CashierRequest.Correct;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.EntryState;
import io.meshpay.site.contract.CashierRequest.TopUp;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.site.contract.DeskNodeRequest.Import;
import io.meshpay.site.contract.DeskNodeRequest.KeyedLogin;
import io.meshpay.site.contract.DrawerRequest;
import io.meshpay.site.contract.DrawerRequest.AddCashier;
import io.meshpay.site.contract.DrawerRequest.CashDirection;
import io.meshpay.site.contract.DrawerRequest.CountDrawer;
import io.meshpay.site.contract.DrawerRequest.LimitCashier;
import io.meshpay.site.contract.DrawerRequest.MoveCash;
import io.meshpay.site.contract.DrawerRequest.RevokeCashier;
import io.meshpay.testing.TestCommittee;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The desk's rules on a real ledger. Whatever needs the mesh, the cap and cards, runs in the
 * simulator's scenario {@code event} and in the browser tests.
 */
final class DeskTest {
  private static final Committee COMMITTEE =
      TestCommittee.of(1).withGateways(TestCommittee.key(9).publicKey()).committee();
  private static final PublicKey VISITOR = TestCommittee.key(20).publicKey();
  private static final String ANNA = "a".repeat(32);
  private static final String BEN = "b".repeat(32);
  private static final String SECRET = "ab".repeat(16);
  private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

  @TempDir private Path folder;
  private final AtomicLong wallMillis = new AtomicLong(1_800_000_000_000L);
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong keys = new AtomicLong();
  @AutoClose private PrimaryLedger ledger;
  private SiteOperations operations;
  private boolean hasTerminal;

  @BeforeEach
  void addCashiers() throws Exception {
    start("ledger");
    call("olga", new AddCashier(key(), "anna", 10_000, ANNA));
    call("olga", new AddCashier(key(), "ben", 10_000, BEN));
  }

  /** Starts the gateway anew. Another name stands for a restored ledger. */
  private void start(String name) throws Exception {
    if (ledger != null) {
      ledger.close();
    }
    ledger = LedgerTemplate.openFile(folder.resolve(name), wallMillis::get);
    // Nothing pays the credits here, so the wait for one only passes time.
    Waiting waiting =
        (outcome, millis) -> {
          if (millis < 100) {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
          } else {
            Waiting.ASLEEP.await(outcome, millis);
          }
        };
    CommitteeFlows flows =
        (CommitteeFlows)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CommitteeFlows.class},
                (_, _, _) -> COMMITTEE);
    ClientCalls calls =
        new ClientCalls(
            flows, FlowSettings.DEFAULT, () -> 0, waiting, ClientCalls.ProgressDisplay.NONE);
    operations = new SiteOperations();
    DeskOperations.register(
        operations,
        new DeskOperations.Host(
            SiteLedger.of(ledger, wallMillis::get, nanos::get, waiting),
            new LogCopyFile(folder.resolve("copy")),
            calls,
            () -> {},
            () -> {},
            null,
            hasTerminal));
  }

  private String key() {
    return "%032x".formatted(keys.incrementAndGet());
  }

  private JsonNode call(String caller, Request<?> request) throws Exception {
    return Objects.requireNonNull(operations.at(new Operation(request.getClass()).path()))
        .call(caller, SiteJson.write(request));
  }

  private TopUp topUp(long units) {
    return new TopUp(key(), VISITOR, units, null, null, null, null);
  }

  private CashOut cashOut(long number, long units, String secret) {
    return new CashOut(key(), VISITOR, units, number, secret, null, null, null, null, null, null);
  }

  private long withdraw(long number, long units, String recipient) throws Exception {
    long id =
        ledger
            .withdrawals()
            .recordOutcome(
                new WithdrawalRecord(
                    Address.format(VISITOR), number, "USD", units, recipient, false, "g", "c", "r"))
            .id();
    ledger.withdrawals().markAcknowledged(id);
    return id;
  }

  private long remainingUnits(String login) throws Exception {
    return call(login, new CashierRequest.Shift()).path("remainingUnits").asLong();
  }

  private long balance(String account) throws Exception {
    return ledger.journal().balances("USD").getOrDefault(account, 0L);
  }

  private List<Object> state() throws Exception {
    return List.of(
        ledger.journal().after(0, 1_000),
        ledger.after(0, 100),
        ledger.withdrawals().after(0, 100),
        call("", new DeskNodeRequest.Shifts()));
  }

  private void assertRefused(String code, String caller, Request<?> request) throws Exception {
    List<Object> before = state();
    assertEquals(code, assertThrows(SiteRefusal.class, () -> call(caller, request)).code());
    assertEquals(before, state());
  }

  @Test
  void aKeyHasOneOutcome() throws Exception {
    TopUp first = topUp(6_000);
    TopUp refused = topUp(5_000);
    assertFalse(call(ANNA, first).path("repeat").asBoolean());
    assertRefused("LIMIT_EXCEEDED", ANNA, refused);
    call("olga", new LimitCashier(key(), "anna", 50_000));
    start("ledger");

    assertTrue(call(ANNA, first).path("repeat").asBoolean());
    assertRefused("LIMIT_EXCEEDED", ANNA, refused);
    assertRefused("KEY_REUSED", BEN, first);
    assertRefused(
        "KEY_REUSED", ANNA, new TopUp(first.key(), VISITOR, 6_001, null, null, null, null));
    assertRefused("KEY_REUSED", ANNA, new CloseShift(first.key(), null, null, null));
    assertEquals(
        List.of("cashier anna"),
        ledger.after(0, 9).stream().map(each -> each.credit().name()).toList());
    assertEquals(6_000, balance(Posting.drawer("anna", 1)));
  }

  @Test
  void concurrentTopUpsCannotExceedTheLimitTogether() throws Exception {
    try (ExecutorService phones = Executors.newFixedThreadPool(4)) {
      var _ =
          phones.invokeAll(
              Collections.<Callable<JsonNode>>nCopies(8, () -> call(ANNA, topUp(3_000))));
    }
    assertEquals(3, ledger.after(0, 9).size());
  }

  /** Fault L4. */
  @Test
  void theLimitSlidesAfterADayWhateverTheClockDoes() throws Exception {
    call(ANNA, topUp(10_000));
    call(ANNA, new CloseShift(key(), null, null, null));
    long trueMillis = wallMillis.getAndSet(0);
    start("ledger");
    assertEquals(0, remainingUnits(ANNA));

    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(DAY_MILLIS + 1));
    call(ANNA, topUp(10_000));
    wallMillis.set(trueMillis + DAY_MILLIS + 60_000);
    assertEquals(0, remainingUnits(ANNA), "setting the clock right frees nothing");

    wallMillis.set(0);
    start("ledger");
    wallMillis.set(trueMillis + 7 * DAY_MILLIS);
    assertEquals(10_000, remainingUnits(ANNA), "the machine was off for a week");
  }

  @Test
  void onlyItsSecretCollectsAPayableWithdrawalAndOnlyOnce() throws Exception {
    withdraw(0, 500, CashRecipients.cashRecipient(SECRET));
    ledger.withdrawals().holdUnpaid();
    withdraw(1, 500, CashRecipients.cashRecipient(SECRET));
    withdraw(2, 500, "cash");
    for (CashOut each :
        List.of(
            cashOut(0, 500, SECRET),
            cashOut(1, 501, SECRET),
            cashOut(1, 500, "cd"),
            cashOut(1, 500, ""),
            cashOut(2, 500, ""),
            cashOut(3, 500, SECRET))) {
      assertRefused("NOT_PAYABLE", ANNA, each);
    }

    CashOut granted = cashOut(1, 500, SECRET);
    assertRefused(
        "NOT_PAYABLE",
        ANNA,
        new CashOut(granted.key(), VISITOR, 500, 1, "cd", null, null, null, null, null, null));
    call(ANNA, granted);

    assertRefused("NOT_PAYABLE", BEN, cashOut(1, 500, SECRET));
    assertTrue(
        call(
                ANNA,
                new CashOut(granted.key(), VISITOR, 500, 1, "", null, null, null, null, null, null))
            .path("repeat")
            .asBoolean());
    assertEquals(
        "anna",
        call(BEN, new CashierRequest.Visitor(VISITOR, SECRET, null, null))
            .at("/withdrawals/1/paidBy")
            .asString());
    assertEquals(-500, balance(Posting.drawer("anna", 1)));
  }

  /** Fault L7. */
  @Test
  void aCorrectionNeedsTheVisitorsWithdrawalAndIsNoCashToAVisitor() throws Exception {
    TopUp typo = topUp(10_000);
    call(ANNA, typo);
    assertRefused("NOT_PAYABLE", ANNA, correction(typo, 0, 4_000));
    withdraw(0, 4_000, CashRecipients.correctionRecipient(typo.key()));
    withdraw(1, 7_000, CashRecipients.correctionRecipient(typo.key()));
    assertRefused("NOT_CORRECTABLE", BEN, correction(typo, 0, 4_000));

    call(ANNA, correction(typo, 0, 4_000));

    assertRefused("NOT_CORRECTABLE", ANNA, correction(typo, 1, 7_000));
    CashFlow flow = CashFlow.read(ledger, "USD");
    assertEquals(
        List.of(6_000L, 0L), List.of(flow.units(Item.CASH_IN), flow.units(Item.VISITORS_CASH_OUT)));
    assertEquals(4_000, remainingUnits(ANNA));
  }

  private Correct correction(TopUp topUp, long number, long units) {
    return new Correct(key(), topUp.key(), VISITOR, units, number, null, null, null, null, null);
  }

  /** Fault L8. */
  @Test
  void aLateFloatAndARecountChangeOnlyTheirShift() throws Exception {
    call(ANNA, topUp(2_000));
    assertEquals(
        4_800,
        call(ANNA, new CloseShift(key(), 6_800L, null, null))
            .at("/totals/differenceUnits")
            .asLong());
    call(ANNA, topUp(300));

    assertEquals(
        -200,
        call("olga", new MoveCash(key(), "anna", CashDirection.FLOAT, 5_000, 1L))
            .path("differenceUnits")
            .asLong());
    assertEquals(200, balance(Posting.CASH_DIFFERENCES));
    assertEquals(
        0,
        call("olga", new CountDrawer(key(), "anna", 1, 7_000, null, null))
            .path("differenceUnits")
            .asLong());

    assertRefused("UNKNOWN_SHIFT", "olga", new MoveCash(key(), "anna", CashDirection.FLOAT, 1, 3L));
    assertRefused(
        "EXCEEDS_DRAWER", "olga", new MoveCash(key(), "anna", CashDirection.TO_SAFE, 301, null));
    assertEquals(
        List.of(0L, 300L, 2_000L, 0L),
        List.of(
            balance(Posting.drawer("anna", 1)),
            balance(Posting.drawer("anna", 2)),
            balance(Channel.SAFE.account()),
            balance(Posting.CASH_DIFFERENCES)));
    assertEquals(2_000, call("olga", new DrawerRequest.Drawers()).path("inSafeUnits").asLong());
  }

  @Test
  void neitherALateRepeatNorAnInstallationUndoesARevocation() throws Exception {
    String code = "c".repeat(32);
    CashierLogin cara = new CashierLogin("cara", "USD", 100, LoginCodes.hash(code));
    Import files =
        new Import(
            List.of(cara),
            List.of(new KeyedLogin("", new CashierLogin("dora", "USD", 5, LoginCodes.hash("d")))),
            List.of(),
            List.of());
    call("", files);
    LimitCashier early = new LimitCashier(key(), "cara", 200);
    call("olga", early);
    call("olga", new LimitCashier(key(), "cara", 300));
    call("olga", new RevokeCashier(key(), "dora"));

    call("olga", early);
    call("", files);

    assertEquals(300, remainingUnits(code));
    assertRefused("UNAUTHORIZED", "d", topUp(1));
    assertRefused("EXISTS", "olga", new AddCashier(key(), "cara", 1, BEN));
    call("", new Import(List.of(), List.of(), List.of(), List.of()));
    assertRefused("UNAUTHORIZED", code, topUp(1));
  }

  @Test
  void aRestoredLedgerKeepsDrawersAndLoginsAndIssuesNothingBeforeAReplay() throws Exception {
    TopUp topUp = topUp(2_000);
    call(ANNA, topUp);
    withdraw(0, 500, CashRecipients.cashRecipient(SECRET));
    call(ANNA, cashOut(0, 500, SECRET));
    call(ANNA, new CloseShift(key(), 1_400L, null, null));
    call("olga", new RevokeCashier(key(), "ben"));
    JsonNode drawers = call("olga", new DrawerRequest.Drawers());
    Map<String, Long> balances = ledger.journal().balances("USD");

    start("restored");
    assertEquals(drawers, call("olga", new DrawerRequest.Drawers()));
    assertEquals(List.of(), ledger.after(0, 9));
    assertEquals(1, call("", new DeskNodeRequest.Missing()).path("topUps").asInt());
    assertEquals(1, call("olga", new DrawerRequest.ReplayDesk()).path("problems").size());
    withdraw(0, 500, CashRecipients.cashRecipient(SECRET));
    assertRefused("NOT_PAYABLE", ANNA, cashOut(0, 500, SECRET));

    assertEquals(
        "{\"topUps\":1,\"cashOuts\":1,\"problems\":[]}",
        call("olga", new DrawerRequest.ReplayDesk()).toString());
    assertTrue(call(ANNA, topUp).path("repeat").asBoolean());
    assertEquals(1, ledger.after(0, 9).size());
    assertEquals(drawers, call("olga", new DrawerRequest.Drawers()));
    balances.put(Posting.OVERPAYMENTS, 0L);
    assertEquals(balances, ledger.journal().balances("USD"));
  }

  @Test
  void aRevocationOutlivesRestoresOnAMachineWhoseClockIsBehind() throws Exception {
    call(ANNA, topUp(10_000));
    wallMillis.set(0);
    start("restored");
    call("olga", new RevokeCashier(key(), "ben"));
    start("restored again");
    assertRefused("UNAUTHORIZED", BEN, topUp(1));
    assertEquals(0, remainingUnits(ANNA));
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(DAY_MILLIS + 1));
    assertEquals(10_000, remainingUnits(ANNA));
  }

  @Test
  void theTerminalIsReconciledApartFromTheDrawerAlsoAfterARestore() throws Exception {
    assertRefused("CREDIT_REJECTED", ANNA, new TopUp(key(), VISITOR, 1, null, null, null, true));
    hasTerminal = true;
    start("ledger");
    call(ANNA, topUp(2_000));
    TopUp byCard = new TopUp(key(), VISITOR, 5_000, null, null, null, true);
    call(ANNA, byCard);
    assertRefused(
        "KEY_REUSED", ANNA, new TopUp(byCard.key(), VISITOR, 5_000, null, null, null, null));
    withdraw(0, 1_000, CashRecipients.correctionRecipient(byCard.key()));
    call(
        ANNA,
        new CashierRequest.Correct(
            key(), byCard.key(), VISITOR, 1_000, 0, null, null, null, null, null));
    assertEquals(4_000, remainingUnits(ANNA));

    JsonNode totals = call(ANNA, new CloseShift(key(), 2_000L, 3_900L, null)).path("totals");
    assertEquals(
        List.of(1, 0, 2_000, 0),
        Stream.of("topUps", "corrections", "expectedUnits", "differenceUnits")
            .map(each -> totals.path(each).asInt())
            .toList());
    assertEquals(
        "{\"topUps\":1,\"expectedUnits\":\"4000\",\"countedUnits\":\"3900\",\"differenceUnits\":\"-100\"}",
        totals.path("terminal").toString());
    call("olga", new DrawerRequest.CountDrawer(key(), "anna", 1, 1_950, null, null));
    List<String> accounts =
        List.of(
            Channel.SAFE.account(),
            Channel.TERMINAL.account(),
            Posting.TERMINAL_DIFFERENCES,
            Posting.terminal("anna", 1));
    for (String name : List.of("ledger", "restored")) {
      start(name);
      Map<String, Long> balances = ledger.journal().balances("USD");
      assertEquals(
          List.of(1_950L, 3_900L, 100L, 0L), accounts.stream().map(balances::get).toList(), name);
    }
  }

  private CashOut terminalRefund(long number, long units) {
    return new CashOut(key(), VISITOR, units, number, SECRET, null, null, null, null, null, true);
  }

  @Test
  void theTerminalRefundsOnlyWhatItHasChargedAndLeavesTheDrawerAlone() throws Exception {
    hasTerminal = true;
    start("ledger");
    call(ANNA, topUp(2_000));
    call(ANNA, new TopUp(key(), VISITOR, 4_000, null, null, null, true));
    withdraw(0, 3_000, CashRecipients.cashRecipient(SECRET));
    withdraw(1, 1_001, CashRecipients.cashRecipient(SECRET));

    CashOut refund = terminalRefund(0, 3_000);
    call(BEN, refund);
    assertTrue(call(BEN, refund).path("repeat").asBoolean());
    assertRefused("NOT_PAYABLE", ANNA, cashOut(0, 3_000, SECRET));
    assertRefused("NOT_REFUNDABLE", BEN, terminalRefund(1, 1_001));
    assertEquals(
        SiteJson.write(new CashierRequest.Payable(2_000, 1_000)),
        call(ANNA, new CashierRequest.Visitor(VISITOR, SECRET, null, null))
            .path("payable")
            .toString());

    call(ANNA, new CloseShift(key(), 2_000L, 4_000L, null));
    JsonNode totals = call(BEN, new CloseShift(key(), 0L, null, 3_000L)).path("totals");
    assertEquals(
        List.of(0, 0),
        Stream.of("cashOuts", "expectedUnits").map(each -> totals.required(each).asInt()).toList());
    assertEquals(
        SiteJson.write(new CashierRequest.TerminalTotals(0, -3_000, -3_000L, 0L, 3_000L)),
        totals.path("terminal").toString());
    assertEquals(1_000, balance(Channel.TERMINAL.account()));
    CashFlow flow = CashFlow.read(ledger, "USD");
    assertEquals(List.of(3_000L, 3_000L), List.of(flow.terminalRefundUnits(), flow.outUnits()));
  }

  private CashierRequest.ReverseRefund reversal(CashOut refund) {
    return new CashierRequest.ReverseRefund(
        key(), refund.key(), VISITOR, refund.units(), refund.sequenceNumber(), null);
  }

  @Test
  void aDeclinedRefundReturnsToTheAccountOnceAlsoAfterARestore() throws Exception {
    hasTerminal = true;
    start("ledger");
    call(ANNA, topUp(6_000));
    call(ANNA, new TopUp(key(), VISITOR, 4_000, null, null, null, true));
    withdraw(0, 3_000, CashRecipients.cashRecipient(SECRET));
    CashOut refund = terminalRefund(0, 3_000);
    call(ANNA, refund);

    assertEquals(0, remainingUnits(ANNA));
    CashierRequest.ReverseRefund reversal = reversal(refund);
    call(ANNA, reversal);
    call("olga", new LimitCashier(key(), "anna", 10_500));
    for (String name : List.of("ledger", "restored")) {
      start(name);
      withdraw(0, 3_000, CashRecipients.cashRecipient(SECRET));
      call("olga", new DeskNodeRequest.Replay());
      assertTrue(call(ANNA, reversal).path("repeat").asBoolean());
      assertRefused("NOT_REVERSIBLE", ANNA, reversal(refund));
      assertRefused("NOT_PAYABLE", ANNA, cashOut(0, 3_000, SECRET));
      assertEquals(13_000, CashFlow.unpaidCreditUnits(ledger, Address.format(VISITOR), "USD"));
      assertEquals(500, remainingUnits(ANNA));
      CashFlow flow = CashFlow.read(ledger, "USD");
      assertEquals(List.of(10_000L, 0L), List.of(flow.inUnits(), flow.outUnits()));
    }

    withdraw(1, 3_000, CashRecipients.cashRecipient(SECRET));
    call(ANNA, cashOut(1, 3_000, SECRET));
    JsonNode totals = call(ANNA, new CloseShift(key(), 3_000L, 4_000L, null)).path("totals");
    assertEquals(
        List.of(1, 1, 0),
        Stream.of("topUps", "cashOuts", "differenceUnits")
            .map(each -> totals.required(each).asInt())
            .toList());
    assertEquals(
        SiteJson.write(new CashierRequest.TerminalTotals(1, 4_000, 4_000L, 0L, null)),
        totals.path("terminal").toString());
  }

  @Test
  void aLostCopyIsWrittenAgainFromTheLedger() throws Exception {
    call(ANNA, topUp(2_000));
    call(ANNA, new CloseShift(key(), 1_900L, null, null));
    JsonNode drawers = call("olga", new DrawerRequest.Drawers());
    Files.delete(folder.resolve("copy"));
    start("ledger");
    start("restored");
    assertEquals(drawers, call("olga", new DrawerRequest.Drawers()));
  }

  @Test
  void theUnfinishedOperationsOfVersion1EndOnce() throws Exception {
    TopUp started = topUp(700);
    TopUp refused = topUp(800);
    CashOut claimed = cashOut(0, 500, "");
    long id = withdraw(0, 500, CashRecipients.cashRecipient(SECRET));
    assertTrue(
        ledger
            .payouts()
            .reserve(
                id,
                new Payout.Payer(Channel.DESK, "anna", "desk:" + claimed.key() + " cashier anna")));
    long paidMillis = wallMillis.getAndAdd(DAY_MILLIS);
    Import journal =
        new Import(
            null,
            List.of(),
            List.of(
                released(EntryKind.TOP_UP, started.key(), 700, EntryState.STARTED),
                released(EntryKind.TOP_UP, refused.key(), 800, EntryState.REFUSED),
                released(EntryKind.CASH_OUT, claimed.key(), 500, EntryState.STARTED)),
            List.of());

    for (int round = 0; round < 2; round++) {
      call("", journal);
      call(ANNA, claimed);
      assertEquals(paidMillis, Objects.requireNonNull(ledger.withdrawals().find(id)).paidMillis());
      assertTrue(call(ANNA, started).path("repeat").asBoolean());
      assertRefused("CREDIT_REJECTED", ANNA, refused);
      assertEquals(
          List.of(200L, 0L),
          List.of(balance(Posting.drawer("anna", 1)), balance(Channel.DESK.account())));
    }
  }

  private static DeskEntry released(EntryKind kind, String key, long units, EntryState state) {
    return new DeskEntry(
        kind,
        key,
        "anna",
        Address.format(VISITOR),
        "USD",
        units,
        0,
        state,
        1,
        null,
        null,
        null,
        null,
        null,
        null);
  }
}
