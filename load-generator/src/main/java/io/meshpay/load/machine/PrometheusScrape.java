package io.meshpay.load.machine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The metrics of a process, parsed from the Prometheus text format.
 *
 * @param values each metric by name, summed over all labels
 * @param series each series by name and labels, exactly as exposed
 */
public record PrometheusScrape(Map<String, Double> values, Map<String, Double> series) {
  public PrometheusScrape {
    values = Map.copyOf(values);
    series = Map.copyOf(series);
  }

  /** Parses the text, ignoring unrecognized lines. */
  public static PrometheusScrape parse(String text) {
    Map<String, Double> values = new HashMap<>();
    Map<String, Double> series = new HashMap<>();
    text.lines()
        .filter(line -> !line.startsWith("#") && !line.isBlank())
        .forEach(line -> {
          int labels = line.indexOf('{');
          int space = line.indexOf(' ', Math.max(0, line.lastIndexOf('}')));
          if (space > 0) {
            String name = line.substring(0, labels < 0 ? space : labels);
            double value = number(line.substring(space + 1).strip());
            values.merge(name, value, Double::sum);
            series.put(line.substring(0, space), value);
          }
        });
    return new PrometheusScrape(values, series);
  }

  /** Returns the mean of several processes' metrics; a missing metric counts as 0. */
  public static PrometheusScrape mean(List<PrometheusScrape> texts) {
    return sumDividedBy(texts, texts.size());
  }

  /** Returns the sum of several processes' metrics. */
  public static PrometheusScrape sum(List<PrometheusScrape> texts) {
    return sumDividedBy(texts, 1);
  }

  private static PrometheusScrape sumDividedBy(List<PrometheusScrape> texts, int divisor) {
    Map<String, Double> values = new HashMap<>();
    Map<String, Double> series = new HashMap<>();
    for (PrometheusScrape text : texts) {
      text.values.forEach((name, value) -> values.merge(name, value / divisor, Double::sum));
      text.series.forEach((name, value) -> series.merge(name, value / divisor, Double::sum));
    }
    return new PrometheusScrape(values, series);
  }

  private static double number(String text) {
    int space = text.indexOf(' '); // a timestamp may follow
    try {
      return Double.parseDouble(space < 0 ? text : text.substring(0, space));
    } catch (NumberFormatException infinite) {
      return 0;
    }
  }

  public boolean has(String name) {
    return values.containsKey(name);
  }

  /** Returns the increase of a counter since an earlier scrape. */
  public double growth(String name, PrometheusScrape earlier) {
    return values.getOrDefault(name, 0.0) - earlier.values.getOrDefault(name, 0.0);
  }
}
