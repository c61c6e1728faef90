package io.meshpay.node.http;

import io.meshpay.mesh.transport.DelegatingTransport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.HttpServerImpl;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.impl.NetServerImpl;
import io.vertx.core.net.impl.NetServerInternal;
import io.vertx.core.spi.transport.Transport;
import java.util.function.Consumer;

/**
 * Creates Vert.x servers that report each channel as soon as it is accepted. Vert.x itself reports
 * a connection only after its TLS handshake. It does pass the finished bootstrap to the transport
 * (NetServerImpl.bind in Vert.x 5.0.12), which is where this class adds its step.
 */
public final class AcceptHook extends VertxWrapper {
  private final Transport transport;

  /**
   * @param onAccept called on the channel's event loop, before Vert.x has added any handler. It may
   *     close the channel
   */
  public AcceptHook(Vertx vertx, Consumer<Channel> onAccept) {
    super((VertxInternal) vertx);
    transport =
        new DelegatingTransport(delegate.transport()) {
          @Override
          public void configure(
              NetServerOptions options, boolean domainSocket, ServerBootstrap bootstrap) {
            super.configure(options, domainSocket, bootstrap);
            bootstrap.childHandler(before(bootstrap.config().childHandler(), onAccept));
          }
        };
  }

  private static ChannelHandler before(ChannelHandler initializer, Consumer<Channel> onAccept) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        onAccept.accept(channel);
        if (channel.isOpen()) {
          channel.pipeline().addLast(initializer);
        }
      }
    };
  }

  @Override
  public Transport transport() {
    return transport;
  }

  @Override
  public HttpServer createHttpServer(HttpServerOptions options) {
    return new HttpServerImpl(this, options);
  }

  @Override
  public NetServerInternal createNetServer(NetServerOptions options) {
    return new NetServerImpl(this, options.copy());
  }
}
