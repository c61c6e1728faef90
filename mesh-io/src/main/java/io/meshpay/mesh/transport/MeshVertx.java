package io.meshpay.mesh.transport;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.channel.ChannelOption;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Vert.x instance that runs on the selected transport and binds its mesh sockets to the selected
 * network interface. Its other sockets, such as an HTTP server's, use the same transport on any
 * interface.
 */
public final class MeshVertx {
  private static final Logger LOG = LoggerFactory.getLogger(MeshVertx.class);

  private final Vertx vertx;
  private final TransportInUse transport;
  private final @Nullable String interfaceName;

  private MeshVertx(Vertx vertx, TransportInUse transport, @Nullable String interfaceName) {
    this.vertx = vertx;
    this.transport = transport;
    this.interfaceName = interfaceName;
  }

  /**
   * Calls {@link #open(VertxBuilder, TransportChoice, String, TransportProbe)} with a probe of this
   * machine.
   */
  public static MeshVertx open(
      VertxBuilder builder, TransportChoice choice, @Nullable String interfaceName)
      throws TransportUnavailableException {
    return open(builder, choice, interfaceName, TransportProbe.ofThisMachine());
  }

  /**
   * Builds the Vert.x instance and logs the transport that it uses.
   *
   * @param builder holds the caller's options and metrics; this method sets its transport
   * @param interfaceName the interface to which all mesh sockets are bound, such as {@code mesh0};
   *     null for any
   * @throws TransportUnavailableException if the requested transport is unavailable or the
   *     interface does not exist
   */
  public static MeshVertx open(
      VertxBuilder builder,
      TransportChoice choice,
      @Nullable String interfaceName,
      TransportProbe probe)
      throws TransportUnavailableException {
    if (interfaceName != null) {
      InterfaceBinding.check(interfaceName);
    }
    MeshVertx opened = build(builder, choice, interfaceName, probe);
    LOG.info(
        "transport in use: {}, interface: {}",
        opened.transport().describe(),
        interfaceName == null ? "any" : interfaceName);
    return opened;
  }

  /**
   * Builds Vert.x, falling back to the next transport on failure. A probe shows only that the
   * kernel supports the system calls; a lack of memory shows only when Vert.x creates its actual
   * rings. Before Linux 5.12 they count as locked memory, which may be limited to 64 KiB per
   * process (RLIMIT_MEMLOCK; Linux commit 26bfa89e25f4). A failed attempt leaks an idle thread and
   * one or two rings.
   */
  private static MeshVertx build(
      VertxBuilder builder,
      TransportChoice choice,
      @Nullable String interfaceName,
      TransportProbe probe)
      throws TransportUnavailableException {
    Map<MeshTransport, String> failed = new EnumMap<>(MeshTransport.class);
    TransportProbe remaining =
        transport ->
            failed.containsKey(transport) ? failed.get(transport) : probe.whyUnavailable(transport);
    while (true) {
      TransportInUse inUse = TransportInUse.choose(choice, interfaceName, remaining);
      try {
        Vertx vertx = builder.withTransport(new NamedTransport(inUse.transport())).build();
        return new MeshVertx(vertx, inUse, interfaceName);
      } catch (IllegalStateException noEventLoop) { // thrown by Netty's event loop groups
        failed.put(inUse.transport(), NativeTransportProbe.rootCause(noEventLoop).getMessage());
      }
    }
  }

  public Vertx vertx() {
    return vertx;
  }

  public TransportInUse transport() {
    return transport;
  }

  /** Returns the interface to which mesh sockets are bound, or null for any. */
  public @Nullable String interfaceName() {
    return interfaceName;
  }

  /**
   * Returns a view of Vert.x whose TCP sockets are bound to the interface and read only on demand.
   * Toggling auto-read instead would cancel reads in flight, which can stall connections on
   * io_uring (Netty issue 17049).
   */
  public Vertx meshSockets() {
    return new BootstrapHook(
        vertx,
        server -> bindToInterface(server.childOption(ChannelOption.AUTO_READ, false)),
        client -> bindToInterface(client.option(ChannelOption.AUTO_READ, false)));
  }

  /** Binds a socket to the configured interface. */
  public void bindToInterface(AbstractBootstrap<?, ?> bootstrap) {
    if (interfaceName != null) {
      bootstrap.option(InterfaceBinding.OPTION, InterfaceBinding.value(interfaceName));
    }
  }

  public Future<Void> close() {
    return vertx.close();
  }

  /** Adapts a transport to the interface that the Vert.x builder expects. */
  private record NamedTransport(
      MeshTransport transport, io.vertx.core.spi.transport.Transport implementation)
      implements io.vertx.core.transport.Transport {
    NamedTransport(MeshTransport transport) {
      this(transport, new GuardedTransport(ofVertx(transport).implementation()));
    }

    private static io.vertx.core.transport.Transport ofVertx(MeshTransport transport) {
      return switch (transport) {
        case IO_URING -> io.vertx.core.transport.Transport.IO_URING;
        case EPOLL -> io.vertx.core.transport.Transport.EPOLL;
        case NIO -> io.vertx.core.transport.Transport.NIO;
      };
    }

    @Override
    public String name() {
      return transport.text();
    }

    @Override
    public boolean available() {
      return implementation.isAvailable();
    }

    @Override
    public @Nullable Throwable unavailabilityCause() {
      return implementation.unavailabilityCause();
    }
  }
}
