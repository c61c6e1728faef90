package io.meshpay.mesh;

import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A test receiver that queues each message until the test, acting as the responding thread, handles
 * it.
 */
final class QueueingReceiver implements FrameReceiver {
  record Held(Link link, DirectBuffer message) {
    byte[] bytes() {
      return TestFrames.bytes(message, 0, message.capacity());
    }
  }

  final ConcurrentLinkedQueue<Held> held = new ConcurrentLinkedQueue<>();
  final AtomicLong received = new AtomicLong();
  final AtomicInteger closed = new AtomicInteger();

  /** How many frames in flight each message counts as. */
  volatile int weight = 1;

  @Override
  public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
    if (weight > 1) {
      link.countAs(weight);
    }
    held.add(new Held(link, TestFrames.buffer(TestFrames.bytes(buffer, offset, length))));
    received.incrementAndGet();
  }

  @Override
  public void onUnframed(Link link, long claimedBytes) {}

  @Override
  public void onClosed(Link link) {
    closed.incrementAndGet();
  }

  /** Echoes the oldest message; returns false if there is none. */
  boolean respondToOne() {
    @Nullable Held oldest = held.poll();
    if (oldest == null) {
      return false;
    }
    oldest.link().send(oldest.message(), 0, oldest.message().capacity());
    oldest.link().flush();
    oldest.link().completed(1);
    return true;
  }

  /** Completes the oldest message without a response; returns false if there is none. */
  boolean completeOne() {
    @Nullable Held oldest = held.poll();
    if (oldest == null) {
      return false;
    }
    oldest.link().completed(1);
    return true;
  }
}
