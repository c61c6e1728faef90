package io.meshpay.raft;

import static io.meshpay.raft.TestMachine.SEGMENT_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery, purging and backpressure, in a group of one. */
@Tag("system")
final class RaftStorageTest {
  private static final int LARGE_BYTES = SEGMENT_BYTES * 3 / 4;
  private static final int PAGE_BYTES = 4096;

  @TempDir Path root;
  private TestMachine machine;

  @BeforeEach
  void startGroup() throws IOException {
    List<Peer> peers = TestMachine.peers(1);
    machine = new TestMachine(root, peers.getFirst(), peers, TestMachine.TLS);
    restart();
  }

  @AfterEach
  void close() throws IOException {
    machine.close();
  }

  private void restart() throws IOException {
    machine.replica.stop();
    machine.start();
    Await.until(machine.listener::isLeading);
  }

  @Test
  void theLogIsPurgedOnlyUpToTheStoredCheckpointAndNotWhileRetained() throws Exception {
    machine.commit(1, 6, LARGE_BYTES);
    awaitMaintenance();
    assertEquals(1, machine.files("log_0-").size());

    machine.checkpointIndex = machine.listener.entries().get(1).index();
    machine.awaitPurge();
    restart();
    assertEquals(List.of(3, 4, 5, 6), machine.listener.numbers());

    machine.replica.retainLog(600_000);
    List<Path> kept = machine.files("log_");
    machine.checkpointIndex = machine.listener.entries().get(2).index();
    awaitMaintenance();
    assertTrue(machine.files("log_").containsAll(kept));

    machine.replica.stop();
    machine.checkpointIndex = -1;
    assertRefused("older copy");
    assertTrue(machine.files("log_").containsAll(kept));
  }

  private void awaitMaintenance() {
    int saved = machine.checkpointsSaved.get();
    Await.until(() -> machine.checkpointsSaved.get() >= saved + 3);
  }

  @Test
  void aPartlyWrittenLastEntryIsDroppedButOtherDamageIsRefused() throws Exception {
    machine.commit(1, 1, 3 * PAGE_BYTES);
    byte[] markBefore = Files.readAllBytes(machine.groupFiles().mark());
    machine.commit(2, 2, 3 * PAGE_BYTES);
    machine.replica.stop();
    Path segment = machine.files("log_inprogress").getFirst();
    byte[] intact = Files.readAllBytes(segment);

    for (int offset : new int[] {PAGE_BYTES, 5 * PAGE_BYTES}) {
      byte[] damaged = intact.clone();
      damaged[offset] ^= 1;
      Files.write(segment, damaged);
      assertRefused("corrupted");
      assertArrayEquals(damaged, Files.readAllBytes(segment));
    }

    Files.write(segment, Arrays.copyOf(Arrays.copyOf(intact, 5 * PAGE_BYTES), SEGMENT_BYTES));
    assertRefused("has acknowledged entry");
    Files.write(machine.groupFiles().mark(), markBefore); // The write had not been completed.
    restart();
    machine.commit(3, 3, 8);
    assertEquals(List.of(1, 3), machine.listener.numbers());
  }

  @Test
  void aCopiedCheckpointSupersedesConflictingEntries() throws Exception {
    machine.commit(1, 1, 8);
    restart();
    machine.commit(2, 4, 8);
    machine.replica.stop();
    var second = EntryId.termIndex(machine.listener.entries().get(1).index());
    machine.checkpointIndex = EntryId.of(second.getTerm() - 1, second.getIndex());
    assertRefused("its checkpoint");
    machine.isCopied = true;
    restart();
    machine.commit(5, 5, 8);
    assertEquals(List.of(5), machine.listener.numbers());
  }

  @Test
  void everyFlippedBitAndEveryTruncationOfTheLogIsRefused() throws Exception {
    machine.commit(1, 1, 200);
    restart(); // It closes the first segment.
    machine.commit(2, 3, 200);
    machine.replica.stop();
    GroupFiles files = machine.groupFiles();
    List<Path> segments = machine.files("log_");
    assertEquals(2, segments.size());
    Random random = Seed.random();
    for (Path segment : segments) {
      byte[] intact = Files.readAllBytes(segment);
      for (int offset = 0; offset < intact.length; offset++) {
        byte[] flipped = intact.clone();
        flipped[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, offset))) {
          Files.write(segment, damaged);
          assertThrows(
              DamagedLogException.class,
              () -> files.check(machine.expectation()),
              segment + " at " + offset);
          assertArrayEquals(damaged, Files.readAllBytes(segment));
        }
      }
      Files.delete(segment);
      assertRefused("the Raft log in");
      Files.write(segment, intact);
    }
    restart();
    assertEquals(List.of(1, 2, 3), machine.listener.numbers());
  }

  @Test
  void damageBeforeTheCheckpointIsReportedAsDamage() throws Exception {
    machine.commit(1, 1, 200);
    restart();
    machine.commit(2, 2, 200);
    restart(); // The configuration and the checkpoint are now in later segments.
    machine.replica.stop();
    machine.checkpointIndex = machine.lastIndex();
    Path segment = machine.files("log_0-").getFirst();
    byte[] intact = Files.readAllBytes(segment);
    byte[] flipped = intact.clone();
    flipped[intact.length / 2] ^= 1;

    for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, intact.length / 2))) {
      Files.write(segment, damaged);
      assertThrows(DamagedLogException.class, machine::start);
      // Ratis cuts off a partial entry, which must not make the log acceptable.
      assertThrows(DamagedLogException.class, machine::start);
    }
    Files.write(segment, intact);
    restart();
  }

  @Test
  void aForgottenTermOrVoteIsRefused() throws Exception {
    machine.replica.stop();
    Path file = machine.groupFiles().metadata();
    String intact = Files.readString(file);
    for (String damaged :
        List.of(
            intact.replace("term=1", "term=0"),
            intact.replace("=m0", "=m1"),
            intact.replace("=m0", "="),
            intact.replace("term", "tern"),
            "")) {
      Files.writeString(file, damaged);
      assertRefused("raft-meta");
      assertEquals(damaged, Files.readString(file));
    }
    Files.delete(file);
    assertRefused("raft-meta");
  }

  @Test
  void aCopyOfTheConfigurationThatNamesOtherMembersIsRefused() throws Exception {
    machine.commit(1, 1, 8);
    machine.replica.stop();
    Path file = machine.groupFiles().configurationFile();
    String intact = Files.readString(file, ISO_8859_1);
    String damaged = intact.replace("m0", "m1");
    Files.writeString(file, damaged, ISO_8859_1);
    assertRefused("raft-meta.conf");
    assertEquals(damaged, Files.readString(file, ISO_8859_1));

    Files.writeString(file, intact, ISO_8859_1);
    restart();
    assertEquals(List.of(1), machine.listener.numbers());
  }

  @Test
  void theLogReplacesUnreadableCopiesOfTheConfiguration() throws Exception {
    machine.commit(1, 1, 8);
    machine.replica.stop();
    for (String name : List.of("raft-meta.conf", "raft-meta.bootstrap")) {
      Files.writeString(machine.groupFiles().current().resolve(name), "damaged");
    }
    restart();
    assertEquals(List.of(1), machine.listener.numbers());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostCopyOfTheConfigurationIsRestoredBeforeItsEntryCanBePurged(boolean isMissing)
      throws Exception {
    machine.commit(1, 1, 8);
    restart(); // Each leader appends the configuration again.
    machine.commit(2, 3, LARGE_BYTES);
    machine.replica.stop();
    machine.checkpointIndex = machine.lastIndex();
    GroupFiles files = machine.groupFiles();
    byte[] intact = Files.readAllBytes(files.configurationFile());
    if (isMissing) {
      Files.delete(files.configurationFile());
    } else {
      Files.writeString(files.configurationFile(), "damaged");
    }

    try (HighWaterMark mark = new HighWaterMark(files.mark())) {
      new LogRecovery(files, machine.expectation()).repair(mark);
    }
    assertArrayEquals(intact, Files.readAllBytes(files.configurationFile()));
  }

  @Test
  void aMissingCopyOfAPurgedConfigurationIsRefused() throws Exception {
    machine.commit(1, 6, LARGE_BYTES);
    machine.checkpointIndex = machine.listener.entries().get(1).index();
    machine.awaitPurge();
    machine.replica.stop();
    Files.delete(machine.groupFiles().configurationFile());

    assertRefused("raft-meta.conf is damaged or missing");
  }

  @Test
  void anUnreadableCopyOfAPurgedConfigurationIsRefused() throws Exception {
    machine.commit(1, 6, LARGE_BYTES);
    machine.checkpointIndex = machine.listener.entries().get(1).index();
    machine.awaitPurge();
    machine.replica.stop();
    Path file = machine.groupFiles().configurationFile();
    Files.writeString(file, "damaged");

    assertThrows(
        DamagedLogException.class, () -> machine.groupFiles().check(machine.expectation()));
    String message = assertThrows(DamagedLogException.class, machine::start).toString();
    assertTrue(message.contains("raft-meta.conf is damaged"), message);
    assertEquals("damaged", Files.readString(file));
  }

  @Test
  void withoutTheMarkTheCheckpointShowsALoss() throws Exception {
    machine.commit(1, 2, 8);
    machine.replica.stop();
    machine.checkpointIndex = machine.lastIndex();
    Files.delete(machine.groupFiles().mark());
    Path segment = machine.files("log_inprogress").getFirst();
    byte[] intact = Files.readAllBytes(segment);
    Files.write(segment, Arrays.copyOf(intact, intact.length - 1));
    assertRefused("its checkpoint");

    Files.write(segment, intact);
    machine.appliedAfterCheckpoint = 1;
    assertRefused("lacks 1 of the applied entries");

    machine.checkpointIndex = -1;
    machine.appliedAfterCheckpoint = 3;
    assertRefused("lacks 1 of the applied entries");
    machine.appliedAfterCheckpoint = 2;
    machine.groupFiles().check(machine.expectation());
  }

  @Test
  void aFounderThatLostItsLogIsRefused() throws Exception {
    machine.commit(1, 1, 8);
    machine.replica.stop();
    machine.checkpointIndex = machine.lastIndex();
    FileUtils.deleteFully(root.resolve(machine.peer.id()));

    assertRefused("is missing");
    assertFalse(Files.exists(root.resolve(machine.peer.id())));
  }

  @Test
  void deliveryWaitsForALaggingListenerAndDoesNotDelayAStop() throws Exception {
    CompletableFuture<Void> durable = new CompletableFuture<>();
    machine.listener.durableWhen(durable);
    int fitting = ListenerAdapter.BACKLOG_BYTES_MAX / ReplicatedLog.ENTRY_BYTES_MAX - 1;
    machine.commit(1, fitting, ReplicatedLog.ENTRY_BYTES_MAX);
    long commitIndex = machine.replica.status().commitIndex();
    machine.propose(fitting + 1, ReplicatedLog.ENTRY_BYTES_MAX);
    Await.until(() -> machine.replica.status().commitIndex() > commitIndex);
    awaitMaintenance();
    assertEquals(fitting, machine.listener.numbers().size());

    machine.replica.stop();
    assertEquals(fitting, machine.listener.numbers().size());
    assertFalse(machine.listener.isLeading());
    Await.until(() -> machine.failedProposals.get() == 1);
    restart();
    assertEquals(fitting + 1, machine.listener.numbers().size());
  }

  @Test
  void aFailedCheckpointEndsTheLeadership() throws Exception {
    machine.commit(1, 1, 8);
    machine.diskFull = true;
    assertEquals("disk full", machine.failure.get(60, SECONDS).getMessage());
    assertFalse(machine.listener.isLeading());
  }

  @Test
  void aPortInUseIsReported() {
    Peer sameAddress = new Peer("other", machine.peer.address());
    IOException refusal =
        assertThrows(
            IOException.class,
            () -> new TestMachine(root, sameAddress, List.of(sameAddress), TestMachine.TLS));
    assertTrue(
        String.valueOf(refusal.getMessage())
            .contains("cannot listen for Raft on " + sameAddress.address()));
  }

  private void assertRefused(String reason) {
    String message = String.valueOf(assertThrows(IOException.class, machine::start).getMessage());
    assertTrue(message.contains(reason), message);
    assertEquals(RaftStatus.STOPPED, machine.replica.status());
    assertEquals(List.of(), machine.listener.numbers());
  }
}
