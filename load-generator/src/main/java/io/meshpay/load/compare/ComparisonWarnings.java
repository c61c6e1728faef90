package io.meshpay.load.compare;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the reasons why load test runs may not be comparable, such as invalid runs or different
 * machines and settings.
 */
final class ComparisonWarnings {
  /** The properties that should be equal in all runs: display name to JSON pointer. */
  private static final Map<String, String> MUST_MATCH = new LinkedHashMap<>();

  static {
    MUST_MATCH.put("schema", "/schema");
    MUST_MATCH.put("MeshPay version", "/version");
    MUST_MATCH.put("load model", "/model");
    MUST_MATCH.put("processor", "/machine/cpu");
    MUST_MATCH.put("number of cores", "/machine/cores");
    MUST_MATCH.put("memory", "/machine/memoryBytes");
    MUST_MATCH.put("kernel", "/machine/kernel");
    MUST_MATCH.put("Java", "/machine/java");
    MUST_MATCH.put("signature verifier", "/verifier");
  }

  private ComparisonWarnings() {}

  /**
   * Returns all warnings, as sentences.
   *
   * @throws IllegalArgumentException if a run occurs twice
   */
  static List<String> about(List<RunVariant> variants) {
    List<ComparedRun> runs = variants.stream().flatMap(variant -> variant.runs().stream()).toList();
    requireDifferent(runs);
    List<String> warnings = new ArrayList<>();
    for (ComparedRun run : runs) {
      if (!run.isValid()) {
        warnings.add(run.file() + " is not a valid run and is excluded.");
      }
    }
    MUST_MATCH.forEach((name, pointer) -> {
      Set<String> values = new TreeSet<>();
      runs.forEach(run -> values.add(run.text(pointer)));
      if (values.size() > 1) {
        warnings.add("The " + name + " differs between runs: " + String.join(" | ", values) + ".");
      }
    });
    addSettings(variants, runs, warnings);
    return warnings;
  }

  private static void addSettings(
      List<RunVariant> variants, List<ComparedRun> runs, List<String> warnings) {
    for (RunVariant variant : variants) {
      Set<String> within = RunVariant.differingSettings(variant.runs());
      if (!within.isEmpty()) {
        warnings.add(
            "The runs of '%s' are not repetitions: they differ in %s."
                .formatted(variant.name(), String.join(", ", within)));
      }
    }
    Set<String> differing = RunVariant.differingSettings(runs);
    if (!differing.isEmpty()) {
      warnings.add("Settings that differ between runs: " + String.join(", ", differing) + ".");
    }
  }

  /** Rejects duplicate runs, which would overstate the significance. */
  private static void requireDifferent(List<ComparedRun> runs) {
    for (int i = 0; i < runs.size(); i++) {
      for (int j = 0; j < i; j++) {
        if (runs.get(i).run().equals(runs.get(j).run())) {
          throw new IllegalArgumentException(
              runs.get(j).file() + " and " + runs.get(i).file() + " are the same run");
        }
      }
    }
  }
}
