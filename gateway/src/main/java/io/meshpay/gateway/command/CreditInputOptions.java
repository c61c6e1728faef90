package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.TokenOption;
import io.meshpay.command.CharsetConverter;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * Command-line options that specify the credits to book: a single account and amount, or a
 * spreadsheet or bank statement file.
 */
final class CreditInputOptions {
  private static final int BYTES_MAX = 64 << 20;

  @Option(names = "--to", paramLabel = "ADDRESS", description = "Address of the account to credit.")
  @Nullable String address;

  @Option(
      names = "--amount",
      paramLabel = "AMOUNT",
      description = "Amount to credit, such as 12.50.")
  @Nullable String amount;

  @Option(
      names = "--id",
      paramLabel = "TEXT",
      description =
          "Idempotency key, such as the number of a deposit slip: a repeated id is"
              + " credited only once. Without it, each call creates a new credit.")
  @Nullable String id;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Read the credits from a list in XLSX or CSV format, or from a"
              + " bank file (camt.052, camt.053 or camt.054; see above). A list needs a"
              + " header row near the top, with an amount column and an address or name"
              + " column (or both). An id column is optional. At most "
              + CreditList.LINES_MAX
              + " lines or payments, and "
              + (BYTES_MAX >> 20)
              + " MiB.")
  @Nullable Path file;

  @Option(names = "--sheet", paramLabel = "NAME", description = SheetChoice.HELP)
  @Nullable String sheet;

  @Option(
      names = "--batch",
      paramLabel = "TEXT",
      description =
          "Name of the list (default: the file name, and any --sheet). Each line of a batch is credited"
              + " once, however often you run the command. Without this option, a list that"
              + " resembles an earlier one is refused. To credit the same list again, use a"
              + " new batch name.")
  @Nullable String batch;

  @Option(names = "--confirm", paramLabel = "CODE", description = ListDifference.CONFIRM_HELP)
  @Nullable String confirmation;

  @Option(
      names = "--channel",
      paramLabel = "CHANNEL",
      converter = ChannelConverter.class,
      description =
          "How the money came in, for the reports: bank, terminal, voucher or other (the default).")
  Channel channel = Channel.OTHER;

  @Option(
      names = "--new-wallets",
      paramLabel = "DIR",
      description = "Directory in which to create wallets for recipients without an address.")
  @Nullable Path newWallets;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      converter = CharsetConverter.class,
      description = EncodingChoice.HELP)
  @Nullable Charset encoding;

  /**
   * Reads the credits. The id of each and the {@link #batch} form its permanent idempotency key.
   */
  CreditInput read(Committee committee, TokenOption token) throws CommandFailure, IOException {
    Path list = file;
    if (list == null) {
      if (sheet != null) {
        throw CommandFailure.usage("--sheet requires --file");
      }
      Token named = token.of(committee);
      return CreditInput.list(singleCredit(named), named);
    }
    if (address != null || amount != null || id != null) {
      throw CommandFailure.usage("--file cannot be combined with --to, --amount or --id");
    }
    return read(
        list,
        new CreditInput.Parser(
                SheetChoice.option(sheet), EncodingChoice.option(encoding), committee, token)
            ::read);
  }

  /** Parses the contents of a file. */
  @FunctionalInterface
  interface FileParser<T> {
    T read(byte[] file) throws CommandFailure, IOException;
  }

  /** Reads and parses a user-supplied file, and reports invalid contents as a usage error. */
  static <T> T read(Path list, FileParser<T> reader) throws CommandFailure, IOException {
    byte[] bytes = InputFile.read(list, BYTES_MAX + 1);
    if (bytes.length > BYTES_MAX) {
      throw CommandFailure.usage(list + " is larger than " + (BYTES_MAX >> 20) + " MiB");
    }
    try {
      return reader.read(bytes);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(list + ": " + FailureText.describe(e));
    }
  }

  /** Whether the batch name is explicit rather than derived from a file name. */
  boolean isBatchNamed() {
    return batch != null || file == null;
  }

  /** Returns the batch name, which prefixes the idempotency keys of the credits. */
  String batch() {
    Path list = file;
    if (batch != null) {
      return batch;
    }
    return list == null
        ? "desk"
        : list.getFileName() + (sheet == null ? "" : "[" + sheet.strip() + "]");
  }

  private CreditList singleCredit(Token token) throws CommandFailure, IOException {
    if (address == null || amount == null) {
      throw CommandFailure.usage("specify --to and --amount, or --file");
    }
    String named = id == null ? UUID.randomUUID().toString() : id;
    // As in all other commands, the point in an option is a decimal point.
    String unambiguous =
        token.decimals() == 3 && amount.matches("\\d+\\.\\d{3}") ? amount + "0" : amount;
    CreditList read =
        CreditList.read(
            "id\taddress\tamount\n\"%s\"\t\"%s\"\t\"%s\"\n"
                .formatted(quoted(named), quoted(address), quoted(unambiguous)),
            token);
    if (!read.problems().isEmpty()) {
      throw CommandFailure.usage(read.problems().getFirst().replaceFirst("^line \\d+: ", ""));
    }
    return read;
  }

  private static String quoted(String text) {
    return text.replace("\"", "\"\"");
  }

  static final class ChannelConverter implements ITypeConverter<Channel> {
    @Override
    public Channel convert(String text) {
      try {
        return Channel.ofCredit(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }
}
