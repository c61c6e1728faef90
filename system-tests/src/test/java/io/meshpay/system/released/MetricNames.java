package io.meshpay.system.released;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Extracts the names, types and labels of a Prometheus page as compatibility {@link Facts}. */
public final class MetricNames {
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (meshpay_\\S+) (\\S+)$");
  private static final Pattern SERIES = Pattern.compile("(?m)^(meshpay_\\w+)\\{([^}]*)}");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

  /** The suffixes of the series of a histogram or summary. */
  private static final String PART = "_(bucket|count|sum|max)$";

  private MetricNames() {}

  /** Adds the metrics of a page to the facts. */
  public static void add(String text, Facts metrics) {
    Matcher type = TYPE.matcher(text);
    while (type.find()) {
      metrics.add(type.group(1), type.group(2));
    }
    Matcher series = SERIES.matcher(text);
    while (series.find()) {
      Matcher label = LABEL.matcher(series.group(2));
      while (label.find()) {
        metrics.add(series.group(1).replaceFirst(PART, ""), "label " + label.group(1));
      }
    }
  }
}
