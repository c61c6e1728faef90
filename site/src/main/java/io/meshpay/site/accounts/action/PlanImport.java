package io.meshpay.site.accounts.action;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.CustodialStall.Status;
import io.meshpay.site.accounts.plan.CustodialStall.Terminal;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlan.PlannedStall;
import io.meshpay.site.accounts.plan.SitePlan.PlannedTerminal;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records what has changed in the plan since it was last imported. Each step compares with the
 * current state, so an interrupted import is completed by the next one.
 */
public record PlanImport(SitePlan plan, CustodialKeys keys, ActionLog actions) {
  private static final String CALLER = "site.toml";

  /** At four bytes each, this leaves room for a number in a name of 64 bytes. */
  private static final int KEPT_CODE_POINTS_MAX = 14;

  public void run() throws LedgerException {
    Set<String> ids = plan.stalls().stream().map(PlannedStall::id).collect(Collectors.toSet());
    for (CustodialStall each : actions.state().stalls()) {
      if (each.status() == Status.OPEN
          && CustodialStall.addedNumber(each.id()) == 0
          && !ids.contains(each.id())) {
        actions.change(CALLER, ActionKind.REMOVE_STALL, each.with(Status.REMOVED));
      }
    }
    PriceLists prices = new PriceLists(actions);
    for (PlannedStall each : plan.stalls()) {
      importTerminals(importSettings(each), each.terminals());
      prices.importPlan(CALLER, each.id(), each.products());
    }
    renameNamesakes();
  }

  private CustodialStall importSettings(PlannedStall planned) throws LedgerException {
    CustodialStall known = actions.state().find(planned.id());
    if (known == null) {
      CustodialStall added =
          CustodialStall.create(keys, planned.id(), Status.OPEN, planned.settings());
      actions.change(CALLER, ActionKind.ADD_STALL, added, "");
      return added;
    }
    boolean hasReturned = known.status() == Status.REMOVED;
    CustodialStall next =
        (hasReturned ? known.with(Status.OPEN) : known).withPlan(planned.settings());
    if (!next.equals(known)) {
      actions.change(
          CALLER,
          hasReturned ? ActionKind.ADD_STALL : ActionKind.EDIT_STALL,
          next,
          known.settings().changesTo(next.settings()));
    }
    return next;
  }

  private void importTerminals(CustodialStall imported, List<PlannedTerminal> planned)
      throws LedgerException {
    CustodialStall stall = imported;
    for (Terminal each : imported.terminals()) {
      if (each.inPlan()
          && !each.revoked()
          && planned.stream().noneMatch(other -> other.loginHash().equals(each.loginHash()))) {
        stall = stall.with(each.revoke());
        actions.change(CALLER, ActionKind.REVOKE_TERMINAL, stall, each.name());
      }
    }
    for (PlannedTerminal each : planned) {
      String hash = each.loginHash();
      Terminal wanted =
          new Terminal(each.name(), hash, keys.pinHash(hash, each.pin()), true, false);
      SiteState.Till known = actions.state().till(other -> other.loginHash().equals(hash));
      // A revoked login never returns, and no login moves to another stall.
      if (known == null
          || (known.stall().id().equals(stall.id())
              && !known.terminal().revoked()
              && !known.terminal().equals(wanted))) {
        stall = stall.with(wanted);
        actions.change(
            CALLER,
            known == null ? ActionKind.ADD_TERMINAL : ActionKind.EDIT_STALL,
            stall,
            each.name());
      }
    }
  }

  /**
   * Numbers a name from the console that the plan now uses too. The plan's stall keeps it, because
   * its sticker is printed. Refusing to start would also stop the cash desk.
   */
  private void renameNamesakes() throws LedgerException {
    for (CustodialStall each : actions.state().stalls()) {
      boolean hasPlannedName =
          CustodialStall.addedNumber(each.id()) == 0 && each.name().equals(each.planned().name());
      if (each.status() != Status.OPEN || hasPlannedName) {
        continue;
      }
      String name = each.name();
      int kept = Math.min(KEPT_CODE_POINTS_MAX, name.codePointCount(0, name.length()));
      String stem = name.substring(0, name.offsetByCodePoints(0, kept));
      CustodialStall renamed = each;
      for (int number = 2; actions.state().namesake(renamed) != null; number++) {
        renamed = each.with(each.settings().withName(stem + " (" + number + ")"));
      }
      if (!renamed.equals(each)) {
        actions.change(
            CALLER, ActionKind.EDIT_STALL, renamed, each.settings().changesTo(renamed.settings()));
      }
    }
  }
}
