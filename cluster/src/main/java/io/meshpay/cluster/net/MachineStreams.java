package io.meshpay.cluster.net;

import java.net.ProtocolException;
import org.agrona.DirectBuffer;

/**
 * Ordered message streams between the machines of one epoch. Each machine keeps one stream open to
 * every other machine, and replaces it when it fails.
 */
public interface MachineStreams {
  /** Registers the one listener. Call this before the network starts. */
  void onStreams(Listener listener);

  /** Accepts new streams, on an event loop. */
  interface Listener {
    /** Accepts a stream that this machine has opened to another one. */
    Receiver onConnected(int machine, Stream stream);

    /** Accepts a stream that another machine has opened to this one. */
    Receiver onAccepted(int machine, Stream stream);
  }

  /** The sending side of a stream. Thread-safe. Its methods do not block or call a receiver. */
  interface Stream {
    /**
     * Queues one message, which consists of a header and a body.
     *
     * @param queuedBytesMax refuses the message if more than this would be waiting to be written
     * @return false if the message was refused or the stream is closed
     */
    boolean send(
        DirectBuffer header,
        int headerBytes,
        DirectBuffer body,
        int offset,
        int length,
        int queuedBytesMax);

    /** Sends the queued messages soon. Calls before that write are coalesced. */
    void flush();

    void close(String reason);
  }

  /** The receiving side of a stream. Called on one event loop. */
  interface Receiver {
    /**
     * Handles a message, whose bytes are valid only during the call.
     *
     * @throws ProtocolException if it is malformed, which closes the stream
     */
    void onMessage(DirectBuffer buffer, int offset, int length) throws ProtocolException;

    /** Called after the last message of each read. */
    default void onBatchEnd() {}

    /** Called once, after the last message. */
    void onClosed(String reason);
  }
}
