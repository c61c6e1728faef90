package io.meshpay.load.report;

import static io.meshpay.load.Preconditions.require;

import java.math.BigDecimal;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A pass/fail criterion of a load test, such as {@code p99<50ms}. The syntax follows k6's
 * (grafana.com/docs/k6/latest/using-k6/thresholds): an aggregation, an operator and a limit.
 *
 * @param text the expression without spaces, which {@link #parse} reads again
 * @param percentile above 0 and below 100 for {@link Metric#PERCENTILE}; otherwise 0
 * @param limit in microseconds for a duration, and in percent for a share
 */
public record Threshold(
    String text, Metric metric, double percentile, String operator, double limit) {
  private static final String NUMBER = "[0-9]{1,12}(?:\\.[0-9]{1,9})?";
  private static final Pattern EXPRESSION =
      Pattern.compile("([a-z0-9.()]+)(<=|>=|==|<|>)(" + NUMBER + ")(us|ms|s|%|)");
  private static final Pattern PERCENTILE =
      Pattern.compile("p(" + NUMBER + ")|p\\((" + NUMBER + ")\\)");
  private static final Pattern SLO =
      Pattern.compile("p[0-9]{1,2}(\\.[0-9]{1,3})?=" + NUMBER + "(us|ms|s)");

  private enum Unit {
    NUMBER,
    PERCENT,
    DURATION
  }

  /** What a threshold limits. */
  public enum Metric {
    RATE(Unit.NUMBER),
    COMPLETED(Unit.PERCENT),
    FAILED(Unit.PERCENT),
    DROPPED(Unit.PERCENT),
    PERCENTILE(Unit.DURATION),
    AVG(Unit.DURATION),
    MAX(Unit.DURATION),
    PAUSE(Unit.DURATION),
    READY(Unit.DURATION),
    RATIO(Unit.NUMBER);

    private final Unit unit;

    Metric(Unit unit) {
      this.unit = unit;
    }

    private String label() {
      return this == PERCENTILE ? "p99" : name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A threshold and the measured value.
   *
   * @param value in the unit of the limit; NaN if nothing was measured, which meets no threshold
   */
  public record Verdict(Threshold threshold, double value) {
    public boolean isMet() {
      return switch (threshold.operator) {
        case "<" -> value < threshold.limit;
        case "<=" -> value <= threshold.limit;
        case ">" -> value > threshold.limit;
        case ">=" -> value >= threshold.limit;
        default -> value == threshold.limit;
      };
    }

    @Override
    public String toString() {
      DecimalFormat format =
          new DecimalFormat("#,##0.###", DecimalFormatSymbols.getInstance(Locale.ROOT));
      String measured =
          switch (threshold.metric.unit) {
            case NUMBER -> format.format(value);
            case PERCENT -> format.format(value) + " %";
            case DURATION ->
                Double.isInfinite(value) ? "a timeout" : format.format(value / 1e3) + " ms";
          };
      return "%s (measured %s)"
          .formatted(threshold.text, Double.isNaN(value) ? "nothing" : measured);
    }

    /** Returns a line of a summary for each verdict. */
    public static String lines(List<Verdict> verdicts) {
      return verdicts.stream()
          .map(each -> "threshold    %s: %s%n".formatted(each, each.isMet() ? "met" : "NOT MET"))
          .collect(Collectors.joining());
    }
  }

  /**
   * Parses an expression.
   *
   * @param metrics the metrics that the command measures
   * @throws IllegalArgumentException saying what is wrong with it
   */
  public static Threshold parse(String expression, Set<Metric> metrics) {
    String text = expression.replace(" ", "");
    String invalid = "invalid --threshold " + expression + ": ";
    Matcher parts = EXPRESSION.matcher(text);
    require(
        parts.matches(),
        invalid + "expected a metric, one of < <= > >= ==, and a limit, in quotes for the shell");
    Matcher digits = PERCENTILE.matcher(parts.group(1).equals("med") ? "p50" : parts.group(1));
    boolean isPercentile = digits.matches();
    String label = isPercentile ? Metric.PERCENTILE.label() : parts.group(1);
    Metric metric =
        metrics.stream()
            .filter(each -> each.label().equals(label))
            .findAny()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    invalid
                        + "this command measures "
                        + metrics.stream()
                            .sorted()
                            .map(Metric::label)
                            .collect(Collectors.joining(", "))));
    double percentile =
        isPercentile
            ? Double.parseDouble(Objects.requireNonNullElse(digits.group(1), digits.group(2)))
            : 0;
    require(
        !isPercentile || (percentile > 0 && percentile < 100),
        invalid + "the percentile must be above 0 and below 100");
    BigDecimal limit = new BigDecimal(parts.group(3));
    String unit = parts.group(4);
    switch (metric.unit) {
      case NUMBER -> require(unit.isEmpty(), invalid + "expected a number without a unit");
      case PERCENT ->
          require(
              (unit.equals("%") && limit.doubleValue() <= 100)
                  || (unit.isEmpty() && limit.signum() == 0),
              invalid + "expected a percentage from 0% to 100%");
      case DURATION -> {
        require(!unit.equals("%"), invalid + "expected a duration in us, ms or s");
        // As in k6, the default unit is the millisecond.
        limit = limit.movePointRight(unit.equals("us") ? 0 : unit.equals("s") ? 6 : 3);
      }
    }
    return new Threshold(text, metric, percentile, parts.group(2), limit.doubleValue());
  }

  /** Parses an expression about the payments of a load test. */
  public static Threshold parse(String expression) {
    return parse(expression, LoadTotals.METRICS);
  }

  /**
   * Parses a latency objective of {@code --slo}, such as {@code p99=50ms}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Threshold ofSlo(String text) {
    String invalid = "invalid --slo " + text + ": ";
    require(
        SLO.matcher(text).matches(),
        invalid + "expected a percentile and a duration, such as p99=50ms");
    String range = invalid + "the percentile must be above 0 and the duration at least 1us";
    require(Double.parseDouble(text.substring(1, text.indexOf('='))) > 0, range);
    Threshold objective = parse(text.replace("=", "<="));
    require(objective.limit >= 1, range);
    return objective;
  }

  /** Returns whether any of the thresholds limits the metric. */
  public static boolean anyLimits(List<Threshold> thresholds, Metric metric) {
    return thresholds.stream().anyMatch(each -> each.metric == metric);
  }

  /** Returns whether both limit the same measured value. */
  public boolean hasSameSubject(Threshold other) {
    return metric == other.metric && percentile == other.percentile;
  }

  /** Returns what one generator's threshold means for the merged result of several. */
  Threshold forGenerators(int count) {
    if (metric != Metric.RATE) {
      return this;
    }
    BigDecimal total = BigDecimal.valueOf(limit).multiply(BigDecimal.valueOf(count));
    return parse(metric.label() + operator + total.stripTrailingZeros().toPlainString());
  }
}
