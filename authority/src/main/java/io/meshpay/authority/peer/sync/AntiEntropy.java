package io.meshpay.authority.peer.sync;

import io.meshpay.authority.peer.chain.ChainRelay;
import io.meshpay.authority.peer.sync.LocalState.StateSummary;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The anti-entropy service: exchanges heartbeats with the other authorities, compares state
 * digests, and fetches missing certificates when the {@link CatchUpScheduler} finds that a peer may
 * be ahead. Not thread-safe.
 *
 * <p>Once the epoch is stopped for a committee change, this service initiates no messages. Only the
 * coordinator may then change the ledger.
 */
public final class AntiEntropy implements ChainRelay.PeerStatus {
  /** The bit of a request id that asks for a bulk response. Older versions ignore it. */
  public static final long BULK_REQUEST = 1L << 60;

  /** The network, clock and event ports of the anti-entropy service. */
  public interface Environment {
    /** Sends a message to a peer. Delivery is not guaranteed. */
    void send(int authority, Message message);

    /** Sends this authority's newest heartbeat, possibly with piggybacked messages. */
    void sendHeartbeat(int authority, Heartbeat beat);

    /** Returns a monotonic time in microseconds. */
    long nowMicros();

    /** Returns the wall-clock time in microseconds since the Unix epoch. */
    long epochMicros();

    /** Reports that catch-up has fetched and applied certificates from a peer. */
    void certificatesFetched(int authority, long certificates);

    /**
     * Reports that the local data is an older copy, so the authority could vote twice.
     *
     * @param reported the journal length that this authority once reported to its peers
     * @param actual the current journal length
     */
    void onDataLoss(long reported, long actual);

    /**
     * Reports that a peer claims to be in a later epoch. The claim cannot be authenticated, so it
     * is only a reason to request the link. Called at most once per heartbeat interval.
     */
    default void onLaterEpoch() {}
  }

  private final Committee committee;
  private final int self;
  private final LocalState local;
  private final PeerSettings settings;
  private final Environment environment;
  private final HeartbeatAuthenticator heartbeats;
  private final ReplicationTracker replicas;
  private final HeartbeatBackoff heartbeatBackoff = new HeartbeatBackoff();
  private final List<PeerState> peers = new ArrayList<>();
  private final RecentStates recentStates = new RecentStates();
  private final CatchUpScheduler catchUp;

  /** Whether certificates are piggybacked on heartbeats, and so can be lost with them. */
  private boolean isGossipExpected;

  private long counter;

  /** The last heartbeat sent. */
  private @Nullable Heartbeat lastBeat;

  /** One of this authority's own heartbeats, returned by a peer and not yet checked. */
  private @Nullable Heartbeat echoedHeartbeat;

  private long beatAtMicros = PeerState.NEVER;
  private long voteAtMicros = PeerState.NEVER;
  private long laterEpochDueAtMicros = Long.MIN_VALUE;
  private long requestIds;

  public AntiEntropy(
      Committee committee,
      int self,
      Signer signer,
      SignatureVerifier verifier,
      LocalState local,
      PeerSettings settings,
      Environment environment) {
    this.committee = committee;
    this.self = self;
    this.local = local;
    this.settings = settings;
    isGossipExpected = settings.isOnRadio();
    this.environment = environment;
    heartbeats = new HeartbeatAuthenticator(committee, self, signer, verifier);
    replicas = new ReplicationTracker(committee.members().size(), environment, () -> ++requestIds);
    for (int i = 0; i < committee.members().size(); i++) {
      peers.add(new PeerState(i));
    }
    catchUp =
        new CatchUpScheduler(
            self, peers, recentStates, local, settings, environment, () -> ++requestIds);
  }

  /**
   * Restores a peer's persisted {@linkplain #completePosition complete position}. Call before
   * starting.
   */
  public void resume(int authority, long completePosition) {
    peers.get(authority).resume(completePosition);
  }

  /**
   * Restores one of the {@link #furthestHeartbeats}, unless it is invalid. Call before starting.
   */
  public void resume(Heartbeat furthest) {
    if (heartbeats.isAuthentic(furthest)) {
      peers.get(furthest.authority()).remember(furthest);
    }
  }

  /** Returns each peer's signed evidence of its longest journal, to be persisted. */
  public List<Heartbeat> furthestHeartbeats() {
    return peers.stream().map(PeerState::furthest).filter(Objects::nonNull).toList();
  }

  /** Returns the tracker of how much of the local journal each peer has applied. */
  public ReplicationTracker replicas() {
    return replicas;
  }

  /** Returns the position up to which a peer's journal has been completely applied here. */
  public long completePosition(int authority) {
    return peers.get(authority).progress.completePosition();
  }

  /** Starts sending heartbeats. */
  public void start() {
    counter = environment.epochMicros();
    voteAtMicros = environment.nowMicros() + settings.firstVoteMicros();
    beat();
  }

  /**
   * Handles a new connection to a peer. The peer may have just restarted, so it is first sent its
   * own furthest heartbeat, to detect data loss, and then this authority's latest.
   */
  public void connected(int authority) {
    peers.get(authority).connected();
    heartbeatBackoff.reset();
    // The counter gap tells the peer that gossip may have been lost, even though it gets the last
    // heartbeat.
    counter++;

    Heartbeat furthest = peers.get(authority).furthest();
    if (furthest != null) {
      environment.send(authority, furthest);
    }
    if (lastBeat != null && !local.isStopped()) {
      environment.send(authority, lastBeat);
    }
  }

  /** Handles a failed attempt to connect to a peer. */
  public void unreachable(int authority) {
    peers.get(authority).markAbsent();
  }

  /**
   * Returns whether this authority can stop waiting for evidence of data loss before it votes. A
   * live peer has already {@linkplain #connected sent} its evidence, and a quorum including this
   * authority is enough.
   */
  public boolean isInformed() {
    if (recentStates.newest() == null) {
      return false;
    }
    long power = committee.members().get(self).votingPower();
    boolean isMoreToCome = false;
    for (PeerState peer : peers) {
      if (peer.authority != self && isAlive(peer.authority)) {
        power += committee.members().get(peer.authority).votingPower();
      } else if (peer.authority != self) {
        isMoreToCome |= !peer.isAbsent();
      }
    }
    return power >= committee.quorum() || !isMoreToCome || environment.nowMicros() >= voteAtMicros;
  }

  private void beat() {
    beatAtMicros = environment.nowMicros() + settings.heartbeatMicros();
    local.read(this::onLocalState);
  }

  private void onLocalState(StateSummary summary) {
    recentStates.add(summary);
    checkForDataLoss();
    if (local.isStopped()) {
      return;
    }
    detectTimeouts();
    peers.forEach(this::compare);
    peers.stream()
        .filter(peer -> isAlive(peer.authority))
        .forEach(peer -> replicas.poll(peer.authority));
    if (heartbeatBackoff.isDue(settings.isOnRadio() && isCommitteeIdle())) {
      Heartbeat beat = heartbeats.sign(++counter, environment.epochMicros(), summary);
      lastBeat = beat;
      for (PeerState peer : peers) {
        if (peer.authority != self) {
          environment.sendHeartbeat(peer.authority, beat);
        }
      }
    }
    catchUp.schedule();
  }

  /**
   * Suspects all peers when one times out: the last authority of a chain may have died before
   * gossiping certificates that the rest of the chain holds.
   */
  private void detectTimeouts() {
    long now = environment.nowMicros();
    for (PeerState peer : peers) {
      if (peer.hasJustTimedOut(now, settings.timeoutMicros()) && isGossipExpected) {
        peers.forEach(other -> other.suspectAhead(now));
      }
    }
  }

  /** Returns whether this authority is idle, and connected to and in sync with all peers. */
  private boolean isCommitteeIdle() {
    return recentStates.isIdle() && view().contact() == ContactState.CONNECTED;
  }

  /** Handles an untrusted heartbeat. Returns whether it is authentic and new. */
  public boolean onHeartbeat(Heartbeat beat) {
    if (!heartbeats.isAuthentic(beat)) {
      onClaimedEpoch(beat.epoch());
      return false;
    }
    if (beat.authority() == self) {
      if (echoedHeartbeat == null || beat.journalPosition() > echoedHeartbeat.journalPosition()) {
        echoedHeartbeat = beat;
      }
      checkForDataLoss();
      return false;
    }
    PeerState peer = peers.get(beat.authority());
    Heartbeat before = peer.last();
    if (!peer.onHeartbeat(beat, environment.nowMicros(), settings.timeoutMicros())) {
      return false;
    }
    if (before != null && beat.journalPosition() < before.journalPosition()) {
      replicas.forget(peer.authority);
    }
    if (isGossipExpected && before != null && beat.counter() != before.counter() + 1) {
      peer.suspectAhead(environment.nowMicros());
    }
    compare(peer);
    catchUp.schedule();
    return true;
  }

  private void onClaimedEpoch(long epoch) {
    long now = environment.nowMicros();
    if (epoch > committee.epoch() && now >= laterEpochDueAtMicros) {
      laterEpochDueAtMicros = now + settings.heartbeatMicros();
      environment.onLaterEpoch();
    }
  }

  /**
   * Detects data loss: every position that this authority once reported was durable, so it must
   * still exist.
   */
  private void checkForDataLoss() {
    StateSummary now = recentStates.newest();
    Heartbeat reported = echoedHeartbeat;
    if (now != null && reported != null) {
      echoedHeartbeat = null;
      if (reported.journalPosition() > now.position()) {
        environment.onDataLoss(reported.journalPosition(), now.position());
      }
    }
  }

  /** Marks the peer as in sync if its digest matches a recent local state. */
  private void compare(PeerState peer) {
    Heartbeat beat = peer.last();
    StateSummary equal = beat == null ? null : recentStates.findEqual(beat);
    if (beat != null && equal != null) {
      peer.progress.confirmEqual(beat.journalPosition());
      peer.markEqual(environment.nowMicros());
      replicas.confirm(peer.authority, equal.position());
    }
  }

  /** Handles a peer's response. */
  public void onResponse(int authority, Message.Response response) {
    if (response instanceof ErrorMessage refusal
        && refusal.code() == ErrorCode.UNSUPPORTED
        && refusal.requestTemplateId() == HeartbeatDecoder.TEMPLATE_ID) {
      unreachable(authority); // The peer runs a version without heartbeats.
    }
    if (response instanceof ErrorMessage refusal && refusal.code() == ErrorCode.WRONG_EPOCH) {
      onClaimedEpoch(refusal.detail());
    }
    if (local.isStopped()) {
      return;
    }
    if (response instanceof SettlementResponse given) {
      replicas.onResponse(authority, given.receipt());
    }
    if (response instanceof AccountInfoResponse given) {
      replicas.onResponse(authority, given.info());
    } else {
      catchUp.onResponse(authority, response);
    }
  }

  /** Sends due heartbeats and retries. Call at or after {@link #wakeAtMicros}. */
  public void onTime() {
    if (beatAtMicros <= environment.nowMicros()) {
      beat();
    }
    catchUp.onTime();
  }

  @Override
  public void fetchFrom(int authority) {
    if (authority < peers.size()) {
      peers.get(authority).suspectAhead(environment.nowMicros());
    }
  }

  @Override
  public void expectGossip() {
    isGossipExpected = true;
  }

  @Override
  public boolean isAlive(int authority) {
    return peers.get(authority).isAlive(environment.nowMicros(), settings.timeoutMicros());
  }

  /** Returns the current view of the peers. */
  public CommitteeView view() {
    CommitteeViewBuilder builder = new CommitteeViewBuilder(committee, self);
    for (PeerState peer : peers) {
      if (peer.authority != self) {
        builder.add(peer, isAlive(peer.authority));
      }
    }
    return builder.build(catchUp.certificatesFetched());
  }

  /** Returns the time of the next heartbeat or timeout. */
  public long wakeAtMicros() {
    return Math.min(beatAtMicros, catchUp.wakeAtMicros());
  }
}
