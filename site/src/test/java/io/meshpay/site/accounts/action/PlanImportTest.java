package io.meshpay.site.accounts.action;

import static io.meshpay.site.accounts.key.CustodialKeysTest.KEYS;
import static io.meshpay.site.accounts.plan.SitePlanTest.COFFEE;
import static io.meshpay.site.accounts.plan.SitePlanTest.plan;
import static io.meshpay.site.accounts.plan.SitePlanTest.stall;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.mesh.FreePorts;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.CustodialStall.Status;
import io.meshpay.site.accounts.plan.CustodialStall.Terminal;
import io.meshpay.site.accounts.plan.SitePlan.PlannedStall;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.StallRequest.PendingPayee;
import io.meshpay.testing.PostgresProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the plan, the console and restores together determine a site's stalls. */
final class PlanImportTest {
  @TempDir private Path folder;
  private PrimaryLedger ledger;

  @BeforeEach
  void openLedger() throws Exception {
    ledger = LedgerTemplate.openFile(folder.resolve("books"), () -> 0);
  }

  @AfterEach
  void closeLedger() {
    ledger.close();
  }

  /** Does what a start of the gateway does. */
  private ActionLog start(PlannedStall... stalls) throws Exception {
    ActionLog log = open(ledger, "site");
    new PlanImport(plan(stalls), KEYS, log).run();
    return log;
  }

  private ActionLog open(PrimaryLedger books, String site) throws Exception {
    return ActionLog.open(
        SiteLedger.of(books, () -> 0, () -> 0, Waiting.ASLEEP),
        new LogCopyFile(folder.resolve("log")),
        site);
  }

  private static List<SiteAction> actions(ActionLog log) throws Exception {
    return log.table().before(Long.MAX_VALUE, 100);
  }

  private static CustodialStall coffee(ActionLog log) throws Exception {
    return log.state().stall("coffee");
  }

  private static List<String> activeTills(ActionLog log) throws Exception {
    return coffee(log).terminals().stream().filter(t -> !t.revoked()).map(Terminal::name).toList();
  }

  @Test
  void onlyAnEditOfThePlanOverridesTheConsole() throws Exception {
    ActionLog log = start(stall("coffee", COFFEE));
    StallSettings console = new StallSettings("Coffee", 300, "", "", 100);
    log.change("organiser-1", ActionKind.EDIT_STALL, coffee(log).with(console), "");
    assertEquals(actions(log), actions(start(stall("coffee", COFFEE))));

    StallSettings edited =
        new StallSettings("Coffee", 400, COFFEE.payeeName(), COFFEE.iban(), 5_000);
    assertEquals(
        new StallSettings("Coffee", 400, "", "", 100),
        coffee(start(stall("coffee", edited))).settings());
  }

  @Test
  void onlyANewPayeeInThePlanReplacesAPendingOne() throws Exception {
    ActionLog log = start(stall("coffee", COFFEE));
    PendingPayee pending = new PendingPayee("", "", "organiser-1");
    log.change("organiser-1", ActionKind.REQUEST_PAYEE, coffee(log).withPending(pending), "");
    assertEquals(pending, coffee(start(stall("coffee", COFFEE.withName("Tea")))).pendingPayee());

    StallSettings planned = COFFEE.withPayee("Anna", "DE02120300000000202051");
    CustodialStall imported = coffee(start(stall("coffee", planned)));
    assertEquals(planned, imported.settings());
    assertEquals(imported.withPending(null), imported);
  }

  @Test
  void aRevokedLoginNeverReturns() throws Exception {
    PlannedStall all = stall("coffee", COFFEE, "stolen", "dropped", "kept");
    ActionLog log = start(all);
    Terminal stolen = coffee(log).terminals().getFirst();
    log.change("organiser-1", ActionKind.REVOKE_TERMINAL, coffee(log).with(stolen.revoke()), "");
    assertEquals(List.of("kept"), activeTills(start(stall("coffee", COFFEE, "stolen", "kept"))));
    assertEquals(List.of("kept"), activeTills(start(all)));
    ActionLog moved = start(stall("other", COFFEE, "stolen"));
    assertEquals(List.of(), moved.state().stall("other").terminals());
  }

  @Test
  void aStallThatLeavesThePlanIsKeptAndReopensUnlessRevoked() throws Exception {
    PlannedStall planned = stall("coffee", COFFEE, "till");
    CustodialStall before = coffee(start(planned));
    assertEquals(before.with(Status.REMOVED), coffee(start()));
    ActionLog log = start(planned);
    assertEquals(before, coffee(log));

    log.change("organiser-1", ActionKind.REVOKE_STALL, before.with(Status.REVOKED));
    start();
    assertEquals(Status.REVOKED, coffee(start(planned)).status());
  }

  @Test
  void aNameFromTheConsoleYieldsToThePlan() throws Exception {
    CustodialStall added =
        CustodialStall.create(KEYS, "added-1", Status.OPEN, StallSettings.named("COFFEE"));
    start().change("organiser-1", ActionKind.ADD_STALL, added, "");
    assertEquals(
        List.of("COFFEE (2)", "Coffee"),
        start(stall("coffee", COFFEE)).state().stalls().stream()
            .map(CustodialStall::name)
            .toList());
  }

  @Test
  void theLedgerAndTheCopyRepairEachOther() throws Exception {
    List<SiteAction> all = actions(start(stall("coffee", COFFEE, "first", "second")));
    Path copy = folder.resolve("log");
    String text = Files.readString(copy);
    Files.writeString(copy, text.substring(0, text.length() - 9).replace("add-stall", "add-st4ll"));
    assertEquals(all, actions(open(ledger, "site")));
    try (PrimaryLedger empty = LedgerTemplate.openFile(folder.resolve("empty"), () -> 0)) {
      assertEquals(all, actions(open(empty, "site")));
    }
  }

  @Tag("system")
  @Test
  void theLogIsRestoredIntoPostgresql() throws Exception {
    ActionLog original = start(stall("coffee", COFFEE, "first"));
    try (PostgresProcess postgres = PostgresProcess.start(FreePorts.onLoopback(1).getFirst())) {
      try (PrimaryLedger server =
          LedgerDatabase.openServer(postgres.newDatabase(), PostgresProcess.USER, null, () -> 0)) {
        ActionLog restored = open(server, "site");
        assertEquals(original.state(), restored.state());
        restored.record("key", "till\0", ActionKind.REFUND, "coffee", 700, false);
        restored.record("key", "till\0", ActionKind.REFUND, "coffee", 700, false);
        assertEquals(
            List.of(700L),
            restored.table().all("coffee", ActionKind.REFUND).stream()
                .map(SiteAction::units)
                .toList());
      }
    }
  }

  @Test
  void anotherSiteIsRefusedAndChangesNothing() throws Exception {
    List<SiteAction> before = actions(start(stall("coffee", COFFEE)));
    try (PrimaryLedger empty = LedgerTemplate.openFile(folder.resolve("empty"), () -> 0)) {
      assertThrows(IllegalArgumentException.class, () -> open(ledger, "other"));
      assertThrows(IllegalArgumentException.class, () -> open(empty, "other"));
      assertTrue(empty.transactions().query("SELECT 1 FROM site_action", _ -> 1).isEmpty());
    }
    assertEquals(before, actions(open(ledger, "site")));
  }
}
