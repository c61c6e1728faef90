package io.meshpay.load.report;

import io.meshpay.load.machine.MachineLoad;
import java.util.Comparator;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The resource that limited a load test, judged by the utilisation of each one that was measured.
 *
 * @param text the evidence, and what to do
 */
record Bottleneck(Resource resource, String text) {
  enum Resource {
    QUOTAS,
    STALL,
    STEAL,
    OTHER_PROCESSES,
    CPU,
    GENERATOR,
    DISK,
    PIPELINE_STEP,
    UNKNOWN
  }

  /** From this utilisation on, queues grow quickly. */
  private static final double SATURATED = 0.8;

  /** Losing less than this share of the machine does not explain a result. */
  private static final double LOST_SHARE_MIN = 0.2;

  /** Fewer deferred requests per payment than this do not explain a result. */
  private static final double DEFERRED_SHARE_MIN = 0.01;

  /** An open loop that completes less than this share in time has fallen behind. */
  private static final double RATE_KEPT_SHARE = 0.99;

  /**
   * Returns the bottleneck of a closed loop, or of a run that missed its rate or a threshold;
   * otherwise null.
   */
  static @Nullable Bottleneck of(LoadResult result) {
    boolean isLimited =
        result.model().equals("closed")
            || result.payments() < RATE_KEPT_SHARE * result.offered()
            || !result.verdicts().stream().allMatch(Threshold.Verdict::isMet);
    if (!isLimited || result.conditions().isInterrupted() || result.hasRunOut()) {
      return null;
    }
    if (result.deferred() > DEFERRED_SHARE_MIN * result.payments()) {
      return found(
          Resource.QUOTAS,
          "account quotas deferred %,d requests for votes; pay from more accounts, or set limits.accountQuotas = false (--quotas off) for the test",
          result.deferred());
    }
    int threads = result.settings().get("threads") instanceof Integer count ? count : 1;
    Bottleneck saturated = of(result.cost(), result.machine().cores(), threads);
    if (result.stalledSeconds() == 0) {
      return saturated;
    }
    return found(
        Resource.STALL,
        "no payment completed in %d of the %d seconds; %s",
        result.stalledSeconds(),
        result.series().size(),
        saturated.resource == Resource.UNKNOWN ? "see the target's log" : "also " + saturated.text);
  }

  static Bottleneck of(LoadCost cost, int cores, int generatorThreads) {
    MachineLoad machine = cost.machine();
    double micros = Math.max(1, machine.nanos() / 1e3);
    double generator = cost.generator().used().cpuMicros() / micros;
    double target =
        Stream.concat(cost.authorities().values().stream(), Stream.ofNullable(cost.webNode()))
                .filter(each -> !each.used().isRemote())
                .mapToLong(each -> each.used().cpuMicros())
                .sum()
            / micros;
    double others = machine.busyCores() - generator - target;
    boolean isMachineBusy =
        machine.idleCores() <= (1 - SATURATED) * cores && machine.busyCores() > 0;
    if (machine.stealPercent() >= 100 * LOST_SHARE_MIN) {
      return found(
          Resource.STEAL,
          "the hypervisor gave %.0f %% of the CPU time to other guests",
          machine.stealPercent());
    }
    if (isMachineBusy
        && generator + target < SATURATED * cores
        && others >= LOST_SHARE_MIN * cores) {
      return found(
          Resource.OTHER_PROCESSES,
          "other processes used %.1f cores, and left %.1f for the test",
          others,
          generator + target);
    }
    // The second test covers a quota or an affinity mask, beside which the machine may be idle.
    if (target > 0 && (isMachineBusy || generator + target >= SATURATED * cores)) {
      return found(
          Resource.CPU,
          "CPU time: of %d cores, the target used %.1f and the generator %.1f",
          cores,
          target,
          generator);
    }
    if (generator >= SATURATED * Math.min(cores, generatorThreads)) {
      return found(
          Resource.GENERATOR,
          "the generator used %.1f cores; give it more --threads (and --clients), or more machines",
          generator);
    }
    // The steps of a cluster are sums over shards that run in parallel.
    PipelineStepTiming step =
        cost.cluster() != null
            ? null
            : cost.steps().stream()
                .max(Comparator.comparingDouble(PipelineStepTiming::totalMicros))
                .orElse(null);
    if (step != null && step.totalMicros() >= SATURATED * micros) {
      double percent = Math.min(100, 100 * step.totalMicros() / micros);
      return step.step().equals("journal")
          ? found(
              Resource.DISK,
              "the disk: the authority waited for fsync %.0f %% of the time, %.1f ms for each",
              percent,
              step.meanMicros() / 1e3)
          : found(
              Resource.PIPELINE_STEP,
              "the authority's %s step was busy %.0f %% of the time",
              step.step(),
              percent);
    }
    return new Bottleneck(
        Resource.UNKNOWN,
        "unknown, because nothing that bench measures was saturated; allow more payments in flight (--in-flight, --accounts), and check the network and the target's dashboards");
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency of this module.
  private static Bottleneck found(Resource resource, String format, Object... values) {
    return new Bottleneck(resource, String.format(Locale.ROOT, format, values));
  }
}
