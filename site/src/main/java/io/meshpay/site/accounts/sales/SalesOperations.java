package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SalesIndex;
import io.meshpay.gateway.ledger.StallTotals;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import java.io.IOException;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The JSON of the console's {@code sales}, {@code money} and {@code balance}. */
record SalesOperations(
    SalesSubsystem subsystem,
    SalesSite site,
    PrimaryLedger ledger,
    ClientCalls calls,
    LongSupplier clockMillis) {
  private static final String ALL_DAYS = "all";
  private static final int HOURS_MAX = 168;

  ObjectNode sales(SiteRequest request) throws LedgerException {
    LocalDate today = site.days().dayOf(clockMillis.getAsLong());
    LocalDate day = request.has("day") ? day(request) : today;
    SalesIndex.Breakdown sums = new SalesIndex(ledger).breakdown(day);
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("day", day == null ? ALL_DAYS : day.toString())
            .put("today", today.toString())
            .put("timeZone", site.days().zone().getId())
            .put("dayStart", site.days().start().toString());
    NavigableMap<LocalDate, StallTotals> days = new TreeMap<>(sums.days());
    days.putIfAbsent(today, StallTotals.NONE);
    ArrayNode dayList = json.putArray("days");
    days.forEach((each, totals) -> put(dayList.addObject().put("day", each.toString()), totals));
    put(
        json.putObject("total"),
        sums.stalls().values().stream().reduce(StallTotals.NONE, StallTotals::plus));
    ArrayNode stalls = json.putArray("stalls");
    ArrayNode incomplete = json.putArray("incompleteStalls");
    for (StallAccount stall : site.stalls().list()) {
      put(
          stalls.addObject().put("id", stall.id()).put("name", stall.name()),
          sums.stalls().getOrDefault(stall.id(), StallTotals.NONE));
      if (!subsystem.isCurrent(stall)) {
        incomplete.add(stall.id());
      }
    }
    List<Map.Entry<Long, StallTotals>> newestHours =
        sums.hours().reversed().entrySet().stream()
            .filter(hour -> hour.getValue().sales() + hour.getValue().refunds() > 0)
            .limit(HOURS_MAX)
            .toList();
    ArrayNode hours = json.putArray("hours");
    newestHours
        .reversed()
        .forEach(hour -> put(hours.addObject().put("startMillis", hour.getKey()), hour.getValue()));
    return json;
  }

  /** Returns the business day that a request selects; null for all. */
  static @Nullable LocalDate day(SiteRequest request) {
    String day = request.has("day") ? request.text("day") : ALL_DAYS;
    try {
      return day.equals(ALL_DAYS) ? null : LocalDate.parse(day);
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("day must be a date such as 2027-07-17, or \"all\"", e);
    }
  }

  private static void put(ObjectNode json, StallTotals totals) {
    json.put("sales", totals.sales())
        .put("saleUnits", Long.toString(totals.saleUnits()))
        .put("refunds", totals.refunds())
        .put("refundUnits", Long.toString(totals.refundUnits()))
        .put("netUnits", Long.toString(totals.netUnits()));
  }

  ObjectNode money() throws IOException {
    SalesSubsystem.Reading reading = subsystem.lastReading();
    MoneySummary money = reading.money();
    CashFlow flow = money.flow();
    Long quorumAtNanos = reading.quorumAtNanos();
    Long signedUnits = money.signedUnits();
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("status", money.status().name().toLowerCase(Locale.ROOT))
            .put("ageMillis", ageMillis(reading.atNanos()))
            .put("quorumAgeMillis", quorumAtNanos == null ? null : ageMillis(quorumAtNanos))
            .put("signedUnits", signedUnits == null ? null : signedUnits.toString())
            .put("differenceUnits", Long.toString(money.owedUnits() - flow.fundsUnits()))
            .put("safePayoutsUnits", Long.toString(flow.units(Item.SAFE_OUT)));
    json.putObject("owed")
        .put("visitorsUnits", Long.toString(money.visitorsUnits()))
        .put("stallsUnits", Long.toString(money.stallsUnits()))
        .put("vouchersUnits", Long.toString(money.vouchersUnits()))
        .put("feesUnits", Long.toString(money.feesUnits()))
        .put("withdrawalsUnits", Long.toString(money.withdrawalsUnits()))
        .put("totalUnits", Long.toString(money.owedUnits()));
    ObjectNode funds = json.putObject("held").put("totalUnits", Long.toString(flow.fundsUnits()));
    put(funds, "cash", flow.units(Item.CASH_IN), flow.units(Item.DESK_OUT, Item.SAFE_OUT));
    put(funds, "bank", flow.units(Item.BANK_IN), flow.units(Item.BANK_OUT));
    put(funds, "vouchers", flow.units(Item.VOUCHERS_IN), 0);
    put(funds, "aid", flow.units(Item.AID_IN), 0);
    put(funds, "other", flow.units(Item.OTHER_IN, Item.RECOVERED_IN), 0);
    put(funds, "returned", 0, flow.units(Item.RETURNED));
    ArrayNode reasons = json.putArray("reasons");
    for (MoneySummary.Reason reason : money.reasons()) {
      if (money.status() != MoneySummary.Status.CHECKING || reason.code().isWarning()) {
        ObjectNode entry =
            reasons
                .addObject()
                .put("code", reason.code().name())
                .put("units", Long.toString(reason.units()));
        StallAccount stall = reason.stall();
        if (stall != null) {
          entry.put("stall", stall.id()).put("stallName", stall.name());
        }
      }
    }
    return json;
  }

  private static void put(ObjectNode funds, String channel, long inUnits, long outUnits) {
    funds
        .putObject(channel)
        .put("inUnits", Long.toString(inUnits))
        .put("outUnits", Long.toString(outUnits))
        .put("netUnits", Long.toString(inUnits - outUnits));
  }

  private static long ageMillis(long atNanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNanos);
  }

  ObjectNode balance(SiteRequest request) throws LedgerException, IOException {
    PublicKey account;
    try {
      account = Address.parse(request.text("address"));
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException("invalid address: " + e.getMessage(), e);
    }
    // The ledger comes first, so that a credit that is paid between the two reads is not missed.
    long pendingUnits =
        CashFlow.unpaidCreditUnits(ledger, Address.format(account), site.token().symbol());
    if (!(calls.query(account) instanceof QueryOutcome.Answered state)) {
      throw new IOException("no quorum has reported the balance; check the network and try again");
    }
    BigInteger lockedUnits =
        state.balances().stream()
            .filter(each -> each.token() == site.token().id())
            .map(Balance::locked)
            .reduce(BigInteger.ZERO, BigInteger::add);
    return JsonNodeFactory.instance
        .objectNode()
        .put("units", state.balance(site.token().id()).toString())
        .put("lockedUnits", lockedUnits.toString())
        .put("pendingUnits", Long.toString(pendingUnits));
  }
}
