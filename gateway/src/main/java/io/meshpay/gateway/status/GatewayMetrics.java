package io.meshpay.gateway.status;

import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerBacklog;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.sbe.Outcome;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * The gateway's Prometheus metrics, {@code meshpay_gateway_…}: counters since the start, and the
 * current backlog. All labels have a fixed set of values.
 */
public final class GatewayMetrics {
  /** The result of a credit posted over HTTP. */
  public enum CreditResult {
    BOOKED,
    REPEATED,
    REFUSED
  }

  private static final String PREFIX = "meshpay.gateway.";

  /** From 1 ms to 10 s in steps of 1, 2 and 5. */
  private static final Duration[] BOUNDS =
      LongStream.of(1, 10, 100, 1_000)
          .flatMap(decade -> LongStream.of(decade, 2 * decade, 5 * decade))
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final MeterRegistry registry;
  private final Map<CreditResult, Counter> credits = new EnumMap<>(CreditResult.class);
  private final Map<ErrorCode, Counter> refusals = new EnumMap<>(ErrorCode.class);
  private final Map<String, AmountCounters> money = new ConcurrentHashMap<>();
  private final Counter creditFailures;
  private final Counter creditPaid;
  private final Counter settled;
  private final Counter voided;
  private final Timer settlements;

  /** The incoming and outgoing amounts of one token, in whole units. */
  private record AmountCounters(int decimals, Counter in, Counter out) {
    static void add(Counter amount, long units, int decimals) {
      amount.increment(BigDecimal.valueOf(units, decimals).doubleValue());
    }
  }

  public GatewayMetrics(MeterRegistry registry, Committee committee) {
    this.registry = registry;
    for (CreditResult result : CreditResult.values()) {
      credits.put(
          result,
          counter("credits", "Credits posted over HTTP, by result.", "result", label(result)));
    }
    for (ErrorCode code : ErrorCode.values()) {
      refusals.put(
          code,
          counter("refusals", "Refused wallet requests, by error code.", "code", code.name()));
    }
    addTokens(committee);
    creditPaid = counter("paid.out", "Credits that this gateway has paid on the mesh.");
    creditFailures = counter("payout.failures", "Failed attempts to pay outstanding credits.");
    String withdrawalHelp = "Withdrawals settled or voided by this gateway, each counted once.";
    settled = counter("withdrawals", withdrawalHelp, "outcome", label(Outcome.SETTLED));
    voided = counter("withdrawals", withdrawalHelp, "outcome", label(Outcome.VOIDED));
    settlements =
        Timer.builder(PREFIX + "settlement")
            .description("Time from a withdrawal's arrival to its receipt.")
            .serviceLevelObjectives(BOUNDS)
            .register(registry);
  }

  /** Registers the counters of the tokens that have none yet. */
  public void addTokens(Committee committee) {
    for (Token token : committee.tokens()) {
      money.computeIfAbsent(
          token.symbol(),
          _ -> new AmountCounters(token.decimals(), money(token, "in"), money(token, "out")));
    }
  }

  /** The tags are pairs of a name and a value. */
  private Counter counter(String name, String help, String... tags) {
    return Counter.builder(PREFIX + name).description(help).tags(tags).register(registry);
  }

  private void gauge(String name, String help, Supplier<Number> value) {
    Gauge.builder(PREFIX + name, value).description(help).register(registry);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private Counter money(Token token, String direction) {
    String help = "Money that this gateway has moved into and out of the mesh, in whole tokens.";
    return counter("money", help, "token", token.symbol(), "direction", direction);
  }

  /** Registers the gauges for the gateway's identity, state and backlog. */
  public void add(String name, Supplier<GatewayHealthMonitor.Health> view) {
    Gauge.builder(PREFIX + "info", () -> 1)
        .tag("name", name)
        .tag("version", BuildVersion.number())
        .tag("java", Runtime.version().toString())
        .description("Always 1; the labels give the gateway's name and software versions.")
        .register(registry);
    for (GatewayState state : GatewayState.values()) {
      Gauge.builder(PREFIX + "state", () -> view.get().state() == state ? 1 : 0)
          .tag("state", label(state))
          .description("1 for the gateway's current state, otherwise 0.")
          .register(registry);
    }
    addEntries(view, "credits.owed", "Credits not yet paid on the mesh", LedgerBacklog::owed);
    addEntries(
        view,
        "withdrawals.payable",
        "Withdrawals not yet paid to their recipients",
        LedgerBacklog::payable);
    addEntries(
        view,
        "withdrawals.untold",
        "Withdrawals whose receipt no quorum of authorities has acknowledged",
        LedgerBacklog::unacknowledged);
    addEntries(
        view,
        "withdrawals.held",
        "Withdrawals on hold because they may have been paid already",
        LedgerBacklog::held);
    addEntries(
        view,
        "withdrawals.contradicted",
        "Withdrawals for which authorities have a different receipt",
        LedgerBacklog::contradicted);
  }

  private void addEntries(
      Supplier<GatewayHealthMonitor.Health> view,
      String name,
      String what,
      Function<LedgerBacklog, LedgerBacklog.PendingEntries> kind) {
    Supplier<LedgerBacklog.PendingEntries> entries =
        () -> kind.apply(Objects.requireNonNullElse(view.get().backlog(), LedgerBacklog.NONE));
    gauge(name, what + ", according to the ledger.", () -> entries.get().count());
    gauge(
        name + ".age.seconds",
        what + ": the age of the oldest; 0 if there is none.",
        () -> ageSeconds(entries.get()));
  }

  /** An entry that is dated ahead of a clock that was set back must still raise alerts. */
  static double ageSeconds(LedgerBacklog.PendingEntries entries) {
    long sinceMillis = entries.sinceMillis();
    return sinceMillis == 0 ? 0 : Math.abs(System.currentTimeMillis() - sinceMillis) / 1e3;
  }

  /** Registers the gauges of the ledger's copies on other machines. */
  public void addCopies(Supplier<LedgerCopies> copies) {
    gauge("ledger.copies", "Witnesses that have the whole ledger.", () -> copies.get().current());
    gauge(
        "ledger.copies.expected",
        "Witnesses that should have the ledger; 0 if it is not replicated.",
        () -> copies.get().expected());
  }

  /** Registers the gauge of wallet requests waiting for the ledger database. */
  public void addQueue(Supplier<Number> size) {
    gauge("requests.waiting", "Wallet requests waiting for the ledger database.", size);
  }

  /** Counts a credit posted over HTTP. */
  public void posted(CreditResult result) {
    Objects.requireNonNull(credits.get(result)).increment();
  }

  /** Counts a credit paid on the mesh. */
  public void creditPaid(Credit credit) {
    creditPaid.increment();
    AmountCounters token = money.get(credit.token());
    if (token != null) {
      AmountCounters.add(token.in(), credit.amount(), token.decimals());
    }
  }

  /** Counts a failed attempt to pay outstanding credits. */
  public void creditFailed() {
    creditFailures.increment();
  }

  /** Counts a withdrawal that this gateway settled or voided. */
  public void withdrawalEnded(WithdrawalRecord withdrawal) {
    (withdrawal.isVoided() ? voided : settled).increment();
    AmountCounters token = money.get(withdrawal.token());
    if (token != null && !withdrawal.isVoided()) {
      AmountCounters.add(token.out(), withdrawal.amount(), token.decimals());
    }
  }

  /** Counts a refused wallet request. */
  public void refused(ErrorCode code) {
    Objects.requireNonNull(refusals.get(code)).increment();
  }

  /** Records the latency of a withdrawal request that was answered with a receipt. */
  public void receiptSent(long nanos) {
    settlements.record(nanos, TimeUnit.NANOSECONDS);
  }
}
