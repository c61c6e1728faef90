package io.meshpay.mesh.security;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.vertx.core.Future;
import org.agrona.DirectBuffer;

/**
 * A client's encrypted session on a TCP connection that is not a {@link Link}: the caller reads,
 * writes, frames and closes the socket. Use it on one thread, which must also run its timers.
 */
public final class ClientSession {
  /** The bytes that encryption adds to a message, at most. */
  public static final int OVERHEAD_BYTES_MAX = SessionCipher.OVERHEAD_BYTES_MAX;

  /** Takes a frame without its length prefix. The bytes are valid only during the call. */
  @FunctionalInterface
  public interface FrameSink {
    void accept(DirectBuffer buffer, int offset, int length);
  }

  /** Runs the retries of a key request. */
  @FunctionalInterface
  public interface Timers {
    void schedule(long delayMillis, Runnable task);
  }

  private final ClientSessionHandler handler;
  private final CloseableLink socket;
  private final Future<CloseableLink> encrypted;

  /**
   * Starts the handshake.
   *
   * @param node the node's index, or {@link MeshSecurity#ANY_NODE}
   * @param toSocket gets the frames to write
   * @param responses gets the decrypted messages, and any {@link MeshSecurity#isExclusion}
   */
  public ClientSession(
      MeshSecurity security, int node, FrameSink toSocket, FrameSink responses, Timers timers) {
    handler = new ClientSessionHandler(security, node, new SinkReceiver(responses), timers);
    socket = new SinkLink(toSocket);
    encrypted = handler.start(socket);
  }

  /** Returns whether the node's key has arrived, which {@link #send} requires. */
  public boolean isOpen() {
    return encrypted.succeeded();
  }

  public void send(DirectBuffer message, int offset, int length) {
    encrypted.result().send(message, offset, length);
  }

  /** Handles a frame that was read from the socket. */
  public void onFrame(DirectBuffer frame, int offset, int length) {
    handler.onFrame(socket, frame, offset, length);
  }

  /** Ends the retries. */
  public void onClosed() {
    handler.onClosed(socket);
  }

  private record SinkReceiver(FrameSink sink) implements FrameReceiver {
    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      sink.accept(buffer, offset, length);
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {}
  }

  private record SinkLink(FrameSink sink) implements CloseableLink {
    @Override
    public int messageBytesMax() {
      return Integer.MAX_VALUE;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      sink.accept(buffer, offset, length);
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}

    @Override
    public Future<Void> close() {
      return Future.succeededFuture();
    }
  }
}
