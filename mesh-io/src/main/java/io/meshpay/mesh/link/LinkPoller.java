package io.meshpay.mesh.link;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.message.LinkDownload;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes of one committee for the link to its successor, and verifies it. It has no clock,
 * thread or socket: its owner decides when to poll, and creates a new poller for each epoch.
 *
 * <p>Each node has its own download and its own rate limit, so a Byzantine node can neither stall
 * another node's download nor cause more than one useless download a second. After the first valid
 * link, the poller briefly waits for the other nodes, because a different valid link proves a fork.
 */
public final class LinkPoller {
  /** The port through which requests are sent. Gateways are indexed after the authorities. */
  public interface Outbox {
    void send(int node, LinkRequest request);
  }

  /** The minimum interval between two polls of one node. */
  static final long POLL_MICROS_MIN = TimeUnit.MILLISECONDS.toMicros(100);

  /** How long a node is not polled after it has sent an error or an invalid link. */
  static final long PENALTY_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** How long a valid link is held back while other nodes have not responded. */
  static final long FORK_CHECK_MICROS = TimeUnit.MILLISECONDS.toMicros(100);

  private static final class Source {
    LinkDownload download;
    long pollAtMicros = Long.MIN_VALUE;
    boolean isAwaited;
    boolean isPartial;
    boolean hasNoLink;
    boolean hasDelivered;

    Source(long epoch) {
      download = new LinkDownload(epoch);
    }
  }

  private final Committee committee;
  private final SignatureVerifier verifier;
  private final long requestId;
  private final Outbox outbox;
  private final Map<Integer, Source> sources = new TreeMap<>();
  private @Nullable Committee successor;
  private long decideAtMicros = Long.MAX_VALUE;

  /**
   * Creates a poller for the members, and for the gateways that have an endpoint and are not
   * retired.
   *
   * @param requestId the id of all its requests
   */
  public LinkPoller(
      Committee committee, SignatureVerifier verifier, long requestId, Outbox outbox) {
    this.committee = committee;
    this.verifier = verifier;
    this.requestId = requestId;
    this.outbox = outbox;
    int members = committee.members().size();
    for (int node = 0; node < members; node++) {
      addSource(node);
    }
    for (int index = 0; index < committee.gateways().size(); index++) {
      GatewayMember gateway = committee.gateways().get(index);
      if (gateway.endpoint() != null && !committee.isRetired(index)) {
        addSource(members + index);
      }
    }
  }

  /** Adds a node to poll, such as a member of a later epoch. */
  public void addSource(int node) {
    sources.computeIfAbsent(node, _ -> new Source(committee.epoch()));
  }

  /** Polls every node whose rate limit allows it. This also resumes interrupted downloads. */
  public void pollAll(long nowMicros) {
    sources.keySet().forEach(node -> poll(node, nowMicros));
  }

  /** Polls one node if its rate limit allows it. */
  public void poll(int node, long nowMicros) {
    Source source = sources.get(node);
    if (source != null && !source.hasDelivered && nowMicros >= source.pollAtMicros) {
      request(node, source, nowMicros);
    }
  }

  /** Repeats an unanswered request after a connection was established. */
  public void onReachable(int node, long nowMicros) {
    Source source = sources.get(node);
    if (source != null && source.isAwaited) {
      request(node, source, nowMicros);
    }
  }

  private void request(int node, Source source, long nowMicros) {
    source.isAwaited = true;
    source.pollAtMicros = nowMicros + POLL_MICROS_MIN;
    outbox.send(node, source.download.nextRequest(requestId));
  }

  /**
   * Handles an untrusted response with this poller's request id.
   *
   * @throws InvalidLinkException if two nodes have returned different valid links
   */
  public void onResponse(int node, Message.Response message, long nowMicros)
      throws InvalidLinkException {
    Source source = sources.get(node);
    if (source == null || !source.isAwaited) {
      return;
    }
    if (!(message instanceof LinkResponse response)) {
      // Versions without epochs respond with MALFORMED or UNSUPPORTED.
      source.hasNoLink = true;
      penalize(source, nowMicros);
      return;
    }
    switch (source.download.accept(response)) {
      case NONE -> {
        source.isAwaited = false;
        source.hasNoLink = true;
        if (source.isPartial) {
          penalize(source, nowMicros);
        }
      }
      case MORE -> {
        source.isPartial = true;
        request(node, source, nowMicros);
      }
      case COMPLETE -> onLink(source, nowMicros);
      case INVALID -> penalize(source, nowMicros);
      case IGNORED -> {}
    }
  }

  private void onLink(Source source, long nowMicros) throws InvalidLinkException {
    Committee next = source.download.successor(committee, verifier);
    if (next == null) {
      penalize(source, nowMicros);
      return;
    }
    source.isAwaited = false;
    source.hasDelivered = true;
    if (successor == null) {
      successor = next;
      decideAtMicros = nowMicros + FORK_CHECK_MICROS;
      pollAll(nowMicros);
    } else {
      var _ = successor.chain().merge(next.chain());
    }
  }

  private void penalize(Source source, long nowMicros) {
    source.download = new LinkDownload(committee.epoch());
    source.isAwaited = false;
    source.isPartial = false;
    source.pollAtMicros = nowMicros + PENALTY_MICROS;
  }

  /** Returns the verified next committee once it is time to switch to it, or null until then. */
  public @Nullable Committee successor(long nowMicros) {
    if (successor == null) {
      return null;
    }
    boolean isDecided =
        nowMicros >= decideAtMicros
            || sources.values().stream().noneMatch(source -> source.isAwaited);
    return isDecided ? successor : null;
  }

  /** Returns when {@link #successor} is due at the latest, or {@link Long#MAX_VALUE}. */
  public long decideAtMicros() {
    return decideAtMicros;
  }

  /** Returns whether a quorum has responded without a link, and no node with one. */
  public boolean isNewest() {
    long power = committee.power(node -> Objects.requireNonNull(sources.get(node)).hasNoLink);
    return successor == null && power >= committee.quorum();
  }
}
