package io.meshpay.system.cluster;

import static io.meshpay.system.cluster.RecordedVotes.assertNoSecondVote;
import static io.meshpay.system.cluster.RecordedVotes.awaitClusterStatus;
import static io.meshpay.system.cluster.RecordedVotes.epoch;
import static io.meshpay.system.cluster.RecordedVotes.key;
import static io.meshpay.system.cluster.RecordedVotes.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.ReleasedData;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.system.released.Facts;
import io.meshpay.system.released.JsonFields;
import io.meshpay.system.released.MetricNames;
import io.meshpay.system.released.ReleasedList;
import io.meshpay.testing.UnsignedBatches;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests that this build continues the clusters that releases wrote, guards their data, and keeps a
 * cluster's machine-readable output.
 */
@ResourceLock(ReleasedData.CLUSTER_PORTS)
final class ReleasedClusterIT {
  @TempDir Path folder;
  private final Facts outputs = new Facts();
  private TestSite cluster;

  @BeforeEach
  void unpack() throws Exception {
    cluster = TestSite.released(folder, RecordedVotes.ARCHIVE);
  }

  @AfterEach
  void stop() {
    cluster.tryStop(cluster.servers());
  }

  @ParameterizedTest
  @CsvSource({"0.0.3, V1_1", "1.0.0, V1_1", "1.1.0, V1_1", "1.2.0, V1_2", "1.3.0, V1_3"})
  void opensWholeAndDoesNotVoteTwice(String version, FormatLevel level) throws Exception {
    cluster = TestSite.released(folder.resolve(version), version + "/cluster.zip");
    for (int machine = 1; machine <= 3; machine++) {
      CommandRun check = cluster.machine(machine).run("authority check");
      assertEquals(ExitCode.DONE, check.exitCode(), check::toString);
    }
    cluster.launchMachines(2, 3); // Every commit needs the machine that was killed.
    cluster.awaitReady();
    assertAccountsAndVotes(cluster.machine(3));
    recordDegradedStatus();
    cluster.machine(3).expect(3, "cluster finalize");
    cluster.machine(3).expect(2, "authority finalize");
    cluster.launchMachines(1);
    var _ = awaitClusterStatus(cluster.machine(1), "Healthy");
    cluster.awaitReady();
    readStatusPages();
    assertLevel(level);
    finalizeUpgrade();
    assertLevel(FormatLevel.LATEST);
    useCommands();
    ReleasedList.CLUSTER.check("", outputs);
  }

  /** The killed machine has its votes only in its journal, and the third one was removed. */
  @Test
  void aClusterWithoutReplicasOpensWhole() throws Exception {
    cluster = TestSite.released(folder.resolve("1.3.0"), "1.3.0/unreplicated-cluster.zip");
    cluster.launchMachines(1, 2);
    cluster.awaitReady();
    assertAccountsAndVotes(cluster.machine(2));
    cluster.machine(3).launch().awaitStatus("state", AuthorityState.RETIRED);
  }

  private static void assertAccountsAndVotes(Server machine) throws IOException {
    for (int account = 1; account <= 6; account++) {
      AccountInfo info =
          machine
              .askUntil(
                  AccountInfoResponse.class, new AccountInfoRequest(1, key(account).publicKey()))
              .info();
      assertEquals(
          account == 1 ? 1_000_550 : 999_890,
          info.balances().getFirst().balance().longValueExact());
      assertEquals(2, info.nextSequenceNumber());
      if (account <= 4) {
        assertNoSecondVote(machine, account);
      } else {
        assertInstanceOf(TransferResponse.class, vote(machine, account, 1));
      }
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void growsOnlyOnceItsUpgradeIsFinalized() throws Exception {
    cluster = TestSite.released(folder.resolve("1.2.0"), "1.2.0/cluster.zip");
    cluster.launchMachines(1, 2, 3);
    Server first = cluster.machine(1);
    var _ = awaitClusterStatus(first, "Healthy");
    Object[] add = {"--hosts=127.0.0.4:" + TestSite.freePort(), "--dir", folder};
    CommandRun refused = first.run("cluster add", add);
    assertNotEquals(ExitCode.DONE, refused.exitCode());
    assertTrue(refused.err().contains("run `meshpay cluster finalize`"), refused::toString);
    assertFalse(Files.exists(folder.resolve("machine-4")));

    finalizeUpgrade();
    first.expect(ExitCode.DONE, "cluster add", add);
    assertTrue(first.run("cluster add", add).err().contains("machine-4 is already prepared"));
    Server added = cluster.add(folder.resolve("machine-4/authority.toml"));
    added.launch().awaitStatus("state", AuthorityState.STANDBY);
    Path change = folder.resolve("change");
    Commands.json(
        0, "committee change plan", "--committee", first.file("committee.json"), "--dir", change);
    assertTrue(added.run("cluster status").err().contains("machine-4 is STANDBY"));
    CommandRun without =
        first.run("committee change approve", "--plan", change.resolve("plan.json"), "--dry-run");
    assertTrue(without.err().contains("machine-4 is prepared, and retires"), without::toString);
    first.approve(change, "--add-machines=machine-4");
    Commands.json(0, "committee change apply", "--dir", change, "--yes");

    added.awaitReady();
    assertEquals(4, added.json(0, "cluster status", "--wait=60").path("machines").size());
    AccountInfo info =
        added
            .askUntil(AccountInfoResponse.class, new AccountInfoRequest(1, key(6).publicKey()))
            .info();
    // The change executes the four pending orders of 0.07, because their votes are a quorum.
    assertEquals(999_890 + 4 * 7, info.balances().getFirst().balance().longValueExact());
    assertEquals(2, info.nextSequenceNumber());
  }

  private void finalizeUpgrade() throws Exception {
    for (int repeat = 0; repeat < 2; repeat++) {
      record(
          "cluster finalize",
          0,
          Poll.until(
              () -> cluster.machine(2).run("cluster finalize --json"), run -> run.exitCode() != 3));
    }
  }

  /** Below level 2, a cluster declines all batches, and does not name its shard count. */
  private void assertLevel(FormatLevel level) throws Exception {
    for (int machine = 1; machine <= 3; machine++) {
      assertEquals(level, new FormatLevelFile(cluster.machine(machine).file("data")).read());
      assertEquals(
          level.isFinalized(), cluster.machine(machine).status().path("finalized").asBoolean());
      ShardMapResponse map =
          cluster.machine(machine).askUntil(ShardMapResponse.class, new ShardMapRequest(1));
      assertEquals(
          level.allows(FormatLevel.V1_2) ? map.leaders().size() : 0, refusalOfMixedBatch(machine));
    }
  }

  /** Sends a full batch as a client of 1.1.0 does, and returns the detail of its UNSUPPORTED. */
  private long refusalOfMixedBatch(int machine) throws Exception {
    byte[] batch =
        UnsignedBatches.transfers(1, IntStream.range(0, BatchShape.ORDERS_MAX).toArray());
    Endpoint endpoint = cluster.machine(machine).endpoint();
    try (Socket socket = new Socket(endpoint.host(), endpoint.port())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(new FieldWriter().bytes(batch).toBytes());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      byte[] response = in.readNBytes(Integer.reverseBytes(in.readInt()));
      ErrorMessage error =
          assertInstanceOf(
              ErrorMessage.class, MessageCodec.decode(Buffers.of(response), 0, response.length));
      assertEquals(ErrorCode.UNSUPPORTED, error.code());
      return error.detail();
    }
  }

  /** Repeats the command, because a shard is unavailable during an election. */
  private void recordDegradedStatus() throws Exception {
    record(
        "cluster status (degraded)",
        1,
        Poll.until(
            () -> cluster.machine(3).run("cluster status --json"), run -> run.exitCode() == 1));
  }

  /** Reads every machine, because leaders and followers report different things. */
  private void readStatusPages() throws Exception {
    for (int machine = 1; machine <= 3; machine++) {
      for (String path : List.of("/health", "/ready", "/status", "/status?shard=1", "/metrics")) {
        Response page = cluster.machine(machine).get(path);
        outputs.add("GET " + path, "" + page.status());
        if (path.equals("/metrics")) {
          MetricNames.add(page.body(), outputs);
        } else {
          ObjectNode json = (ObjectNode) page.json();
          json.remove("newestEquivocators"); // Depends on which machine led the second votes.
          JsonFields.add(path, json, outputs);
        }
      }
    }
  }

  private void useCommands() throws Exception {
    record("cluster status", 0, cluster.machine(1).run("cluster status", "--wait", "60", "--json"));
    // The command is refused if an election has just replaced the leader that it found.
    record(
        "cluster handover",
        0,
        Poll.until(
            () -> cluster.machine(1).run("cluster handover", "--shard", "1", "--json"),
            run -> run.exitCode() == 0));
    cluster.machine(1).tryStop();
    Files.move(cluster.machine(1).file("data"), folder.resolve("lost"));
    cluster.awaitReady();
    record("cluster replace", 0, cluster.machine(1).replaceMachine("--json"));
    assertEquals(FormatLevel.LATEST, new FormatLevelFile(cluster.machine(1).file("data")).read());

    Path fresh = folder.resolve("fresh");
    CommandRun.runJson(0, "committee", "create", "--dir", fresh.toString(), "--authorities", "1");
    String config = fresh.resolve("authority-1/authority.toml").toString();
    record("cluster create", 0, CommandRun.of("cluster", "create", "--config", config, "--json"));
    assertEquals(
        FormatLevel.LATEST,
        new FormatLevelFile(fresh.resolve("authority-1-cluster/machine-3/data")).read());
  }

  private void record(String subject, int exitCode, CommandRun run) {
    assertEquals(exitCode, run.exitCode(), run::toString);
    JsonFields.add(subject, JsonMapper.shared().readTree(run.out()), outputs);
  }

  /** Release 0.0.3 left no high-water mark, so only the checkpoint and the journal can tell. */
  @Test
  void aLogThatLostItsEndIsRefused() throws Exception {
    for (Path file : FileTrees.walk(epoch(cluster.machine(3)).resolve("raft"))) {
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
    Path file = cluster.machine(1).file("cluster.toml");
    String intact = Files.readString(file);
    for (String port : List.of(":15312", ":15322")) {
      Files.writeString(file, intact.replace(port, ":15342"));
      assertRefused(1, "if you have edited them, put them back");
      assertThrows(OperatorException.class, () -> cluster.launchMachines(1));
    }
    Files.writeString(file, intact);
    assertEquals(ExitCode.DONE, cluster.machine(1).run("authority check").exitCode());
  }

  /** Such a machine would look like one that has never run, whose vote counts in an election. */
  @Test
  void aMachineWhoseReplicasWereWipedIsRefused() throws Exception {
    for (String name : List.of("raft", "shards", "started")) {
      FileTrees.delete(epoch(cluster.machine(3)).resolve(name));
    }
    assertRefused(3, "its data is missing");
    assertThrows(OperatorException.class, () -> cluster.launchMachines(3));
  }

  private void assertRefused(int machine, String reason) {
    CommandRun check = cluster.machine(machine).run("authority check");
    assertNotEquals(ExitCode.DONE, check.exitCode());
    assertTrue(
        check.out().contains(reason) && check.out().contains("cluster replace"), check::toString);
  }
}
