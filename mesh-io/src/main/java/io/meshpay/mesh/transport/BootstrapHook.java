package io.meshpay.mesh.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerConfig;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.CleanableHttpServer;
import io.vertx.core.http.impl.tcp.TcpHttpServer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import io.vertx.core.internal.net.NetServerInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.net.impl.tcp.NetClientBuilder;
import io.vertx.core.net.impl.tcp.NetServerBuilder;
import io.vertx.core.spi.transport.Transport;
import java.util.function.Consumer;

/**
 * Creates Vert.x servers and clients whose Netty bootstraps the caller can change, for features for
 * which Vert.x has no option. Vert.x passes each finished bootstrap to its transport (NetServerImpl
 * and NetClientImpl in Vert.x 5.2.5), which is where this class calls the hooks.
 */
public final class BootstrapHook extends VertxWrapper {
  private final Transport transport;

  /** Calls the first hook before a server binds, and the second before a client connects. */
  public BootstrapHook(
      Vertx vertx, Consumer<ServerBootstrap> serverHook, Consumer<Bootstrap> clientHook) {
    super((VertxInternal) vertx);
    transport =
        new DelegatingTransport(delegate.transport()) {
          @Override
          public void configure(TcpConfig config, boolean domainSocket, ServerBootstrap bootstrap) {
            super.configure(config, domainSocket, bootstrap);
            serverHook.accept(bootstrap);
          }

          @Override
          public void configure(TcpConfig config, boolean domainSocket, Bootstrap bootstrap) {
            super.configure(config, domainSocket, bootstrap);
            clientHook.accept(bootstrap);
          }
        };
  }

  @Override
  public Transport transport() {
    return transport;
  }

  @Override
  public HttpServer createHttpServer(HttpServerOptions options) {
    return new CleanableHttpServer(
        this,
        new TcpHttpServer(
            this,
            new HttpServerConfig(options),
            options.isSsl() ? options.getSslOptions().copy() : null,
            options.getSslEngineOptions(),
            null,
            options.isRegisterWebSocketWriteHandlers()));
  }

  @Override
  public NetServerInternal createNetServer(NetServerOptions options) {
    return new NetServerBuilder(this, options.copy()).build();
  }

  /** The caller must close the client, because closing Vert.x does not. */
  @Override
  public NetClient createNetClient(NetClientOptions options) {
    return new NetClientBuilder(this, options).build();
  }
}
