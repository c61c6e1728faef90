package io.meshpay.gateway.document;

import io.meshpay.protocol.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Finds the camt documents in a download from a bank, and names the formats that are not read. */
public final class StatementFiles {
  public static final String REMEDY = "download the statement from the bank as camt.053 (XML)";

  /** A statement's reference and its account, with which MT940 and MT942 begin. */
  private static final Pattern MT940 = Pattern.compile("(?s):20:.{1,100}:25P?:");

  /** Titles of columns that banks' tables have. They only improve the message of a refusal. */
  private static final Pattern BANK_TITLE =
      Pattern.compile(
          "(?i)buchungs(tag|datum|text)|wertstellung|valutadatum|auftragskonto|tegenrekening"
              + "|(booking|value|posting|transaction|completed) date|date (de valeur|comptable)"
              + "|fecha (de )?valor|data (valuta|contabile)");

  /** What the file managers of macOS and Windows add to a folder. */
  private static final Pattern METADATA =
      Pattern.compile("(?i)(^|[/\\\\])(__MACOSX/|\\._|(\\.DS_Store|Thumbs\\.db|desktop\\.ini)$)");

  private static final int HEAD_BYTES = 4_000;

  private StatementFiles() {}

  /**
   * Returns a document, or those in an archive of at most {@code bytesMax} unpacked bytes.
   *
   * @throws IllegalArgumentException if the file is anything else; the message says what
   */
  public static List<byte[]> of(byte[] file, int bytesMax) {
    return switch (FileKind.of(file)) {
      case XML -> List.of(file);
      case ARCHIVE -> in(ZipExtractor.unpack(file, bytesMax));
      case TEXT, PDF, OLD_EXCEL -> throw refusal(describe(file));
    };
  }

  /** Like {@link #of}, for an unpacked archive. */
  public static List<byte[]> in(Map<String, byte[]> files) {
    if (XlsxWorkbook.isOfficeFile(files)) {
      throw refusal("a spreadsheet or another office document");
    }
    List<byte[]> statements = new ArrayList<>();
    for (Map.Entry<String, byte[]> each : files.entrySet()) {
      if (each.getValue().length == 0 || METADATA.matcher(each.getKey()).find()) {
        continue;
      }
      // After a restore, the statements must be imported together.
      if (FileKind.of(each.getValue()) != FileKind.XML) {
        throw new IllegalArgumentException(
            "it is an archive with %s in it, %s; take that out of the archive, or %s"
                .formatted(describe(each.getValue()), SavedText.visible(each.getKey()), REMEDY));
      }
      statements.add(each.getValue());
    }
    return statements;
  }

  /** Names the real cause if text that has failed as a list seems to come from a bank. */
  public static void requireNoBankText(byte[] file) {
    if (MT940.matcher(head(file)).find() || BANK_TITLE.matcher(head(file)).find()) {
      throw refusal(describe(file) + " that seems to come from a bank");
    }
  }

  private static String describe(byte[] file) {
    return switch (FileKind.of(file)) {
      case PDF -> "a PDF";
      case OLD_EXCEL -> "an Excel file";
      case ARCHIVE -> "a workbook or an archive";
      case XML, TEXT -> MT940.matcher(head(file)).find() ? "an MT940 file" : "a CSV or text file";
    };
  }

  /** The patterns are ASCII, which all encodings share apart from the zero bytes of UTF-16. */
  private static String head(byte[] file) {
    return new String(file, 0, Math.min(HEAD_BYTES, file.length), StandardCharsets.ISO_8859_1)
        .replace("\0", "");
  }

  private static IllegalArgumentException refusal(String kind) {
    return new IllegalArgumentException("it is " + kind + "; " + REMEDY);
  }
}
