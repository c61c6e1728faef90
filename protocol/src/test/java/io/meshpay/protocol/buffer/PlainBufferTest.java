package io.meshpay.protocol.buffer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.example.ExampleMessages;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks that the {@code Unsafe}-free buffer behaves like Agrona's. */
final class PlainBufferTest {
  private static final int BYTES = 40;
  private static final int MARGIN = 3;
  private static final long VALUE = 0x8899_AABB_CCDD_EEFFL;

  private static byte[] pattern(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (7 * i + 1);
    }
    return bytes;
  }

  /** Returns the operations to run at an index; each yields a result to compare. */
  private static Map<String, BiFunction<MutableDirectBuffer, Integer, Object>> operations() {
    Map<String, BiFunction<MutableDirectBuffer, Integer, Object>> all = new LinkedHashMap<>();
    all.put("getByte", MutableDirectBuffer::getByte);
    all.put("getShort", MutableDirectBuffer::getShort);
    all.put("getInt", MutableDirectBuffer::getInt);
    all.put("getLong", MutableDirectBuffer::getLong);
    all.put("getBytes", (buffer, at) -> read(new byte[5], into -> buffer.getBytes(at, into)));
    all.put(
        "getBytes of an array",
        (buffer, at) -> read(new byte[9], into -> buffer.getBytes(at, into, 2, 6)));
    all.put(
        "getBytes of java.nio",
        (buffer, at) ->
            read(new byte[9], into -> buffer.getBytes(at, ByteBuffer.wrap(into), 2, 6)));
    all.put(
        "getBytes from its position",
        (buffer, at) ->
            read(
                new byte[9],
                into -> {
                  ByteBuffer target = ByteBuffer.wrap(into).position(1);
                  buffer.getBytes(at, target, 6);
                  assertEquals(7, target.position());
                }));
    all.put("putByte", (buffer, at) -> write(() -> buffer.putByte(at, (byte) VALUE)));
    all.put("putShort", (buffer, at) -> write(() -> buffer.putShort(at, (short) VALUE)));
    all.put("putInt", (buffer, at) -> write(() -> buffer.putInt(at, (int) VALUE)));
    all.put("putLong", (buffer, at) -> write(() -> buffer.putLong(at, VALUE)));
    for (ByteOrder order : List.of(ByteOrder.LITTLE_ENDIAN, ByteOrder.BIG_ENDIAN)) {
      all.put("getShort " + order, (buffer, at) -> buffer.getShort(at, order));
      all.put("getInt " + order, (buffer, at) -> buffer.getInt(at, order));
      all.put("getLong " + order, (buffer, at) -> buffer.getLong(at, order));
      all.put(
          "putShort " + order, (buffer, at) -> write(() -> buffer.putShort(at, (short) 1, order)));
      all.put("putInt " + order, (buffer, at) -> write(() -> buffer.putInt(at, 2, order)));
      all.put("putLong " + order, (buffer, at) -> write(() -> buffer.putLong(at, VALUE, order)));
    }
    byte[] source = pattern(11);
    all.put("putBytes", (buffer, at) -> write(() -> buffer.putBytes(at, source)));
    all.put("putBytes of an array", (buffer, at) -> write(() -> buffer.putBytes(at, source, 3, 6)));
    all.put(
        "putBytes of java.nio",
        (buffer, at) -> write(() -> buffer.putBytes(at, ByteBuffer.wrap(source), 3, 6)));
    all.put("setMemory", (buffer, at) -> write(() -> buffer.setMemory(at, 7, (byte) 5)));
    return all;
  }

  private interface Reading {
    void into(byte[] bytes);
  }

  private static Object read(byte[] bytes, Reading reading) {
    reading.into(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static Object write(Runnable writing) {
    writing.run();
    return "written";
  }

  private static Object result(Runnable reset, java.util.function.Supplier<Object> operation) {
    reset.run();
    try {
      return operation.get();
    } catch (IndexOutOfBoundsException refused) {
      return IndexOutOfBoundsException.class;
    }
  }

  /**
   * Covers every index in and around the buffer, on and off the heap, for whole buffers and slices.
   */
  @Test
  void behavesLikeAgronaBuffer() {
    byte[] agronas = new byte[BYTES];
    UnsafeBuffer expected = new UnsafeBuffer(agronas);
    for (ByteBuffer memory :
        List.of(
            ByteBuffer.allocate(BYTES + 2 * MARGIN),
            ByteBuffer.allocateDirect(BYTES + 2 * MARGIN))) {
      PlainBuffer plain = new PlainBuffer(new byte[0], false);
      plain.wrap(memory, MARGIN, BYTES);
      operations()
          .forEach((name, operation) -> {
            for (int index = -2; index < BYTES + 2; index++) {
              int at = index;
              Object wanted =
                  result(
                      () -> expected.putBytes(0, pattern(BYTES)),
                      () -> operation.apply(expected, at));
              Object found =
                  result(
                      () -> memory.put(MARGIN, pattern(BYTES)), () -> operation.apply(plain, at));
              assertEquals(wanted, found, name + " at " + at);
              byte[] all = new byte[BYTES + 2 * MARGIN];
              memory.get(0, all);
              assertArrayEquals(
                  ByteBuffer.allocate(all.length).put(MARGIN, agronas).array(),
                  all,
                  name + " at " + at);
            }
          });
    }
  }

  @Test
  void copiesBetweenBuffers() {
    PlainBuffer from = new PlainBuffer(pattern(BYTES), false);
    PlainBuffer to = new PlainBuffer(new byte[BYTES], false);
    to.putBytes(4, from, 6, 10);
    from.getBytes(16, to, 14, 10);
    byte[] copied = new byte[20];
    to.getBytes(4, copied);
    byte[] wanted = new byte[20];
    from.getBytes(6, wanted);
    assertArrayEquals(wanted, copied);
    assertThrows(IndexOutOfBoundsException.class, () -> to.putBytes(0, from, BYTES - 1, 2));
    assertThrows(IndexOutOfBoundsException.class, () -> to.putBytes(BYTES - 1, from, 0, 2));
  }

  @Test
  void wrapsSliceOfAnotherBuffer() {
    byte[] bytes = pattern(BYTES);
    PlainBuffer whole = new PlainBuffer(bytes, false);
    PlainBuffer part = new PlainBuffer(new byte[0], false);
    part.wrap(bytes, 2, 20);
    part.wrap(part, 3, 8);
    assertEquals(8, part.capacity());
    assertEquals(whole.getLong(5), part.getLong(0));
    assertEquals(5, part.wrapAdjustment());
    assertEquals(bytes, part.byteArray());
    assertThrows(IndexOutOfBoundsException.class, () -> part.getLong(1));
    assertThrows(IndexOutOfBoundsException.class, () -> part.wrap(whole, BYTES - 1, 2));
    assertThrows(IllegalArgumentException.class, () -> part.wrap(bytes, BYTES - 1, 2));
  }

  /** Agrona would dereference any address that the buffer returned. */
  @Test
  void hasNoAddress() {
    PlainBuffer plain = new PlainBuffer(new byte[BYTES], false);
    assertThrows(UnsupportedOperationException.class, plain::addressOffset);
    assertThrows(UnsupportedOperationException.class, () -> plain.wrap(1L, 1));
  }

  @Test
  void everyMessageRoundTripsThroughExpandableBuffer() throws MalformedMessageException {
    for (Message message : ExampleMessages.all().values()) {
      PlainBuffer growing = new PlainBuffer(new byte[1], true);
      int length = MessageCodec.encode(message, growing, 0);
      byte[] written = new byte[length];
      growing.getBytes(0, written);
      assertArrayEquals(MessageCodec.encode(message), written);
      assertEquals(message, MessageCodec.decode(growing, 0, length));
      assertTrue(growing.isExpandable());
      assertThrows(UnsupportedOperationException.class, () -> growing.wrap(written));
    }
  }

  @Test
  void usesAgronaBuffersWhenUnsafeIsExported() {
    assertTrue(Buffers.hasUnsafe());
    DirectBuffer buffer = Buffers.of(pattern(BYTES));
    assertEquals(UnsafeBuffer.class, buffer.getClass());
  }
}
