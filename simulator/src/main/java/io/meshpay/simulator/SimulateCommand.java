package io.meshpay.simulator;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.simulator.SimulationRunner.FailedRun;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.EventTrace;
import io.meshpay.simulator.world.Fault;
import io.meshpay.simulator.world.Scenario;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code meshpay simulate}: runs deterministic simulations with fault injection, to find bugs that
 * appear once in a million schedules.
 */
@Command(
    name = "simulate",
    description = {
      "Simulate committees and wallets in this process, inject seeded clock, network"
          + " and disk faults, and check the payment invariants.",
      "The same seed and options reproduce the same run, event by event. If an"
          + " invariant is violated, the output ends with a minimal command that reproduces"
          + " the failure."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  meshpay simulate --runs 100000",
      "  meshpay simulate --scenario crashes --seed 7 --trace=wallet-1",
      "",
      "Exit codes: 0 all invariants held, 1 an invariant was violated, 2 invalid usage."
    })
public final class SimulateCommand implements Callable<Integer> {
  private static final long RUNS = 1000;

  @Spec private CommandSpec spec;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Seed of the first run; each further run adds 1 (default: random).")
  private @Nullable Long seed;

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "Number of runs (default: 1000, or 1 with --seed).")
  private @Nullable Long runs;

  @Option(
      names = "--scenario",
      paramLabel = "NAME|FILE",
      defaultValue = "all",
      description =
          "Set of faults to inject: all, attacks, batches, calm, cluster, crashes, disks, epochs, event, gateways,"
              + " network, offline or overload. Alternatively, a TOML file with the keys authorities,"
              + " wallets, payments, real_signatures and troubles (the faults, such as"
              + " \"loss, kill\").")
  private String scenarioName = "all";

  @Option(
      names = "--authorities",
      paramLabel = "N",
      description = "Number of authorities (default: 4).")
  private @Nullable Integer authorities;

  @Option(names = "--wallets", paramLabel = "N", description = "Number of wallets (default: 3).")
  private @Nullable Integer wallets;

  @Option(names = "--payments", paramLabel = "N", description = "Payments per wallet (default: 2).")
  private @Nullable Integer payments;

  @Option(
      names = {"--faults", "--troubles"},
      paramLabel = "NAME,...",
      completionCandidates = FaultNames.class,
      description =
          "Inject only these faults instead of the scenario's; \"none\" disables all. The faults are"
              + " ${COMPLETION-CANDIDATES}. Some exist only in a cluster or at an event; see docs/reference/simulator.md.")
  private @Nullable String faults;

  @Option(
      names = "--real-signatures",
      description = "Sign with Ed25519 instead of a fast checksum.")
  private boolean isReal;

  @Option(
      names = "--trace",
      paramLabel = "TEXT",
      arity = "0..1",
      fallbackValue = "",
      description =
          "Print every event of a single run. With TEXT, print only the lines that"
              + " contain it, such as a node name or the first 8 digits of an account key.")
  private @Nullable String trace;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean isJson;

  @Override
  public Integer call() throws InterruptedException {
    Scenario scenario = scenario();
    Long given = seed;
    long count = runs != null ? runs : given != null || trace != null ? 1 : RUNS;
    if (count < 1) {
      throw new ParameterException(spec.commandLine(), "--runs must be at least 1");
    }
    if (trace != null && count > 1) {
      throw new ParameterException(
          spec.commandLine(), "--trace requires a single run, but --runs is " + count);
    }
    long first = given != null ? given : new SplittableRandom().nextInt(Integer.MAX_VALUE);
    if (trace != null) {
      printTrace(scenario, first, trace);
    }
    long startedNanos = System.nanoTime();
    Progress progress = Progress.on(spec.commandLine().getErr());
    SimulationRunner done = new SimulationRunner(scenario, progress);
    done.run(from(first), count, Runtime.getRuntime().availableProcessors());
    double seconds = (double) (System.nanoTime() - startedNanos) / TimeUnit.SECONDS.toNanos(1);
    List<FailedRun> broken = shrinkFirst(done.failedRuns(), progress);
    PrintWriter out = spec.commandLine().getOut();
    SimulationReport report = new SimulationReport(scenario, first, done, seconds, broken);
    out.println(isJson ? report.json() : report.text());
    out.flush();
    return broken.isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  /** Simulated clients switch contexts fast only with another virtual thread. */
  private static List<FailedRun> shrinkFirst(List<FailedRun> failed, Progress progress) {
    if (failed.isEmpty()) {
      return List.of();
    }
    progress.note("shrinking the first failure to the fewest faults, wallets and payments");
    return List.of(
        CompletableFuture.supplyAsync(
                () -> FailureShrinker.shrink(failed.getFirst()), Thread::startVirtualThread)
            .join());
  }

  private static LongSupplier from(long first) {
    return new LongSupplier() {
      private long next = first;

      @Override
      public long getAsLong() {
        return next++;
      }
    };
  }

  private Scenario scenario() {
    try {
      Scenario named =
          Scenario.names().contains(scenarioName)
              ? Scenario.named(scenarioName)
              : read(Path.of(scenarioName));
      Scenario sized =
          named.with(
              authorities != null ? authorities : named.authorities(),
              wallets != null ? wallets : named.wallets(),
              payments != null ? payments : named.payments());
      Scenario troubled = faults == null ? sized : sized.with(Scenario.troubles(faults));
      return isReal ? troubled.with(SignatureMode.REAL) : troubled;
    } catch (IllegalArgumentException | OperatorException wrong) {
      throw new ParameterException(spec.commandLine(), String.valueOf(wrong.getMessage()), wrong);
    }
  }

  private Scenario read(Path file) throws OperatorException {
    try {
      return Scenario.parse(SavedText.decode(Files.readAllBytes(file)), file.toString());
    } catch (IOException e) {
      throw new ParameterException(
          spec.commandLine(),
          "--scenario "
              + scenarioName
              + ": not a built-in scenario ("
              + String.join(", ", Scenario.names())
              + ") or a readable file: "
              + FailureText.describe(e),
          e);
    }
  }

  private void printTrace(Scenario scenario, long first, String wanted) {
    PrintWriter out = spec.commandLine().getOut();
    EventTrace eventTrace = new EventTrace(out::println, line -> line.contains(wanted));
    Thread tracer =
        Thread.ofVirtual()
            .start(() -> {
              try {
                new Simulation(scenario, first, eventTrace).run();
              } catch (Invariant.ViolationException broken) {
                // The violation is reported with the result.
              }
            });
    try {
      tracer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static final class FaultNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(Fault.values()).map(Fault::option).iterator();
    }
  }
}
