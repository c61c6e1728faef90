package io.meshpay.cluster.member;

import io.meshpay.authority.history.HistoryUnavailableException;
import io.meshpay.cluster.member.LedgerCall.Listed;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Lists the executed orders of all shards in the order that the {@link CutLog} defines. A page is
 * much smaller than what one call to each shard can fetch, so whole windows of positions are
 * fetched and cached. It blocks, and is not thread-safe.
 *
 * <p>Each shard removes its old segments at its own pace, so the virtual journal can have holes. A
 * page ends before a hole, and a request in a hole is told exactly where that ends: a peer that
 * skipped further would miss another shard's records.
 */
final class VirtualJournal {
  static final int WINDOW_POSITIONS = 2_048;

  /** One for each of several peers that catch up at the same time. */
  private static final int WINDOWS_MAX = 8;

  /**
   * @param listed with virtual positions, in ascending order
   * @param holes the virtual positions of removed records, in ascending order
   */
  private record Window(long lastPosition, List<Listed> listed, List<LedgerCall.Range> holes) {}

  private final CutLog cuts;
  private final LedgerClient client;

  /** Keyed by first position, least recently used first. */
  private final SequencedMap<Long, Window> windows = new LinkedHashMap<>();

  /** By shard, the highest position at which a leader's journal was found to start, or 0. */
  private final long[] firstPositions;

  VirtualJournal(CutLog cuts, LedgerClient client) {
    firstPositions = new long[client.map().shards()];
    this.cuts = cuts;
    this.client = client;
  }

  /**
   * Returns a page. It ends at the last committed cut at the latest.
   *
   * @throws HistoryUnavailableException if the first record has been removed
   * @throws IOException if a shard that has some of the records is unavailable
   */
  ExecutionsResponse find(ExecutionsRequest request, int messageBytesMax)
      throws IOException, InterruptedException {
    long first = Math.max(1, request.firstPosition());
    long end = CutLog.position(cuts.last());
    if (first > end) {
      return new ExecutionsResponse(request.requestId(), first, List.of());
    }
    Window window;
    try {
      window = windowWith(first, end);
    } catch (IOException failure) {
      if (!findRemovals()) {
        throw failure;
      }
      window = windowWith(first, end);
    }
    long next = window.lastPosition() + 1;
    for (LedgerCall.Range hole : window.holes()) {
      if (hole.last() >= first) {
        next = Math.min(next, hole.first());
      }
    }
    if (next <= first) {
      throw new HistoryUnavailableException(nextAvailable(first), null);
    }
    int executionsMax = ExecutionsResponse.executionsMax(messageBytesMax);
    List<Execution> page = new ArrayList<>();
    for (Listed each : window.listed()) {
      if (each.position() >= first && each.position() < next) {
        if (page.size() >= executionsMax) {
          return new ExecutionsResponse(request.requestId(), each.position(), page);
        }
        page.add(each.execution());
      }
    }
    return new ExecutionsResponse(request.requestId(), next, page);
  }

  /** Asks where the shards' journals start, and returns whether any starts later than was known. */
  private boolean findRemovals() throws IOException, InterruptedException {
    long[] before = firstPositions.clone();
    await(client.callAll(LedgerCall.FIRST_POSITION))
        .forEach((shard, first) -> firstPositions[shard] = Math.max(before[shard], first));
    return !Arrays.equals(before, firstPositions);
  }

  /** Returns the first virtual position after a removed one that is not known to be removed. */
  private long nextAvailable(long removed) throws IOException {
    List<Long> last = cuts.last();
    List<Long> passed = cuts.positionsAt(removed);
    long next = CutLog.position(last) + 1;
    for (int shard = 0; shard < last.size(); shard++) {
      long position = Math.max(firstPositions[shard], passed.get(shard) + 1);
      if (position <= last.get(shard)) {
        next = Math.min(next, cuts.virtualPosition(shard, position));
      }
    }
    return next;
  }

  private Window windowWith(long position, long end) throws IOException, InterruptedException {
    long first = position - (position - 1) % WINDOW_POSITIONS;
    Window window = windows.getOrDefault(first, new Window(first - 1, List.of(), List.of()));
    long last = Math.min(end, first + WINDOW_POSITIONS - 1);
    if (window.lastPosition() < position) {
      window = extend(window, last);
    }
    windows.putLast(first, window);
    if (windows.size() > WINDOWS_MAX) {
      windows.pollFirstEntry();
    }
    return window;
  }

  private Window extend(Window window, long last) throws IOException, InterruptedException {
    long first = window.lastPosition() + 1;
    List<CutLog.Run> runs = cuts.runs(first, last);
    // The runs of one shard follow each other in its journal, so one call fetches them all.
    Map<Integer, LedgerCall.Range> ranges = new HashMap<>();
    for (CutLog.Run run : runs) {
      ranges.merge(
          run.shard(),
          new LedgerCall.Range(run.firstPosition(), run.firstPosition() + run.records() - 1),
          (earlier, later) -> new LedgerCall.Range(earlier.first(), later.last()));
    }
    Map<Integer, CompletableFuture<Deque<Listed>>> shards = new HashMap<>();
    ranges.forEach((shard, range) ->
        shards.put(shard, fetchAvailable(shard, range).thenApply(ArrayDeque::new)));
    List<Listed> merged = new ArrayList<>(window.listed());
    List<LedgerCall.Range> holes = new ArrayList<>(window.holes());
    long runStart = first;
    for (CutLog.Run run : runs) {
      Deque<Listed> rest = await(Objects.requireNonNull(shards.get(run.shard())));
      while (!rest.isEmpty() && rest.getFirst().position() < run.firstPosition() + run.records()) {
        Listed next = rest.removeFirst();
        merged.add(new Listed(runStart + next.position() - run.firstPosition(), next.execution()));
      }
      long removed = Math.min(run.records(), firstPositions[run.shard()] - run.firstPosition());
      if (removed > 0) {
        holes.add(new LedgerCall.Range(runStart, runStart + removed - 1));
      }
      runStart += run.records();
    }
    return new Window(last, merged, holes);
  }

  private CompletableFuture<List<Listed>> fetchAvailable(int shard, LedgerCall.Range range) {
    long first = Math.max(range.first(), firstPositions[shard]);
    return first > range.last()
        ? CompletableFuture.completedFuture(List.of())
        : client.callShard(shard, LedgerCall.EXECUTIONS, new LedgerCall.Range(first, range.last()));
  }

  private static <T> T await(CompletableFuture<T> call) throws IOException, InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw new IOException("a shard cannot list its executions", e.getCause());
    }
  }
}
