package io.meshpay.core.change.codec;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads untrusted little-endian fields. It never allocates more than the input justifies. */
public final class FieldReader {
  private static final int TEXT_BYTES_MAX = 512;

  private final ByteBuffer buffer;

  private FieldReader(byte[] bytes) {
    buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Parses a document that occupies all of {@code bytes}.
   *
   * @param what the document's name, for the error message
   * @param read throws {@link IllegalArgumentException} for an invalid value
   */
  public static <T> T parse(byte[] bytes, String what, Function<FieldReader, T> read)
      throws InvalidChangeException {
    FieldReader in = new FieldReader(bytes);
    try {
      T document = read.apply(in);
      require(!in.buffer.hasRemaining(), "it has bytes after its end");
      return document;
    } catch (BufferUnderflowException e) {
      throw new InvalidChangeException("the " + what + " is truncated");
    } catch (IllegalArgumentException e) {
      throw new InvalidChangeException("the " + what + " is malformed: " + e.getMessage());
    }
  }

  /** Rejects the document unless the condition holds. */
  public static void require(boolean holds, String reason) {
    if (!holds) {
      throw new IllegalArgumentException(reason);
    }
  }

  public int u8() {
    return buffer.get() & 0xFF;
  }

  public boolean flag() {
    int value = u8();
    require(value <= 1, "a flag is neither 0 nor 1");
    return value == 1;
  }

  /** Reads a 32-bit number that must not be negative. */
  public int i32() {
    int value = buffer.getInt();
    require(value >= 0, "a number is negative");
    return value;
  }

  /** Reads a 64-bit number that must not be negative. */
  public long i64() {
    long value = buffer.getLong();
    require(value >= 0, "a number is negative");
    return value;
  }

  /** Reads a constant that is encoded as its position in {@code values}. */
  public <T> T oneOf(T[] values) {
    int index = u8();
    require(index < values.length, "a code is unknown");
    return values[index];
  }

  public Digest digest() {
    return Digest.of(raw(Digest.BYTES));
  }

  public PublicKey key() {
    return PublicKey.of(raw(PublicKey.BYTES));
  }

  public Signature signature() {
    return Signature.of(raw(Signature.BYTES));
  }

  public byte[] raw(int length) {
    if (length > buffer.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return bytes;
  }

  public byte[] bytes() {
    return raw(i32());
  }

  /** Reads a short text and makes it safe to print. */
  public String text() {
    byte[] bytes = bytes();
    require(bytes.length <= TEXT_BYTES_MAX, "a text is too long");
    return SavedText.printable(new String(bytes, StandardCharsets.UTF_8));
  }

  /** Reads a transfer, withdrawal or deposit order. Thaws never cross an epoch boundary. */
  public Order order() {
    int code = u8();
    for (OrderKind kind : List.of(OrderKind.TRANSFER, OrderKind.WITHDRAWAL, OrderKind.DEPOSIT)) {
      if (kind.value() == code) {
        return Order.read(kind, Buffers.of(raw(Order.bytes(kind))), 0);
      }
    }
    throw new IllegalArgumentException("an order has the unknown kind " + code);
  }

  /** Reads a length-prefixed protocol message. */
  public Message message() {
    byte[] bytes = bytes();
    try {
      return MessageCodec.decode(Buffers.of(bytes), 0, bytes.length);
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  public <T> @Nullable T optional(Function<FieldReader, T> read) {
    return flag() ? read.apply(this) : null;
  }

  public <T> List<T> list(int countMax, Function<FieldReader, T> read) {
    int count = i32();
    require(count <= countMax, "a list has more than " + countMax + " entries");
    List<T> values = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      values.add(read.apply(this));
    }
    return List.copyOf(values);
  }
}
