package io.meshpay.protocol.value;

import io.meshpay.protocol.buffer.Buffers;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** An immutable list of digests, stored contiguously as on the wire. */
public final class DigestList extends AbstractList<Digest> implements RandomAccess {
  private final byte[] bytes;

  private DigestList(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the list itself if it is already a {@code DigestList}, otherwise a copy. */
  public static DigestList copyOf(List<Digest> digests) {
    if (digests instanceof DigestList already) {
      return already;
    }
    byte[] bytes = new byte[digests.size() * Digest.BYTES];
    MutableDirectBuffer buffer = Buffers.of(bytes);
    for (int i = 0; i < digests.size(); i++) {
      digests.get(i).copyTo(buffer, i * Digest.BYTES);
    }
    return new DigestList(bytes);
  }

  /**
   * Reads consecutive digests at {@code offset}.
   *
   * @param length the total length in bytes, a multiple of {@link Digest#BYTES}
   */
  public static DigestList read(DirectBuffer buffer, int offset, int length) {
    if (length % Digest.BYTES != 0) {
      throw new IllegalArgumentException(length + " bytes is not a multiple of the digest length");
    }
    return new DigestList(FixedBytes.copy(buffer, offset, length));
  }

  @Override
  public Digest get(int index) {
    Objects.checkIndex(index, size());
    return Digest.read(Buffers.of(bytes), index * Digest.BYTES);
  }

  @Override
  public int size() {
    return bytes.length / Digest.BYTES;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DigestList that
        ? Arrays.equals(bytes, that.bytes)
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }

  /** Returns the total length in bytes. */
  public int length() {
    return bytes.length;
  }

  /** Writes {@link #length()} bytes at {@code offset}. */
  public void copyTo(MutableDirectBuffer buffer, int offset) {
    buffer.putBytes(offset, bytes);
  }
}
