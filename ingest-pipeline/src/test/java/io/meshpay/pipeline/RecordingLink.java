package io.meshpay.pipeline;

import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A test link that records the messages sent on it. A message counts as sent only after a flush.
 */
final class RecordingLink implements Link {
  private static final int TIMEOUT_SECONDS = 20;

  private final int messageBytesMax;
  private final List<byte[]> unflushed = new ArrayList<>();
  private final BlockingQueue<byte[]> sent = new LinkedBlockingQueue<>();
  private final AtomicInteger completed = new AtomicInteger();
  private final AtomicInteger added = new AtomicInteger();
  volatile int weightMax = 1024;

  RecordingLink(int messageBytesMax) {
    this.messageBytesMax = messageBytesMax;
  }

  @Override
  public int messageBytesMax() {
    return messageBytesMax;
  }

  @Override
  public synchronized void send(DirectBuffer buffer, int offset, int length) {
    byte[] copy = new byte[length];
    buffer.getBytes(offset, copy);
    unflushed.add(copy);
  }

  @Override
  public synchronized void flush() {
    sent.addAll(unflushed);
    unflushed.clear();
  }

  @Override
  public void completed(int frames) {
    completed.addAndGet(frames);
  }

  @Override
  public int weightMax() {
    return weightMax;
  }

  @Override
  public void countAs(int frames) {
    added.addAndGet(frames - 1);
  }

  /** Returns the number of frames that {@link #countAs} has added. */
  int added() {
    return added.get();
  }

  /** Returns the number of frames that the receiver has completed. */
  int completed() {
    return completed.get();
  }

  /** Returns the number of sent messages that have not been taken yet. */
  int waiting() {
    return sent.size();
  }

  /** Takes the bytes of the next sent message. */
  byte[] takeBytes() throws InterruptedException {
    byte[] bytes = sent.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (bytes == null) {
      throw new AssertionError("no answer within " + TIMEOUT_SECONDS + " s");
    }
    return bytes;
  }

  /** Takes and decodes the next sent message. */
  Message take() throws InterruptedException, MalformedMessageException {
    byte[] bytes = takeBytes();
    return MessageCodec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
  }
}
