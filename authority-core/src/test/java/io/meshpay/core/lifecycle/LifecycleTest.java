package io.meshpay.core.lifecycle;

import static io.meshpay.core.lifecycle.LifecycleFixture.COMMITTEE;
import static io.meshpay.core.lifecycle.LifecycleFixture.DATA;
import static io.meshpay.core.lifecycle.LifecycleFixture.MARKER;
import static io.meshpay.core.lifecycle.LifecycleFixture.NEXT;
import static io.meshpay.core.lifecycle.LifecycleFixture.OPENING;
import static io.meshpay.core.lifecycle.LifecycleFixture.STATE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.core.lifecycle.Lifecycle.Mode;
import io.meshpay.core.lifecycle.Lifecycle.Phase;
import io.meshpay.core.lifecycle.Lifecycle.Start;
import io.meshpay.core.lifecycle.LifecycleFixture.Run;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The transitions of a single machine's lifecycle, and those that it refuses. */
final class LifecycleTest {
  private final LifecycleFixture machine = new LifecycleFixture();

  @Test
  void votesOnlyBetweenBeginAndStop() throws IOException {
    Run run = machine.runTo(Phase.NEW);
    assertTrue(run.lifecycle.isFirstStart());
    for (Phase phase :
        List.of(
            Phase.OPEN,
            Phase.CHECKED,
            Phase.RECOVERED,
            Phase.RUNNING,
            Phase.STOPPED,
            Phase.CLOSED)) {
      assertEquals(phase == Phase.RUNNING, run.advanceTo(phase).lifecycle.mayVote(), phase::name);
      assertEquals(phase != Phase.CLOSED, machine.disk.isLocked(MARKER), phase::name);
      assertEquals(phase.compareTo(Phase.RUNNING) < 0, machine.has("new"), phase::name);
    }
    assertEquals(List.of("enable"), run.calls);
    assertEquals(List.of("rebuild", "loaded", "force"), run.host.calls);
    assertFalse(run.lifecycle.isReadOnly());
    assertFalse(machine.runTo(Phase.NEW).lifecycle.isFirstStart());
  }

  private record Transition(Executable call, List<Phase> from) {
    Transition(Executable call, Phase... from) {
      this(call, List.of(from));
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusesEveryCallOfAnotherPhase(Phase phase) throws IOException {
    Run earlier = machine.runTo(Phase.CLOSED);
    Run run = machine.runTo(phase);
    Lifecycle life = run.lifecycle;
    Phase[] serving = {Phase.RECOVERED, Phase.RUNNING};
    for (Transition each :
        List.of(
            new Transition(() -> life.open(run.host::lock), Phase.NEW),
            new Transition(life::inspect, Phase.NEW),
            new Transition(() -> life.checkForRollback(run.host), Phase.OPEN, Phase.INSPECTING),
            new Transition(() -> life.checkForRollback(true, DATA)),
            new Transition(() -> life.verify(run.host), Phase.INSPECTING),
            new Transition(run::recover, Phase.CHECKED),
            new Transition(() -> life.attach(run), Phase.RECOVERED),
            new Transition(life::beginVoting),
            new Transition(life::renewDataId, serving),
            new Transition(() -> life.onChangeStep(MemberPhase.STOPPED), serving),
            new Transition(() -> life.endEpoch(true), serving),
            new Transition(() -> life.switchEpoch(NEXT, OPENING, STATE)),
            new Transition(() -> life.retire(NEXT)),
            new Transition(() -> life.stop(run.host, earlier.state(), false), serving))) {
      if (!each.from().contains(phase)) {
        run.assertIllegal(each.call());
      }
    }
    life.close();
    assertFalse(life.mayVote());
    assertFalse(machine.disk.isLocked(MARKER));
  }

  @Test
  void needsVoterToBeginOrRevoke() throws IOException {
    Run run = machine.runTo(Phase.CHECKED);
    run.recover();
    run.lifecycle.onPeersHeard();
    run.assertIllegal(run.lifecycle::beginVoting);
    run.assertIllegal(() -> run.lifecycle.revoke("evidence"));
    run.lifecycle.halt();
    assertEquals(List.of(), run.calls);
  }

  @ParameterizedTest
  @EnumSource
  void waitsForPeersUnlessTheKeyHasNoVotesToLose(Start start) throws IOException {
    Run run = machine.new Run(Mode.SINGLE, start).advanceTo(Phase.RECOVERED);
    assertEquals(start == Start.NORMAL, run.lifecycle.awaitsPeers());
    if (start == Start.NORMAL) {
      run.lifecycle.onPeersHeard();
      assertFalse(run.lifecycle.awaitsPeers());
    }
    assertFalse(run.calls.contains("enable"));

    assertTrue(run.lifecycle.beginVoting());
    assertEquals(start != Start.SUPERSEDED, run.lifecycle.mayVote());
    assertEquals(
        start == Start.SUPERSEDED ? List.of("stop epoch", "enable") : List.of("enable"), run.calls);
  }

  @Test
  void enablesVotingOnlyAfterItsLastWrite() throws IOException {
    Run run = machine.runTo(Phase.RECOVERED);
    machine.disk.beforeStep(() -> assertEquals(List.of(), run.calls));
    assertTrue(run.advanceTo(Phase.RUNNING).lifecycle.mayVote());
    assertTrue(machine.text(MARKER).endsWith(" " + machine.text(DATA.resolve("ids"))));
  }

  @Test
  void refusesSecondProcessWithTheKey() throws IOException {
    Run first = machine.runTo(Phase.RUNNING);
    for (Phase phase : List.of(Phase.OPEN, Phase.INSPECTING)) {
      Run second = machine.runTo(Phase.NEW);
      assertTrue(
          machine.assertRefused(() -> second.advanceTo(phase), "another authority").isTransient());
      assertEquals(Phase.NEW, second.lifecycle.phase());
      second.lifecycle.close();
    }
    assertTrue(machine.disk.isLocked(MARKER));
    assertTrue(first.lifecycle.mayVote());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readerAndBackupServeOlderDataAndChangeNothing(boolean isBackup) throws IOException {
    machine.runAndStop(1);
    SimulatedDiskTree older = machine.backup();
    machine.runAndStop(1);
    machine.disk.restore(older, DATA);
    Run run = machine.new Run(isBackup ? Mode.SINGLE : Mode.READ_ONLY, Start.NORMAL);
    if (isBackup) {
      run.host.markers().markBackup();
    }
    Map<Path, ByteBuffer> before = machine.disk.contents();

    assertEquals(1, run.advanceTo(Phase.RECOVERED).state().ledger().journalPosition());
    assertTrue(run.lifecycle.isReadOnly());
    assertFalse(run.lifecycle.awaitsPeers());
    assertFalse(machine.disk.isLocked(MARKER));
    assertFalse(run.lifecycle.beginVoting());
    run.lifecycle.revoke("evidence");
    run.assertIllegal(run.lifecycle::renewDataId);
    run.assertIllegal(() -> run.lifecycle.onChangeStep(MemberPhase.STOPPED));
    run.assertIllegal(() -> run.lifecycle.endEpoch(true));
    run.stop(false);

    assertEquals(List.of(), run.calls);
    assertEquals(List.of("rebuild", "loaded"), run.host.calls);
    assertEquals(before, machine.disk.contents());
  }

  @Test
  void inspectsBackupWhileTheKeyVotesElsewhere() throws IOException {
    Run voting = machine.runTo(Phase.RUNNING);
    voting.vote();
    voting.host.markers().markBackup();
    Run run = machine.runTo(Phase.INSPECTING);
    run.lifecycle.checkForRollback(run.host);
    assertTrue(run.lifecycle.isReadOnly());
    assertEquals(1, run.lifecycle.verify(run.host));
  }

  @Test
  void revocationStopsVotingAndOutlastsRestart() throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    run.lifecycle.revoke("first");
    run.lifecycle.revoke("second");
    run.lifecycle.onPeersHeard();
    assertFalse(run.lifecycle.mayVote());
    assertEquals("first", run.lifecycle.revocation());
    assertEquals(List.of("enable", "disable"), run.calls);

    machine.disk.crash();
    assertFalse(machine.runTo(Phase.RECOVERED).lifecycle.beginVoting());
  }

  @Test
  void revocationStopsVotingThoughItCannotBeRecorded() throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    machine.disk.disk(DATA).fill();
    run.lifecycle.revoke("evidence");
    assertFalse(machine.has("backup"));
    assertFalse(run.lifecycle.mayVote());
    assertEquals(List.of("enable", "disable"), run.calls);
  }

  @Test
  void haltedRunNeverVotesAgain() throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    run.lifecycle.halt();
    run.lifecycle.onPeersHeard();
    assertFalse(run.lifecycle.mayVote());
    assertEquals(List.of("enable", "disable"), run.calls);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedOrInconsistentRunRecordsNoCleanStop(boolean hasFailed) throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    String marker = machine.text(MARKER);
    if (!hasFailed) {
      var _ = run.voteInMemory();
    }
    run.stop(hasFailed);
    assertTrue(run.state().journal().isBroken(), "the journal is closed");
    assertFalse(machine.has("clean-stop.toml"));
    assertTrue(machine.has("durable"));
    assertEquals(marker, machine.text(MARKER));
    assertFalse(run.host.calls.contains("force"));
  }

  @ParameterizedTest
  @EnumSource(names = {"VOTING", "STOPPED", "LOCKED", "FOLLOWING"})
  void changeStopsTheEpochAndOutdatesCopiesWithoutItsPromises(MemberPhase phase)
      throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    String marker = machine.text(MARKER);
    run.lifecycle.onChangeStep(phase);

    boolean hasPromised = phase == MemberPhase.STOPPED || phase == MemberPhase.LOCKED;
    assertEquals(phase == MemberPhase.VOTING, run.lifecycle.mayVote());
    assertEquals(phase != MemberPhase.VOTING, run.calls.contains("stop epoch"));
    assertTrue(run.lifecycle.isEnabled());
    assertEquals(hasPromised, machine.has("stopped"));
    assertEquals(hasPromised, !marker.equals(machine.text(MARKER)));
    run.assertIllegal(() -> run.lifecycle.switchEpoch(NEXT, OPENING, STATE));
  }

  @Test
  void stoppedEpochStaysStoppedAndNeedsItsRecord() throws IOException {
    machine.runTo(Phase.RUNNING).lifecycle.onChangeStep(MemberPhase.STOPPED);
    machine.disk.crash();
    machine.assertStartRefused("could seal two successors");

    machine.disk.replace(machine.epochs.change().resolve(COMMITTEE.epoch() + "-ballot"), "promise");
    Run run = machine.runTo(Phase.RUNNING);
    assertEquals(List.of("stop epoch", "enable"), run.calls);
    assertFalse(run.lifecycle.mayVote());
  }

  @Test
  void reportsStopThatCannotBeRecorded() throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    machine.disk.disk(DATA).fill();
    assertTrue(
        assertThrows(
                DataRefusedException.class, () -> run.lifecycle.onChangeStep(MemberPhase.STOPPED))
            .isTransient());
    assertFalse(run.lifecycle.mayVote());
  }

  @Test
  void newDataGetsNoIdFromChange() throws IOException {
    machine.runTo(Phase.RECOVERED).lifecycle.onChangeStep(MemberPhase.STOPPED);
    assertEquals("", machine.text(MARKER));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void switchStoresTheNextEpochAndDropsTheAccountMap(boolean isMember) throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    String marker = machine.text(MARKER);
    run.lifecycle.endEpoch(true);
    assertFalse(run.lifecycle.mayVote());
    assertEquals(List.of("enable", "stop epoch"), run.calls);
    assertTrue(machine.epochs.isComplete(COMMITTEE.epoch()));
    run.assertIllegal(() -> run.lifecycle.retire(COMMITTEE));

    if (isMember) {
      run.lifecycle.switchEpoch(NEXT, OPENING, STATE);
      assertArrayEquals(STATE.bytes(), machine.disk.read(machine.epochs.state(NEXT.epoch())));
      assertArrayEquals(OPENING.toBytes(), machine.disk.read(machine.epochs.opening(NEXT.epoch())));
    } else {
      run.lifecycle.retire(NEXT);
    }
    assertTrue(machine.disk.exists(machine.epochs.committee(NEXT.epoch())));
    assertEquals(!isMember, machine.epochs.hasRetired(NEXT.epoch()));

    // The participant may repeat its steps until the run has stopped.
    run.lifecycle.endEpoch(false);
    run.lifecycle.onChangeStep(MemberPhase.LOCKED);
    assertFalse(machine.epochs.isComplete(COMMITTEE.epoch()));
    run.stop(false);
    assertEquals(List.of("rebuild", "loaded", "delete", "force"), run.host.calls);
    assertTrue(machine.has("clean-stop.toml"));
    assertEquals(marker, machine.text(MARKER));
    run.assertIllegal(() -> run.lifecycle.retire(NEXT));
  }

  @Test
  void committeeFileIsTheLastWriteOfSwitch() throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    run.lifecycle.endEpoch(true);
    machine.disk.beforeStep(
        () -> assertFalse(machine.disk.exists(machine.epochs.committee(NEXT.epoch()))));
    run.lifecycle.switchEpoch(NEXT, OPENING, STATE);
    assertTrue(machine.disk.exists(machine.epochs.committee(NEXT.epoch())));
  }

  /** Kills a first and a second run at each step. The next run must start, with every vote. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void startsAfterKillAtEveryStep(boolean isPowerLoss) throws IOException {
    boolean hasFinished = false;
    for (int steps = 0; !hasFinished; steps++) {
      LifecycleFixture killed = new LifecycleFixture(machine.random.split());
      AtomicInteger left = new AtomicInteger(steps);
      killed.disk.beforeStep(() -> {
        if (left.getAndDecrement() <= 0) {
          throw new CancellationException();
        }
      });
      int votes = 0;
      try {
        while (votes < 2) {
          Run run = killed.runTo(Phase.RUNNING);
          run.vote();
          votes++;
          var _ = run.advanceTo(Phase.CLOSED);
        }
        hasFinished = true;
      } catch (RuntimeException e) {
        assertTrue(left.get() < 0, e::toString);
      }
      if (isPowerLoss) {
        killed.disk.crash();
      } else {
        killed.disk.kill();
      }

      Run next = killed.runTo(Phase.RUNNING);
      assertTrue(next.lifecycle.mayVote());
      assertTrue(next.state().ledger().journalPosition() >= votes, "after step " + steps);
    }
  }
}
