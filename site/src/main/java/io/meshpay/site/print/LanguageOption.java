package io.meshpay.site.print;

import io.meshpay.client.command.CommandFailure;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** The option {@code --language} of the commands that print cards. */
public final class LanguageOption {
  private static final int LANGUAGES_MAX = 2;

  @Option(
      names = "--language",
      split = ",",
      paramLabel = "TAG",
      description = "One or two languages for each card, such as ar,en (default: en,de).")
  private List<String> tags = List.of("en", "de");

  /** Returns the sheets of a site in the chosen languages. */
  public CardSheet sheet(String site) throws CommandFailure {
    if (tags.isEmpty() || tags.size() > LANGUAGES_MAX) {
      throw CommandFailure.usage("invalid --language: a card has room for one or two languages");
    }
    try {
      return new CardSheet(
          site,
          tags.stream()
              .map(tag -> tag.strip().toLowerCase(Locale.ROOT))
              .distinct()
              .map(Language::of)
              .toList(),
          /* logo= */ null);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("invalid --language: " + e.getMessage());
    }
  }
}
