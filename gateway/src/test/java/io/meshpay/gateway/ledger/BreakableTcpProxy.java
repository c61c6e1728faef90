package io.meshpay.gateway.ledger;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy between two loopback ports that tests can cut to simulate a network outage. */
final class BreakableTcpProxy implements AutoCloseable {
  private final int to;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private ServerSocket listening;
  private CompletableFuture<Void> acceptor = CompletableFuture.completedFuture(null);

  BreakableTcpProxy(int to) throws IOException {
    this.to = to;
    listening = listen(0);
  }

  int port() {
    return listening.getLocalPort();
  }

  private ServerSocket listen(int port) throws IOException {
    ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    acceptor = CompletableFuture.runAsync(() -> accept(socket), Thread::startVirtualThread);
    return socket;
  }

  private void accept(ServerSocket socket) {
    try {
      while (true) {
        Socket near = socket.accept();
        Socket far = new Socket(InetAddress.getLoopbackAddress(), to);
        sockets.addAll(List.of(near, far));
        Thread _ = Thread.ofVirtual().start(() -> forward(near, far));
        Thread _ = Thread.ofVirtual().start(() -> forward(far, near));
      }
    } catch (IOException cut) {
      // The listener was closed.
    }
  }

  private static void forward(Socket from, Socket to) {
    try (from;
        to) {
      long _ = from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException cut) {
      // Data in flight is lost.
    }
  }

  /** Closes the listener and all connections, dropping data in flight. */
  void cut() throws IOException {
    listening.close();
    // NioSocketImpl.accept tries once more after a close, and could admit the client's
    // reconnection.
    acceptor.join();
    for (Socket end : sockets) {
      end.close();
    }
    sockets.clear();
  }

  void restore() throws IOException {
    listening = listen(port());
  }

  @Override
  public void close() throws IOException {
    cut();
  }
}
