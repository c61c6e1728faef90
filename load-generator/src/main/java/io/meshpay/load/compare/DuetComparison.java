package io.meshpay.load.compare;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.hipparchus.distribution.continuous.TDistribution;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The throughput ratio of two load tests that ran at the same time. Samples with the same index
 * cover the same seconds, so a change in the machine's speed cancels in their ratio. The estimate
 * is the geometric mean of these ratios, with Student's t interval over their logarithms.
 *
 * @param ordersRanOut whether the measurement ended early, with fewer samples than requested
 * @param isInterrupted whether a signal ended it early
 */
public record DuetComparison(
    Side baseline, Side candidate, boolean ordersRanOut, boolean isInterrupted) {
  public static final int SAMPLES_MIN = MeanDifference.RUNS_MIN;

  /** Incremented when a field is removed or changes its meaning, but not when one is added. */
  private static final int SCHEMA = 1;

  /** One side's rate in one period, and its CPU time per payment. */
  public record Sample(double paymentsPerSecond, double authorityMicros, double generatorMicros) {}

  /** A build with its options, and its samples. */
  public record Side(String command, List<Sample> samples) {
    double mean(ToDoubleFunction<Sample> value) {
      return samples.stream().mapToDouble(value).average().orElseThrow();
    }
  }

  /** The candidate's throughput over the baseline's, with its 95 % confidence interval. */
  public record Ratio(double estimate, double low, double high) {
    String verdict() {
      return low > 1 ? "better" : high < 1 ? "worse" : "no significant difference";
    }
  }

  public DuetComparison {
    int samples = baseline.samples().size();
    if (samples < SAMPLES_MIN || candidate.samples().size() != samples) {
      throw new IllegalArgumentException("a duet needs " + SAMPLES_MIN + " samples of both sides");
    }
  }

  public Ratio ratio() {
    MetricSample logs = new MetricSample(ratios().stream().map(Math::log).toList());
    double quantile =
        new TDistribution(logs.runs() - 1)
            .inverseCumulativeProbability(1 - MeanDifference.SIGNIFICANCE / 2);
    double half = quantile * logs.standardDeviation() / Math.sqrt(logs.runs());
    return new Ratio(
        Math.exp(logs.mean()), Math.exp(logs.mean() - half), Math.exp(logs.mean() + half));
  }

  private List<Double> ratios() {
    return IntStream.range(0, baseline.samples().size())
        .mapToObj(i ->
            candidate.samples().get(i).paymentsPerSecond()
                / baseline.samples().get(i).paymentsPerSecond())
        .toList();
  }

  public String text() {
    Ratio ratio = ratio();
    StringBuilder samples = new StringBuilder();
    ratios().forEach(each -> samples.append(String.format(Locale.ROOT, " %.3f", each)));
    return String.format(
        Locale.ROOT,
        "           payments/s   authority   generator%n%s%n%s%nsamples   %s%n"
            + "ratio      %.3f (95 %% interval %.3f to %.3f): %s%n",
        row("baseline", baseline),
        row("candidate", candidate),
        samples,
        ratio.estimate(),
        ratio.low(),
        ratio.high(),
        ratio.verdict() + (isInterrupted ? " (INTERRUPTED)" : ""));
  }

  private static String row(String name, Side side) {
    return String.format(
        Locale.ROOT,
        "%-10s %,10.0f %8.2f µs %8.2f µs   %s",
        name,
        side.mean(Sample::paymentsPerSecond),
        side.mean(Sample::authorityMicros),
        side.mean(Sample::generatorMicros),
        side.command());
  }

  public String json() {
    ObjectNode root = JsonMapper.shared().createObjectNode();
    root.put("schema", SCHEMA).put("valid", !ordersRanOut && !isInterrupted);
    root.put("ordersRanOut", ordersRanOut).put("interrupted", isInterrupted);
    Ratio ratio = ratio();
    root.put("ratio", ratio.estimate()).put("low", ratio.low()).put("high", ratio.high());
    root.put("verdict", ratio.verdict());
    put(root.putObject("baseline"), baseline);
    put(root.putObject("candidate"), candidate);
    return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
  }

  private static void put(ObjectNode node, Side side) {
    node.put("command", side.command());
    node.put("paymentsPerSecond", side.mean(Sample::paymentsPerSecond));
    node.putObject("cpuMicrosPerPayment")
        .put("authority", side.mean(Sample::authorityMicros))
        .put("generator", side.mean(Sample::generatorMicros));
    ArrayNode samples = node.putArray("samples");
    side.samples().forEach(sample -> samples.add(sample.paymentsPerSecond()));
  }
}
