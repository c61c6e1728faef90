package io.meshpay.mesh.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.spi.transport.Transport;

/** A Vert.x transport decorator that gives every listener an {@link AcceptGuard}. */
final class GuardedTransport extends DelegatingTransport {
  GuardedTransport(Transport delegate) {
    super(delegate);
  }

  @Override
  public void configure(TcpConfig config, boolean domainSocket, ServerBootstrap bootstrap) {
    super.configure(config, domainSocket, bootstrap);
    bootstrap.handler(new AcceptGuard(ConnectionBudget.ofProcess()));
  }
}
