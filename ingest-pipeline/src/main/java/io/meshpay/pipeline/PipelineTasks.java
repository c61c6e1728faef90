package io.meshpay.pipeline;

import io.meshpay.pipeline.admission.Ingress;
import io.meshpay.pipeline.apply.ApplyStage;
import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.commit.NotLeaderException;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.journal.format.JournalMerkleTree;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.rules.Ledger;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs other threads' operations on the ledger and the journal as {@link PipelineTask}s, and
 * returns their results as futures. Thread-safe. The {@link Pipeline} methods of the same names
 * state the contracts.
 */
final class PipelineTasks {
  private final Ingress ingress;
  private final ApplyStage applyStage;
  private final Journal journal;
  private final CommitPort port;
  private final LongSupplier clockMicros;

  PipelineTasks(
      Ingress ingress,
      ApplyStage applyStage,
      Journal journal,
      CommitPort port,
      LongSupplier clockMicros) {
    this.ingress = ingress;
    this.applyStage = applyStage;
    this.journal = journal;
    this.port = port;
    this.clockMicros = clockMicros;
  }

  <T> CompletableFuture<T> read(Function<Ledger, T> read) {
    CompletableFuture<T> result = new CompletableFuture<>();
    publish(
        PipelineTask.ofLedger(ledger -> complete(result, () -> read.apply(ledger)), () -> {}),
        result);
    return result;
  }

  <T> CompletableFuture<T> read(Function<Ledger, T> read, Consumer<T> use) {
    CompletableFuture<T> taken = new CompletableFuture<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    publish(
        PipelineTask.ofLedger(
            ledger -> complete(taken, () -> read.apply(ledger)),
            () -> complete(result, () -> consume(taken, use))),
        result);
    return result;
  }

  <T> CompletableFuture<T> readForResponse(Function<Ledger, T> read, Consumer<T> use) {
    CompletableFuture<T> taken = new CompletableFuture<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable respond = () -> complete(result, () -> consume(taken, use));
    Runnable ifUncommitted =
        () -> {
          // Only a single machine remains the leader with a failed journal.
          if (journal.isBroken() && port.role() == Role.LEADER) {
            respond.run();
          } else {
            result.completeExceptionally(new NotLeaderException());
          }
        };
    publish(
        new PipelineTask(
            ledger -> complete(taken, () -> read.apply(ledger)),
            _ -> {},
            respond,
            ifUncommitted,
            null),
        result);
    return result;
  }

  <T> CompletableFuture<T> readAsLeader(Function<Ledger, T> read) {
    CompletableFuture<T> taken = new CompletableFuture<>();
    return runAsLeader(ledger -> complete(taken, () -> read.apply(ledger)), taken, null);
  }

  <T> CompletableFuture<T> change(BiFunction<Ledger, ChangeBatch, T> change) {
    CompletableFuture<T> taken = new CompletableFuture<>();
    ChangeBatch changes = new ChangeBatch(0);
    Consumer<Ledger> apply =
        ledger -> {
          if (applyStage.mayChange() && journal.hasSpaceAfter(ledger.journalPosition())) {
            changes.reset(ledger.journalPosition());
            taken.complete(change.apply(ledger, changes));
          } else {
            taken.completeExceptionally(new NotLeaderException());
          }
        };
    return runAsLeader(apply, taken, changes);
  }

  CompletableFuture<Long> rotateJournal() {
    CompletableFuture<Long> result = new CompletableFuture<>();
    Consumer<Journal> rotate =
        appended -> {
          appended.rotate();
          result.complete(appended.position());
        };
    publish(PipelineTask.ofJournal(rotate, () -> {}), result);
    return result;
  }

  CompletableFuture<Boolean> retryJournalShortage() {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Consumer<Journal> retry =
        appended -> {
          appended.retryAllocation();
          result.complete(true);
        };
    publish(PipelineTask.ofJournal(retry, () -> {}), result);
    return result;
  }

  CompletableFuture<TreeHead> treeHead() {
    // The tree keeps growing during the fsync, so the head is captured first.
    CompletableFuture<TreeHead> taken = new CompletableFuture<>();
    CompletableFuture<TreeHead> result = new CompletableFuture<>();
    publish(
        PipelineTask.ofJournal(
            appended -> complete(taken, () -> headOf(appended.tree())),
            () -> complete(result, () -> consume(taken, this::requireDurable))),
        result);
    return result;
  }

  private TreeHead headOf(JournalMerkleTree tree) {
    return new TreeHead(tree.size(), clockMicros.getAsLong(), tree.root());
  }

  private void requireDurable(TreeHead head) {
    if (journal.durablePosition() < head.treeSize()) {
      throw new IllegalStateException("the journal has changes that are not durable yet");
    }
  }

  private <T> CompletableFuture<T> runAsLeader(
      Consumer<Ledger> ofLedger, CompletableFuture<T> taken, @Nullable ChangeBatch changes) {
    CompletableFuture<T> result = new CompletableFuture<>();
    publish(
        new PipelineTask(
            ofLedger,
            _ -> {},
            () -> complete(result, taken::join),
            () -> result.completeExceptionally(new NotLeaderException()),
            changes),
        result);
    return result;
  }

  private <T> T consume(CompletableFuture<T> taken, Consumer<T> use) {
    if (port.role() == Role.DIVERGED) {
      throw new NotLeaderException(); // The value may depend on changes that were never committed.
    }
    T value = taken.join(); // Already completed by an earlier stage.
    use.accept(value);
    return value;
  }

  private void publish(PipelineTask task, CompletableFuture<?> result) {
    if (!ingress.publish(task)) {
      result.completeExceptionally(new RejectedExecutionException("the pipeline queue is full"));
    }
  }

  private static <T> void complete(CompletableFuture<T> result, Supplier<T> value) {
    try {
      result.complete(value.get());
    } catch (RuntimeException failure) {
      result.completeExceptionally(failure); // A bug in a reader must not stop payments.
    }
  }
}
