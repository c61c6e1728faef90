package io.meshpay.cluster.change;

import io.meshpay.authority.EpochContext;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.ChangeService;
import io.meshpay.authority.epoch.LinkService;
import io.meshpay.authority.state.ChangeProgress;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.shard.LeaderService;
import io.meshpay.cluster.shard.MachineContext;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.member.ChangeParticipant;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A machine's part in committee changes during one epoch. The protocol between members does not
 * change: the primary runs the ordinary participant ({@link PrimaryChange}), each shard's leader
 * stops and exports its shard ({@link ClosingShard}), and every machine shares approvals and
 * fetches the next epoch ({@link EpochSync}). Thread-safe.
 */
public final class ClusterChange implements LeaderService {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterChange.class);

  private final MachineContext machine;
  private final EpochContext context;
  private final ChangeSources sources;
  private final EpochSync sync;
  private final ExecutorService worker;
  private final Map<Integer, ClosingShard> leaders = new ConcurrentHashMap<>();
  private final LinkService links = new LinkService(this::chain);
  private volatile @Nullable PrimaryChange primary;

  /** The newest committee from this machine's committee file. */
  private volatile Committee newest;

  /** Registers the CHANGE and EPOCHS services, and starts to look for a later epoch. */
  public ClusterChange(MachineContext machine, ChangeSources sources) throws OperatorException {
    this.machine = machine;
    this.sources = sources;
    context = machine.process();
    newest = machine.membership().newest();
    listMachines(machine.files().committee());
    context.changeProgress().set(ChangeProgress.Phase.NONE);
    // Only the primary sends requests, and it waits for the responses. The pipeline's threads also
    // submit tasks here, so a task after the shutdown must be dropped without an exception.
    worker =
        new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name(context.config().name() + "-change-shards").factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    context.shutdownSteps().add("committee change", _ -> worker.shutdown());
    sync = EpochSync.open(context, machine.membership(), machine.lifecycle(), new SyncHost());
    if (machine.membership().isSuperseded()) {
      sync.markStopped();
    }
    machine.calls().serve(MachineCalls.Service.CHANGE, this::handle);
    sync.start(context, machine.calls());
  }

  @Override
  public AutoCloseable start(ShardLeader leader) throws OperatorException {
    ClosingShard shard =
        new ClosingShard(
            leader.shard(),
            leader.pipeline(),
            leader.files(),
            sources.credits(),
            worker,
            this::onStopped);
    try {
      shard.restoreStop();
      ReadableDisk files = leader.files().disk();
      if (sync.isStopped()
          || ChangeParticipant.isStopped(files, machine.membership().committee())) {
        var _ = shard.stop();
      }
      leaders.put(leader.shard(), shard);
      PrimaryChange started = leader.shard() == Shards.PRIMARY ? startPrimary(leader) : null;
      return () -> {
        leaders.remove(leader.shard(), shard);
        if (started != null) {
          primary = null;
          started.close();
        }
      };
    } catch (IOException e) {
      leaders.remove(leader.shard(), shard);
      throw DataDirectory.unusable(e);
    }
  }

  private PrimaryChange startPrimary(ShardLeader leader) throws IOException {
    PrimaryChange started = new PrimaryChange(machine, sources, sync, leader.files());
    primary = started;
    started.adopt(newest);
    started.start();
    sync.wake();
    return started;
  }

  private CompletableFuture<byte[]> handle(byte[] bytes) {
    try {
      ShardRequest request = ShardRequest.parse(bytes);
      ClosingShard shard = leaders.get(request.shard());
      return shard != null
          ? shard.handle(request)
          : CompletableFuture.failedFuture(
              new IOException("this machine does not lead shard " + request.shard()));
    } catch (InvalidChangeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void onStopped() {
    sync.markStopped();
    if (context.serviceState().stopForChange()) {
      LOG.info("{} has stopped voting: its epoch is ending", context.config().name());
    }
  }

  /** Returns the handler of LINK_REQUEST, which every machine answers. */
  public MessageHandler links() {
    return links;
  }

  /** Tells clients the machines that this machine's committee file lists. */
  public void listMachines(Committee committee) {
    links.listMachines(committee, machine.files().index(), machine.files().key());
  }

  private CommitteeChain chain() {
    PrimaryChange running = primary;
    MachineEpochs.Stored next = sync.epochs().next();
    CommitteeChain longest = newest.chain();
    if (running != null && running.chain().current().epoch() > longest.current().epoch()) {
      longest = running.chain();
    }
    return next != null && next.committee().epoch() > longest.current().epoch()
        ? next.committee().chain()
        : longest;
  }

  /** Returns the handler of CHANGE_REQUEST, which refuses unless this machine is the primary. */
  public MessageHandler requests() {
    return (link, buffer, offset, length) -> {
      PrimaryChange running = primary;
      MessageHandler handler = running == null ? ChangeService.REFUSING : running.service();
      handler.onMessage(link, buffer, offset, length);
    };
  }

  /** Returns the number of requests that the current primary has refused as overloaded. */
  public long refusedRequests() {
    PrimaryChange running = primary;
    return running == null ? 0 : running.service().refusedRequests();
  }

  /** Follows a later committee that was found in this machine's committee file. */
  public void adopt(Committee later) {
    if (later.epoch() > newest.epoch()) {
      newest = later;
    }
    PrimaryChange running = primary;
    if (running != null) {
      running.adopt(later);
    }
  }

  /** Returns whether this machine knows that a change has stopped the epoch. */
  public boolean isStopped() {
    return sync.isStopped();
  }

  private final class SyncHost implements EpochSync.Host {
    @Override
    public @Nullable ChangeStorage primaryFiles() {
      PrimaryChange running = primary;
      return running == null ? null : running.files();
    }

    @Override
    public void onStopped() {
      for (ClosingShard shard : leaders.values()) {
        var _ = shard.stop();
      }
      ClusterChange.this.onStopped();
      if (context.changeProgress().phase() == ChangeProgress.Phase.NONE) {
        context.changeProgress().set(ChangeProgress.Phase.STOPPED);
      }
    }

    @Override
    public void onEpochStored() {
      // Other machines may have voted with the next key already, so this start is not WITNESSED.
      context.onEpochStored().accept(EpochContext.StartKind.FOLLOWED);
    }
  }
}
