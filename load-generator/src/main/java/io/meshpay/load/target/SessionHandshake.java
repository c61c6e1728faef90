package io.meshpay.load.target;

import io.meshpay.mesh.security.ClientSession;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.value.PublicKey;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Establishes a connection's encrypted session before the load starts. An authority limits the rate
 * of handshakes by dropping a session's first message, so this repeats a read until it is answered.
 * Use it on the connection's event loop.
 */
final class SessionHandshake {
  private static final long RETRY_MILLIS = 1_000;

  private final ClientSession session;
  private final ClientSession.Timers timers;
  private final ChannelPromise established;
  private final byte[] read;
  private boolean hasSent;

  /**
   * @param toSocket gets the frames to write
   * @param responses gets the decrypted responses to other requests
   * @param flush writes the frames that a timer has produced
   */
  SessionHandshake(
      MeshSecurity security,
      Channel channel,
      ChannelPromise established,
      ClientSession.FrameSink toSocket,
      ClientSession.FrameSink responses,
      Runnable flush) {
    this.established = established;
    PublicKey anyAccount = security.committee().members().getFirst().key();
    read = MessageCodec.encode(new AccountInfoRequest(LoadRequestId.HANDSHAKE, anyAccount));
    timers =
        (millis, task) -> {
          Runnable flushed =
              () -> {
                task.run();
                flush.run();
              };
          var _ = channel.eventLoop().schedule(flushed, millis, TimeUnit.MILLISECONDS);
        };
    session =
        new ClientSession(
            security,
            ResponseValidator.TARGET,
            toSocket,
            (buffer, offset, length) -> {
              if (!consumes(buffer, offset, length)) {
                responses.accept(buffer, offset, length);
              }
            },
            timers);
  }

  ClientSession session() {
    return session;
  }

  /** Handles a frame that was read from the socket. */
  void onFrame(DirectBuffer frame, int length) {
    session.onFrame(frame, 0, length);
    if (!hasSent && session.isOpen()) {
      hasSent = true;
      sendRead();
    }
  }

  private void sendRead() {
    if (!established.isDone()) {
      session.send(Buffers.of(read), 0, read.length);
      timers.schedule(RETRY_MILLIS, this::sendRead);
    }
  }

  private boolean consumes(DirectBuffer response, int offset, int length) {
    if (MeshSecurity.isExclusion(response, offset, length)) {
      return established.tryFailure(new IOException("the mesh key is wrong"));
    }
    int at = ResponseValidator.REQUEST_ID_OFFSET;
    boolean isAnswer =
        length >= at + Long.BYTES
            && response.getLong(offset + at, ByteOrder.LITTLE_ENDIAN) == LoadRequestId.HANDSHAKE;
    if (isAnswer) {
      established.trySuccess();
    }
    return isAnswer;
  }
}
