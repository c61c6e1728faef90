package io.meshpay.system.fault;

import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.system.harness.Server;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Runs {@link DoubleSpender}s in every shard of a cluster on one thread, and times failovers. */
final class ConflictWorkload implements AutoCloseable {
  private static final long TICK_MILLIS = 50;

  /** This spender of each shard holds its vote for a while, to offer conflicting orders. */
  private static final int HOLDING_SPENDER = 3;

  private static final int REFUSALS_WHILE_HOLDING = 8;
  private static final long WAIT_SECONDS_MAX = 120;

  /** Waits for the first signature on a request that was sent after a given time. */
  private record Probe(int shard, long afterNanos, CompletableFuture<Long> signedNanos) {}

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final CompletableFuture<Void> violation = new CompletableFuture<>();
  private final List<RawLink> machines;
  private final List<RawLink> otherMembers;
  private final List<DoubleSpender> spenders = new ArrayList<>();
  private final List<Probe> probes = new ArrayList<>();
  private final Set<PublicKey> payees = new HashSet<>();
  private volatile boolean stopped;

  /**
   * @param wallets funded wallets, of which {@code spendersPerShard} in each shard are used
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The task records its failure.
  ConflictWorkload(
      Committee committee,
      ShardMap map,
      List<Path> wallets,
      int spendersPerShard,
      List<Server> machines,
      List<Server> otherMembers)
      throws Exception {
    this.machines = machines.stream().map(this::link).toList();
    this.otherMembers = otherMembers.stream().map(this::link).toList();
    int[] counts = new int[map.shards()];
    for (Path file : wallets) {
      try (Wallet wallet = Wallet.open(new DiskWalletStorage(file))) {
        int shard = map.shardOf(wallet.account());
        if (counts[shard] < spendersPerShard) {
          SigningKey key = wallet.unlock(null);
          spenders.add(
              new DoubleSpender(
                  committee,
                  key,
                  newPayee(map, (shard + 1) % map.shards()),
                  this.machines,
                  this.otherMembers,
                  ++counts[shard] == HOLDING_SPENDER ? REFUSALS_WHILE_HOLDING : 0,
                  sentNanos -> onSigned(shard, sentNanos)));
        }
      }
    }
    thread.scheduleWithFixedDelay(
        () -> check(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private RawLink link(Server server) {
    return new RawLink(
        server,
        task -> {
          try {
            thread.execute(() -> check(task));
          } catch (RejectedExecutionException closed) {
            // A response that arrives after the end is not checked.
          }
        });
  }

  private PublicKey newPayee(ShardMap map, int shard) {
    for (int number = 1; ; number++) {
      PublicKey key = TestCommittee.key(number).publicKey();
      if (map.shardOf(key) == shard && payees.add(key)) {
        return key;
      }
    }
  }

  private void check(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | AssertionError e) {
      violation.completeExceptionally(e);
    }
  }

  private void tick() {
    if (!stopped) {
      spenders.forEach(DoubleSpender::tick);
    }
  }

  private void onSigned(int shard, long sentNanos) {
    for (Probe probe : probes) {
      if (probe.shard() == shard && sentNanos - probe.afterNanos() > 0) {
        probe.signedNanos().complete(System.nanoTime());
      }
    }
    probes.removeIf(probe -> probe.signedNanos().isDone());
  }

  /**
   * Waits until the shards have each signed for a request sent from now on, and returns that time.
   */
  long awaitSignedNanos(List<Integer> shards) throws Exception {
    long nowNanos = System.nanoTime();
    List<Probe> added =
        shards.stream()
            .map(shard -> new Probe(shard, nowNanos, new CompletableFuture<>()))
            .toList();
    thread.execute(() -> probes.addAll(added));
    long longestNanos = 0;
    for (Probe probe : added) {
      longestNanos = Math.max(longestNanos, await(probe.signedNanos()) - nowNanos);
    }
    return nowNanos + longestNanos;
  }

  /** Returns the index of each shard's leader, once all machines name the same ones. */
  List<Integer> awaitLeaders() throws Exception {
    CompletableFuture<List<Integer>> agreed = new CompletableFuture<>();
    var asking =
        thread.scheduleWithFixedDelay(
            () -> askLeaders(agreed), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    try {
      return await(agreed);
    } finally {
      asking.cancel(false);
    }
  }

  private void askLeaders(CompletableFuture<List<Integer>> agreed) {
    List<List<Integer>> answers = new ArrayList<>();
    for (RawLink machine : machines) {
      machine.send(
          ShardMapRequest::new,
          response -> {
            if (response instanceof ShardMapResponse map
                && !map.leaders().contains(ShardMapResponse.NO_LEADER)) {
              answers.add(map.leaders());
              if (answers.size() == machines.size() && Set.copyOf(answers).size() == 1) {
                agreed.complete(map.leaders());
              }
            }
          });
    }
  }

  /** Waits until every spender has completed another payment. */
  void awaitProgress() throws Exception {
    List<Long> before =
        thread.submit(() -> spenders.stream().map(DoubleSpender::acknowledged).toList()).get();
    awaitUntil(() ->
        IntStream.range(0, before.size())
            .allMatch(i -> spenders.get(i).acknowledged() > before.get(i)));
  }

  /** Waits, after {@link #stop}, until the machines have answered every request that they got. */
  void awaitAnswers() throws Exception {
    awaitUntil(() -> machines.stream().allMatch(machine -> machine.unanswered().isEmpty()));
  }

  private void awaitUntil(BooleanSupplier condition) throws Exception {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Runnable poll =
        () -> {
          if (condition.getAsBoolean()) {
            done.complete(true);
          }
        };
    var polling = thread.scheduleWithFixedDelay(poll, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    try {
      await(done);
    } finally {
      polling.cancel(false);
    }
  }

  /** Waits for a result, and fails at once if the cluster has contradicted itself. */
  private <T> T await(CompletableFuture<T> result) throws Exception {
    try {
      CompletableFuture.anyOf(violation, result).get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError(
          "timed out after %d s; machines: %s; other members: %s"
              .formatted(WAIT_SECONDS_MAX, machines, otherMembers),
          e);
    }
    assertConsistent();
    return result.get();
  }

  /** Fails if any response so far has contradicted an earlier one. */
  void assertConsistent() {
    violation.getNow(null);
  }

  /** Stops sending. Late responses are still checked. */
  void stop() {
    stopped = true;
  }

  /** Continues after {@link #stop}. */
  void resume() {
    stopped = false;
  }

  long payments() throws Exception {
    return thread
        .submit(() -> spenders.stream().mapToLong(DoubleSpender::acknowledged).sum())
        .get();
  }

  long conflictsRefused() throws Exception {
    return thread
        .submit(() -> spenders.stream().mapToLong(DoubleSpender::conflictsRefused).sum())
        .get();
  }

  @Override
  public void close() throws IOException {
    thread.shutdownNow();
    for (RawLink link : machines) {
      link.close();
    }
    for (RawLink link : otherMembers) {
      link.close();
    }
  }
}
