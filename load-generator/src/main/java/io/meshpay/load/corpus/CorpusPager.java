package io.meshpay.load.corpus;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Keeps a sliding window of a corpus resident during a load phase. Its thread reads ahead, so that
 * the load threads do not wait for the disk, and releases the orders that they have passed. The
 * window affects only speed and memory: an order outside it is paged in on access.
 */
public final class CorpusPager implements AutoCloseable {
  /** 130 MB, or five seconds at 100,000 payments/s. */
  static final long AHEAD_ORDERS = 1 << 19;

  /** Payments in flight read their orders again. */
  static final long BEHIND_ORDERS = 1 << 17;

  /** 8 MB. Each release flushes the TLB of the load threads' cores, so steps are large. */
  private static final long STEP_ORDERS = 1 << 15;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Corpus corpus;
  private final LongSupplier slowest;
  private final LongSupplier fastest;
  private final Thread thread = Thread.ofPlatform().name("corpus-pager").unstarted(this::run);
  private volatile boolean isClosed;
  private long released;
  private long loaded;

  private CorpusPager(Corpus corpus, LongSupplier slowest, LongSupplier fastest) {
    this.corpus = corpus;
    this.slowest = slowest;
    this.fastest = fastest;
    loaded = slowest.getAsLong();
  }

  /**
   * Loads the first window and starts the thread. Close the pager before the corpus.
   *
   * @param slowest the next order of the slowest load thread; may be stale
   * @param fastest the same for the fastest one
   */
  public static CorpusPager start(Corpus corpus, LongSupplier slowest, LongSupplier fastest) {
    CorpusPager pager = new CorpusPager(corpus, slowest, fastest);
    pager.slide();
    pager.thread.start();
    return pager;
  }

  private void run() {
    while (!isClosed) {
      slide();
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void slide() {
    long start = slowest.getAsLong() - BEHIND_ORDERS;
    if (start - released >= STEP_ORDERS) {
      corpus.release(released, start);
      released = start;
      loaded = Math.max(loaded, start);
    }
    long end = fastest.getAsLong() + AHEAD_ORDERS;
    for (; loaded < end && !isClosed; loaded += STEP_ORDERS) {
      corpus.load(loaded, loaded + STEP_ORDERS);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
