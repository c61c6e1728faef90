package io.meshpay.site.desk;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The gateway's {@code POST /credits}, in memory and with lost responses. {@code HttpApiTest} tests
 * the real one.
 */
public final class FakeGateway implements AutoCloseable {
  public static final String API_TOKEN = "0123456789abcdef-api-token";

  public final List<ObjectNode> credits = new CopyOnWriteArrayList<>();

  /** Runs after each request has taken effect; the response is lost if it returns true. */
  public volatile BooleanSupplier losesResponse = () -> false;

  private final HttpServer server;

  public FakeGateway() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/credits", this::serve);
    server.start();
  }

  public URI origin() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private void serve(HttpExchange exchange) throws IOException {
    boolean isAuthorized =
        ("Bearer " + API_TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"));
    int status =
        isAuthorized
            ? book(
                (ObjectNode) JsonMapper.shared().readTree(exchange.getRequestBody().readAllBytes()))
            : 401;
    if (!losesResponse.getAsBoolean()) {
      // Closing avoids the 40 ms that Nagle's algorithm adds between this server's two writes.
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(status, 2);
      exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
    }
    exchange.close();
  }

  private int book(ObjectNode credit) {
    for (ObjectNode each : credits) {
      if (each.path("id").equals(credit.path("id"))) {
        return each.equals(credit) ? 200 : 409;
      }
    }
    credits.add(credit);
    return 201;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
