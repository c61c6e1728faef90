package io.meshpay.site.accounts.admin;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.meshpay.client.request.StallName;
import io.meshpay.gateway.bank.BankRecipient;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.PriceLists;
import io.meshpay.site.accounts.action.SiteState;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.admin.ConsoleChanges.Call;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.CustodialStall.Status;
import io.meshpay.site.accounts.plan.CustodialStall.Terminal;
import io.meshpay.site.accounts.plan.PriceList;
import io.meshpay.site.accounts.plan.ProductColours;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.ClockRequest.RecordClockChange;
import io.meshpay.site.contract.PayoutRequest.SetBankAccount;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.StallRequest.AddStall;
import io.meshpay.site.contract.StallRequest.AddTerminal;
import io.meshpay.site.contract.StallRequest.ConfirmPayee;
import io.meshpay.site.contract.StallRequest.ConfirmRestore;
import io.meshpay.site.contract.StallRequest.EditProduct;
import io.meshpay.site.contract.StallRequest.EditStall;
import io.meshpay.site.contract.StallRequest.EndSales;
import io.meshpay.site.contract.StallRequest.NewTerminal;
import io.meshpay.site.contract.StallRequest.Prices;
import io.meshpay.site.contract.StallRequest.RestoreState;
import io.meshpay.site.contract.StallRequest.RevokeStall;
import io.meshpay.site.contract.StallRequest.RevokeTerminal;
import io.meshpay.site.contract.StallRequest.SalesState;
import io.meshpay.site.contract.StallRequest.Stall;
import io.meshpay.site.contract.StallRequest.StallList;
import io.meshpay.site.contract.StallRequest.StallStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves {@link StallRequest}. */
public final class StallOperations {
  /** The maximum number of logins that a stall can ever have, including revoked ones. */
  private static final int LOGINS_MAX = 200;

  private final Custody site;
  private final ActionLog actions;
  private final PriceLists prices;
  private final ConsoleChanges changes;
  private final PayeeChanges payees;

  public StallOperations(Custody site) {
    this.site = site;
    actions = site.actions();
    prices = new PriceLists(actions);
    changes = new ConsoleChanges(actions, site.requests());
    payees = new PayeeChanges(site, changes);
  }

  public void register(SiteOperations operations) {
    operations
        .serve(StallRequest.Stalls.class, (_, _) -> stalls())
        .serve(StallRequest.Actions.class, (_, request) -> new ActionListing(actions).page(request))
        .serve(AddStall.class, this::addStall)
        .serve(EditStall.class, this::editStall)
        .serve(ConfirmPayee.class, this::confirmPayee)
        .serve(RevokeStall.class, this::revokeStall)
        .serve(
            StallRequest.PriceList.class, (_, request) -> prices(site.state(), request.stallId()))
        .serve(EditProduct.class, this::editProduct)
        .serve(AddTerminal.class, this::addTerminal)
        .serve(RevokeTerminal.class, this::revokeTerminal)
        .serve(EndSales.class, this::endSales)
        .serve(StallRequest.EndReturns.class, this::endReturns)
        .serve(RecordClockChange.class, this::recordClockChange)
        .serve(ConfirmRestore.class, this::confirmRestore)
        .serve(SetBankAccount.class, new OrganiserAccountChanges(site, changes)::set);
    payees.register(operations);
    new LoginRevocations(actions, changes).register(operations);
  }

  private Request.Done recordClockChange(String caller, RecordClockChange request)
      throws SiteRefusal, LedgerException, IOException {
    return changes.once(
        Call.of(caller, /* key= */ null, request, ActionKind.SET_CLOCK),
        (_, key) -> actions.record(key, caller, ActionKind.SET_CLOCK, "", 0, request.newMillis()));
  }

  private StallList stalls() throws LedgerException {
    SiteState state = site.state();
    List<Stall> stalls = new ArrayList<>();
    for (CustodialStall each : state.stalls()) {
      stalls.add(describe(each));
    }
    SitePlan plan = site.plan();
    return new StallList(
        plan.event(),
        plan.token(),
        plan.timeZone().getId(),
        state.hasSalesEnded(),
        state.returns().hasEnded(),
        state.isRestoreUnconfirmed(),
        stalls);
  }

  private NewTerminal addStall(String caller, AddStall request)
      throws SiteRefusal, LedgerException, IOException {
    long refundLimitUnits = requireNonNullElse(request.refundLimitUnits(), 0L);
    StallSettings settings =
        new StallSettings(
            request.name(),
            requireNonNullElse(request.feeBasisPoints(), 0),
            requireNonNullElse(request.payeeName(), ""),
            requireNonNullElse(request.iban(), ""),
            refundLimitUnits,
            requireNonNullElse(request.returnLimitUnits(), refundLimitUnits),
            town(request.town(), ""));
    Predicate<SiteAction> isOwn =
        logged -> {
          CustodialStall added =
              logged.kind() == ActionKind.ADD_STALL ? ActionLog.stallAfter(logged) : null;
          return added != null && added.planned().equals(settings);
        };
    return addLogin(
        new Call(caller, request.key(), ActionKind.ADD_STALL, settings, isOwn),
        (state, key) -> {
          if (state.hasSalesEnded()) {
            throw new SiteRefusal("SALES_ENDED", "sales have ended, so no stall can be added");
          }
          if (state.stalls().size() >= StallName.STALLS_MAX) {
            throw new SiteRefusal(
                "TOO_MANY", "a site has at most " + StallName.STALLS_MAX + " stalls");
          }
          settings.requirePayable(site.token().symbol());
          String id = CustodialStall.addedId(state.lastAddedNumber() + 1);
          CustodialStall stall = CustodialStall.create(site.keys(), id, Status.OPEN, settings);
          requireOwnName(stall, state);
          Terminal first = terminal(key, nextTerminalName(stall));
          actions.change(key, caller, ActionKind.ADD_STALL, stall.with(first), "");
        });
  }

  private Stall editStall(String caller, EditStall request)
      throws SiteRefusal, LedgerException, IOException {
    return changes.once(
        Call.of(
            caller,
            request.key(),
            request,
            ActionKind.EDIT_STALL,
            ActionKind.REQUEST_PAYEE,
            ActionKind.CANCEL_PAYEE),
        Stall.class,
        (state, key) -> {
          CustodialStall known = state.stall(request.stallId());
          CustodialStall stall = known.with(edited(known.settings(), request));
          if (known.status() == Status.RECOVERED) {
            stall = stall.with(Status.OPEN);
          }
          requireOwnName(stall, state);
          boolean isEdited = !stall.equals(known);
          if (isEdited) {
            actions.change(
                key,
                caller,
                ActionKind.EDIT_STALL,
                stall,
                known.settings().changesTo(stall.settings()));
          }
          payees.enter(
              isEdited ? ActionLog.randomKey() : key,
              caller,
              stall,
              request.payeeName(),
              request.iban());
        },
        state -> describe(state.stall(request.stallId())));
  }

  private StallSettings edited(StallSettings known, EditStall request) {
    return new StallSettings(
        requireNonNullElse(request.name(), known.name()),
        requireNonNullElse(request.feeBasisPoints(), known.feeBasisPoints()),
        known.payeeName(),
        known.iban(),
        requireNonNullElse(request.refundLimitUnits(), known.refundLimitUnits()),
        requireNonNullElse(request.returnLimitUnits(), known.returnLimitUnits()),
        town(request.town(), known.town()));
  }

  private String town(@Nullable String entered, String otherwise) {
    return entered == null
        ? otherwise
        : BankRecipient.town(entered, site.bankAccount().details().country());
  }

  private Stall confirmPayee(String caller, ConfirmPayee request)
      throws SiteRefusal, LedgerException, IOException {
    return changes.once(
        Call.of(caller, request.key(), request, ActionKind.CONFIRM_PAYEE),
        Stall.class,
        (state, key) ->
            payees.confirmInConsole(key, caller, state.stall(request.stallId()), request),
        state -> describe(state.stall(request.stallId())));
  }

  private Stall revokeStall(String caller, RevokeStall request)
      throws SiteRefusal, LedgerException, IOException {
    return changes.once(
        Call.of(caller, request.key(), request, ActionKind.REVOKE_STALL),
        Stall.class,
        (state, key) -> {
          CustodialStall known = state.stall(request.stallId());
          if (known.status() == Status.RECOVERED) {
            throw new SiteRefusal(
                "STALL_CLOSED",
                "enter this stall's fee and payee first, so that it can be paid out");
          }
          if (known.status() != Status.REVOKED) {
            actions.change(key, caller, ActionKind.REVOKE_STALL, known.with(Status.REVOKED));
          }
        },
        state -> describe(state.stall(request.stallId())));
  }

  private Prices prices(SiteState state, String stallId) throws SiteRefusal, LedgerException {
    PriceList list = prices.current(state.stall(stallId).id());
    return new Prices(list.revision(), PriceList.describe(list.products()));
  }

  private Prices editProduct(String caller, EditProduct request)
      throws SiteRefusal, LedgerException, IOException {
    SiteJson.requireRange("position", request.position(), 0, SitePlan.PRODUCTS_MAX);
    return changes.once(
        Call.of(caller, request.key(), request, ActionKind.EDIT_PRICES),
        Prices.class,
        (state, _) -> editProduct(caller, state.stall(request.stallId()).id(), request),
        state -> prices(state, request.stallId()));
  }

  private void editProduct(String caller, String stallId, EditProduct request)
      throws SiteRefusal, LedgerException {
    List<SitePlan.Product> products = prices.current(stallId).products();
    // A repeated edit finds the product under its new name.
    SitePlan.Product listed =
        Stream.of(product(request.before(), null), product(request.after(), null))
            .filter(Objects::nonNull)
            .map(each -> PriceList.named(products, each))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    prices.edit(
        caller,
        stallId,
        product(request.before(), listed),
        product(request.after(), listed),
        request.position());
  }

  /** Takes the category and colour that a request omits from the listed product. */
  private static SitePlan.@Nullable Product product(
      StallRequest.@Nullable Product product, SitePlan.@Nullable Product listed) {
    if (product == null) {
      return null;
    }
    SiteJson.requireRange("priceUnits", product.priceUnits(), 0, StallRequest.UNITS_MAX);
    SiteJson.requireRange("depositUnits", product.depositUnits(), 0, StallRequest.UNITS_MAX);
    return new SitePlan.Product(
        product.name(),
        product.priceUnits(),
        product.depositUnits(),
        Objects.requireNonNullElse(product.category(), listed == null ? "" : listed.category()),
        ProductColours.parse(
            Objects.requireNonNullElse(product.colour(), listed == null ? "" : listed.colour())));
  }

  private NewTerminal addTerminal(String caller, AddTerminal request)
      throws SiteRefusal, LedgerException, IOException {
    Predicate<SiteAction> isOwn =
        logged ->
            logged.kind() == ActionKind.ADD_TERMINAL && logged.stallId().equals(request.stallId());
    return addLogin(
        new Call(caller, request.key(), ActionKind.ADD_TERMINAL, request, isOwn),
        (state, key) -> {
          CustodialStall stall = state.stall(request.stallId());
          requireRoomForTill(stall);
          String name =
              StallName.normalize(
                  requireNonNullElse(request.name(), nextTerminalName(stall)), "till name");
          actions.change(
              key, caller, ActionKind.ADD_TERMINAL, stall.with(terminal(key, name)), name);
        });
  }

  private static void requireRoomForTill(CustodialStall stall) throws SiteRefusal {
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
  }

  /** Makes a change that adds a till, and returns the login and PIN that follow from its key. */
  private NewTerminal addLogin(Call call, ConsoleChanges.Change change)
      throws SiteRefusal, LedgerException, IOException {
    var _ = changes.once(call, change);
    String key = requireNonNull(call.key());
    String login = site.keys().login(key);
    String hash = CustodialKeys.loginHash(login);
    Till till = requireNonNull(actions.refresh().till(each -> each.loginHash().equals(hash)));
    return new NewTerminal(
        till.stall().id(),
        till.terminal().id(),
        till.terminal().name(),
        login,
        site.keys().pin(key));
  }

  private Stall revokeTerminal(String caller, RevokeTerminal request)
      throws SiteRefusal, LedgerException, IOException {
    return changes.once(
        Call.of(caller, request.key(), request, ActionKind.REVOKE_TERMINAL),
        Stall.class,
        (state, key) -> {
          Till till = till(state, request.terminalId());
          Terminal terminal = till.terminal();
          if (!terminal.revoked()) {
            actions.change(
                key,
                caller,
                ActionKind.REVOKE_TERMINAL,
                till.stall().with(terminal.revoke()),
                terminal.name());
          }
        },
        state -> describe(till(state, request.terminalId()).stall()));
  }

  private static Till till(SiteState state, String terminalId) throws SiteRefusal {
    Till till = state.till(each -> each.id().equals(terminalId));
    if (till == null) {
      throw new SiteRefusal("UNKNOWN_TERMINAL", "this site has no till with that id");
    }
    return till;
  }

  private SalesState endSales(String caller, EndSales request)
      throws SiteRefusal, LedgerException, IOException {
    boolean isEnding = requireNonNullElse(request.ended(), true);
    ActionKind action = isEnding ? ActionKind.END_SALES : ActionKind.RESUME_SALES;
    return changes.once(
        Call.of(caller, request.key(), request, action),
        SalesState.class,
        (state, key) -> {
          if (isEnding != state.hasSalesEnded()) {
            actions.record(key, caller, action, "", 0);
          }
        },
        state -> new SalesState(state.hasSalesEnded()));
  }

  private Request.Done endReturns(String caller, StallRequest.EndReturns request)
      throws SiteRefusal, LedgerException, IOException {
    boolean isEnding = requireNonNullElse(request.ended(), true);
    ActionKind action = isEnding ? ActionKind.END_RETURNS : ActionKind.RESUME_RETURNS;
    return changes.once(
        Call.of(caller, request.key(), request, action),
        (state, key) -> {
          if (isEnding != state.returns().hasEnded()) {
            actions.record(key, caller, action, "", 0);
          }
        });
  }

  private RestoreState confirmRestore(String caller, ConfirmRestore request)
      throws SiteRefusal, LedgerException, IOException {
    return changes.once(
        Call.of(caller, request.key(), request, ActionKind.CONFIRM_RESTORE),
        RestoreState.class,
        (state, key) -> {
          if (state.isRestoreUnconfirmed()) {
            actions.record(key, caller, ActionKind.CONFIRM_RESTORE, "", 0);
          }
        },
        state -> new RestoreState(state.isRestoreUnconfirmed()));
  }

  private static void requireOwnName(CustodialStall stall, SiteState state) throws SiteRefusal {
    if (stall.status() == Status.OPEN && state.namesake(stall) != null) {
      throw new SiteRefusal(
          "NAME_TAKEN",
          "another stall has this name, and payers could not tell the two apart; choose another");
    }
  }

  private static String nextTerminalName(CustodialStall stall) {
    return "Till " + (stall.terminals().size() + 1);
  }

  private Terminal terminal(String key, String name) {
    String hash = CustodialKeys.loginHash(site.keys().login(key));
    return new Terminal(name, hash, site.keys().pinHash(hash, site.keys().pin(key)), false, false);
  }

  private Stall describe(CustodialStall stall) throws LedgerException {
    StallSettings settings = stall.settings();
    return new Stall(
        stall.id(),
        stall.address(),
        StallStatus.valueOf(stall.status().name()),
        settings.name(),
        settings.feeBasisPoints(),
        settings.payeeName(),
        settings.iban(),
        settings.refundLimitUnits(),
        site.refundLimit().remainingUnits(stall),
        settings.returnLimitUnits(),
        site.refundLimit().remainingReturnUnits(stall),
        settings.town(),
        stall.terminals().stream()
            .map(each -> new StallRequest.Terminal(each.id(), each.name(), each.revoked()))
            .toList(),
        stall.pendingPayee());
  }
}
