package io.meshpay.system.cluster;

import static io.meshpay.system.cluster.RecordedVotes.assertNoSecondVote;
import static io.meshpay.system.cluster.RecordedVotes.awaitClusterStatus;
import static io.meshpay.system.cluster.RecordedVotes.epoch;
import static io.meshpay.system.cluster.RecordedVotes.replace;
import static io.meshpay.system.cluster.RecordedVotes.vote;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.ReleasedData;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Flips a bit in, truncates and deletes each file in a machine's data. That machine alone has the
 * latest votes: machine 1 has them too but stays down, and machine 2 was down when they were cast.
 * So if it takes part after it has lost one, the member votes twice.
 */
@ResourceLock(ReleasedData.CLUSTER_PORTS)
final class ClusterDamageIT {
  private static final List<Integer> MACHINES = List.of(2, 3);
  private static final String RAFT_GROUP_OF_SHARD_1 = "raft/07c30c96-c44c-38ce-9aeb-7f6f7c778894";

  /** Ratis starts a segment with "RaftLog1" (SegmentedRaftLogFormat). */
  private static final int SEGMENT_HEADER_BYTES = 8;

  private enum Damage {
    FLIP,
    TRUNCATE,
    DELETE
  }

  private final Random random = Seed.random();
  @TempDir Path folder;
  private TestSite cluster;

  @BeforeEach
  void unpack() throws Exception {
    cluster = TestSite.released(folder, RecordedVotes.ARCHIVE);
  }

  @AfterEach
  void stop() {
    cluster.tryStop(cluster.servers());
  }

  /**
   * Returns the files of machine 3, whose shard 0 is as after a power cut and shard 1 as after a
   * clean stop. The records that only check other files come last.
   */
  private List<Path> voteAndCutThePower() throws Exception {
    cluster.launchMachines(1, 3);
    cluster.awaitReady();
    Path checkpoint = shard(0).resolve("checkpoint");
    byte[] earlier = Files.readAllBytes(checkpoint);
    assertInstanceOf(TransferResponse.class, vote(cluster.machine(3), 5, 1));
    assertInstanceOf(TransferResponse.class, vote(cluster.machine(3), 6, 1));
    cluster.tryStop(cluster.servers());
    Files.write(checkpoint, earlier);
    Files.delete(shard(0).resolve("clean-stop.toml"));
    for (int machine : MACHINES) {
      FileTrees.copy(cluster.machine(machine).file(""), saved(machine));
    }
    return FileTrees.walk(cluster.machine(3).file("data")).stream()
        .filter(Files::isRegularFile)
        .sorted(
            Comparator.comparing(file -> file.toString().matches(".*(/raft-marks/.*|/checksums)")))
        .toList();
  }

  private Path shard(int shard) {
    return epoch(cluster.machine(3)).resolve("shards/" + shard);
  }

  private Path saved(int machine) {
    return folder.resolve("saved-" + machine);
  }

  /**
   * Every damage that {@code authority check} accepts stays, and the cluster runs with them all.
   */
  @Test
  void damageIsRefusedByTheCheckOrHarmless() throws Exception {
    List<String> accepted = new ArrayList<>();
    List<Path> files = voteAndCutThePower();
    for (Path file : files) {
      byte[] intact = Files.readAllBytes(file);
      String what = apply(Damage.values()[random.nextInt(Damage.values().length)], file);
      CommandRun check = cluster.machine(3).run("authority check");
      if (check.exitCode() != ExitCode.DONE || check.out().contains("cluster replace")) {
        assertClear(what, check.out());
        Files.write(file, intact);
      } else if (check.out().contains("will fetch it") || file.endsWith("runs")) {
        Files.write(file, intact); // It would hide the other damage from the check or the run.
      } else {
        accepted.add(what);
      }
    }
    assertTrue(!accepted.isEmpty() && accepted.size() < files.size());
    assertRefusedOrNoSecondVote(accepted.toString());

    refusesALogWithoutItsEndUntilTheMachineIsReplaced(files);
  }

  /**
   * Machine 3 is the only possible leader, and its log then starts where that of machine 2 ends.
   */
  @Test
  void aLogWithoutItsClosedSegmentsServesTheOtherMachine() throws Exception {
    List<Path> segments =
        voteAndCutThePower().stream()
            .filter(
                file -> file.startsWith(epoch(cluster.machine(3)).resolve(RAFT_GROUP_OF_SHARD_1)))
            .filter(file -> file.toFile().getName().matches("log_\\d+-\\d+"))
            .toList();
    assertFalse(segments.isEmpty());
    for (Path segment : segments) {
      Files.delete(segment);
    }

    assertNull(start());
    assertNoSecondVote(cluster.machine(2), 5);
    assertNoSecondVote(cluster.machine(2), 6);
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void eachDamageIsRefusedByTheMachineOrHarmless() throws Exception {
    for (Path file : voteAndCutThePower()) {
      for (Damage damage : Damage.values()) {
        assertRefusedOrNoSecondVote(apply(damage, file));
      }
    }
  }

  private void refusesALogWithoutItsEndUntilTheMachineIsReplaced(List<Path> files)
      throws Exception {
    for (Path file : files) {
      if (file.startsWith(epoch(cluster.machine(3)))
          && file.toFile().getName().startsWith("log_inprogress")) {
        // Losing only the last entry is harmless if the machine stopped before acknowledging it.
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), SEGMENT_HEADER_BYTES));
      }
    }
    cluster.launchMachines(2, 3);
    CommandRun status = awaitClusterStatus(cluster.machine(2), "its Raft log is damaged");
    assertTrue(status.out().contains("run `meshpay cluster replace`"), status::toString);
    assertEquals(ExitCode.NO_QUORUM, status.exitCode());

    cluster.machine(3).tryStop();
    cluster.launchMachines(1);
    cluster.awaitReady();
    replace(cluster.machine(3));
    var _ = awaitClusterStatus(cluster.machine(3), "Healthy");
    assertNoSecondVote(cluster.machine(3), 5);
  }

  /** Damages the part of a file that is in use, and describes what it did. */
  private String apply(Damage damage, Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 1 && bytes[used - 1] == 0) {
      used--;
    }
    int offset = random.nextInt(Math.max(1, used));
    int bit = random.nextInt(Byte.SIZE);
    if (damage == Damage.DELETE) {
      Files.delete(file);
    } else if (damage == Damage.TRUNCATE) {
      Files.write(file, Arrays.copyOf(bytes, offset));
    } else if (used > 0) {
      bytes[offset] ^= (byte) (1 << bit);
      Files.write(file, bytes);
    }
    return "%s %s at byte %d, bit %d"
        .formatted(damage, cluster.machine(3).file("data").relativize(file), offset, bit);
  }

  /** Runs machines 2 and 3, and then puts their intact data back. */
  private void assertRefusedOrNoSecondVote(String what) throws Exception {
    String refusal = start();
    if (refusal != null) {
      assertClear(what, refusal);
    } else {
      for (int payer = 1; payer <= 6; payer++) {
        assertNoSecondVote(cluster.machine(2), payer);
      }
    }
    System.out.println(what + ": " + (refusal == null ? "harmless" : refusal));
    cluster.tryStop(cluster.servers());
    for (int machine : MACHINES) {
      FileTrees.copy(saved(machine), cluster.machine(machine).file(""));
    }
  }

  /** Returns why machine 3 does not take part, or null once it votes. */
  private @Nullable String start() throws Exception {
    try {
      cluster.launchMachines(3);
    } catch (OperatorException refusal) {
      return refusal.getMessage();
    }
    cluster.launchMachines(2);
    Authority machine = cluster.machine(3).embedded();
    Poll.until(
        machine::state,
        state ->
            machine.terminated().isDone()
                || List.of(AuthorityState.VOTING, AuthorityState.READ_ONLY).contains(state));
    if (machine.terminated().isDone()) {
      return cluster.machine(3).awaitFailure().toString();
    }
    return machine.state() == AuthorityState.VOTING
        ? null
        : cluster.machine(2).run("cluster status").out();
  }

  private static void assertClear(String what, String refusal) {
    assertTrue(
        refusal.contains("cluster replace") && !refusal.contains("backup"), what + ": " + refusal);
  }
}
