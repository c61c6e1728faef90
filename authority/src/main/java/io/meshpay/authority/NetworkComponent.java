package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.probe.EndpointMonitor;
import io.meshpay.authority.probe.EndpointProbe;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.MeshServer;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.mesh.transport.TransportUnavailableException;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.run.VertxSettings;
import io.meshpay.node.security.SecurityBaseline;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.transport.FrameReceiver;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens an authority's network transport and binds its TCP and UDP ports, which share one port
 * number.
 */
public final class NetworkComponent {
  /** Half of the default ring, so that datagrams with forged addresses cannot fill it. */
  private static final int DATAGRAMS_IN_FLIGHT_MAX = 2_048;

  private NetworkComponent() {}

  /** Creates the event loops for the mesh and for HTTP on the configured transport. */
  public static MeshVertx openVertx(
      AuthorityConfig.Mesh config, PrometheusMeterRegistry registry, int cores)
      throws OperatorException {
    try {
      return MeshVertx.open(
          VertxSettings.builder(registry, cores),
          TransportChoice.parse(config.transport()),
          config.networkInterface());
    } catch (TransportUnavailableException e) {
      throw OperatorException.refused(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the traffic encryption for this committee, using the mesh keys if there are any. */
  public static MeshSecurity security(AuthorityConfig config, Committee committee)
      throws OperatorException {
    return MeshSecurity.of(committee, checkBaseline(config).meshKeys());
  }

  /** Reads the mesh key, and refuses if it or a protection of an earlier run is missing. */
  public static SecurityBaseline checkBaseline(AuthorityConfig config) throws OperatorException {
    SecurityBaseline baseline =
        new SecurityBaseline(
            config.data().resolve(SecurityBaseline.FILE),
            "authority.toml",
            MeshKeyFile.beside(config.committee()),
            readMeshKeys(config));
    baseline.addStatusPort("http", config.http().access());
    baseline.check();
    baseline.checkListener(config.mesh().host(), config.mesh().isLedgerPublic());
    return baseline;
  }

  static @Nullable MeshKeys readMeshKeys(AuthorityConfig config) throws OperatorException {
    try {
      return MeshKeyFile.readBeside(config.committee());
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(MeshKeyFile.beside(config.committee()), "mesh key", e);
    }
  }

  public static MeshLimits limits(AuthorityConfig.Mesh config, int messageBytesMax) {
    return MeshSecurity.withEncryptionOverhead(
            MeshLimits.DEFAULT.withFrameBytesMax(messageBytesMax))
        .withDatagramBytesMax(config.datagramBytesMax())
        .withDatagramsUnderWayMax(DATAGRAMS_IN_FLIGHT_MAX, MeshLimits.DEFAULT.datagramPeersMax())
        .withConnectionsMax(config.connectionsMax())
        .withIdleTimeoutMillis(TimeUnit.SECONDS.toMillis(config.idleSeconds()));
  }

  /**
   * Binds both ports. After a failure, closing the network releases any port already bound.
   *
   * @param receiver receives incoming frames
   * @return the TCP server, which must be closed before the network
   */
  public static MeshServer listen(
      MeshNetwork network, AuthorityConfig.Mesh config, FrameReceiver receiver, int messageBytesMax)
      throws OperatorException, InterruptedException {
    return listen(network, config, receiver, limits(config, messageBytesMax));
  }

  /** Binds both ports, with limits that the caller has derived from {@link #limits}. */
  public static MeshServer listen(
      MeshNetwork network, AuthorityConfig.Mesh config, FrameReceiver receiver, MeshLimits limits)
      throws OperatorException, InterruptedException {
    InetSocketAddress address = new InetSocketAddress(config.host(), config.port());
    if (address.isUnresolved()) {
      throw OperatorException.configuration(
          "mesh.host = " + config.host() + " cannot be resolved to an address");
    }
    MeshServer tcp =
        VertxFutures.bound(
            network.listenTcp(address, receiver, limits), "TCP " + text(config, config.port()));
    InetSocketAddress same = new InetSocketAddress(address.getAddress(), tcp.port());
    var _ =
        VertxFutures.bound(
            network.bindUdp(same, receiver, limits), "UDP " + text(config, tcp.port()));
    return tcp;
  }

  /**
   * Starts checking periodically that the endpoint in the committee file reaches this authority.
   */
  public static EndpointMonitor watchEndpoint(
      MeshVertx mesh,
      NodeConnector connector,
      AuthorityConfig config,
      AuthorityFiles files,
      int port) {
    SecureRandom requestIds = new SecureRandom();
    EndpointProbe trial =
        new EndpointProbe(
            mesh.vertx(), connector, files.committee(), files.index(), requestIds::nextLong);
    Endpoint endpoint = files.committee().members().get(files.index()).endpoint();
    EndpointMonitor watch =
        new EndpointMonitor(
            new EndpointMonitor.Addresses(
                config.name(),
                config.committee().toString(),
                endpoint.toString(),
                text(config.mesh(), port)),
            trial::run,
            System::nanoTime);
    if (!endpoint.isAnywhere()) {
      mesh.vertx().setPeriodic(0, EndpointMonitor.PERIOD_MILLIS, _ -> watch.probeIfDue());
    }
    return watch;
  }

  public static String text(AuthorityConfig.Mesh config, int port) {
    return config.host().contains(":")
        ? "[" + config.host() + "]:" + port
        : config.host() + ":" + port;
  }
}
