package io.meshpay.site.accounts.sales;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerBackup;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.sales.MoneySummary.Code;
import io.meshpay.site.accounts.sales.MoneySummary.Reason;
import io.meshpay.site.accounts.sales.MoneySummary.Status;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallTotals;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Follows a stall and counts the money on a real committee. Each test has its own stall. */
final class SalesIT {
  private static final LocalDate FRIDAY = LocalDate.of(2027, 7, 16);
  private static final long FRIDAY_NOON = Instant.parse("2027-07-16T10:00:00Z").toEpochMilli();
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long DAY = 24 * HOUR;

  @AutoClose private static TestSite committee;
  private static SalesWorkload mesh;

  private final AtomicLong nowMillis = new AtomicLong(FRIDAY_NOON);
  private final SigningKey key = SigningKey.generate();
  private final StallAccount stall = new StallAccount("bar", "Bar", key.publicKey());
  private final PublicKey fees = SigningKey.generate().publicKey();
  @TempDir private Path folder;
  private SalesSite site;
  private PrimaryLedger ledger;
  private SalesFollower follower;
  private SigningKey visitor;

  @BeforeAll
  static void startCommittee(@TempDir Path directory) throws Exception {
    committee = TestSite.committee(directory).wallets(1).gateways(1).start(TestSite::authorities);
    mesh = new SalesWorkload(committee);
  }

  @BeforeEach
  void start() throws Exception {
    BusinessDays days = new BusinessDays(ZoneId.of("Europe/Berlin"), LocalTime.of(6, 0));
    site = new SalesSite(mesh.token, days, fees, () -> List.of(stall));
    visitor = mesh.visitor();
    open("ledger.db");
  }

  @AfterEach
  void stop() {
    mesh.historyFault = (_, page) -> page;
    mesh.hasQuorum = true;
    ledger.close();
  }

  private void open(String file) throws Exception {
    ledger = LedgerDatabase.openFile(folder.resolve(file), nowMillis::get);
    follower =
        new SalesFollower(site, stall, siteLedger(), mesh.calls, Runnable::run, Waiting.ASLEEP);
  }

  private SiteLedger siteLedger() throws Exception {
    return SiteLedger.of(ledger, nowMillis::get, System::nanoTime, Waiting.ASLEEP);
  }

  private SalesIndex index() {
    return new SalesIndex(ledger);
  }

  /** Runs rounds until the index explains exactly what a quorum has signed. */
  private StallTotals catchUp() throws Exception {
    Await.until(() -> follower.round() == IndexState.EXACT);
    return index().totals(stall.id());
  }

  private static StallTotals sales(long count, long units) {
    return new StallTotals(count, units, 0, 0, 0, 0, 0, 0);
  }

  @Test
  void payersClocksDoNotDecideTheDayAndTheDaysAddUpToTheBalance() throws Exception {
    TransferOrder first = mesh.pay(visitor, stall.key(), 100, FRIDAY_NOON - 400 * DAY);
    mesh.pay(visitor, stall.key(), 200, FRIDAY_NOON + DAY);
    catchUp();
    nowMillis.addAndGet(14 * HOUR);
    catchUp();
    mesh.pay(visitor, stall.key(), 400, FRIDAY_NOON + 30 * HOUR);
    catchUp();
    nowMillis.addAndGet(10 * HOUR);
    catchUp();
    mesh.pay(visitor, stall.key(), 800, FRIDAY_NOON);
    mesh.pay(key, visitor.publicKey(), 50, FRIDAY_NOON);
    mesh.pay(key, fees, 30);
    mesh.pay(key, stall.key(), 1);
    var _ = mesh.withdraw(key, 1_000, Outcome.VOIDED);

    assertEquals(1_420, catchUp().balanceUnits());
    assertEquals(
        Map.of(
            FRIDAY, sales(3, 700), FRIDAY.plusDays(1), new StallTotals(1, 800, 1, 50, 30, 0, 4, 0)),
        index().days(stall.id()));
    assertEquals(first, Objects.requireNonNull(index().find("bar", first.digest())).transfer());
  }

  @Test
  void aRestoredLedgerReadsTheLostSalesAgainAndDatesThemByTheirNeighbours() throws Exception {
    mesh.pay(visitor, stall.key(), 1, FRIDAY_NOON);
    nowMillis.addAndGet(HOUR);
    catchUp();
    LedgerBackup.ofFile(folder.resolve("ledger.db"), folder.resolve("backup.db"));
    long[] claimedHours = {2, 3, 30, 4, 5, 24, 25, 1, 26, -9_000};
    for (int i = 0; i < claimedHours.length; i++) {
      mesh.pay(visitor, stall.key(), 2L << i, FRIDAY_NOON + claimedHours[i] * HOUR);
    }
    catchUp();
    ledger.close();

    nowMillis.addAndGet(3 * DAY);
    open("backup.db");
    assertEquals(sales(1, 1), index().totals(stall.id()));
    catchUp();
    assertEquals(
        Map.of(FRIDAY, sales(6, 63), FRIDAY.plusDays(1), sales(5, 1_984)),
        index().days(stall.id()));
  }

  @Test
  void oneAuthorityCannotHideASaleAndHidingByAllIsReported() throws Exception {
    mesh.historyFault = (question, page) -> question.authority() == 0 ? listing(0) : page;
    mesh.pay(visitor, stall.key(), 100);
    assertEquals(sales(1, 100), catchUp());

    mesh.historyFault = (question, _) -> listing(question.authority());
    mesh.pay(visitor, stall.key(), 200);
    for (int round = 0; round < SalesFollower.SUSPECT_ROUNDS_MAX; round++) {
      assertEquals(0, follower.differenceUnits());
      assertEquals(IndexState.INCOMPLETE, follower.round());
    }
    assertEquals(200, follower.differenceUnits());
    assertFalse(follower.isCurrent());

    mesh.historyFault = (_, page) -> page;
    assertEquals(sales(2, 300), catchUp());
    assertEquals(0, follower.differenceUnits());
    assertTrue(follower.isCurrent());
  }

  @Test
  void aCertificateThatOnlyOneAuthorityListsIsDeliveredToTheOthers() throws Exception {
    Certificate kept = mesh.certify(mesh.sign(visitor, stall.key(), 100, 0));
    mesh.historyFault = (question, page) -> question.authority() == 0 ? listing(0, kept) : page;
    assertEquals(sales(1, 100), catchUp());
  }

  @Test
  void salesAreCountedOnceAcrossACommitteeChangeAndThaws() throws Exception {
    mesh.pay(visitor, stall.key(), 1);
    catchUp();
    mesh.pay(visitor, stall.key(), 2);
    committee.changeCommittee(folder.resolve("change")); // The first epoch allows no thaws.
    TransferOrder smaller = mesh.pay(visitor, stall.key(), 10);
    assertEquals(sales(3, 13), catchUp());

    mesh.execute(mesh.thaw(visitor, smaller, 30));
    assertEquals(33, catchUp().saleUnits());
    mesh.execute(mesh.thaw(visitor, mesh.sign(visitor, stall.key(), 100, 0), 100));
    assertEquals(133, catchUp().saleUnits());

    // The thaw that one authority lists is not final, even while another payment is missing.
    Certificate pending =
        mesh.certify(mesh.thaw(visitor, mesh.sign(visitor, stall.key(), 500, 0), 500));
    mesh.historyFault =
        (question, _) ->
            question.authority() == 0 && question.roles() == HistoryRoles.THAWED
                ? listing(0, pending)
                : listing(question.authority());
    mesh.pay(mesh.visitor(), stall.key(), 1_000);
    assertEquals(IndexState.INCOMPLETE, follower.round());
    assertEquals(133, index().totals(stall.id()).saleUnits());

    mesh.historyFault = (_, page) -> page;
    ledger.close();
    open("empty.db");
    assertEquals(1_133, catchUp().saleUnits());
  }

  private static HistoryOutcome listing(int authority, Certificate... certificates) {
    List<ExecutedPayment> payments =
        List.of(certificates).stream().map(each -> new ExecutedPayment(1, each)).toList();
    return new HistoryOutcome.Answered(authority, payments, 0, false);
  }

  @Test
  void moneyAddsUpWhilePaymentsAreInFlightAndSaysWhyWhenItDoesNot() throws Exception {
    AtomicLong nanos = new AtomicLong();
    MoneyAudit audit =
        new MoneyAudit(site, ledger, mesh.calls, Runnable::run, Waiting.ASLEEP, _ -> 0, nanos::get);
    SigningKey guest = SigningKey.generate();
    SigningKey voucher = SigningKey.generate();
    topUp(1, Channel.DESK, guest, 5_000, audit);
    topUp(2, Channel.VOUCHER, voucher, 2_000, audit);
    mesh.pay(voucher, guest.publicKey(), 1);
    mesh.pay(guest, stall.key(), 1_000);
    mesh.pay(key, fees, 30);
    long number = mesh.withdraw(guest, 400, Outcome.SETTLED);
    WithdrawalRecord withdrawal =
        new WithdrawalRecord(address(guest), number, "USD", 400, "cash:1", false, "g", "", "");
    assertEquals(
        List.of(new Reason(Code.LEDGER_LACKS_WITHDRAWALS, 400, null)), audit.read(false).reasons());
    ledger.withdrawals().markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal).id());

    MoneySummary money = audit.read(false);
    assertEquals(
        new MoneySummary(Status.BALANCED, money.flow(), 3_601, 970, 1_999, 30, 6_600L, List.of()),
        money);
    assertEquals(400, money.withdrawalsUnits());
    assertEquals(7_000, money.owedUnits());
    assertEquals(5_000, money.flow().units(CashFlow.Item.CASH_IN));

    mesh.pay(mesh.gateway, guest.publicKey(), 77);
    assertEquals(Status.CHECKING, audit.read(false).status());
    nanos.addAndGet(MoneyAudit.GRACE_NANOS);
    money = audit.read(false);
    assertEquals(Status.UNBALANCED, money.status());
    assertEquals(List.of(new Reason(Code.LEDGER_LACKS_TOP_UPS, 77, null)), money.reasons());
    assertEquals(77, money.owedUnits() - money.flow().fundsUnits());

    catchUp();
    mesh.hasQuorum = false;
    money = audit.read(false);
    assertEquals(Status.UNKNOWN, money.status());
    assertEquals(970, money.stallsUnits());
    assertEquals(7_000, money.owedUnits());
  }

  /** Pays a credit as the gateway does, and checks that the money adds up after each step. */
  private void topUp(long id, Channel channel, SigningKey account, long units, MoneyAudit audit)
      throws Exception {
    ledger.book(List.of(new Credit("credit-" + id, address(account), "USD", units, "")), channel);
    assertBalanced(audit.read(false));
    ledger.assign(id, "g", id);
    assertBalanced(audit.read(false));
    mesh.pay(mesh.gateway, account.publicKey(), units);
    assertBalanced(audit.read(false));
    ledger.paid(id, "receipt");
    assertBalanced(audit.read(false));
  }

  private static void assertBalanced(MoneySummary money) {
    assertEquals(Status.BALANCED, money.status());
    assertEquals(money.flow().fundsUnits(), money.owedUnits());
  }

  private static String address(SigningKey account) {
    return Address.format(account.publicKey());
  }

  @Test
  void theConsoleSeesASaleAndTheDeskABalance() throws Exception {
    SiteOperations operations = new SiteOperations();
    try (SalesSubsystem sales =
        new SalesSubsystem(
            site, siteLedger(), mesh.calls, Thread::startVirtualThread, Waiting.ASLEEP)) {
      sales.start(mesh.flows);
      sales.register(operations, () -> new DeskNodeRequest.AllShifts(List.of()));
      mesh.pay(visitor, stall.key(), 350);
      Await.until(() -> call(operations, "sales", "day", "all").at("/total/sales").asInt() == 1);
      JsonNode day = call(operations, "sales", "day", "2027-07-16");
      assertEquals("350", day.at("/stalls/0/netUnits").asString());
      assertEquals(FRIDAY_NOON, day.at("/hours/0/startMillis").asLong());
      assertEquals(0, call(operations, "sales", "day", "2027-07-17").path("hours").size());
      assertThrows(IllegalArgumentException.class, () -> call(operations, "sales", "day", "'"));

      var _ = sales.countMoney();
      assertEquals("350", call(operations, "money", "", "").at("/owed/stallsUnits").asString());

      ledger.book(List.of(new Credit("desk:1", address(visitor), "USD", 500, "")));
      JsonNode balance = call(operations, "balance", "address", address(visitor));
      assertEquals("9650", balance.path("units").asString());
      assertEquals("500", balance.path("pendingUnits").asString());
      assertThrows(
          IllegalArgumentException.class, () -> call(operations, "balance", "address", "mp1x"));
      mesh.hasQuorum = false;
      assertThrows(IOException.class, () -> call(operations, "balance", "address", address(key)));
    }
  }

  private static JsonNode call(SiteOperations operations, String name, String field, String value)
      throws Exception {
    return Objects.requireNonNull(operations.at("/console/" + name))
        .call("", JsonNodeFactory.instance.objectNode().put(field, value).toString());
  }
}
