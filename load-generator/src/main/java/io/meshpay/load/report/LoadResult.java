package io.meshpay.load.report;

import io.meshpay.load.engine.UnbatchedCause;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.machine.OpenSslSpeed;
import io.meshpay.load.machine.VerificationSpeed;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The result of a load test against one authority or a committee.
 *
 * @param target a description of the system under test
 * @param model {@code closed}, {@code open}, {@code burst} or {@code ramp}
 * @param settings the settings, by option name
 * @param nanos the duration for which payments were started
 * @param payments the payments completed in that time
 * @param paymentsWithDrain the same, including those that completed afterwards
 * @param offered the payments scheduled in that time; in a closed loop, those started
 * @param late the payments that started more than a millisecond late
 * @param dropped the payments dropped because too many were waiting
 * @param repeats the requests retried because the target was overloaded
 * @param batched those of the offered payments that were confirmed in a batch
 * @param failures the failed payments, by outcome
 * @param failureShareMax the highest ratio of failures to payments for a valid result
 * @param shortage what ran out before the end, and what to do about it; null if nothing did
 * @param latencies in microseconds
 * @param series the per-second time series
 * @param steps the steps of a ramp; otherwise empty
 * @param hostile the hostile messages, by kind
 * @param hostileConnections the hostile and probe connections, by kind
 * @param check whether the target's state matches the payments
 * @param thresholds the criteria that a valid run must meet to pass
 * @param generator this generator's part in a run of several; null if it ran alone
 */
public record LoadResult(
    String target,
    String model,
    SequencedMap<String, Object> settings,
    long nanos,
    long payments,
    long paymentsWithDrain,
    long offered,
    long late,
    long dropped,
    long repeats,
    long batched,
    Map<String, Long> failures,
    double failureShareMax,
    @Nullable String shortage,
    Latencies latencies,
    List<PerSecondSample> series,
    List<RampStep> steps,
    LoadCost cost,
    SequencedMap<String, AttackTotals> hostile,
    SequencedMap<String, HostileConnectionTotals> hostileConnections,
    StateCheck check,
    VerificationSpeed verification,
    OpenSslSpeed openSsl,
    MachineInfo machine,
    List<Threshold> thresholds,
    @Nullable GeneratorShare generator,
    Conditions conditions) {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final int SPEED_UP_SECONDS_MIN = 2;

  /** Below this share of batched payments, a report gives the reason. */
  private static final double BATCHED_SHARE_EXPECTED = 0.9;

  /**
   * What a reader must know to interpret the figures.
   *
   * @param isInterrupted whether a signal ended the run, whose final state was then not checked
   * @param warmUp null if it lasted for a fixed time
   * @param unbatchedCause the most frequent reason why a payment was not batched
   * @param unmeasuredFailures the payments that failed in the warm-up, or in other steps of a ramp
   * @param deferred the requests for votes that the clients saw deferred because of a quota
   * @param discarded the measurements that were repeated because their orders ran out
   */
  public record Conditions(
      boolean isInterrupted,
      @Nullable WarmUp warmUp,
      @Nullable UnbatchedCause unbatchedCause,
      long unmeasuredFailures,
      long deferred,
      List<LoadTotals> discarded) {}

  /**
   * A warm-up that was to last until the rate was steady.
   *
   * @param cpuMicros the CPU time of the local targets per payment, in the last rounds; 0 if no
   *     round was completed
   * @param compilerPercent the JIT compilers' share of that time
   */
  public record WarmUp(
      double seconds, boolean isSteady, double cpuMicros, double compilerPercent) {}

  /**
   * The latencies of the payments.
   *
   * @param order until the vote
   * @param confirmation from the vote until the acknowledgement
   * @param payment the whole payment; in an open loop, from its scheduled start
   */
  public record Latencies(Histogram order, Histogram confirmation, Histogram payment) {}

  /**
   * One step of a ramp.
   *
   * @param perSecond the offered rate
   * @param donePerSecond the achieved rate
   * @param hiccupMillis the longest machine stall that was detected
   * @param isMet whether the service level objective was met
   */
  public record RampStep(
      double perSecond,
      double donePerSecond,
      long p50,
      long p99,
      long p999,
      double hiccupMillis,
      boolean isMet) {}

  /**
   * The consistency check of the target's state after the load has stopped.
   *
   * @param executions the executions that each of the target's authorities counts; {@value
   *     #UNKNOWN} if unavailable
   * @param acknowledged the acknowledged payments, including the warm-up
   * @param accountsRead the accounts whose balance and sequence number were compared
   * @param signaturesVerified the sampled response signatures; {@value #UNKNOWN} if the clients
   *     verify all
   * @param isDelivered whether every certificate has reached every authority; null if each payment
   *     already ends with that
   * @param differences the inconsistencies found
   */
  public record StateCheck(
      long executions,
      long acknowledged,
      int accountsRead,
      long signaturesVerified,
      @Nullable Boolean isDelivered,
      List<String> differences) {
    public static final long UNKNOWN = -1;

    /** Returns the result for a state that could not be read. */
    public static StateCheck skipped(long acknowledged, List<String> findings) {
      return new StateCheck(UNKNOWN, acknowledged, 0, UNKNOWN, findings);
    }

    /** Creates the check for a single authority that the generator talks to directly. */
    public StateCheck(
        long executions,
        long acknowledged,
        int accountsRead,
        long signaturesVerified,
        List<String> differences) {
      this(executions, acknowledged, accountsRead, signaturesVerified, null, differences);
    }
  }

  /**
   * Returns the requests for votes that account quotas deferred, by the clients' or the target's
   * count.
   */
  long deferred() {
    return Math.max(conditions.deferred(), Math.round(cost.metric("meshpay_votes_deferred_total")));
  }

  /** Whether the run ended early because a resource ran out. */
  public boolean hasRunOut() {
    return shortage != null;
  }

  public double paymentsPerSecond() {
    return payments * NANOS_PER_SECOND / Math.max(1, nanos);
  }

  /** Returns the votes and executions that the target journaled per second. */
  public double journalRecordsPerSecond() {
    return (cost.metric("meshpay_votes_total") + cost.metric("meshpay_executions_total"))
        * NANOS_PER_SECOND
        / Math.max(1, cost.machine().nanos());
  }

  /** Returns the bytes that the target journaled per payment. */
  public double journalBytesPerPayment() {
    return cost.metric("meshpay_journal_bytes_total")
        / Math.max(1, cost.metric("meshpay_executions_total"));
  }

  /**
   * Returns the throughput of a closed loop's last third relative to its first third. A value above
   * 1 indicates that the target was still warming up. Returns 1 if the run was too short or was not
   * a closed loop.
   */
  public double speedUp() {
    int third = series.size() / 3;
    if (!model.equals("closed") || third < SPEED_UP_SECONDS_MIN) {
      return 1;
    }
    long first = payments(series.subList(0, third));
    long last = payments(series.subList(series.size() - third, series.size()));
    return first == 0 ? 1 : last / (double) first;
  }

  static long payments(List<PerSecondSample> seconds) {
    return seconds.stream().mapToLong(second -> second.counts().payments()).sum();
  }

  /** Returns why few payments were batched; null if most were. */
  @Nullable String unbatchedReason() {
    UnbatchedCause cause = conditions.unbatchedCause();
    return cause == null || batched >= BATCHED_SHARE_EXPECTED * paymentsWithDrain
        ? null
        : cause.text();
  }

  /**
   * Returns the number of seconds in which no payment completed, although some were in flight
   * throughout.
   */
  long stalledSeconds() {
    return series.stream()
        .filter(each -> each.counts().payments() == 0 && each.inFlight() > each.counts().started())
        .count();
  }

  LoadTotals totals() {
    return new LoadTotals(
        nanos,
        payments,
        offered,
        dropped,
        failed(),
        LoadTotals.timedOut(failures),
        latencies.payment());
  }

  public List<Threshold.Verdict> verdicts() {
    return conditions.isInterrupted()
        ? List.of()
        : totals().check(thresholds, conditions.discarded());
  }

  public long failed() {
    return failures.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Whether the result is valid: the run lasted its full duration with correct responses and state.
   */
  public boolean isValid() {
    return !conditions.isInterrupted()
        && hasAcceptableFailureRate()
        && !hasRunOut()
        && check.differences().isEmpty();
  }

  /** Whether payments were made and the failures are within the allowed share. */
  public boolean hasAcceptableFailureRate() {
    return payments > 0 && failed() <= payments * failureShareMax;
  }
}
