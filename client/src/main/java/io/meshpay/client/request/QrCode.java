package io.meshpay.client.request;

import com.google.zxing.WriterException;
import com.google.zxing.qrcode.decoder.ErrorCorrectionLevel;
import com.google.zxing.qrcode.encoder.ByteMatrix;
import com.google.zxing.qrcode.encoder.Encoder;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.DeflaterOutputStream;

/** Renders a text as a QR code: for a terminal, as SVG or as PNG. */
public final class QrCode {
  /** The width of the quiet zone: ISO/IEC 18004, 9.1. */
  private static final int QUIET_MODULES = 4;

  private static final int PIXELS_PER_MODULE = 8;

  /** Black on white, whatever the terminal's colours are. */
  private static final String ANSI_BLACK_ON_WHITE = "\u001b[30;107m";

  private static final String ANSI_RESET = "\u001b[0m";

  private static final byte[] PNG_SIGNATURE = {(byte) 0x89, 'P', 'N', 'G', '\r', '\n', 0x1a, '\n'};

  private final ByteMatrix modules;

  private QrCode(ByteMatrix modules) {
    this.modules = modules;
  }

  /**
   * Encodes a text.
   *
   * @throws IllegalArgumentException if the text is too long for a QR code
   */
  public static QrCode of(String text) {
    try {
      return new QrCode(Encoder.encode(text, ErrorCorrectionLevel.M).getMatrix());
    } catch (WriterException e) {
      throw new IllegalArgumentException("too long for a QR code: " + text, e);
    }
  }

  /** Returns the width and height in modules, including the quiet zone. */
  private int size() {
    return modules.getWidth() + 2 * QUIET_MODULES;
  }

  private boolean isDark(int x, int y) {
    int column = x - QUIET_MODULES;
    int row = y - QUIET_MODULES;
    boolean isInside =
        column >= 0 && row >= 0 && column < modules.getWidth() && row < modules.getHeight();
    return isInside && modules.get(column, row) == 1;
  }

  /** Returns lines for a terminal, each with two rows of modules. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (int y = 0; y < size(); y += 2) {
      StringBuilder line = new StringBuilder(ANSI_BLACK_ON_WHITE);
      for (int x = 0; x < size(); x++) {
        boolean isUpper = isDark(x, y);
        boolean isLower = isDark(x, y + 1);
        line.append(isUpper ? (isLower ? '█' : '▀') : (isLower ? '▄' : ' '));
      }
      lines.add(line.append(ANSI_RESET).toString());
    }
    return lines;
  }

  /** Returns an SVG element with a square for each dark module. */
  public String svg() {
    StringBuilder path = new StringBuilder();
    for (int y = 0; y < size(); y++) {
      for (int x = 0; x < size(); x++) {
        if (isDark(x, y)) {
          path.append('M').append(x).append(' ').append(y).append("h1v1h-1z");
        }
      }
    }
    return "<svg viewBox=\"0 0 %d %d\"><path d=\"%s\"/></svg>".formatted(size(), size(), path);
  }

  /** Writes the code as a 1-bit PNG (ISO/IEC 15948). */
  public void writePng(OutputStream to) throws IOException {
    int pixels = size() * PIXELS_PER_MODULE;
    to.write(PNG_SIGNATURE);
    // 1-bit greyscale, no interlacing.
    ByteBuffer header = ByteBuffer.allocate(13).putInt(pixels).putInt(pixels).put((byte) 1);
    writeChunk(to, "IHDR", header.array());
    writeChunk(to, "IDAT", image(pixels));
    writeChunk(to, "IEND", new byte[0]);
  }

  private byte[] image(int pixels) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream rows = new BufferedOutputStream(new DeflaterOutputStream(compressed))) {
      for (int y = 0; y < pixels; y++) {
        rows.write(0); // Filter type 0: none.
        for (int x = 0; x < pixels; x += Byte.SIZE) { // A module is as wide as a byte.
          rows.write(isDark(x / PIXELS_PER_MODULE, y / PIXELS_PER_MODULE) ? 0 : 0xFF);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }

  private static void writeChunk(OutputStream to, String type, byte[] data) throws IOException {
    byte[] name = type.getBytes(StandardCharsets.US_ASCII);
    CRC32 checksum = new CRC32();
    checksum.update(name);
    checksum.update(data);
    to.write(ByteBuffer.allocate(Integer.BYTES).putInt(data.length).array());
    to.write(name);
    to.write(data);
    to.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
  }
}
