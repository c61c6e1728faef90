package io.meshpay.gateway.document;

import io.meshpay.protocol.text.SavedText;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The character encoding in which the user wants a file to be read. It is never guessed, because a
 * name can determine who is paid.
 *
 * @param charset null if they have not chosen
 * @param hasOption whether they can choose with {@code --encoding}, for messages
 */
public record EncodingChoice(@Nullable Charset charset, boolean hasOption) {
  /** For the console and {@code site.toml}, which have no such option. */
  public static final EncodingChoice NONE = new EncodingChoice(null, false);

  /** The description of every {@code --encoding} option. */
  public static final String HELP =
      "Character encoding of the file if it is not UTF-8, such as windows-1252.";

  public static EncodingChoice option(@Nullable Charset charset) {
    return new EncodingChoice(charset, true);
  }

  /**
   * Decodes a CSV file.
   *
   * @throws IllegalArgumentException if it has another encoding; the message says what to do
   */
  public String decode(byte[] file) {
    // A code page reads almost any bytes, so a script's option would garble a list that has been
    // saved as UTF-8 since. Its byte-order mark would also hide the first column's title.
    if (charset != null && !charset.name().contains("UTF") && isUnicodeBeyondAscii(file)) {
      throw new IllegalArgumentException(
          "it is Unicode text, which --encoding %s would garble; leave that option out"
              .formatted(charset));
    }
    return decode(file, "save it as \"CSV UTF-8\" or as an Excel workbook (.xlsx)");
  }

  String decode(byte[] file, String remedy) {
    try {
      return charset == null
          ? SavedText.decode(file)
          : SavedText.withoutMark(charset.newDecoder().decode(ByteBuffer.wrap(file)).toString());
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "it is not %s text; %s%s"
              .formatted(
                  Objects.requireNonNullElse(charset, StandardCharsets.UTF_8),
                  remedy,
                  hasOption
                      ? ", or name its encoding with --encoding, such as windows-1252 or x-MacRoman"
                      : ""),
          e);
    }
  }

  private static boolean isUnicodeBeyondAscii(byte[] file) {
    try {
      return SavedText.decode(file).length() < file.length;
    } catch (CharacterCodingException _) {
      return false;
    }
  }
}
