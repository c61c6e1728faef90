package io.meshpay.cluster.change;

import io.meshpay.cluster.change.ShardRequest.Kind;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Presents all shards to the primary's participant as one ledger.
 *
 * <p>An export must be a consistent cut, in which no credit is in flight. It takes two rounds.
 * First, each shard names a position up to which its outgoing credits are confirmed. Then each
 * shard exports, but only if it is still at that position. If all are, they were at those positions
 * simultaneously between the rounds. Otherwise both rounds are repeated. This also holds if a
 * deposed primary's RECONCILE command arrives late.
 */
public final class ClusterLedger implements ChangeLedger {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterLedger.class);

  private static final long RETRY_MILLIS = 20;
  private static final long CALL_MILLIS = 5_000;

  /** An export scans a whole account map. */
  private static final long EXPORT_MILLIS = 120_000;

  /** Blocks the worker, in real or in simulated time. */
  public interface Blocking {
    /** Returns the future's result, or throws if it fails. */
    <T> T await(CompletableFuture<T> future) throws IOException;

    void sleep(long millis) throws IOException;
  }

  private final Shards shards;
  private final MachineCalls calls;
  private final ChangeStorage files;
  private final long epoch;
  private final Blocking waiter;
  private final Executor worker;
  private final Executor participant;
  private final long patienceNanos;
  private volatile @Nullable ShardHeads exportedHeads;

  /**
   * @param worker runs one task at a time, and may block
   * @param participant runs tasks on the participant's thread
   * @param patience how long an operation is retried; the participant's caller then repeats it
   */
  public ClusterLedger(
      Shards shards,
      MachineCalls calls,
      ChangeStorage files,
      long epoch,
      Blocking waiter,
      Executor worker,
      Executor participant,
      Duration patience) {
    this.shards = shards;
    this.calls = calls;
    this.files = files;
    this.epoch = epoch;
    this.waiter = waiter;
    this.worker = worker;
    this.participant = participant;
    patienceNanos = patience.toNanos();
  }

  /** Returns the heads of the latest export, or null if there is none. */
  public @Nullable ShardHeads exportedHeads() {
    return exportedHeads;
  }

  /** A shard that misses this is stopped by the next request, at the latest before an export. */
  @Override
  public void stop() {
    for (int shard = 0; shard < shards.map().shards(); shard++) {
      var _ = call(ShardRequest.of(Kind.STOP, shard), CALL_MILLIS);
    }
  }

  @Override
  public void execute(List<Message.Request> requests, Runnable done) {
    worker.execute(() -> {
      try {
        executeByShard(requests);
      } catch (IOException e) {
        LOG.warn(
            "Cannot pass certificates to a shard for the committee change: {}", e.getMessage());
      } finally {
        participant.execute(done);
      }
    });
  }

  private void executeByShard(List<Message.Request> requests) throws IOException {
    Map<Integer, List<Message.Request>> byShard =
        requests.stream()
            .collect(Collectors.groupingBy(each -> shards.map().shardOf(accountOf(each))));
    for (var entry : byShard.entrySet()) {
      List<Message.Request> own = entry.getValue();
      for (int from = 0; from < own.size(); from += ShardRequest.MESSAGES_MAX) {
        List<Message.Request> batch =
            own.subList(from, Math.min(own.size(), from + ShardRequest.MESSAGES_MAX));
        ShardRequest request = new ShardRequest(Kind.EXECUTE, entry.getKey(), 0, 0, batch);
        var _ = retry(() -> waiter.await(call(request, CALL_MILLIS)));
      }
    }
  }

  private static PublicKey accountOf(Message.Request request) {
    return request instanceof Settlement receipt
        ? receipt.account()
        : ((ConfirmationRequest) request).certificate().order().payer();
  }

  @Override
  public void export(Consumer<@Nullable Export> done) {
    worker.execute(() -> {
      Export export = exportOrNull();
      participant.execute(() -> done.accept(export));
    });
  }

  private @Nullable Export exportOrNull() {
    try {
      List<Export> parts = retry(this::exportShards);
      ShardHeads heads = new ShardHeads(parts.stream().map(Export::head).toList());
      Export merged =
          new Export(
              EpochState.merge(parts.stream().map(Export::state).toList()),
              parts.stream().flatMap(part -> part.pending().stream()).toList(),
              heads.combined());
      heads.save(files, epoch);
      exportedHeads = heads;
      return merged;
    } catch (IOException e) {
      LOG.warn("Cannot export the shards for the committee change: {}", e.getMessage());
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("Cannot merge the shards for the committee change", e);
    }
    return null;
  }

  private List<Export> exportShards() throws IOException {
    int count = shards.map().shards();
    List<Long> positions =
        callAll(
            IntStream.range(0, count).mapToObj(shard -> ShardRequest.of(Kind.DRAIN, shard)),
            CALL_MILLIS,
            FieldReader::i64);
    List<Optional<Integer>> lengths =
        callAll(
            IntStream.range(0, count)
                .mapToObj(shard ->
                    new ShardRequest(Kind.EXPORT, shard, positions.get(shard), 0, List.of())),
            EXPORT_MILLIS,
            in -> Optional.ofNullable(in.optional(FieldReader::i32)));
    if (lengths.contains(Optional.empty())) {
      throw new IOException("the shards are still exchanging credits");
    }
    List<Export> parts = new ArrayList<>();
    for (int shard = 0; shard < count; shard++) {
      parts.add(download(shard, positions.get(shard), lengths.get(shard).orElseThrow()));
    }
    return parts;
  }

  private Export download(int shard, long position, int length) throws IOException {
    byte[] bytes =
        Pieces.download(
            length,
            offset ->
                waiter.await(
                    call(
                        new ShardRequest(Kind.READ, shard, position, offset, List.of()),
                        CALL_MILLIS)));
    try {
      return ShardExport.parse(bytes);
    } catch (InvalidChangeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private <T> List<T> callAll(
      Stream<ShardRequest> requests, long timeoutMillis, Function<FieldReader, T> read)
      throws IOException {
    List<CompletableFuture<byte[]>> responses =
        requests.map(request -> call(request, timeoutMillis)).toList();
    // Even after a failure: retries would otherwise pile up at the shards that are still working.
    var _ =
        waiter.await(
            CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> true));
    List<T> results = new ArrayList<>();
    for (CompletableFuture<byte[]> response : responses) {
      results.add(Pieces.parse(waiter.await(response), read));
    }
    return results;
  }

  private CompletableFuture<byte[]> call(ShardRequest request, long timeoutMillis) {
    int leader = shards.leaderOf(request.shard());
    return leader == Shards.NO_LEADER
        ? CompletableFuture.failedFuture(
            new IOException("shard " + request.shard() + " has no leader"))
        : calls.call(leader, MachineCalls.Service.CHANGE, request.toBytes(), timeoutMillis);
  }

  private interface Attempt<T> {
    T run() throws IOException;
  }

  private <T> T retry(Attempt<T> attempt) throws IOException {
    long beganNanos = System.nanoTime();
    while (true) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (System.nanoTime() - beganNanos >= patienceNanos) {
          throw e;
        }
        waiter.sleep(RETRY_MILLIS);
      }
    }
  }
}
