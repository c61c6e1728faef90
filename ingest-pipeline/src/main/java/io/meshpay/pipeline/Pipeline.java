package io.meshpay.pipeline;

import io.meshpay.pipeline.admission.FrameRouter;
import io.meshpay.pipeline.admission.Ingress;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.admission.RequestOrigin;
import io.meshpay.pipeline.apply.ApplyStage;
import io.meshpay.pipeline.apply.JournalStage;
import io.meshpay.pipeline.apply.SigningTime;
import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.commit.NotLeaderException;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.pipeline.driver.PipelineDriver;
import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.response.CommitStage;
import io.meshpay.pipeline.signature.VerifyStage;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.rules.Ledger;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The staged request pipeline of an authority. Event loops enqueue requests ({@link Ingress}). The
 * stages then verify their signatures ({@link VerifyStage}), apply them to the ledger ({@link
 * ApplyStage}), append the changes to the write-ahead journal ({@link JournalStage}), and fsync the
 * journal with group commit before they sign and send the responses ({@link CommitStage}).
 *
 * <p>The {@linkplain PipelineStages stages} are plain objects that a {@link PipelineDriver} runs:
 * on three or four threads in an authority, or on one thread where runs must be deterministic. A
 * stage runs on one thread at a time, but not always on the same one. Terms such as "the commit
 * thread" mean the thread that currently runs that stage.
 *
 * <p>An <em>order batch</em> is a request that concerns many transfers. Each order gets a slot and
 * is decided like a single request; only hashing, signatures and the response are shared.
 *
 * <p>The queue is bounded. When it is full, a request is rejected immediately with OVERLOADED.
 * Before that point, the transport applies backpressure: it stops reading from a link that has too
 * many requests in flight.
 */
public final class Pipeline implements AutoCloseable {
  private final PipelineDriver driver;
  private final Ingress ingress;
  private final int messageBytesMax;
  private final int batchOrdersMax;
  private final Journal journal;
  private final CommitPort port;
  private final PipelineTasks tasks;
  private final PipelineStages stages;
  private final PipelineCounters counters = new PipelineCounters();
  private final PipelineTimings timings;

  /**
   * Assembles a pipeline; call {@link #start()} to run it.
   *
   * @param verifier used only by the verify thread
   */
  public Pipeline(
      AuthorityIdentity member,
      SignatureVerifier verifier,
      PipelineState state,
      PipelineLimits limits,
      PipelineRuntime machine,
      FailureListeners listeners) {
    journal = state.journal();
    port = state.port();
    timings = machine.timings();
    messageBytesMax = limits.messageBytesMax();
    batchOrdersMax = limits.batchOrdersMax();
    stages = new PipelineStages(member, verifier, state, limits, machine, listeners, counters);
    driver = machine.driverFactory().apply(stages.line());
    ingress = new Ingress(driver, counters, timings);
    tasks = new PipelineTasks(ingress, stages.apply(), journal, port, machine.clockMicros());
  }

  /**
   * Has the verifier precompute tables for these public keys while it is idle. Call this before
   * {@link #start()}.
   *
   * @param keys 32 bytes each; retained until precomputation ends
   */
  public void expectSigners(byte[] keys) {
    stages.expectedSigners().expect(keys);
  }

  /** Returns the number of expected keys that the verifier has not processed yet. */
  public int signersExpected() {
    return stages.expectedSigners().remaining();
  }

  /** Starts the threads. Only reads are served until {@link #setVoting} enables voting. */
  public void start() {
    driver.start();
  }

  /**
   * Returns the receiver to which transports pass incoming frames, from any of their threads.
   *
   * @param services the handlers of messages that bypass the pipeline
   */
  public FrameReceiver receiver(Map<AuxiliaryService, MessageHandler> services) {
    return receiver(services, true);
  }

  /** Like {@link #receiver(Map)}, but can decline all order batches. */
  public FrameReceiver receiver(
      Map<AuxiliaryService, MessageHandler> services, boolean acceptsBatches) {
    int ordersMax = acceptsBatches ? batchOrdersMax : 0;
    services.values().forEach(handler -> handler.follow(stages.paid()));
    return new FrameRouter(
        ingress, services, messageBytesMax, ordersMax, RequestOrigin.CLIENT, counters);
  }

  /**
   * Returns the receiver for certificates fetched by anti-entropy. It can use reserved slots, so
   * clients that fill the ring cannot starve catch-up.
   */
  public FrameReceiver catchUpReceiver() {
    return new FrameRouter(ingress, Map.of(), messageBytesMax, 0, RequestOrigin.CATCH_UP, counters);
  }

  /**
   * Returns the receiver for the certificates and receipts with which a coordinator brings the
   * members into sync. They are executed even after {@link #stopEpoch} or while voting is disabled.
   * The acknowledgements must not leave the process: an acknowledgement promises that a change is
   * part of every later report.
   */
  public FrameReceiver coordinatorReceiver() {
    return new FrameRouter(
        ingress, Map.of(), messageBytesMax, 0, RequestOrigin.COORDINATOR, counters);
  }

  /**
   * Stops the epoch irreversibly: all further requests get NOT_VOTING, except for executions from
   * the {@link #coordinatorReceiver}. May be called repeatedly, and before {@link #start()}.
   *
   * @param afterCommit runs on the commit thread after the last signed response to a client has
   *     been sent; the ledger then holds every change that was acknowledged
   * @return false if the queue is full; the epoch is stopped, but the callback needs another call
   */
  public boolean stopEpoch(Runnable afterCommit) {
    stages.apply().stopEpoch();
    return ingress.publish(PipelineTask.ofLedger(ledger -> {}, afterCommit));
  }

  /** Returns whether {@link #stopEpoch} has been called. Thread-safe. */
  public boolean isStopped() {
    return stages.apply().isStopped();
  }

  /**
   * Enables or disables voting and certificate execution. While disabled, orders and certificates
   * are rejected with NOT_VOTING.
   */
  public void setVoting(boolean voting) {
    stages.apply().setVoting(voting);
  }

  /**
   * Enables or disables votes for withdrawals. While disabled, for example when this authority
   * cannot reach a quorum, withdrawals are rejected with PARTITIONED.
   */
  public void setWithdrawing(boolean withdrawing) {
    stages.apply().setWithdrawing(withdrawing);
  }

  public boolean isVoting() {
    return stages.apply().isVoting();
  }

  /**
   * Reads the ledger on the thread that owns it, between two requests. The function must be brief.
   *
   * @return the result of {@code read}; fails with {@link RejectedExecutionException} if the ring
   *     is full
   */
  public <T> CompletableFuture<T> read(Function<Ledger, T> read) {
    return tasks.read(read);
  }

  /**
   * Reads the ledger, and passes the result to {@code use} once all earlier changes are committed.
   * The consumer runs on the commit thread, the only thread besides a link's own event loop that
   * may send.
   *
   * @return the result of {@code read}, after it has been consumed; fails with {@link
   *     RejectedExecutionException} if the ring is full, or with any exception that either function
   *     throws
   */
  public <T> CompletableFuture<T> read(Function<Ledger, T> read, Consumer<T> use) {
    return tasks.read(read, use);
  }

  /**
   * Like {@link #read(Function, Consumer)}, for a value that is sent to a client. A deposed leader
   * may lack changes that its successor has acknowledged, so unless a majority has confirmed the
   * leadership, the consumer is not called and the future fails with {@link NotLeaderException}. A
   * single machine always calls it, also after its disk has failed.
   */
  public <T> CompletableFuture<T> readForResponse(Function<Ledger, T> read, Consumer<T> use) {
    return tasks.readForResponse(read, use);
  }

  /**
   * Reads the ledger linearizably: the result includes every change that any leader of the shard
   * had committed before this call.
   *
   * @return completes on the commit thread; fails like {@link #read}, or with {@link
   *     NotLeaderException}
   */
  public <T> CompletableFuture<T> readAsLeader(Function<Ledger, T> read) {
    return tasks.readAsLeader(read);
  }

  /**
   * Changes the ledger outside a request, even if voting is disabled or the epoch is stopped. The
   * function must add each change that it makes to the batch. An exception in it stops the
   * pipeline.
   *
   * @return the function's result, once the changes are committed; fails like {@link
   *     #readAsLeader}, and the changes may then still be committed
   */
  public <T> CompletableFuture<T> change(BiFunction<Ledger, ChangeBatch, T> change) {
    return tasks.change(change);
  }

  /** Enqueues a task; returns false if the queue is full. Thread-safe. */
  public boolean offer(PipelineTask task) {
    return ingress.publish(task);
  }

  /**
   * Sets the one listener that runs on the commit thread after a commit has advanced {@link
   * #durablePosition}. It must be brief.
   */
  public void onDurable(Runnable listener) {
    stages.commit().onDurable(listener);
  }

  /** Returns the role of this replica. Thread-safe. */
  public Role role() {
    return port.role();
  }

  /**
   * Rotates the journal segment after the current batch.
   *
   * @return a lower bound of the segment's end position, completed before the rotation; fails like
   *     {@link #read}
   */
  public CompletableFuture<Long> rotateJournal() {
    return tasks.rotateJournal();
  }

  /**
   * Triggers a journal commit without a request, for a journal that fsyncs only periodically; see
   * {@link Journal#force}. Does nothing while the queue is full, because batches then commit
   * anyway.
   */
  public void commitJournal() {
    var _ = ingress.publish(PipelineTask.NO_OP);
  }

  /**
   * Returns the unsigned head of the Merkle tree over the durable journal.
   *
   * @return a future that completes on the commit thread, so sign elsewhere; fails with {@link
   *     RejectedExecutionException} if the queue is full, and with {@link IllegalStateException} if
   *     the journal has changes that are not known to be durable
   */
  public CompletableFuture<TreeHead> treeHead() {
    return tasks.treeHead();
  }

  /**
   * Retries creating the next journal segment after the disk was full. Completes when the attempt
   * has started; fails like {@link #read}.
   */
  public CompletableFuture<Boolean> retryJournalShortage() {
    return tasks.retryJournalShortage();
  }

  /**
   * Returns the signing time of one order that received a vote since the last call, or null if
   * there was none. Thread-safe.
   */
  public @Nullable SigningTime takeSigningTime() {
    return stages.apply().takeSigningTime();
  }

  /**
   * Returns the position up to which the journal is durable. The ledger may be ahead, but no
   * response reveals that state. Thread-safe.
   */
  public long durablePosition() {
    return journal.durablePosition();
  }

  /**
   * Returns whether a journal write has failed or the replica has diverged. If so, the ledger may
   * hold changes that a restart will not recover.
   */
  public boolean isJournalBroken() {
    return journal.isBroken() || port.role() == Role.DIVERGED;
  }

  /** Returns the number of requests in flight. */
  public long depth() {
    return driver.depth();
  }

  /** Returns the number of requests that are queued for a stage or being processed by it. */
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
   * Rejects new requests, responds to those already queued, and stops the threads.
   *
   * @return false if this took longer than {@code timeoutMillis}; the threads are stopped in either
   *     case
   */
  public boolean drain(long timeoutMillis) throws InterruptedException {
    ingress.close();
    return driver.drain(timeoutMillis);
  }

  /** Stops the threads without responding to requests in flight. */
  @Override
  public void close() {
    ingress.close();
    driver.close();
  }
}
