package io.meshpay.pipeline.request;

import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.rules.Ledger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An internal operation that is queued like a request and keeps its order among the requests as it
 * passes through the pipeline. Each of its callbacks runs on the thread of the corresponding stage.
 *
 * @param ofLedger runs on the thread that owns the ledger
 * @param ofJournal runs on the thread that appends to the journal, after all earlier changes have
 *     been appended
 * @param afterCommit runs on the commit thread, after those changes have been committed
 * @param ifUncommitted runs instead of {@code afterCommit} if the disk has failed, or if no
 *     majority has confirmed that this replica is the leader
 * @param changes receives the changes that {@code ofLedger} makes; null if it makes none, or only
 *     replays committed ones
 */
public record PipelineTask(
    Consumer<Ledger> ofLedger,
    Consumer<Journal> ofJournal,
    Runnable afterCommit,
    Runnable ifUncommitted,
    @Nullable ChangeBatch changes) {
  /** Creates a task that changes nothing and completes in any role. */
  public PipelineTask(
      Consumer<Ledger> ofLedger, Consumer<Journal> ofJournal, Runnable afterCommit) {
    this(ofLedger, ofJournal, afterCommit, afterCommit, null);
  }

  /** Triggers a batch, and therefore a commit, when no request arrives. */
  public static final PipelineTask NO_OP = new PipelineTask(ledger -> {}, journal -> {}, () -> {});

  public static PipelineTask ofLedger(Consumer<Ledger> task, Runnable afterCommit) {
    return new PipelineTask(task, journal -> {}, afterCommit);
  }

  public static PipelineTask ofJournal(Consumer<Journal> task, Runnable afterCommit) {
    return new PipelineTask(ledger -> {}, task, afterCommit);
  }
}
