package io.meshpay.load.bench;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.OptionSpec;

/** Groups the many options of {@code bench} under topic headings in its help text. */
final class BenchHelpSections {
  private static final String OTHER_HEADING = "Other options:";

  private static final List<Section> SECTIONS =
      List.of(
          new Section(
              "Target:", "target", "accounts", "authorities", "committee", "wallets", "remote"),
          new Section(
              "Load and duration:",
              "in-flight",
              "rate",
              "burst",
              "slo",
              "step-seconds",
              "waiting-max",
              "payment-timeout",
              "duration",
              "warmup"),
          new Section("Thresholds:", "threshold", "no-thresholds"),
          new Section("Several generators:", "generator", "rendezvous", "rendezvous-timeout"),
          new Section(
              "Payers, payees and amounts:",
              "zipf",
              "hot",
              "weights",
              "skewed-payers",
              "chains",
              "amount",
              "token",
              "seed",
              "corpus"),
          new Section(
              "Connections:",
              "connections",
              "no-batches",
              "clients",
              "web",
              "threads",
              "udp",
              "save-airtime",
              "interface"),
          new Section("Hostile traffic:", "hostile", "slow-readers", "churn"),
          new Section(
              "Verification and output:",
              "verify-one-in",
              "json",
              "html",
              "label",
              "hlog",
              "hgrm",
              "jfr",
              "metrics-port",
              "metrics-host"),
          new Section(
              "Authorities started for the run:",
              "shards",
              "replicas",
              "machines",
              "journal-sync",
              "quotas",
              "leaves",
              "verifier",
              "no-timings",
              "accounts-in-memory",
              "authority-jvm",
              "data"));

  /**
   * A heading and its options.
   *
   * @param names the option names without leading hyphens, in display order
   */
  private record Section(String heading, List<String> names) {
    Section(String heading, String... names) {
      this(heading, List.of(names));
    }
  }

  private BenchHelpSections() {}

  /** Renders all options. Those in no section are listed last. */
  static String render(Help help) {
    Map<String, OptionSpec> left = new HashMap<>();
    help.commandSpec().options().forEach(option -> left.put(option.longestName(), option));
    StringBuilder text = new StringBuilder();
    for (Section section : SECTIONS) {
      List<OptionSpec> options = new ArrayList<>();
      for (String name : section.names()) {
        OptionSpec option = left.remove("--" + name);
        if (option == null) {
          throw new IllegalStateException("bench has no option --" + name);
        }
        options.add(option);
      }
      append(text, help, section.heading(), options.stream());
    }
    append(
        text,
        help,
        OTHER_HEADING,
        help.commandSpec().options().stream().filter(o -> left.containsKey(o.longestName())));
    return text.toString();
  }

  private static void append(
      StringBuilder text, Help help, String heading, Stream<OptionSpec> options) {
    text.append(System.lineSeparator())
        .append(heading)
        .append(System.lineSeparator())
        .append(
            help.optionListExcludingGroups(
                options.toList(), help.createDefaultLayout(), null, help.parameterLabelRenderer()));
  }
}
