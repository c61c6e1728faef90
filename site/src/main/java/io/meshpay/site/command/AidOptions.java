package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.CharsetConverter;
import io.meshpay.command.export.ExportOptions;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.site.contract.AidRequest.Aid;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code site cards} for a list of recipients. */
final class AidOptions extends ExportOptions {
  @Option(
      names = "--list",
      required = true,
      paramLabel = "FILE",
      description = "A CSV or XLSX file with the columns id, name and amount.")
  Path list = Path.of("");

  @Option(names = "--sheet", paramLabel = "NAME", description = SheetChoice.HELP)
  @Nullable String sheet;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      converter = CharsetConverter.class,
      description = EncodingChoice.HELP)
  @Nullable Charset encoding;

  @Option(
      names = "--period",
      required = true,
      paramLabel = "MONTH",
      description = "What the list pays for: 2027-01, or 2027-01-winter for an extra payment.")
  private String period = "";

  @Option(names = "--pay", description = "Credit the list, and write the cards of new recipients.")
  boolean isPaying;

  @Option(
      names = "--reprint",
      description = "Write the cards of all of the list's recipients that the period has credited.")
  boolean isReprinting;

  @Option(names = "--confirm", paramLabel = "CODE", description = ListDifference.CONFIRM_HELP)
  @Nullable String confirmation;

  @Option(
      names = "--additional",
      description =
          "The period has several lists, and this one is for other people. A line that looks like a paid one still needs --confirm.")
  boolean isAdditional;

  @Option(
      names = "--new-period",
      description =
          "Confirm that the period is not a misspelling of one that has paid the same recipients.")
  boolean isNewPeriod;

  @Option(
      names = "--restored",
      description = "Confirm that you have repeated every list that a restore has lost.")
  boolean isRestored;

  @Option(
      names = "--renamed",
      description = "Confirm that the ids whose names have changed are still the same people.")
  boolean acceptsNewNames;

  String period() throws CommandFailure {
    String lowerCase = period.toLowerCase(Locale.ROOT);
    if (!Aid.PERIOD.matcher(lowerCase).matches()) {
      throw CommandFailure.usage(
          "invalid --period: expected a month such as 2027-01, or with a word, 2027-01-winter");
    }
    return lowerCase;
  }
}
