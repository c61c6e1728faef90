package io.meshpay.load.monitor;

import io.meshpay.node.http.StatusClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Prints the home dashboard's verdicts in the terminal: one line for an action whenever its verdict
 * or cause changes. Both come from a recording rule in {@code grafana/rules/recording.yml}.
 */
final class VerdictPrinter {
  private static final String QUERY = "/api/v1/query?query=committee:meshpay_verdict:code";

  /** The rule's value is 100 times the index in this list, plus a number for the cause. */
  private static final List<String> VERDICTS = List.of("Yes", "At risk", "Unknown", "No");

  private static final int CODES_PER_VERDICT = 100;
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss");

  /** The values of the rule's label {@code action}. */
  private enum Action {
    PAY,
    TOP_UP,
    WITHDRAW;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final PrintWriter out;
  private final Clock clock;
  private final Map<Action, String> printed = new EnumMap<>(Action.class);

  VerdictPrinter(PrintWriter out, Clock clock) {
    this.out = out;
    this.clock = clock;
  }

  void poll(StatusClient prometheus) throws InterruptedException {
    try {
      print(prometheus.json(QUERY).at("/data/result"), "Prometheus has no verdict yet");
    } catch (IOException e) {
      print(MissingNode.getInstance(), "Prometheus does not answer");
    }
  }

  private void print(JsonNode series, String causeIfAbsent) {
    for (Action action : Action.values()) {
      String answer =
          series
              .valueStream()
              .filter(each -> each.at("/metric/action").asString("").equals(action.label()))
              .max(Comparator.comparingInt(VerdictPrinter::code))
              .map(VerdictPrinter::answer)
              .orElse("Unknown: " + causeIfAbsent);
      if (!answer.equals(printed.put(action, answer))) {
        out.printf(
            "%s  Can people %s? %s%n",
            TIME.format(LocalTime.now(clock)), action.label().replace('_', ' '), answer);
      }
    }
    out.flush();
  }

  private static int code(JsonNode series) {
    return series.at("/value/1").asInt(-1);
  }

  private static String answer(JsonNode series) {
    int index = Math.floorDiv(code(series), CODES_PER_VERDICT);
    String verdict = index >= 0 && index < VERDICTS.size() ? VERDICTS.get(index) : "Unknown";
    String cause = series.at("/metric/cause").asString("");
    return cause.isEmpty() ? verdict : verdict + ": " + cause;
  }
}
