package io.meshpay.mesh.link;

import io.meshpay.mesh.security.ClientSession;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.message.Frames;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges messages with one authority over a blocking or non-blocking TCP connection, encrypted
 * if the committee has a mesh key. It retries nothing, and only the mesh key authenticates the
 * authority. Not thread-safe.
 */
public final class FrameChannel {
  private static final int FRAME_BYTES_MAX = (1 << 16) + ClientSession.OVERHEAD_BYTES_MAX;

  private final ReadableByteChannel in;
  private final WritableByteChannel out;
  private final @Nullable ClientSession session;
  private final ByteBuffer prefix =
      ByteBuffer.allocate(Frames.LENGTH_BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final ExpandableArrayBuffer output = new ExpandableArrayBuffer();
  private int outputBytes;
  private int writtenBytes;
  private @Nullable ByteBuffer frame;
  private byte @Nullable [] received;

  /**
   * @param security null if the committee has no mesh key
   */
  public FrameChannel(
      ReadableByteChannel in, WritableByteChannel out, @Nullable MeshSecurity security) {
    this.in = in;
    this.out = out;
    session =
        security == null
            ? null
            : new ClientSession(
                security, MeshSecurity.ANY_NODE, this::append, this::onMessage, (_, _) -> {});
  }

  /** Completes the handshake on a connected socket. Its timeout applies to every read. */
  public static FrameChannel open(Socket socket, @Nullable MeshSecurity security)
      throws IOException {
    FrameChannel channel =
        new FrameChannel(
            Channels.newChannel(new BufferedInputStream(socket.getInputStream())),
            Channels.newChannel(socket.getOutputStream()),
            security);
    if (!channel.handshake()) {
      throw new IOException("the server did not start an encrypted session");
    }
    return channel;
  }

  /** Continues the handshake, and returns whether messages can be sent. */
  public boolean handshake() throws IOException {
    if (session != null && !session.isOpen()) {
      var _ = flush();
      var _ = readFrame();
    }
    return session == null || session.isOpen();
  }

  /** Queues a message for {@link #flush}. */
  public void send(byte[] message) {
    if (session == null) {
      append(Buffers.of(message), 0, message.length);
    } else {
      session.send(Buffers.of(message), 0, message.length);
    }
  }

  private void append(DirectBuffer buffer, int offset, int length) {
    output.putInt(outputBytes, length, ByteOrder.LITTLE_ENDIAN);
    output.putBytes(outputBytes + Frames.LENGTH_BYTES, buffer, offset, length);
    outputBytes += Frames.LENGTH_BYTES + length;
  }

  /** Writes as much as the connection accepts, and returns the number of bytes. */
  public int flush() throws IOException {
    int bytes =
        out.write(ByteBuffer.wrap(output.byteArray(), writtenBytes, outputBytes - writtenBytes));
    writtenBytes += bytes;
    if (isFlushed()) {
      writtenBytes = 0;
      outputBytes = 0;
    }
    return bytes;
  }

  public boolean isFlushed() {
    return writtenBytes == outputBytes;
  }

  /** Sends the queued messages on a blocking connection, and waits for the next message. */
  public byte[] receive() throws IOException {
    return Objects.requireNonNull(poll(), "the connection must be blocking");
  }

  /** Sends the queued messages, and returns the next message; null if none has arrived yet. */
  public byte @Nullable [] poll() throws IOException {
    var _ = flush();
    while (received == null) {
      if (!readFrame()) {
        return null;
      }
    }
    byte[] message = received;
    received = null;
    if (MeshSecurity.isExclusion(Buffers.of(message), 0, message.length)) {
      throw new IOException("the mesh key is missing or wrong");
    }
    return message;
  }

  private boolean readFrame() throws IOException {
    if (frame == null) {
      if (!fill(prefix)) {
        return false;
      }
      int length = prefix.clear().getInt(0);
      if (length < Frames.MESSAGE_BYTES_MIN || length > FRAME_BYTES_MAX) {
        throw new IOException("received a frame with an invalid length of " + length + " bytes");
      }
      frame = ByteBuffer.allocate(length);
    }
    if (!fill(frame)) {
      return false;
    }
    byte[] bytes = frame.array();
    frame = null;
    if (session == null) {
      received = bytes;
    } else {
      session.onFrame(Buffers.of(bytes), 0, bytes.length);
    }
    return true;
  }

  private void onMessage(DirectBuffer buffer, int offset, int length) {
    received = new byte[length];
    buffer.getBytes(offset, received);
  }

  private boolean fill(ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      int bytes = in.read(buffer);
      if (bytes < 0) {
        throw new EOFException("the connection was closed");
      }
      if (bytes == 0) {
        return false;
      }
    }
    return true;
  }
}
