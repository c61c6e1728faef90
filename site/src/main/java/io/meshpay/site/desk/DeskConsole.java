package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.JsonFields;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.console.ConsoleOperation;
import io.meshpay.site.console.ConsoleRequest;
import io.meshpay.site.desk.DeskRefusal.Code;
import io.meshpay.site.desk.Operation.Kind;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The console's operations on cashiers and drawers. Each change is journaled under its idempotency
 * key, so a late repeat cannot undo a later change. Only a replay needs the gateway.
 */
final class DeskConsole {
  private static final Map<String, Kind> DIRECTIONS =
      Map.of("float", Kind.FLOAT, "fromSafe", Kind.FROM_SAFE, "toSafe", Kind.TO_SAFE);

  /** Supplies the desk, or says why it is off. */
  @FunctionalInterface
  interface DeskSource {
    Desk get() throws IOException;
  }

  private final DeskSource desk;
  private final CashierFile cashiers;
  private final Path secretFile;

  /**
   * @param secretFile its contents derive a new login's code from the request's key, so that a
   *     repeat returns the same code although no file holds it
   */
  DeskConsole(DeskSource desk, CashierFile cashiers, Path secretFile) {
    this.desk = desk;
    this.cashiers = cashiers;
    this.secretFile = secretFile;
  }

  Map<String, ConsoleOperation> operations() {
    return Map.of(
        "cashiers", refusing(_ -> cashiers()),
        "add-cashier", refusing(this::add),
        "limit-cashier", refusing(this::limit),
        "revoke-cashier", refusing(this::revoke),
        "drawers", refusing(_ -> drawers()),
        "move-cash", refusing(this::moveCash),
        "count-drawer", refusing(this::countDrawer),
        "replay-desk", refusing(this::replay));
  }

  private static ConsoleOperation refusing(ConsoleOperation operation) {
    return request -> {
      try {
        return operation.call(request);
      } catch (DeskRefusal e) {
        throw ApiRefusal.conflict(e.code().name(), e.getMessage());
      } catch (IllegalArgumentException e) {
        throw ApiRefusal.invalid(e.getMessage());
      }
    };
  }

  private ObjectNode cashiers() throws IOException {
    ObjectNode json = Output.object();
    ArrayNode list = json.putArray("cashiers");
    for (Cashier each : cashiers.read()) {
      list.addObject()
          .put("name", each.name())
          .put("limitUnits", Long.toString(each.limit()))
          .put("remainingUnits", Long.toString(desk.get().remaining(each)))
          .put("revoked", each.isRevoked());
    }
    return json;
  }

  private ObjectNode add(ConsoleRequest request) throws DeskRefusal, IOException {
    JsonFields fields = JsonFields.parse(request.body(), "key", "name", "limitUnits");
    String code = Secrets.loginCode(Files.readString(secretFile), fields.text("key"));
    long limit = DeskEndpoints.number(fields, "limitUnits", 1);
    Cashier added =
        new Cashier(fields.text("name"), cashiers.siteToken(), limit, LoginCodes.hash(code));
    Operation operation = operation(Kind.ADD_CASHIER, request, fields, added, limit);
    perform(request, operation, _ -> cashiers.add(added));
    return Output.object().put("name", added.name()).put("code", code);
  }

  private ObjectNode limit(ConsoleRequest request) throws DeskRefusal, IOException {
    JsonFields fields = JsonFields.parse(request.body(), "key", "name", "limitUnits");
    long limit = DeskEndpoints.number(fields, "limitUnits", 1);
    Cashier cashier = cashiers.named(fields.text("name"));
    Operation operation = operation(Kind.LIMIT_CASHIER, request, fields, cashier, limit);
    perform(request, operation, _ -> cashiers.limit(cashier.name(), limit));
    return Output.object().put("name", cashier.name());
  }

  private ObjectNode revoke(ConsoleRequest request) throws DeskRefusal, IOException {
    JsonFields fields = JsonFields.parse(request.body(), "key", "name");
    Cashier cashier = cashiers.named(fields.text("name"));
    Operation operation = operation(Kind.REVOKE_CASHIER, request, fields, cashier, 0);
    perform(request, operation, _ -> cashiers.revoke(cashier.name()));
    return Output.object().put("name", cashier.name());
  }

  private ObjectNode drawers() throws IOException {
    return Drawers.of(cashiers.siteToken(), cashiers.read(), desk.get().entries()).toJson();
  }

  private ObjectNode moveCash(ConsoleRequest request) throws DeskRefusal, IOException {
    JsonFields fields = JsonFields.parse(request.body(), "key", "cashier", "direction", "units");
    Kind kind = DIRECTIONS.get(fields.text("direction"));
    if (kind == null) {
      throw new IllegalArgumentException("invalid direction: expected float, fromSafe or toSafe");
    }
    long units = DeskEndpoints.number(fields, "units", 1);
    Cashier cashier = drawerOwner(fields);
    perform(
        request,
        operation(kind, request, fields, cashier, units),
        journal -> {
          BigInteger expected = Shift.open(cashier, journal).expected();
          if (kind == Kind.TO_SAFE && BigInteger.valueOf(units).compareTo(expected) > 0) {
            throw new DeskRefusal(
                Code.EXCEEDS_DRAWER,
                "the drawer should hold only %s; check the amount, or record its float first"
                    .formatted(cashier.token().format(expected)));
          }
        });
    return Shift.open(cashier, desk.get().entries()).toJson();
  }

  /** The request names its shift, because the cashier may close it at the same moment. */
  private ObjectNode countDrawer(ConsoleRequest request) throws DeskRefusal, IOException {
    JsonFields fields = JsonFields.parse(request.body(), "key", "cashier", "shift", "countedUnits");
    Cashier cashier = drawerOwner(fields);
    Operation count = operation(Kind.COUNT, request, fields, cashier, 0);
    long number = count.sequenceNumber();
    perform(
        request,
        count,
        journal -> {
          List<Shift> shifts = Shift.all(cashier, journal);
          if (number > shifts.size()) {
            throw new DeskRefusal(
                Code.UNKNOWN_SHIFT,
                "cashier %s has no shift %d; load the drawers again"
                    .formatted(cashier.name(), number));
          }
          shifts.get((int) number - 1).requireResolved();
        });
    return Shift.all(cashier, desk.get().entries()).get((int) number - 1).toJson();
  }

  private ObjectNode replay(ConsoleRequest request) throws GatewayException, IOException {
    request.record(LoginCodes.newCode(), "", null);
    return desk.get().replay().toJson();
  }

  /** A drawer outlives a cashier whom {@code site.toml} no longer lists. */
  private Cashier drawerOwner(JsonFields fields) throws DeskRefusal, IOException {
    String name = fields.text("cashier");
    return Drawers.owners(cashiers.siteToken(), cashiers.read(), desk.get().entries()).stream()
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElseThrow(() -> DeskRefusal.unknownCashier(name));
  }

  private static Operation operation(
      Kind kind, ConsoleRequest request, JsonFields fields, Cashier cashier, long amount) {
    boolean isCount = kind == Kind.COUNT;
    return new Operation(
        kind,
        fields.text("key"),
        cashier.name(),
        "",
        cashier.token(),
        amount,
        isCount ? DeskEndpoints.number(fields, "shift", 1) : 0,
        "",
        request.organiser(),
        isCount ? DeskEndpoints.number(fields, "countedUnits", 0) : null,
        "");
  }

  private void perform(ConsoleRequest request, Operation operation, Desk.LocalStep step)
      throws DeskRefusal, IOException {
    desk.get().performLocally(operation, step);
    Long units = operation.amount() > 0 ? Long.valueOf(operation.amount()) : operation.counted();
    String direction =
        DIRECTIONS.keySet().stream()
            .filter(name -> DIRECTIONS.get(name) == operation.kind())
            .findAny()
            .orElse("");
    request.record(operation.key(), operation.cashier(), units, direction);
  }
}
