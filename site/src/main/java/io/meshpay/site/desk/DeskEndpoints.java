package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.api.JsonFields;
import io.meshpay.site.desk.Operation.Kind;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts between the JSON of the desk API and {@link Desk}. Amounts are decimal strings in the
 * smallest unit of the cashier's token.
 */
final class DeskEndpoints {
  /** Bounds the lists in a response. */
  private static final int LISTED_MAX = 20;

  private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,18}");

  /** Every endpoint takes a POST with a JSON object. */
  enum Endpoint {
    LOGIN,
    SHIFT,
    VISITOR,
    TOP_UP,
    CASH_OUT,
    TOP_UPS,
    CORRECT,
    CARD,
    CHANGE_CARD,
    CLOSE_SHIFT;

    /** The last segment of the path, and the label in metrics. */
    String segment() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The request is malformed, so no attempt to send it can have moved money. */
  static final class InvalidRequest extends Exception {
    private static final long serialVersionUID = 1;

    InvalidRequest(RuntimeException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Finds the cashier of a request. */
  @FunctionalInterface
  interface Login {
    Cashier authenticate() throws UnknownLogin, IOException;
  }

  /** The login is unknown or revoked. */
  static final class UnknownLogin extends Exception {
    private static final long serialVersionUID = 1;
  }

  private final Desk desk;
  private final GatewayClient gateway;
  private final TopUpPolicy policy;

  /** Runs requests one at a time, in their order of arrival. */
  private final ReentrantLock turn = new ReentrantLock(/* fair= */ true);

  DeskEndpoints(Desk desk, GatewayClient gateway, TopUpPolicy policy) {
    this.desk = desk;
    this.policy = policy;
    this.gateway = gateway;
  }

  /** Authenticates a request only when its turn has come, so a revocation stops waiting ones. */
  ObjectNode call(Endpoint endpoint, Login login, String body)
      throws UnknownLogin, InvalidRequest, DeskRefusal, GatewayException, IOException {
    // These change nothing at the desk, and reading a card may wait for a quorum.
    if (endpoint == Endpoint.LOGIN || endpoint == Endpoint.CARD) {
      return run(endpoint, login.authenticate(), body);
    }
    ObjectNode result;
    turn.lock();
    try {
      result = run(endpoint, login.authenticate(), body);
    } finally {
      turn.unlock();
    }
    return endpoint == Endpoint.TOP_UP
        ? result.put("arrived", awaitArrival(result.path("key").asString()))
        : result;
  }

  /** The top-up is booked, so a failure here must not make its outcome look unknown. */
  private boolean awaitArrival(String key) {
    try {
      return GatewayClient.await(() -> gateway.hasArrived(Operation.LEDGER_ID_PREFIX + key));
    } catch (GatewayException _) {
      return false;
    }
  }

  private ObjectNode run(Endpoint endpoint, Cashier cashier, String body)
      throws InvalidRequest, DeskRefusal, GatewayException, IOException {
    return switch (endpoint) {
      case LOGIN ->
          Output.object().put("cashier", cashier.name()).put("token", cashier.token().symbol());
      case SHIFT -> standing(cashier);
      case VISITOR -> {
        JsonFields fields = parse(() -> JsonFields.parse(body, "address", "secret"));
        yield visitor(cashier, parse(() -> address(fields)), parse(() -> recipient(fields)));
      }
      case TOP_UP -> completed(desk.topUp(cashier, parse(() -> topUp(cashier, body))));
      case CASH_OUT -> {
        JsonFields fields =
            parse(
                () ->
                    JsonFields.parse(body, "key", "address", "units", "sequenceNumber", "secret"));
        CardHolder holder = holder(body);
        Operation cashOut = parse(() -> cashOut(cashier, fields).onCard(holder.serial()));
        yield completed(
            holder.serial().isEmpty()
                ? desk.cashOut(cashOut, parse(() -> recipient(fields)))
                : desk.cashOutCard(cashOut, holder, Secrets.CARD_RECIPIENT));
      }
      case TOP_UPS ->
          Output.object()
              .set(
                  "topUps",
                  topUps(cashier, parse(() -> address(JsonFields.parse(body, "address")))));
      case CORRECT -> completed(desk.correct(parse(() -> correction(cashier, body)), holder(body)));
      case CARD -> card(cashier, holder(body));
      case CHANGE_CARD -> {
        Operation change = parse(() -> cardChange(cashier, body));
        String secret = parse(() -> newSecret(change.kind(), body));
        yield completed(desk.changeCard(change, holder(body), secret));
      }
      case CLOSE_SHIFT -> {
        Operation closing = parse(() -> closing(cashier, body));
        yield completed(desk.closeShift(cashier, closing))
            .set("totals", desk.shiftClosedBy(cashier, closing).toJson());
      }
    };
  }

  private static <T> T parse(Supplier<T> parser) throws InvalidRequest {
    try {
      return parser.get();
    } catch (IllegalArgumentException | InvalidAddressException e) {
      throw new InvalidRequest(e);
    }
  }

  private static Operation topUp(Cashier cashier, String body) {
    JsonFields fields =
        JsonFields.parse(body, List.of("key", "address", "units"), List.of("serial"));
    return new Operation(
            Kind.TOP_UP,
            fields.text("key"),
            cashier.name(),
            address(fields),
            cashier.token(),
            number(fields, "units", 1),
            0)
        .onCard(fields.textOrEmpty("serial"));
  }

  private static Operation cashOut(Cashier cashier, JsonFields fields) {
    return new Operation(
        Kind.CASH_OUT,
        fields.text("key"),
        cashier.name(),
        address(fields),
        cashier.token(),
        number(fields, "units", 1),
        number(fields, "sequenceNumber", 0));
  }

  private static Operation correction(Cashier cashier, String body) {
    JsonFields fields =
        JsonFields.parse(
            body, List.of("key", "topUp", "address", "units", "sequenceNumber"), List.of("serial"));
    return new Operation(
        Kind.CORRECTION,
        fields.text("key"),
        cashier.name(),
        address(fields),
        cashier.token(),
        number(fields, "units", 1),
        number(fields, "sequenceNumber", 0),
        fields.text("topUp"),
        "",
        null,
        fields.textOrEmpty("serial"));
  }

  private static CardHolder holder(String body) throws InvalidRequest {
    return parse(() -> CardHolder.parse(body));
  }

  private static Operation cardChange(Cashier cashier, String body) {
    JsonFields fields = JsonFields.parse(body, "key", "kind", "serial");
    Kind kind =
        Arrays.stream(Kind.values())
            .filter(each -> each.changesCard() && each.name().equals(fields.text("kind")))
            .findAny()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "invalid kind: expected a change of a card, such as CARD_BLOCK"));
    String wallet = kind == Kind.CARD_MOVE ? address(JsonFields.parse(body, "address")) : "";
    return new Operation(
        kind,
        fields.text("key"),
        cashier.name(),
        wallet,
        cashier.token(),
        0,
        0,
        "",
        "",
        null,
        fields.text("serial"));
  }

  private static String newSecret(Kind kind, String body) {
    return switch (kind) {
      case CARD_PIN -> JsonFields.parse(body, "newPin").text("newPin");
      case CARD_REPLACE -> JsonFields.parse(body, "newCard").text("newCard");
      default -> "";
    };
  }

  private static Operation closing(Cashier cashier, String body) {
    JsonFields fields = JsonFields.parse(body, List.of("key"), List.of("countedUnits"));
    Long counted = fields.has("countedUnits") ? number(fields, "countedUnits", 0) : null;
    return new Operation(
        Kind.CLOSE_SHIFT,
        fields.text("key"),
        cashier.name(),
        "",
        cashier.token(),
        0,
        0,
        "",
        "",
        counted,
        "");
  }

  /** Without a secret, returns the empty string, which is no withdrawal's recipient. */
  private static String recipient(JsonFields fields) {
    String secret = fields.text("secret");
    return secret.isEmpty() ? "" : Secrets.cashRecipient(secret);
  }

  private static String address(JsonFields fields) {
    PublicKey account = Address.parse(fields.text("address"));
    if (!AccountKeys.isAcceptable(account)) {
      throw new IllegalArgumentException("invalid address: its key is not valid for an account");
    }
    return Address.format(account);
  }

  static long number(JsonFields fields, String name, long min) {
    String text = fields.text(name);
    if (!NUMBER.matcher(text).matches() || Long.parseLong(text) < min) {
      throw new IllegalArgumentException(name + " must be a whole number of at least " + min);
    }
    return Long.parseLong(text);
  }

  private ObjectNode standing(Cashier cashier) throws GatewayException {
    Desk.Standing standing = desk.standing(cashier);
    Shift shift = standing.shift();
    BigInteger unjournaled =
        standing.unjournaled().stream()
            .map(each -> BigInteger.valueOf(each.amount()))
            .reduce(BigInteger.ZERO, BigInteger::add);
    ObjectNode json =
        Output.object()
            .put("remainingUnits", Long.toString(standing.remaining()))
            .put("unjournaledUnits", unjournaled.toString());
    json.set("totals", shift.toJson());
    json.putArray("unresolved")
        .addAll(shift.unresolved().stream().limit(LISTED_MAX).map(JournalEntry::toJson).toList());
    json.putArray("notArrived")
        .addAll(desk.notArrived(cashier, LISTED_MAX).stream().map(JournalEntry::toJson).toList());
    json.putArray("recent")
        .addAll(
            shift.entries().reversed().stream()
                .filter(each -> each.state() == JournalEntry.State.DONE)
                .filter(each -> !each.operation().address().isEmpty())
                .limit(LISTED_MAX)
                .map(JournalEntry::toJson)
                .toList());
    return json;
  }

  private ArrayNode topUps(Cashier cashier, String address) throws GatewayException {
    ArrayNode list = Output.object().arrayNode();
    for (Desk.PastTopUp each : desk.topUpsOf(address, cashier.token(), LISTED_MAX)) {
      ObjectNode json =
          each.entry()
              .toJson()
              .put("ageMillis", Long.toString(each.ageMillis()))
              .put("correctedUnits", Long.toString(each.corrected()))
              .put(
                  "correctionRecipient",
                  Secrets.correctionRecipient(each.entry().operation().key()));
      Desk.CashWithdrawal confirmed = each.confirmed();
      if (confirmed != null) {
        json.putObject("confirmed")
            .put("sequenceNumber", Long.toString(confirmed.sequenceNumber()))
            .put("units", Long.toString(confirmed.amount()));
      }
      list.add(json);
    }
    return list;
  }

  /** Adds what the page needs to refuse a top-up, or to ask again, before cash changes hands. */
  private void addTopUpFacts(ObjectNode json, Cashier cashier, String address)
      throws GatewayException {
    Token token = cashier.token();
    boolean hasSalesEnded = policy.hasSalesEnded();
    json.put("salesEnded", hasSalesEnded)
        .put("largeUnits", Long.toString(policy.largeUnits(token)))
        .set("topUps", topUps(cashier, address));
    Long room = hasSalesEnded ? null : desk.room(address, token);
    if (room != null) {
      json.put("roomUnits", room.toString());
    }
  }

  private ObjectNode visitor(Cashier cashier, String address, String recipient)
      throws GatewayException {
    ObjectNode json =
        Output.object().put("remainingUnits", Long.toString(desk.standing(cashier).remaining()));
    // A cash-out must work without a quorum.
    if (recipient.isEmpty()) {
      addTopUpFacts(json, cashier, address);
    }
    return withWithdrawals(json, desk.cashWithdrawals(cashier, address, recipient).stream());
  }

  /** Lists the cash-outs that have left the card and that no cashier has paid. */
  private ObjectNode card(Cashier cashier, CardHolder holder) throws DeskRefusal, GatewayException {
    ObjectNode card = new CardClient(gateway).find(cashier, holder);
    return withWithdrawals(
        card,
        desk
            .cashWithdrawals(cashier, card.required("address").asString(), Secrets.CARD_RECIPIENT)
            .stream()
            .filter(each -> !each.status().equals("paid") && !each.status().equals("voided")));
  }

  private static ObjectNode withWithdrawals(ObjectNode json, Stream<Desk.CashWithdrawal> listed) {
    ArrayNode withdrawals = json.putArray("withdrawals");
    for (Desk.CashWithdrawal each : listed.limit(LISTED_MAX).toList()) {
      ObjectNode withdrawal =
          withdrawals
              .addObject()
              .put("sequenceNumber", Long.toString(each.sequenceNumber()))
              .put("units", Long.toString(each.amount()))
              .put("status", each.status());
      if (!each.paidBy().isEmpty()) {
        withdrawal.put("paidBy", each.paidBy());
      }
      if (each.paidMillis() != 0) {
        withdrawal.put("paidAtMillis", Long.toString(each.paidMillis()));
      }
    }
    return json;
  }

  private static ObjectNode completed(Desk.Completed completed) {
    return completed.entry().toJson().put("repeat", completed.isRepeat());
  }
}
