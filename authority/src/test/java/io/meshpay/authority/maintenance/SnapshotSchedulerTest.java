package io.meshpay.authority.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.peer.sync.TestReplicas;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the snapshot scheduler on a real state, with a fake clock and direct calls instead of its
 * thread.
 */
@Tag("slow")
final class SnapshotSchedulerTest {
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final int SNAPSHOT_SECONDS = 3_600;

  @TempDir Path temporary;
  private final SegmentStats stats = new SegmentStats();
  private AuditFixture fixture;
  private AuthorityFixture folder;
  private Path archive;
  private DataDirectory directory;
  private OpenedStorage state;
  private SnapshotScheduler scheduler;
  private long nowNanos = Long.MAX_VALUE - 5;
  private boolean isBusy;
  private boolean isSlow;
  private @Nullable Error breakdown;
  private long payments;

  @BeforeEach
  void open() throws Exception {
    folder = new AuthorityFixture(temporary);
    fixture = new AuditFixture(folder);
    archive = Files.createDirectory(temporary.resolve("archive"));
    AuthorityConfig config =
        folder.with(
            new JournalConfig("commit", false, SEGMENT_BYTES, SNAPSHOT_SECONDS, SEGMENT_BYTES)
                .with(new SegmentPolicy("archive", archive, 0)));
    directory = folder.openData();
    state = folder.openState(directory, config);
    SegmentRetention segments =
        new SegmentRetention(
            config.journal().segments(),
            directory,
            folder.owner(),
            stats,
            new SegmentRetention.Source(
                state.rebuild().journal(),
                state.rebuild().identity(),
                () -> CompletableFuture.completedFuture(state.journal().durablePosition())),
            new PruneGuard(
                folder.committee,
                0,
                List.of(),
                new TestReplicas().check,
                state.rebuild().journal(),
                state.rebuild().identity(),
                () -> nowNanos),
            () -> nowNanos);
    scheduler =
        new SnapshotScheduler(
            config,
            state.journal(),
            state.rebuild().journal(),
            new SnapshotBuilder(state.rebuild(), directory, config.limits()),
            this::rotate,
            segments,
            () -> nowNanos);
    scheduler.open();
  }

  @AfterEach
  void close() throws Exception {
    state.journal().close();
    state.store().close();
    directory.close();
  }

  /** Mimics the pipeline: the segment is closed by the commit that follows the response. */
  private CompletableFuture<SnapshotPoint> rotate() {
    if (isBusy) {
      return CompletableFuture.failedFuture(new RejectedExecutionException("the ring is full"));
    }
    if (breakdown != null) {
      throw breakdown;
    }
    awaitNextSegment();
    state.journal().rotate();
    SnapshotPoint point = new SnapshotPoint(state.journal().position(), null);
    return isSlow
        ? new CompletableFuture<SnapshotPoint>()
            .completeOnTimeout(point, 1_500, TimeUnit.MILLISECONDS)
        : CompletableFuture.completedFuture(point);
  }

  /**
   * Waits for the next segment, which is preallocated in the background. Until then the current one
   * stays open.
   */
  private void awaitNextSegment() {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (state.journal().freeBytes() <= SEGMENT_BYTES) {
      assertTrue(System.nanoTime() - deadlineNanos < 0, "no next segment is made");
      Await.park();
    }
  }

  private void pay() {
    TransferOrder order = fixture.order(folder.payer, 1, payments++);
    fixture.append(state.journal(), order);
    fixture.append(state.journal(), fixture.certificate(order, folder.authorityKey));
    state.journal().commit();
  }

  private void runAfter(long seconds) throws Exception {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    scheduler.runIfDue();
    state.journal().commit();
    scheduler.runIfDue();
  }

  private Path snapshot(long position) {
    return folder.config.data().resolve("snapshots/%020d.snapshot".formatted(position));
  }

  private Path obstacle(String name) throws IOException {
    Path obstacle = folder.config.data().resolve(name);
    Files.createDirectories(obstacle.resolve("within"));
    return obstacle;
  }

  private static void remove(Path obstacle) throws IOException {
    Files.delete(obstacle.resolve("within"));
    Files.delete(obstacle);
  }

  private List<String> segments() throws IOException {
    return state.rebuild().journal().list().stream()
        .filter(name -> name.endsWith(".journal"))
        .toList();
  }

  private void assertNoDraft() {
    assertFalse(Files.exists(directory.draft()));
    assertFalse(Files.exists(folder.config.data().resolve("snapshots/draft.part")));
  }

  @Test
  void coversACorruptSegmentAtOnceAndOnlyOnce() throws Exception {
    pay();
    scheduler.cover(1, this::rotate);
    scheduler.runIfDue();
    assertEquals(2, scheduler.lastPosition());

    pay();
    scheduler.cover(1, this::rotate);
    scheduler.runIfDue();
    assertEquals(1, scheduler.created());
  }

  @Test
  void lowestByteLimitWaitsForAFullSegment() throws Exception {
    pay();
    runAfter(1);
    assertEquals(0, scheduler.created());

    awaitNextSegment();
    state.journal().rotate();
    state.journal().commit();
    pay();
    runAfter(1);
    assertEquals(1, scheduler.created());

    pay();
    runAfter(1);
    assertEquals(1, scheduler.created());
  }

  @Test
  void takesSnapshotAfterIntervalIfStateChanged() throws Exception {
    runAfter(SNAPSHOT_SECONDS);
    assertEquals(0, scheduler.created());
    assertEquals(0, scheduler.ageMillis());
    pay();
    runAfter(0);
    assertEquals(1, scheduler.created());
    assertEquals(2, scheduler.lastPosition());
    assertTrue(Files.exists(snapshot(2)));
    assertNoDraft();
    pay();
    runAfter(SNAPSHOT_SECONDS - 1);
    assertEquals(1, scheduler.created());
    assertEquals(TimeUnit.SECONDS.toMillis(SNAPSHOT_SECONDS - 1), scheduler.ageMillis());
    runAfter(1);
    assertEquals(2, scheduler.created());
    assertEquals(0, scheduler.failed());
  }

  @Test
  void retriesAfterDiskFailureUntilSnapshotSucceeds() throws Exception {
    for (String name : List.of("snapshots/draft.part", "snapshot.map", "snapshots")) {
      long made = scheduler.created();
      long failed = scheduler.failed();
      Path aside = temporary.resolve("aside");
      boolean isWhole = name.equals("snapshots");
      if (isWhole) {
        Files.move(folder.config.data().resolve(name), aside);
      }
      Path obstacle = isWhole ? null : obstacle(name);
      pay();
      runAfter(SNAPSHOT_SECONDS);
      assertEquals(failed + 1, scheduler.failed(), name);
      runAfter(0);
      assertEquals(failed + 1, scheduler.failed(), name);
      runAfter(1);
      assertEquals(failed + 2, scheduler.failed(), name);
      runAfter(1);
      assertEquals(failed + 2, scheduler.failed(), name);
      assertEquals(made, scheduler.created(), name);
      assertTrue(scheduler.ageMillis() > 0);
      if (obstacle == null) {
        Files.move(aside, folder.config.data().resolve(name));
      } else {
        remove(obstacle);
      }
      runAfter(1);
      assertEquals(made + 1, scheduler.created(), name);
      assertEquals(failed + 2, scheduler.failed(), name);
      assertTrue(Files.exists(snapshot(state.journal().durablePosition())), name);
      assertEquals(0, scheduler.ageMillis());
      assertNoDraft();
    }
  }

  @Test
  void treatsJvmErrorAsRetryableFailure() throws Exception {
    pay();
    for (Error error : List.of(new OutOfMemoryError("heap"), new StackOverflowError())) {
      breakdown = error;
      long failed = scheduler.failed();
      runAfter(SNAPSHOT_SECONDS);
      assertEquals(failed + 1, scheduler.failed());
    }
    breakdown = null;
    runAfter(SNAPSHOT_SECONDS);
    assertEquals(1, scheduler.created());
    assertEquals(2, scheduler.failed());
  }

  @Test
  void backsOffUpToFiveMinutes() throws Exception {
    Path obstacle = obstacle("snapshots/draft.part");
    pay();
    runAfter(SNAPSHOT_SECONDS);
    long failed = 1;
    for (long pause : new long[] {1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300}) {
      runAfter(pause - 1);
      assertEquals(failed, scheduler.failed(), () -> "before " + pause + " s");
      runAfter(1);
      assertEquals(++failed, scheduler.failed(), () -> "after " + pause + " s");
    }
    remove(obstacle);
    runAfter(300);
    assertEquals(1, scheduler.created());
    obstacle = obstacle("snapshots/draft.part");
    pay();
    runAfter(SNAPSHOT_SECONDS);
    remove(obstacle);
    runAfter(1);
    assertEquals(2, scheduler.created());
  }

  @Test
  void failingSnapshotRotatesOnlyOneSegment() throws Exception {
    Path obstacle = obstacle("snapshots/draft.part");
    pay();
    runAfter(SNAPSHOT_SECONDS);
    for (int i = 0; i < 5; i++) {
      pay();
      runAfter(300);
    }
    assertEquals(6, scheduler.failed());
    assertEquals(2, segments().size());
    remove(obstacle);
    runAfter(300);
    assertEquals(2, scheduler.lastPosition());
    runAfter(SNAPSHOT_SECONDS);
    assertEquals(12, scheduler.lastPosition());
  }

  @Test
  void retriesImmediatelyWhenPipelineIsBusy() throws Exception {
    pay();
    isBusy = true;
    runAfter(SNAPSHOT_SECONDS);
    isBusy = false;
    runAfter(0);
    assertEquals(1, scheduler.created());
    assertEquals(0, scheduler.failed());
  }

  @Test
  void waitsForRotationOnSlowDisk() throws Exception {
    pay();
    isSlow = true;
    runAfter(SNAPSHOT_SECONDS);
    assertEquals(1, scheduler.created());
    assertEquals(2, segments().size());
  }

  @Test
  void discardsUnfinishedSnapshotAtStartup() throws Exception {
    Files.write(directory.draft(), new byte[3]);
    Files.write(folder.config.data().resolve("snapshots/draft.part"), new byte[3]);
    scheduler.open();
    assertNoDraft();
  }

  @Test
  void archivesSegmentsWhenArchiveReturnsWithoutNewPayments() throws Exception {
    Path aside = temporary.resolve("aside");
    Files.move(archive, aside);
    for (int i = 0; i < 2; i++) {
      pay();
      runAfter(SNAPSHOT_SECONDS);
    }
    assertEquals(2, scheduler.created());
    assertEquals(3, segments().size());
    assertEquals(1, stats.failures());
    runAfter(1);
    assertEquals(2, stats.failures());
    Files.move(aside, archive);
    runAfter(2);
    assertEquals(1, stats.archived());
    assertEquals(2, segments().size());
    assertEquals(2, stats.failures());
    assertEquals(2, scheduler.created());
    assertEquals(0, scheduler.failed());
  }
}
