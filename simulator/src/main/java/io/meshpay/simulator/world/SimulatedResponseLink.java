package io.meshpay.simulator.world;

import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.transport.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** The link on which a simulated authority responds to one node. */
final class SimulatedResponseLink implements Link {
  private final int messageBytesMax;
  private final Consumer<byte[]> sink;
  private final Runnable afterFlush;
  private final List<byte[]> unsent = new ArrayList<>();

  SimulatedResponseLink(int messageBytesMax, Consumer<byte[]> sink, Runnable afterFlush) {
    this.messageBytesMax = messageBytesMax;
    this.sink = sink;
    this.afterFlush = afterFlush;
  }

  @Override
  public int messageBytesMax() {
    return messageBytesMax;
  }

  @Override
  public int weightMax() {
    return BatchShape.ORDERS_MAX;
  }

  /** The simulated network has no backpressure. */
  @Override
  public void countAs(int frames) {}

  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    byte[] message = new byte[length];
    buffer.getBytes(offset, message);
    unsent.add(message);
  }

  @Override
  public void flush() {
    unsent.forEach(sink);
    unsent.clear();
    afterFlush.run();
  }

  @Override
  public void completed(int frames) {}
}
