package io.meshpay.cluster.credit;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.rules.CrossShardCredits;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.shard.ShardCredit;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing and incoming credits of one leadership of a shard. It has no thread and no clock:
 * one thread calls {@link #poll} and {@link #close}. The other methods are thread-safe.
 */
public final class ShardCredits implements Closeable {
  /** How often an idle relay checks whether the ledger needs a capacity report. */
  static final long POLL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /** Opens a reader of the shard's journal. */
  public interface JournalOpener {
    JournalReader open() throws IOException;
  }

  /** Calls the leader of another shard. The future must complete, at the latest by a timeout. */
  public interface Transport {
    CompletableFuture<byte[]> call(int destination, byte[] request);
  }

  /**
   * The environment of a leadership.
   *
   * @param wake asks for a call of {@link #poll}; called on any thread
   * @param onDataLoss receives proof that a shard has lost committed changes
   */
  public record Ports(
      JournalOpener journal,
      ReplicatedFiles files,
      Transport transport,
      Runnable wake,
      Consumer<String> onDataLoss) {}

  private record Waiter(long position, CompletableFuture<Void> delivered) {}

  private final ShardMap map;
  private final int shard;
  private final Pipeline pipeline;
  private final Journal written;
  private final CrossShardCredits capacity;
  private final CreditRelayLimits limits;
  private final Ports ports;
  private final JournalTail journal;
  private final AcknowledgementGate gate;

  /**
   * The completed calls; each is passed the current time. At most two per destination are
   * outstanding.
   */
  private final Queue<LongConsumer> events = new ConcurrentLinkedQueue<>();

  private final List<Waiter> waiters = new ArrayList<>();
  private @Nullable CreditRelay relay;
  private boolean isStarting;
  private long startAtNanos;
  private boolean isVerifyingWatermark;
  private boolean hasReportedLoss;
  private boolean isClosed;
  private volatile CreditStatistics statistics = new CreditStatistics(0, 0, 0, 0, 0, 0, 0, 0);
  private long statisticsAtNanos;
  private volatile long deliveredPosition;

  /**
   * Creates the credits of a pipeline that has just become the leader.
   *
   * @param ledger the pipeline's; only its thread-safe methods are called directly
   * @param written the pipeline's journal, likewise
   */
  public ShardCredits(
      Pipeline pipeline,
      Ledger ledger,
      Journal written,
      CreditRelayLimits limits,
      Ports ports,
      long nowNanos) {
    map = ledger.shard().map();
    shard = ledger.shard().index();
    capacity = ledger.credits();
    ReservationFile.attach(ports.files(), capacity);
    this.pipeline = pipeline;
    this.written = written;
    this.limits = limits;
    this.ports = ports;
    journal = new JournalTail(ports.journal());
    gate =
        new AcknowledgementGate(
            map, shard, pipeline::durablePosition, limits.framesMax(), nowNanos);
    startAtNanos = nowNanos;
    statisticsAtNanos = nowNanos;
  }

  /** Wraps a receiver of this shard, so that acknowledgements wait for their credits. */
  public FrameReceiver gate(FrameReceiver next) {
    return gate.around(next);
  }

  /** Applies credits from another shard, and returns the response once they are committed. */
  public CompletableFuture<byte[]> receive(CreditRequest request) {
    return pipeline
        .change((ledger, changes) -> apply(request, ledger, changes))
        .thenCompose(Supplier::get);
  }

  /** Defers the exception for an invalid request, which would otherwise stop the pipeline. */
  private Supplier<CompletableFuture<byte[]>> apply(
      CreditRequest request, Ledger ledger, ChangeBatch changes) {
    CrossShardCredits credits = ledger.credits();
    changes.reserve(request.credits(), request.bytes());
    try {
      request.forEachWhile(credit ->
          written.hasSpaceAfter(ledger.journalPosition()) && apply(credit, credits, changes));
      long watermark = credits.watermark(request.source());
      CompletableFuture<byte[]> report = credits.report(request.query());
      return () -> report.thenApply(bytes -> new CreditResponse(watermark, bytes).encode());
    } catch (IllegalArgumentException invalid) {
      return () -> CompletableFuture.failedFuture(invalid);
    }
  }

  private static boolean apply(ShardCredit credit, CrossShardCredits credits, ChangeBatch changes) {
    return switch (credits.apply(credit)) {
      case APPLIED -> {
        changes.appendCredit(credit);
        yield true;
      }
      case DUPLICATE -> true;
      case GAP -> false;
    };
  }

  /**
   * Returns a future that completes once all credits up to a journal position are committed at
   * their destinations. It fails if the leadership ends first.
   */
  public CompletableFuture<Void> delivered(long position) {
    CompletableFuture<Void> delivered = new CompletableFuture<>();
    synchronized (waiters) {
      if (isClosed) {
        return CompletableFuture.failedFuture(ended());
      }
      // A caller that retries while a destination is down must not add a waiter each time.
      for (Waiter waiter : waiters) {
        if (waiter.position() == position) {
          return waiter.delivered().copy();
        }
      }
      waiters.add(new Waiter(position, delivered));
    }
    ports.wake().run();
    return delivered.copy();
  }

  /**
   * Returns a position up to which all credits are committed at their destinations. That stays true
   * even if this leader has been deposed.
   */
  public long deliveredPosition() {
    return deliveredPosition;
  }

  private IllegalStateException ended() {
    return new IllegalStateException("this machine no longer leads shard " + shard);
  }

  /**
   * Does the work that is due. Call it whenever the journal's durable position has advanced, and
   * after {@link Ports#wake}.
   *
   * @return the nanoseconds after which to call again at the latest
   * @throws IOException if the journal is corrupt or unreadable
   */
  public long poll(long nowNanos) throws IOException {
    for (LongConsumer event = events.poll(); event != null; event = events.poll()) {
      event.accept(nowNanos);
    }
    CreditRelay running = relay;
    long delayNanos = CreditRelay.RETRY_NANOS_MIN;
    if (running == null) {
      startIfDue(nowNanos);
    } else {
      delayNanos = Math.min(POLL_NANOS_MAX, running.poll(pipeline.durablePosition(), nowNanos));
      deliveredPosition = running.deliveredPosition();
      completeWaiters();
      updateStatistics(running, nowNanos);
    }
    gate.expire(nowNanos);
    return delayNanos;
  }

  private void startIfDue(long nowNanos) {
    if (isStarting || startAtNanos - nowNanos > 0) {
      return;
    }
    isStarting = true;
    onOutcome(
        pipeline.readAsLeader(this::readStart),
        (start, endedNanos) -> {
          isStarting = false;
          startAtNanos = endedNanos + CreditRelay.RETRY_NANOS_MIN;
          if (start != null) {
            relay = new CreditRelay(shard, start, journal, limits, new RelayEffects());
          }
        });
  }

  private CreditRelay.Start readStart(Ledger ledger) {
    long[] lastCredits = new long[map.shards()];
    Arrays.setAll(lastCredits, i -> i == shard ? 0 : ledger.credits().lastSent(i));
    return new CreditRelay.Start(ledger.journalPosition(), lastCredits);
  }

  private interface Outcome<T> {
    /** Handles the result, which is null after a failure. */
    void accept(@Nullable T result, long nowNanos);
  }

  /** Handles the outcome of a future in the next call of {@link #poll}. */
  private <T> void onOutcome(CompletableFuture<T> future, Outcome<T> handler) {
    var _ =
        future.whenComplete((result, _) -> {
          events.add(nowNanos -> handler.accept(result, nowNanos));
          ports.wake().run();
        });
  }

  private void completeWaiters() {
    List<Waiter> done;
    synchronized (waiters) {
      if (waiters.isEmpty()) {
        return;
      }
      done = waiters.stream().filter(waiter -> waiter.position() <= deliveredPosition).toList();
      waiters.removeIf(waiter -> waiter.position() <= deliveredPosition);
    }
    done.forEach(waiter -> waiter.delivered().complete(null));
  }

  private void updateStatistics(CreditRelay running, long nowNanos) {
    if (nowNanos - statisticsAtNanos >= 0) {
      statisticsAtNanos = nowNanos + POLL_NANOS_MAX;
      statistics =
          new CreditStatistics(
              Math.max(0, pipeline.durablePosition() - running.deliveredPosition()),
              running.queuedBytes(),
              gate.heldResponses(),
              running.creditsSent(),
              running.batchesSent(),
              running.retries(),
              gate.responsesDropped(),
              gate.requestsRefused());
    }
  }

  /** Returns statistics that are at most a tenth of a second old. */
  public CreditStatistics statistics() {
    return statistics;
  }

  /** Ends the leadership: drops the held acknowledgements and fails all waiting futures. */
  @Override
  public void close() throws IOException {
    List<Waiter> failed;
    synchronized (waiters) {
      isClosed = true;
      failed = List.copyOf(waiters);
      waiters.clear();
    }
    failed.forEach(waiter -> waiter.delivered().completeExceptionally(ended()));
    gate.close();
    journal.close();
  }

  private final class RelayEffects implements CreditRelay.Effects {
    @Override
    public void send(int destination, long requestId, CreditQueue.Batch batch) {
      byte[] request = CreditRequest.encode(shard, destination, capacity.query(destination), batch);
      onOutcome(
          ports.transport().call(destination, request).thenApply(this::acceptReport),
          (watermark, nowNanos) -> {
            CreditRelay running = Objects.requireNonNull(relay);
            if (watermark == null) {
              running.onFailure(destination, requestId, nowNanos);
            } else {
              running.onResponse(destination, requestId, watermark, nowNanos);
            }
          });
    }

    private long acceptReport(byte[] bytes) {
      CreditResponse response = CreditResponse.parse(bytes);
      capacity.accept(response.report());
      return response.watermark();
    }

    @Override
    public boolean wantsReport(int destination) {
      return capacity.wantsReport(destination);
    }

    @Override
    public void confirmed(int destination, long position) {
      gate.confirm(destination, position);
    }

    /**
     * A deposed leader observes the same symptom, so only a later linearizable read proves a loss.
     */
    @Override
    public void ahead(int destination, long watermark) {
      if (isVerifyingWatermark) {
        return;
      }
      isVerifyingWatermark = true;
      onOutcome(
          pipeline.readAsLeader(Ledger::journalPosition),
          (position, _) -> {
            isVerifyingWatermark = false;
            if (position != null && position < watermark) {
              reportLoss(
                  "the journal of shard %d ends at position %d, but shard %d has its credit from position %d"
                      .formatted(shard, position, destination, watermark));
            }
          });
    }

    @Override
    public void regressed(int destination, long watermark, long confirmedWatermark) {
      reportLoss(
          "shard %d confirmed the credits of shard %d up to position %d, but now has them only up to %d"
              .formatted(destination, shard, confirmedWatermark, watermark));
    }

    private void reportLoss(String evidence) {
      if (!hasReportedLoss) {
        hasReportedLoss = true;
        ports.onDataLoss().accept(evidence);
      }
    }
  }
}
