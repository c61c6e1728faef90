package io.meshpay.load.bench;

import static io.meshpay.load.Preconditions.require;

import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.ResultFile;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.load.compare.ScalingChart;
import io.meshpay.load.compare.ScalingTable;
import io.meshpay.load.corpus.AccountDistribution;
import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.hostile.HostileConnectionPlan;
import io.meshpay.load.hostile.HostileTrafficMix;
import io.meshpay.load.machine.CpuQuota;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.Protections;
import io.meshpay.load.report.TerminalSummary;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meshpay bench scaling}: measures how a cluster's throughput grows with its machines. */
@Command(
    name = "scaling",
    description = {
      "Measure how the throughput of one authority grows with its machines.",
      "Runs each layout on this host, with one shard per machine. After a warm-up at full speed,"
          + " every machine gets the same CPU quota, so six machines have six times the CPU time of"
          + " one. Needs root on Linux, and a few minutes per layout."
    },
    footer = {
      "",
      "Exit codes: 0 success; 1 a run was invalid, or the quota cannot be set; 2 usage error;"
          + " 130 interrupted, after a table of the layouts that ran."
    })
final class ScalingCommand extends BaseCommand {
  private static final int AUTHORITIES = 4;
  private static final int CONNECTIONS = 16;
  private static final int VERIFY_ONE_IN = 1_000;

  /** The window of one source address on a single machine. A shard's is twice that. */
  private static final int WINDOW = 2_048;

  /** Decides only the length of the run-in, because the warm-up lasts until it is steady. */
  private static final double NOMINAL_WARM_UP_SECONDS = 10;

  /** About 3 % of two busy cores. */
  private static final double COMPILER_CORES_MAX = 0.05;

  /** What the generator and the kernel need beside the machines. */
  private static final double SPARE_CORES = 0.5;

  @Option(
      names = "--machines",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,2,4,6",
      description = "The numbers of machines to measure (default: ${DEFAULT-VALUE}).")
  private List<Integer> machineCounts = List.of();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      split = ",",
      defaultValue = "1,3",
      description =
          "The replica counts to measure, each with every number of machines that can hold it"
              + " (default: ${DEFAULT-VALUE}).")
  private List<Integer> replicaCounts = List.of();

  @Option(
      names = "--cpu-quota",
      paramLabel = "CORES",
      defaultValue = "0.25",
      description = "The CPU time of each machine (default: ${DEFAULT-VALUE}).")
  private double quotaCores;

  @Option(
      names = "--accounts",
      paramLabel = "N",
      defaultValue = "200000",
      description = "Number of funded accounts (default: ${DEFAULT-VALUE}).")
  private int accounts;

  @Option(
      names = "--warmup-max",
      paramLabel = "SECONDS",
      defaultValue = "400",
      description =
          "The longest time to wait for a steady rate and quiet JIT compilers (default:"
              + " ${DEFAULT-VALUE}).")
  private int warmUpSecondsMax;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description = "Duration of each measurement (default: ${DEFAULT-VALUE}).")
  private double durationSeconds;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Runs of each layout; the table shows the one with the median rate (default:"
              + " ${DEFAULT-VALUE}).")
  private int runs;

  @Option(names = "--chart", paramLabel = "FILE", description = "Also draw the rates as SVG.")
  private @Nullable Path chart;

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    requireWritable("--chart", chart);
    List<AuthorityBenchPlan> plans = plans();
    try {
      CpuQuota.open(quotaCores).close();
    } catch (IOException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
    Progress progress = Progress.on(err());
    ScalingTable table = new ScalingTable(quotaCores, accounts);
    try (Interruption interruption = Interruption.onSignal(progress)) {
      // The layouts take turns, so that a change in the host's speed affects them alike.
      for (int i = 0; i < runs * plans.size() && !interruption.isRequested(); i++) {
        AuthorityBenchPlan plan = plans.get(i % plans.size());
        progress.note(
            "Run %d of %d: %s."
                .formatted(i + 1, runs * plans.size(), layout(plan.target().cluster())));
        measure(plan, table, interruption, progress);
        interruption.expectReport();
      }
      out().print(table.text());
      out().print(Protections.WITHOUT_QUOTAS.line());
      out().flush();
      if (chart != null) {
        Files.writeString(chart, ScalingChart.svg(table.rows(), quotaCores));
      }
      if (interruption.isRequested()) {
        out().println("INTERRUPTED: the remaining runs are missing.");
        out().flush();
        return Interruption.EXIT_CODE;
      }
    }
    return table.hasInvalidRuns() ? ExitCode.REFUSED : ExitCode.DONE;
  }

  /** A run that fails must not cost the results of the others. */
  private static void measure(
      AuthorityBenchPlan plan, ScalingTable table, Interruption interruption, Progress progress)
      throws InterruptedException {
    ScalingTable.Layout layout = layout(plan.target().cluster());
    try {
      LoadResult result =
          interruption.attempt(
              new AuthorityBench(plan, new LoadStatistics(), new Interruption(), progress)::run);
      if (result != null) {
        table.add(layout, result);
        progress.note(
            ScalingTable.isValid(result)
                ? String.format(Locale.ROOT, "%,.0f payments/s", result.paymentsPerSecond())
                : TerminalSummary.write(result));
      }
    } catch (CommandFailure | IOException e) {
      progress.note("The run failed: " + e.getMessage());
      table.addInvalid(layout);
    }
  }

  private static ScalingTable.Layout layout(@Nullable ClusterShape shape) {
    return shape == null
        ? ScalingTable.Layout.SINGLE
        : new ScalingTable.Layout(shape.machines(), shape.replicas());
  }

  private List<AuthorityBenchPlan> plans() {
    List<AuthorityBenchPlan> plans = new ArrayList<>();
    try {
      require(runs >= 1, "--runs must be at least 1");
      require(warmUpSecondsMax >= 1, "--warmup-max must be at least 1");
      require(
          quotaCores >= CpuQuota.CORES_MIN, "--cpu-quota must be at least " + CpuQuota.CORES_MIN);
      require(!ResultFile.isStandardOutput(chart), "--chart needs a file name");
      require(
          List.of(1, ClusterFile.REPLICAS_DEFAULT).containsAll(replicaCounts),
          "--replicas must be 1 or 3");
      int cores = Runtime.getRuntime().availableProcessors();
      for (int replicas : new TreeSet<>(replicaCounts)) {
        for (int machines : new TreeSet<>(machineCounts)) {
          require(
              machines >= 1 && machines <= ClusterFile.MACHINES_MAX,
              "--machines must be 1 to " + ClusterFile.MACHINES_MAX);
          require(
              machines * quotaCores + SPARE_CORES <= cores,
              "%d machines with %s cores each leave the generator too little of this host's %d; lower --cpu-quota or --machines"
                  .formatted(machines, quotaCores, cores));
          if (machines >= replicas) {
            plans.add(plan(machines == 1 ? null : new ClusterShape(machines, machines, replicas)));
          }
        }
      }
      require(!plans.isEmpty(), "three replicas need at least three --machines");
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
    return plans;
  }

  private AuthorityBenchPlan plan(@Nullable ClusterShape shape) {
    List<String> jvmOptions = new ArrayList<>(TargetAuthority.jvmOptions(target(shape, List.of())));
    // The time of a compiler thread that exits would be missing from the JIT's share.
    jvmOptions.add("-XX:-UseDynamicNumberOfCompilerThreads");
    TargetSettings target = target(shape, jvmOptions);
    LoadPlan load =
        new LoadPlan(
            new LoadSpec.Closed(inFlight(target)),
            durationSeconds,
            NOMINAL_WARM_UP_SECONDS,
            new LoadPlan.SteadyWarmUp(warmUpSecondsMax, COMPILER_CORES_MAX),
            1,
            HostileConnectionPlan.NONE,
            null,
            null,
            List.of());
    return new AuthorityBenchPlan(
        target,
        null,
        new CorpusPlan(
            new AccountDistribution.UniformIdle(1),
            new AccountDistribution.Uniform(),
            0,
            1,
            target.shards()),
        load,
        CONNECTIONS,
        /* allowsBatches= */ true,
        null,
        VERIFY_ONE_IN,
        HostileTrafficMix.NONE,
        quotaCores,
        new LinkedHashMap<>());
  }

  /** Fills the windows, except with replicas: their payments would then time out on cold JVMs. */
  private int inFlight(TargetSettings target) {
    ClusterShape shape = target.cluster();
    if (shape != null && shape.replicas() > 1) {
      return target.defaultInFlight();
    }
    int windows = shape == null ? WINDOW : 2 * WINDOW * shape.shards();
    return Math.clamp(accounts / 2, 1, Math.min(windows, LoadSpec.IN_FLIGHT_MAX));
  }

  private TargetSettings target(@Nullable ClusterShape shape, List<String> jvmOptions) {
    return new TargetSettings(
        AUTHORITIES, accounts, 1, AuthorityTuning.FOR_LOAD, jvmOptions, null, shape);
  }
}
