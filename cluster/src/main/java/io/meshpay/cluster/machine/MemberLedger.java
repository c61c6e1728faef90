package io.meshpay.cluster.machine;

import io.meshpay.authority.data.LedgerStats;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.cluster.replica.ReplicaPipeline;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.state.rules.StateDigest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Sums the ledger statistics of all shards, for status and metrics. It asks each shard's leader,
 * and falls back to the local replica. The shards are not read at one instant, so the digest is
 * comparable with another member's only while no payment is in flight.
 */
final class MemberLedger implements MachineCalls.Handler {
  private static final long TIMEOUT_MILLIS = 500;

  /** One shard's figures. */
  record Part(LedgerStats stats, long durablePosition) {
    byte[] toBytes() {
      return new FieldWriter()
          .i64(stats.accounts())
          .i64(stats.entries())
          .i64(stats.entriesReserved())
          .i64(stats.journalPosition())
          .i64(stats.votes())
          .i64(stats.executions())
          .i64(stats.equivocations())
          .i64(stats.receiptConflicts())
          .i64(Double.doubleToLongBits(stats.mapUsage()))
          .fixed(stats.stateDigest())
          .i64(durablePosition)
          .toBytes();
    }

    static Part parse(byte[] bytes) throws InvalidChangeException {
      return FieldReader.parse(
          bytes,
          "ledger statistics",
          in ->
              new Part(
                  new LedgerStats(
                      in.i64(),
                      in.i64(),
                      in.i64(),
                      in.i64(),
                      in.i64(),
                      in.i64(),
                      in.i64(),
                      in.i64(),
                      Double.longBitsToDouble(in.i64()),
                      in.digest()),
                  in.i64()));
    }
  }

  private final MachineShards shards;
  private final MachineCalls calls;
  private final long accountsMax;
  private volatile long durablePosition;

  MemberLedger(MachineShards shards, MachineCalls calls, long accountsMax) {
    this.shards = shards;
    this.calls = calls;
    this.accountsMax = accountsMax;
  }

  /** Serves the statistics of a local replica. The request is one byte, the shard. */
  @Override
  public CompletableFuture<byte[]> handle(byte[] request) {
    return readLocal(request.length == 1 ? request[0] : -1).thenApply(Part::toBytes);
  }

  /** Returns the sum; fails if a shard cannot be read. */
  CompletableFuture<LedgerStats> read() {
    List<CompletableFuture<Part>> parts =
        IntStream.range(0, shards.map().shards()).mapToObj(this::read).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> sum(parts.stream().map(CompletableFuture::join).toList()));
  }

  /** Returns the sum of the shards' durable positions at the last {@link #read}. */
  long durablePosition() {
    return durablePosition;
  }

  private CompletableFuture<Part> read(int shard) {
    int leader = shards.leaderOf(shard);
    if (leader == Shards.NO_LEADER || leader == shards.self()) {
      return readLocal(shard);
    }
    return calls
        .call(leader, Service.STATISTICS, new byte[] {(byte) shard}, TIMEOUT_MILLIS)
        .thenCompose(bytes -> {
          try {
            return CompletableFuture.completedFuture(Part.parse(bytes));
          } catch (InvalidChangeException e) {
            return CompletableFuture.<Part>failedFuture(e);
          }
        })
        .exceptionallyCompose(_ -> readLocal(shard));
  }

  private CompletableFuture<Part> readLocal(int shard) {
    Replica replica = shards.replica(shard);
    ReplicaPipeline opened = replica == null ? null : replica.opened();
    if (opened == null) {
      return CompletableFuture.failedFuture(
          new IOException("shard " + shard + " is not open here"));
    }
    return opened
        .pipeline()
        .read(ledger -> new Part(LedgerStats.of(ledger), opened.pipeline().durablePosition()));
  }

  private LedgerStats sum(List<Part> parts) {
    List<LedgerStats> all = parts.stream().map(Part::stats).toList();
    durablePosition = parts.stream().mapToLong(Part::durablePosition).sum();
    long entries = sum(all, LedgerStats::entries);
    long reserved = sum(all, LedgerStats::entriesReserved);
    return new LedgerStats(
        sum(all, LedgerStats::accounts),
        entries,
        reserved,
        sum(all, LedgerStats::journalPosition),
        sum(all, LedgerStats::votes),
        sum(all, LedgerStats::executions),
        sum(all, LedgerStats::equivocations),
        sum(all, LedgerStats::receiptConflicts),
        all.stream()
            .mapToDouble(LedgerStats::mapUsage)
            .reduce(Math.min(1, (double) (entries + reserved) / accountsMax), Math::max),
        StateDigest.sum(all.stream().map(LedgerStats::stateDigest).toList()));
  }

  private static long sum(List<LedgerStats> all, ToLongFunction<LedgerStats> figure) {
    return all.stream().mapToLong(figure).sum();
  }
}
