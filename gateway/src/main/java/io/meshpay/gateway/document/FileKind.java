package io.meshpay.gateway.document;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The type of an input file, detected from its first bytes. The file name is ignored, because users
 * and mail programs change it.
 */
public enum FileKind {
  /** A ZIP archive: an XLSX workbook, or the bank statements of several days. */
  ARCHIVE("PK"),
  /** The Excel format up to 2003, which Excel also uses for password-protected files. */
  OLD_EXCEL("\u00d0\u00cf\u0011\u00e0"),
  PDF("%PDF"),
  XML("<"),
  TEXT("");

  private static final int HEAD_BYTES = 1_000;

  private final String magic;

  FileKind(String magic) {
    this.magic = magic;
  }

  /**
   * Detects the type of a file from its contents.
   *
   * @throws IllegalArgumentException if it is empty
   */
  public static FileKind of(byte[] file) {
    if (file.length == 0) {
      throw new IllegalArgumentException("the file is empty; save or download it again");
    }
    String head =
        new String(file, 0, Math.min(HEAD_BYTES, file.length), StandardCharsets.ISO_8859_1);
    // Depending on the encoding, XML may start with a byte order mark, white space or the zero
    // bytes of UTF-16.
    String plain =
        head.replaceFirst("^(\u00ef\u00bb\u00bf|\u00ff\u00fe|\u00fe\u00ff)?[\\s\0]*", "");
    return Arrays.stream(values())
        .filter(each -> (each == XML ? plain : head).startsWith(each.magic))
        .findFirst()
        .orElse(TEXT);
  }
}
