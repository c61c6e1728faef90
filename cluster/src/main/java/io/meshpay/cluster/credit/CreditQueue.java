package io.meshpay.cluster.credit;

import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.shard.ShardCredit;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** The encoded, unconfirmed credits for one destination, in journal order. Not thread-safe. */
final class CreditQueue {
  /**
   * The oldest credits of the queue.
   *
   * @param credits holds them from offset 0, until the queue changes
   * @param lastPosition the source position of the last one, or 0 if there is none
   */
  record Batch(DirectBuffer credits, int bytes, int count, long lastPosition) {}

  private final int destination;
  private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
  private int bytes;

  CreditQueue(int destination) {
    this.destination = destination;
  }

  int bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  void add(JournalRecord record) throws IOException {
    bytes += record.writeCredit(destination, buffer, bytes);
  }

  /** Returns the source position of the oldest credit. The queue must not be empty. */
  long firstPosition() {
    return ShardCredit.positionAt(buffer, 0);
  }

  /** Returns as many credits as fit, but at least one unless the queue is empty. */
  Batch batch(int bytesMax) {
    int end = 0;
    int count = 0;
    long lastPosition = 0;
    while (end < bytes && (end + ShardCredit.lengthAt(buffer, end) <= bytesMax || count == 0)) {
      lastPosition = ShardCredit.positionAt(buffer, end);
      end += ShardCredit.lengthAt(buffer, end);
      count++;
    }
    return new Batch(buffer, end, count, lastPosition);
  }

  /** Removes the credits up to a source position. */
  void removeThrough(long position) {
    int end = 0;
    while (end < bytes && ShardCredit.positionAt(buffer, end) <= position) {
      end += ShardCredit.lengthAt(buffer, end);
    }
    bytes -= end;
    System.arraycopy(buffer.byteArray(), end, buffer.byteArray(), 0, bytes);
  }
}
