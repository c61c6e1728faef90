package io.meshpay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ExitCode;
import io.meshpay.testing.Seed;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
final class SimulateCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int call(String... arguments) {
    return new CommandLine(new SimulateCommand())
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  @Test
  void printsSummaryOfSingleRun() {
    assertEquals(ExitCode.DONE, call("--seed", "7", "--scenario", "calm"));
    String said = out.toString();
    assertTrue(said.startsWith("1 run from seed 7, 6 payments, "), said);
    assertTrue(said.strip().endsWith(": all invariants held"), said);
  }

  @Test
  void readsSizesFromScenarioFile(@TempDir Path folder) throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("few.toml"), "wallets = 2\npayments = 1\ntroubles = \"none\"\n");
    assertEquals(
        ExitCode.DONE,
        call("--scenario", file.toString(), "--seed=" + Seed.printed(), "--runs", "3", "--json"));
    JsonNode said = JsonMapper.shared().readTree(out.toString());
    assertEquals(3, said.path("runs").asInt());
    assertEquals(3 * 2, said.path("payments").asInt());
    assertEquals(0, said.path("brokenRuns").asInt());
  }

  @Test
  void countsChangesOfEpochsScenario() {
    assertEquals(
        ExitCode.DONE,
        call("--scenario", "epochs", "--faults", "none", "--seed", "7", "--runs", "2", "--json"));

    JsonNode said = JsonMapper.shared().readTree(out.toString());
    assertTrue(said.path("changes").asInt() >= 2, said.toString());
    assertTrue(said.has("carriedOrders") && said.has("thaws"), said.toString());
  }

  @Tag("system")
  @Test
  void tracePrintsOnlyMatchingLines() {
    assertEquals(ExitCode.DONE, call("--seed", "7", "--trace=wallet-1"));
    List<String> lines = out.toString().lines().toList();
    assertTrue(lines.size() > 2, lines.toString());
    assertTrue(lines.subList(0, lines.size() - 1).stream().allMatch(it -> it.contains("wallet-1")));
  }

  @Test
  void tracesTheReplicasOfACluster() {
    assertEquals(ExitCode.DONE, call("--scenario", "cluster", "--seed", "7", "--trace=shard-0/"));
    assertTrue(out.toString().lines().anyMatch(line -> line.endsWith(" leads")), out.toString());
  }

  @Test
  void rejectsFaultsOfAnotherScenario() {
    assertEquals(CommandLine.ExitCode.USAGE, call("--faults", "failover"));
    assertEquals(CommandLine.ExitCode.USAGE, call("--scenario", "cluster", "--faults", "clock"));
    String said = err.toString();
    assertTrue(said.contains("the fault failover requires --scenario cluster"), said);
    assertTrue(said.contains("the fault clock does not apply to a cluster"), said);
    assertEquals("", out.toString());
  }

  @Test
  void rejectsUnknownFault() {
    assertEquals(CommandLine.ExitCode.USAGE, call("--troubles", "loss,rain"));
    assertTrue(
        err.toString().contains("unknown fault rain; expected one of loss, "), err.toString());
    assertEquals("", out.toString());
  }
}
