package io.meshpay.site.accounts.custody;

import io.meshpay.client.request.StallName;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteOperation;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.site.accounts.custody.CustodialStall.Status;
import io.meshpay.site.accounts.custody.CustodialStall.Terminal;
import io.meshpay.site.accounts.custody.SiteState.Till;
import java.util.Locale;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The console's operations on stalls, their price lists and terminals. None needs a quorum. */
final class StallOperations {
  private static final int ACTIONS_DEFAULT = 100;
  private static final int ACTIONS_MAX = 500;

  /** The maximum number of logins that a stall can ever have, including revoked ones. */
  private static final int LOGINS_MAX = 200;

  /** An operation that decides from the current state what to record. */
  @FunctionalInterface
  private interface Change {
    ObjectNode apply(SiteRequest request, SiteState state) throws SiteRefusal, LedgerException;
  }

  private final Custody site;
  private final ActionLog actions;
  private final PriceLists prices;

  StallOperations(Custody site) {
    this.site = site;
    actions = site.actions();
    prices = new PriceLists(actions);
  }

  void register(SiteOperations operations) {
    operations
        .console("stalls", _ -> stalls())
        .console("actions", this::actions)
        .console("add-stall", serialized(this::addStall))
        .console("edit-stall", serialized(this::editStall))
        .console("revoke-stall", serialized(this::revokeStall))
        .console("price-list", this::priceList)
        .console("edit-product", serialized(this::editProduct))
        .console("add-terminal", serialized(this::addTerminal))
        .console("revoke-terminal", serialized(this::revokeTerminal))
        .console("end-sales", serialized(this::endSales))
        .console("confirm-restore", serialized(this::confirmRestore));
  }

  private SiteOperation serialized(Change change) {
    return request -> {
      if (request.caller().isBlank()) {
        throw new IllegalArgumentException("the header X-Caller must name the organiser");
      }
      return actions.atomically(() -> change.apply(request, actions.refresh()));
    };
  }

  private ObjectNode stalls() throws LedgerException {
    SiteState state = site.state();
    ObjectNode json =
        CustodyJson.object()
            .put("event", site.plan().event())
            .put("token", site.plan().token())
            .put("timeZone", site.plan().timeZone().getId())
            .put("salesEnded", state.hasSalesEnded())
            .put("restoreUnconfirmed", state.isRestoreUnconfirmed());
    ArrayNode stalls = json.putArray("stalls");
    for (CustodialStall each : state.stalls()) {
      stalls.add(toJson(each));
    }
    return json;
  }

  private ObjectNode actions(SiteRequest request) throws LedgerException {
    long endId =
        request.has("before") ? request.number("before", 0, Long.MAX_VALUE) : Long.MAX_VALUE;
    long limit = request.has("limit") ? request.number("limit", 1, ACTIONS_MAX) : ACTIONS_DEFAULT;
    ObjectNode json = CustodyJson.object();
    ArrayNode list = json.putArray("actions");
    for (SiteAction each : actions.before(endId, (int) limit)) {
      ObjectNode entry =
          list.addObject()
              .put("id", each.id())
              .put("atMillis", each.atMillis())
              .put("caller", each.caller())
              .put("action", each.action())
              .put("stallId", each.stallId())
              .put("subject", subject(each))
              .put("details", details(each));
      if (each.units() > 0) {
        entry.put("units", Long.toString(each.units()));
      }
    }
    return json;
  }

  /** Returns the name of the stall, or the serial of the card, that an action concerns. */
  private String subject(SiteAction action) {
    CustodialStall stall = site.state().find(action.stallId());
    return stall != null
        ? stall.name()
        : action.stallId().replace(CustodialCard.SUBJECT_PREFIX, "");
  }

  private static String details(SiteAction action) {
    return switch (action.action()) {
      case SiteAction.OPEN_SITE -> "";
      case PriceLists.ACTION -> PriceLists.changesIn(action);
      default -> action.details();
    };
  }

  private ObjectNode addStall(SiteRequest request, SiteState state)
      throws SiteRefusal, LedgerException {
    String key = request.key();
    StallSettings settings = edited(StallSettings.named(request.text("name")), request);
    SiteAction earlier = actions.find(key);
    if (earlier != null) {
      requireSame(
          earlier.action().equals(SiteAction.ADD_STALL)
              && state.stall(earlier.stallId()).planned().equals(settings));
      return newLogin(key);
    }
    if (state.hasSalesEnded()) {
      throw new SiteRefusal("SALES_ENDED", "sales have ended, so no stall can be added");
    }
    if (state.stalls().size() >= StallName.STALLS_MAX) {
      throw new SiteRefusal("TOO_MANY", "a site has at most " + StallName.STALLS_MAX + " stalls");
    }
    String id = CustodialStall.addedId(state.lastAddedNumber() + 1);
    CustodialStall stall = CustodialStall.create(site.keys(), id, Status.OPEN, settings);
    requireOwnName(stall, state);
    Terminal first = terminal(key, nextTerminalName(stall));
    actions.change(key, request.caller(), SiteAction.ADD_STALL, stall.with(first), "");
    return newLogin(key);
  }

  private ObjectNode editStall(SiteRequest request, SiteState state)
      throws SiteRefusal, LedgerException {
    CustodialStall known = state.stall(request.text("stallId"));
    CustodialStall stall = known.with(edited(known.settings(), request));
    if (known.status() == Status.RECOVERED) {
      stall = stall.with(Status.OPEN);
    }
    requireOwnName(stall, state);
    String changes = known.settings().changesTo(stall.settings());
    return change(request, SiteAction.EDIT_STALL, known, stall, changes);
  }

  private ObjectNode revokeStall(SiteRequest request, SiteState state)
      throws SiteRefusal, LedgerException {
    CustodialStall known = state.stall(request.text("stallId"));
    if (known.status() == Status.RECOVERED) {
      throw new SiteRefusal(
          "STALL_CLOSED", "enter this stall's fee and payee first, so that it can be paid out");
    }
    return change(request, SiteAction.REVOKE_STALL, known, known.with(Status.REVOKED), "");
  }

  private ObjectNode priceList(SiteRequest request) throws SiteRefusal, LedgerException {
    return prices.current(site.state().stall(request.text("stallId")).id()).toJson();
  }

  private ObjectNode editProduct(SiteRequest request, SiteState state)
      throws SiteRefusal, LedgerException {
    return prices
        .edit(
            request.caller(),
            state.stall(request.text("stallId")).id(),
            request.has("before") ? product(request.object("before")) : null,
            request.has("after") ? product(request.object("after")) : null,
            request.has("position")
                ? (int) request.number("position", 0, SitePlan.PRODUCTS_MAX)
                : null)
        .toJson();
  }

  static SitePlan.Product product(SiteRequest fields) {
    return new SitePlan.Product(
        fields.text("name"), fields.units("priceUnits"), fields.units("depositUnits"));
  }

  private ObjectNode addTerminal(SiteRequest request, SiteState state)
      throws SiteRefusal, LedgerException {
    String key = request.key();
    CustodialStall stall = state.stall(request.text("stallId"));
    SiteAction earlier = actions.find(key);
    if (earlier != null) {
      requireSame(
          earlier.action().equals(SiteAction.ADD_TERMINAL) && earlier.stallId().equals(stall.id()));
      return newLogin(key);
    }
    if (stall.status() != Status.OPEN) {
      throw new SiteRefusal("STALL_CLOSED", "this stall is not open, so it can get no till");
    }
    if (stall.terminals().stream().filter(each -> !each.revoked()).count()
            >= CustodialStall.TERMINALS_MAX
        || stall.terminals().size() >= LOGINS_MAX) {
      throw new SiteRefusal(
          "TOO_MANY",
          "a stall has at most %d tills at a time, and %d in all"
              .formatted(CustodialStall.TERMINALS_MAX, LOGINS_MAX));
    }
    String name =
        request.has("name")
            ? StallName.normalize(request.text("name"), "till name")
            : nextTerminalName(stall);
    actions.change(
        key, request.caller(), SiteAction.ADD_TERMINAL, stall.with(terminal(key, name)), name);
    return newLogin(key);
  }

  private ObjectNode revokeTerminal(SiteRequest request, SiteState state)
      throws SiteRefusal, LedgerException {
    String id = request.text("terminalId");
    Till till = state.till(each -> each.id().equals(id));
    if (till == null) {
      throw new SiteRefusal("UNKNOWN_TERMINAL", "this site has no till with that id");
    }
    CustodialStall stall = till.stall().with(till.terminal().revoke());
    return change(request, SiteAction.REVOKE_TERMINAL, till.stall(), stall, till.terminal().name());
  }

  private ObjectNode endSales(SiteRequest request, SiteState state) throws LedgerException {
    JsonNode ended = request.body().path("ended");
    if (request.has("ended") && !ended.isBoolean()) {
      throw new IllegalArgumentException("ended must be true or false");
    }
    boolean isEnding = !request.has("ended") || ended.booleanValue();
    if (isEnding != state.hasSalesEnded()) {
      actions.record(
          request.caller(), isEnding ? SiteAction.END_SALES : SiteAction.RESUME_SALES, "", "");
    }
    return CustodyJson.object().put("salesEnded", isEnding);
  }

  private ObjectNode confirmRestore(SiteRequest request, SiteState state) throws LedgerException {
    if (state.isRestoreUnconfirmed()) {
      actions.record(request.caller(), SiteAction.CONFIRM_RESTORE, "", "");
    }
    return CustodyJson.object().put("restoreUnconfirmed", false);
  }

  private ObjectNode change(
      SiteRequest request,
      String action,
      CustodialStall before,
      CustodialStall after,
      String details)
      throws LedgerException {
    if (!after.equals(before)) {
      actions.change(request.caller(), action, after, details);
    }
    return toJson(after);
  }

  private static StallSettings edited(StallSettings known, SiteRequest request) {
    return new StallSettings(
        request.has("name") ? request.text("name") : known.name(),
        request.has("feeBasisPoints")
            ? (int) request.number("feeBasisPoints", 0, StallSettings.FEE_BASIS_POINTS_MAX)
            : known.feeBasisPoints(),
        request.has("payeeName") ? request.text("payeeName") : known.payeeName(),
        request.has("iban") ? request.text("iban") : known.iban(),
        request.has("refundLimitUnits")
            ? request.units("refundLimitUnits")
            : known.refundLimitUnits());
  }

  private static void requireOwnName(CustodialStall stall, SiteState state) throws SiteRefusal {
    if (stall.status() == Status.OPEN && state.namesake(stall) != null) {
      throw new SiteRefusal(
          "NAME_TAKEN",
          "another stall has this name, and payers could not tell the two apart; choose another");
    }
  }

  private static void requireSame(boolean isSameRequest) throws SiteRefusal {
    if (!isSameRequest) {
      throw new SiteRefusal("KEY_REUSED", "idempotency key reused with a different request");
    }
  }

  private static String nextTerminalName(CustodialStall stall) {
    return "Till " + (stall.terminals().size() + 1);
  }

  private Terminal terminal(String key, String name) {
    String hash = CustodialKeys.loginHash(site.keys().login(key));
    return new Terminal(name, hash, site.keys().pinHash(hash, site.keys().pin(key)), false, false);
  }

  /** Returns the login that the request with this key has created. */
  private ObjectNode newLogin(String key) throws LedgerException {
    String login = site.keys().login(key);
    String hash = CustodialKeys.loginHash(login);
    Till till =
        Objects.requireNonNull(actions.refresh().till(each -> each.loginHash().equals(hash)));
    return CustodyJson.object()
        .put("stallId", till.stall().id())
        .put("terminalId", till.terminal().id())
        .put("terminalName", till.terminal().name())
        .put("login", login)
        .put("pin", site.keys().pin(key));
  }

  private ObjectNode toJson(CustodialStall stall) throws LedgerException {
    ObjectNode json = CustodyJson.MAPPER.valueToTree(stall.settings());
    json.put("id", stall.id())
        .put("address", stall.address())
        .put("status", stall.status().name().toLowerCase(Locale.ROOT))
        .put("refundRemainingUnits", Long.toString(site.refundLimit().remainingUnits(stall)));
    ArrayNode terminals = json.putArray("terminals");
    for (Terminal each : stall.terminals()) {
      terminals
          .addObject()
          .put("id", each.id())
          .put("name", each.name())
          .put("revoked", each.revoked());
    }
    return json;
  }
}
