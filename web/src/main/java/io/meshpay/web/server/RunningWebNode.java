package io.meshpay.web.server;

import io.meshpay.client.net.NoTransportException;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.link.ReadinessPoller;
import io.meshpay.mesh.transport.ConnectionBudget;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportUnavailableException;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.file.FileDescriptorLimit;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.run.BuildVersion;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ProcessMetrics;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.run.VertxSettings;
import io.meshpay.node.security.SecurityBaseline;
import io.meshpay.node.tls.CertificateReloader;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidCommitteeException;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.relay.ReadPolicy;
import io.meshpay.web.relay.Relay;
import io.meshpay.web.relay.RelayLimits;
import io.meshpay.web.relay.RelayStatus;
import io.meshpay.web.site.WebNodeSite;
import io.meshpay.web.site.WebNodeSiteProvider;
import io.meshpay.web.status.WebMetrics;
import io.meshpay.web.status.WebTelemetry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.net.KeyCertOptions;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running web node. Phones and the relay's links share one event loop, so a frame never changes
 * threads; the status pages have another. Components stop in the reverse order of their start.
 */
public final class RunningWebNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunningWebNode.class);
  private static final long CLOSE_MILLIS = 12_000;
  private static final long INSTALL_MILLIS = 10_000;
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(10);

  /** Longer than the interval at which the relay pings an idle WebSocket. */
  private static final int IDLE_SECONDS = 75;

  private final WebConfig config;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final ShutdownSteps shutdown = new ShutdownSteps();
  private int port;
  private int statusPort;

  private RunningWebNode(WebConfig config) {
    this.config = config;
  }

  /**
   * Starts a web node, which is listening when this method returns.
   *
   * @throws OperatorException if the start fails; everything opened so far is closed
   */
  public static RunningWebNode start(WebConfig config, Pages pages)
      throws OperatorException, IOException, InterruptedException {
    return start(config, pages, RELOAD_INTERVAL);
  }

  static RunningWebNode start(WebConfig config, Pages pages, Duration reloadInterval)
      throws OperatorException, IOException, InterruptedException {
    RunningWebNode node = new RunningWebNode(config);
    boolean isOpen = false;
    try {
      node.open(pages, reloadInterval);
      isOpen = true;
      return node;
    } finally {
      if (!isOpen) {
        var _ = node.shutdown.close(CLOSE_MILLIS);
      }
    }
  }

  private void open(Pages pages, Duration reloadInterval)
      throws OperatorException, IOException, InterruptedException {
    Committee committee = CommitteeFiles.readCommittee(config.committee());
    SecurityBaseline baseline = config.checkSecrets();
    PemFiles tls = config.tls();
    CertificateReloader certificate =
        tls == null ? null : new CertificateReloader(tls, config.host(), InstantSource.system());
    ProcessMetrics process = new ProcessMetrics(registry);
    shutdown.add("metrics", _ -> process.close());
    MeshVertx mesh = openVertx();
    shutdown.add("Vert.x", millis -> VertxFutures.await(mesh.close(), millis));
    Relay relay =
        Relay.open(
            mesh, committee, baseline.meshKeys(), relayLimits(), ReadPolicy.of(config), registry);
    relay.watchMachines(list -> list.saveTo(config.committee()));
    ReadinessPoller members =
        new ReadinessPoller(
                committee,
                ReadinessPoller.Self.NONE,
                new MeshNetwork(mesh, 1),
                baseline.meshKeys(),
                mesh.interfaceName())
            .logChanges();
    Supplier<RelayStatus> status = () -> relay.status().confirmedBy(members.view());
    shutdown.add("readiness polls", _ -> members.close());
    WebTelemetry telemetry =
        new WebTelemetry(config, status, certificate == null ? null : certificate::status);
    WebNodeSite.Host host = new WebNodeSite.Host(config, status, telemetry::status, registry);
    WebNodeSite site =
        config.desk() == null && config.gateway() == null
            ? WebNodeSite.none(host)
            : WebNodeSiteProvider.load().start(host, shutdown);
    WebMetrics metrics = new WebMetrics(registry);
    SiteRoutes routes =
        new SiteRoutes(mesh.vertx(), config, committee, pages, site.stalls(), metrics);
    NodeHttpServer server = routes.server(httpLimits(), relay::accept).configure(relay::configure);
    site.apis().forEach(api -> routes.addApi(server, api));
    metrics.watchNode(config.isDemo(), telemetry::state, server);
    relay.watchCommittee(current -> {
      members.follow(current);
      metrics.watchLinks(status);
      if (current.epoch() > committee.epoch()) {
        routes.publish(current);
        var _ = mesh.vertx().executeBlocking(Executors.callable(() -> save(current)));
      }
    });
    // The relay closes its WebSockets first; otherwise the server would wait for them.
    shutdown.add("HTTP", _ -> server.close());
    shutdown.add("relay", millis -> VertxFutures.await(relay.close(), millis));
    shutdown.add("readiness", _ -> telemetry.markStopping());

    if (certificate != null) {
      server.useTls(certificate.current().options());
      metrics.watchCertificate(certificate::status);
    }
    port = server.listen(relay.context(), config.http().host(), config.http().port());
    if (certificate != null) {
      reloadPeriodically(certificate, server, reloadInterval);
    }
    Integer redirectPort = config.redirectPort();
    if (redirectPort != null) {
      openRedirect(routes.redirectServer(), redirectPort);
    }
    WebConfig.StaffListener staff = config.desk() == null ? null : config.desk().staff();
    if (staff != null) {
      openStaffListener(routes.staffServer(site.apis()), staff);
    }
    // It stops with Vert.x, so probes get an answer throughout the shutdown.
    statusPort =
        NodeHttpServer.forStatus(
                mesh.vertx(), telemetry.pages(mesh.vertx(), registry, site.statusPage()))
            .protect(config.status().access(), baseline.meshKeys(), registry)
            .listenApartFrom(relay.context(), config.status().host(), config.status().port());
    baseline.record();
    String warning = FileDescriptorLimit.warning("limits", config.limits().connectionsMax());
    if (warning != null) {
      LOG.warn("{}", warning);
    }
    LOG.info("the web node has started: MeshPay {}", BuildVersion.number());
  }

  /** Payments do not depend on the redirect, so another web server may keep its port. */
  private void openRedirect(NodeHttpServer server, int redirectPort) throws InterruptedException {
    shutdown.add("redirect", _ -> server.close());
    try {
      var _ = server.listen(config.http().host(), redirectPort);
    } catch (OperatorException e) {
      LOG.warn("plain HTTP is not redirected: {}", FailureText.describe(e));
    }
  }

  private void openStaffListener(NodeHttpServer server, WebConfig.StaffListener staff)
      throws OperatorException, InterruptedException {
    server.useTls(KeyCertOptions.wrap(staff.readIdentity().keyManagerFactory()));
    shutdown.add("staff HTTP", _ -> server.close());
    var _ = server.listen(staff.listener().host(), staff.listener().port());
  }

  /** Rewrites the committee file, so that the node does not return to an old epoch on a restart. */
  private void save(Committee newer) {
    try {
      var _ = CommitteeUpdater.update(config.committee(), newer);
    } catch (IOException | InvalidCommitteeException | InvalidLinkException e) {
      LOG.error(
          "cannot update {} to epoch {}: {}; replace it with an authority's committee file",
          config.committee(),
          newer.epoch(),
          FailureText.describe(e));
    }
  }

  private MeshVertx openVertx() throws NoTransportException {
    try {
      // Sized as for one core, because the relay uses one event loop on any machine.
      return MeshVertx.open(
          VertxSettings.builder(registry, 1),
          config.mesh().transport(),
          config.mesh().networkInterface());
    } catch (TransportUnavailableException e) {
      throw new NoTransportException(e);
    }
  }

  private void reloadPeriodically(
      CertificateReloader certificate, NodeHttpServer server, Duration interval) {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("certificate-reload").daemon().factory());
    shutdown.add("certificate reload", _ -> timer.shutdownNow());
    Runnable reload =
        () ->
            certificate.reload(
                renewed -> VertxFutures.await(server.renewTls(renewed.options()), INSTALL_MILLIS));
    long millis = interval.toMillis();
    var _ = timer.scheduleWithFixedDelay(reload, millis, millis, TimeUnit.MILLISECONDS);
  }

  private NodeHttpServer.Limits httpLimits() {
    WebConfig.Limits limits = config.limits();
    // Behind a proxy, a new connection comes from it; only its requests name the phone.
    int perAddressMax =
        Loopback.includes(config.http().host()) || config.proxies().isPresent()
            ? limits.connectionsMax()
            : limits.connectionsPerAddressMax();
    return new NodeHttpServer.Limits(IDLE_SECONDS, perAddressMax, limits.connectionsMax());
  }

  /** The relay needs no limit per address: when it is full, it evicts from the largest source. */
  private RelayLimits relayLimits() {
    WebConfig.Limits limits = config.limits();
    int socketsMax =
        Math.min(limits.connectionsMax(), ConnectionBudget.ofProcess().connectionsMax());
    return new RelayLimits(
        socketsMax, socketsMax, limits.requestsInFlightMax(), limits.requestsPerSecond());
  }

  /** Returns the bound port of the pages and the relay. */
  public int port() {
    return port;
  }

  /** Returns the bound port of the status pages. */
  public int statusPort() {
    return statusPort;
  }

  @Override
  public void close() {
    LOG.info("the web node is stopping");
    if (shutdown.close(CLOSE_MILLIS)) {
      LOG.info("the web node has stopped");
    }
  }
}
