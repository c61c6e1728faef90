package io.meshpay.site.witness;

import io.meshpay.node.tls.PinnedTls;
import io.meshpay.raft.ReplicatedLog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * A connection to or from a witness, with mutual TLS. Each request gets one reply. A frame is a
 * length of four bytes, a kind, and a body. Not thread-safe.
 */
final class WitnessConnection implements Closeable {
  /** Commits the {@code LogCommand} in the body, and returns a {@code LogState}. */
  static final byte SUBMIT = 'S';

  /** Returns the entries after the index in the body. */
  static final byte ENTRIES = 'E';

  /** Returns a {@link WitnessStatus}. */
  static final byte STATUS = '?';

  /** Makes the peer id in the body the member for its machine. */
  static final byte JOIN = 'J';

  /**
   * Passes a request on to the leader, and returns its reply. The body is the leader's machine, a
   * timeout in milliseconds, and a frame. Release 1.1.0 declines this kind and the next.
   */
  static final byte RELAY = 'R';

  /** Returns a {@link RestartPermit} for the machine in the body. */
  static final byte PERMIT = 'P';

  static final byte DONE = '+';

  /** The body is the reason, and a referral to the leader or an empty string. */
  static final byte FAILED = '-';

  /** Leaves room for what the witness adds to a command. */
  private static final int FRAME_BYTES_MAX = ReplicatedLog.ENTRY_BYTES_MAX - 1_024;

  private static final ScheduledThreadPoolExecutor DEADLINES =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("witness-deadlines").factory());

  static {
    DEADLINES.setRemoveOnCancelPolicy(true);
  }

  /** Writes the body of a frame. */
  @FunctionalInterface
  interface Body {
    void write(DataOutputStream out) throws IOException;
  }

  record Frame(byte kind, DataInputStream body) {}

  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;

  /** Takes a connected socket. The first read or write makes the handshake. */
  WitnessConnection(Socket socket, SSLContext context, boolean isClient) throws IOException {
    this.socket = socket;
    socket.setTcpNoDelay(true);
    SSLSocket tls =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(
                    socket, socket.getInetAddress().getHostAddress(), socket.getPort(), true);
    tls.setUseClientMode(isClient);
    tls.setNeedClientAuth(true);
    tls.setEnabledProtocols(new String[] {PinnedTls.PROTOCOL});
    in = new DataInputStream(tls.getInputStream());
    out = tls.getOutputStream();
  }

  /**
   * Closes the connection after this time, unless cancelled. A socket's own timeout covers no
   * write.
   */
  Future<?> closeAfter(long millis) {
    return DEADLINES.schedule(this::close, millis, TimeUnit.MILLISECONDS);
  }

  static byte[] encode(byte kind, Body body) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream frame = new DataOutputStream(bytes);
    frame.writeInt(0);
    frame.writeByte(kind);
    body.write(frame);
    return ByteBuffer.wrap(bytes.toByteArray()).putInt(bytes.size() - Integer.BYTES).array();
  }

  void send(byte[] frame) throws IOException {
    out.write(frame);
  }

  Frame receive() throws IOException {
    int length = in.readInt();
    if (length < 1 || length > FRAME_BYTES_MAX) {
      throw new IOException("invalid length of a frame: " + length);
    }
    byte[] frame = new byte[length];
    in.readFully(frame);
    return new Frame(frame[0], new DataInputStream(new ByteArrayInputStream(frame, 1, length - 1)));
  }

  /** Closes the plain socket, because closing TLS would wait for a write that is blocked. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException _) {
      // Nothing more can be done with it.
    }
  }
}
