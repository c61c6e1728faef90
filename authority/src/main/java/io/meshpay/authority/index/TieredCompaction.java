package io.meshpay.authority.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Schedules and runs the tiered compaction of the history index. The oldest eight runs of a level
 * are merged into one run of the next level, leaving at most seven per level. (This is the
 * log-structured merge tree of O'Neil, Cheng, Gawlick and O'Neil, 1996, with tiers.)
 *
 * <p>Each level has at most one merge in progress, and the lowest level has priority, so a small
 * merge never waits for a large merge. Not thread-safe.
 */
final class TieredCompaction {
  /** The number of input runs per merge. */
  static final int FAN_OUT = 8;

  private final HistoryDirectory folder;
  private final Map<Integer, RunMerge> inProgress = new TreeMap<>();

  /**
   * The run count when a merge last lacked disk space. The merge is retried when the count changes.
   */
  private int runCountAtDiskFull;

  TieredCompaction(HistoryDirectory folder) {
    this.folder = folder;
  }

  boolean hasWork(List<SortedRun> runs) {
    return !inProgress.isEmpty()
        || (runs.size() != runCountAtDiskFull && lowestFullLevel(runs) != null);
  }

  /** Returns whether some level has enough runs for two merges. */
  static boolean isBehind(List<SortedRun> runs) {
    Map<Integer, Integer> counts = new TreeMap<>();
    for (SortedRun run : runs) {
      counts.merge(run.range().level(), 1, Integer::sum);
    }
    return counts.values().stream().anyMatch(count -> count >= 2 * FAN_OUT);
  }

  /** Performs a bounded amount of work; returns the merge that it completed, or null. */
  @Nullable RunMerge step(List<SortedRun> runs) throws IOException {
    List<SortedRun> inputs = lowestFullLevel(runs);
    if (inputs != null) {
      int level = inputs.getFirst().range().level();
      if (!inProgress.containsKey(level)) {
        // Require twice the space, so that the same amount stays free for the journal.
        if (folder.hasRoom(2 * fileBytes(inputs))) {
          inProgress.put(level, folder.merge(inputs));
        } else {
          runCountAtDiskFull = runs.size();
        }
      }
    }
    if (inProgress.isEmpty()) {
      return null;
    }
    Map.Entry<Integer, RunMerge> lowest = inProgress.entrySet().iterator().next();
    if (!lowest.getValue().step()) {
      return null;
    }
    inProgress.remove(lowest.getKey());
    return lowest.getValue();
  }

  void close() throws IOException {
    for (RunMerge merge : inProgress.values()) {
      merge.close();
    }
    inProgress.clear();
  }

  private static long fileBytes(List<SortedRun> runs) {
    return runs.stream().mapToLong(run -> RunFormat.fileBytes(run.range().entries())).sum();
  }

  /** Returns the oldest runs of the lowest level that has enough to merge. */
  private static @Nullable List<SortedRun> lowestFullLevel(List<SortedRun> runs) {
    Map<Integer, List<SortedRun>> levels = new TreeMap<>();
    for (SortedRun run : runs) {
      levels.computeIfAbsent(run.range().level(), level -> new ArrayList<>()).add(run);
    }
    for (List<SortedRun> level : levels.values()) {
      if (level.size() >= FAN_OUT) {
        return List.copyOf(level.subList(0, FAN_OUT));
      }
    }
    return null;
  }
}
