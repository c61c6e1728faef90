package io.meshpay.simulator.cluster;

import io.meshpay.cluster.change.ClusterLedger;
import io.meshpay.cluster.change.ShardRequest;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.Digest;
import io.meshpay.simulator.cluster.CommittedJournal.Change;
import io.meshpay.simulator.cluster.CommittedJournal.Location;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.invariant.BatchEvent;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.EpochStart;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.EndedWithdrawal;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.StateDigest;
import io.meshpay.state.shard.Shard;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Ends the cluster's epoch as the primary does, with the production {@link ClusterLedger} on a
 * coroutine. It stops the shards, exports them, executes the certificates and receipts that the
 * other members have, and exports again. The protocol between members is not run, and the primary
 * does not crash.
 */
final class EpochClosing
    implements Shards, MachineCalls, ClusterLedger.Blocking, SimulatedThread.Observer {
  private static final long WATCH_MICROS = 500;

  /** The ledger measures its patience in real time, which must not affect a run. */
  private static final Duration PATIENCE = Duration.ofDays(365);

  /** Unwinds the coroutine of a run that has failed. No production code catches it. */
  private static final class Abandoned extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final SimulatedCluster cluster;
  private final List<ClientRequest> executions;
  private final SplittableRandom random;
  private final Runnable onClosed;
  private final SimulatedThread thread;
  private final ClusterLedger ledger;
  private boolean isStarted;
  private boolean isDone;

  /**
   * @param executions all certificates and receipts of the run, in order for each payer
   */
  EpochClosing(
      SimulatedCluster cluster,
      List<ClientRequest> executions,
      SplittableRandom random,
      Runnable onClosed) {
    this.cluster = cluster;
    this.executions = executions;
    this.random = random;
    this.onClosed = onClosed;
    thread = new SimulatedThread(cluster.scheduler(), _ -> run(), this);
    ledger =
        new ClusterLedger(
            this,
            this,
            ChangeStorage.of(new SimulatedDisk(random.split())),
            cluster.genesis().committee().epoch(),
            this,
            Runnable::run,
            Runnable::run,
            PATIENCE);
    cluster.scheduler().after(random.nextLong(ClusterFaults.PHASE_MICROS / 2), this::watch);
  }

  boolean isDone() {
    return isDone;
  }

  /** Ends the coroutine if it still runs. */
  void abandon() {
    if (isStarted) {
      thread.end();
    }
  }

  /** Starts the change, preferably while a batch and a credit are in flight. */
  private void watch() {
    if (cluster.openLinks().anyMatch(ClientLink::isBatch)
        && !IntStream.range(0, map().shards()).allMatch(cluster.checker()::areCreditsDelivered)) {
      cluster.checker().batches().count(BatchEvent.STOPPED_IN_FLIGHT);
    } else if (random.nextInt(100) != 0) {
      cluster.scheduler().after(WATCH_MICROS, this::watch);
      return;
    }
    isStarted = true;
    thread.start();
  }

  private void run() {
    cluster.trace().log("primary", "stops the shards");
    ledger.stop();
    EpochState state = export();
    Ledger complete = new ClusterFinalState(cluster).reference(executions);

    executions.forEach(cluster.checker()::onRequest);
    while (!equalsSingleLedger(state, executions)) {
      // A shard skips what it has no room for, so a coordinator needs rounds too.
      ledger.execute(
          executions.stream()
              .filter(each -> !isExported(each))
              .map(each -> (Message.Request) each.message())
              .toList(),
          () -> {});
      state = export();
    }
    requireImportable(state, StateRebuilder.digestOf(complete));
  }

  /** Exports the shards, and compares the result with that of a single machine. */
  private EpochState export() {
    List<ChangeLedger.Export> results = new ArrayList<>();
    ledger.export(result -> results.add(Objects.requireNonNull(result, "the export failed")));
    ChangeLedger.Export export = results.getFirst();
    cluster.trace().log("primary", "exports " + export.head().treeSize() + " changes");
    cluster.checker().onExport(export);
    if (!equalsSingleLedger(
        export.state(), executions.stream().filter(this::isExported).toList())) {
      throw Invariant.CARRIED_OVER.violation(
          "the export of the shards differs from that of a single ledger with the same executions");
    }
    return export.state();
  }

  private boolean equalsSingleLedger(EpochState state, List<ClientRequest> executed) {
    List<ClientRequest> asKept = executed.stream().map(each -> keptInPlaceOf(each, state)).toList();
    return state
        .hash()
        .equals(EpochState.export(new ClusterFinalState(cluster).reference(asKept)).hash());
  }

  /** Of two gateways' receipts with the same rank, a ledger keeps whichever arrives first. */
  private ClientRequest keptInPlaceOf(ClientRequest execution, EpochState state) {
    if (!(execution.message() instanceof Settlement receipt)) {
      return execution;
    }
    EndedWithdrawal ended = state.ended(receipt.account(), receipt.sequenceNumber());
    return executions.stream()
        .filter(each ->
            ended != null
                && each.message() instanceof Settlement other
                && !other.contradicts(receipt)
                && other.signature().equals(ended.receipt().signature()))
        .findAny()
        .orElse(execution);
  }

  private boolean isExported(ClientRequest execution) {
    int shard = map().shardOf(execution.account());
    Change change =
        execution.message() instanceof Settlement receipt
            ? Change.of(receipt)
            : new Change(ChangeKind.EXECUTION, Objects.requireNonNull(execution.order()));
    Location location = cluster.checker().journal(shard).find(change);
    return location != null
        && location.position()
            <= Objects.requireNonNull(ledger.exportedHeads()).heads().get(shard).treeSize();
  }

  /** Splits the state into the first ledgers of the next epoch, which may have other shards. */
  private void requireImportable(EpochState state, Digest expected) {
    Committee next =
        cluster.genesis().committee(); // An import depends only on tokens and gateways.
    ShardMap nextMap = ShardMap.of(next, 1 + random.nextInt(4));
    List<Digest> digests = new ArrayList<>();
    for (int shard = 0; shard < nextMap.shards(); shard++) {
      EpochStart start =
          EpochStart.of(cluster.genesis(), Shard.of(nextMap, shard), cluster.entriesMax());
      digests.add(StateRebuilder.digestOf(start.next(next, state, List.of()).firstLedger()));
    }
    if (!StateDigest.sum(digests).equals(expected)) {
      throw Invariant.CARRIED_OVER.violation("the next epoch's shards start with another state");
    }
  }

  @Override
  public void onBlocked() {}

  @Override
  public void onExited(@Nullable Throwable why) {
    if (why != null) {
      throw why instanceof Invariant.ViolationException violation
          ? violation
          : Invariant.NO_EXCEPTION.violation("primary: " + why, why);
    }
    isDone = true;
    onClosed.run();
  }

  @Override
  public <T> T await(CompletableFuture<T> future) throws IOException {
    try {
      thread.await(future, Long.MAX_VALUE);
    } catch (SimulatedThread.TerminatedException _) {
      throw new Abandoned();
    }
    if (future.isCompletedExceptionally()) {
      throw new IOException(future.exceptionNow());
    }
    return future.resultNow();
  }

  @Override
  public void sleep(long millis) throws IOException {
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    cluster.scheduler().after(TimeUnit.MILLISECONDS.toMicros(millis), () -> woken.complete(true));
    var _ = await(woken);
  }

  @Override
  public ShardMap map() {
    return cluster.map();
  }

  /** Each replica is a machine, and the primary is one more. */
  @Override
  public int self() {
    return cluster.replicas().size();
  }

  @Override
  public int leaderOf(int shard) {
    return cluster.replicas().indexOf(cluster.pickLeader(shard, random));
  }

  @Override
  public @Nullable ShardLeader local(int shard) {
    return null;
  }

  @Override
  public void serve(MachineCalls.Service service, MachineCalls.Handler handler) {
    throw new UnsupportedOperationException("the simulated primary only makes calls");
  }

  @Override
  public CompletableFuture<byte[]> call(
      int machine, MachineCalls.Service service, byte[] bytes, long timeoutMillis) {
    try {
      ShardRequest request = ShardRequest.parse(bytes);

      return cluster.call(
          cluster.replicas().get(machine),
          1 + request.messages().size(),
          leader -> leader.handle(request));
    } catch (InvalidChangeException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
