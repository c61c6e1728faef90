package io.meshpay.node.http;

import io.meshpay.mesh.FairConnectionLimiter;
import io.meshpay.mesh.fair.Limit;
import io.meshpay.mesh.transport.ConnectionBudget;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;

/**
 * Limits the unfinished handshakes of a TLS server that does not speak HTTP, and that limits its
 * authenticated connections itself. Confined to the server's event loop.
 */
public final class TlsHandshakeLimit {
  /** Beyond this, the source with the most handshakes loses its oldest. */
  public static final int HANDSHAKES_MAX = 256;

  private final Set<Channel> pending = new HashSet<>();
  private final FairConnectionLimiter<Channel> bySource = new FairConnectionLimiter<>();

  private TlsHandshakeLimit() {}

  /** Creates a server with this limit. */
  public static NetServer createServer(Vertx vertx, NetServerOptions options) {
    return AcceptHook.wrap(vertx, new TlsHandshakeLimit()::accept).createNetServer(options);
  }

  private void accept(Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress peer)) {
      return; // The peer has already disconnected.
    }
    String source = SourceAddress.of(peer.getAddress());
    if (pending.size() == HANDSHAKES_MAX
        || ConnectionBudget.ofProcess().isExhaustedFor(pending.size())) {
      Limit.TLS_HANDSHAKES.reached();
      Channel evicted = bySource.evictOldest(bySource.largestHolder(source));
      pending.remove(evicted);
      // From the first handler, because TLS would wait for the peer to read its alert.
      var first = evicted.pipeline().firstContext();
      var _ = first == null ? evicted.close() : first.close();
    }
    pending.add(channel);
    bySource.add(source, channel);
    Runnable release =
        () -> {
          pending.remove(channel);
          bySource.remove(source, channel);
        };
    // Vert.x adds its TLS handler after this call. The handshake also fails if the channel closes.
    channel
        .eventLoop()
        .execute(() -> {
          SslHandler tls = channel.pipeline().get(SslHandler.class);
          var _ =
              (tls == null ? channel.closeFuture() : tls.handshakeFuture())
                  .addListener(_ -> release.run());
        });
  }
}
