package io.meshpay.cli.demo;

import io.meshpay.committee.local.ClusterAudit;
import io.meshpay.load.report.LoadResult;
import io.meshpay.protocol.committee.Token;
import java.math.BigInteger;
import java.util.Formatter;
import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The outcome of the demo's checks, rendered as text or JSON.
 *
 * @param isReceiptValid whether the wallet-to-wallet payment succeeded and its receipt verified
 * @param areWithdrawalsSettled whether all withdrawals were settled
 * @param isLedgerReconciled whether the gateway's ledger matches the authorities' state
 * @param supply the expected total of all wallets: the gateway's credits minus its settled
 *     withdrawals
 * @param hasFailedOver whether the cluster survived the loss of a leader; null without a cluster
 */
record DemoResult(
    boolean isReceiptValid,
    LoadResult load,
    boolean areWithdrawalsSettled,
    ClusterAudit audit,
    boolean isLedgerReconciled,
    BigInteger supply,
    @Nullable Boolean hasFailedOver) {
  private static final int DIGEST_DIGITS = 16;

  boolean allChecksPassed() {
    return isReceiptValid
        && load.hasAcceptableFailureRate()
        && areWithdrawalsSettled
        && isNothingLocked()
        && isLedgerReconciled
        && audit.areDigestsEqual()
        && isConserved()
        && (hasFailedOver == null || hasFailedOver);
  }

  private boolean isNothingLocked() {
    return audit.authorities().stream().allMatch(finding -> finding.locked().signum() == 0);
  }

  private boolean isConserved() {
    return audit.isConserved()
        && audit.authorities().stream().allMatch(finding -> finding.inWallets().equals(supply));
  }

  String json() {
    JsonMapper json = JsonMapper.builder().build();
    ObjectNode root = json.createObjectNode();
    root.put("payments", load.payments());
    root.put("paymentsPerSecond", Math.round(load.paymentsPerSecond() * 10) / 10.0);
    ObjectNode latency = root.putObject("latencyMillis");
    Histogram percentiles = load.latencies().payment();
    latency.put("p50", millis(percentiles.getValueAtPercentile(50)));
    latency.put("p99", millis(percentiles.getValueAtPercentile(99)));
    latency.put("p999", millis(percentiles.getValueAtPercentile(99.9)));
    latency.put("max", millis(percentiles.getMaxValue()));
    ArrayNode authorities = root.putArray("authorities");
    for (ClusterAudit.AuthorityTotals finding : audit.authorities()) {
      authorities
          .addObject()
          .put("name", finding.name())
          .put("transport", finding.transport())
          .put("stateDigest", finding.stateDigest())
          .put("executions", Long.toString(finding.executions()))
          .put("balances", finding.inWallets().toString());
    }
    root.put("supply", supply.toString());
    root.put("digestsEqual", audit.areDigestsEqual());
    root.put("conserved", isConserved());
    root.put("receiptValid", isReceiptValid);
    root.put("withdrawalsEnded", areWithdrawalsSettled && isNothingLocked());
    root.put("booksRight", isLedgerReconciled);
    if (hasFailedOver != null) {
      root.put("failedOver", hasFailedOver);
    }
    ObjectNode errors = root.putObject("errors");
    load.failures().forEach(errors::put);
    return json.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
  }

  private static double millis(long micros) {
    return micros / 1e3;
  }

  String text(Token token) {
    Formatter text = new Formatter(Locale.ROOT);
    Histogram latency = load.latencies().payment();
    text.format(
        "%,d payments in %.1f s: %,.0f payments/s%n",
        load.payments(), load.nanos() / 1e9, load.paymentsPerSecond());
    text.format(
        "payment latency: p50 %.1f ms, p99 %.1f ms, max %.1f ms%n%n",
        latency.getValueAtPercentile(50) / 1e3,
        latency.getValueAtPercentile(99) / 1e3,
        latency.getMaxValue() / 1e3);
    text.format(
        "%-12s %-9s %10s %9s %18s  %s%n",
        "authority", "transport", "executed", "accounts", "total balance", "state digest");
    for (ClusterAudit.AuthorityTotals finding : audit.authorities()) {
      text.format(
          "%-12s %-9s %,10d %,9d %18s  %s%n",
          finding.name(),
          finding.transport(),
          finding.executions(),
          finding.accounts(),
          token.format(finding.inWallets()) + " " + token.symbol(),
          finding
              .stateDigest()
              .substring(0, Math.min(DIGEST_DIGITS, finding.stateDigest().length())));
    }
    if (hasFailedOver != null) {
      text.format("The cluster's executions omit those that its killed machine had counted.%n");
    }
    text.format("%n");
    check(text, isReceiptValid, "a wallet paid another, and the receipt was verified offline");
    if (hasFailedOver != null) {
      check(
          text,
          hasFailedOver,
          "the cluster elected a new leader, and the killed machine caught up");
    }
    check(
        text,
        load.hasAcceptableFailureRate(),
        "payments under load succeeded"
            + (load.failures().isEmpty() ? "" : ": " + load.failures()));
    check(
        text,
        areWithdrawalsSettled && isNothingLocked(),
        "every withdrawal was settled, and no funds remain locked");
    check(text, isLedgerReconciled, "the gateway's ledger matches the authorities' balances");
    check(text, audit.areDigestsEqual(), "all authorities are in the same state");
    check(
        text,
        isConserved(),
        ("no money was created or lost: at every authority, wallets hold %s %s (top-ups"
                + " minus withdrawals)")
            .formatted(token.format(supply), token.symbol()));
    return text.toString();
  }

  private static void check(Formatter text, boolean passed, String what) {
    text.format("%-7s %s%n", passed ? "ok" : "FAILED", what);
  }
}
