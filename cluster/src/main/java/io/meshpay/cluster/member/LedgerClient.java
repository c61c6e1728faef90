package io.meshpay.cluster.member;

import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Calls the LEDGER service of shards' leaders and of machines. Thread-safe. */
final class LedgerClient {
  /** Longer than an election, so that a slow shard is not reported as unavailable. */
  static final long TIMEOUT_MILLIS = 2_000;

  private final MachineCalls calls;
  private final Shards shards;

  LedgerClient(MachineCalls calls, Shards shards) {
    this.calls = calls;
    this.shards = shards;
  }

  ShardMap map() {
    return shards.map();
  }

  <Q, R> CompletableFuture<R> callShard(int shard, LedgerCall<Q, R> call, Q request) {
    return callLeader(shard, call, call.encodeRequest(shard, request));
  }

  /** Asks the primary about a shard. */
  <Q, R> CompletableFuture<R> callPrimary(int shard, LedgerCall<Q, R> call, Q request) {
    return callLeader(Shards.PRIMARY, call, call.encodeRequest(shard, request));
  }

  private <R> CompletableFuture<R> callLeader(int shard, LedgerCall<?, R> call, byte[] request) {
    int leader = shards.leaderOf(shard);
    return leader == Shards.NO_LEADER
        ? CompletableFuture.failedFuture(new IOException("shard " + shard + " has no leader"))
        : call(leader, call, request);
  }

  <Q, R> CompletableFuture<R> callMachine(int machine, LedgerCall<Q, R> call, Q request) {
    return call(machine, call, call.encodeRequest(0, request));
  }

  /**
   * Calls every shard.
   *
   * @return the responses by shard, without those of the shards that failed; it never fails
   */
  <R> CompletableFuture<SortedMap<Integer, R>> callAll(LedgerCall<LedgerCall.Empty, R> call) {
    SortedMap<Integer, R> responses = new ConcurrentSkipListMap<>();
    return CompletableFuture.allOf(
            IntStream.range(0, map().shards())
                .mapToObj(shard ->
                    callShard(shard, call, LedgerCall.Empty.VALUE)
                        .thenAccept(response -> responses.put(shard, response)))
                .toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> responses);
  }

  /**
   * Asks each item's shard about it, with one call per shard.
   *
   * @return the results in the order of the items; it fails if any of those shards does
   */
  <Q, R> CompletableFuture<List<R>> scatter(
      LedgerCall<List<Q>, List<R>> call, List<Q> items, Function<Q, PublicKey> account) {
    Function<Q, Integer> shardOf = item -> map().shardOf(account.apply(item));
    Map<Integer, CompletableFuture<Iterator<R>>> parts = new HashMap<>();
    items.stream()
        .collect(Collectors.groupingBy(shardOf))
        .forEach((shard, part) ->
            parts.put(shard, callShard(shard, call, part).thenApply(List::iterator)));
    return CompletableFuture.allOf(parts.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            items.stream()
                .map(item -> Objects.requireNonNull(parts.get(shardOf.apply(item))).join().next())
                .toList());
  }

  private <R> CompletableFuture<R> call(int machine, LedgerCall<?, R> call, byte[] request) {
    return calls
        .call(machine, MachineCalls.Service.LEDGER, request, TIMEOUT_MILLIS)
        .thenApply(response -> {
          try {
            return call.decodeResponse(response);
          } catch (InvalidChangeException e) {
            throw new CompletionException(e);
          }
        });
  }
}
