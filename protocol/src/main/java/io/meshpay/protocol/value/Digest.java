package io.meshpay.protocol.value;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.agrona.DirectBuffer;

/** A SHA-256 digest. */
public final class Digest extends FixedBytes {
  /** Length in bytes. */
  public static final int BYTES = 32;

  private Digest(byte[] bytes) {
    super(bytes, BYTES);
  }

  /** Creates a digest from a copy of exactly {@link #BYTES} bytes. */
  public static Digest of(byte[] bytes) {
    return new Digest(bytes.clone());
  }

  /** Completes a SHA-256 computation and returns the result. This resets {@code sha256}. */
  public static Digest finish(MessageDigest sha256) {
    return new Digest(sha256.digest());
  }

  /** Starts a SHA-256 computation. */
  public static MessageDigest newSha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must provide SHA-256", e);
    }
  }

  /** Returns the SHA-256 of the buffer's remaining bytes, without changing its position. */
  public static Digest sha256(ByteBuffer bytes) {
    MessageDigest sha256 = newSha256();
    sha256.update(bytes.duplicate());
    return finish(sha256);
  }

  /** Reads {@link #BYTES} bytes at {@code offset}. */
  public static Digest read(DirectBuffer buffer, int offset) {
    return new Digest(copy(buffer, offset, BYTES));
  }

  /** Parses hexadecimal digits in upper or lower case; the inverse of {@link #toHex()}. */
  public static Digest fromHex(String hex) {
    return new Digest(HexFormat.of().parseHex(hex));
  }
}
