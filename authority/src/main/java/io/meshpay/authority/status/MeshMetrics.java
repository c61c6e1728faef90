package io.meshpay.authority.status;

import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.discovery.NodeDirectory.Verdict;
import io.meshpay.mesh.dtn.DtnService;
import io.meshpay.mesh.security.FrameRejection;
import io.meshpay.mesh.security.FrameRejectionCounts;
import io.meshpay.mesh.wifi.MeshStatsPoller;
import io.meshpay.mesh.wifi.PathDiscoveryTimer;
import io.meshpay.node.run.FunctionCounters;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Locale;

/**
 * Registers the {@code meshpay_mesh_…} metrics of a Wi-Fi mesh, which docs/reference/metrics.md
 * lists. An authority on another kind of network has none of them.
 */
public final class MeshMetrics {
  /** Longer paths are counted under this hop count. */
  private static final int HOPS_MAX = 8;

  /** IEEE 802.11-2020, 14.9. */
  private static final double METRIC_SECONDS = 10.24e-6;

  private final MeterRegistry registry;

  public MeshMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Adds the discovery metrics, for any network that uses discovery. */
  public void add(MeshDiscovery discovery) {
    for (Verdict verdict : Verdict.values()) {
      FunctionCounters.builder("meshpay.mesh.announcements", () -> discovery.count(verdict))
          .tag("result", verdict.name().toLowerCase(Locale.ROOT))
          .description(
              "Discovery announcements, by result; forged: not signed by a member of the committee.")
          .register(registry);
    }
  }

  /** Adds the metrics for unauthenticated or tampered frames. */
  public void add(FrameRejectionCounts refusals) {
    for (FrameRejection why : FrameRejection.values()) {
      FunctionCounters.builder("meshpay.mesh.refused", () -> refusals.of(why))
          .tag("reason", why.name().toLowerCase(Locale.ROOT))
          .description("Mesh frames rejected before decoding, by reason.")
          .register(registry);
    }
  }

  /** Adds the store-and-forward (DTN) metrics. */
  public void add(DtnService radio) {
    Gauge.builder("meshpay.mesh.carriers", radio::neighbours)
        .description("Store-and-forward (DTN) nodes in range.")
        .register(registry);
    Gauge.builder("meshpay.mesh.carried.payments", radio::payments)
        .description("Payments received from store-and-forward (DTN) nodes.")
        .register(registry);
  }

  /** Adds the radio and routing metrics. */
  public void add(MeshStatsPoller watch) {
    Gauge.builder("meshpay.mesh.peers", () -> watch.view().peers())
        .description("Radios with a direct link to this one.")
        .register(registry);
    Gauge.builder("meshpay.mesh.unauthenticated.radios", watch::unauthenticatedCount)
        .description("Radios in range that have not authenticated with the mesh password.")
        .register(registry);
    for (int hops = 1; hops <= HOPS_MAX; hops++) {
      int wanted = hops;
      Gauge.builder("meshpay.mesh.paths", () -> paths(watch.view(), wanted))
          .tag("hops", Integer.toString(hops))
          .description("Active paths to other radios, by hop count; 8 means 8 or more.")
          .register(registry);
    }
    Gauge.builder("meshpay.mesh.path.metric.max", () -> watch.view().metricMax())
        .description(
            "Airtime cost of a frame on the most expensive active path, in units of 10.24 µs.")
        .register(registry);
    FunctionCounters.builder("meshpay.mesh.path.changes", () -> watch.view().pathChanges())
        .description("Changes of the path to another radio.")
        .register(registry);
    addDelivery(watch);
  }

  private void addDelivery(MeshStatsPoller watch) {
    FunctionCounters.builder("meshpay.mesh.sent.frames", () -> watch.delivery().sentPackets())
        .description("Frames sent to a neighbour, including forwarded frames.")
        .register(registry);
    FunctionCounters.builder("meshpay.mesh.failed.frames", () -> watch.delivery().failedPackets())
        .description("Frames that a neighbour never acknowledged.")
        .register(registry);
    Gauge.builder("meshpay.mesh.hop", () -> watch.delivery().hopMetric() * METRIC_SECONDS)
        .baseUnit("seconds")
        .description("Time per hop on the active paths, as estimated by the kernel.")
        .register(registry);
    for (PathDiscoveryTimer.Cause cause : PathDiscoveryTimer.Cause.values()) {
      String name = cause.name().toLowerCase(Locale.ROOT);
      FunctionCounters.builder(
              "meshpay.mesh.path.searches", () -> watch.searches().total(cause).count())
          .tag("cause", name)
          .description("Path discoveries that found a new path or replaced a broken one.")
          .register(registry);
      FunctionCounters.builder(
              "meshpay.mesh.path.search", () -> watch.searches().total(cause).millis() / 1e3)
          .baseUnit("seconds")
          .tag("cause", name)
          .description(
              "Total duration of path discoveries; new measures convergence, and broken measures"
                  + " repair. Discoveries shorter than a second are often missed.")
          .register(registry);
    }
  }

  private static long paths(MeshStatsPoller.Snapshot view, int hops) {
    return view.pathsByHops().entrySet().stream()
        .filter(each -> Math.min(each.getKey(), HOPS_MAX) == hops)
        .mapToLong(each -> each.getValue())
        .sum();
  }
}
