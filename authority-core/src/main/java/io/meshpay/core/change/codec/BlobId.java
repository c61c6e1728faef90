package io.meshpay.core.change.codec;

import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Identifies a byte string by content. The length lets a receiver bound a download before it
 * starts.
 *
 * @param hash the SHA-256 of the bytes
 */
public record BlobId(Digest hash, int bytes) {
  public static BlobId of(byte[] blob) {
    return of(ByteBuffer.wrap(blob));
  }

  /** Identifies the remaining bytes of the buffer, without changing its position. */
  public static BlobId of(ByteBuffer blob) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update(blob.duplicate());
      return new BlobId(Digest.finish(sha256), blob.remaining());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must provide SHA-256", e);
    }
  }

  /** Returns the SHA-256 of the bytes. */
  public static Digest sha256(byte[] bytes) {
    return of(bytes).hash;
  }

  public static BlobId read(FieldReader in) {
    return new BlobId(in.digest(), in.i32());
  }

  public void write(FieldWriter out) {
    out.fixed(hash).i32(bytes);
  }
}
