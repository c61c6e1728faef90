package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.data.CatchUpCheckpointFile;
import io.meshpay.authority.data.EquivocationFile;
import io.meshpay.authority.data.TextFileWriter;
import io.meshpay.authority.peer.LocalLedger;
import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.authority.peer.chain.ChainRelay;
import io.meshpay.authority.peer.chain.ChainRequestHandler;
import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.authority.peer.equivocation.EquivocationDetector;
import io.meshpay.authority.peer.equivocation.EquivocationView;
import io.meshpay.authority.peer.sync.AntiEntropy;
import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.peer.sync.PeerSettings;
import io.meshpay.authority.peer.sync.ReplicationTracker;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.AnnouncementSigner;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.wifi.WirelessInterfaces;
import io.meshpay.node.run.OldGenerationLimit;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Runs the peer protocols (anti-entropy, equivocation detection and chain relay) on one event loop,
 * and connects them to the network, timers and disk.
 */
public final class PeerComponent {
  private static final long CHECKPOINT_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private final AuthorityConfig config;
  private final AuthorityFiles files;
  private final LongSupplier clockMicros;
  private final LongSupplier nanoClock;
  private final CatchUpRecorder catchUpRecorder;
  private final EquivocationRecorder equivocationRecorder;
  private final Consumer<String> onOutdated;
  private final Context context;
  private final PeerLinks links;
  private final MeshDiscovery discovery;
  private final PeerInbox inbox;
  private final InboxDispatcher dispatcher;
  private final LocalLedger ledger;
  private final AntiEntropy antiEntropy;
  private final EquivocationDetector equivocations;
  private final ChainRelay chains;

  private volatile CommitteeView view = CommitteeView.NONE;
  private volatile EquivocationView equivocators = EquivocationView.NONE;
  private volatile boolean hasHeardOfLaterEpoch;
  private final CountDownLatch isInformed = new CountDownLatch(1);
  private long wakeAtMicros = Long.MAX_VALUE;
  private long checkpointTimer;
  private boolean isStarted;
  private boolean isClosed;

  /**
   * @param clockMicros the wall clock, in microseconds since the Unix epoch
   * @param nanoClock a monotonic clock, in nanoseconds
   * @param ledger creates the access to the ledger, given the executor for its callbacks
   * @param directory holds the catch-up positions and equivocation proofs
   * @param writer replaces the files in that directory
   * @param onOutdated called on the event loop with the evidence that the local data is an older
   *     copy
   */
  public PeerComponent(
      AuthorityConfig config,
      AuthorityFiles files,
      LongSupplier clockMicros,
      LongSupplier nanoClock,
      Function<Consumer<Runnable>, LocalLedger> ledger,
      Path directory,
      TextFileWriter writer,
      MeshNetwork network,
      MeshSecurity security,
      Consumer<String> onOutdated) {
    this.config = config;
    this.files = files;
    this.clockMicros = clockMicros;
    this.nanoClock = nanoClock;
    this.onOutdated = onOutdated;
    context = network.loops().getFirst();
    catchUpRecorder =
        new CatchUpRecorder(
            files.committee(), new CatchUpCheckpointFile(directory, writer), context);
    equivocationRecorder =
        new EquivocationRecorder(config.name(), new EquivocationFile(directory, writer), context);
    SignatureVerifier verifier = SignatureVerifiers.best();
    discovery = MeshDiscovery.of(security, config.mesh().networkInterface());
    links =
        new PeerLinks(
            files.committee(),
            files.index(),
            network,
            security.forInterface(config.mesh().networkInterface()),
            discovery,
            context,
            new LinkEvents());
    inbox = new PeerInbox(files.committee().members().size(), this::nowMicros, new Deliveries());
    dispatcher = new InboxDispatcher(inbox, this::execute);
    this.ledger = ledger.apply(this::execute);
    PeerSettings settings =
        PeerSettings.of(
            TimeUnit.MILLISECONDS.toMicros(config.mesh().heartbeatMillis()),
            WirelessInterfaces.isRadio(config.mesh().networkInterface()));
    NetworkEnvironment environment = new NetworkEnvironment();
    antiEntropy =
        new AntiEntropy(
            files.committee(),
            files.index(),
            files.key(),
            verifier,
            this.ledger,
            settings,
            environment);
    equivocations =
        new EquivocationDetector(
            files.committee(),
            files.index(),
            verifier,
            this.ledger,
            settings.heartbeatMicros(),
            antiEntropy::isAlive,
            environment);
    chains =
        new ChainRelay(files.committee(), files.index(), this.ledger, antiEntropy, environment);
  }

  /** Returns the handler for payments that are relayed from one authority to the next. */
  public MessageHandler chainMessages() {
    return new ChainRequestHandler(
        (request, answer) -> execute(() -> chains.onRequest(request, answer)),
        ledger::onResponseThread);
  }

  /** Returns the handler for heartbeats and gossip that arrive on this authority's port. */
  public MessageHandler messages() {
    return dispatcher.handler(files.committee().epoch());
  }

  /** Returns the queue of peer messages, which also identifies the members' links. Thread-safe. */
  public PeerInbox inbox() {
    return inbox;
  }

  /** Returns the tracker of how much of the local journal each peer has applied. */
  public ReplicationTracker replicas() {
    return antiEntropy.replicas();
  }

  /** Uses the endpoints of a reloaded committee file. */
  public void moveTo(Committee reloaded) {
    execute(() -> links.moveTo(reloaded));
  }

  /** Returns the discovery service, which knows the peers' announced addresses. */
  MeshDiscovery discovery() {
    return discovery;
  }

  /** Returns the latest view of the peers. Thread-safe. */
  public CommitteeView view() {
    return view;
  }

  /** Returns whether a peer has claimed, unverifiably, to be in a later epoch. Thread-safe. */
  public boolean hasHeardOfLaterEpoch() {
    return hasHeardOfLaterEpoch;
  }

  /** Returns the known equivocations. Thread-safe. */
  public EquivocationView equivocators() {
    return equivocators;
  }

  /**
   * Starts the peer protocols. Call once, and never in read-only mode.
   *
   * @param port the port on which this authority listens
   */
  public void start(int port) {
    CatchUpRecorder.Checkpoint checkpoint = catchUpRecorder.read();
    List<Equivocation> proofs = equivocationRecorder.read();
    execute(() -> {
      isStarted = true;
      catchUpRecorder.restore(checkpoint, antiEntropy);
      equivocations.resume(proofs);
      equivocationRecorder.resume(equivocations.known());
      checkpointTimer =
          context.owner().setPeriodic(CHECKPOINT_MILLIS, _ -> execute(this::saveCheckpoint));
      links.open(config.committee());
      discovery.start(
          new AnnouncementSigner(files.committee(), files.index(), files.key(), port, clockMicros),
          node -> execute(() -> links.moved(node)));
      antiEntropy.start();
      equivocations.start();
    });
  }

  /**
   * Waits until the peers have returned their evidence of this authority's journal length, or
   * cannot do so; see {@link AntiEntropy#isInformed}. Call after {@link #start}.
   */
  void awaitPeerEvidence() throws InterruptedException {
    isInformed.await();
  }

  /** Returns whether {@link #awaitPeerEvidence} would return at once. Thread-safe. */
  public boolean hasPeerEvidence() {
    return isInformed.getCount() == 0;
  }

  private void execute(Runnable task) {
    context.runOnContext(_ -> run(task));
  }

  /** Runs a task on the event loop, then publishes the new views and schedules the next timer. */
  private void run(Runnable task) {
    if (isClosed) {
      return;
    }
    task.run();
    view = antiEntropy.view();
    ledger.setWithdrawing(isStarted && view.contact().allowsWithdrawals());
    // Without every peer, a quorum may need this authority for every payment.
    OldGenerationLimit.setDeferred(isStarted && view.contact() != ContactState.CONNECTED);
    equivocations.dropped(dispatcher.takeGossipDropped());
    equivocators = equivocations.view();
    if (isStarted) {
      recordEquivocations();
      if (isInformed.getCount() > 0 && antiEntropy.isInformed()) {
        isInformed.countDown();
      }
    }
    scheduleTimer();
  }

  private void recordEquivocations() {
    equivocationRecorder.recordProofs(equivocations.known(), () -> run(() -> {}));
  }

  private void scheduleTimer() {
    long dueMicros =
        Math.min(
            chains.wakeAtMicros(),
            Math.min(antiEntropy.wakeAtMicros(), equivocations.wakeAtMicros()));
    if (dueMicros >= wakeAtMicros) {
      return;
    }
    wakeAtMicros = dueMicros;
    long millis = TimeUnit.MICROSECONDS.toMillis(dueMicros - nowMicros()) + 1;
    context
        .owner()
        .setTimer(
            Math.max(1, millis),
            _ ->
                execute(() -> {
                  if (wakeAtMicros == dueMicros) {
                    wakeAtMicros = Long.MAX_VALUE;
                    antiEntropy.onTime();
                    equivocations.onTime();
                    chains.onTime();
                  }
                }));
  }

  private Future<Void> saveCheckpoint() {
    return catchUpRecorder.save(antiEntropy);
  }

  private long nowMicros() {
    return TimeUnit.NANOSECONDS.toMicros(nanoClock.getAsLong());
  }

  public Future<Void> close() {
    return Future.future(done -> context.runOnContext(_ -> stop(done)));
  }

  private void stop(Completable<Void> done) {
    isClosed = true;
    OldGenerationLimit.setDeferred(false);
    discovery.close();
    isInformed.countDown(); // No more evidence will arrive.
    List<Future<Void>> closing = new ArrayList<>();
    if (isStarted) {
      var _ = context.owner().cancelTimer(checkpointTimer);
      closing.add(saveCheckpoint());
      closing.add(equivocationRecorder.finish(equivocations.known()));
    }
    closing.add(links.close());
    Future.join(closing).<Void>mapEmpty().onComplete(done);
  }

  private final class NetworkEnvironment
      implements AntiEntropy.Environment, ChainRelay.Environment {
    @Override
    public void send(int authority, Message message) {
      sendTogether(authority, List.of(message));
    }

    @Override
    public void sendHeartbeat(int authority, Heartbeat beat) {
      chains.gossip().sendWith(authority, beat);
    }

    @Override
    public void sendTogether(int authority, List<Message> messages) {
      messages.forEach(message -> inbox.sent(authority, message));
      links.send(authority, messages);
    }

    @Override
    public void sendDatagram(int authority, Message message) {
      inbox.sent(authority, message);
      links.sendDatagram(authority, message);
    }

    @Override
    public long nowMicros() {
      return PeerComponent.this.nowMicros();
    }

    @Override
    public long epochMicros() {
      return clockMicros.getAsLong();
    }

    @Override
    public void certificatesFetched(int authority, long certificates) {
      Authority.LOG.info(
          "{} fetched {} missing certificates from {}",
          config.name(),
          certificates,
          files.committee().members().get(authority).name());
    }

    @Override
    public void onLaterEpoch() {
      hasHeardOfLaterEpoch = true;
    }

    @Override
    public void onDataLoss(long reported, long actual) {
      onOutdated.accept(
          ("its data is an older copy: its journal has %d changes, but it previously"
                  + " reported %d to its peers")
              .formatted(actual, reported));
      // Released last, so that startup cannot enable voting before it has been revoked.
      isInformed.countDown();
    }
  }

  /** Discards messages before the start: an authority that only reads its data never starts. */
  private final class Deliveries implements PeerInbox.Handler {
    @Override
    public boolean onHeartbeat(Heartbeat beat) {
      boolean wasAway =
          files.committee().member(beat.authority()) != null
              && !antiEntropy.isAlive(beat.authority());
      // A peer returns this authority's own heartbeat only once, on connecting, which can be before
      // the start. It is the evidence of lost data, so it must not be discarded.
      boolean isNew =
          (isStarted || beat.authority() == files.index()) && antiEntropy.onHeartbeat(beat);
      if (isNew) {
        links.reconnectNow(beat.authority());
        if (wasAway) {
          links.returned(beat.authority());
        }
      }
      return isNew;
    }

    @Override
    public void onGossip(Sender sender, Gossip gossip) {
      if (isStarted) {
        equivocations.onGossip(gossip);
        dispatcher.countGossipDropped(chains.gossip().onGossip(sender, gossip));
      }
    }

    @Override
    public void onResponse(int authority, Message.Response answer) {
      if (isStarted) {
        antiEntropy.onResponse(authority, answer);
        equivocations.onResponse(authority, answer);
        chains.onResponse(authority, answer);
      }
    }
  }

  private final class LinkEvents implements AuthorityLink.ResponseEvents {
    @Override
    public void onResponse(int authority, Message.Response answer) {
      dispatcher.onResponse(authority, answer);
    }

    @Override
    public void onConnected(int authority) {
      links.onConnected(authority);
      run(() -> antiEntropy.connected(authority));
    }

    @Override
    public void onUnreachable(int authority) {
      run(() -> antiEntropy.unreachable(authority));
    }
  }
}
