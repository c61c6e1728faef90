package io.meshpay.state.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalIdentityException;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares journals on failing disks with a reference model. A failing run prints its seed;
 * reproduce it with {@code -Dmeshpay.seed=NUMBER}.
 */
@Tag("slow")
class JournalCrashTest {
  private static final int SEEDS = Seed.rounds(150, 2000);
  private static final RecordPool POOL = new RecordPool(new SplittableRandom(5));

  private interface Run {
    void run(SplittableRandom random) throws IOException;
  }

  private static void forAllSeeds(Run run) {
    long firstSeed = Seed.printed();
    for (int i = 0; i < SEEDS; i++) {
      long seed = firstSeed + i;
      try {
        run.run(new SplittableRandom(seed));
      } catch (IOException | RuntimeException | AssertionError e) {
        throw new AssertionError("-Dmeshpay.seed=" + seed, e);
      }
    }
  }

  private static JournalSettings settings(SplittableRandom random, JournalSync sync) {
    int segmentBytes = JournalSettings.SEGMENT_BYTES_MIN + 4096 * random.nextInt(3);
    return new JournalSettings(segmentBytes, JournalSettings.GROUP_BYTES_MIN, sync);
  }

  private static Journal open(
      SimulatedDisk disk, SplittableRandom random, JournalSync sync, long knownDurable)
      throws IOException {
    long[] nanos = {0};
    SplittableRandom salts = random.split();
    JournalEnvironment environment =
        new JournalEnvironment(disk, () -> nanos[0] += 30_000_000, salts::nextLong, Runnable::run);
    return Journal.open(environment, JournalFixture.IDENTITY, settings(random, sync), knownDurable);
  }

  /** Appends and commits at random, until the disk fails or the steps are used up. */
  private static void write(Journal journal, JournalModel model, SplittableRandom random)
      throws IOException {
    int steps = random.nextInt(30);
    int burstMax = random.nextInt(4) == 0 ? 200 : 12;
    for (int step = 0; step < steps; step++) {
      int burst = random.nextInt(burstMax);
      for (int i = 0; i < burst; i++) {
        model.appendToBreaking(journal, POOL.any(random));
      }
      if (random.nextInt(20) == 0) {
        journal.rotate();
      }
      if (random.nextInt(3) == 0) {
        journal.write(); // The fsync comes later, as with a slow fsync thread.
      } else {
        model.commit(journal);
      }
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      model.appendToBreaking(journal, POOL.any(random));
    }
  }

  private static void stop(
      Journal journal, JournalModel model, SimulatedDisk disk, SplittableRandom random)
      throws IOException {
    if (random.nextInt(4) == 0 && !journal.isBroken()) {
      try {
        journal.close();
        model.sawDurable(journal);
      } catch (IOException e) {
        // A failure during close is equivalent to a crash.
      }
    }
    stop(disk, random);
  }

  private static void stop(SimulatedDisk disk, SplittableRandom random) {
    if (random.nextInt(3) == 0) {
      disk.kill();
    } else {
      disk.crash();
    }
  }

  /** Runs a series of processes on one disk; each may crash at any operation. */
  private static void live(SplittableRandom random, JournalSync sync, boolean mayKnow)
      throws IOException {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    JournalModel model = new JournalModel();
    for (int life = 1 + random.nextInt(5); life > 0; life--) {
      if (random.nextInt(3) != 0) {
        disk.failAfter(random.nextInt(random.nextBoolean() ? 8 : 80));
      }
      if (random.nextInt(8) == 0) {
        disk.limit(random.nextInt(600_000));
      }
      try {
        long known = mayKnow && random.nextBoolean() ? model.durable() : 0;
        Journal journal = open(disk, random, sync, known);
        model.assertRecovered(journal, disk, random);
        try {
          write(journal, model, random);
        } catch (JournalFailedException e) {
          assertTrue(journal.isBroken());
          assertThrows(JournalFailedException.class, journal::commit);
          assertThrows(JournalFailedException.class, () -> POOL.any(random).appendTo(journal));
        }
        stop(journal, model, disk, random);
      } catch (JournalCorruptException | JournalIdentityException e) {
        throw e;
      } catch (IOException e) {
        // The disk failed while the journal was being opened or read.
        stop(disk, random);
      }
    }
    Journal journal = open(disk, random, sync, mayKnow ? model.durable() : 0);
    model.assertRecovered(journal, disk, random);
    model.assertReadable(disk, 1, model.size());
    if (random.nextBoolean()) {
      write(journal, model, random);
    }
    disk.crash();
    missLastSegment(disk, model, random, sync);
  }

  /** Deleting the last segment after a crash must be detected, unless it held nothing durable. */
  private static void missLastSegment(
      SimulatedDisk disk, JournalModel model, SplittableRandom random, JournalSync sync)
      throws IOException {
    List<String> segments =
        disk.list().stream().filter(name -> !name.equals(SegmentName.SPARE)).toList();
    if (segments.size() == 1) {
      return;
    }
    disk.delete(segments.getLast());
    try {
      Journal journal = open(disk, random, sync, 0);
      model.assertRecovered(journal, disk, random);
    } catch (JournalCorruptException e) {
      assertEquals(segments.getLast(), e.file());
    }
  }

  @Test
  void recoversAllCommittedChangesAndPrefixOfRest() {
    forAllSeeds(random -> live(random, JournalSync.COMMIT, true));
  }

  @Test
  void durableChangesSurviveWithDeferredFsync() {
    forAllSeeds(random ->
        live(random, random.nextBoolean() ? JournalSync.INTERVAL : JournalSync.NONE, true));
  }
}
