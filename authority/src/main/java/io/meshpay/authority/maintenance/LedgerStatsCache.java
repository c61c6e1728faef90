package io.meshpay.authority.maintenance;

import io.meshpay.authority.data.LedgerStats;
import io.meshpay.pipeline.Pipeline;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes ledger statistics available to other threads, because only the pipeline's apply thread may
 * access the ledger. At most one read is in flight, so that frequent callers cannot fill the
 * pipeline's ring buffer.
 */
public final class LedgerStatsCache {
  private static final long TIMEOUT_MILLIS = 1_000;

  private final Supplier<CompletableFuture<LedgerStats>> source;
  private volatile LedgerStats last;
  private @Nullable CompletableFuture<LedgerStats> inFlight;

  /**
   * @param first the statistics from before the pipeline took over the ledger
   */
  public LedgerStatsCache(Pipeline pipeline, LedgerStats first) {
    this(() -> pipeline.read(LedgerStats::of), first);
  }

  /**
   * @param source starts one read
   */
  public LedgerStatsCache(Supplier<CompletableFuture<LedgerStats>> source, LedgerStats first) {
    this.source = source;
    last = first;
  }

  /** Returns the cached statistics. */
  public LedgerStats last() {
    return last;
  }

  /**
   * Reads fresh statistics. The future never fails: if the pipeline is overloaded or stopped, it
   * yields the cached ones.
   *
   * <p>It may complete on the apply thread, so callers must continue on their own thread.
   */
  public synchronized CompletableFuture<LedgerStats> refresh() {
    CompletableFuture<LedgerStats> current = inFlight;
    if (current == null || current.isDone()) {
      current =
          source
              .get()
              .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
              .handle((stats, failure) -> stats == null ? last : store(stats));
      inFlight = current;
    }
    return current;
  }

  private LedgerStats store(LedgerStats stats) {
    last = stats;
    return stats;
  }
}
