package io.meshpay.site.desk;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.meshpay.command.Output;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The credits and withdrawals of the gateway's HTTP API, in memory and with injectable faults. The
 * browser tests use the real gateway.
 */
public final class FakeGateway implements AutoCloseable {
  public static final String API_TOKEN = "0123456789abcdef-api-token";

  public final List<ObjectNode> credits = new CopyOnWriteArrayList<>();
  final List<ObjectNode> withdrawals = new CopyOnWriteArrayList<>();
  final FakeCard card = new FakeCard();

  /** Runs after each POST has taken effect; the response is lost if it returns true. */
  public volatile BooleanSupplier losesResponse = () -> false;

  volatile boolean refusesPosts;
  volatile boolean paysCredits = true;

  /** Whether it has the operations of a site. */
  volatile boolean hasSite;

  volatile boolean hasSalesEnded;

  private final LongSupplier clockMillis;
  private final HttpServer server;

  public FakeGateway(LongSupplier clockMillis) throws IOException {
    this.clockMillis = clockMillis;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
  }

  public URI origin() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  ObjectNode withdraw(String address, long sequenceNumber, String to, String status) {
    ObjectNode withdrawal =
        Output.object()
            .put("number", Integer.toString(withdrawals.size() + 1))
            .put("address", address)
            .put("sequenceNumber", Long.toString(sequenceNumber))
            .put("to", to)
            .put("token", "USD")
            .put("amount", "5.00")
            .put("status", status);
    withdrawals.add(withdrawal);
    return withdrawal;
  }

  private void serve(HttpExchange exchange) throws IOException {
    ObjectNode body = Output.object();
    String path = exchange.getRequestURI().getPath();
    boolean isSiteQuery = path.equals("/till/stall-names") || path.equals("/console/balance");
    boolean isPost = exchange.getRequestMethod().equals("POST") && !isSiteQuery;
    int status;
    if (!("Bearer " + API_TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      status = 401;
    } else if (isSiteQuery) {
      status = hasSite ? 200 : 404;
      String address =
          JsonMapper.shared()
              .readTree(exchange.getRequestBody().readAllBytes())
              .path("address")
              .asString("");
      body.put("salesEnded", hasSalesEnded)
          .put("units", credited(address, "paid_out"))
          .put("lockedUnits", "0")
          .put("pendingUnits", credited(address, "booked"));
    } else if (path.startsWith("/desk/")) {
      JsonNode request = JsonMapper.shared().readTree(exchange.getRequestBody().readAllBytes());
      status = card.serve(this, path.substring("/desk/".length()), request, body);
    } else if (isPost) {
      status =
          refusesPosts
              ? 503
              : post(
                  exchange.getRequestURI().getPath(),
                  (ObjectNode)
                      JsonMapper.shared().readTree(exchange.getRequestBody().readAllBytes()));
    } else {
      status = get(exchange.getRequestURI(), body);
    }
    if (!isPost || !losesResponse.getAsBoolean()) {
      byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
      // Closing avoids the 40 ms that Nagle's algorithm adds between this server's two writes.
      exchange.getResponseHeaders().add("Connection", "close");
      exchange.sendResponseHeaders(status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
    exchange.close();
  }

  private String credited(String address, String status) {
    return Long.toString(
        credits.stream()
            .filter(each -> each.path("address").asString("").equals(address))
            .filter(each -> each.path("status").asString().equals(status))
            .mapToLong(each -> TestNode.USD.parseAmount(each.path("amount").asString()))
            .sum());
  }

  private int get(URI uri, ObjectNode body) {
    String path = uri.getPath().substring(1);
    if (path.startsWith("credits/")) {
      Optional<ObjectNode> found = credit(path.substring("credits/".length()));
      found.ifPresent(body::setAll);
      return found.isPresent() ? 200 : 404;
    }
    Matcher query =
        Pattern.compile("limit=(\\d+)(?:&after=(\\d+))?(?:&address=(\\w+))?")
            .matcher(uri.getQuery());
    assertTrue(query.matches());
    body.putArray(path)
        .addAll(
            (path.equals("credits") ? credits : withdrawals)
                .stream()
                    .skip(query.group(2) == null ? 0 : Long.parseLong(query.group(2)))
                    .filter(
                        each ->
                            query.group(3) == null
                                || each.path("address").asString().equals(query.group(3)))
                    .limit(Long.parseLong(query.group(1)))
                    .toList());
    return 200;
  }

  private Optional<ObjectNode> credit(String id) {
    return credits.stream().filter(each -> each.path("id").asString().equals(id)).findFirst();
  }

  /** Books a credit and returns the HTTP status. */
  int book(ObjectNode request) {
    ObjectNode known = credit(request.path("id").asString()).orElse(null);
    if (known != null) {
      return known.deepCopy().retain(request.propertyNames()).equals(request) ? 200 : 409;
    }
    credits.add(
        request
            .put("number", Integer.toString(credits.size() + 1))
            .put("status", paysCredits ? "paid_out" : "booked")
            .put("bookedAt", Instant.ofEpochMilli(clockMillis.getAsLong()).toString()));
    return 201;
  }

  private int post(String path, ObjectNode request) {
    if (path.equals("/credits")) {
      return book(request);
    }
    ObjectNode withdrawal = withdrawals.get(Integer.parseInt(path.replaceAll("\\D", "")) - 1);
    String status = withdrawal.path("status").asString();
    if (path.endsWith("/paid")
        ? status.equals("payable") || status.equals("held")
        : status.equals("payable") && !withdrawal.has("order")) {
      withdrawal.remove("order");
      withdrawal.put("status", "paid").setAll(request);
      withdrawal.put("paidAt", Instant.ofEpochMilli(clockMillis.getAsLong()).toString());
      return 201;
    }
    return withdrawal.path("reference").equals(request.path("reference")) ? 200 : 409;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
