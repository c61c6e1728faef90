package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.CharsetConverter;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.FileKind;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.document.XlsxWorkbook;
import io.meshpay.gateway.document.ZipExtractor;
import io.meshpay.gateway.list.PayeeList;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The {@code --payees} option of the end-of-day report: a spreadsheet with the names and addresses
 * of merchants.
 */
final class PayeesOption {
  @Option(
      names = "--payees",
      paramLabel = "FILE",
      description =
          "List of payees, such as stalls, in XLSX or CSV format, with"
              + " the columns name and address. The authorities are queried for what each"
              + " payee received that day, according to the payers' clocks.")
  @Nullable Path file;

  @Option(names = "--sheet", paramLabel = "NAME", description = SheetChoice.HELP)
  @Nullable String sheet;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      converter = CharsetConverter.class,
      description =
          "Character encoding of the payee list if it is not UTF-8, such as windows-1252.")
  @Nullable Charset encoding;

  /** Reads the list; returns an empty list if no file was specified. */
  PayeeList read() throws CommandFailure, IOException {
    Path list = file;
    if (list == null && sheet != null) {
      throw CommandFailure.usage("--sheet requires --payees");
    }
    return list == null
        ? new PayeeList(List.of(), List.of())
        : CreditInputOptions.read(list, this::read);
  }

  private PayeeList read(byte[] bytes) throws IOException {
    FileKind kind = FileKind.of(bytes);
    if (kind == FileKind.TEXT) {
      SheetChoice.option(sheet).requireNone();
      return PayeeList.read(EncodingChoice.option(encoding).decode(bytes));
    }
    if (kind == FileKind.ARCHIVE) {
      Map<String, byte[]> parts = ZipExtractor.unpack(bytes);
      if (XlsxWorkbook.isWorkbook(parts)) {
        return PayeeList.read(new XlsxWorkbook(parts, SheetChoice.option(sheet)));
      }
    }
    throw new IllegalArgumentException(
        "it is not a supported list format; save it as an Excel workbook (.xlsx)"
            + " without a password, or as CSV");
  }
}
