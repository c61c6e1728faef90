package io.meshpay.core.change.codec;

import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;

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
    return new BlobId(Digest.sha256(blob), blob.remaining());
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
