package io.meshpay.authority.peer.sync;

import io.meshpay.authority.peer.chain.CertificateGossip;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to catch up from which peer, and runs one {@link CatchUpSession} at a time. Not
 * thread-safe.
 *
 * <p>Two authorities that have executed the same certificates have the same digest. Digests also
 * differ while payments are in flight, so a difference alone does not show that anything is
 * missing. Catch-up from a peer therefore starts only:
 *
 * <ul>
 *   <li>after either side was offline;
 *   <li>when the peer gossips a certificate whose predecessor is missing;
 *   <li>when heartbeats were lost that may have {@linkplain CertificateGossip carried
 *       certificates};
 *   <li>when both sides are idle and their digests still differ;
 *   <li>when the digests have differed for an hour, because under constant load neither side is
 *       ever idle. A shorter period would be wasteful, because catch-up costs both sides some work
 *       for every payment.
 * </ul>
 */
final class CatchUpScheduler {
  private static final long DIVERGENCE_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

  /** The delay before retrying a peer that listed certificates but did not deliver them. */
  private static final long PAUSE_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** The delay before the first rescan of a journal, in heartbeat timeouts. */
  private static final int RESCAN_TIMEOUTS = 5;

  private final int self;
  private final List<PeerState> peers;
  private final RecentStates recentStates;
  private final LocalState local;
  private final PeerSettings settings;
  private final AntiEntropy.Environment environment;
  private final LongSupplier requestIds;

  private @Nullable CatchUpSession session;
  private int sessionPeer;
  private long certificatesFetched;

  CatchUpScheduler(
      int self,
      List<PeerState> peers,
      RecentStates recentStates,
      LocalState local,
      PeerSettings settings,
      AntiEntropy.Environment environment,
      LongSupplier requestIds) {
    this.self = self;
    this.peers = peers;
    this.recentStates = recentStates;
    this.local = local;
    this.settings = settings;
    this.environment = environment;
    this.requestIds = requestIds;
  }

  /** Starts a catch-up session with the next peer that may be ahead, unless one is running. */
  void schedule() {
    // A session that fails for a local reason must not count against the peer.
    if (local.isStopped() || !local.isAvailable()) {
      session = null;
      return;
    }
    CatchUpSession current = session;
    if (current != null) {
      if (!current.isEnded()) {
        if (isAlive(peers.get(sessionPeer))) {
          return;
        }
        current.end();
      }
      onSessionEnded(peers.get(sessionPeer), current);
    }
    for (int i = 1; i <= peers.size(); i++) {
      int next = (sessionPeer + i) % peers.size();
      PeerState peer = peers.get(next);
      rescanIfDue(peer);
      if (next != self && needsCatchUp(peer)) {
        sessionPeer = next;
        startSession(peer);
        return;
      }
    }
  }

  private boolean isAlive(PeerState peer) {
    return peer.isAlive(environment.nowMicros(), settings.timeoutMicros());
  }

  private void rescanIfDue(PeerState peer) {
    Heartbeat beat = peer.last();
    if (beat != null && !peer.hasMore() && isAlive(peer)) {
      peer.progress.rescanIfDue(
          peer.isIdle() && recentStates.isIdle() && recentStates.findEqual(beat) == null,
          environment.nowMicros(),
          RESCAN_TIMEOUTS * settings.timeoutMicros());
    }
  }

  private boolean needsCatchUp(PeerState peer) {
    long now = environment.nowMicros();
    return peer.hasMore()
        && isAlive(peer)
        && peer.catchUpAtMicros() <= now
        && (peer.mayBeAhead()
            || peer.isSuspected()
            || peer.progress.hasGap()
            || (peer.isIdle() && recentStates.isIdle())
            || now - peer.inSyncAtMicros() > DIVERGENCE_MICROS_MAX);
  }

  private void startSession(PeerState peer) {
    peer.bulk.startSession(environment.nowMicros());
    CatchUpSession started =
        new CatchUpSession(
            peer,
            local,
            settings.retryMicros(),
            environment::nowMicros,
            new CatchUpRequests() {
              @Override
              public void send(Message.Request request) {
                environment.send(peer.authority, request);
              }

              @Override
              public long nextRequestId() {
                boolean isBulk = peer.bulk.isEnabled() && !settings.isOnRadio();
                return requestIds.getAsLong() | (isBulk ? AntiEntropy.BULK_REQUEST : 0);
              }

              @Override
              public void onTimeout() {
                peer.bulk.onTimeout(environment.nowMicros(), settings.timeoutMicros());
              }

              @Override
              public long deadlineMicros(int attempt) {
                return environment.nowMicros()
                    + Backoff.doubled(settings.retryMicros(), PeerState.NEVER >> 1, attempt);
              }
            });
    session = started;
    started.start();
  }

  private void onSessionEnded(PeerState peer, CatchUpSession ended) {
    session = null;
    long now = environment.nowMicros();
    if (ended.isComplete() && ended.hasReachedTarget()) {
      peer.markInSync(ended.startedMicros());
    }
    // A peer that went down may be the only source of a certificate when it returns.
    boolean isPaused = ended.hasPeerFailed() && isAlive(peer);
    peer.deferCatchUpUntil(now + (isPaused ? PAUSE_MICROS : settings.heartbeatMicros()));
    if (ended.fetched() > 0) {
      certificatesFetched += ended.fetched();
      environment.certificatesFetched(peer.authority, ended.fetched());
    }
  }

  /** Passes a response to the running session, if it is from that session's peer. */
  void onResponse(int authority, Message.Response response) {
    if (session != null && authority == sessionPeer) {
      session.onResponse(response);
      schedule();
    }
  }

  /** Sends the running session's due retries. */
  void onTime() {
    if (session != null) {
      if (!local.isStopped()) {
        session.onTime();
      }
      schedule();
    }
  }

  /** Returns the running session's next timeout, or {@link Long#MAX_VALUE} without a session. */
  long wakeAtMicros() {
    return session == null ? Long.MAX_VALUE : session.wakeAtMicros();
  }

  /** Returns the number of certificates that all ended sessions have fetched. */
  long certificatesFetched() {
    return certificatesFetched;
  }
}
