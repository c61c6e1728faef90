package io.meshpay.authority.index;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Incrementally merges adjacent history index runs of one level into a single run.
 *
 * <p>Comparing the inputs' entries mispredicts several branches per entry. Instead, each input has
 * a <i>rank</i>: one number made of its entry's account prefix, the role, and the input's index.
 * The runs are adjacent, so among entries of one account, ranks order exactly as entries do. Full
 * comparisons are needed only when the account changes, because accounts may share a prefix.
 */
final class RunMerge implements AutoCloseable {
  private static final int STEP_ENTRIES = 16 * 1024;

  private static final int INPUT_BITS = 3;
  private static final int INPUTS_MAX = 1 << INPUT_BITS;

  /** The bits of a rank below the prefix: the role and the input's index. */
  private static final int SUFFIX_BITS = 1 + INPUT_BITS;

  /** The rank of an input without entries. No entry has its prefix. */
  private static final long EXHAUSTED = Long.MAX_VALUE;

  private final List<SortedRun> inputs;
  private final RunRange range;
  private final RunWriter writer;

  private final RunMergeInput[] heads;
  private final long[] ranks;

  /** The account of the last entry written; initially the lowest possible account. */
  private final UnsafeBuffer account = new UnsafeBuffer(new byte[PublicKey.BYTES]);

  private RunMerge(
      List<SortedRun> inputs,
      RunRange range,
      RunWriter writer,
      RunMergeInput[] heads,
      long[] ranks) {
    this.inputs = inputs;
    this.range = range;
    this.writer = writer;
    this.heads = heads;
    this.ranks = ranks;
  }

  /** Starts merging adjacent runs, given oldest first. */
  static RunMerge start(Disk disk, JournalIdentity identity, List<SortedRun> runs)
      throws IOException {
    if (runs.size() > INPUTS_MAX) {
      throw new IllegalArgumentException("cannot merge more than " + INPUTS_MAX + " runs");
    }
    RunMergeInput[] heads = new RunMergeInput[runs.size()];
    long[] ranks = new long[runs.size()];
    long entries = 0;
    for (int input = 0; input < heads.length; input++) {
      heads[input] = new RunMergeInput(runs.get(input));
      ranks[input] = advance(heads[input], input);
      entries = Math.addExact(entries, runs.get(input).range().entries());
    }
    RunRange range =
        new RunRange(
            runs.getFirst().range().firstPosition(),
            runs.getLast().range().lastPosition(),
            entries,
            runs.getFirst().range().level() + 1);
    return new RunMerge(
        List.copyOf(runs), range, new RunWriter(disk, identity, range), heads, ranks);
  }

  List<SortedRun> inputs() {
    return inputs;
  }

  /** Returns the range of the merged run. */
  RunRange range() {
    return range;
  }

  /** Performs a bounded amount of work; returns whether the merge is complete. */
  boolean step() throws IOException {
    for (int i = 0; i < STEP_ENTRIES; i++) {
      long rank = lowestRank();
      if (rank == EXHAUSTED) {
        writer.finish();
        writer.close();
        return true;
      }
      int input = (int) rank & (INPUTS_MAX - 1);
      if (HistoryEntryLayout.compareAccounts(
              heads[input].buffer(), heads[input].index(), account, 0)
          != 0) {
        input = lowestWithSamePrefix(input);
        account.putBytes(0, heads[input].buffer(), heads[input].index(), PublicKey.BYTES);
      }
      writer.append(heads[input].buffer(), heads[input].index());
      ranks[input] = advance(heads[input], input);
    }
    return false;
  }

  /** Aborts an unfinished merge and deletes its output. */
  @Override
  public void close() throws IOException {
    writer.close();
  }

  /** Moves an input to its next entry, and returns its rank. */
  private static long advance(RunMergeInput head, int input) throws IOException {
    if (!head.next()) {
      return EXHAUSTED;
    }
    long prefix =
        HistoryEntryLayout.accountPrefix(head.buffer(), head.index()) >>> (SUFFIX_BITS + 2);
    long role = HistoryEntryLayout.roleBit(head.buffer(), head.index());
    return prefix << SUFFIX_BITS | role << INPUT_BITS | input;
  }

  private long lowestRank() {
    long lowest = EXHAUSTED;
    for (long rank : ranks) {
      lowest = Math.min(lowest, rank);
    }
    return lowest;
  }

  private int lowestWithSamePrefix(int first) {
    int lowest = first;
    for (int input = 0; input < ranks.length; input++) {
      boolean hasSamePrefix = (ranks[input] ^ ranks[first]) >>> SUFFIX_BITS == 0;
      if (hasSamePrefix && input != first && heads[input].isBefore(heads[lowest])) {
        lowest = input;
      }
    }
    return lowest;
  }
}
