package io.meshpay.authority.status;

import static org.junit.jupiter.api.Assertions.assertTrue;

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
import io.meshpay.testing.MetricTable;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class MeshMetricsTest {
  private static final MacAddress RADIO = new MacAddress(1);

  private static final class Line implements MeshStatsPoller.Source {
    @Override
    public List<MeshNeighbour> neighbours() {
      return List.of(
          new MeshNeighbour(RADIO, MeshNeighbour.LinkState.ESTABLISHED, 0, -30, 1, 0, 0));
    }

    @Override
    public List<MeshPath> paths() {
      return List.of(
          new MeshPath(RADIO, RADIO, 100, 1, 0, true, false, 0),
          new MeshPath(new MacAddress(9), RADIO, 900, 9, 0, true, false, 0));
    }

    @Override
    public void close() {}
  }

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private final Committee committee = TestCommittee.of(1).committee();
  private final DtnService dtnNode =
      DtnService.open(
          new DtnService.Dependencies(
              committee,
              null,
              DtnSignatureCheck.of(new CertificateCheck(committee, SignatureVerifiers.ready())),
              DtnSettings.DEFAULT),
          new DtnSocketConfig(null, 0, List.of()),
          payment -> {});

  MeshMetricsTest() {
    MeshMetrics metrics = new MeshMetrics(registry);
    metrics.add(new MeshStatsPoller(new Line(), () -> 0));
    metrics.add(new FrameRejectionCounts());
    metrics.add(dtnNode);
    metrics.add(
        new MeshDiscovery(
            new NodeDirectory(committee, SignatureVerifiers.ready()),
            null,
            Seed.splittable(),
            null));
  }

  @AfterEach
  void close() {
    dtnNode.close();
  }

  @Test
  void countsPathsByHops() {
    String text = registry.scrape();
    for (String line :
        List.of(
            "meshpay_mesh_peers 1.0",
            "meshpay_mesh_paths{hops=\"1\"} 1.0",
            "meshpay_mesh_paths{hops=\"2\"} 0.0",
            "meshpay_mesh_paths{hops=\"8\"} 1.0",
            "meshpay_mesh_path_metric_max 900.0")) {
      assertTrue(text.contains(line), text);
    }
  }

  @Test
  @Tag("docs")
  void documentsEveryMetric() throws Exception {
    MetricTable.check("mesh", "meshpay_", registry::scrape);
  }
}
