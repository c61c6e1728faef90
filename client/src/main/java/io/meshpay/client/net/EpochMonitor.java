package io.meshpay.client.net;

import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.LaterEpoch;
import io.meshpay.mesh.link.LinkPoller;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferResponse;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link FlowRunner} looks for the end of its epoch. It sends nothing while flows
 * make progress, even if a minority of the authorities is down or not voting.
 *
 * <ul>
 *   <li>A node that claims a later epoch, or sends a response that fails verification, is asked for
 *       the link.
 *   <li>While too few authorities vote to form a quorum, all nodes are asked five times a second.
 *       The non-voting authorities are also probed, so that flows resume as soon as they vote again
 *       and not only after their backoff.
 *   <li>While a flow is delayed for another reason, all nodes are asked with backoff.
 *   <li>All nodes are asked when a certificate of an earlier epoch is delivered. If its order was
 *       executed, no response names an epoch, and the proof would be weighed with outdated powers.
 *   <li>An arrival watch may get no response for a long time, so it causes a slow periodic poll.
 * </ul>
 */
final class EpochMonitor {
  /** The runner, as seen by its monitor. */
  interface Client {
    void send(int node, Message.Request request, boolean overStream);

    /** Returns whether any listener is waiting for an outcome. */
    boolean isAnyoneWaiting();

    /** Reports that an authority that was not voting answers again. */
    void onResumed(int authority);

    /** Reports that an authority that is not voting is about to be probed. */
    void onAwaited(int authority);
  }

  static final long POLL_MICROS = TimeUnit.MILLISECONDS.toMicros(200);
  static final long POLL_MICROS_MAX = TimeUnit.SECONDS.toMicros(2);

  /** The age from which a flow that is still retrying counts as delayed. */
  static final long DELAYED_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** How long polling continues after the last retry of a delayed flow, which backs off. */
  static final long DELAY_MEMORY_MICROS = TimeUnit.SECONDS.toMicros(5);

  static final long WATCH_POLL_MICROS = TimeUnit.SECONDS.toMicros(10);

  private final Committee committee;
  private final long linkRequestId;
  private final AccountInfoRequest probe;
  private final Client client;
  private final LinkPoller poller;

  /** The authorities that have refused to vote, or have not yet been heard in this epoch. */
  private final BitSet halted = new BitSet();

  /** The authorities with an unanswered probe. This limits how often one can resume all flows. */
  private final BitSet probed = new BitSet();

  /** The nodes whose responses do not fit into a datagram. */
  private final BitSet overStream = new BitSet();

  private long pollAtMicros = Flow.NEVER;
  private int polls;
  private long delayedUntilMicros = Long.MIN_VALUE;
  private long watchPollAtMicros = Long.MIN_VALUE;

  /**
   * Creates a monitor.
   *
   * @param firstRequestId the first of two request ids that no flow uses
   */
  EpochMonitor(
      Committee committee, SignatureVerifier verifier, long firstRequestId, Client client) {
    this.committee = committee;
    this.client = client;
    linkRequestId = firstRequestId;
    probe = new AccountInfoRequest(firstRequestId + 1, committee.members().getFirst().key());
    poller = new LinkPoller(committee, verifier, linkRequestId, this::send);
  }

  private void send(int node, Message.Request request) {
    client.send(node, request, overStream.get(node));
  }

  /** Waits for the members of a new epoch to start, and looks for a further link. */
  void onEpochEntered(long nowMicros) {
    halted.set(0, committee.members().size());
    pollAtMicros = nowMicros + POLL_MICROS;
    poller.pollAll(nowMicros);
  }

  /**
   * Looks for signs of a change in a response to a flow.
   *
   * @param isInvalid whether the flow could not verify the response
   */
  void observe(int node, Message.Response response, boolean isInvalid, long nowMicros) {
    if (response instanceof TransferResponse || response instanceof ConfirmationResponse) {
      onVoting(node);
    }
    if (isInvalid || LaterEpoch.isShownBy(response, committee)) {
      poller.poll(node, nowMicros);
    }
    if (response instanceof ErrorMessage error
        && isHalt(error.code())
        && node < committee.members().size()) {
      halted.set(node);
      if (pollAtMicros > nowMicros + POLL_MICROS && isQuorumHalted()) {
        pollAtMicros = nowMicros;
      }
    }
  }

  private boolean isHalt(ErrorCode code) {
    // A member that is still in the genesis epoch does not know the newer requests.
    return code == ErrorCode.NOT_VOTING
        || code == ErrorCode.WRONG_EPOCH
        || (code == ErrorCode.UNSUPPORTED && committee.epoch() > committee.genesisEpoch());
  }

  /** Notes that the timer of a flow whose listener is waiting has fired. */
  void onRetry(long flowStartedMicros, long nowMicros) {
    if (nowMicros - flowStartedMicros >= DELAYED_MICROS) {
      delayedUntilMicros = nowMicros + DELAY_MEMORY_MICROS;
      pollAtMicros = pollAtMicros == Flow.NEVER ? nowMicros : pollAtMicros;
    }
  }

  /** Notes that the timer of an arrival watch has fired. */
  void onWatching(long nowMicros) {
    if (nowMicros >= watchPollAtMicros) {
      watchPollAtMicros = nowMicros + WATCH_POLL_MICROS;
      poller.pollAll(nowMicros);
    }
  }

  void onEarlierCertificate(long nowMicros) {
    poller.pollAll(nowMicros);
  }

  void addSource(int node, long nowMicros) {
    poller.addSource(node);
    poller.poll(node, nowMicros);
  }

  void onReachable(int node, long nowMicros) {
    poller.onReachable(node, nowMicros);
  }

  boolean isAnswer(Message.Response response) {
    return response.requestId() == linkRequestId || response.requestId() == probe.requestId();
  }

  /**
   * Handles the untrusted response to a link request or a probe.
   *
   * @throws InvalidLinkException if the chain has forked
   */
  void onAnswer(int node, Message.Response response, long nowMicros) throws InvalidLinkException {
    if (response instanceof ErrorMessage error && error.code() == ErrorCode.MESSAGE_TOO_LARGE) {
      if (!overStream.get(node)) {
        overStream.set(node);
        poller.onReachable(node, nowMicros);
      }
    } else if (response.requestId() == linkRequestId) {
      poller.onResponse(node, response, nowMicros);
    } else if (response instanceof AccountInfoResponse) {
      onVoting(node);
    }
  }

  private void onVoting(int node) {
    halted.clear(node);
    if (probed.get(node)) {
      probed.clear(node);
      client.onResumed(node);
    }
  }

  void onTime(long nowMicros) {
    if (nowMicros < pollAtMicros) {
      return;
    }
    boolean isDelayed = nowMicros < delayedUntilMicros;
    if (!(isDelayed || isQuorumHalted()) || !client.isAnyoneWaiting()) {
      pollAtMicros = Flow.NEVER;
      delayedUntilMicros = Long.MIN_VALUE;
      polls = 0;
      return;
    }
    polls = halted.isEmpty() ? polls + 1 : 0;
    pollAtMicros = nowMicros + Backoff.doubled(POLL_MICROS, POLL_MICROS_MAX, polls);
    probed.or(halted);
    for (int node = halted.nextSetBit(0); node >= 0; node = halted.nextSetBit(node + 1)) {
      client.onAwaited(node);
      send(node, probe);
    }
    poller.pollAll(nowMicros);
  }

  private boolean isQuorumHalted() {
    return committee.power(i -> !halted.get(i)) < committee.quorum();
  }

  /** Returns the verified next committee once it is time to switch to it, or null until then. */
  @Nullable Committee successor(long nowMicros) {
    return poller.successor(nowMicros);
  }

  long wakeAtMicros() {
    return Math.min(pollAtMicros, poller.decideAtMicros());
  }
}
