package io.meshpay.load.monitor;

import io.meshpay.command.BaseCommand;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.command.ProgressReporter;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.load.bench.CommitteeBench;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.metrics.MetricsServer;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code meshpay monitor}: runs Prometheus with the project's rules and alerts against a local
 * committee.
 */
@Command(
    name = "monitor",
    description = {
      "Monitor a committee with Prometheus, using the rules and alerts in grafana/,"
          + " until interrupted.",
      "Without --committee-folder, starts a temporary committee of four under a light"
          + " load. Prometheus must be installed; its data is deleted on exit."
    },
    footer = {
      "",
      "Exit codes: 0 after --duration, 130 interrupted, 1 a process exited"
          + " unexpectedly, 2 usage error, 3 no quorum."
    })
public final class MonitorCommand extends BaseCommand {
  static final String NOT_INSTALLED =
      "Prometheus is not installed (no prometheus on the PATH). Debian and Ubuntu:"
          + " apt-get install prometheus; macOS: brew install prometheus; others:"
          + " https://prometheus.io/download/";

  private static final int IN_FLIGHT = 4;
  private static final double ROUND_SECONDS = 10;
  private static final int ANY_PORT = 0;
  private static final long POLL_MILLIS = 500;
  private static final int POLLS_PER_REFRESH = 10;
  private static final String PROMETHEUS_FOLDER = "prometheus";

  @Option(
      names = "--committee-folder",
      paramLabel = "DIR",
      description = "Directory of a committee whose authorities run on this machine.")
  private @Nullable Path committeeFolder;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "9090",
      description = "Prometheus port on 127.0.0.1 (default: ${DEFAULT-VALUE}).")
  private int port;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description = "Stop after this many seconds.")
  private @Nullable Long durationSeconds;

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    if (port < 1 || port > 65_535) {
      throw usageError("--port must be from 1 to 65535");
    }
    if (durationSeconds != null && durationSeconds < 1) {
      throw usageError("--duration must be above 0");
    }
    Path program = PrometheusProcess.find(System.getenv("PATH"));
    if (program == null) {
      throw CommandFailure.usage(NOT_INSTALLED);
    }
    Path grafana = Path.of(System.getProperty(JavaCommand.HOME_PROPERTY, "."), "grafana");
    if (!Files.isDirectory(grafana)) {
      throw CommandFailure.usage(grafana + " does not exist; copy it from the source tree");
    }
    try (TemporaryDirectory folder = TemporaryDirectory.create("meshpay-monitor-", false)) {
      if (committeeFolder == null) {
        watchDemo(program, grafana, folder.path());
      } else {
        watch(committeeFolder, program, grafana, folder.path());
      }
      return ExitCode.DONE;
    } catch (OperatorException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  /** Monitors the committee in a directory, and follows its changes. */
  private void watch(Path committee, Path program, Path grafana, Path folder)
      throws IOException, OperatorException, ClusterException, InterruptedException {
    List<LocalAuthority> authorities = ScrapeTargets.authoritiesIn(committee);
    List<ScrapeTarget> gateways = ScrapeTargets.gateways(committee);
    try (PrometheusProcess prometheus =
        start(
            program,
            grafana,
            folder,
            name(committee),
            authorities,
            gateways,
            ScrapeTargets.webNodes(committee),
            null)) {
      PrometheusDirectory files = new PrometheusDirectory(folder.resolve(PROMETHEUS_FOLDER));
      for (long deadline = deadline(), polls = 1; isBefore(deadline); polls++) {
        prometheus.check(POLL_MILLIS);
        if (polls % POLLS_PER_REFRESH == 0) {
          refresh(files, committee);
        }
      }
    }
  }

  private void refresh(PrometheusDirectory files, Path committee) {
    try {
      files.writeMembers(
          name(committee),
          ScrapeTargets.authoritiesIn(committee),
          ScrapeTargets.gateways(committee));
    } catch (IOException | OperatorException e) {
      err().println("meshpay: keeping the previous targets: " + FailureText.describe(e));
    }
  }

  private void watchDemo(Path program, Path grafana, Path folder)
      throws IOException, CommandFailure, InterruptedException {
    ProgressReporter progress = ProgressReporter.onStderr();
    LoadStatistics statistics = new LoadStatistics();
    try (MetricsServer generator =
            MetricsServer.open(InetAddress.getLoopbackAddress(), ANY_PORT, statistics);
        LocalCommittee demo =
            LocalCommittee.start(folder.resolve("committee"), LocalCommittee.Size.DEMO, progress);
        PrometheusProcess prometheus =
            start(
                program,
                grafana,
                folder,
                "demo",
                ScrapeTargets.authoritiesIn(demo.files().root()),
                List.of(),
                List.of(),
                generator.address())) {
      long deadline = deadline();
      CommitteeBench bench =
          CommitteeBench.closedLoop(IN_FLIGHT, ROUND_SECONDS, 0, statistics, progress);
      while (isBefore(deadline)) {
        prometheus.check(POLL_MILLIS);
        var _ = bench.run(demo.committee(), LocalCommittee.TOKEN, demo.files().wallets());
        demo.cluster().check();
      }
    } catch (OperatorException e) {
      throw new IllegalStateException("cannot read the configuration that was just created", e);
    } finally {
      progress.clear();
    }
  }

  private PrometheusProcess start(
      Path program,
      Path grafana,
      Path folder,
      String name,
      List<LocalAuthority> authorities,
      List<ScrapeTarget> gateways,
      List<ScrapeTarget> webNodes,
      @Nullable InetSocketAddress generator)
      throws IOException, InterruptedException {
    PrometheusDirectory files =
        PrometheusDirectory.write(
            grafana,
            folder.resolve(PROMETHEUS_FOLDER),
            name,
            authorities,
            gateways,
            webNodes,
            generator);
    PrometheusProcess prometheus = PrometheusProcess.start(program, files, port);
    PrintWriter out = out();
    out.printf("Watching %d authorities of %s.%n", authorities.size(), name);
    if (!gateways.isEmpty()) {
      out.printf("Also watching %d gateway(s) with a gateway.toml.%n", gateways.size());
    }
    if (!webNodes.isEmpty()) {
      out.printf("Also watching %d web node(s) with a web.toml.%n", webNodes.size());
    }
    out.printf("  alerts   %s%n", prometheus.root().resolve("/alerts"));
    out.printf("  targets  %s%n", prometheus.root().resolve("/targets"));
    out.printf("  graph    %s%n", prometheus.root().resolve("/graph"));
    out.printf("To run Grafana with the dashboards, see %s%n", grafana.resolve("README.md"));
    out.flush();
    return prometheus;
  }

  /** Derives the value of the {@code committee} label from the directory name. */
  private static String name(Path folder) {
    Path last = folder.toAbsolutePath().normalize().getFileName();
    return last == null ? "committee" : last.toString().replaceAll("[^A-Za-z0-9._-]", "-");
  }

  private long deadline() {
    return durationSeconds == null
        ? Long.MAX_VALUE
        : System.nanoTime() / 1_000_000 + TimeUnit.SECONDS.toMillis(durationSeconds);
  }

  private static boolean isBefore(long deadlineMillis) {
    return System.nanoTime() / 1_000_000 < deadlineMillis;
  }
}
