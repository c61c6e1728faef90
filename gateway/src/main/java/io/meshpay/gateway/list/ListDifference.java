package io.meshpay.gateway.list;

import io.meshpay.client.command.Output;
import io.meshpay.protocol.committee.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * How a credit or aid list differs from what has been paid. A spreadsheet can turn an id or a name
 * into almost anything, so only a person can tell whether a new line is a missing one.
 *
 * @param scope the batch or the period
 * @param isDoubtful whether a new line may be one that has been paid
 */
public record ListDifference(String scope, List<Item> items, boolean isDoubtful) {
  /** The description of every list's {@code --confirm} option. */
  public static final String CONFIRM_HELP =
      "Confirm that a list's new lines are not its missing ones. The code is printed with that difference, and confirms no other.";

  private static final int CODE_DIGITS = 10;

  /** The most lines of one kind that are printed when there is nothing to confirm. */
  private static final int SUMMARY_LINES_MAX = 10;

  public enum Kind {
    NEW,
    PAID,
    CHANGED,
    MISSING;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A line of the list, or a credit that it lacks. */
  public record Item(Kind kind, String recipient, long units) {}

  /**
   * Returns the code that confirms this difference and no other. Sorting the list does not change
   * it.
   */
  public String code() {
    List<String> contents =
        items.stream()
            .map(each -> each.kind() + " " + each.units() + " " + each.recipient())
            .sorted()
            .toList();
    return of(Kind.NEW).size()
        + "-new-"
        + of(Kind.MISSING).size()
        + "-missing-"
        + ShortHash.of(scope + contents, CODE_DIGITS);
  }

  /** Returns what the operator must decide, or null if the list may be paid. */
  public @Nullable String question(@Nullable String confirmation) {
    if (!isDoubtful || code().equals(confirmation)) {
      return null;
    }
    return (confirmation == null ? "" : "The code of --confirm is that of another difference. ")
        + "A new line may be someone who was paid under another id or name; spreadsheets change both. If so, write that line as before, and format its column as text. If all new lines really are new, add --confirm "
        + code();
  }

  /** Prints the difference, unless the list is new throughout, and adds it to a JSON result. */
  public void print(Output output, Token token, ObjectNode result) {
    result.set("difference", json(token));
    if (!output.isJson() && of(Kind.NEW).size() < items.size()) {
      output.printableResult(result, lines(token));
    }
  }

  private List<String> lines(Token token) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Compared with earlier credits: %d new, %d already paid, %d changed, %d missing."
            .formatted(
                of(Kind.NEW).size(),
                of(Kind.PAID).size(),
                of(Kind.CHANGED).size(),
                of(Kind.MISSING).size()));
    for (Kind kind : List.of(Kind.NEW, Kind.CHANGED, Kind.MISSING)) {
      List<Item> all = of(kind);
      int shown = isDoubtful ? all.size() : Math.min(all.size(), SUMMARY_LINES_MAX);
      for (Item each : all.subList(0, shown)) {
        lines.add(
            "  %s: %s, %s".formatted(kind.word(), each.recipient(), token.format(each.units())));
      }
      if (shown < all.size()) {
        lines.add("  %s: %d more, which --json lists".formatted(kind.word(), all.size() - shown));
      }
    }
    return lines;
  }

  private ObjectNode json(Token token) {
    ObjectNode json = Output.object().put("alreadyPaid", of(Kind.PAID).size());
    for (Kind kind : List.of(Kind.NEW, Kind.CHANGED, Kind.MISSING)) {
      ArrayNode array = json.putArray(kind.word());
      for (Item each : of(kind)) {
        array
            .addObject()
            .put("recipient", each.recipient())
            .put("amount", token.format(each.units()));
      }
    }
    return isDoubtful ? json.put("confirm", code()) : json;
  }

  private List<Item> of(Kind kind) {
    return items.stream().filter(each -> each.kind() == kind).toList();
  }
}
