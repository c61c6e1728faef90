package io.meshpay.load.monitor;

import io.meshpay.authority.status.MeshMetrics;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.discovery.NodeDirectory;
import io.meshpay.mesh.dtn.DtnService;
import io.meshpay.mesh.dtn.DtnSettings;
import io.meshpay.mesh.dtn.DtnSignatureCheck;
import io.meshpay.mesh.dtn.DtnSocketConfig;
import io.meshpay.mesh.security.FrameRejectionCounts;
import io.meshpay.mesh.wifi.MacAddress;
import io.meshpay.mesh.wifi.MeshNeighbour;
import io.meshpay.mesh.wifi.MeshPath;
import io.meshpay.mesh.wifi.MeshStatsPoller;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Serves an authority's real mesh metrics for a scripted radio, because only the lab's virtual
 * machine has radios. The radio keeps losing and repairing its one route.
 */
final class ScriptedMesh implements MeshStatsPoller.Source {
  private static final MacAddress PEER = new MacAddress(1);

  // Micrometer holds the subjects of its meters weakly.
  private final MeshStatsPoller poller =
      new MeshStatsPoller(this, () -> System.nanoTime() / 1_000_000);
  private final FrameRejectionCounts refusals = new FrameRejectionCounts();
  private final MeshDiscovery discovery;
  private final DtnService dtn;
  private final HTTPServer server;
  private int polls;

  ScriptedMesh(Committee committee) throws IOException {
    var verifier = SignatureVerifiers.ready();
    var check = DtnSignatureCheck.of(new CertificateCheck(committee, verifier));
    discovery =
        new MeshDiscovery(
            new NodeDirectory(committee, verifier), null, new SplittableRandom(0), null);
    dtn =
        DtnService.open(
            new DtnService.Dependencies(committee, null, check, DtnSettings.DEFAULT),
            new DtnSocketConfig(null, 0, List.of()),
            payment -> {});
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    MeshMetrics metrics = new MeshMetrics(registry);
    metrics.add(poller);
    metrics.add(refusals);
    metrics.add(discovery);
    metrics.add(dtn);
    server =
        HTTPServer.builder()
            .inetAddress(InetAddress.getLoopbackAddress())
            .port(0)
            .registry(registry.getPrometheusRegistry())
            .buildAndStart();
  }

  int port() {
    return server.getPort();
  }

  @Override
  public List<MeshNeighbour> neighbours() {
    polls++;
    return List.of(
        new MeshNeighbour(
            PEER, MeshNeighbour.LinkState.ESTABLISHED, 0, -60, 100, 100L * polls, polls));
  }

  @Override
  public List<MeshPath> paths() {
    boolean isBroken = polls % 3 == 0;
    return List.of(
        new MeshPath(new MacAddress(2), PEER, 300, 3, 0, !isBroken, isBroken, polls / 3));
  }

  @Override
  public void close() {
    server.close();
    dtn.close();
  }
}
