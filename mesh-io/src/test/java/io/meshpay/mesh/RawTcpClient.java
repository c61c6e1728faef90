package io.meshpay.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;

/** A blocking TCP test client that uses only JDK sockets and no production code. */
final class RawTcpClient implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 30_000;

  final Socket socket;
  final OutputStream out;
  final DataInputStream in;

  RawTcpClient(int port) throws IOException {
    this(port, 0);
  }

  /** Connects from a specific source address. */
  static RawTcpClient at(String own, int port) throws IOException {
    return new RawTcpClient(port, 0, InetAddress.getByName(own));
  }

  /**
   * Connects to a loopback port.
   *
   * @param receiveBytes the receive buffer size; 0 for the system default
   */
  RawTcpClient(int port, int receiveBytes) throws IOException {
    this(port, receiveBytes, InetAddress.getLoopbackAddress());
  }

  RawTcpClient(int port, int receiveBytes, InetAddress own) throws IOException {
    socket = new Socket();
    socket.bind(new InetSocketAddress(own, 0));
    if (receiveBytes > 0) {
      socket.setReceiveBufferSize(receiveBytes);
    }
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    socket.setSoTimeout(TIMEOUT_MILLIS);
    out = socket.getOutputStream();
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  void send(byte[] message) throws IOException {
    out.write(TestFrames.framed(message));
  }

  byte[] receive() throws IOException {
    return TestFrames.read(in);
  }

  void assertEnd() throws IOException {
    assertEquals(-1, in.read(), "end of stream");
  }

  /** Returns whether a server is listening on the port. */
  static boolean canConnect(int port) throws IOException {
    try (RawTcpClient peer = new RawTcpClient(port)) {
      return peer.socket.isConnected();
    } catch (SocketException gone) {
      // Refused, or reset if the server stopped listening during the handshake.
      return false;
    }
  }

  void hangUp() throws IOException {
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
