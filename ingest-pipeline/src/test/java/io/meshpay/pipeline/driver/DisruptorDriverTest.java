package io.meshpay.pipeline.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.pipeline.request.SlotFactory;
import io.meshpay.pipeline.request.SlotQueue;
import io.meshpay.testing.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class DisruptorDriverTest {
  private static final int BATCH_SLOTS_MAX = 8;
  private static final BatchHandler NOTHING = (_, _) -> {};

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<DisruptorDriver> drivers = new ArrayList<>();
  private @Nullable Semaphore turns;
  private int slots = 64;
  private int commitSlotsMax = BATCH_SLOTS_MAX;

  @AfterEach
  void threadsEndOnClose() throws InterruptedException {
    drivers.forEach(DisruptorDriver::close);
    for (Thread thread : threads) {
      thread.join();
    }
  }

  @Test
  void oneThreadRunsALoneRequestToCompletion() {
    List<Thread> runners = new CopyOnWriteArrayList<>();
    BatchHandler recording = (_, _) -> runners.add(Thread.currentThread());
    DisruptorDriver driver = start(() -> false, recording, recording, recording);
    for (int request = 0; request < 5; request++) {
      awaitParked();
      publish(driver);
      Await.until(() -> driver.depth() == 0);
    }
    assertEquals(15, runners.size());
    assertEquals(1, Set.copyOf(runners).size());
  }

  @Test
  void blockedGroupsDelayNoEarlierGroup() throws InterruptedException {
    Semaphore entered = new Semaphore(0);
    Semaphore commits = new Semaphore(0);
    Semaphore applies = new Semaphore(1);
    DisruptorDriver driver =
        start(() -> false, NOTHING, gated(entered, applies), gated(entered, commits));
    publish(driver);
    entered.acquire(2);
    publish(driver);
    entered.acquire();
    publish(driver);
    Await.until(() -> driver.depth(Stage.VERIFY) == 0);
    assertEquals(2, driver.depth(Stage.APPLY));
    assertEquals(1, driver.depth(Stage.COMMIT));

    applies.release(2);
    Await.until(() -> driver.depth(Stage.COMMIT) == 3);
    commits.release(2);
    assertTrue(driver.drain(30_000));
    assertEquals(0, driver.depth());
  }

  @Test
  void aTurnTakesTheWaitingRequestsAndIsFreeWhileLaterGroupsBlock() throws InterruptedException {
    Semaphore shared = new Semaphore(0, true);
    turns = shared;
    List<Boolean> unfinished = new CopyOnWriteArrayList<>();
    BatchHandler recording =
        (batch, size) ->
            Stream.of(batch).limit(size).forEach(slot -> unfinished.add(slot.isTurnUnfinished));
    Semaphore commits = new Semaphore(0);
    DisruptorDriver blocked =
        start(() -> false, NOTHING, recording, gated(new Semaphore(0), commits));
    DisruptorDriver other = start(() -> false, NOTHING, NOTHING, NOTHING);
    int requests = 2 * BATCH_SLOTS_MAX + 1;
    for (int i = 0; i < requests; i++) {
      publish(blocked);
    }
    Await.until(shared::hasQueuedThreads);
    publish(other);
    assertEquals(requests, blocked.depth(Stage.VERIFY));

    shared.release();
    Await.until(() -> other.depth() == 0 && unfinished.size() == requests);
    assertEquals(Collections.nCopies(requests - 1, true), unfinished.subList(0, requests - 1));
    assertEquals(false, unfinished.getLast());
    assertEquals(requests, blocked.depth());
    commits.release(requests);
    assertTrue(blocked.drain(30_000));
    assertEquals(1, shared.availablePermits());
  }

  @Test
  void aLargeTurnIsCommittedWholeAndTheNextWaitsForThat() throws InterruptedException {
    slots = 4096;
    commitSlotsMax = 2048;
    Semaphore shared = new Semaphore(0, true);
    turns = shared;
    Semaphore commits = new Semaphore(0);
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    BatchHandler committing =
        (_, size) -> {
          sizes.add(size);
          commits.acquireUninterruptibly();
        };
    DisruptorDriver driver = start(() -> false, NOTHING, NOTHING, committing);
    publish(driver, 700);
    shared.release();
    Await.until(() -> sizes.size() == 1);

    publish(driver, 300);
    awaitParked();
    assertEquals(300, driver.depth(Stage.VERIFY));
    commits.release();
    Await.until(() -> sizes.size() == 2);

    publish(driver, 1023);
    awaitParked();
    assertEquals(1023, driver.depth(Stage.VERIFY));
    publish(driver); // A full turn does not wait.
    Await.until(() -> driver.depth(Stage.COMMIT) == 300 + 1024);
    commits.release(2);
    assertTrue(driver.drain(30_000));
    assertEquals(List.of(700, 300, 1024), sizes);
  }

  @Test
  void fsyncWaitsForALargerBatchOnlyWhileEarlierStagesHaveABacklog() throws InterruptedException {
    slots = 4096;
    commitSlotsMax = 4096;
    Semaphore entered = new Semaphore(0);
    Semaphore verified = new Semaphore(0);
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    DisruptorDriver driver =
        start(
            () -> false, gated(entered, verified), NOTHING, (_, size) -> sizes.add(size), NOTHING);
    publish(driver);
    entered.acquire();
    publish(driver, 3 * 256);

    verified.release(2);
    Await.until(() -> driver.depth(Stage.COMMIT) == 1 + 256);
    awaitParked();
    assertEquals(List.of(), sizes);
    verified.release();
    Await.until(() -> sizes.size() == 1);
    verified.release();

    assertTrue(driver.drain(30_000));
    assertEquals(List.of(1 + 2 * 256, 256), sizes);
  }

  @Test
  void aSmallTurnDelaysNoOther() throws InterruptedException {
    slots = 4096;
    turns = new Semaphore(1, true);
    Semaphore entered = new Semaphore(0);
    Semaphore commits = new Semaphore(0);
    DisruptorDriver driver = start(() -> false, NOTHING, NOTHING, gated(entered, commits));
    publish(driver);
    entered.acquire();
    for (int waiting = 2; waiting <= 64; waiting++) {
      publish(driver);
      int expected = waiting;
      Await.until(() -> driver.depth(Stage.COMMIT) == expected);
    }
    commits.release(64);
    assertTrue(driver.drain(30_000));
  }

  /** The ring is often empty, so every wake-up matters. The stages' counters are not volatile. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void everyGroupSeesEveryRequestOnceAndInOrder(boolean takesTurns) throws InterruptedException {
    if (takesTurns) {
      turns = new Semaphore(1, true);
      slots = 256;
    }
    int requests = 5_000;
    List<CountingStage> stages =
        List.of(new CountingStage(0), new CountingStage(1), new CountingStage(2));
    DisruptorDriver driver = start(() -> false, stages.toArray(BatchHandler[]::new));
    Runnable producer =
        () -> {
          for (int i = 0; i < requests; i++) {
            long place = publish(driver);
            if (i % (takesTurns ? 100 : 3) == 0) {
              Await.until(() -> stages.getLast().published > place || !failures.isEmpty());
            }
          }
        };
    Thread other = Thread.ofPlatform().daemon().start(producer);
    producer.run();
    other.join();
    assertTrue(driver.drain(30_000));
    assertEquals(List.of(), List.copyOf(failures));
    stages.forEach(stage -> assertEquals(2L * requests, stage.published));
  }

  @Test
  void idleWorkYieldsToRequestsAndContinuesWhileLaterGroupsBlock() throws InterruptedException {
    AtomicInteger inFirstGroup = new AtomicInteger();
    Semaphore steps = new Semaphore(0);
    Semaphore entered = new Semaphore(0);
    Semaphore commits = new Semaphore(0);
    Runnable exclusive =
        () -> {
          assertEquals(1, inFirstGroup.incrementAndGet());
          Await.park();
          inFirstGroup.decrementAndGet();
        };
    BooleanSupplier endless =
        () -> {
          exclusive.run();
          steps.release();
          return true;
        };
    DisruptorDriver driver =
        start(endless, (_, _) -> exclusive.run(), NOTHING, gated(entered, commits));
    for (int request = 0; request < 3; request++) {
      steps.acquire();
      publish(driver);
      entered.acquire();
      steps.drainPermits();
      steps.acquire(3);
      commits.release();
    }
    assertTrue(driver.drain(30_000));
    assertEquals(List.of(), List.copyOf(failures));
  }

  @Test
  void failedGroupNeverRunsAgainAndPassesNothingOn() throws InterruptedException {
    RuntimeException bug = new IllegalStateException("a bug");
    AtomicInteger calls = new AtomicInteger();
    AtomicInteger committed = new AtomicInteger();
    BatchHandler failing =
        (_, _) -> {
          calls.incrementAndGet();
          throw bug;
        };
    DisruptorDriver driver =
        start(() -> false, NOTHING, failing, (_, size) -> committed.addAndGet(size));
    publish(driver);
    Await.until(() -> !failures.isEmpty());
    publish(driver);
    assertFalse(driver.drain(50));
    assertSame(bug, failures.peek());
    assertEquals(1, calls.get());
    assertEquals(0, committed.get());
  }

  /** Checks that slots arrive in ring order, and after the previous stage. */
  private static final class CountingStage implements BatchHandler {
    private final int index;
    private long count;
    private volatile long published;

    CountingStage(int index) {
      this.index = index;
    }

    @Override
    public void handle(Slot[] batch, int size) {
      for (int i = 0; i < size; i++) {
        assertEquals(count++, batch[i].requestId);
        assertEquals(index, batch[i].detail++);
      }
      published = count;
    }
  }

  private static BatchHandler gated(Semaphore entered, Semaphore permits) {
    return (_, _) -> {
      entered.release();
      permits.acquireUninterruptibly();
    };
  }

  private DisruptorDriver start(BooleanSupplier idleWork, BatchHandler... stages) {
    StagePlan plan =
        new StagePlan(
            Stream.of(stages).map(List::of).toList(),
            Math.min(2, stages.length - 1),
            new SlotFactory(Long.BYTES, slots),
            slots,
            commitSlotsMax,
            idleWork,
            failures::add);
    DisruptorDriver driver =
        new DisruptorDriver(
            plan,
            task -> {
              Thread thread =
                  Thread.ofPlatform()
                      .daemon()
                      .uncaughtExceptionHandler((_, _) -> {})
                      .unstarted(task);
              threads.add(thread);
              return thread;
            },
            turns);
    drivers.add(driver);
    driver.start();
    return driver;
  }

  private void awaitParked() {
    Await.until(() -> threads.stream().allMatch(each -> each.getState() == Thread.State.WAITING));
  }

  private static void publish(DisruptorDriver driver, int requests) {
    for (int i = 0; i < requests; i++) {
      publish(driver);
    }
  }

  private static long publish(DisruptorDriver driver) {
    long place = driver.claim(1);
    while (place == SlotQueue.FULL) {
      Await.park();
      place = driver.claim(1);
    }
    driver.slot(place).requestId = place;
    driver.slot(place).detail = 0;
    driver.publish(place, 1);
    return place;
  }
}
