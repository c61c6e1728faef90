package io.meshpay.gateway.list;

import java.util.List;
import java.util.stream.Collectors;

/** No line of a file has the column titles of a list, so it may be another kind of file. */
public final class MissingHeaderException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /** Describes a line that has all titles but one. */
  MissingHeaderException(
      List<String> unknownTitles, List<ListColumn> alternatives, String example) {
    super(
        "the header row has no column for the %s; give %s one of the titles %s, as in \"%s\""
            .formatted(
                alternatives.stream()
                    .map(each -> ListColumn.fold(each.name()))
                    .collect(Collectors.joining(" or ")),
                unknownTitles.isEmpty() ? "a new column" : String.join(" or ", unknownTitles),
                alternatives.stream()
                    .flatMap(each -> each.titles().stream())
                    .collect(Collectors.joining(", ")),
                example));
  }

  MissingHeaderException(String where, String example) {
    super(
        "no line%s is a header row; start the list with column titles such as \"%s\""
            .formatted(where, example));
  }
}
