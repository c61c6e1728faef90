package io.meshpay.load.report;

import io.meshpay.load.machine.ProcessUsage;
import java.util.Collection;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The resources that one process used during a load test.
 *
 * @param used the total CPU time, context switches and memory
 * @param gcPauseMillis the total garbage collection pause time; -1 if unknown
 * @param gcPauses the number of pauses; -1 if unknown
 * @param allocatedBytes the bytes allocated on the heap; -1 if unknown
 */
public record ProcessCost(
    ProcessUsage used, double gcPauseMillis, long gcPauses, long allocatedBytes) {
  /** The mean of several processes; null if there are none. */
  static @Nullable ProcessCost mean(Collection<ProcessCost> costs) {
    if (costs.isEmpty()) {
      return null;
    }
    return new ProcessCost(
        new ProcessUsage(
            mean(costs, cost -> cost.used().cpuMicros()),
            mean(costs, cost -> cost.used().compilerMicros()),
            mean(costs, cost -> cost.used().voluntarySwitches()),
            mean(costs, cost -> cost.used().involuntarySwitches()),
            mean(costs, cost -> cost.used().residentBytes())),
        costs.stream().mapToDouble(ProcessCost::gcPauseMillis).average().orElse(-1),
        mean(costs, ProcessCost::gcPauses),
        mean(costs, ProcessCost::allocatedBytes));
  }

  /** The sum of several processes whose figures are all known. */
  static ProcessCost sum(Collection<ProcessCost> costs) {
    return new ProcessCost(
        new ProcessUsage(
            sum(costs, cost -> cost.used().cpuMicros()),
            sum(costs, cost -> cost.used().compilerMicros()),
            sum(costs, cost -> cost.used().voluntarySwitches()),
            sum(costs, cost -> cost.used().involuntarySwitches()),
            sum(costs, cost -> cost.used().residentBytes())),
        costs.stream().mapToDouble(ProcessCost::gcPauseMillis).sum(),
        sum(costs, ProcessCost::gcPauses),
        sum(costs, ProcessCost::allocatedBytes));
  }

  private static long sum(Collection<ProcessCost> costs, ToLongFunction<ProcessCost> of) {
    return costs.stream().mapToLong(of).sum();
  }

  private static long mean(Collection<ProcessCost> costs, ToLongFunction<ProcessCost> of) {
    return Math.round(costs.stream().mapToLong(of).average().orElse(-1));
  }

  /** Returns the CPU time per payment, in microseconds. */
  public double cpuMicrosPerPayment(long payments) {
    return used.cpuMicros() / (double) Math.max(1, payments);
  }

  /** Returns the context switches per payment. */
  public double switchesPerPayment(long payments) {
    long switches = used.voluntarySwitches() + used.involuntarySwitches();
    return switches / (double) Math.max(1, payments);
  }
}
