package io.meshpay.core.lifecycle;

import static io.meshpay.core.lifecycle.LifecycleFixture.DATA;
import static io.meshpay.core.lifecycle.LifecycleFixture.JOURNAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.core.lifecycle.Lifecycle.Mode;
import io.meshpay.core.lifecycle.Lifecycle.Phase;
import io.meshpay.core.lifecycle.Lifecycle.Start;
import io.meshpay.core.lifecycle.LifecycleFixture.Run;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that recovery keeps every durable vote, and refuses a journal that has lost one. */
final class StateLoaderTest {
  private static final Path MARKS = DATA.resolve("unreplicated/0");

  private final LifecycleFixture machine = new LifecycleFixture();

  private long verify() throws IOException {
    Run run = machine.runTo(Phase.INSPECTING);
    run.lifecycle.checkForRollback(run.host);
    return run.lifecycle.verify(run.host);
  }

  @Test
  void reusesAccountMapOnlyAfterCleanStop() throws IOException {
    machine.runAndStop(1);
    byte[] cleanStop = machine.disk.read(DATA.resolve("clean-stop.toml"));

    Run run = machine.runTo(Phase.RUNNING);
    assertEquals(List.of("reuse", "loaded"), run.host.calls);
    assertFalse(machine.has("clean-stop.toml"));
    run.vote();
    machine.disk.crash();
    assertEquals(List.of("rebuild", "loaded"), machine.runTo(Phase.RECOVERED).host.calls);

    machine.disk.crash();
    machine.disk.replace(DATA.resolve("clean-stop.toml"), cleanStop);
    Run afterStaleMarker = machine.runTo(Phase.RECOVERED);
    assertEquals(List.of("rebuild", "loaded"), afterStaleMarker.host.calls);
    assertEquals(2, afterStaleMarker.state().ledger().journalPosition());
  }

  @Test
  void verificationChangesNothing() throws IOException {
    var _ = machine.runTo(Phase.OPEN);
    machine.disk.kill();
    assertEquals(0, verify());
    machine.runAndStop(2);
    Map<Path, ByteBuffer> before = machine.disk.contents();
    assertEquals(2, verify());
    assertEquals(before, machine.disk.contents());
  }

  @Test
  void firstStartSnapshotsGenesisAndDiscardsLeftovers() throws IOException {
    var _ = machine.runTo(Phase.RECOVERED);
    machine.disk.crash();
    machine.disk.replace(JOURNAL.resolve("leftover"), "half a file");
    Run run = machine.runTo(Phase.RECOVERED);
    assertFalse(machine.disk.exists(JOURNAL.resolve("leftover")));
    assertEquals(List.of(0L), run.state().rebuild().snapshots().positions());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesVotesInDirectoryThatIsMarkedAsNew(boolean wasClean) throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    run.vote();
    run.stop(!wasClean);
    run.lifecycle.close();
    machine.disk.replace(DATA.resolve("new"), "copied");
    machine.assertStartRefused("contains votes, but also the file \"new\"");
  }

  @Test
  void readerRefusesNewDirectory() throws IOException {
    Run run = machine.new Run(Mode.READ_ONLY, Start.NORMAL).advanceTo(Phase.OPEN);
    var _ = machine.assertRefused(() -> run.advanceTo(Phase.CHECKED), "nothing to read");
  }

  @Test
  void refusesUsedDirectoryWithoutJournal() throws IOException {
    SimulatedDiskTree empty = machine.backup();
    machine.runAndStop(1);
    machine.disk.restore(empty, JOURNAL);
    machine.assertStartRefused("its journal is missing");
  }

  /** The clean-stop marker or the durable mark shows how far the journal had come. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusesJournalThatHasLostItsLastVote(boolean wasClean) throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    run.vote();
    SimulatedDiskTree shorter = machine.backup();
    run.vote();
    run.stop(!wasClean);
    machine.disk.kill();
    machine.disk.restore(shorter, JOURNAL);

    String backup = wasClean ? "that reaches position 2" : "taken after the last vote";
    var _ = machine.assertRefused(this::verify, backup + ". If there is none, see");
    machine.assertStartRefused(backup + ". If there is none, see");
  }

  /** The power fails at each write or fsync of the mark, during a start and three votes. */
  @Test
  void markCoversEveryAcknowledgedVoteAfterAPowerFailure() throws IOException {
    for (int round = 0; round < 400; round++) {
      LifecycleFixture each = new LifecycleFixture(machine.random.split());
      each.runTo(Phase.RUNNING).vote();
      each.disk.kill();
      each.disk.disk(DATA).failAfter(round % 40);
      long acknowledged = 1;
      @Nullable Journal journal = null;
      try {
        Run run = each.runTo(Phase.RUNNING);
        journal = run.state().journal();
        for (; acknowledged < 4; acknowledged++) {
          run.vote();
        }
      } catch (IOException | UncheckedIOException | JournalFailedException failure) {
        assertTrue(String.valueOf(failure.getMessage()).contains("simulated"), failure::toString);
      }
      if (journal != null) {
        assertEquals(acknowledged, journal.durablePosition());
      }
      each.disk.crash();

      assertTrue(DurableMark.read(each.disk.disk(DATA)) >= acknowledged);
      assertTrue(each.runTo(Phase.RECOVERED).state().ledger().journalPosition() >= acknowledged);
    }
  }

  @Test
  void markThatCannotBeWrittenPreventsTheStart() throws IOException {
    machine.runAndStop(1);
    machine.disk.disk(DATA).delete(DurableMark.FILE);
    machine.disk.disk(DATA).fill();

    IOException failure = assertThrows(IOException.class, () -> machine.runTo(Phase.RECOVERED));

    assertTrue(String.valueOf(failure.getMessage()).contains("durable, without which"));
    machine.disk.kill();
    assertEquals(1, machine.runTo(Phase.RUNNING).state().ledger().journalPosition());
  }

  @Test
  void markKeepsItsSpaceAfterACleanStop() throws IOException {
    machine.runAndStop(1);

    assertEquals(1, DurableMark.read(machine.disk.disk(DATA)));
  }

  @Test
  void shardWithoutReplicasCreatesTheDirectoryOfItsMark() throws IOException {
    shardWithoutReplicas().recover();

    assertTrue(machine.disk.exists(MARKS));
    assertTrue(machine.disk.exists(MARKS.resolve(DurableMark.FILE)));
  }

  @Test
  void shardWithoutReplicasDoesNotStartWithoutItsMark() throws IOException {
    Run run = shardWithoutReplicas();
    machine.disk.disk(MARKS).fill();

    IOException failure = assertThrows(IOException.class, run::recover);

    assertTrue(String.valueOf(failure.getMessage()).contains("durable, without which"));
  }

  private Run shardWithoutReplicas() throws IOException {
    Run run = machine.new Run(Mode.CLUSTER, Start.NORMAL);
    var _ = run.lifecycle.open(run.host::lock);
    run.lifecycle.checkForRollback(false, DATA);
    run.lifecycle.attach(run);
    run.host.keepMarkIn(MARKS);
    return run;
  }
}
