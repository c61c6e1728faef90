package io.meshpay.system.fault;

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
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection to one process, without a client's routing, retries or timeouts. It reconnects
 * by itself, and delivers every response however late it comes. One thread sends.
 */
final class RawLink implements AutoCloseable {
  /**
   * Few enough to fit into the sockets' buffers, so that a paused process never blocks the sender.
   * A process that never answers some requests uses this limit up, which silences the link.
   */
  private static final int UNANSWERED_MAX = 200;

  private static final int CONNECT_MILLIS = 1_000;
  private static final long RECONNECT_MILLIS = 50;

  private record Request(String type, Consumer<Message.Response> onResponse) {}

  private record Connection(Socket socket, Map<Long, Request> unanswered) {}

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
    Message.Request sent = request.apply(requestId);
    byte[] message = MessageCodec.encode(sent);
    ByteBuffer frame = ByteBuffer.allocate(Frames.LENGTH_BYTES + message.length);
    frame.order(ByteOrder.LITTLE_ENDIAN).putInt(message.length).put(message);
    current.unanswered().put(requestId, new Request(sent.getClass().getSimpleName(), onResponse));
    try {
      current.socket().getOutputStream().write(frame.array());
    } catch (IOException killed) {
      current.unanswered().remove(requestId);
    }
  }

  /** Returns the number of unanswered requests on the current connection, by type. */
  Map<String, Long> unanswered() {
    Connection current = connection;
    return current == null
        ? Map.of()
        : current.unanswered().values().stream()
            .collect(Collectors.groupingBy(Request::type, Collectors.counting()));
  }

  @Override
  public String toString() {
    return endpoint + (connection == null ? " is not connected" : " owes " + unanswered());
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
      responses.execute(() -> {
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
      Request request = current.unanswered().remove(response.requestId());
      if (request != null) {
        responses.execute(() -> request.onResponse().accept(response));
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
