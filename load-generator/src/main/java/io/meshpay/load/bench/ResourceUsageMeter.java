package io.meshpay.load.bench;

import io.meshpay.load.machine.HiccupMeter;
import io.meshpay.load.machine.MachineLoad;
import io.meshpay.load.machine.ProcessSnapshot;
import io.meshpay.load.machine.ProcessUsage;
import io.meshpay.load.machine.ProcessorTime;
import io.meshpay.load.machine.PrometheusScrape;
import io.meshpay.load.report.ClusterCost;
import io.meshpay.load.report.LoadCost;
import io.meshpay.load.report.PipelineStepTiming;
import io.meshpay.load.report.ProcessCost;
import io.meshpay.node.http.StatusClient;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Measures the CPU time, memory and garbage collection that the target processes and the load
 * generator use during a load phase. Processes that have exited are omitted.
 */
final class ResourceUsageMeter implements AutoCloseable {
  private static final String GC_COUNT = "jvm_gc_pause_seconds_count";
  private static final String GC_SECONDS = "jvm_gc_pause_seconds_sum";
  private static final String ALLOCATED = "meshpay_heap_allocated_bytes_total";
  private static final double MILLIS_PER_SECOND = 1e3;

  private final List<Target> targets = new ArrayList<>();
  private final ProcessSnapshot ownBefore;
  private final ProcessorTime processorsBefore;
  private final long beginNanos;
  private final HiccupMeter hiccups = HiccupMeter.start(System::nanoTime);
  private final long gcCountBefore;
  private final long gcMillisBefore;
  private final long allocatedBefore;
  private @Nullable Target webTarget;

  /** A target process with its counters at the start of the measurement. */
  private record Target(
      TargetProcess process, ProcessSnapshot before, @Nullable PrometheusScrape metricsBefore) {}

  private ResourceUsageMeter(List<TargetProcess> processes)
      throws IOException, InterruptedException {
    for (TargetProcess process : alive(processes)) {
      PrometheusScrape metrics = metrics(process);
      Target target = new Target(process, process.snapshot(metrics), metrics);
      if (process.name().equals(TargetProcess.WEB_NODE)) {
        webTarget = target;
      } else {
        targets.add(target);
      }
    }
    gcCountBefore = gcCount();
    gcMillisBefore = gcMillis();
    allocatedBefore = allocated();
    ownBefore = ProcessSnapshot.read(ProcessHandle.current());
    processorsBefore = ProcessorTime.read();
    beginNanos = System.nanoTime();
  }

  static ResourceUsageMeter start(List<TargetProcess> processes)
      throws IOException, InterruptedException {
    return new ResourceUsageMeter(processes);
  }

  private static List<TargetProcess> alive(List<TargetProcess> processes) {
    return processes.stream().filter(process -> process.isAlive()).toList();
  }

  private static @Nullable PrometheusScrape metrics(TargetProcess process)
      throws IOException, InterruptedException {
    StatusClient http = process.http();
    return http == null
        ? null
        : PrometheusScrape.parse(http.metrics(StatusClient.UNDER_LOAD_TIMEOUT));
  }

  /** Returns what is known if the targets cannot be asked any more. */
  LoadCost readWithoutTargets() {
    MachineLoad machine =
        ProcessorTime.read().since(processorsBefore, System.nanoTime() - beginNanos);
    ProcessCost generator =
        new ProcessCost(
            ProcessSnapshot.read(ProcessHandle.current()).since(ownBefore),
            gcMillis() - gcMillisBefore,
            gcCount() - gcCountBefore,
            allocated() - allocatedBefore);
    return new LoadCost(
        generator,
        new LinkedHashMap<>(),
        new LinkedHashMap<>(),
        List.of(),
        machine,
        hiccups.observed(),
        /* webNode= */ null,
        /* cluster= */ null);
  }

  /** Returns the resources used since the start. */
  LoadCost read() throws IOException, InterruptedException {
    LoadCost own = readWithoutTargets();
    List<ProcessUsage> used = new ArrayList<>();
    targets.removeIf(target -> !target.process().isAlive());
    ProcessCost webNode = readWebNode();
    for (Target target : targets) {
      // Local processes are read before any scrape, which would add to their usage.
      TargetProcess process = target.process();
      used.add(
          process
              .snapshot(process.handle() == null ? metrics(process) : null)
              .since(target.before()));
    }
    SequencedMap<String, ProcessCost> authorities = new LinkedHashMap<>();
    List<PrometheusScrape> before = new ArrayList<>();
    List<PrometheusScrape> after = new ArrayList<>();
    List<ClusterCost.MachineCost> machines = new ArrayList<>();
    String clusterName = "";
    for (int i = 0; i < targets.size(); i++) {
      Target target = targets.get(i);
      PrometheusScrape from = target.metricsBefore();
      PrometheusScrape to = from == null ? null : metrics(target.process());
      ProcessCost cost = cost(used.get(i), from, to);
      if (target.process().isMachine() && from != null && to != null) {
        clusterName = target.process().member();
        machines.add(new ClusterCost.MachineCost(target.process().name(), cost, from, to));
        continue;
      }
      authorities.put(target.process().name(), cost);
      if (from != null && to != null) {
        before.add(from);
        after.add(to);
      }
    }
    ClusterCost cluster = machines.isEmpty() ? null : new ClusterCost(machines);
    if (cluster != null) {
      authorities.putFirst(clusterName, cluster.total());
      before.add(cluster.before());
      after.add(cluster.after());
    }
    if (after.isEmpty()) {
      return new LoadCost(
          own.generator(),
          authorities,
          new LinkedHashMap<>(),
          List.of(),
          own.machine(),
          hiccups.observed(),
          webNode,
          /* cluster= */ null);
    }
    PrometheusScrape from = PrometheusScrape.mean(before);
    PrometheusScrape to = PrometheusScrape.mean(after);
    return new LoadCost(
        own.generator(),
        authorities,
        counterDeltas(from, to),
        PipelineStepTiming.between(from, to),
        own.machine(),
        hiccups.observed(),
        webNode,
        cluster);
  }

  /** Reports the peak memory, because connecting the phones may need more than serving them. */
  private @Nullable ProcessCost readWebNode() {
    if (webTarget == null || !webTarget.process().isAlive()) {
      return null;
    }
    ProcessHandle handle = Objects.requireNonNull(webTarget.process().handle());
    ProcessUsage used = ProcessSnapshot.read(handle).since(webTarget.before());
    return cost(
        new ProcessUsage(
            used.cpuMicros(),
            used.compilerMicros(),
            used.voluntarySwitches(),
            used.involuntarySwitches(),
            ProcessSnapshot.peakBytes(handle)),
        null,
        null);
  }

  @Override
  public void close() {
    hiccups.close();
  }

  private static ProcessCost cost(
      ProcessUsage used, @Nullable PrometheusScrape from, @Nullable PrometheusScrape to) {
    return from == null || to == null
        ? new ProcessCost(used, -1, -1, -1)
        : new ProcessCost(
            used,
            to.growth(GC_SECONDS, from) * MILLIS_PER_SECOND,
            (long) to.growth(GC_COUNT, from),
            to.has(ALLOCATED) ? (long) to.growth(ALLOCATED, from) : -1);
  }

  private static SequencedMap<String, Double> counterDeltas(
      PrometheusScrape from, PrometheusScrape to) {
    SequencedMap<String, Double> counterDeltas = new LinkedHashMap<>();
    to.values().keySet().stream()
        .filter(name -> name.startsWith("meshpay_"))
        .filter(name -> name.endsWith("_total") || name.endsWith("_sum") || name.endsWith("_count"))
        .sorted()
        .forEach(name -> {
          double growth = to.growth(name, from);
          if (growth != 0) {
            counterDeltas.put(name, growth);
          }
        });
    return counterDeltas;
  }

  private static long gcCount() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .filter(ResourceUsageMeter::reportsPauses)
        .mapToLong(collector -> Math.max(0, collector.getCollectionCount()))
        .sum();
  }

  private static long gcMillis() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .filter(ResourceUsageMeter::reportsPauses)
        .mapToLong(collector -> Math.max(0, collector.getCollectionTime()))
        .sum();
  }

  /**
   * Excludes the cycle beans of concurrent collectors, because cycles do not pause the application.
   */
  private static boolean reportsPauses(GarbageCollectorMXBean collector) {
    return !collector.getName().endsWith("Cycles");
  }

  private static long allocated() {
    return ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads
        ? threads.getTotalThreadAllocatedBytes()
        : 0;
  }
}
