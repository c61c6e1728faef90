package io.meshpay.protocol.transport;

import org.agrona.DirectBuffer;

/**
 * The response channel to one remote party: a TCP connection, or the source address of a datagram.
 *
 * <p>At most two threads may use a link concurrently: the event loop that passes its frames to a
 * {@link FrameReceiver}, and one thread that responds to them later. A receiver that needs more
 * responding threads calls {@link #allowConcurrentResponses}.
 */
public interface Link {
  /**
   * Returns the maximum message size in bytes: the frame limit on TCP, or the datagram limit on
   * UDP.
   */
  int messageBytesMax();

  /**
   * Returns the maximum size of a message to a party that is known to accept more than {@link
   * #messageBytesMax()}, as committee members do.
   */
  default int bulkBytesMax() {
    return messageBytesMax();
  }

  /**
   * Returns whether this link is a connection. A datagram's source address may be spoofed, and
   * there is no notification when its sender goes away.
   */
  default boolean isConnection() {
    return true;
  }

  /**
   * Returns the key for per-source limits. It is equal for all links known to come from the same
   * host.
   */
  default Object source() {
    return this;
  }

  /**
   * Lets any number of threads respond from now on, at the cost of a lock. Call this on the event
   * loop, before passing the link to those threads. The default suits a link that is thread-safe.
   */
  default void allowConcurrentResponses() {}

  /**
   * Returns how many frames in flight {@link #countAs} can currently make of one frame, or 0 if
   * this link does not support it. Thread-safe.
   */
  default int weightMax() {
    return 0;
  }

  /**
   * Counts the frame that is being delivered as several frames in flight, because it holds that
   * many requests. Each must be reported to {@link #completed}. Call this during the delivery.
   */
  default void countAs(int frames) {
    throw new UnsupportedOperationException("this link counts every frame once");
  }

  /**
   * Copies a message into the send queue, to be sent at the next {@link #flush()}. The message is
   * dropped and counted if the link is closed, or if the remote side is not reading and its send
   * buffer limit is reached.
   *
   * @param length at most {@link #messageBytesMax()}, or {@link #bulkBytesMax()} where that applies
   */
  void send(DirectBuffer buffer, int offset, int length);

  /** Sends the queued messages. Call this once per batch, not once per message. */
  void flush();

  /**
   * Reports that {@code frames} frames from this link have been processed. Report each received
   * frame exactly once, after its responses are flushed. This drives backpressure: a link stops
   * reading while too many frames are in flight, and a closing link closes once none is.
   *
   * <p>Report a long poll as soon as it starts waiting, so that it blocks neither reading nor
   * closing.
   */
  void completed(int frames);
}
