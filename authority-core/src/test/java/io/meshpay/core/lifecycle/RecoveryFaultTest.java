package io.meshpay.core.lifecycle;

import static io.meshpay.core.lifecycle.LifecycleFixture.DATA;
import static io.meshpay.core.lifecycle.LifecycleFixture.JOURNAL;
import static io.meshpay.core.lifecycle.LifecycleFixture.NEXT;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.core.lifecycle.Lifecycle.Mode;
import io.meshpay.core.lifecycle.Lifecycle.Phase;
import io.meshpay.core.lifecycle.Lifecycle.Start;
import io.meshpay.core.lifecycle.LifecycleFixture.Run;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.recovery.StateRebuilder.RebuiltState;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a start reads, discards and releases when files are damaged or a step fails. */
final class RecoveryFaultTest {
  private static final Path SNAPSHOTS = DATA.resolve("snapshots");

  private final LifecycleFixture machine = new LifecycleFixture();

  /** The ranges of the journal that a {@link #spy} has verified, and how its store was closed. */
  private final List<String> calls = new ArrayList<>();

  /** Leaves segments with the positions 1, 2 to 3, and 4, and snapshots at 0 and one position. */
  private void runWithSnapshot(int position, boolean isClean) throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    OpenedStorage state = run.state();
    for (int vote = 1; vote <= 4; vote++) {
      if (vote == 1 || vote == 3) {
        state.journal().rotate(); // The segment ends with this vote.
      }
      run.vote();
      if (vote == position) {
        state
            .rebuild()
            .snapshots()
            .write(state.store(), vote, StateRebuilder.digestOf(state.ledger()));
      }
    }
    run.stop(!isClean);
    run.lifecycle.close();
  }

  @ParameterizedTest
  @CsvSource({"0, true, [1..4]", "2, true, [3..4]", "4, true, []", "2, false, []"})
  void startThatReusesTheMapReadsWhatACrashWouldReplay(int snapshot, boolean isClean, String read)
      throws IOException {
    runWithSnapshot(snapshot, isClean);
    Run run = machine.runTo(Phase.CHECKED);
    var _ = run.lifecycle.recover(spy(run, null));
    assertEquals(read, calls.toString());
  }

  @Test
  void verificationReadsFromTheNewestIntactSnapshot() throws IOException {
    runWithSnapshot(2, false);
    Run run = machine.runTo(Phase.INSPECTING);
    assertEquals(4, run.lifecycle.verify(spy(run, null)));
    SimulatedDisk snapshots = machine.disk.disk(SNAPSHOTS);
    snapshots.flip(Collections.max(snapshots.list()), 0);
    assertEquals(4, run.lifecycle.verify(spy(run, null)));
    assertEquals(List.of("3..4", "1..4"), calls);
  }

  @ParameterizedTest
  @CsvSource({
    "2, 2, true, 'reaches position 3. If there is none, see'",
    "2, 3, false, 'reaches position 3. If there is none, move it and all earlier segments'",
    "4, 4, false, 'after the last vote. If there is none, see'"
  })
  void remedyDependsOnWhatCoversTheCorruptSegment(
      long segment, int snapshot, boolean isClean, String remedy) throws IOException {
    runWithSnapshot(snapshot, isClean);
    Run run = machine.runTo(Phase.CHECKED);
    LedgerHost host = spy(run, new JournalCorruptException(SegmentName.of(segment), 0, "damage"));
    String message =
        assertThrows(DataRefusedException.class, () -> run.lifecycle.recover(host)).getMessage();
    assertTrue(String.valueOf(message).contains(remedy), message);
    assertEquals("loaded", run.host.calls.getLast());
    assertEquals(0, machine.disk.disk(JOURNAL).filesOpen());
  }

  /** Each case leaves one trace of a vote in a directory that is marked as new. */
  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "clean stop", "corrupt segments"})
  void anyTraceOfAVoteContradictsTheNewMarker(String trace) throws IOException {
    SimulatedDiskTree empty = machine.backup();
    runWithSnapshot(trace.equals("snapshot") ? 1 : 0, trace.equals("clean stop"));
    if (trace.equals("corrupt segments")) {
      machine.disk.disk(JOURNAL).flip(SegmentName.of(4), 0);
    } else {
      machine.disk.restore(empty, JOURNAL);
    }
    machine.disk.replace(DATA.resolve("new"), "copied");
    machine.assertStartRefused("contains votes");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void abortedFirstStartLeavesNothingThatCounts(boolean isTorn) throws IOException {
    Run aborted = machine.runTo(Phase.RECOVERED);
    aborted.stop(false);
    aborted.lifecycle.close();
    if (isTorn) {
      machine.disk.disk(JOURNAL).flip(SegmentName.of(1), 0);
    }
    LifecycleFixture other = new LifecycleFixture();
    other.runTo(Phase.RUNNING).vote();
    machine.disk.replace(DATA.resolve("durable"), other.disk.read(DATA.resolve("durable")));
    machine.disk.replace(DATA.resolve("ids"), other.disk.read(DATA.resolve("ids")));
    Run inspection = machine.runTo(Phase.INSPECTING);
    assertEquals(0, inspection.lifecycle.verify(inspection.host));
    assertEquals(List.of("rebuild", "loaded"), machine.runTo(Phase.RECOVERED).host.calls);
  }

  @Test
  void onlyTheFirstStartOfTheGenesisEpochWritesASnapshot() throws IOException {
    Run run = machine.runTo(Phase.CHECKED);
    new StateLoader(run.host, run.host.folder()).load(NEXT, false).journal().close();
    assertEquals(List.of(), machine.disk.disk(SNAPSHOTS).list());
    run.lifecycle.close();
    machine.runAndStop(1);
    long writes = machine.disk.disk(SNAPSHOTS).operations();
    machine.runAndStop(1);
    assertEquals(writes, machine.disk.disk(SNAPSHOTS).operations());
  }

  @Test
  void readerDoesWithoutTheEndOfTheJournal() throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    run.vote();
    SimulatedDiskTree shorter = machine.backup();
    run.vote();
    machine.disk.kill();
    machine.disk.restore(shorter, JOURNAL);
    run.host.markers().markBackup();
    assertEquals(1, machine.runTo(Phase.RECOVERED).state().ledger().journalPosition());
  }

  @Test
  void promiseOutdatesCopiesOfUsedDataEvenBeforeVotingBegins() throws IOException {
    machine.runAndStop(1);
    SimulatedDiskTree older = machine.backup();
    machine.runTo(Phase.RECOVERED).lifecycle.onChangeStep(MemberPhase.STOPPED);
    machine.disk.crash();
    machine.disk.restore(older, DATA);
    machine.assertStartRefused("older copy");
  }

  @Test
  void backupMarkerOfASingleMachineDoesNotKeepAClusterFromLockingTheKey() throws IOException {
    machine.disk.replace(DATA.resolve("backup"), "");
    Run run = machine.new Run(Mode.CLUSTER, Start.NORMAL);
    var _ = run.lifecycle.open(run.host::lock);
    assertTrue(machine.disk.isLocked(LifecycleFixture.MARKER));
  }

  @Test
  void failedGenesisSnapshotClosesTheStore() throws IOException {
    Run run = machine.runTo(Phase.CHECKED);
    machine.disk.disk(SNAPSHOTS).fill();
    assertThrows(IOException.class, () -> run.lifecycle.recover(spy(run, null)));
    assertEquals(List.of("close"), calls);
  }

  @Test
  void replicaThatCannotBeMarkedAsUsedIsDiscarded() throws IOException {
    Run run = machine.new Run(Mode.CLUSTER, Start.NORMAL);
    var _ = run.lifecycle.open(run.host::lock);
    run.lifecycle.checkForRollback(false, DATA);
    machine.disk.beforeStep(() -> {
      if (run.host.calls.contains("loaded")) {
        machine.disk.disk(run.host.folder()).failAfter(0);
      }
    });
    assertThrows(IOException.class, () -> run.lifecycle.recover(spy(run, null)));
    assertEquals(List.of("discard"), calls);
    assertEquals(0, machine.disk.disk(run.host.folder().resolve("journal")).filesOpen());
  }

  @Test
  void failedStopDiscardsTheStore() throws IOException {
    Run run = machine.runTo(Phase.CHECKED);
    OpenedStorage state = run.lifecycle.recover(spy(run, null));
    run.lifecycle.attach(run);
    var _ = run.advanceTo(Phase.RUNNING);
    machine.disk.discard(DATA.resolve("ids"));
    assertThrows(DataRefusedException.class, () -> run.lifecycle.stop(run.host, state, false));
    assertEquals(List.of("discard"), calls);
  }

  /** Returns the run's host, which records in {@link #calls} and may fail to load the accounts. */
  private LedgerHost spy(Run run, @Nullable IOException loadFailure) {
    return proxy(
        LedgerHost.class,
        (_, method, arguments) -> {
          if (method.getName().equals("verify")) {
            calls.add(arguments[1] + ".." + arguments[2]);
          }
          if (method.getName().equals("loadAccounts") && loadFailure != null) {
            throw loadFailure;
          }
          Object result = invoke(run.host, method, arguments);
          return result instanceof RebuiltState built
              ? new RebuiltState(spy(built.store()), built.ledger(), built.snapshotPosition())
              : result;
        });
  }

  private AccountStore spy(AccountStore store) {
    return proxy(
        AccountStore.class,
        (_, method, arguments) -> {
          if (Set.of("close", "discard").contains(method.getName())) {
            calls.add(method.getName());
          }
          return invoke(store, method, arguments);
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw requireNonNull(e.getCause());
    }
  }
}
