package io.meshpay.core.lifecycle;

import static io.meshpay.core.lifecycle.LifecycleFixture.COMMITTEE;
import static io.meshpay.core.lifecycle.LifecycleFixture.DATA;
import static io.meshpay.core.lifecycle.LifecycleFixture.NEXT;
import static io.meshpay.core.lifecycle.LifecycleFixture.OPENING;
import static io.meshpay.core.lifecycle.LifecycleFixture.STATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.data.SimulatedDiskTree;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EpochDirectoriesTest {
  private final SimulatedDiskTree disk = new SimulatedDiskTree(Seed.splittable());
  private final EpochDirectories epochs = new EpochDirectories(disk, DATA, COMMITTEE.epoch());

  private void start(long epoch) throws IOException {
    new DataMarkerFiles(disk, epochs.folder(epoch), true).initialise("");
  }

  @Test
  void archiveHasTheLayoutOfTheDataDirectory() {
    Path archive = Path.of("/archive");
    assertEquals(archive, epochs.archive(archive, COMMITTEE.epoch()));
    assertEquals(archive.resolve("epochs/10"), epochs.archive(archive, 10));
    assertEquals(archive, EpochDirectories.rootOf(archive.resolve("epochs/10")));
  }

  @Test
  void listsEpochsInNumericOrderAndIgnoresOtherNames() throws IOException {
    for (String name : List.of("10", "9", "11", "012", "9.old")) {
      disk.createFolders(DATA.resolve("epochs").resolve(name));
    }
    for (long epoch : List.of(COMMITTEE.epoch(), 9L, 10L)) {
      start(epoch);
    }
    assertEquals(List.of(COMMITTEE.epoch(), 9L, 10L), epochs.epochs());
    assertEquals(
        List.of(epochs.folder(9), epochs.folder(10), epochs.folder(11)),
        EpochDirectories.laterFolders(disk, DATA));
  }

  @Test
  void hasRetiredOnlyFromALaterEpochWithoutOpeningOrData() throws IOException {
    assertFalse(epochs.hasRetired(COMMITTEE.epoch()));
    epochs.install(NEXT);
    assertEquals(List.of(NEXT.epoch()), EpochDirectories.laterEpochs(disk, DATA));
    assertTrue(epochs.hasRetired(NEXT.epoch()));
    start(NEXT.epoch());
    assertFalse(epochs.hasRetired(NEXT.epoch()));
  }

  @Test
  void createsAnEpochsDirectoryBeforeItsFiles() throws IOException {
    Path folder = epochs.folder(NEXT.epoch());
    disk.disk(folder).duringForce(() -> assertTrue(disk.exists(folder)));
    epochs.install(NEXT, OPENING, STATE);
    assertFalse(epochs.hasRetired(NEXT.epoch()));
  }

  @Test
  void recordedStopNeedsNoFurtherWrite() throws IOException {
    epochs.markStopped(COMMITTEE.epoch());
    long writes = disk.disk(DATA).operations();
    epochs.markStopped(COMMITTEE.epoch());
    assertEquals(writes, disk.disk(DATA).operations());
  }
}
