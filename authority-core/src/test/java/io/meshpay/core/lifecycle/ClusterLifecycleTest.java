package io.meshpay.core.lifecycle;

import static io.meshpay.core.lifecycle.LifecycleFixture.DATA;
import static io.meshpay.core.lifecycle.LifecycleFixture.MARKER;
import static io.meshpay.core.lifecycle.LifecycleFixture.NEXT;
import static io.meshpay.core.lifecycle.LifecycleFixture.OPENING;
import static io.meshpay.core.lifecycle.LifecycleFixture.STATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.core.lifecycle.Lifecycle.Mode;
import io.meshpay.core.lifecycle.Lifecycle.Phase;
import io.meshpay.core.lifecycle.Lifecycle.Start;
import io.meshpay.core.lifecycle.LifecycleFixture.Run;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The transitions in which a machine of a cluster differs from a single machine. */
final class ClusterLifecycleTest {
  private static final Path CONVERTED = DATA.resolve("shards/0");

  private final LifecycleFixture machine = new LifecycleFixture();

  private Run opened() throws IOException {
    Run run = machine.new Run(Mode.CLUSTER, Start.NORMAL);
    var _ = run.lifecycle.open(run.host::lock);
    return run;
  }

  private Run checked(boolean hasLedgers) throws IOException {
    Run run = opened();
    run.lifecycle.checkForRollback(hasLedgers, CONVERTED);
    run.lifecycle.attach(run);
    return run;
  }

  private Run voting(boolean hasLedgers) throws IOException {
    Run run = checked(hasLedgers);
    run.recover();
    assertTrue(run.lifecycle.beginVoting());
    run.lifecycle.onPeersHeard();
    return run;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void votesOnceAdmittedAndInformedInEitherOrder(boolean isAdmittedFirst) throws IOException {
    Run run = checked(false);
    if (!isAdmittedFirst) {
      run.lifecycle.onPeersHeard();
      assertFalse(run.lifecycle.mayVote());
    }
    assertTrue(run.lifecycle.beginVoting());
    if (isAdmittedFirst) {
      assertFalse(run.lifecycle.mayVote());
      run.lifecycle.onPeersHeard();
    }
    assertTrue(run.lifecycle.mayVote());
    assertEquals(List.of("enable"), run.calls);
    run.assertIllegal(run.lifecycle::beginVoting);
  }

  @Test
  void refusesReplicasBeforeTheCheck() throws IOException {
    Run earlier = voting(false);
    earlier.stop(false);
    earlier.lifecycle.close();
    earlier.assertIllegal(earlier::recover);

    Run run = opened();
    run.assertIllegal(run::recover);
    run.assertIllegal(() -> run.lifecycle.stop(run.host, earlier.state(), false));
    run.assertIllegal(() -> run.lifecycle.checkForRollback(run.host));
    run.assertIllegal(() -> run.lifecycle.attach(run));
    run.assertIllegal(run.lifecycle::renewDataId);
    run.lifecycle.checkForRollback(true, CONVERTED);
    run.assertIllegal(() -> run.lifecycle.checkForRollback(true, CONVERTED));
  }

  @Test
  void reloadsReplicaWhileTheKeyVotes() throws IOException {
    Run run = voting(false);
    assertFalse(run.host.markers().isNew());
    assertFalse(machine.disk.exists(CONVERTED.resolve("durable")));
    String marker = machine.text(MARKER);
    run.vote();
    run.stop(true);
    run.recover();
    run.stop(false);
    run.recover();

    assertEquals(1, run.state().ledger().journalPosition());
    assertEquals(
        List.of("rebuild", "loaded", "rebuild", "loaded", "force", "reuse", "loaded"),
        run.host.calls);
    assertTrue(run.lifecycle.mayVote());
    assertEquals(marker, machine.text(MARKER));
  }

  @Test
  void checksEachReplicaWhenItLoads() throws IOException {
    Run run = voting(false);
    run.vote();
    run.stop(false);
    machine.disk.replace(CONVERTED.resolve("new"), "copied");
    var _ = machine.assertRefused(run::recover, "contains votes");
  }

  @Test
  void refusesLostAndOlderData() throws IOException {
    SimulatedDiskTree empty = machine.backup();
    Run run = voting(false);
    SimulatedDiskTree older = machine.backup();
    run.lifecycle.renewDataId();
    machine.disk.crash();

    machine.disk.restore(older, DATA);
    Run copy = opened();
    var _ =
        machine.assertRefused(() -> copy.lifecycle.checkForRollback(true, CONVERTED), "older copy");
    var _ =
        machine.assertRefused(
            () -> copy.lifecycle.checkForRollback(false, CONVERTED), "older copy");
    machine.disk.restore(empty, DATA);
    var _ =
        machine.assertRefused(() -> copy.lifecycle.checkForRollback(false, CONVERTED), "is new");
    var _ =
        machine.assertRefused(() -> copy.lifecycle.checkForRollback(true, CONVERTED), "older copy");
    assertEquals(Phase.OPEN, copy.lifecycle.phase());
  }

  @Test
  void dataThatWasNotAdmittedGetsNoId() throws IOException {
    var _ = voting(false);
    machine.disk.crash();
    String marker = machine.text(MARKER);
    Run run = checked(true);
    run.lifecycle.renewDataId();
    run.lifecycle.onChangeStep(MemberPhase.STOPPED);
    assertEquals(marker, machine.text(MARKER));
  }

  @Test
  void takesOverTheIdsOfConvertedAuthority() throws IOException {
    machine.runAndStop(0);
    String ids = machine.text(DATA.resolve("ids"));
    machine.disk.replace(CONVERTED.resolve("ids"), ids);
    machine.disk.discard(DATA.resolve("ids"));

    assertTrue(checked(true).lifecycle.beginVoting());
    assertTrue(machine.text(DATA.resolve("ids")).startsWith(ids.lines().toList().getLast()));
    machine.disk.crash();
    assertTrue(checked(true).lifecycle.beginVoting());
  }

  @Test
  void revokedMachineStillReplicatesButNeverVotes() throws IOException {
    Run run = voting(false);
    run.lifecycle.revoke("evidence");
    assertEquals(List.of("enable", "disable"), run.calls);
    machine.disk.crash();

    Run next = voting(true);
    assertEquals("voting is disabled: evidence", next.lifecycle.revocation());
    assertFalse(next.lifecycle.isEnabled());
    assertEquals(List.of(), next.calls);
  }

  @ParameterizedTest
  @EnumSource(names = {"STOPPED", "LOCKED", "FOLLOWING"})
  void changeOutdatesCopiesAndLeavesTheStopToTheLog(MemberPhase phase) throws IOException {
    Run run = voting(false);
    String marker = machine.text(MARKER);
    run.lifecycle.onChangeStep(phase);
    assertEquals(phase == MemberPhase.FOLLOWING, marker.equals(machine.text(MARKER)));
    assertEquals(List.of("enable"), run.calls);
    assertFalse(machine.has("stopped"));
  }

  @Test
  void switchesEpochBeforeAdmission() throws IOException {
    Run run = checked(false);
    run.recover();
    run.lifecycle.endEpoch(false);
    run.lifecycle.switchEpoch(NEXT, OPENING, STATE);
    run.stop(false);
    assertTrue(run.host.calls.contains("delete"));
    assertTrue(machine.disk.exists(machine.epochs.committee(NEXT.epoch())));
  }

  @Test
  void inspectionNeverLeadsToVoting() throws IOException {
    voting(false).vote();
    machine.disk.crash();
    Run run = machine.new Run(Mode.CLUSTER, Start.WITNESSED);
    run.lifecycle.inspect();
    run.lifecycle.checkForRollback(true, CONVERTED);
    assertEquals(1, run.lifecycle.verify(run.host));
    run.assertIllegal(run::recover);
    run.assertIllegal(() -> run.lifecycle.attach(run));
  }
}
