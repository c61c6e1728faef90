package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.load.machine.CpuAffinity;
import io.meshpay.system.harness.CommitteeBuilder;
import io.meshpay.system.harness.Launcher;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs a short duet of real processes. */
@EnabledOnOs(OS.LINUX)
@Isolated("each side must start two JVMs on one core")
final class DuetIT {
  @TempDir private Path folder;

  @BeforeEach
  void requireTwoCores() {
    assumeTrue(Runtime.getRuntime().availableProcessors() >= 2, "a duet needs two cores");
    Launcher.emulate();
  }

  /** Writes a launcher that records its process ID and its temporary directory. */
  private Path launcher(String name, String command) throws IOException {
    Path file = folder.resolve(name);
    Files.writeString(
        file,
        "#!/bin/sh\nprintf %s \"$TMPDIR\" >\"$0.tmp\"\nprintf %s $$ >\"$0.pid\"\n"
            + command
            + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private Path realLauncher(String name) throws IOException {
    List<String> java =
        JavaCommand.of(List.of(), List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    return launcher(name, "exec '" + String.join("' '", java) + "' \"$@\"");
  }

  private static CommandRun duet(Path baseline, Path candidate, String... more) {
    List<String> words = new ArrayList<>(List.of("bench", "duet", "--warmup=1"));
    words.addAll(List.of("--baseline=" + baseline, "--candidate=" + candidate));
    words.addAll(List.of(more));
    words.addAll(List.of("--", "--accounts", "300"));
    words.add(CommitteeBuilder.BENCH_TUNING);
    return CommandRun.of(words.toArray(String[]::new));
  }

  private Path smallCorpus() {
    Path file = folder.resolve("orders");
    CommandRun run =
        CommandRun.of("bench", "corpus", "--accounts=300", "--orders=64", "--out=" + file);
    assertEquals(0, run.exitCode(), run.err());
    return file;
  }

  @Test
  void pinsAndSwapsBothSidesAndLeavesNothingBehind() throws Exception {
    Path baseline = realLauncher("baseline");
    Path candidate = realLauncher("candidate");
    CompletableFuture<CommandRun> pending =
        CompletableFuture.supplyAsync(
            () ->
                duet(
                    baseline,
                    candidate,
                    "--candidate-options=--leaves 16",
                    "--duration=5",
                    "--json=-"),
            Thread.ofPlatform()::start);
    List<String> cores = CpuAffinity.allowedCores().stream().map(String::valueOf).toList();
    Set<ProcessHandle> processes = new HashSet<>();
    for (int first = 0; first < 2; first++) {
      Set<String> ofBaseline = Set.of(cores.get(first));
      Set<String> ofCandidate = Set.of(cores.get(1 - first));
      Await.until(() ->
          endsSoon(pending)
              || (affinities(baseline, processes).equals(ofBaseline)
                  && affinities(candidate, processes).equals(ofCandidate)));
      assertFalse(pending.isDone(), () -> "placement not seen: " + pending.join());
    }

    CommandRun run = pending.get();
    assertEquals(0, run.exitCode(), run.out() + run.err());
    JsonNode json = JsonMapper.shared().readTree(run.out());
    assertTrue(json.path("valid").asBoolean(), run.out());
    assertTrue(json.path("low").asDouble() < json.path("ratio").asDouble(), run.out());
    assertTrue(json.path("ratio").asDouble() < json.path("high").asDouble(), run.out());
    assertEquals(candidate + " --leaves 16", json.at("/candidate/command").asString());
    assertEquals(10, json.at("/baseline/samples").size());
    assertTrue(json.at("/baseline/cpuMicrosPerPayment/authority").asDouble() > 0, run.out());
    assertTrue(processes.size() >= 4, "two generators and two authorities: " + processes);
    Await.until(() -> processes.stream().allMatch(DuetIT::hasEnded));
    assertFalse(Files.exists(Path.of(Files.readString(Path.of(baseline + ".tmp")))));
  }

  /** Paces the scans of /proc, which would otherwise take a core from the duet. */
  private static boolean endsSoon(CompletableFuture<CommandRun> pending) throws Exception {
    try {
      var _ = pending.get(100, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException stillRunning) {
      return false;
    }
  }

  /** Unlike {@link ProcessHandle#isAlive}, counts an orphan that nobody has reaped as ended. */
  private static boolean hasEnded(ProcessHandle process) {
    return process.info().command().isEmpty();
  }

  /** Returns the allowed cores of all threads of a side; empty while it is changing. */
  private static Set<String> affinities(Path launcher, Set<ProcessHandle> seen) {
    Set<String> lists = new HashSet<>();
    try {
      long pid = Long.parseLong(Files.readString(Path.of(launcher + ".pid")));
      for (ProcessHandle process :
          ProcessHandle.of(pid).stream()
              .flatMap(side -> Stream.concat(Stream.of(side), side.descendants()))
              .toList()) {
        seen.add(process);
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
          for (Path thread : threads.toList()) {
            String status = Files.readString(thread.resolve("status"));
            lists.add(status.replaceAll("(?s).*Cpus_allowed_list:\\s*(\\S+).*", "$1"));
          }
        }
      }
    } catch (IOException | NumberFormatException startingOrEnding) {
      return Set.of();
    }
    return Set.copyOf(lists);
  }

  @Test
  void reportsASideThatEndsAndStopsTheOther() throws Exception {
    Path waiting = launcher("waiting", "exec cat");
    Path broken = launcher("broken", "echo 'Unknown option: --new'; exit 2");
    CommandRun run = duet(waiting, broken, "--corpus=" + smallCorpus());
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains("the candidate ended"), run.err());
    assertTrue(run.err().contains("Unknown option: --new"), run.err());
    long pid = Long.parseLong(Files.readString(Path.of(waiting + ".pid")));
    assertTrue(ProcessHandle.of(pid).isEmpty());
  }

  @Test
  void reportsThatTheOrdersRanOut() throws Exception {
    Path exhausted =
        launcher("exhausted", "echo '" + AuthorityBench.CORPUS_EXHAUSTED + "'; exit 1");
    CommandRun run = duet(exhausted, launcher("waiting", "exec cat"), "--corpus=" + smallCorpus());
    assertEquals(1, run.exitCode(), run.err());
    assertTrue(run.err().contains(Duet.CORPUS_EXHAUSTED), run.err());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --baseline /nowhere/meshpay     | /nowhere/meshpay is not an executable file
          --duration 0                    | --duration must be above 0
          --baseline-options=--zipf=1     | --zipf defines the orders, which both sides share
          -- --rate 100                   | --rate cannot be used in a duet
          -- --warmup 5                   | --warmup is an option of the duet itself
          -- --threshold=p99<1s           | --threshold is an option of the duet itself
          --threshold=p99<1s              | this command measures ratio
          -- --acounts 5                  | --acounts is not an option of bench
          """)
  void rejectsInvalidOptionByName(String words, String message) {
    CommandRun run = CommandRun.of(("bench duet " + words).split(" "));
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains(message), run.err());
  }
}
