package io.meshpay.client.flow;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Message;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Sends a request to several nodes, and repeats it to each node with backoff until the caller marks
 * that node as done.
 */
final class RetryingBroadcast {
  private final AuthorityRetryState[] peers;
  private final FlowSettings settings;
  private final Function<AuthorityRetryState, Message.Request> requestFactory;
  private final List<Effect> effects;
  private final BitSet excluded = new BitSet();

  /**
   * Creates a broadcast.
   *
   * @param peers the number of nodes, indexed from 0
   * @param requestFactory builds the current request for a node
   * @param effects receives the requests to send
   */
  RetryingBroadcast(
      int peers,
      FlowSettings settings,
      Function<AuthorityRetryState, Message.Request> requestFactory,
      List<Effect> effects) {
    this.peers = new AuthorityRetryState[peers];
    Arrays.setAll(this.peers, AuthorityRetryState::new);
    this.settings = settings;
    this.requestFactory = requestFactory;
    this.effects = effects;
  }

  int size() {
    return peers.length;
  }

  AuthorityRetryState peer(int index) {
    return peers[index];
  }

  void sendToAll(long nowMicros) {
    for (AuthorityRetryState peer : peers) {
      send(peer, nowMicros);
    }
  }

  void send(AuthorityRetryState peer, long nowMicros) {
    effects.add(
        new Effect.Send(
            peer.authority, requestFactory.apply(peer), peer.overStream, peer.isAwaitingResponse));
    peer.onRequestSent(settings, nowMicros);
  }

  /**
   * Backs off after an error response, or retries immediately over TCP if the message was too
   * large.
   */
  void refused(AuthorityRetryState peer, ErrorCode code, long nowMicros) {
    peer.lastRefusal = code;
    if (code == ErrorCode.MESSAGE_TOO_LARGE && peer.goOverStream()) {
      send(peer, nowMicros);
    } else {
      peer.pause(settings, nowMicros);
    }
  }

  /** Stops sending to a node. */
  void done(AuthorityRetryState peer) {
    peer.sendAtMicros = Flow.NEVER;
  }

  /** Never sends to a node, and reports it as having refused with this code. */
  void exclude(AuthorityRetryState peer, ErrorCode code) {
    done(peer);
    peer.lastRefusal = code;
    excluded.set(peer.authority);
  }

  int invalidAnswers() {
    return Arrays.stream(peers).mapToInt(peer -> peer.invalidAnswers).sum();
  }

  boolean isDone(AuthorityRetryState peer) {
    return peer.sendAtMicros == Flow.NEVER;
  }

  void onTime(long nowMicros) {
    for (AuthorityRetryState peer : peers) {
      if (peer.sendAtMicros <= nowMicros) {
        send(peer, nowMicros);
      }
    }
  }

  /** Resends after a reconnection, because the earlier request may have been lost. */
  void onReachable(int index, long nowMicros) {
    if (index < peers.length && !isDone(peers[index])) {
      peers[index].resetAttempts();
      send(peers[index], nowMicros);
    }
  }

  long wakeAtMicros() {
    long earliest = Flow.NEVER;
    for (AuthorityRetryState peer : peers) {
      earliest = Math.min(earliest, peer.sendAtMicros);
    }
    return earliest;
  }

  /** Returns each node's last response, for diagnostics. */
  List<AuthorityAnswer> answers() {
    return answers(node -> isDone(peers[node]) && !excluded.get(node));
  }

  /** Returns each node's last response, for a caller that keeps asking nodes that have agreed. */
  List<AuthorityAnswer> answers(IntPredicate hasAgreed) {
    return Arrays.stream(peers).map(peer -> peer.answer(hasAgreed.test(peer.authority))).toList();
  }
}
