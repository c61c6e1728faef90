package io.meshpay.simulator.crowd;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The statistics of a crowd simulation run.
 *
 * @param begun the number of payments signed
 * @param accepted the number of payments whose payee received the certificate
 * @param nobodyPaid the number of payments not started because every sampled payer already had a
 *     payment in flight
 * @param times the latency from signing to acceptance by the payee
 * @param byHops the latency, grouped by hop count to the nearest authority; empty for
 *     store-and-forward
 * @param connectedShare the mean fraction of people with a route to a quorum of authorities
 * @param busyMean channel utilisation, averaged over all radios
 * @param busyMax channel utilisation at the busiest radio
 * @param digest a hash of the run's events, for comparing runs
 */
record CrowdResult(
    CrowdSettings settings,
    int begun,
    int accepted,
    int nobodyPaid,
    LatencyPercentiles times,
    Map<Integer, LatencyPercentiles> byHops,
    double connectedShare,
    double busyMean,
    double busyMax,
    long bytes,
    long frames,
    long dropped,
    double usedMicros,
    long digest) {
  /** The p50, p95 and p99 payment latency, in seconds. */
  record LatencyPercentiles(double p50, double p95, double p99) {
    static LatencyPercentiles of(long[] micros) {
      long[] sorted = micros.clone();
      Arrays.sort(sorted);
      return new LatencyPercentiles(at(sorted, 0.5), at(sorted, 0.95), at(sorted, 0.99));
    }

    private static double at(long[] sorted, double share) {
      int at = Math.max(0, (int) Math.ceil(share * sorted.length) - 1);
      return sorted.length == 0 ? 0 : (double) sorted[at] / TimeUnit.SECONDS.toMicros(1);
    }
  }

  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final double KIBIBYTE = 1024;

  /** Collects the statistics during a run. */
  static final class Builder {
    private final CrowdSettings settings;
    private int begun;
    private int nobodyPaid;
    private int accepted;
    private long[] micros = new long[1024];
    private final Map<Integer, LongStream.Builder> microsByHops = new HashMap<>();
    private double connected;
    private int samples;
    private double busy;
    private double busyMax;

    Builder(CrowdSettings settings) {
      this.settings = settings;
    }

    void begun() {
      begun++;
    }

    void notStarted() {
      nobodyPaid++;
    }

    void accepted(long afterMicros, int hops) {
      if (hops != MeshRoutes.NONE) {
        microsByHops.computeIfAbsent(hops, _ -> LongStream.builder()).add(afterMicros);
      }
      if (accepted == micros.length) {
        micros = Arrays.copyOf(micros, 2 * accepted);
      }
      micros[accepted++] = afterMicros;
    }

    void connected(double share) {
      connected += share;
      samples++;
    }

    void busy(double share) {
      busy += share;
      busyMax = Math.max(busyMax, share);
    }

    CrowdResult build(RadioChannel air, int open, long digest) {
      if (accepted + open != begun) {
        throw new IllegalStateException(
            begun
                + " payments were started, but "
                + accepted
                + " were accepted and "
                + open
                + " are open");
      }
      Map<Integer, LatencyPercentiles> byHops = new TreeMap<>();
      microsByHops.forEach(
          (hops, some) -> byHops.put(hops, LatencyPercentiles.of(some.build().toArray())));
      return new CrowdResult(
          settings,
          begun,
          accepted,
          nobodyPaid,
          LatencyPercentiles.of(Arrays.copyOf(micros, accepted)),
          byHops,
          connected / Math.max(1, samples),
          busy / settings.nodes(),
          busyMax,
          air.bytes(),
          air.frames(),
          air.dropped(),
          air.usedMicros(),
          digest);
    }
  }

  double acceptedShare() {
    return begun == 0 ? 0 : (double) accepted / begun;
  }

  double kibibytesPerPayment() {
    return bytes / KIBIBYTE / Math.max(1, begun);
  }

  double airMillisPerPayment() {
    return usedMicros / TimeUnit.MILLISECONDS.toMicros(1) / Math.max(1, begun);
  }

  String text() {
    return String.format(
        Locale.ROOT,
        """
        %,d of %,d payments accepted, %.1f %%
        latency p50 %.2f s, p95 %.2f s, p99 %.2f s%s
        %.1f %% of the people had a route to a quorum of authorities, on average
        each payment used %,.1f KiB and %.1f ms of airtime, summed over all radios
        the channel was busy %.1f %% of the time, and %.1f %% at the busiest location%s%s\
        """,
        accepted,
        begun,
        100 * acceptedShare(),
        times.p50,
        times.p95,
        times.p99,
        hopLines(),
        100 * connectedShare,
        kibibytesPerPayment(),
        airMillisPerPayment(),
        100 * busyMean,
        100 * busyMax,
        dropped == 0
            ? ""
            : String.format(
                Locale.ROOT,
                "%n%,d frames were dropped because the channel was congested",
                dropped),
        nobodyPaid == 0
            ? ""
            : String.format(
                Locale.ROOT,
                "%n%,d more payments were not started because their payers already had"
                    + " a payment in flight",
                nobodyPaid));
  }

  private String hopLines() {
    StringBuilder lines = new StringBuilder();
    byHops.forEach((hops, some) ->
        lines.append(
            String.format(
                Locale.ROOT,
                "%n  over %2d hops: p50 %.2f s, p95 %.2f s, p99 %.2f s",
                hops,
                some.p50,
                some.p95,
                some.p99)));
    return lines.toString();
  }

  ObjectNode json() {
    ObjectNode json = JSON.createObjectNode();
    json.put("people", settings.people())
        .put("authorities", settings.authorities())
        .put("forwarding", settings.carry().forwarding().name().toLowerCase(Locale.ROOT))
        .put("seed", settings.seed())
        .put("begun", begun)
        .put("accepted", accepted)
        .put("notBegun", nobodyPaid)
        .put("p50Seconds", times.p50)
        .put("p95Seconds", times.p95)
        .put("p99Seconds", times.p99)
        .put("connectedShare", connectedShare)
        .put("bytesPerPayment", (double) bytes / Math.max(1, begun))
        .put("airMillisPerPayment", airMillisPerPayment())
        .put("airBusyMean", busyMean)
        .put("airBusyMax", busyMax)
        .put("framesDropped", dropped);
    ArrayNode rows =
        json.put("paying", settings.paying().name().toLowerCase(Locale.ROOT)).putArray("byHops");
    byHops.forEach((hops, some) ->
        rows.addObject()
            .put("hops", hops)
            .put("p50Seconds", some.p50)
            .put("p95Seconds", some.p95)
            .put("p99Seconds", some.p99));
    return json;
  }
}
