package io.meshpay.cluster.member;

import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.authority.peer.equivocation.EquivocationView;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.PeerSettings;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.route.ShardRouter;
import io.meshpay.cluster.shard.LeaderService;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.recovery.StateRebuilder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One machine's part in being a committee member during one epoch. It answers the primary's queries
 * for the shards that it leads and applies the primary's directives to them. While it leads shard
 * 0, it is the primary. Thread-safe.
 */
public final class MemberServices implements LeaderService, AutoCloseable {
  private static final long TICK_MILLIS = 100;

  /** A shorter lease would refuse withdrawals whenever a round is slow. */
  private static final long LEASE_MICROS_MIN = TimeUnit.SECONDS.toMicros(2);

  private final MachineContext context;
  private final ShardRouter router;
  private final LedgerClient client;
  private final PeerSettings settings;
  private final DirectiveLease lease;
  private final EchoedHeartbeats echoes;
  private final DataLossAlarm alarm;
  private final Map<Integer, ShardQueries> leaders = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> informed = new CompletableFuture<>();
  private final long timer;

  /** By lane, the messages that this machine dropped during its earlier terms as the primary. */
  private final long[] droppedEarlier = new long[PeerInbox.Lane.values().length];

  private @Nullable Primary primary;
  private Committee endpoints;

  /**
   * Registers the LEDGER service.
   *
   * @param deliveredPosition by shard, how far its credits are known to be delivered
   */
  public MemberServices(
      MachineContext context, ShardRouter router, IntToLongFunction deliveredPosition) {
    this.context = context;
    this.router = router;
    endpoints = context.files().committee();
    client = new LedgerClient(context.calls(), context.shards());
    settings =
        PeerSettings.of(
            TimeUnit.MILLISECONDS.toMicros(context.config().mesh().heartbeatMillis()), false);
    lease = new DirectiveLease(System::nanoTime, TimeUnit.MICROSECONDS.toNanos(leaseMicros()));
    echoes = new EchoedHeartbeats(context.files());
    alarm = new DataLossAlarm(client, context.machines().size(), context.lifecycle()::revoke);

    LedgerService service = new LedgerService();
    ShardQueries.serve(service, this::queriesOf);
    service.serve(LedgerCall.DIRECT, (_, directive) -> onDirective(directive));
    service.serve(
        LedgerCall.REVOKE,
        (_, reason) -> {
          alarm.raise(reason);
          return CompletableFuture.completedFuture(LedgerCall.Empty.VALUE);
        });
    service.serve(
        LedgerCall.DELIVERED,
        (shard, _) -> CompletableFuture.completedFuture(deliveredPosition.applyAsLong(shard)));
    service.serve(
        LedgerCall.CONFIRMATIONS, (shard, _) -> offEventLoop(() -> confirmations().of(shard)));
    service.serve(
        LedgerCall.START_ROUND,
        (shard, round) ->
            offEventLoop(() -> {
              confirmations().start(shard, round);
              return LedgerCall.Empty.VALUE;
            }));
    context.calls().serve(MachineCalls.Service.LEDGER, service);
    timer =
        context
            .vertx()
            .setPeriodic(
                TICK_MILLIS,
                _ -> {
                  lease.expireIfDue();
                  alarm.spread();
                });
  }

  private <T> CompletableFuture<T> offEventLoop(Callable<T> task) {
    return context.vertx().executeBlocking(task, false).toCompletionStage().toCompletableFuture();
  }

  private synchronized ShardConfirmations confirmations() throws IOException {
    if (primary == null) {
      throw new IOException("this machine is not the primary");
    }
    return primary.confirmations();
  }

  private long leaseMicros() {
    return Math.max(LEASE_MICROS_MIN, settings.timeoutMicros());
  }

  private ShardQueries queriesOf(int shard) throws IOException {
    ShardQueries queries = leaders.get(shard);
    if (queries == null) {
      throw new IOException("this machine does not lead shard " + shard);
    }
    return queries;
  }

  private CompletableFuture<Long> onDirective(Directive directive) {
    lease.renew(directive);
    if (directive.isInformed()) {
      informed.complete(null);
    }
    return CompletableFuture.completedFuture(echoes.position());
  }

  @Override
  public AutoCloseable start(ShardLeader leader) throws OperatorException {
    try {
      alarm.add(leader.files());
      if (leader.shard() == Shards.PRIMARY) {
        setPrimary(new Primary(context, leader, router, client, alarm::raise));
      }
    } catch (IOException e) {
      alarm.remove(leader.files());
      throw OperatorException.refused(
          ("cannot read the replicated files of shard %d: %s. Check the disk, or use `meshpay"
                  + " cluster replace` for this machine")
              .formatted(leader.shard(), FailureText.describe(e)));
    }
    LeaderPipeline target = new LeaderPipeline(leader.pipeline());
    lease.add(target);
    ShardQueries queries = newQueries(leader);
    leaders.put(leader.shard(), queries);
    var _ =
        informed.completeOnTimeout(
            null, settings.firstVoteMicros() + leaseMicros(), TimeUnit.MICROSECONDS);
    return () -> {
      if (leader.shard() == Shards.PRIMARY) {
        setPrimary(null);
      }
      leaders.remove(leader.shard());
      lease.remove(target);
      alarm.remove(leader.files());
      queries.close();
    };
  }

  private ShardQueries newQueries(ShardLeader leader) {
    StateRebuilder storage = leader.storage().rebuild();
    return new ShardQueries(
        leader,
        context.files().index(),
        router::submit,
        () -> JournalReader.open(storage.journal(), storage.identity()),
        task -> {
          var _ = context.vertx().executeBlocking(Executors.callable(task), false);
        },
        alarm::raise);
  }

  private synchronized void setPrimary(@Nullable Primary next) {
    if (primary != null) {
      for (PeerInbox.Lane lane : PeerInbox.Lane.values()) {
        droppedEarlier[lane.ordinal()] = dropped(lane);
      }
      primary.close();
    }
    primary = next;
    if (next != null) {
      next.peers().moveTo(endpoints);
    }
  }

  /**
   * Returns a receiver that keeps the peers' evidence of data loss and passes on all other frames.
   * It must receive the decrypted frames from the moment that the port is bound.
   */
  public FrameReceiver inspect(FrameReceiver next) {
    return new FrameReceiver() {
      @Override
      public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
        if (!echoes.intercept(link, buffer, offset, length)) {
          next.onFrame(link, buffer, offset, length);
        }
      }

      @Override
      public void onUnframed(Link link, long claimedBytes) {
        next.onUnframed(link, claimedBytes);
      }

      @Override
      public void onClosed(Link link) {
        next.onClosed(link);
      }
    };
  }

  /**
   * Completes once a primary has checked the peers' evidence of data loss, or a few seconds after
   * this machine first leads a shard. A process that has just started waits for this to vote.
   */
  public CompletableFuture<Void> informed() {
    return informed;
  }

  /**
   * Stops the whole member from voting, permanently.
   *
   * @param reason evidence that a linearizable read has confirmed after it arrived
   */
  public void reportDataLoss(String reason) {
    alarm.raise(reason);
  }

  /** Returns the primary's view of the peers, or {@link CommitteeView#NONE} without a primary. */
  public CommitteeView view() {
    return lease.current().view();
  }

  /**
   * Returns the shards that the primary could not read in its last round, or its own if it is
   * silent.
   */
  public List<Integer> unavailableShards() {
    return lease.current().unavailableShards();
  }

  /** Returns how long a machine may have to wait for the primary's next directive. */
  public long directiveNanosMax() {
    return TimeUnit.MICROSECONDS.toNanos(leaseMicros());
  }

  /** Returns whether a peer has claimed, unverifiably, to be in a later epoch. */
  public boolean hasHeardOfLaterEpoch() {
    return lease.current().hasHeardOfLaterEpoch();
  }

  /** Returns the known equivocations on the primary, and none on any other machine. */
  public synchronized EquivocationView equivocators() {
    return primary == null ? EquivocationView.NONE : primary.peers().equivocators();
  }

  /** Returns the number of peer messages that this machine has dropped as the primary. */
  public synchronized long dropped(PeerInbox.Lane lane) {
    return droppedEarlier[lane.ordinal()]
        + (primary == null ? 0 : primary.peers().inbox().dropped(lane));
  }

  /** Uses the endpoints of a reloaded committee file. */
  public synchronized void moveTo(Committee reloaded) {
    endpoints = reloaded;
    if (primary != null) {
      primary.peers().moveTo(reloaded);
    }
  }

  /** Call after all leaderships have ended. */
  @Override
  public void close() {
    var _ = context.vertx().cancelTimer(timer);
  }

  private record LeaderPipeline(Pipeline pipeline) implements DirectiveLease.Target {
    @Override
    public void setWithdrawing(boolean isWithdrawing) {
      pipeline.setWithdrawing(isWithdrawing);
    }

    @Override
    public CompletableFuture<?> prefer(List<TransferOrder> orders) {
      return pipeline.read(ledger -> {
        ledger.prefer(orders);
        return orders.size();
      });
    }
  }
}
