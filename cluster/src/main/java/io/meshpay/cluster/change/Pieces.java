package io.meshpay.cluster.change;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import java.io.IOException;
import java.util.function.Function;

/** Decodes and joins the responses of other machines. */
final class Pieces {
  /** Fetches the piece at an offset. */
  interface Source {
    byte[] read(int offset) throws IOException;
  }

  private Pieces() {}

  static byte[] download(int length, Source source) throws IOException {
    byte[] bytes = new byte[length];
    int offset = 0;
    while (offset < length) {
      byte[] piece = source.read(offset);
      if (piece.length == 0 || piece.length > length - offset) {
        throw new IOException("another machine's file does not have the announced length");
      }
      System.arraycopy(piece, 0, bytes, offset, piece.length);
      offset += piece.length;
    }
    return bytes;
  }

  static <T> T parse(byte[] bytes, Function<FieldReader, T> read) throws IOException {
    try {
      return FieldReader.parse(bytes, "message of another machine", read);
    } catch (InvalidChangeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
