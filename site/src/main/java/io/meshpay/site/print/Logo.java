package io.meshpay.site.print;

import io.meshpay.protocol.file.InputFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Pattern;

/** An event's logo. Pages embed it as an image, in which an SVG file can run and load nothing. */
public final class Logo {
  /** Shows the logo on a page that has its {@link #definition}, scaled to fit the element. */
  static final String ELEMENT = "<i class=\"logo\"></i>";

  private static final int BYTES_MAX = 2 << 20;

  /** The root element may have a prefix, and comments may follow it. */
  private static final Pattern SVG_END =
      Pattern.compile("(?s)</(?:[\\w.-]+:)?svg\\s*>\\s*(?:<!--.*-->\\s*)?\\z");

  private final byte[] content;
  private final String mediaType;

  private Logo(byte[] content) {
    this.content = content;
    mediaType = mediaTypeOf(new String(content, StandardCharsets.ISO_8859_1));
  }

  /**
   * Reads a PNG, JPEG or SVG file, whatever its name.
   *
   * @throws IllegalArgumentException if it is something else, or too large
   */
  public static Logo read(Path file) throws IOException {
    byte[] content = InputFile.read(file, BYTES_MAX + 1);
    if (content.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "the logo is larger than 2 MiB; save it about 1,000 pixels wide");
    }
    return new Logo(content);
  }

  /** The first two signatures are those of the WHATWG MIME Sniffing Standard. */
  private static String mediaTypeOf(String bytes) {
    if (bytes.startsWith("\u0089PNG\r\n")) {
      return requireEnd(bytes.contains("IEND\u00aeB`\u0082"), "image/png");
    }
    if (bytes.startsWith("\u00ff\u00d8\u00ff")) {
      // The last scan must end. An embedded thumbnail has its own scan and end.
      return requireEnd(
          bytes.lastIndexOf("\u00ff\u00d9") > bytes.lastIndexOf("\u00ff\u00da"), "image/jpeg");
    }
    // A browser draws no SVG file that lacks its namespace.
    String text = bytes.replace("\0", ""); // For UTF-16.
    if (SVG_END.matcher(text).find() && text.contains("http://www.w3.org/2000/svg")) {
      return "image/svg+xml";
    }
    throw new IllegalArgumentException("save the logo as a PNG, JPEG or SVG file");
  }

  private static String requireEnd(boolean hasEnd, String mediaType) {
    if (!hasEnd) {
      throw new IllegalArgumentException("the logo's file is cut short; copy or save it again");
    }
    return mediaType;
  }

  public byte[] content() {
    return content.clone();
  }

  /**
   * Returns the image as a style, so that a thousand cards share one copy. Browsers print a
   * background only with {@code print-color-adjust} (CSS Color Adjustment, level 1).
   */
  String definition() {
    return """
    <style>
    .logo { display: block; background: url(data:%s;base64,%s) center / contain no-repeat;
      -webkit-print-color-adjust: exact; print-color-adjust: exact }
    </style>
    """
        .formatted(mediaType, Base64.getEncoder().encodeToString(content));
  }
}
