package io.meshpay.authority;

import io.meshpay.authority.check.Findings;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.probe.ContactProbe;
import io.meshpay.authority.probe.EndpointProbe;
import io.meshpay.authority.probe.EndpointProbeResult;
import io.meshpay.authority.probe.ProbeListener;
import io.meshpay.authority.status.PerformanceFallbacks;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.node.http.NodeHealth;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.run.VertxSettings;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.transport.FrameReceiver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Future;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The network part of {@code meshpay authority check}: tests the transport and ports, and probes
 * the endpoints in the committee file. Binds the ports as startup does, for a few seconds at most.
 */
final class NetworkCheck {
  private static final long CLOSE_MILLIS = 10_000;

  /** Long enough for several discovery queries. */
  private static final long LISTEN_MILLIS = 3_000;

  /** Longer than an endpoint probe's own timeout. */
  private static final long PROBES_TIMEOUT_MILLIS = 60_000;

  private final AuthorityConfig config;
  private final Committee committee;
  private final MeshSecurity security;
  private final @Nullable Signer signer;
  private final Findings findings;
  private final int cores = Runtime.getRuntime().availableProcessors();
  private final int self;
  private final ProbeListener probeListener = new ProbeListener(new SecureRandom().nextLong());

  /**
   * @param committee the committee to which the authority should belong
   * @param isMember false for a standby or retired authority, whose name a member may have too
   * @param security encrypts and authenticates mesh traffic
   * @param signer the authority's key, or null if it cannot be read
   */
  NetworkCheck(
      AuthorityConfig config,
      Committee committee,
      boolean isMember,
      MeshSecurity security,
      @Nullable Signer signer,
      Findings findings) {
    this.config = config;
    this.committee = committee;
    this.security = security;
    this.signer = signer;
    this.findings = findings;
    self =
        !isMember
            ? -1
            : committee.members().stream()
                .map(AuthorityMember::name)
                .toList()
                .indexOf(config.name());
  }

  /**
   * Runs all network checks.
   *
   * @param lockHolder the process that has locked the data directory, or null
   */
  void run(@Nullable String lockHolder) throws InterruptedException {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    MeshVertx mesh =
        findings.require(
            "transport",
            () -> NetworkComponent.openVertx(config.mesh(), registry, cores),
            opened ->
                opened.transport().describe()
                    + (opened.interfaceName() == null ? "" : " on " + opened.interfaceName()));
    if (mesh == null) {
      findings.skipped("ports", "transport");
      findings.skipped("committee", "transport");
      return;
    }
    MeshNetwork network = new MeshNetwork(mesh, VertxSettings.meshLoops(cores));
    try {
      PerformanceFallbacks.of(config, mesh.transport())
          .forEach(each -> findings.warning("machine", each));
      checkEndpoints(mesh, network, checkPorts(mesh, network, lockHolder));
      if (findings.isRunning() && config.http().port() != 0) {
        ContactProbe.check(config, findings);
      }
    } finally {
      close(network.close());
      close(mesh.close());
    }
  }

  private static void close(Future<Void> closing) throws InterruptedException {
    try {
      VertxFutures.await(closing, CLOSE_MILLIS);
    } catch (ExecutionException | TimeoutException e) {
      Authority.LOG.warn("cannot close the network", e);
    }
  }

  /**
   * Binds the ports as startup does. If both the ports and the data directory are in use, the
   * authority is assumed to be running.
   *
   * @return whether traffic to the ports reaches this check or the running authority
   */
  private boolean checkPorts(MeshVertx mesh, MeshNetwork network, @Nullable String lockHolder)
      throws InterruptedException {
    String ports =
        "%s and HTTP %s:%d"
            .formatted(
                NetworkComponent.text(config.mesh(), config.mesh().port()),
                config.http().host(),
                config.http().port());
    boolean areTaken = false;
    try {
      int messageBytesMax = MessageLimits.of(committee).messageBytesMax();
      FrameReceiver receiver =
          signer == null || self < 0 ? probeListener : security.serve(self, signer, probeListener);
      var _ = NetworkComponent.listen(network, config.mesh(), receiver, messageBytesMax);
      var _ =
          NodeHttpServer.forStatus(mesh.vertx(), placeholderPages())
              .protect(config.http().access(), security.mesh(), new SimpleMeterRegistry())
              .listen(config.http().host(), config.http().port());
    } catch (OperatorException refused) {
      areTaken = true;
      if (lockHolder == null) {
        findings.error("ports", String.valueOf(refused.getMessage()));
        return false;
      }
    }
    if (lockHolder == null) {
      findings.ok("ports", ports + " are free");
    } else if (areTaken || config.mesh().port() == 0) {
      findings.markRunning();
      findings.ok("data", "%s is in use by the running authority".formatted(config.data()));
      findings.ok(
          "ports",
          "%s are in use by the running authority, process %s".formatted(ports, lockHolder));
    } else {
      findings.error(
          "data",
          ("%s is in use by process %s, which is not listening on this authority's"
                  + " ports: stop that process")
              .formatted(config.data(), lockHolder));
    }
    return true;
  }

  private static StatusPages placeholderPages() {
    return new StatusPages(
        () -> new NodeHealth(false, false, "CHECK", "a startup check is in progress"),
        () -> Future.failedFuture("the authority is not running"),
        _ -> Future.failedFuture("the authority is not running"));
  }

  private void checkEndpoints(MeshVertx mesh, MeshNetwork network, boolean isHere)
      throws InterruptedException {
    if (committee.members().stream().anyMatch(member -> member.endpoint().isAnywhere())) {
      checkDiscovery();
      return;
    }
    NodeConnector connector =
        new NodeConnector(
            network,
            NetworkComponent.limits(config.mesh(), MessageLimits.of(committee).messageBytesMax()),
            security.forInterface(config.mesh().networkInterface()));
    List<Future<EndpointProbeResult>> answers = new ArrayList<>();
    for (int index = 0; index < committee.members().size(); index++) {
      answers.add(
          new EndpointProbe(mesh.vertx(), connector, committee, index, probeListener::requestId)
              .run());
    }
    try {
      VertxFutures.await(Future.join(answers), PROBES_TIMEOUT_MILLIS);
    } catch (ExecutionException | TimeoutException e) {
      findings.warning("committee", "timed out waiting for the authorities to respond");
      return;
    }
    for (int index = 0; index < committee.members().size(); index++) {
      AuthorityMember member = committee.members().get(index);
      EndpointProbeResult answer = answers.get(index).result();
      if (index != self) {
        reportPeer(member, answer);
      } else if (isHere) {
        reportOwnEndpoint(member, answer);
      } else {
        findings.skipped("endpoint", "ports");
      }
    }
  }

  /**
   * Listens for discovery announcements, by which authorities on a mesh publish their addresses.
   */
  private void checkDiscovery() throws InterruptedException {
    MeshDiscovery discovery = MeshDiscovery.of(security, config.mesh().networkInterface());
    try {
      discovery.start(null, _ -> {});
      boolean _ = discovery.awaitAll(LISTEN_MILLIS);
      for (int index = 0; index < committee.members().size(); index++) {
        AuthorityMember member = committee.members().get(index);
        Endpoint endpoint = discovery.find(index, member.endpoint());
        if (index != self && endpoint != null) {
          findings.ok(member.name(), "announces the address " + endpoint);
        } else if (index != self) {
          findings.warning(
              member.name(),
              ("no announcement received on %s. If that authority is running, run"
                      + " \"meshpay mesh peers\" on its machine")
                  .formatted(config.mesh().networkInterface()));
        }
      }
    } finally {
      discovery.close();
    }
  }

  private void reportPeer(AuthorityMember other, EndpointProbeResult answer) {
    String endpoint = other.endpoint().toString();
    switch (answer.responder()) {
      case ITSELF -> findings.ok(other.name(), "responds at " + endpoint);
      case NOBODY ->
          findings.warning(
              other.name(),
              ("no response from %s (%s). If that authority is running, check the"
                      + " network and its mesh.host")
                  .formatted(endpoint, answer.detail()));
      case ANOTHER ->
          findings.warning(
              other.name(),
              "%s responds at %s: compare the committee files of both machines"
                  .formatted(answer.detail(), endpoint));
      case UNKNOWN ->
          findings.warning(
              other.name(), "%s responded with %s".formatted(endpoint, answer.detail()));
    }
  }

  private void reportOwnEndpoint(AuthorityMember member, EndpointProbeResult answer) {
    String endpoint = member.endpoint().toString();
    if (probeListener.hasArrived() || answer.responder() == EndpointProbeResult.Responder.ITSELF) {
      findings.ok(
          "endpoint",
          "%s, the endpoint in the committee file, reaches this %s"
              .formatted(endpoint, config.cluster() == null ? "machine" : "cluster"));
    } else if (config.cluster() != null) {
      findings.warning(
          "endpoint",
          ("%s, the endpoint in %s, reaches no machine of this cluster (%s). Older clients use only"
                  + " that address: start the machine that has it, or move it to a running one")
              .formatted(endpoint, config.committee(), answer.detail()));
    } else {
      findings.warning(
          "endpoint",
          ("%s, the endpoint in %s, does not reach this machine (%s): correct mesh.host"
                  + " and mesh.port, or correct the endpoint in the committee file of all"
                  + " machines and wallets. Ignore this warning if your network does not let a"
                  + " machine connect to its own address")
              .formatted(endpoint, config.committee(), answer.detail()));
    }
  }
}
