package io.meshpay.site.setup.plan;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.protocol.text.SavedText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the mistakes in an organiser's files, so that one run reports all of them. */
public final class Mistakes {
  private static final int SHOWN_MAX = 50;
  private static final int TEXT_CHARS_MAX = 600;

  /**
   * A place in a file.
   *
   * @param line counted from 1; 0 for the file as a whole
   */
  public record Place(String file, long line) {
    @Override
    public String toString() {
      return line == 0 ? file : file + ", line " + line;
    }
  }

  private record Mistake(Place place, String text) {}

  private final List<Mistake> found = new ArrayList<>();
  private final Set<Place> unparsed = new HashSet<>();

  /**
   * Adds the only mistake of a line that cannot be parsed. Any other there would follow from it.
   */
  void addSyntaxError(Place place, String text) {
    add(place, text);
    unparsed.add(place);
  }

  /** Adds a mistake, whose text includes the remedy. */
  public void add(Place place, String text) {
    if (unparsed.contains(place)) {
      return;
    }
    String shown =
        text.length() > TEXT_CHARS_MAX ? text.substring(0, TEXT_CHARS_MAX) + "..." : text;
    found.add(new Mistake(place, shown));
  }

  /** Fails with the mistakes in the order of their lines, if there are any. */
  public void requireNone() throws CommandFailure {
    if (!found.isEmpty()) {
      throw failure();
    }
  }

  CommandFailure failure() {
    String lines =
        found.stream()
            .sorted(
                Comparator.comparing((Mistake each) -> each.place().file())
                    .thenComparingLong(each -> each.place().line()))
            .limit(SHOWN_MAX)
            .map(each -> "\n  " + SavedText.visible(each.place() + ": " + each.text()))
            .collect(Collectors.joining());
    return CommandFailure.input(
        "BAD_FILE",
        "nothing was built; correct %s, and try again:%s%s"
            .formatted(
                found.size() == 1 ? "this mistake" : "these " + found.size() + " mistakes",
                lines,
                found.size() > SHOWN_MAX ? "\n  and " + (found.size() - SHOWN_MAX) + " more" : ""));
  }
}
