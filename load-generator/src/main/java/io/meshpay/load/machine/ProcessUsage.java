package io.meshpay.load.machine;

/**
 * The resources that a process used between two {@linkplain ProcessSnapshot snapshots}.
 *
 * @param cpuMicros the CPU time of all its threads, at the resolution of the kernel's clock tick
 * @param compilerMicros the part of that time that the JIT compilers used
 * @param voluntarySwitches context switches of threads because they blocked
 * @param involuntarySwitches context switches of threads because they were preempted
 * @param residentBytes the resident memory at the end; -1 for a process on another machine
 */
public record ProcessUsage(
    long cpuMicros,
    long compilerMicros,
    long voluntarySwitches,
    long involuntarySwitches,
    long residentBytes) {
  public boolean isRemote() {
    return residentBytes < 0;
  }

  /** Returns the JIT compilers' share of the CPU time, in percent. */
  public double compilerPercent() {
    return 100.0 * compilerMicros / Math.max(1, cpuMicros);
  }
}
