package io.meshpay.protocol.text;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Decodes and cleans up text that users have saved or pasted. A file is read as UTF-8 unless it
 * starts with the byte-order mark of another encoding (Unicode 17.0, section 23.8); the encoding is
 * never guessed. This is needed because Windows editors write byte-order marks and may save files
 * as UTF-16. The mark is removed from the text.
 */
public final class SavedText {
  /** The byte-order mark, U+FEFF, as a character. */
  public static final char MARK = '\uFEFF';

  private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x1f\\x7f-\\x9f]");

  /**
   * Characters without a glyph, which include those that reorder text: controls, formats, line
   * separators, and the rest of Default_Ignorable_Code_Point (Unicode 17.0,
   * DerivedCoreProperties.txt).
   */
  private static final Pattern INVISIBLE =
      Pattern.compile(
          "[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}\\x{34f}\\x{115f}\\x{1160}\\x{17b4}\\x{17b5}"
              + "\\x{180b}-\\x{180f}\\x{2065}\\x{3164}\\x{fe00}-\\x{fe0f}\\x{ffa0}"
              + "\\x{fff0}-\\x{fff8}\\x{e0000}-\\x{e0fff}]");

  private static final int UTF_16_BIG = 0xFEFF;
  private static final int UTF_16_LITTLE = 0xFFFE;

  private SavedText() {}

  /**
   * Decodes the contents of a file.
   *
   * @throws CharacterCodingException if the bytes are not valid in the indicated encoding
   */
  public static String decode(byte[] bytes) throws CharacterCodingException {
    int begin = bytes.length < 2 ? 0 : (bytes[0] & 0xFF) << Byte.SIZE | (bytes[1] & 0xFF);
    return withoutMark(charset(begin).newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
  }

  /**
   * Returns a reader that decodes a file as a stream. Invalid input causes a {@link
   * CharacterCodingException}.
   *
   * @param in closed when the reader is closed
   */
  public static BufferedReader reader(InputStream in) throws IOException {
    BufferedInputStream bytes = new BufferedInputStream(in);
    bytes.mark(2);
    int begin = bytes.read() << Byte.SIZE | bytes.read();
    bytes.reset();
    return withoutMark(new InputStreamReader(bytes, charset(begin).newDecoder()));
  }

  /** Java's UTF-16 decoder reads and removes the byte-order mark itself. */
  private static Charset charset(int begin) {
    return begin == UTF_16_BIG || begin == UTF_16_LITTLE
        ? StandardCharsets.UTF_16
        : StandardCharsets.UTF_8;
  }

  /** Removes a leading byte-order mark that another decoder has left in the text. */
  public static String withoutMark(String text) {
    return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
  }

  /** Returns a reader that skips a leading byte-order mark. */
  public static BufferedReader withoutMark(Reader text) throws IOException {
    BufferedReader unmarked = new BufferedReader(text);
    unmarked.mark(1);
    if (unmarked.read() != MARK) {
      unmarked.reset();
    }
    return unmarked;
  }

  /**
   * Removes the spaces, line breaks, soft hyphens and other invisible characters that email, chat
   * and web pages insert into a code such as an address.
   */
  public static String withoutGaps(String code) {
    StringBuilder visible = new StringBuilder(code.length());
    code.codePoints().filter(each -> !isGap(each)).forEach(visible::appendCodePoint);
    return visible.toString();
  }

  /** Escapes control characters, so that a message that quotes file contents is safe to display. */
  public static String printable(String message) {
    return CONTROL
        .matcher(message)
        .replaceAll(each -> "\\\\u%04x".formatted((int) each.group().charAt(0)));
  }

  /** Escapes every invisible character, for text from strangers on which a person acts. */
  public static String visible(String text) {
    return INVISIBLE
        .matcher(text)
        .replaceAll(each -> "\\\\u%04x".formatted(each.group().codePointAt(0)));
  }

  private static boolean isGap(int codePoint) {
    return Character.isWhitespace(codePoint)
        || Character.isSpaceChar(codePoint)
        || Character.getType(codePoint) == Character.FORMAT;
  }
}
