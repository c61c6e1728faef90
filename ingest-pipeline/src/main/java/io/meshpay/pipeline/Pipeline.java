package io.meshpay.pipeline;

import io.meshpay.pipeline.admission.FrameRouter;
import io.meshpay.pipeline.admission.Ingress;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.answer.CommitStage;
import io.meshpay.pipeline.apply.ApplyStage;
import io.meshpay.pipeline.apply.JournalStage;
import io.meshpay.pipeline.apply.SigningTime;
import io.meshpay.pipeline.drive.Driver;
import io.meshpay.pipeline.measure.PipelineCounters;
import io.meshpay.pipeline.measure.PipelineTimings;
import io.meshpay.pipeline.measure.PipelineTimings.Stage;
import io.meshpay.pipeline.request.Service;
import io.meshpay.pipeline.request.SlotQueue;
import io.meshpay.pipeline.request.Task;
import io.meshpay.pipeline.signature.VerifyStage;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.journal.Journal;
import io.meshpay.state.journal.JournalTree;
import io.meshpay.state.rules.Ledger;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * From a received message to its answer. Event loops put messages into a queue ({@link Ingress});
 * then their signatures are verified ({@link VerifyStage}), they are applied to the ledger ({@link
 * ApplyStage}), what that changed is appended to the journal ({@link JournalStage}), the disk takes
 * it in, and the answers are signed and sent ({@link CommitStage}).
 *
 * <p>These {@linkplain Stages stages} are plain objects, which a {@link Driver} runs: three threads
 * or four in an authority, and one where every run is to be repeatable.
 *
 * <p>The queue is bounded. When it is full a message is answered OVERLOADED at once; before that, a
 * link that has too many messages under way is no longer read from.
 */
public final class Pipeline implements AutoCloseable {

  private final Driver driver;
  private final Ingress ingress;
  private final int messageBytesMax;
  private final Journal journal;
  private final LongSupplier clockMicros;
  private final Stages stages;
  private final PipelineCounters counters = new PipelineCounters();
  private final PipelineTimings timings;

  /**
   * Puts a pipeline together; {@link #start()} starts it.
   *
   * @param verifier used by the verifying thread alone
   */
  public Pipeline(
      AnsweringMember member,
      SignatureVerifier verifier,
      PipelineState state,
      PipelineLimits limits,
      PipelineMachine machine,
      FailureListeners listeners) {
    journal = state.journal();
    clockMicros = machine.clockMicros();
    timings = machine.timings();
    messageBytesMax = limits.messageBytesMax();
    stages = new Stages(member, verifier, state, limits, machine, listeners, counters);
    driver = machine.driving().apply(stages.line());
    ingress = new Ingress(driver, counters, timings);
  }

  /**
   * Has the verifier prepare for the signatures of some keys while it has nothing else to do. To be
   * called before the start.
   *
   * @param keys 32 bytes each; kept until that is done
   */
  public void expectSigners(byte[] keys) {
    stages.expectedSigners().expect(keys);
  }

  /** How many of these keys the verifier hasn't looked at yet. */
  public int signersExpected() {
    return stages.expectedSigners().left();
  }

  /** Starts the threads. Until {@link #setVoting} says otherwise only reads are served. */
  public void start() {
    driver.start();
  }

  /**
   * Where transports hand in what they receive; from any of their threads.
   *
   * @param services get the messages that are for them
   */
  public FrameReceiver receiver(Map<Service, MessageHandler> services) {
    services.values().forEach(handler -> handler.follow(stages.paid()));
    return new FrameRouter(
        ingress, services, messageBytesMax, SlotQueue.SLOTS_PER_RESERVED, counters);
  }

  /** Where anti-entropy hands in what it has fetched. It has room even if clients fill the ring. */
  public FrameReceiver catchUpReceiver() {
    return new FrameRouter(
        ingress, Map.of(), messageBytesMax, 2 * SlotQueue.SLOTS_PER_RESERVED, counters);
  }

  /**
   * Whether orders get votes and certificates are executed. Without, they are answered NOT_VOTING.
   */
  public void setVoting(boolean voting) {
    stages.apply().setVoting(voting);
  }

  /**
   * Whether withdrawals get votes, too. Without, as where this authority hears no quorum of the
   * committee, they are answered PARTITIONED.
   */
  public void setWithdrawing(boolean withdrawing) {
    stages.apply().setWithdrawing(withdrawing);
  }

  public boolean isVoting() {
    return stages.apply().isVoting();
  }

  /**
   * Reads the ledger on the thread that owns it, between two messages; so keep it short.
   *
   * @return what {@code read} returned; fails with {@link RejectedExecutionException} if the ring
   *     is full
   */
  public <T> CompletableFuture<T> read(Function<Ledger, T> read) {
    CompletableFuture<T> result = new CompletableFuture<>();
    publish(Task.ofLedger(ledger -> complete(result, () -> read.apply(ledger)), () -> {}), result);
    return result;
  }

  /**
   * Reads the ledger, and uses what was read when the changes until then are committed. That
   * happens on the thread that answers messages: besides a link's own event loop, only this one may
   * send.
   *
   * @return what {@code read} returned, when it was used; fails like the other, and with what
   *     either function throws
   */
  public <T> CompletableFuture<T> read(Function<Ledger, T> read, Consumer<T> use) {
    CompletableFuture<T> taken = new CompletableFuture<>();
    CompletableFuture<T> result = new CompletableFuture<>();
    publish(
        Task.ofLedger(
            ledger -> complete(taken, () -> read.apply(ledger)),
            () -> complete(result, () -> used(taken, use))),
        result);
    return result;
  }

  private static <T> T used(CompletableFuture<T> taken, Consumer<T> use) {
    T value = taken.join(); // It has been taken, in a stage before.
    use.accept(value);
    return value;
  }

  private void publish(Task task, CompletableFuture<?> result) {
    if (!ingress.publish(task)) {
      result.completeExceptionally(new RejectedExecutionException("the queue is full"));
    }
  }

  private static <T> void complete(CompletableFuture<T> result, Supplier<T> value) {
    try {
      result.complete(value.get());
    } catch (RuntimeException failure) {
      result.completeExceptionally(failure); // A reader's bug is no reason to stop paying.
    }
  }

  /**
   * Ends the journal's segment after the current batch.
   *
   * @return completes before that, with the position that the segment reaches at least; fails like
   *     {@link #read}
   */
  public CompletableFuture<Long> rotateJournal() {
    CompletableFuture<Long> result = new CompletableFuture<>();
    Consumer<Journal> rotate =
        appended -> {
          appended.rotate();
          result.complete(appended.position());
        };
    publish(Task.ofJournal(rotate, () -> {}), result);
    return result;
  }

  /**
   * Has the journal commit though no message comes: for a journal that forces now and then only,
   * see {@link Journal#force}. Does nothing while the queue is full, as then batches come anyway.
   */
  public void commitJournal() {
    var _ = ingress.publish(Task.NOTHING);
  }

  /**
   * The head of the tree over the journal as it is on the disk, to be signed.
   *
   * @return completes on the committing thread, so sign elsewhere; fails with {@link
   *     RejectedExecutionException} if the queue is full, and with {@link IllegalStateException} if
   *     the journal has changes that aren't known to be on the disk
   */
  public CompletableFuture<TreeHead> treeHead() {
    // The tree grows on while the disk takes in what it stands for, so the head is taken before.
    CompletableFuture<TreeHead> taken = new CompletableFuture<>();
    CompletableFuture<TreeHead> result = new CompletableFuture<>();
    publish(
        Task.ofJournal(
            appended -> complete(taken, () -> headOf(appended.tree())),
            () -> complete(result, () -> used(taken, this::requireDurable))),
        result);
    return result;
  }

  private TreeHead headOf(JournalTree tree) {
    return new TreeHead(tree.size(), clockMicros.getAsLong(), tree.root());
  }

  private void requireDurable(TreeHead head) {
    if (journal.durablePosition() < head.treeSize()) {
      throw new IllegalStateException("not all is on the disk");
    }
  }

  /**
   * Tries again to make the journal's next segment if the disk had no room for it; completes when
   * the trial has begun, fails like {@link #read}.
   */
  public CompletableFuture<Boolean> retryJournalShortage() {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Consumer<Journal> retry =
        appended -> {
          appended.retryShortage();
          result.complete(true);
        };
    publish(Task.ofJournal(retry, () -> {}), result);
    return result;
  }

  /**
   * When one of the payers has signed who got a vote since this was called last; null if there was
   * none. From any thread.
   */
  public @Nullable SigningTime takeSigningTime() {
    return stages.apply().takeSigningTime();
  }

  /**
   * Up to which change the journal is on the disk. The ledger may be ahead of that, of which no
   * answer tells. From any thread.
   */
  public long durablePosition() {
    return journal.durablePosition();
  }

  /** Whether the disk has refused changes: the ledger may have some that a restart won't bring. */
  public boolean isJournalBroken() {
    return journal.isBroken();
  }

  /** How many messages are under way. */
  public long depth() {
    return driver.depth();
  }

  /** How many of them wait for a stage's thread, or are with it. */
  public long depth(Stage stage) {
    return driver.depth(stage);
  }

  public PipelineCounters counters() {
    return counters;
  }

  public PipelineTimings timings() {
    return timings;
  }

  /**
   * Refuses what comes from now on, answers what has come before, and stops the threads.
   *
   * @return false if that took longer than {@code timeoutMillis}; the threads are stopped all the
   *     same
   */
  public boolean drain(long timeoutMillis) throws InterruptedException {
    ingress.close();
    try {
      return driver.drain(timeoutMillis);
    } finally {
      stages.close();
    }
  }

  /** Stops the threads without answering what is under way. */
  @Override
  public void close() {
    ingress.close();
    driver.close();
    stages.close();
  }
}
