package io.meshpay.core.lifecycle;

import static io.meshpay.core.lifecycle.LifecycleFixture.DATA;
import static io.meshpay.core.lifecycle.LifecycleFixture.KEY;
import static io.meshpay.core.lifecycle.LifecycleFixture.KEYS;
import static io.meshpay.core.lifecycle.LifecycleFixture.MARKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.core.lifecycle.Lifecycle.Phase;
import io.meshpay.core.lifecycle.LifecycleFixture.Run;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a key that has voted does not start on lost or older data. */
final class RollbackCheckTest {
  private static final String OLDER = "is an older copy: this key has voted since";

  private final LifecycleFixture machine = new LifecycleFixture();

  @Test
  void refusesEmptyDirectoryBeforeCreatingAnything() throws IOException {
    SimulatedDiskTree empty = machine.backup();
    machine.runAndStop(1);
    machine.disk.restore(empty, DATA);
    machine.assertStartRefused("but data directory /data is new");
  }

  /**
   * A copy of a running authority is outdated by its stop, and that of a stopped one by a start.
   */
  @ParameterizedTest
  @EnumSource(names = {"OPEN", "RECOVERED", "RUNNING", "CLOSED"})
  void refusesCopyFromEarlierPhaseUntilNewestIsBack(Phase copiedIn) throws IOException {
    Run run = machine.runTo(copiedIn);
    SimulatedDiskTree older = machine.backup();
    var _ = run.advanceTo(Phase.CLOSED);
    if (copiedIn == Phase.CLOSED) {
      machine.runTo(Phase.RUNNING).vote();
      machine.disk.crash();
    }
    SimulatedDiskTree newest = machine.backup();

    machine.disk.restore(older, DATA);
    machine.assertStartRefused(machine.has("new") ? "is new" : OLDER);
    Run check = machine.runTo(Phase.INSPECTING);
    assertFalse(
        machine
            .assertRefused(() -> check.lifecycle.checkForRollback(check.host), "has voted")
            .isTransient());

    machine.disk.restore(newest, DATA);
    assertTrue(machine.runTo(Phase.RUNNING).lifecycle.mayVote());
  }

  @Test
  void outdatesCopiesBeforeItSavesTheAccountMap() throws IOException {
    Run run = machine.runTo(Phase.RUNNING);
    SimulatedDiskTree older = machine.backup();
    machine.disk.beforeStep(() -> {
      if (run.host.calls.contains("force")) {
        throw new CancellationException();
      }
    });
    assertThrows(CancellationException.class, () -> run.stop(false));
    machine.disk.crash();
    machine.disk.restore(older, DATA);
    machine.assertStartRefused(OLDER);
  }

  /** Only the peers recognise a copy from a run that later crashed. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copyThatNeverVotedDoesNotDisplaceNewestData(boolean isRevoked) throws IOException {
    Run crashing = machine.runTo(Phase.RUNNING);
    SimulatedDiskTree older = machine.backup();
    crashing.vote();
    machine.disk.crash();
    SimulatedDiskTree newest = machine.backup();

    machine.disk.restore(older, DATA);
    Run copy = machine.runTo(Phase.RECOVERED);
    if (isRevoked) {
      copy.lifecycle.revoke("a peer has seen more");
      copy.lifecycle.onPeersHeard();
      assertFalse(copy.lifecycle.beginVoting());
    }
    copy.stop(false);
    copy.lifecycle.close();
    assertFalse(copy.calls.contains("enable"));

    machine.disk.restore(newest, DATA);
    assertEquals(1, machine.runTo(Phase.RUNNING).state().ledger().journalPosition());
  }

  @ParameterizedTest
  @EnumSource(names = {"RECOVERED", "RUNNING"})
  void keepsEvidenceThatTheKeyHasVotedElsewhere(Phase phase) throws IOException {
    machine.runAndStop(0);
    Run run = machine.runTo(phase);
    String marker = machine.text(MARKER) + KEY + " " + new UUID(1, 2) + "\n";
    machine.disk.replace(MARKER, marker);
    assertThrows(DataRefusedException.class, () -> run.advanceTo(Phase.STOPPED));
    assertFalse(run.lifecycle.mayVote());
    assertEquals(marker, machine.text(MARKER));
    assertFalse(machine.has("clean-stop.toml"));
  }

  @Test
  void toleratesTornMarkerAndLinesOfOtherKeys() throws IOException {
    machine.disk.replace(MARKER, TestCommittee.key(77).publicKey() + " " + new UUID(1, 2) + "\n");
    machine.runAndStop(0);
    String marker = machine.text(MARKER);
    machine.disk.replace(MARKER, marker.substring(0, marker.length() - 10));
    machine.runAndStop(0);
    assertTrue(
        machine.text(MARKER).startsWith(marker.substring(0, marker.length() - 10) + "\n" + KEY));
    assertTrue(machine.runTo(Phase.RUNNING).lifecycle.mayVote());
  }

  @ParameterizedTest
  @ValueSource(strings = {"0-3", "70-80", "78-102"})
  void toleratesZerosInTheLastLineAfterAPowerLoss(String lostBytes) throws IOException {
    machine.runAndStop(0);
    SimulatedDiskTree older = machine.backup();
    machine.runAndStop(0);
    char[] marker = machine.text(MARKER).toCharArray();
    int lastLine = marker.length - (KEY + " " + new UUID(0, 0) + "\n").length();
    String[] range = lostBytes.split("-");
    Arrays.fill(
        marker, lastLine + Integer.parseInt(range[0]), lastLine + Integer.parseInt(range[1]), '\0');
    machine.disk.replace(MARKER, new String(marker));
    SimulatedDiskTree newest = machine.backup();

    machine.disk.restore(older, DATA);
    machine.assertStartRefused("is an older copy");
    machine.disk.restore(newest, DATA);
    assertTrue(machine.runTo(Phase.RUNNING).lifecycle.mayVote());
  }

  @Test
  void reportsASpaceThatAFlippedBitHasZeroedAsCorruptMarker() throws IOException {
    machine.runAndStop(0);
    StringBuilder marker = new StringBuilder(machine.text(MARKER));
    marker.setCharAt(marker.lastIndexOf(" "), '\0');
    machine.disk.replace(MARKER, marker.toString());
    machine.assertStartRefused("is corrupt: it has the line");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 63, 64, 65, 100})
  void reportsWrongDigitAsCorruptMarker(int at) throws IOException {
    SimulatedDiskTree empty = machine.backup();
    machine.runAndStop(0);
    String last = machine.text(MARKER).lines().toList().getLast();
    String wrong =
        last.substring(0, at) + (last.charAt(at) == '1' ? '2' : '1') + last.substring(at + 1);
    machine.disk.replace(MARKER, wrong + "\n");
    machine.assertStartRefused("correct the line to \"" + last);
    machine.disk.restore(empty, DATA);
    machine.assertStartRefused("is new");
  }

  @Test
  void readsAMarkerThatAnEditorHasSaved() throws IOException {
    machine.runAndStop(0);
    SimulatedDiskTree older = machine.backup();
    machine.runAndStop(0);
    SimulatedDiskTree newest = machine.backup();
    machine.disk.replace(
        MARKER, "\uFEFF" + machine.text(MARKER).lines().toList().getLast() + "\r\n");

    machine.disk.restore(older, DATA);
    machine.assertStartRefused("is an older copy");
    machine.disk.restore(newest, DATA);
    assertTrue(machine.runTo(Phase.RUNNING).lifecycle.mayVote());
  }

  @Test
  void refusesLostMarkerButAcceptsDataWithoutIds() throws IOException {
    machine.runAndStop(0);
    machine.disk.replace(MARKER, "");
    machine.assertStartRefused("has no entry for this key");
    machine.disk.discard(DATA.resolve("ids"));
    assertTrue(machine.runTo(Phase.RUNNING).lifecycle.mayVote());
  }

  @Test
  void tellsDamagedIdsFromOlderCopy() throws IOException {
    machine.runAndStop(0);
    machine.disk.replace(DATA.resolve("ids"), "damage\n");
    machine.assertStartRefused("ids is corrupt. Only if this data has all votes");
    machine.disk.discard(DATA.resolve("ids"));
    machine.assertStartRefused("Or a file was damaged");
    machine.disk.replace(DATA.resolve("ids"), new UUID(1, 2) + "\n");
    assertEquals(
        "data directory /data " + OLDER + ", according to " + MARKER,
        DataLossGuard.reasonOf(machine.assertRefused(() -> machine.runTo(Phase.CHECKED), OLDER)));
  }

  @Test
  void usesNewerOfMarkersBesideKeyAndLink() throws IOException {
    machine.runAndStop(0);
    Path besideLink = KEYS.resolve("link.key.used");
    machine.disk.link(KEYS.resolve("link.key"), machine.keyFile);
    machine.keyFile = KEYS.resolve("link.key");
    machine.disk.folder(KEYS).rename("a.key.used", "link.key.used");
    machine.runAndStop(0);
    assertTrue(machine.text(MARKER).startsWith(machine.text(besideLink)));
    machine.runAndStop(0);

    machine.disk.replace(besideLink, KEY + " " + new UUID(1, 2) + "\n");
    machine.assertStartRefused("two copies of its data");
  }

  @Test
  void keyVotesOnlyOnceItsMarkerIsWritten() throws IOException {
    machine.disk.disk(KEYS).fill();
    var run = machine.runTo(Phase.RECOVERED);
    assertTrue(
        assertThrows(DataRefusedException.class, () -> run.advanceTo(Phase.RUNNING)).isTransient());
    assertFalse(run.lifecycle.mayVote());

    machine.disk.disk(KEYS).limit(Long.MAX_VALUE);
    machine.disk.kill();
    assertTrue(machine.runTo(Phase.RUNNING).lifecycle.mayVote());
  }
}
