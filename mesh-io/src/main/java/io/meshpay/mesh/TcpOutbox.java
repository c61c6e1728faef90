package io.meshpay.mesh;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces the unsent messages of a TCP connection as consecutive frames in pooled buffers, so
 * that a batch of responses takes one write.
 *
 * <p>The event loop and the responding thread each fill their own batch. The responding thread
 * hands its batch to the event loop by setting an atomic reference, which the event loop clears. If
 * the previous batch is still waiting there, the responding thread takes it back, appends to it,
 * and hands it over again. A busier event loop therefore gets larger batches, and at most one batch
 * waits. A queue of batches would need its own bound, and a lock would make one thread wait for the
 * other.
 */
final class TcpOutbox {
  static final int PREFIX_BYTES = 4;

  private static final int BATCH_BYTES_INITIAL = 4 * 1024;

  private final ByteBufAllocator allocator;
  private final int batchBytesMax;

  private @Nullable ByteBuf loopBatch;
  private @Nullable ByteBuf offLoopBatch;
  private final AtomicReference<@Nullable ByteBuf> handedOver = new AtomicReference<>();

  TcpOutbox(ByteBufAllocator allocator, int batchBytesMax) {
    this.allocator = allocator;
    this.batchBytesMax = batchBytesMax;
  }

  /**
   * Appends a frame to the event loop's batch; returns false, changing nothing, if the batch is
   * full.
   */
  boolean addOnLoop(DirectBuffer message, int offset, int length) {
    ByteBuf batch = loopBatch;
    if (batch == null) {
      batch = newBatch(length);
      loopBatch = batch;
    }
    return append(batch, message, offset, length);
  }

  /**
   * Appends a frame to the responding thread's batch; returns false, changing nothing, if the batch
   * is full.
   */
  boolean addOffLoop(DirectBuffer message, int offset, int length) {
    ByteBuf batch = offLoopBatch;
    if (batch == null) {
      batch = newBatch(length);
      offLoopBatch = batch;
    }
    return append(batch, message, offset, length);
  }

  private ByteBuf newBatch(int length) {
    int bytes = Math.max(BATCH_BYTES_INITIAL, PREFIX_BYTES + length);
    return allocator.directBuffer(Math.min(bytes, batchBytesMax), batchBytesMax);
  }

  private boolean append(ByteBuf batch, DirectBuffer message, int offset, int length) {
    int start = batch.writerIndex();
    if (length > batchBytesMax - PREFIX_BYTES - start) {
      return false;
    }
    batch.ensureWritable(PREFIX_BYTES + length);
    batch.setIntLE(start, length);
    ByteBuffer room = batch.internalNioBuffer(start + PREFIX_BYTES, length);
    message.getBytes(offset, room, room.position(), length);
    batch.writerIndex(start + PREFIX_BYTES + length);
    return true;
  }

  /** Takes the event loop's own batch. Event loop only. */
  @Nullable ByteBuf takeLoopBatch() {
    ByteBuf batch = loopBatch;
    loopBatch = null;
    return batch;
  }

  /** Takes the batch that the responding thread has handed over. Event loop only. */
  @Nullable ByteBuf takeHandedOver() {
    return handedOver.getAndSet(null);
  }

  /**
   * Hands the responding thread's batch to the event loop.
   *
   * @return the number of messages dropped because the waiting batch would exceed its limit, or -1
   *     if there was nothing to hand over
   */
  int handOver() {
    ByteBuf batch = offLoopBatch;
    if (batch == null) {
      return -1;
    }
    offLoopBatch = null;
    int dropped = 0;
    ByteBuf waiting = handedOver.getAndSet(null);
    if (waiting != null) {
      if (waiting.writerIndex() + batch.readableBytes() > batchBytesMax) {
        dropped = frames(batch);
      } else {
        waiting.writeBytes(batch);
      }
      batch.release();
      batch = waiting;
    }
    handedOver.set(batch);
    return dropped;
  }

  /** Discards the responding thread's batch and returns the number of messages in it. */
  int dropOffLoopBatch() {
    ByteBuf batch = offLoopBatch;
    offLoopBatch = null;
    return drop(batch);
  }

  /** Releases a batch that cannot be written and returns the number of messages in it. */
  static int drop(@Nullable ByteBuf batch) {
    if (batch == null) {
      return 0;
    }
    int frames = frames(batch);
    batch.release();
    return frames;
  }

  /**
   * Returns a batch, or a copy that replaces it if it is mostly empty and must wait behind a
   * backlog. The limits count bytes, so a backlog of tiny batches would hold many times as much.
   */
  static ByteBuf trimBehind(long backlogBytes, ByteBuf batch) {
    if (backlogBytes == 0 || batch.readableBytes() >= batch.capacity() / 2) {
      return batch;
    }
    ByteBuf copy = batch.copy();
    batch.release();
    return copy;
  }

  /** Counts the frames of a batch by walking their prefixes. */
  static int frames(ByteBuf batch) {
    int frames = 0;
    for (int at = batch.readerIndex(); at < batch.writerIndex(); frames++) {
      at += PREFIX_BYTES + batch.getIntLE(at);
    }
    return frames;
  }
}
