package io.meshpay.cluster.change;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.PipelineLedger;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.Ledger;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A shard leader's part in a committee change. The stop is a replicated file, so it binds every
 * later leader, and nothing is exported before that file is committed. Thread-safe.
 */
public final class ClosingShard {
  private static final String STOPPED = "stopped";
  static final int PIECE_BYTES = 4 << 20;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Exported(long position, byte[] bytes) {}

  private record Contents(EpochState state, List<Order> pending) {}

  private final int shard;
  private final Pipeline pipeline;
  private final ReplicatedFiles files;
  private final ChangeSources.Credits credits;
  private final Executor worker;
  private final Runnable onStopped;
  private final PipelineLedger ledger;
  private @Nullable CompletableFuture<Void> stop;
  private volatile @Nullable Exported exported;

  /**
   * @param worker runs one task at a time
   */
  public ClosingShard(
      int shard,
      Pipeline pipeline,
      ReplicatedFiles files,
      ChangeSources.Credits credits,
      Executor worker,
      Runnable onStopped) {
    this.shard = shard;
    this.pipeline = pipeline;
    this.files = files;
    this.credits = credits;
    this.worker = worker;
    this.onStopped = onStopped;
    ledger = new PipelineLedger(pipeline, worker::execute);
  }

  /** Stops the pipeline if an earlier leader has stopped the shard. Call this before serving. */
  public void restoreStop() throws IOException {
    if (files.disk().exists(STOPPED)) {
      var _ = stop();
    }
  }

  /** Stops the pipeline at once. The future completes when the stop is committed. */
  synchronized CompletableFuture<Void> stop() {
    if (stop == null) {
      ledger.stop();
      onStopped.run();
      stop = files.put(STOPPED, new byte[0]);
    }
    return stop;
  }

  /** Stops the shard, and then serves a request of the primary. */
  public CompletableFuture<byte[]> handle(ShardRequest request) {
    return stop()
        .thenComposeAsync(
            _ ->
                switch (request.kind()) {
                  case STOP -> CompletableFuture.completedFuture(new byte[0]);
                  case EXECUTE -> execute(request.messages());
                  case DRAIN -> drain();
                  case EXPORT -> export(request.position());
                  case READ -> read(request.position(), request.offset());
                },
            worker);
  }

  private CompletableFuture<byte[]> execute(List<Message.Request> messages) {
    exported = null;
    CompletableFuture<Void> executed = new CompletableFuture<>();
    ledger.execute(messages, () -> executed.complete(null));
    // A deposed leader refuses them all. The read then fails, so the primary asks its successor.
    return executed.thenCompose(_ -> pipeline.readAsLeader(_ -> new byte[0]));
  }

  private CompletableFuture<byte[]> drain() {
    return pipeline
        .readAsLeader(Ledger::journalPosition)
        .thenCompose(position ->
            credits
                .delivered(shard, position)
                .thenApply(_ -> new FieldWriter().i64(position).toBytes()));
  }

  private CompletableFuture<byte[]> export(long position) {
    exported = null;
    return pipeline
        .readAsLeader(read ->
            read.journalPosition() == position
                ? Optional.of(new Contents(EpochState.export(read), read.pendingOrders()))
                : Optional.<Contents>empty())
        .thenComposeAsync(
            contents ->
                pipeline.treeHead().thenApplyAsync(head -> keep(position, contents, head), worker),
            worker);
  }

  private byte[] keep(long position, Optional<Contents> read, TreeHead head) {
    Integer length = null;
    if (read.isPresent() && head.treeSize() == position) {
      Contents contents = read.get();
      byte[] bytes =
          ShardExport.encode(new ChangeLedger.Export(contents.state, contents.pending, head));
      exported = new Exported(position, bytes);
      length = bytes.length;
    }
    return new FieldWriter().optional(length, (value, out) -> out.i32(value)).toBytes();
  }

  private CompletableFuture<byte[]> read(long position, int offset) {
    Exported kept = exported;
    if (kept == null || kept.position != position || offset >= kept.bytes.length) {
      return CompletableFuture.failedFuture(
          new IOException("shard %d has no export at position %d".formatted(shard, position)));
    }
    int end = offset + Math.min(PIECE_BYTES, kept.bytes.length - offset);
    if (end == kept.bytes.length) {
      exported = null;
    }
    return CompletableFuture.completedFuture(Arrays.copyOfRange(kept.bytes, offset, end));
  }
}
