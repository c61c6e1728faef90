package io.meshpay.site.accounts.admin;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.PriceLists;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.StallRequest.Action;
import io.meshpay.site.contract.StallRequest.ActionPage;
import io.meshpay.site.contract.StallRequest.Actions;
import io.meshpay.site.contract.StallRequest.ProductChange;
import io.meshpay.site.contract.StallRequest.Settings;
import io.meshpay.site.contract.StallRequest.SettingsChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The console's {@code actions}: a page of the action log, with what each entry has changed. */
record ActionListing(ActionLog actions) {
  private static final int PAGE_ACTIONS = 50;

  /** The default for programs, which send no cursor or a number. */
  private static final int LIMIT_DEFAULT = 100;

  ActionPage page(Actions request) throws LedgerException {
    int limit =
        Objects.requireNonNullElse(
            request.limit(), request.before() instanceof String ? PAGE_ACTIONS : LIMIT_DEFAULT);
    List<SiteAction> found = actions.table().before(request.endId(), limit + 1);
    List<Action> page = new ArrayList<>();
    for (SiteAction each : found.subList(0, Math.min(limit, found.size()))) {
      page.add(describe(each));
    }
    return new ActionPage(
        page,
        /* complete= */ true,
        found.size() > limit ? Long.toString(page.getLast().id()) : null);
  }

  private Action describe(SiteAction action) throws LedgerException {
    CustodialStall stall = actions.state().find(action.stallId());
    String card = action.card();
    ProductChange products =
        action.kind() == ActionKind.EDIT_PRICES ? PriceLists.changesIn(action) : null;
    String details = action.kind() == ActionKind.OPEN_SITE ? "" : action.details();
    return new Action(
        action.id(),
        action.atMillis(),
        action.caller(),
        action.action(),
        action.stallId(),
        stall != null ? stall.name() : Objects.requireNonNullElse(card, action.subjectName()),
        action.units(),
        products == null ? details : SiteJson.write(products),
        card,
        settingsChange(action),
        products);
  }

  /** Compares the stall that an action has stored with the one before it. */
  private @Nullable SettingsChange settingsChange(SiteAction action) throws LedgerException {
    CustodialStall after = ActionLog.stallAfter(action);
    SiteAction previous =
        after == null ? null : actions.table().changeBefore(action.stallId(), action);
    CustodialStall before = previous == null ? null : ActionLog.stallAfter(previous);
    if (before == null || after == null) {
      return null;
    }
    return switch (action.kind()) {
      case REQUEST_PAYEE -> change(after.settings(), after.requestedSettings());
      case CANCEL_PAYEE -> change(before.requestedSettings(), after.settings());
      default -> change(before.settings(), after.settings());
    };
  }

  private static @Nullable SettingsChange change(StallSettings before, StallSettings after) {
    return before.equals(after) ? null : new SettingsChange(describe(before), describe(after));
  }

  private static Settings describe(StallSettings settings) {
    return new Settings(
        settings.name(),
        settings.feeBasisPoints(),
        settings.payeeName(),
        settings.iban(),
        settings.refundLimitUnits(),
        settings.returnLimitUnits(),
        settings.town());
  }
}
