package io.meshpay.cli.fault;

import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Frames;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection to one process, without a client's routing, retries or timeouts. It reconnects
 * by itself, and delivers every response however late it comes. One thread sends.
 */
final class RawLink implements AutoCloseable {
  /**
   * Few enough to fit into the sockets' buffers, so that a paused process never blocks the sender.
   */
  private static final int UNANSWERED_MAX = 200;

  private static final int CONNECT_MILLIS = 1_000;
  private static final long RECONNECT_MILLIS = 50;

  private record Connection(Socket socket, Map<Long, Consumer<Message.Response>> unanswered) {}

  private final Endpoint endpoint;
  private final Executor responses;
  private volatile @Nullable Connection connection;
  private volatile boolean closed;
  private long nextRequestId = 1;

  RawLink(Endpoint endpoint, Executor responses) {
    this.endpoint = endpoint;
    this.responses = responses;
    Thread.ofPlatform().daemon().name("link-" + endpoint).start(this::run);
  }

  /** Sends a request, or drops it if the process is unreachable or far behind. */
  void send(LongFunction<Message.Request> request, Consumer<Message.Response> onResponse) {
    Connection current = connection;
    if (current == null || current.unanswered().size() >= UNANSWERED_MAX) {
      return;
    }
    long requestId = nextRequestId++;
    byte[] message = MessageCodec.encode(request.apply(requestId));
    ByteBuffer frame = ByteBuffer.allocate(Frames.LENGTH_BYTES + message.length);
    frame.order(ByteOrder.LITTLE_ENDIAN).putInt(message.length).put(message);
    current.unanswered().put(requestId, onResponse);
    try {
      current.socket().getOutputStream().write(frame.array());
    } catch (IOException killed) {
      current.unanswered().remove(requestId);
    }
  }

  private void run() {
    try {
      while (!closed) {
        try (Socket socket = new Socket()) {
          socket.connect(new InetSocketAddress(endpoint.host(), endpoint.port()), CONNECT_MILLIS);
          socket.setTcpNoDelay(true);
          receive(new Connection(socket, new ConcurrentHashMap<>()));
        } catch (IOException unreachable) {
          connection = null;
          TimeUnit.MILLISECONDS.sleep(RECONNECT_MILLIS);
        }
      }
    } catch (InterruptedException | MalformedMessageException e) {
      responses.execute(
          () -> {
            throw new AssertionError("the link to " + endpoint + " failed", e);
          });
    }
  }

  private void receive(Connection current) throws IOException, MalformedMessageException {
    connection = current;
    DataInputStream in = new DataInputStream(current.socket().getInputStream());
    while (!closed) {
      byte[] bytes = new byte[Integer.reverseBytes(in.readInt())];
      in.readFully(bytes);
      var response =
          (Message.Response) MessageCodec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
      Consumer<Message.Response> handler = current.unanswered().remove(response.requestId());
      if (handler != null) {
        responses.execute(() -> handler.accept(response));
      }
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    Connection current = connection;
    if (current != null) {
      current.socket().close();
    }
  }
}
