package io.meshpay.core.change.codec;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.FixedBytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Appends little-endian fields to a growing array. {@link FieldReader} is the inverse. */
public final class FieldWriter {
  private static final int REMARK_CHARACTERS_MAX = 170;

  private ByteBuffer buffer = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);

  public FieldWriter u8(int value) {
    reserve(Byte.BYTES).put((byte) value);
    return this;
  }

  public FieldWriter flag(boolean value) {
    return u8(value ? 1 : 0);
  }

  public FieldWriter i32(int value) {
    reserve(Integer.BYTES).putInt(value);
    return this;
  }

  public FieldWriter i64(long value) {
    reserve(Long.BYTES).putLong(value);
    return this;
  }

  public FieldWriter fixed(FixedBytes value) {
    return raw(value.toBytes());
  }

  /** Appends bytes without a length. */
  public FieldWriter raw(byte[] bytes) {
    reserve(bytes.length).put(bytes);
    return this;
  }

  /** Appends a 32-bit length and the bytes. */
  public FieldWriter bytes(byte[] bytes) {
    return i32(bytes.length).raw(bytes);
  }

  public FieldWriter text(String text) {
    return bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Appends free text, shortened so that it always fits into a payload. */
  public FieldWriter remark(String text) {
    return text(text.substring(0, Math.min(text.length(), REMARK_CHARACTERS_MAX)));
  }

  /** Appends the order's kind and its encoding. */
  public FieldWriter order(Order order) {
    return u8(order.kind().value()).raw(order.toBytes());
  }

  /** Appends a flag that says whether the value is present, and then the value. */
  public <T> FieldWriter optional(@Nullable T value, BiConsumer<T, FieldWriter> write) {
    flag(value != null);
    if (value != null) {
      write.accept(value, this);
    }
    return this;
  }

  /** Appends a 32-bit count and the elements. */
  public <T> FieldWriter list(Collection<T> values, BiConsumer<T, FieldWriter> write) {
    i32(values.size());
    values.forEach(value -> write.accept(value, this));
    return this;
  }

  public byte[] toBytes() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      int capacity = Math.max(buffer.capacity() * 2, Math.addExact(buffer.position(), bytes));
      buffer = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(buffer.flip());
    }
    return buffer;
  }
}
