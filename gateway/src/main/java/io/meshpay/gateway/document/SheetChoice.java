package io.meshpay.gateway.document;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The sheet of a workbook that the user wants to be read.
 *
 * @param name null if they have not chosen
 * @param setting the option or setting with which they choose, for messages
 */
public record SheetChoice(@Nullable String name, String setting) {
  public static final SheetChoice NONE = option(null);

  /** The description of every {@code --sheet} option. */
  public static final String HELP =
      "The sheet to read, if the list is a workbook with data on several.";

  public static SheetChoice option(@Nullable String name) {
    return new SheetChoice(name, "--sheet");
  }

  /** Refuses a choice for a file without sheets, which may hold another list than is meant. */
  public void requireNone() {
    if (name != null) {
      throw new IllegalArgumentException(
          "it is not a workbook, so it has no sheets; remove " + setting);
    }
  }

  /** Spaces around a sheet's name cannot be seen on its tab. */
  boolean matches(String sheet) {
    return name != null && name.strip().equals(sheet.strip());
  }

  IllegalArgumentException refusal(List<String> sheets) {
    return new IllegalArgumentException(
        "%s; choose %s with %s"
            .formatted(
                name == null
                    ? "several sheets have data"
                    : "\"" + name + "\" does not identify a visible sheet",
                sheets.stream().collect(Collectors.joining("\" or \"", "\"", "\"")),
                setting));
  }
}
