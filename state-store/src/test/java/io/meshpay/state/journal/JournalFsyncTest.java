package io.meshpay.state.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests one thread writing the journal while another thread fsyncs it. */
@Tag("slow")
final class JournalFsyncTest {
  private static final int RUNS = 500;
  private static final RecordPool POOL = new RecordPool(new SplittableRandom(4));

  @Test
  void writeDuringFsyncIsNotDurableUntilNextFsync() throws Exception {
    SplittableRandom random = Seed.splittable();
    try (ExecutorService writing = Executors.newSingleThreadExecutor()) {
      for (int run = 0; run < RUNS; run++) {
        SimulatedDisk disk = new SimulatedDisk(random.split());
        JournalModel model = new JournalModel();
        Journal journal = open(disk, run, 0);
        for (int force = 1 + random.nextInt(3); force > 0; force--) {
          write(journal, model, random);
          int written = model.size();
          disk.duringForce(() -> await(writing, () -> write(journal, model, random)));
          journal.force();
          disk.duringForce(() -> {});
          assertEquals(written, journal.durablePosition());
          model.sawDurable(journal);
        }
        disk.crash();
        model.assertRecovered(open(disk, ~run, model.durable()), disk, random);
      }
    }
  }

  /** The kernel reports lost writes only once, and the next fsync succeeds. */
  @Test
  void dataLostByFailedFsyncIsNeverReportedDurable() throws Exception {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(5));
    Journal journal = open(disk, 1, 0);
    write(journal, new JournalModel(), new SplittableRandom(6));
    journal.rotate();
    FutureTask<?> ending =
        new FutureTask<>(() -> assertThrows(JournalFailedException.class, journal::write));
    Thread writing = Thread.ofPlatform().unstarted(ending);
    disk.duringForce(() -> {
      disk.duringForce(() -> {});
      writing.start();
      // Wait until the writer blocks on the fsync of the segment that it is rotating.
      Await.until(() -> writing.getState() == Thread.State.BLOCKED);
      throw new UncheckedIOException(new IOException("input/output error"));
    });
    assertThrows(JournalFailedException.class, journal::force);
    ending.get();
    assertEquals(0, journal.durablePosition());
  }

  /** Recovered data may exist only in clean page cache, which no later fsync writes. */
  @Test
  void dataRecoveredAfterFailedFsyncSurvivesPowerLoss() throws Exception {
    SplittableRandom random = Seed.splittable();
    for (int run = 0; run < RUNS; run++) {
      SimulatedDisk disk = new SimulatedDisk(random.split());
      JournalModel model = new JournalModel();
      Journal journal = open(disk, run, 0);
      write(journal, model, random);
      disk.failAfter(0);
      assertThrows(JournalFailedException.class, journal::force);
      disk.kill();
      Journal found = open(disk, ~run, 0);
      assertEquals(model.size(), found.durablePosition());
      disk.crash();
      model.assertRecovered(open(disk, run, found.durablePosition()), disk, random);
      assertEquals(found.durablePosition(), model.size());
    }
  }

  private static Journal open(SimulatedDisk disk, long salt, long knownDurable) throws Exception {
    return Journal.open(
        JournalFixture.environment(disk, salt),
        JournalFixture.IDENTITY,
        JournalFixture.SMALL,
        knownDurable);
  }

  /** Writes less than a segment, because rotation would fsync on the writing thread. */
  private static void write(Journal journal, JournalModel model, SplittableRandom random) {
    for (int i = random.nextInt(6); i >= 0; i--) {
      model.append(journal, POOL.any(random));
    }
    journal.write();
  }

  private static void await(ExecutorService thread, Runnable task) {
    try {
      thread.submit(task).get();
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }
}
