package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.Message;
import io.meshpay.system.harness.NodeConnection;
import io.meshpay.system.harness.Server;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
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

  private static final long RECONNECT_MILLIS = 50;

  private record Request(String type, Consumer<Message.Response> onResponse) {}

  private record Connection(NodeConnection link, Map<Long, Request> unanswered) {}

  private final Endpoint endpoint;
  private final NodeConnection.Target target;
  private final Executor responses;
  private volatile @Nullable Connection connection;
  private volatile boolean closed;
  private long nextRequestId = 1;

  RawLink(Server server, Executor responses) {
    endpoint = server.endpoint();
    target = assertDoesNotThrow(() -> NodeConnection.Target.of(server.settings()));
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
    current.unanswered().put(requestId, new Request(sent.getClass().getSimpleName(), onResponse));
    current.link().send(sent);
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
        serveOneConnection();
        TimeUnit.MILLISECONDS.sleep(RECONNECT_MILLIS);
      }
    } catch (InterruptedException | ExecutionException e) {
      responses.execute(() -> {
        throw new AssertionError("the link to " + endpoint + " failed", e);
      });
    }
  }

  private void serveOneConnection() throws InterruptedException, ExecutionException {
    Map<Long, Request> unanswered = new ConcurrentHashMap<>();
    try (var link =
        new NodeConnection(target, message -> deliver(unanswered, (Message.Response) message))) {
      connection = new Connection(link, unanswered);
      if (!closed) {
        link.ended().get();
      }
    } catch (CompletionException unreachable) {
      // The process is down or cut off.
    } finally {
      connection = null;
    }
  }

  private void deliver(Map<Long, Request> unanswered, Message.Response response) {
    Request request = unanswered.remove(response.requestId());
    if (request != null) {
      responses.execute(() -> request.onResponse().accept(response));
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    Connection current = connection;
    if (current != null) {
      current.link().close();
    }
  }
}
