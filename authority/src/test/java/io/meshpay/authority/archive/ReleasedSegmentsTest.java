package io.meshpay.authority.archive;

import static io.meshpay.state.journal.ReleasedJournal.goOn;
import static io.meshpay.state.journal.ReleasedJournal.versions;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.JournalFixture;
import io.meshpay.state.journal.JournalModel;
import io.meshpay.state.journal.ReleasedJournal;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Segments of an older format are backed up and archived as they were written. */
final class ReleasedSegmentsTest {
  private static final int OLD = JournalFormat.VERSION_OF_TRANSFERS;

  private final SplittableRandom random = Seed.splittable();

  @ParameterizedTest
  @EnumSource
  void aBackupThatTheOldVersionMadeIsBroughtUpToDate(ReleasedJournal released) throws IOException {
    SimulatedDisk disk = released.disk(random.split());
    SimulatedDisk backup = released.disk(random.split());
    JournalModel model = goOn(disk, random);
    JournalBackup copying = new JournalBackup(disk, backup, JournalFixture.IDENTITY);
    assertEquals(model.size(), copying.update());
    model.assertReadable(backup, 1, model.size());
  }

  @ParameterizedTest
  @EnumSource
  void oldSegmentsAreArchived(ReleasedJournal released) throws IOException {
    SimulatedDisk disk = released.disk(random.split());
    SimulatedDisk archive = new SimulatedDisk(random.split());
    JournalModel model = goOn(disk, random);
    SegmentArchive moving = new SegmentArchive(disk, archive, JournalFixture.IDENTITY);
    for (PrunableSegment old :
        PrunableSegment.find(disk, JournalFixture.IDENTITY, Long.MAX_VALUE, 0)) {
      moving.move(old);
    }
    assertEquals(List.of(OLD, OLD), versions(archive));
    model.assertReadable(archive, 1, ReleasedJournal.CHANGES);
  }
}
