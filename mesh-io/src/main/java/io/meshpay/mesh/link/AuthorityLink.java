package io.meshpay.mesh.link;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.security.SessionListener;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageShape;
import io.meshpay.protocol.sbe.ArrivalRequestDecoder;
import io.meshpay.protocol.sbe.GossipDecoder;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A persistent link to one authority: a TCP connection that reconnects with exponential backoff,
 * and optionally a UDP socket. With UDP, the connection is opened only when a message does not fit
 * into a datagram. Confined to its owner's event loop.
 *
 * <p>A connection that stays silent is probed, and then replaced; see {@link SilenceDetector}. A
 * silent UDP socket is replaced if the authority's address has changed. Each attempt looks up the
 * address again.
 */
public final class AuthorityLink {
  /** Callbacks from a link, invoked on the owner's event loop. */
  public interface Events {
    /** Delivers a frame, which is valid only during the call. */
    void onFrame(int authority, DirectBuffer buffer, int offset, int length);

    /** Reports that sending is possible again. Earlier messages may have been lost. */
    default void onReachable(int authority) {}

    /** Reports a new connection, including each reconnection. */
    default void onConnected(int authority) {}

    /** Reports a lost connection. Its unanswered requests will get no response. */
    default void onDisconnected(int authority) {}

    /** Reports that messages may have been lost, see {@link SessionListener}. */
    default void onSessionLost(int authority) {}

    /** Reports input that is not a valid frame. */
    default void onMalformed(int authority) {}

    /**
     * Reports that the authority rejects this client because its mesh key is missing or outdated.
     */
    default void onExcluded(int authority) {}

    /** Reports that a message was dropped because no connection or socket could carry it. */
    default void onUnsent(int authority) {}

    /** Reports a failed connection attempt. The link keeps retrying. */
    default void onUnreachable(int authority) {}
  }

  /** Events for an owner that wants decoded responses. Other well-formed messages are ignored. */
  public interface ResponseEvents extends Events {
    void onResponse(int authority, Message.Response response);

    @Override
    default void onFrame(int authority, DirectBuffer buffer, int offset, int length) {
      try {
        if (MessageCodec.decode(buffer, offset, length) instanceof Message.Response response) {
          onResponse(authority, response);
        }
      } catch (MalformedMessageException e) {
        LOG.debug("authority {} sent a malformed message", authority, e);
        onMalformed(authority);
      }
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(AuthorityLink.class);
  static final long RECONNECT_MILLIS_MIN = 50;
  private static final long RECONNECT_MILLIS_MAX = 2_000;

  /** How long to try only UDP before falling back to TCP; a firewall may block datagrams. */
  private static final long TCP_FALLBACK_MILLIS = 2_000;

  private static final long NO_TIMER = -1;

  private final int authority;
  private final Supplier<@Nullable Endpoint> endpointSupplier;
  private final boolean isUdp;
  private final LinkConnector connector;
  private final Context context;

  private final Receiver receiver = new Receiver();
  private final RandomGenerator jitter;

  private final boolean isProbed;

  /** Random, because a web node's link also carries the request ids that phones choose. */
  private final long probeId;

  private final SilenceDetector streamSilence;
  private final SilenceDetector datagramSilence;

  private Events events;
  private Runnable lossListener = () -> {};
  private @Nullable CloseableLink stream;
  private @Nullable CloseableLink datagrams;
  private @Nullable InetSocketAddress datagramAddress;
  private boolean isTickScheduled;
  private boolean isConnecting;
  private boolean isClosed;
  private boolean needsFlush;

  /** The number of failed attempts since the last connection. */
  private int attempts;

  /** The timer of the next connection attempt. */
  private long timer = NO_TIMER;

  /** Whether the last backoff was waited for in full. */
  private boolean mayShortenBackoff;

  /**
   * Creates a link.
   *
   * @param endpointSupplier supplies the authority's endpoint, or null if it is unknown; called
   *     before each attempt, on any thread
   * @param jitter randomizes the reconnection delay
   */
  public AuthorityLink(
      int authority,
      Supplier<@Nullable Endpoint> endpointSupplier,
      boolean isUdp,
      LinkConnector connector,
      RandomGenerator jitter,
      Context context,
      Events events) {
    this.jitter = jitter;
    this.authority = authority;
    this.endpointSupplier = endpointSupplier;
    this.isUdp = isUdp;
    this.connector = connector;
    this.context = context;
    this.events = events;
    LinkConnector.Medium medium = connector.medium(authority);
    isProbed = medium != LinkConnector.Medium.SELF_MONITORED;
    probeId = isProbed ? jitter.nextLong() : 0;
    var timeouts =
        medium == LinkConnector.Medium.RADIO
            ? SilenceDetector.Timeouts.RADIO
            : SilenceDetector.Timeouts.WIRED;
    streamSilence = new SilenceDetector(timeouts);
    datagramSilence = new SilenceDetector(timeouts);
  }

  public void open() {
    if (isUdp) {
      openDatagrams();
      context
          .owner()
          .setTimer(TCP_FALLBACK_MILLIS, _ -> context.runOnContext(_ -> fallBackToTcp()));
    } else {
      connect();
    }
  }

  private void fallBackToTcp() {
    if (datagrams == null) {
      connect();
    }
  }

  /** Returns whether a connection or socket is available for sending. */
  public boolean isReachable() {
    return stream != null || datagrams != null;
  }

  /** Queues a message until {@link #flush}; drops it if the authority is unreachable. */
  public void send(DirectBuffer buffer, int length, boolean overStream) {
    @Nullable Link link = datagrams;
    boolean needsStream = !isUdp || overStream || (link != null && length > link.messageBytesMax());
    if (needsStream) {
      connect();
    }
    if (needsStream || link == null) {
      link = stream;
    }
    if (link == null || length > link.messageBytesMax()) {
      events.onUnsent(authority);
      return;
    }
    link.send(buffer, 0, length);
    needsFlush = true;
    if (isProbed) {
      int template = Layout.template(buffer, 0, length);
      silenceOf(link)
          .onSent(
              template != HeartbeatDecoder.TEMPLATE_ID
                  && template != GossipDecoder.TEMPLATE_ID
                  && template != ArrivalRequestDecoder.TEMPLATE_ID);
      scheduleTick();
    }
  }

  private SilenceDetector silenceOf(Link link) {
    return link.isConnection() ? streamSilence : datagramSilence;
  }

  /** Probes the connection soon, because the authority may have restarted or moved. */
  public void suspect() {
    if (isProbed && stream != null) {
      streamSilence.suspect();
      scheduleTick();
    }
  }

  private void scheduleTick() {
    if (!isTickScheduled && !isClosed) {
      isTickScheduled = true;
      context.owner().setTimer(SilenceDetector.TICK_MILLIS, _ -> context.runOnContext(_ -> tick()));
    }
  }

  private void tick() {
    isTickScheduled = false;
    if (isClosed) {
      return;
    }
    if (stream != null) {
      tickStream(stream);
    }
    if (datagramSilence.tick() == SilenceDetector.Action.PROBE) {
      datagramSilence.clear();
      resolve().onSuccess(address -> context.runOnContext(_ -> followDatagrams(address)));
    }
    if (!streamSilence.isIdle() || !datagramSilence.isIdle()) {
      scheduleTick();
    }
  }

  private void tickStream(CloseableLink link) {
    switch (streamSilence.tick()) {
      case WAIT -> {}
      case PROBE -> {
        // Authorities and gateways answer this from memory, in every state. No link starts at this
        // epoch, so the response is short.
        byte[] probe = MessageCodec.encode(new LinkRequest(probeId, Long.MAX_VALUE, 0));
        link.send(Buffers.of(probe), 0, probe.length);
        link.flush();
      }
      case GIVE_UP -> {
        LOG.debug("authority {} has not answered a probe; reconnecting", authority);
        var _ = link.close();
      }
    }
  }

  private void followDatagrams(InetSocketAddress address) {
    if (datagrams != null && !address.isUnresolved() && !address.equals(datagramAddress)) {
      onAddressChanged();
    }
  }

  public void flush() {
    if (needsFlush) {
      needsFlush = false;
      flush(stream);
      flush(datagrams);
    }
  }

  private static void flush(@Nullable Link link) {
    if (link != null) {
      link.flush();
    }
  }

  /** Reconnects because the authority has announced its first or a new address. */
  public void onAddressChanged() {
    if (isUdp && !isClosed) {
      @Nullable CloseableLink former = datagrams;
      datagrams = null;
      if (former != null) {
        var _ = former.close();
      }
      openDatagrams();
    }
    suspect();
    reconnectNow();
  }

  /** Skips the remaining backoff, because the authority is known to be up. */
  public void reconnectNow() {
    if (timer != NO_TIMER && context.owner().cancelTimer(timer)) {
      connectAgain();
    }
  }

  /** Sets the listener for a connection that is lost while the link is in use. */
  void onLoss(Runnable listener) {
    lossListener = listener;
  }

  /**
   * Replaces the remaining backoff with the shortest one. At most every second backoff is
   * shortened, so a caller can do no more than double the rate of connection attempts.
   */
  void shortenBackoff() {
    if (mayShortenBackoff && timer != NO_TIMER && context.owner().cancelTimer(timer)) {
      mayShortenBackoff = false;
      reconnectWithin(RECONNECT_MILLIS_MIN, this::connectAgain);
    }
  }

  /** Stops making new connections. */
  public void stop() {
    isClosed = true;
  }

  /** Closes the connection and the socket. The link reconnects unless {@link #stop} was called. */
  public Future<Void> close() {
    List<Future<Void>> closing = new ArrayList<>();
    if (stream != null) {
      closing.add(stream.close());
    }
    if (datagrams != null) {
      closing.add(datagrams.close());
    }
    return Future.join(closing).mapEmpty();
  }

  /** Closes the link permanently, and reports no further events. */
  public Future<Void> abandon() {
    events = (_, _, _, _) -> {};
    stop();
    return close();
  }

  private void connect() {
    if (isConnecting || isClosed || stream != null) {
      return;
    }
    isConnecting = true;
    resolve()
        .compose(address -> connector.connectTcp(authority, address, receiver))
        .onComplete(done -> context.runOnContext(now -> connected(done.result(), done.cause())));
  }

  private void connected(@Nullable CloseableLink link, @Nullable Throwable cause) {
    isConnecting = false;
    if (isClosed) {
      if (link != null) {
        var _ = link.close();
      }
      return;
    }
    if (link == null) {
      LOG.debug("cannot connect to authority {}", authority, cause);
      streamSilence.onUnreachable();
      reconnectLater();
      if (!(cause instanceof UnknownAddressException)) {
        events.onUnreachable(authority);
      }
    } else if (receiver.hasClosed(link)) {
      reconnectLater();
    } else {
      stream = link;
      attempts = 0;
      events.onConnected(authority);
      events.onReachable(authority);
    }
  }

  private void reconnectLater() {
    reconnectWithin(
        Backoff.doubled(RECONNECT_MILLIS_MIN, RECONNECT_MILLIS_MAX, attempts++),
        () -> {
          mayShortenBackoff = true;
          connectAgain();
        });
  }

  private void reconnectWithin(long millisMax, Runnable attempt) {
    // Jitter prevents clients that lost an authority together from all reconnecting at once.
    long millis = jitter.nextLong(millisMax / 2, millisMax + 1);
    isConnecting = true;
    timer = context.owner().setTimer(millis, _ -> context.runOnContext(_ -> attempt.run()));
  }

  private void connectAgain() {
    timer = NO_TIMER;
    isConnecting = false;
    connect();
  }

  private void openDatagrams() {
    Future<InetSocketAddress> resolved = resolve();
    resolved
        .compose(address -> connector.connectUdp(authority, address, receiver))
        .onComplete(done ->
            context.runOnContext(
                now -> datagramsOpened(done.result(), resolved.result(), done.cause())));
  }

  private void datagramsOpened(
      @Nullable CloseableLink link,
      @Nullable InetSocketAddress address,
      @Nullable Throwable cause) {
    if (isClosed) {
      if (link != null) {
        var _ = link.close();
      }
    } else if (link == null) {
      LOG.debug("cannot open a UDP link to authority {}", authority, cause);
      if (!(cause instanceof UnknownAddressException)) {
        connect();
      }
    } else if (datagrams != null) {
      var _ = link.close(); // The address changed twice, and another socket is already open.
    } else {
      datagrams = link;
      datagramAddress = address;
      events.onReachable(authority);
    }
  }

  /** Resolves the endpoint on a worker thread, because a DNS lookup may block. */
  private Future<InetSocketAddress> resolve() {
    return context.owner().executeBlocking(this::address, false);
  }

  private InetSocketAddress address() throws UnknownAddressException {
    @Nullable Endpoint endpoint = endpointSupplier.get();
    if (endpoint == null) {
      throw new UnknownAddressException();
    }
    return new InetSocketAddress(endpoint.host(), endpoint.port());
  }

  /** The authority has not announced an address, which does not imply that it is down. */
  private static final class UnknownAddressException extends UnknownHostException {
    private static final long serialVersionUID = 1L;
  }

  private final class Receiver implements FrameReceiver, SessionListener {
    private @Nullable Link lastClosed;

    /** Returns whether the link closed before its connection was reported. */
    boolean hasClosed(Link link) {
      return link.equals(lastClosed);
    }

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      try {
        silenceOf(link).onHeard();
        if (MeshSecurity.isExclusion(buffer, offset, length)) {
          events.onExcluded(authority);
        } else if (!answersProbe(buffer, offset, length)) {
          events.onFrame(authority, buffer, offset, length);
        }
      } finally {
        link.completed(1);
      }
    }

    private boolean answersProbe(DirectBuffer buffer, int offset, int length) {
      return isProbed
          && length >= MessageShape.REQUEST_ID_OFFSET + Long.BYTES
          && buffer.getLong(offset + MessageShape.REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN)
              == probeId;
    }

    @Override
    public void onSessionLost() {
      events.onSessionLost(authority);
    }

    @Override
    public void onAuthenticated() {
      events.onReachable(authority);
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {
      events.onMalformed(authority);
    }

    @Override
    public void onClosed(Link link) {
      lastClosed = link;
      if (link.equals(stream)) {
        stream = null;
        streamSilence.clear();
        events.onDisconnected(authority);
        if (!isClosed) {
          lossListener.run();
          reconnectLater();
        }
      }
    }
  }
}
