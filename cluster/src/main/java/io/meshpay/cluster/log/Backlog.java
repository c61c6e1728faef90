package io.meshpay.cluster.log;

import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.state.recovery.ChangeBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The committed entries whose effects are not yet durable on this replica, oldest first. The log
 * bounds their size by waiting for their futures. Not thread-safe.
 */
final class Backlog {
  /**
   * One entry. It is durable when the journal has reached its position and no file write is
   * pending.
   */
  static final class Item {
    final CompletableFuture<Void> durable = new CompletableFuture<>();
    private final Checkpoint after;
    private final @Nullable ChangeBatch changes;
    boolean isWritingFile;

    private Item(Checkpoint after, @Nullable ChangeBatch changes) {
      this.after = after;
      this.changes = changes;
    }
  }

  private final Deque<Item> items = new ArrayDeque<>();

  /** The last items, which the pipeline has not been given. A long backlog is never rescanned. */
  private final Deque<Item> unoffered = new ArrayDeque<>();

  private Checkpoint checkpoint;

  Backlog(Checkpoint start) {
    checkpoint = start;
  }

  /** Returns the checkpoint after the last durable entry. */
  Checkpoint checkpoint() {
    return checkpoint;
  }

  Item add(Checkpoint after, @Nullable ChangeBatch changes) {
    Item item = new Item(after, changes);
    items.add(item);
    unoffered.add(item);
    return item;
  }

  /** Removes the entries that have become durable, and passes their futures on in order. */
  void trim(long durablePosition, Consumer<CompletableFuture<Void>> complete) {
    for (Item first = items.peek();
        first != null && !first.isWritingFile && first.after.position() <= durablePosition;
        first = items.peek()) {
      if (unoffered.size() == items.size()) {
        unoffered.remove();
      }
      items.remove();
      if (first.after.index() > checkpoint.index()) {
        checkpoint = first.after;
      }
      complete.accept(first.durable);
    }
  }

  /**
   * Adopts the checkpoint of a copy of another replica, which has the effects of all entries up to
   * it.
   */
  void advanceTo(Checkpoint copied) {
    checkpoint = copied;
  }

  /** Has a follower's pipeline replay the changes, as far as its queue has room. */
  void offerTo(Pipeline pipeline) {
    while (!unoffered.isEmpty()) {
      ChangeBatch changes = unoffered.element().changes;
      if (changes != null && changes.size() > 0 && !pipeline.offer(replayOf(changes))) {
        return;
      }
      unoffered.remove();
    }
  }

  private static PipelineTask replayOf(ChangeBatch changes) {
    return new PipelineTask(
        ledger -> {
          // A preference from an earlier leadership could refuse a replayed vote.
          ledger.prefer(List.of());
          changes.replay(ledger);
        },
        journal -> {
          if (!journal.isBroken()) {
            changes.appendTo(journal);
          }
        },
        () -> {});
  }

  /** Forgets what was offered, because the pipeline has been closed. */
  void rewind() {
    unoffered.clear();
    unoffered.addAll(items);
  }
}
