package io.meshpay.cluster.change;

import io.meshpay.authority.ChangeReadiness;
import io.meshpay.authority.EpochContext;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.epoch.ChangeLinks;
import io.meshpay.authority.epoch.ChangeService;
import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.member.ChangeHost;
import io.meshpay.core.change.member.ChangeParticipant;
import io.meshpay.core.change.member.ChangePorts;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.member.EpochEnd;
import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the member's {@link ChangeParticipant} during one leadership of shard 0. To the participant,
 * a failover is a restart: the next primary starts another from the replicated files.
 */
final class PrimaryChange implements ChangeHost, ChangeService.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(PrimaryChange.class);

  /** Longer than an election and the rebuild of a small replica. */
  private static final Duration LEDGER_PATIENCE = Duration.ofSeconds(15);

  private static final long STATS_MILLIS = 1_000;

  private final MachineContext machine;
  private final EpochContext context;
  private final ChangeSources sources;
  private final EpochSync sync;
  private final Waiter waiter = new Waiter();
  private final ChangeReadiness readiness;
  private final ChangeStorage files;
  private final ChangeService service;
  private final ExecutorService worker;
  private final ClusterLedger ledger;
  private final MeshDiscovery discovery;
  private final ChangeLinks links;
  private final ChangeParticipant participant;
  private LedgerStats stats = LedgerStats.NONE;
  private MemberPhase phase;

  PrimaryChange(
      MachineContext machine, ChangeSources sources, EpochSync sync, ReplicatedFiles replicated)
      throws IOException {
    this.machine = machine;
    this.sources = sources;
    this.sync = sync;
    context = machine.process();
    String name = context.config().name();
    Committee committee = machine.membership().committee();
    readiness = new ChangeReadiness(context, System::nanoTime);
    files =
        new ReplicatedChangeStorage(
            replicated, sync.epochs().changeFiles(), committee.epoch(), waiter);
    service = new ChangeService(name, machine.network().loops(), context.onFailure());
    // The participant has at most one execution and one export waiting.
    worker =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name(name + "-change-ledger").factory());
    ledger =
        new ClusterLedger(
            machine.shards(),
            machine.calls(),
            files,
            committee.epoch(),
            waiter,
            worker,
            service::execute,
            LEDGER_PATIENCE);
    discovery = MeshDiscovery.of(machine.security(), null);
    links =
        new ChangeLinks(
            machine.network(), machine.security(), null, discovery, service::onResponse);
    try {
      participant =
          ChangeParticipant.member(
              committee,
              machine.files().key(),
              ledger,
              new ChangePorts(
                  files, this, links, SignatureVerifiers.best(), ChangeService::nowMicros));
    } catch (IOException e) {
      closePorts();
      throw e;
    }
    phase = participant.phase();
  }

  void start() {
    context.changeProgress().set(ChangeReadiness.progress(phase));
    service.start(participant, this);
  }

  ChangeStorage files() {
    return files;
  }

  ChangeService service() {
    return service;
  }

  CommitteeChain chain() {
    return participant.chain();
  }

  /** Follows a later committee that was found in a committee file. Thread-safe. */
  void adopt(Committee later) {
    service.execute(() -> {
      try {
        participant.adopt(later.chain());
      } catch (InvalidLinkException e) {
        LOG.error(
            "committee file {} contradicts the links that {} has verified, and is ignored: {}",
            context.config().committee(),
            context.config().name(),
            e.getMessage());
      }
    });
  }

  @Override
  public void beforeStatusQuery() {
    if (phase == MemberPhase.VOTING) {
      try {
        stats =
            waiter.await(
                sources.stats().get().copy().orTimeout(STATS_MILLIS, TimeUnit.MILLISECONDS));
      } catch (IOException e) {
        LOG.debug("Cannot read the figures of all shards", e);
      }
    }
  }

  @Override
  public void afterStep(MemberPhase now) throws OperatorException {
    if (now == phase) {
      return;
    }
    phase = now;
    context.changeProgress().set(ChangeReadiness.progress(now));
    try {
      if (!waiter.isClosed()) {
        machine.lifecycle().onChangeStep(now);
      }
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  @Override
  public MemberHealth health() {
    MemberHealth health =
        readiness.health(
            sources.view().get(), sources.hasHeardOfLaterEpoch().getAsBoolean(), stats);
    Shards shards = machine.shards();
    for (int shard = 0; shard < shards.map().shards(); shard++) {
      if (shards.leaderOf(shard) == Shards.NO_LEADER) {
        return health.withObstacle(
            "its shard %d has no leader; see \"meshpay cluster status\"".formatted(shard));
      }
    }
    return sync.obstacle().isEmpty() ? health : health.withObstacle(sync.obstacle());
  }

  @Override
  public boolean canLoadNextKey(PublicKey key) {
    return context.keys().preload(key);
  }

  /**
   * Answers for the cluster. This machine may not have fetched the key yet, and retiring cannot be
   * undone.
   */
  @Override
  public boolean hasKeyIn(Committee next) {
    long epoch = machine.membership().committee().epoch();
    try {
      context.keys().requireReadableNextKeys();
      return context.keys().find(next) != null
          || sync.offers().chosenBy(next) != null
          || ApprovalFiles.list(files, epoch).stream()
              .anyMatch(each -> OfferStore.isIn(next, each.approval()));
    } catch (OperatorException | IOException unreadable) {
      return next.members().stream().anyMatch(each -> each.name().equals(context.config().name()));
    }
  }

  @Override
  public void start(Committee next, Opening opening, EpochState state, boolean isHistoryComplete)
      throws IOException {
    waiter.requireOpen();
    Offer offer = sync.offers().chosenBy(next);
    if (offer == null) {
      throw new IOException(
          "this machine lacks the approval with the next key and the cluster's shape; start the"
              + " cluster's other machines");
    }
    sync.epochs().install(next, offer.shape(), opening, state, end(isHistoryComplete));
    sync.wake();
  }

  @Override
  public void retire(Committee next, boolean isHistoryComplete) throws IOException {
    waiter.requireOpen();
    sync.epochs().retire(next, end(isHistoryComplete));
    sync.wake();
  }

  private @Nullable EpochEnd end(boolean isHistoryComplete) {
    ShardHeads heads = ledger.exportedHeads();
    return isHistoryComplete && heads != null ? EpochEnd.of(heads) : null;
  }

  void close() throws InterruptedException, TimeoutException {
    waiter.close();
    try {
      service.close(context.config().limits().shutdownMillis());
    } finally {
      closePorts();
    }
  }

  private void closePorts() {
    links.close();
    discovery.close();
    worker.shutdown();
  }
}
