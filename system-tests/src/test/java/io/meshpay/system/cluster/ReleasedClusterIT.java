package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.system.released.Facts;
import io.meshpay.system.released.JsonFields;
import io.meshpay.system.released.MetricNames;
import io.meshpay.system.released.ReleasedList;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests that this build continues the clusters that releases wrote, guards their data, and keeps a
 * cluster's machine-readable output.
 */
@ResourceLock(RecordedCluster.PORTS)
final class ReleasedClusterIT {
  @TempDir Path folder;
  private final Facts outputs = new Facts();
  private RecordedCluster cluster;

  @BeforeEach
  void unpack() throws IOException {
    cluster = new RecordedCluster(folder);
  }

  @AfterEach
  void stop() throws InterruptedException {
    cluster.stopAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"7f9eca79", "47f45ad7"})
  void opensWholeAndDoesNotVoteTwice(String version) throws Exception {
    cluster = new RecordedCluster(version, folder.resolve(version));
    for (int machine = 1; machine <= 3; machine++) {
      CommandRun check = cluster.run(machine, "authority", "check");
      assertEquals(ExitCode.DONE, check.exitCode(), check::toString);
    }
    cluster.start(2, 3); // Every commit needs the machine that was killed.
    cluster.awaitVoting();
    for (int account = 1; account <= 6; account++) {
      AccountInfo info = cluster.account(3, account);
      assertEquals(
          account == 1 ? 1_000_550 : 999_890,
          info.balances().getFirst().balance().longValueExact());
      assertEquals(2, info.nextSequenceNumber());
      if (account <= 4) {
        cluster.assertNoSecondVote(3, account);
      } else {
        assertInstanceOf(TransferResponse.class, cluster.vote(3, account, 1));
      }
    }
    recordDegradedStatus();
    cluster.start(1);
    var _ = cluster.awaitStatus(1, "Healthy");
    cluster.awaitVoting();
    readStatusPages();
    useCommands();
    ReleasedList.CLUSTER.check("", outputs);
  }

  /** Repeats the command, because a shard is unavailable during an election. */
  private void recordDegradedStatus() throws Exception {
    List<CommandRun> runs = new ArrayList<>();
    EmbeddedCluster.await(
        () ->
            runs.add(cluster.run(3, "cluster", "status", "--json"))
                && runs.getLast().exitCode() == 1,
        () -> runs.getLast().toString());
    record("cluster status (degraded)", 1, runs.getLast());
  }

  /** Reads every machine, because leaders and followers report different things. */
  private void readStatusPages() throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (int machine = 1; machine <= 3; machine++) {
        for (String path : List.of("/health", "/ready", "/status", "/status?shard=1", "/metrics")) {
          URI uri = URI.create("http://127.0.0.1:" + cluster.machine(machine).httpPort() + path);
          HttpResponse<String> page =
              http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
          outputs.add("GET " + path, "" + page.statusCode());
          if (path.equals("/metrics")) {
            MetricNames.add(page.body(), outputs);
          } else {
            ObjectNode json = (ObjectNode) JsonMapper.shared().readTree(page.body());
            json.remove("newestEquivocators"); // Depends on which machine led the second votes.
            JsonFields.add(path, json, outputs);
          }
        }
      }
    }
  }

  private void useCommands() throws Exception {
    record("cluster status", 0, cluster.run(1, "cluster", "status", "--wait", "60", "--json"));
    record("cluster handover", 0, cluster.run(1, "cluster", "handover", "--shard", "1", "--json"));
    cluster.stop(1);
    Files.move(cluster.data(1), folder.resolve("lost"));
    cluster.awaitVoting();
    record("cluster replace", 0, cluster.run(1, "cluster", "replace", "--json"));

    Path fresh = folder.resolve("fresh");
    CommandRun.runJson(0, "committee", "create", "--dir", fresh.toString(), "--authorities", "1");
    String config = fresh.resolve("authority-1/authority.toml").toString();
    record("cluster create", 0, CommandRun.of("cluster", "create", "--config", config, "--json"));
  }

  private void record(String subject, int exitCode, CommandRun run) {
    assertEquals(exitCode, run.exitCode(), run::toString);
    JsonFields.add(subject, JsonMapper.shared().readTree(run.out()), outputs);
  }

  /** Release 7f9eca79 left no high-water mark, so only the checkpoint and the journal can tell. */
  @Test
  void aLogThatLostItsEndIsRefused() throws Exception {
    for (Path file : RecordedCluster.walk(cluster.epoch(3).resolve("raft"))) {
      if (file.toFile().getName().startsWith("log_inprogress")) {
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(intact, intact.length * 3 / 4));
        assertRefused(3, "the Raft log in");
        Files.write(file, intact);
      }
    }
  }

  @Test
  void editedRaftAddressesAreRefused() throws Exception {
    Path file = cluster.home(1).resolve("cluster.toml");
    String intact = Files.readString(file);
    for (String port : List.of(":15312", ":15322")) {
      Files.writeString(file, intact.replace(port, ":15342"));
      assertRefused(1, "if you have edited them, put them back");
      assertThrows(OperatorException.class, () -> cluster.start(1));
    }
    Files.writeString(file, intact);
    assertEquals(ExitCode.DONE, cluster.run(1, "authority", "check").exitCode());
  }

  /** Such a machine would look like one that has never run, whose vote counts in an election. */
  @Test
  void aMachineWhoseReplicasWereWipedIsRefused() throws Exception {
    for (String name : List.of("raft", "shards", "started")) {
      RecordedCluster.delete(cluster.epoch(3).resolve(name));
    }
    assertRefused(3, "its data is missing");
    assertThrows(OperatorException.class, () -> cluster.start(3));
  }

  private void assertRefused(int machine, String reason) {
    CommandRun check = cluster.run(machine, "authority", "check");
    assertNotEquals(ExitCode.DONE, check.exitCode());
    assertTrue(
        check.out().contains(reason) && check.out().contains("cluster replace"), check::toString);
  }
}
