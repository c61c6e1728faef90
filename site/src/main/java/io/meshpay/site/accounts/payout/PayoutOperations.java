package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.BankOrderRepository.BankOrder;
import io.meshpay.gateway.ledger.BasketIndex;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.ledger.SaleItem;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialAccounts.SigningGuard;
import io.meshpay.site.accounts.custody.CustodialStall;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.refund.AutomaticRefunds;
import io.meshpay.site.accounts.sales.ProductSales;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The console's operations for payouts, as described in {@code docs/reference/site-api.md}. */
public final class PayoutOperations {
  private final Custody site;
  private final SalesSubsystem sales;
  private final PrimaryLedger ledger;
  private final RollbackMarker marker;
  private final SigningGuard guard;
  private final LongSupplier clockMillis;
  private final StallSettler settler;
  private final CashPayouts cash;
  private final BankFiles bank;
  private final WithdrawalHolds holds;

  /** What is done for each of several stalls. */
  @FunctionalInterface
  private interface StallWork {
    void run(CustodialStall stall) throws SiteRefusal, LedgerException, IOException;
  }

  /**
   * @param guard fails unless the ledger is known to be complete
   */
  public PayoutOperations(
      Custody site,
      SalesSubsystem sales,
      PrimaryLedger ledger,
      RollbackMarker marker,
      SigningGuard guard,
      LongSupplier clockMillis) {
    this.site = site;
    this.sales = sales;
    this.ledger = ledger;
    this.marker = marker;
    this.guard = guard;
    this.clockMillis = clockMillis;
    settler = new StallSettler(site, new AutomaticRefunds(site, sales));
    cash = new CashPayouts(site, ledger.withdrawals());
    bank = new BankFiles(site, ledger, clockMillis);
    holds = new WithdrawalHolds(site, ledger.withdrawals());
  }

  /** Serves the operations, after it has recorded the cash payouts that a restore has lost. */
  public void register(SiteOperations operations) throws LedgerException {
    cash.recover();
    operations
        .console("payouts", _ -> payouts())
        .console("statement", this::statement)
        .console("settle", this::settle)
        .console("pay-cash", this::payCash)
        .console("bank-file", this::bankFile)
        .console("bank-paid", this::bankPaid)
        .console("hold-release", request -> resolveHold(request, /* isPaid= */ false))
        .console("hold-paid", request -> resolveHold(request, /* isPaid= */ true))
        .console("final-report", _ -> finalReport());
  }

  private ObjectNode payouts() throws SiteRefusal, LedgerException, IOException {
    ObjectNode json = heading();
    ArrayNode stalls = json.putArray("stalls");
    json.set(
        "unreadable",
        forEach(site.stalls(), stall -> stalls.add(settler.statement(stall.id()).toJson())));
    json.set("held", holds.list());
    return json.setAll(bank.overview());
  }

  private ObjectNode statement(SiteRequest request)
      throws SiteRefusal, LedgerException, IOException {
    StallStatement statement = settler.statement(request.text("stall"));
    List<SaleItem> items = new BasketIndex(ledger.transactions()).of(statement.stall().id(), null);
    return heading()
        .setAll(statement.toJson())
        .set("items", SiteJson.toTree(ProductSales.totals(items)));
  }

  private ObjectNode settle(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    String key = request.key();
    List<CustodialStall> chosen =
        request.has("stall") ? List.of(site.state().stall(request.text("stall"))) : site.stalls();
    requireTrustedLedger();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode stalls = json.putArray("stalls");
    ArrayNode failed =
        forEach(
            chosen,
            stall -> {
              Optional<PayoutPeriod> period = settler.settle(stall.id(), key, request.caller());
              ObjectNode entry = add(stalls, stall);
              period.ifPresent(each -> entry.set("settled", each.toJson(stall.settings())));
            });
    stalls.addAll(failed);
    return json.put("complete", failed.isEmpty());
  }

  private ObjectNode payCash(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    String key = request.key();
    CustodialStall stall = site.state().stall(request.text("stall"));
    long number = request.number("period", 1, Integer.MAX_VALUE);
    requireTrustedLedger();
    PayoutPeriod period = settler.statement(stall.id()).settledPeriod(number);
    if (period == null) {
      throw new SiteRefusal("UNKNOWN_PAYOUT", "this period is not settled; settle the stall first");
    }
    BookedWithdrawal paid = cash.pay(stall, period, key, request.caller());
    marker.advance(ledger);
    return period.with(paid).toJson(stall.settings()).put("repeat", period.isPaid());
  }

  private ObjectNode bankFile(SiteRequest request)
      throws SiteRefusal, LedgerException, IOException {
    requireTrustedLedger();
    BankOrder order =
        request.has("order")
            ? bank.order(request.text("order"))
            : bank.create(
                request.key(),
                request.caller(),
                request.has("again") ? bank.order(request.text("again")) : null);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    if (order != null) {
      // The mesh has no trace of an order, so only the marker reveals a ledger that has lost it.
      marker.advance(ledger);
      json.set("order", bank.toJson(order));
      json.set("file", file(order.id() + ".xml", "application/xml", bank.document(order)));
    }
    return json;
  }

  private ObjectNode bankPaid(SiteRequest request)
      throws SiteRefusal, LedgerException, IOException {
    BankOrder order = bank.order(request.text("order"));
    bank.markPaid(order, request.caller());
    marker.advance(ledger);
    return bank.toJson(order);
  }

  private ObjectNode resolveHold(SiteRequest request, boolean isPaid)
      throws SiteRefusal, LedgerException, IOException {
    requireTrustedLedger();
    ObjectNode resolved = holds.resolve(request, isPaid);
    marker.advance(ledger);
    return resolved;
  }

  private ObjectNode finalReport() throws SiteRefusal, LedgerException, IOException {
    List<StallStatement> statements = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    forEach(site.stalls(), stall -> statements.add(settler.statement(stall.id())))
        .forEach(
            each ->
                unreadable.add(
                    each.path("name").asString() + ": " + each.path("problem").asString()));
    FinalReport report = new FinalReport(site.token(), sales.countMoney(), statements, unreadable);
    ObjectNode json = heading().setAll(report.toJson());
    return json.set("file", file("final-report.csv", "text/csv", report.toCsv()));
  }

  /** A restored ledger may show paid withdrawals as payable, and payees that have been replaced. */
  private void requireTrustedLedger() throws SiteRefusal, LedgerException, IOException {
    if (site.state().isRestoreUnconfirmed()) {
      throw new SiteRefusal(
          "RESTORE_UNCONFIRMED",
          "the gateway was restored from a backup; check the stalls' fees and payees in the"
              + " console, and confirm the restore");
    }
    guard.check();
    cash.recover();
  }

  /**
   * Works through the stalls, and returns those that failed, so that one cannot hold up the others.
   *
   * @throws IOException without a quorum, for which every stall would wait in turn
   */
  private ArrayNode forEach(List<CustodialStall> stalls, StallWork work)
      throws SiteRefusal, LedgerException, IOException {
    ArrayNode failed = JsonNodeFactory.instance.arrayNode();
    requireQuorum();
    for (CustodialStall stall : stalls) {
      try {
        work.run(stall);
      } catch (SiteRefusal | IOException e) {
        add(failed, stall)
            .put("problemCode", e instanceof SiteRefusal refusal ? refusal.code() : "UNAVAILABLE")
            .put("problem", FailureText.describe(e));
        requireQuorum();
      }
    }
    return failed;
  }

  private void requireQuorum() throws SiteRefusal, LedgerException, IOException {
    var _ = site.accounts().withFees(CustodialAccount::balanceUnits);
  }

  private ObjectNode heading() {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("event", site.plan().event())
            .put("organiser", site.plan().organiserName())
            .put("atMillis", clockMillis.getAsLong());
    json.putObject("token")
        .put("symbol", site.token().symbol())
        .put("decimals", site.token().decimals());
    return json;
  }

  private static ObjectNode add(ArrayNode list, CustodialStall stall) {
    return list.addObject().put("stall", stall.id()).put("name", stall.name());
  }

  private static ObjectNode file(String name, String mediaType, String text) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("fileName", name)
        .put("mediaType", mediaType)
        .put("text", text);
  }
}
