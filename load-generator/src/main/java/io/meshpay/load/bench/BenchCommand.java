package io.meshpay.load.bench;

import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.load.lab.MeshBenchCommand;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.metrics.MetricsServer;
import io.meshpay.load.report.LoadJson;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.TerminalSummary;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code meshpay bench}: measures the throughput and latency of a committee or a single authority.
 */
@Command(
    name = "bench",
    description = {
      "Measure the throughput and latency of a committee or a single authority.",
      "Orders are signed before the measurement starts. The default load is a closed"
          + " loop: a new payment starts when one completes."
    },
    abbreviateSynopsis = true,
    subcommands = {
      ChangeBenchCommand.class,
      CompareCommand.class,
      CorpusCommand.class,
      DuetCommand.class,
      MergeCommand.class,
      MeshBenchCommand.class,
      ReportCommand.class,
      RecoveryBenchCommand.class,
      RestartBenchCommand.class,
      ScalingCommand.class,
      ServeCommand.class
    },
    footer = {
      "",
      "Thresholds: rate in payments/s; completed, failed and dropped in %%; and the latencies p50, p99.9 (any percentile), avg and max in us, ms or s. With --rate or --burst, the default is 'completed>=95%%'. For example:",
      "  meshpay bench --rate 500 --threshold 'p99<50ms,failed<0.01%%'",
      "",
      "Exit codes: 0 success; 1 a threshold is not met, too many failures, funds or orders ran out, or a file"
          + " is invalid; 2 usage error; 3 no quorum or unreachable; 130 or 143 interrupted, after a report of the part that ran."
    })
public final class BenchCommand extends BaseCommand {
  private static final int DEFAULT_COMMITTEE_IN_FLIGHT = 64;

  private static final Set<Class<?>> AUTHORITY_OPTIONS =
      Set.of(AuthorityBenchOptions.class, AccountSelectionOptions.class);
  private static final Set<Class<?>> COMMITTEE_OPTIONS = Set.of(CommitteeBenchOptions.class);
  private static final Set<Class<?>> TEMPORARY_COMMITTEE_OPTIONS =
      Set.of(
          TemporaryCommitteeOptions.class,
          CommitteeSizeOptions.class,
          ClusterOptions.class,
          HostileConnectionOptions.class);

  /** Lower case, as typed on the command line. */
  private enum Target {
    committee,
    authority
  }

  private final Progress progress;

  @Option(
      names = "--target",
      paramLabel = "TARGET",
      defaultValue = "committee",
      description = {
        "committee: run the complete payment flow against all authorities, either of a"
            + " running committee (--committee and --wallets) or of a temporary one.",
        "authority: start a single authority and send it an order and a confirmation"
            + " for each payment. Only this target accepts --remote, --connections, --no-batches, --corpus,"
            + " --hostile, --verify-one-in and the options that select payers and payees. The"
            + " default target is ${DEFAULT-VALUE}."
      })
  private Target target = Target.committee;

  @Mixin private LoadOptions load = new LoadOptions();
  @Mixin private TemporaryCommitteeOptions throwaway = new TemporaryCommitteeOptions();
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private ThresholdOptions thresholds = new ThresholdOptions();
  @Mixin private CommitteeBenchOptions flow = new CommitteeBenchOptions();
  @Mixin private AuthorityBenchOptions authority = new AuthorityBenchOptions();
  @Mixin private HostileConnectionOptions intrusions = new HostileConnectionOptions();
  @Mixin private MetricsOptions metrics = new MetricsOptions();
  @Mixin private ResultOptions results = new ResultOptions();

  public BenchCommand() {
    this(Progress.onStderr());
  }

  BenchCommand(Progress progress) {
    this.progress = progress;
  }

  @Spec
  void groupOptionsInHelp(CommandSpec commandSpec) {
    commandSpec
        .usageMessage()
        .sectionMap()
        .put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, BenchHelpSections::render);
  }

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    results.files().forEach(this::requireWritable);
    load.resultFiles().forEach(this::requireWritable);
    try (Interruption interruption = Interruption.onSignal(progress)) {
      return measureAndReport(interruption);
    }
  }

  private int measureAndReport(Interruption interruption)
      throws CommandFailure, IOException, InterruptedException {
    LoadStatistics statistics = new LoadStatistics();
    LoadResult result;
    try (@Nullable MetricsServer _ = metrics.open(statistics)) {
      result =
          switch (target) {
            case committee -> measureCommittee(statistics, interruption);
            case authority -> measureAuthority(statistics, interruption);
          };
    } catch (HttpTimeoutException e) {
      String advice =
          ", if necessary with fewer --authorities, --machines or --shards. --data DIR keeps the logs";
      throw CommandFailure.failed(e.getMessage() + advice);
    } catch (FileAlreadyExistsException e) {
      throw usageError("file already exists: " + e.getMessage());
    } finally {
      progress.clear();
    }
    load.writeFiles(result);
    String json = LoadJson.write(result, results.note(InstantSource.system()));
    out().print(results.write(json, TerminalSummary.write(result)));
    out().flush();
    if (result.isValid()) {
      thresholds.requireMet(result.verdicts());
    }
    return exitCode(result);
  }

  /** A longer warm-up could use up the wallets' money or a corpus, which the user has sized. */
  private boolean mayExtendWarmUp() {
    return !isGiven("--warmup") && !isGiven("--committee") && !isGiven("--corpus");
  }

  private LoadResult measureAuthority(LoadStatistics statistics, Interruption interruption)
      throws IOException, CommandFailure, InterruptedException {
    rejectOptions(COMMITTEE_OPTIONS, "%s belongs to --target committee, not to --target authority");
    if (authority.isRemote()) {
      rejectOptions(Set.of(ClusterOptions.class), "%s cannot be used with --remote");
      rejectOptions(
          Set.of(TemporaryCommitteeOptions.class), "with --remote, give %s to bench serve");
    }
    AuthorityBenchPlan plan;
    try {
      int inFlight = authority.target(throwaway, cluster).defaultInFlight();
      LoadPlan requested = load.plan(inFlight, mayExtendWarmUp(), intrusions.plan(), thresholds);
      plan = authority.plan(requested, throwaway, cluster, load.settings(requested));
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
    return new AuthorityBench(plan, statistics, interruption, progress).run();
  }

  private LoadResult measureCommittee(LoadStatistics statistics, Interruption interruption)
      throws IOException, CommandFailure, InterruptedException {
    rejectOptions(AUTHORITY_OPTIONS, "%s belongs to --target authority, not to --target committee");
    CommitteeBenchPlan plan;
    CommitteeBenchOptions.@Nullable RunningCommittee running;
    LocalCommittee.Size size;
    try {
      LoadPlan requested =
          load.plan(DEFAULT_COMMITTEE_IN_FLIGHT, mayExtendWarmUp(), intrusions.plan(), thresholds);
      plan = flow.plan(requested, load.settings(requested));
      if (flow.hasCommitteeFile()) {
        rejectOptions(
            TEMPORARY_COMMITTEE_OPTIONS,
            "%s applies only to a temporary committee and cannot be used with --committee");
      }
      running = flow.running();
      size = throwaway.committee(plan.clients(), cluster);
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
    CommitteeBench bench =
        new CommitteeBench(plan, plan.load().measuresOpenSsl(), statistics, interruption, progress);
    if (running != null) {
      return measure(bench, running);
    }
    throwaway.putSettings(plan.settings(), size.tuning(), cluster);
    return measure(bench, size);
  }

  private LoadResult measure(CommitteeBench bench, CommitteeBenchOptions.RunningCommittee running)
      throws IOException, CommandFailure, InterruptedException {
    try {
      return bench.run(running.committee(), running.token(), running.wallets(), running.relay());
    } catch (NoSuchFileException | NotDirectoryException e) {
      throw usageError("no wallets in " + running.wallets());
    }
  }

  /** Creates a temporary committee, measures it, and removes it. */
  private LoadResult measure(CommitteeBench bench, LocalCommittee.Size size)
      throws IOException, CommandFailure, InterruptedException {
    bench.requireFileDescriptors(flow.usesWebNode() ? 1 : size.authorities());
    Path kept = throwaway.folder();
    try (TemporaryDirectory temporary = TemporaryDirectory.create("meshpay-bench-", false);
        LocalCommittee committee =
            start(kept == null ? temporary.path().resolve("committee") : kept, size)) {
      return bench.run(committee, flow.usesWebNode() ? startWebNode(committee) : null);
    }
  }

  private LocalCommittee start(Path folder, LocalCommittee.Size size)
      throws IOException, ClusterException, InterruptedException {
    return flow.usesWebNode()
        ? LocalCommittee.startWithWebNode(folder, size, progress)
        : LocalCommittee.start(folder, size, progress);
  }

  /** Starts the committee's web node and returns its WebSocket address. */
  private static URI startWebNode(LocalCommittee committee)
      throws IOException, ClusterException, InterruptedException {
    try {
      committee.startWebNode().awaitReady();
      return CommitteeBenchOptions.relay(WebConfig.read(committee.files().webConfig(1)).origin());
    } catch (OperatorException e) {
      throw new IOException("cannot start the web node: " + e.getMessage(), e);
    }
  }

  /** Throws a usage error that names the first given option declared in one of these classes. */
  private void rejectOptions(Set<Class<?>> kind, String message) {
    for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
      if (option.userObject() instanceof Field field && kind.contains(field.getDeclaringClass())) {
        throw usageError(message.formatted(option.longestName()));
      }
    }
  }

  /**
   * Returns the exit code, distinguishing an unreachable committee from a run that failed
   * otherwise.
   */
  private static int exitCode(LoadResult result) {
    if (result.isValid()) {
      return ExitCode.DONE;
    }
    if (result.conditions().isInterrupted()) {
      return Interruption.EXIT_CODE;
    }
    boolean isUnreachable =
        result.payments() == 0
            && result
                .failures()
                .keySet()
                .equals(Set.of(LoadOutcomeCodes.name(LoadOutcomeCodes.NO_QUORUM)));
    return isUnreachable ? ExitCode.NO_QUORUM : ExitCode.REFUSED;
  }
}
