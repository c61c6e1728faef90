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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests that this build continues the cluster of release 7f9eca79, and guards its data. */
@ResourceLock(RecordedCluster.PORTS)
final class ReleasedClusterIT {
  @TempDir Path folder;
  private RecordedCluster cluster;

  @BeforeEach
  void unpack() throws IOException {
    cluster = new RecordedCluster(folder);
  }

  @AfterEach
  void stop() throws InterruptedException {
    cluster.stopAll();
  }

  @Test
  void opensWholeAndDoesNotVoteTwice() throws Exception {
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
    cluster.start(1);
    var _ = cluster.awaitStatus(1, "Healthy");
  }

  /** That release left no high-water mark, so only the checkpoint and the journal can tell. */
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
