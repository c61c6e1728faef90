package io.meshpay.load.compare;

import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Formats a comparison of load test runs as a text table. */
public final class ComparisonText {
  private static final int NAME_MIN = 12;
  private static final int NAME_MAX = 40;

  private ComparisonText() {}

  public static String write(RunComparison comparison) {
    Formatter text = new Formatter(Locale.ROOT);
    SequencedMap<String, String> names = names(comparison.variants());
    int width = NAME_MIN;
    for (String name : names.values()) {
      width = Math.max(width, name.length());
    }
    names.forEach((whole, name) -> {
      if (!name.equals(whole)) {
        text.format("%s: %s%n%n", name, whole);
      }
    });
    for (RunComparison.Row row : comparison.rows()) {
      text.format("%s, %s%n", row.measure().title(), row.measure().unit());
      text.format(
          "  %-" + width + "s %4s %11s %11s %11s %9s", "", "runs", "mean", "min", "max", "st.dev.");
      text.format(row.cells().size() > 1 ? "   difference, 95 %% interval%n" : "%n");
      for (RunComparison.Cell cell : row.cells()) {
        text.format("  %-" + width + "s", Objects.requireNonNull(names.get(cell.variant().name())));
        cell(text, row.measure(), cell, row.cells().getFirst().sample().mean());
      }
      text.format("%n");
    }
    comparison.warnings().forEach(warning -> text.format("Warning: %s%n", warning));
    notes(text, comparison);
    return text.toString();
  }

  /** Maps each variant's name to its table label. Variants are numbered if any name is too long. */
  private static SequencedMap<String, String> names(List<RunVariant> variants) {
    boolean areShort = variants.stream().allMatch(each -> each.name().length() <= NAME_MAX);
    SequencedMap<String, String> names = new LinkedHashMap<>();
    for (RunVariant variant : variants) {
      names.put(variant.name(), areShort ? variant.name() : "variant " + (names.size() + 1));
    }
    return names;
  }

  private static void cell(
      Formatter text, ComparedMetric measure, RunComparison.Cell cell, double first) {
    String number = " %,11." + measure.decimals() + "f";
    MetricSample sample = cell.sample();
    text.format(" %4d", sample.runs());
    text.format(number + number + number, sample.mean(), sample.min(), sample.max());
    if (sample.runs() > 1) {
      text.format(" %,9." + measure.decimals() + "f", sample.standardDeviation());
    } else {
      text.format(" %9s", "-");
    }
    difference(text, measure, cell.difference(), first);
    text.format("%n");
  }

  private static void difference(
      Formatter text, ComparedMetric measure, @Nullable MeanDifference difference, double first) {
    if (difference == null) {
      return;
    }
    double percent = first == 0 ? 0 : 100 / first;
    text.format("  %+6.1f %%", difference.absolute() * percent);
    if (difference.isKnown()) {
      text.format(
          " (%+.1f to %+.1f)  p %s",
          difference.low() * percent,
          difference.high() * percent,
          difference.pValue() < 0.001
              ? "< 0.001"
              : String.format(Locale.ROOT, "%.3f", difference.pValue()));
    }
    text.format("  %s", measure.verdict(difference));
  }

  private static void notes(Formatter text, RunComparison comparison) {
    if (comparison.variants().size() < 2) {
      text.format(
          "Only one variant: nothing to compare it with. Distinguish variants with"
              + " bench --label, or here with --variant NAME=FILE,FILE.%n");
      return;
    }
    boolean isKnown =
        comparison.variants().stream()
            .allMatch(variant -> variant.runs().size() >= MeanDifference.RUNS_MIN);
    if (!isKnown) {
      text.format(
          "Significance cannot be tested with fewer than %d runs per variant: repeat"
              + " the runs with the same --label, and compare all files.%n",
          MeanDifference.RUNS_MIN);
    } else {
      text.format(
          "Differences are relative to the first variant, in percent of its mean."
              + " Significant means p < %.2f in Welch's t test. Even if the variants are"
              + " equal, one comparison in twenty is significant by chance.%n",
          MeanDifference.SIGNIFICANCE);
    }
  }
}
