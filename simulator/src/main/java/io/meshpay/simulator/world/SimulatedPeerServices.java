package io.meshpay.simulator.world;

import io.meshpay.authority.maintenance.PruneGuard;
import io.meshpay.authority.peer.LocalPipeline;
import io.meshpay.authority.peer.PeerInbox;
import io.meshpay.authority.peer.chain.ChainRelay;
import io.meshpay.authority.peer.chain.ChainRequestHandler;
import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.authority.peer.equivocation.EquivocationDetector;
import io.meshpay.authority.peer.sync.AntiEntropy;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs an authority's production peer protocols (anti-entropy, equivocation detection and vote
 * chains) on the simulated clock and network.
 */
public final class SimulatedPeerServices
    implements AntiEntropy.Environment, ChainRelay.Environment, PeerInbox.Handler {
  /** The trace text for an authority that detects its own data loss. */
  public static final String STALE =
      "detects that its data is from an old backup, and stops voting";

  /** What an authority persists about its peers across restarts. */
  record SavedProgress(List<Long> completePositions, List<Heartbeat> furthestHeartbeats) {
    static final SavedProgress NONE = new SavedProgress(List.of(), List.of());
  }

  private final SimulatedWorld world;
  private final AuthorityNode node;
  private final Pipeline pipeline;
  private final AntiEntropy peers;
  private final EquivocationDetector equivocations;
  private final ChainRelay chains;
  private final ChainRequestHandler chainMessages;
  private final CheckedInbox inbox;
  private final PruneGuard pruneGuard;
  private long wakeAtMicros = Long.MAX_VALUE;

  SimulatedPeerServices(
      SimulatedWorld world,
      AuthorityNode node,
      Signer signer,
      Pipeline pipeline,
      int messageBytesMax) {
    this.world = world;
    this.node = node;
    this.pipeline = pipeline;
    inbox =
        new CheckedInbox(
            world, node, this, () -> node.isCurrentIncarnation(this), this::afterEvent);
    Committee committee = node.epoch().committee();
    SignatureVerifier verifier = world.scenario().signatures().verifier();
    LocalPipeline own =
        new LocalPipeline(
            pipeline,
            node.storage().tokens(),
            messageBytesMax,
            node.index(),
            Runnable::run,
            this::onLostVote);
    peers =
        new AntiEntropy(committee, node.index(), signer, verifier, own, world.peerSettings(), this);
    equivocations =
        new EquivocationDetector(
            committee,
            node.index(),
            verifier,
            own,
            world.peerSettings().heartbeatMicros(),
            peers::isAlive,
            this);
    chains = new ChainRelay(committee, node.index(), new CheckedChainPipeline(own), peers, this);
    pruneGuard =
        node.storage()
            .newPruneGuard(peers.replicas(), () -> TimeUnit.MICROSECONDS.toNanos(nowMicros()));
    chainMessages =
        new ChainRequestHandler(
            chains::onRequest,
            task -> {
              own.onResponseThread(task);
              node.planTurn();
            });
  }

  ChainRequestHandler chainMessages() {
    return chainMessages;
  }

  CheckedInbox inbox() {
    return inbox;
  }

  PruneGuard pruneGuard() {
    return pruneGuard;
  }

  SavedProgress progress() {
    return new SavedProgress(
        IntStream.range(0, node.epoch().members().size())
            .mapToObj(peers::completePosition)
            .toList(),
        peers.furthestHeartbeats());
  }

  void start(SavedProgress saved) {
    for (int authority = 0; authority < saved.completePositions().size(); authority++) {
      peers.resume(authority, saved.completePositions().get(authority));
    }
    saved.furthestHeartbeats().forEach(peers::resume);
    peers.start();
    equivocations.start();
    for (AuthorityHost other : node.epoch().members()) {
      if (other != node.host() && world.network().connects(node.host(), other)) {
        connectTo(other);
      }
    }
    afterEvent();
  }

  private void afterEvent() {
    node.planTurn();
    scheduleWakeup();
  }

  /** Notifies both authorities of a new connection, or marks the peer unreachable if it is down. */
  private void connectTo(AuthorityHost host) {
    AuthorityNode other = host.authorityIn(node.epoch());
    if (other != null && other.isRunning()) {
      peers.connected(other.index());
      other.connected(node);
    } else {
      peers.unreachable(node.epoch().indexOf(host));
    }
  }

  /** Signals a new connection to an authority that has just started. */
  void connected(int authority) {
    peers.connected(authority);
  }

  boolean allowsWithdrawals() {
    return peers.view().contact().allowsWithdrawals();
  }

  @Override
  public boolean onHeartbeat(Heartbeat beat) {
    return peers.onHeartbeat(beat);
  }

  @Override
  public void onGossip(Sender sender, Gossip gossip) {
    equivocations.onGossip(gossip);
    equivocations.dropped(chains.gossip().onGossip(gossip));
  }

  /** Returns the accounts known to have signed two orders with one sequence number. */
  List<PublicKey> equivocators() {
    return equivocations.known().stream().map(Equivocation::payer).toList();
  }

  @Override
  public void onResponse(int authority, Message.Response answer) {
    peers.onResponse(authority, answer);
    equivocations.onResponse(authority, answer);
    chains.onResponse(authority, answer);
  }

  /** Schedules the next timer. Call this after every event. */
  void scheduleWakeup() {
    if (peers.isInformed()) {
      node.decideSoon();
    }
    boolean isWithdrawing = allowsWithdrawals();
    pipeline.setWithdrawing(isWithdrawing);
    node.setWithdrawing(isWithdrawing);
    long dueMicros =
        Math.min(
            chains.wakeAtMicros(), Math.min(peers.wakeAtMicros(), equivocations.wakeAtMicros()));
    if (dueMicros < wakeAtMicros) {
      wakeAtMicros = dueMicros;
      world.scheduler().after(dueMicros - nowMicros(), () -> wake(dueMicros));
    }
  }

  private void wake(long dueMicros) {
    if (node.isCurrentIncarnation(this) && wakeAtMicros == dueMicros) {
      wakeAtMicros = Long.MAX_VALUE;
      peers.onTime();
      equivocations.onTime();
      chains.onTime();
      afterEvent();
    }
  }

  private void onLostVote(Order lost) {
    distrust("its vote for " + SimulatorMessages.describe(lost));
  }

  @Override
  public void onDataLoss(long told, long left) {
    distrust((told - left) + " changes that it had announced");
  }

  private void distrust(String missing) {
    if (node.epoch().isHonest(node.host())) {
      throw Invariant.NOTHING_FORGOTTEN.violation(node.name() + " has lost " + missing);
    }
    world.trace().log(node.name(), STALE);
    node.revoke("it has lost " + missing);
  }

  @Override
  public void send(int authority, Message message) {
    inbox.sent(authority, message);
    world
        .network()
        .send(
            node.host(), node.epoch().members().get(authority), SimulatorMessages.encode(message));
  }

  @Override
  public void sendHeartbeat(int authority, Heartbeat beat) {
    chains.gossip().sendWith(authority, beat);
  }

  @Override
  public void sendTogether(int authority, List<Message> messages) {
    messages.forEach(message -> send(authority, message));
  }

  @Override
  public void sendDatagram(int authority, Message message) {
    send(authority, message);
  }

  @Override
  public long nowMicros() {
    return world.scheduler().nowMicros();
  }

  @Override
  public long epochMicros() {
    return node.host().clock().epochMicros();
  }

  @Override
  public void certificatesFetched(int authority, long certificates) {
    String from = node.epoch().members().get(authority).name();
    world.trace().log(node.name(), "fetches " + certificates + " certificates from " + from);
  }

  /**
   * Reports the requests and responses of vote chains to the invariant checker, like those of
   * wallets.
   */
  private final class CheckedChainPipeline implements ChainRelay.LocalAuthority {
    private final LocalPipeline own;

    CheckedChainPipeline(LocalPipeline own) {
      this.own = own;
    }

    @Override
    public void vote(long epoch, TransferOrder order, Consumer<Message.Response> answer) {
      own.vote(epoch, order, witness(new TransferRequest(0, epoch, order), answer));
      node.planTurn();
    }

    @Override
    public void execute(Certificate certificate, Consumer<Message.Response> answer) {
      own.execute(certificate, witness(new ConfirmationRequest(0, certificate), answer));
      node.planTurn();
    }

    private Consumer<Message.Response> witness(Message request, Consumer<Message.Response> answer) {
      world.checker().onRequest(SimulatorMessages.encode(request));
      return response -> {
        node.epoch().checker().onResponse(node.index(), SimulatorMessages.encode(response));
        answer.accept(response);
        scheduleWakeup();
      };
    }
  }
}
