package io.meshpay.load.bench;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.committee.local.AuthorityProcess;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.machine.ProcessSnapshot;
import io.meshpay.load.report.Threshold;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * {@code meshpay bench restarts}: measures an authority's startup time after a clean stop and after
 * a crash.
 */
@Command(
    name = "restarts",
    description = {
      "Measure how long an authority takes to be ready after a clean stop, and after a kill.",
      "Run this on the data left by bench --target authority --data DIR, or on a copy"
          + " of a real authority's data. Never run it on the data of an authority that is in"
          + " service."
    },
    footer = {"", "Thresholds: ready, the longest start, as in 'ready<10s'."})
final class RestartBenchCommand extends BaseCommand {
  private static final long READY_MILLIS = 600_000;

  private record Start(double seconds, long peakBytes) {}

  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description =
          "The authority.toml of the authority to start. The authority's data remains"
              + " usable afterwards.")
  private Path config;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of measurements of each kind (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--authority-jvm",
      paramLabel = "OPTION",
      description = "A JVM option for the authority, such as -Xmx2g; may be repeated.")
  private List<String> jvmOptions = List.of();

  @Mixin private ThresholdOptions thresholds = new ThresholdOptions();

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    if (rounds < 1) {
      throw usageError("--rounds must be at least 1");
    }
    List<Threshold> limits = thresholds.parse(Set.of(Threshold.Metric.READY), List.of());
    Progress progress = Progress.onStderr();
    try (Interruption interruption = Interruption.onSignal(progress);
        TemporaryDirectory logs = TemporaryDirectory.create("meshpay-restarts-", false)) {
      LocalAuthority authority = authority();
      List<Start> clean = new ArrayList<>();
      List<Start> killed = new ArrayList<>();
      kill(authority, logs.path(), progress); // Start from a known state: an unclean stop.
      JsonNode status = MissingNode.getInstance();
      for (int round = 0; round < rounds; round++) {
        JsonNode latest =
            interruption.attempt(() -> round(authority, logs.path(), progress, clean, killed));
        if (latest == null) {
          print(status, clean, killed);
          return Interruption.reportRounds(out(), round, rounds);
        }
        status = latest;
        interruption.expectReport();
      }
      print(status, clean, killed);
      double seconds =
          Stream.concat(clean.stream(), killed.stream())
              .mapToDouble(Start::seconds)
              .max()
              .orElseThrow();
      thresholds.check(limits, _ -> 1e6 * seconds);
      return ExitCode.DONE;
    } finally {
      progress.clear();
    }
  }

  /** Measures one start of each kind, and returns the authority's status. */
  private JsonNode round(
      LocalAuthority authority, Path logs, Progress progress, List<Start> clean, List<Start> killed)
      throws IOException, ClusterException, InterruptedException {
    JsonNode status;
    try (LocalCluster running = start(authority, logs, progress, killed)) {
      status = running.authorities().getFirst().http().status();
    }
    try (LocalCluster running = start(authority, logs, progress, clean)) {
      running.authorities().getFirst().kill();
    }
    return status;
  }

  private LocalAuthority authority() throws IOException {
    try {
      AuthorityConfig read = AuthorityConfig.read(config);
      return LocalAuthority.of(read.name(), config, read);
    } catch (OperatorException e) {
      throw usageError(e.getMessage());
    }
  }

  private void kill(LocalAuthority authority, Path logs, Progress progress)
      throws IOException, ClusterException, InterruptedException {
    try (LocalCluster running = start(authority, logs, progress, new ArrayList<>())) {
      running.authorities().getFirst().kill();
    }
  }

  private LocalCluster start(
      LocalAuthority authority, Path logs, Progress progress, List<Start> starts)
      throws IOException, ClusterException, InterruptedException {
    long startedNanos = System.nanoTime();
    LocalCluster running =
        LocalCluster.start(List.of(authority), logs, jvmOptions, READY_MILLIS, progress);
    double seconds = (System.nanoTime() - startedNanos) / 1e9;
    AuthorityProcess process = running.authorities().getFirst();
    starts.add(new Start(seconds, ProcessSnapshot.peakBytes(process.handle())));
    return running;
  }

  private void print(JsonNode status, List<Start> clean, List<Start> killed) {
    PrintWriter out = out();
    MachineInfo machine = MachineInfo.current();
    out.printf("%s, %d cores, %s%n", machine.cpu(), machine.cores(), machine.java());
    out.printf(
        "%s accounts, %s journal records%n",
        status.path("accounts").asString("?"), status.path("journalPosition").asString("?"));
    print(out, "after a clean stop", clean);
    print(out, "after a kill", killed);
  }

  private static void print(PrintWriter out, String what, List<Start> starts) {
    out.printf("ready %s:", what);
    for (Start start : starts) {
      out.printf(" %.2f s (%,d MB)", start.seconds(), start.peakBytes() >> 20);
    }
    out.println();
  }
}
