package io.meshpay.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class TcpOutboxTest {
  private static final int BATCH_BYTES_MAX = 10_000;

  private final TcpOutbox outbox = new TcpOutbox(UnpooledByteBufAllocator.DEFAULT, BATCH_BYTES_MAX);

  @Test
  void mostlyEmptyBatchIsTrimmedOnlyBehindABacklog() {
    ByteBuf batch = UnpooledByteBufAllocator.DEFAULT.buffer(4_096).writeLong(7);
    assertSame(batch, TcpOutbox.trimBehind(0, batch));

    ByteBuf trimmed = TcpOutbox.trimBehind(1, batch);
    assertEquals(0, batch.refCnt());
    assertEquals(Long.BYTES, trimmed.capacity());
    assertEquals(7, trimmed.getLong(0));
    assertSame(trimmed, TcpOutbox.trimBehind(100_000, trimmed));
  }

  @Test
  void storesMessagesAsConsecutiveFrames() {
    for (int i = 0; i < 50; i++) {
      assertTrue(addHere(i, 8 + i));
    }
    ByteBuf batch = Objects.requireNonNull(outbox.takeLoopBatch());
    assertEquals(50, TcpOutbox.frames(batch));
    for (int i = 0; i < 50; i++) {
      assertFrame(i, 8 + i, batch);
    }
    assertFalse(batch.isReadable());
    batch.release();
    assertNull(outbox.takeLoopBatch());
  }

  @Test
  void handOverAppendsToWaitingBatch() {
    addThere(1, 8);
    assertEquals(0, outbox.handOver());
    addThere(2, 9);
    assertEquals(0, outbox.handOver());
    ByteBuf batch = Objects.requireNonNull(outbox.takeHandedOver());
    assertFrame(1, 8, batch);
    assertFrame(2, 9, batch);
    assertFalse(batch.isReadable());
    batch.release();
    assertNull(outbox.takeHandedOver());
    assertEquals(-1, outbox.handOver());
  }

  @Test
  void fullBatchRejectsMoreAndKeepsItsContents() {
    assertTrue(addHere(1, BATCH_BYTES_MAX - 4));
    assertFalse(addHere(2, 8));
    ByteBuf batch = Objects.requireNonNull(outbox.takeLoopBatch());
    assertFrame(1, BATCH_BYTES_MAX - 4, batch);
    batch.release();
    assertTrue(addHere(1, BATCH_BYTES_MAX - 16));
    assertFalse(addHere(2, 9));
    assertTrue(addHere(3, 8));
    assertEquals(2, TcpOutbox.drop(outbox.takeLoopBatch()));
  }

  @Test
  void batchThatOverflowsWaitingBatchIsDroppedAndCounted() {
    addThere(1, BATCH_BYTES_MAX / 2);
    assertEquals(0, outbox.handOver());
    addThere(2, BATCH_BYTES_MAX / 2);
    addThere(3, 8);
    assertEquals(2, outbox.handOver());
    ByteBuf batch = Objects.requireNonNull(outbox.takeHandedOver());
    assertFrame(1, BATCH_BYTES_MAX / 2, batch);
    assertFalse(batch.isReadable());
    batch.release();
  }

  @Test
  void droppingCountsMessagesAndReleasesBuffer() {
    addThere(1, 8);
    addThere(2, 100);
    assertEquals(2, outbox.dropOffLoopBatch());
    assertEquals(0, outbox.dropOffLoopBatch());
    addHere(1, 8);
    ByteBuf batch = Objects.requireNonNull(outbox.takeLoopBatch());
    assertEquals(1, TcpOutbox.drop(batch));
    assertEquals(0, batch.refCnt());
  }

  private boolean addHere(long number, int length) {
    return outbox.addOnLoop(new UnsafeBuffer(TestFrames.message(number, length)), 0, length);
  }

  private boolean addThere(long number, int length) {
    return outbox.addOffLoop(new UnsafeBuffer(TestFrames.message(number, length)), 0, length);
  }

  private static void assertFrame(long number, int length, ByteBuf batch) {
    byte[] frame = new byte[4 + length];
    batch.readBytes(frame);
    assertArrayEquals(TestFrames.framed(TestFrames.message(number, length)), frame);
  }
}
