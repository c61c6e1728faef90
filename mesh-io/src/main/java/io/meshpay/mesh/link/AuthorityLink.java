package io.meshpay.mesh.link;

import io.meshpay.mesh.OwnLink;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way to one authority: a TCP connection that is made again whenever it is lost, and with UDP a
 * socket as well; the connection is then made only when something doesn't fit into a datagram.
 * Lives on its owner's event loop.
 */
public final class AuthorityLink {
  /** What a link tells its owner, on the owner's event loop. */
  public interface Events {
    /** A frame, valid until this returns. */
    void onFrame(int authority, DirectBuffer buffer, int offset, int length);

    /** Something can be sent again; what was sent before may be lost. */
    default void onReachable(int authority) {}

    /** A connection was made, the first or another one. */
    void onConnected(int authority);

    /** Something came that is no frame. */
    void onMalformed(int authority);

    /** It takes nothing without the key of the mesh, or without the newest. */
    default void onExcluded(int authority) {}

    /** A message was dropped, as it had no way to go. */
    default void onUnsent(int authority) {}

    /** No connection could be made; there will be further attempts. */
    default void onUnreachable(int authority) {}
  }

  private static final Logger LOG = LoggerFactory.getLogger(AuthorityLink.class);
  private static final long RECONNECT_MILLIS_MIN = 50;
  private static final long RECONNECT_MILLIS_MAX = 2_000;

  /** So long datagrams alone are tried; a firewall may let nothing but connections through. */
  private static final long DATAGRAMS_ALONE_MILLIS = 2_000;

  private static final long NO_TIMER = -1;

  private final int authority;
  private final Supplier<@Nullable Endpoint> place;
  private final boolean isUdp;
  private final Ways ways;
  private final Context context;
  private final Events events;
  private final Receiver receiver = new Receiver();
  private final RandomGenerator jitter;

  private @Nullable OwnLink stream;
  private @Nullable OwnLink datagrams;
  private boolean isConnecting;
  private boolean isClosed;
  private boolean isToFlush;

  /** Since the last connection. */
  private int attempts;

  /** That of the next attempt. */
  private long timer = NO_TIMER;

  /**
   * @param place where the authority is, asked before each attempt to reach it, on any thread; null
   *     if nobody knows
   * @param jitter spreads the attempts to connect
   */
  public AuthorityLink(
      int authority,
      Supplier<@Nullable Endpoint> place,
      boolean isUdp,
      Ways ways,
      RandomGenerator jitter,
      Context context,
      Events events) {
    this.jitter = jitter;
    this.authority = authority;
    this.place = place;
    this.isUdp = isUdp;
    this.ways = ways;
    this.context = context;
    this.events = events;
  }

  public void open() {
    if (isUdp) {
      openDatagrams();
      context
          .owner()
          .setTimer(DATAGRAMS_ALONE_MILLIS, _ -> context.runOnContext(_ -> connectInstead()));
    } else {
      connect();
    }
  }

  private void connectInstead() {
    if (datagrams == null) {
      connect();
    }
  }

  /** Whether what is sent now has a way to go. */
  public boolean isReachable() {
    return stream != null || datagrams != null;
  }

  /** Queues a message until {@link #flush}; drops it if there is no way. */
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
    isToFlush = true;
  }

  public void flush() {
    if (isToFlush) {
      isToFlush = false;
      flush(stream);
      flush(datagrams);
    }
  }

  private static void flush(@Nullable Link link) {
    if (link != null) {
      link.flush();
    }
  }

  /** The authority says that it is somewhere else than before, or speaks for the first time. */
  public void moved() {
    if (isUdp && !isClosed) {
      @Nullable OwnLink former = datagrams;
      datagrams = null;
      if (former != null) {
        var _ = former.close();
      }
      openDatagrams();
    }
    hurry();
  }

  /** Doesn't wait any longer for the next attempt: the authority is known to be there. */
  public void hurry() {
    if (timer != NO_TIMER && context.owner().cancelTimer(timer)) {
      connectAgain();
    }
  }

  /** Makes no connection any more. */
  public void stop() {
    isClosed = true;
  }

  /** Closes what there is; to be called after {@link #stop}. */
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

  private void connect() {
    if (isConnecting || isClosed || stream != null) {
      return;
    }
    isConnecting = true;
    resolve()
        .compose(address -> ways.connectTcp(authority, address, receiver))
        .onComplete(done -> context.runOnContext(now -> connected(done.result(), done.cause())));
  }

  private void connected(@Nullable OwnLink link, @Nullable Throwable cause) {
    isConnecting = false;
    if (isClosed) {
      if (link != null) {
        var _ = link.close();
      }
      return;
    }
    if (link == null) {
      LOG.debug("authority {} can't be reached", authority, cause);
      reconnectLater();
      if (!(cause instanceof SilentException)) {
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
    long longest = Backoff.doubled(RECONNECT_MILLIS_MIN, RECONNECT_MILLIS_MAX, attempts++);
    // All who have lost an authority in one moment would else come back in one.
    long millis = jitter.nextLong(longest / 2, longest + 1);
    isConnecting = true;
    timer = context.owner().setTimer(millis, _ -> context.runOnContext(_ -> connectAgain()));
  }

  private void connectAgain() {
    timer = NO_TIMER;
    isConnecting = false;
    connect();
  }

  private void openDatagrams() {
    resolve()
        .compose(address -> ways.connectUdp(authority, address, receiver))
        .onComplete(
            done -> context.runOnContext(now -> datagramsOpened(done.result(), done.cause())));
  }

  private void datagramsOpened(@Nullable OwnLink link, @Nullable Throwable cause) {
    if (isClosed) {
      if (link != null) {
        var _ = link.close();
      }
    } else if (link == null) {
      LOG.debug("no UDP to authority {}", authority, cause);
      if (!(cause instanceof SilentException)) {
        connect();
      }
    } else if (datagrams != null) {
      var _ = link.close(); // It has moved twice.
    } else {
      datagrams = link;
      events.onReachable(authority);
    }
  }

  /** The address of the endpoint; looking up a name may block, so not on the event loop. */
  private Future<InetSocketAddress> resolve() {
    return context.owner().executeBlocking(this::address, false);
  }

  private InetSocketAddress address() throws SilentException {
    @Nullable Endpoint endpoint = place.get();
    if (endpoint == null) {
      throw new SilentException();
    }
    return new InetSocketAddress(endpoint.host(), endpoint.port());
  }

  /** It hasn't said where it is. That doesn't mean that it isn't there. */
  private static final class SilentException extends UnknownHostException {
    private static final long serialVersionUID = 1L;
  }

  private final class Receiver implements FrameReceiver {
    private @Nullable Link lastClosed;

    /** Whether the link was gone before it was known to be there. */
    boolean hasClosed(Link link) {
      return link.equals(lastClosed);
    }

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      try {
        if (MeshSecurity.isExclusion(buffer, offset, length)) {
          events.onExcluded(authority);
        } else {
          events.onFrame(authority, buffer, offset, length);
        }
      } finally {
        link.completed(1);
      }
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
        if (!isClosed) {
          reconnectLater();
        }
      }
    }
  }
}
