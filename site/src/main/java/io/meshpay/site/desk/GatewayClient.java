package io.meshpay.site.desk;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.GatewayConnection.Reply;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A blocking client for the gateway's HTTP API ({@code docs/reference/gateway-api.yaml}).
 * Thread-safe.
 */
public final class GatewayClient implements AutoCloseable {
  /** The longest page that the gateway returns. */
  static final int PAGE_ENTRIES_MAX = 1_000;

  private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration AWAIT_POLL = Duration.ofMillis(50);
  private static final JsonMapper JSON = JsonMapper.shared();

  /** The gateway's final decision on an idempotent request. */
  public sealed interface Decision {}

  /**
   * The ledger contains the entry.
   *
   * @param isNew false if an earlier request with the same idempotency key made it
   */
  public record Recorded(boolean isNew) implements Decision {}

  /** The gateway refused, and nothing changed. */
  public record Rejected(String reason) implements Decision {}

  /**
   * A credit in the ledger.
   *
   * @param number its position there
   * @param hasArrived whether the gateway has paid it to its account
   */
  record Credit(
      long number,
      String id,
      String name,
      String token,
      String amount,
      long bookedMillis,
      boolean hasArrived) {
    boolean isSameBooking(Credit other) {
      return number == other.number && id.equals(other.id) && bookedMillis == other.bookedMillis;
    }
  }

  /**
   * A withdrawal in the ledger.
   *
   * @param number its position in the ledger, which a restore can change
   * @param status as in the gateway's API, or {@code ordered} if a bank order contains it
   * @param reference the reference of its payout; empty while it is unpaid
   * @param paidMillis when its payout was recorded; 0 while it is unpaid
   */
  record Withdrawal(
      long number,
      long sequenceNumber,
      String to,
      String token,
      String amount,
      String status,
      String reference,
      long paidMillis) {}

  /** Something that the gateway's ledger is about to show. */
  @FunctionalInterface
  interface Condition {
    boolean holds() throws GatewayException;
  }

  private record Response(int status, JsonNode body) {}

  @FunctionalInterface
  private interface Request {
    Reply send() throws IOException;
  }

  private final GatewayConnection connection;

  private GatewayClient(GatewayConnection connection) {
    this.connection = connection;
  }

  /** Reads the API token and the certificate. Does not contact the gateway. */
  public static GatewayClient open(WebConfig.Gateway settings) throws OperatorException {
    return new GatewayClient(GatewayConnection.open(settings));
  }

  /** Polls for a short time, and returns whether the condition has come to hold. */
  static boolean await(Condition condition) throws GatewayException {
    long endNanos = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
    try {
      while (!condition.holds()) {
        if (System.nanoTime() - endNanos >= 0) {
          return false;
        }
        Thread.sleep(AWAIT_POLL);
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Returns the connection, for site operations. It closes with this client. */
  public GatewayConnection connection() {
    return connection;
  }

  /** Checks that the gateway accepts the API token and can read its ledger. */
  public void check() throws GatewayException {
    var _ = get("/credits?limit=1");
  }

  /** Books a credit once per {@code id}. */
  public Decision credit(String id, String address, Token token, long amount, String name)
      throws GatewayException {
    ObjectNode body =
        JSON.createObjectNode()
            .put("id", id)
            .put("address", address)
            .put("amount", token.format(amount))
            .put("token", token.symbol())
            .put("name", name);
    return decide("/credits", body);
  }

  /** Records a payout, unless the withdrawal is not payable or is in a bank order. */
  Decision claim(Withdrawal withdrawal, String reference) throws GatewayException {
    return decide(
        "/withdrawals/" + withdrawal.number() + "/claim",
        JSON.createObjectNode().put("reference", reference));
  }

  /** Records a payout that has been made, even if the withdrawal is on hold or in a bank order. */
  Decision markPaid(Withdrawal withdrawal, String reference) throws GatewayException {
    return decide(
        "/withdrawals/" + withdrawal.number() + "/paid",
        JSON.createObjectNode().put("reference", reference));
  }

  /** Returns the credit with this id, or null if the ledger has none. */
  @Nullable Credit findCredit(String id) throws GatewayException {
    String path = "/credits/" + URLEncoder.encode(id, StandardCharsets.UTF_8);
    Response response = send(() -> connection.get(path), 200, 404);
    return response.status() == 404 ? null : parse("credits", () -> credit(response.body()));
  }

  /** Returns whether the gateway has paid the credit with this id to its account. */
  boolean hasArrived(String id) throws GatewayException {
    Credit credit = findCredit(id);
    return credit != null && credit.hasArrived();
  }

  /** Returns the next page of credits, in booking order. */
  List<Credit> creditsAfter(long number) throws GatewayException {
    return list("credits", number, "", GatewayClient::credit);
  }

  private static Credit credit(JsonNode json) {
    return new Credit(
        Long.parseLong(text(json, "number")),
        text(json, "id"),
        text(json, "name"),
        text(json, "token"),
        text(json, "amount"),
        Instant.parse(text(json, "bookedAt")).toEpochMilli(),
        text(json, "status").equals("paid_out"));
  }

  /** Returns all withdrawals of a valid address, oldest first. */
  List<Withdrawal> withdrawalsOf(String address) throws GatewayException {
    List<Withdrawal> all = new ArrayList<>();
    List<Withdrawal> page;
    do {
      long after = all.isEmpty() ? 0 : all.getLast().number();
      page = list("withdrawals", after, "&address=" + address, GatewayClient::withdrawal);
      all.addAll(page);
    } while (page.size() == PAGE_ENTRIES_MAX);
    return all;
  }

  private static Withdrawal withdrawal(JsonNode json) {
    return new Withdrawal(
        Long.parseLong(text(json, "number")),
        Long.parseLong(text(json, "sequenceNumber")),
        text(json, "to"),
        text(json, "token"),
        text(json, "amount"),
        json.has("order") ? "ordered" : text(json, "status"),
        json.path("reference").asString(""),
        json.has("paidAt") ? Instant.parse(text(json, "paidAt")).toEpochMilli() : 0);
  }

  private <T> List<T> list(String name, long after, String filter, Function<JsonNode, T> parse)
      throws GatewayException {
    JsonNode body = get("/" + name + "?limit=" + PAGE_ENTRIES_MAX + "&after=" + after + filter);
    return parse(name, () -> body.required(name).valueStream().map(parse).toList());
  }

  private <T> T parse(String name, Supplier<T> parser) throws GatewayException {
    try {
      return parser.get();
    } catch (JacksonException | IllegalArgumentException | DateTimeException e) {
      throw new GatewayException(
          "cannot read the %s of the gateway at %s: %s; upgrade it to this version of MeshPay"
              .formatted(name, connection.origin(), FailureText.describe(e)),
          e);
    }
  }

  private static String text(JsonNode json, String field) {
    return json.required(field).asString();
  }

  private JsonNode get(String path) throws GatewayException {
    return send(() -> connection.get(path), 200).body();
  }

  private Decision decide(String path, ObjectNode body) throws GatewayException {
    Response response = send(() -> connection.post(path, body.toString()), 200, 201, 400, 409);
    return response.status() < 400
        ? new Recorded(response.status() == 201)
        : new Rejected(response.body().path("error").asString(""));
  }

  private Response send(Request request, Integer... expectedStatuses) throws GatewayException {
    try {
      Reply reply = request.send();
      if (!List.of(expectedStatuses).contains(reply.status())) {
        throw connection.unexpected(reply);
      }
      return new Response(reply.status(), reply.json());
    } catch (IOException e) {
      throw new GatewayException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
