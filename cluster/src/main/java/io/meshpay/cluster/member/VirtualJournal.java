package io.meshpay.cluster.member;

import io.meshpay.cluster.member.LedgerCall.Listed;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
 */
final class VirtualJournal {
  static final int WINDOW_POSITIONS = 2_048;

  /** One for each of several peers that catch up at the same time. */
  private static final int WINDOWS_MAX = 8;

  /**
   * @param listed with virtual positions, in ascending order
   */
  private record Window(long lastPosition, List<Listed> listed) {}

  private final CutLog cuts;
  private final LedgerClient client;

  /** Keyed by first position, least recently used first. */
  private final SequencedMap<Long, Window> windows = new LinkedHashMap<>();

  VirtualJournal(CutLog cuts, LedgerClient client) {
    this.cuts = cuts;
    this.client = client;
  }

  /**
   * Returns a page. It ends at the last committed cut at the latest.
   *
   * @throws IOException if a shard that has some of the records is unavailable
   */
  ExecutionsResponse find(ExecutionsRequest request, int messageBytesMax)
      throws IOException, InterruptedException {
    long first = Math.max(1, request.firstPosition());
    long end = CutLog.position(cuts.last());
    if (first > end) {
      return new ExecutionsResponse(request.requestId(), first, List.of());
    }
    Window window = windowWith(first, end);
    int executionsMax = ExecutionsResponse.executionsMax(messageBytesMax);
    List<Execution> page = new ArrayList<>();
    for (Listed each : window.listed()) {
      if (each.position() >= first) {
        if (page.size() >= executionsMax) {
          return new ExecutionsResponse(request.requestId(), each.position(), page);
        }
        page.add(each.execution());
      }
    }
    return new ExecutionsResponse(request.requestId(), window.lastPosition() + 1, page);
  }

  private Window windowWith(long position, long end) throws IOException, InterruptedException {
    long first = position - (position - 1) % WINDOW_POSITIONS;
    Window window = windows.getOrDefault(first, new Window(first - 1, List.of()));
    long last = Math.min(end, first + WINDOW_POSITIONS - 1);
    if (window.lastPosition() < position) {
      List<Listed> listed = new ArrayList<>(window.listed());
      listed.addAll(fetch(window.lastPosition() + 1, last));
      window = new Window(last, listed);
    }
    windows.putLast(first, window);
    if (windows.size() > WINDOWS_MAX) {
      windows.pollFirstEntry();
    }
    return window;
  }

  private List<Listed> fetch(long first, long last) throws IOException, InterruptedException {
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
    ranges.forEach(
        (shard, range) ->
            shards.put(
                shard,
                client.callShard(shard, LedgerCall.EXECUTIONS, range).thenApply(ArrayDeque::new)));
    List<Listed> merged = new ArrayList<>();
    long runStart = first;
    for (CutLog.Run run : runs) {
      Deque<Listed> rest = await(Objects.requireNonNull(shards.get(run.shard())));
      while (!rest.isEmpty() && rest.getFirst().position() < run.firstPosition() + run.records()) {
        Listed next = rest.removeFirst();
        merged.add(new Listed(runStart + next.position() - run.firstPosition(), next.execution()));
      }
      runStart += run.records();
    }
    return merged;
  }

  private static <T> T await(CompletableFuture<T> call) throws IOException, InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException e) {
      throw new IOException("a shard cannot list its executions", e.getCause());
    }
  }
}
