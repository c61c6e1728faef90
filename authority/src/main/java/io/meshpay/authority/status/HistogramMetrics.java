package io.meshpay.authority.status;

import io.meshpay.pipeline.metrics.HistogramBuckets;
import io.meshpay.pipeline.metrics.SingleWriterHistogram;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.NativeHistogramBuckets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Exports {@link SingleWriterHistogram}s as Prometheus histograms: classic buckets in the text
 * format, and native buckets as well in the protobuf format.
 *
 * <p>Micrometer's timers are avoided, because they add a contended update per bucket to the hot
 * path. Here each thread counts separately, and the scraping thread adds up the counts.
 */
final class HistogramMetrics implements MultiCollector {
  private record Series(Labels labels, SingleWriterHistogram distribution) {}

  private record Family(String name, String help, List<Series> series) {}

  private final Map<String, Family> families = new LinkedHashMap<>();

  static HistogramMetrics on(PrometheusRegistry registry) {
    HistogramMetrics metrics = new HistogramMetrics();
    registry.register(metrics);
    return metrics;
  }

  /**
   * Adds a series.
   *
   * @param name the metric name, ending with its unit
   * @param labels alternating names and values; all series of a metric have the same label names
   */
  synchronized void add(
      String name, String help, SingleWriterHistogram distribution, String... labels) {
    families
        .computeIfAbsent(name, _ -> new Family(name, help, new ArrayList<>()))
        .series()
        .add(new Series(Labels.of(labels), distribution));
  }

  /** Removes all series that have a label with the given value. */
  synchronized void remove(String label, String value) {
    families
        .values()
        .forEach(
            family -> family.series().removeIf(series -> value.equals(series.labels().get(label))));
  }

  @Override
  public synchronized MetricSnapshots collect() {
    MetricSnapshot[] snapshots =
        families.values().stream().map(HistogramMetrics::collect).toArray(MetricSnapshot[]::new);
    return new MetricSnapshots(snapshots);
  }

  private static MetricSnapshot collect(Family family) {
    HistogramSnapshot.Builder snapshot =
        HistogramSnapshot.builder().name(family.name()).help(family.help());
    for (Series series : family.series()) {
      snapshot.dataPoint(collect(series));
    }
    return snapshot.build();
  }

  private static HistogramDataPointSnapshot collect(Series series) {
    SingleWriterHistogram distribution = series.distribution();
    HistogramBuckets scale = distribution.scale();
    long[] counts = distribution.counts();
    ClassicHistogramBuckets.Builder classic = ClassicHistogramBuckets.builder();
    double[] bounds = scale.classicBounds();
    long[] classicCounts = scale.classicCounts(counts);
    for (int i = 0; i < bounds.length; i++) {
      classic.bucket(bounds[i], classicCounts[i]);
    }
    Map<Integer, Long> natives = scale.nativeCounts(counts);
    Long zeros = natives.remove(scale.nativeZeroIndex());
    NativeHistogramBuckets.Builder positive = NativeHistogramBuckets.builder();
    natives.forEach(positive::bucket);
    return HistogramDataPointSnapshot.builder()
        .labels(series.labels())
        .classicHistogramBuckets(classic.build())
        .nativeSchema(HistogramBuckets.NATIVE_SCHEMA)
        .nativeZeroThreshold(scale.nativeZeroThreshold())
        .nativeZeroCount(zeros == null ? 0 : zeros)
        .nativeBucketsForPositiveValues(positive.build())
        .sum(scale.toUnits((double) distribution.sum()))
        .build();
  }
}
