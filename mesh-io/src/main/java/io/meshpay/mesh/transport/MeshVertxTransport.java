package io.meshpay.mesh.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.InternetProtocolFamily;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.spi.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * A Vert.x transport decorator that gives mesh sockets two features for which Vert.x has no option:
 * binding to a network interface, and auto-read disabled from the start.
 *
 * <p>Disabling auto-read supports backpressure. Toggling auto-read cancels reads in flight, which
 * can stall connections on io_uring (Netty issue 17049). A channel that only ever reads on demand
 * never cancels a read.
 */
@SuppressWarnings("deprecation") // InternetProtocolFamily is part of Vert.x's interface
final class MeshVertxTransport implements Transport {
  /** Marks a mesh client. Every server without HTTP or TLS is a mesh server. */
  static final String CLIENT_METRICS_NAME = "mesh";

  private final Transport delegate;
  private final @Nullable String interfaceName;

  MeshVertxTransport(Transport delegate, @Nullable String interfaceName) {
    this.delegate = delegate;
    this.interfaceName = interfaceName;
  }

  @Override
  public void configure(NetServerOptions options, boolean domainSocket, ServerBootstrap bootstrap) {
    delegate.configure(options, domainSocket, bootstrap);
    if (!(options instanceof HttpServerOptions) && !options.isSsl()) {
      bootstrap.childOption(ChannelOption.AUTO_READ, false);
      if (interfaceName != null) {
        bootstrap.option(InterfaceBinding.OPTION, InterfaceBinding.value(interfaceName));
      }
    }
  }

  @Override
  public void configure(
      ClientOptionsBase options, int connectTimeout, boolean domainSocket, Bootstrap bootstrap) {
    delegate.configure(options, connectTimeout, domainSocket, bootstrap);
    if (CLIENT_METRICS_NAME.equals(options.getMetricsName())) {
      bootstrap.option(ChannelOption.AUTO_READ, false);
      if (interfaceName != null) {
        bootstrap.option(InterfaceBinding.OPTION, InterfaceBinding.value(interfaceName));
      }
    }
  }

  @Override
  public void configure(DatagramChannel channel, DatagramSocketOptions options) {
    delegate.configure(channel, options);
  }

  @Override
  public boolean supportsDomainSockets() {
    return delegate.supportsDomainSockets();
  }

  @Override
  public boolean supportFileRegion() {
    return delegate.supportFileRegion();
  }

  @Override
  public boolean isAvailable() {
    return delegate.isAvailable();
  }

  @Override
  public @Nullable Throwable unavailabilityCause() {
    return delegate.unavailabilityCause();
  }

  @Override
  public java.net.SocketAddress convert(SocketAddress address) {
    return delegate.convert(address);
  }

  @Override
  public SocketAddress convert(java.net.SocketAddress address) {
    return delegate.convert(address);
  }

  @Override
  public IoHandlerFactory ioHandlerFactory() {
    return delegate.ioHandlerFactory();
  }

  @Override
  public DatagramChannel datagramChannel() {
    return delegate.datagramChannel();
  }

  @Override
  public DatagramChannel datagramChannel(InternetProtocolFamily family) {
    return delegate.datagramChannel(family);
  }

  @Override
  public ChannelFactory<? extends Channel> channelFactory(boolean domainSocket) {
    return delegate.channelFactory(domainSocket);
  }

  @Override
  public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
    return delegate.serverChannelFactory(domainSocket);
  }
}
