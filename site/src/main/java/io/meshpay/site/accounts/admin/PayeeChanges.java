package io.meshpay.site.accounts.admin;

import static java.util.Objects.requireNonNullElse;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.admin.ConsoleChanges.Call;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.PayeeRequest;
import io.meshpay.site.contract.PayeeRequest.StallPayee;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.StallRequest.PendingPayee;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets no single console login redirect a stall's money.
 *
 * <pre>
 * none -an organiser enters another payee-> pending -a second person confirms-> none, and in force
 * pending -an organiser enters a third payee-> pending, and requested by that organiser
 * pending -an organiser enters the current payee, or the plan has a new one-> none
 * </pre>
 *
 * <ul>
 *   <li>A change to or from cash is a change of the payee too. The first payee of a new stall is
 *       not.
 *   <li>The second person is a login with another name, or a till of the stall with its PIN. A till
 *       that the requester has added does not count, because the requester has seen its PIN.
 *   <li>A confirmation names the payee, so it cannot confirm one that has replaced it.
 *   <li>While a payee is pending, the current one is not paid.
 * </ul>
 */
record PayeeChanges(Custody site, ConsoleChanges changes) {
  void register(SiteOperations operations) {
    operations
        .serve(PayeeRequest.Payee.class, (login, _) -> describe(site.till(login).stall()))
        .serve(PayeeRequest.ConfirmPayee.class, this::confirmAtTill);
  }

  /**
   * Records what an organiser has entered as a stall's payee.
   *
   * @param payeeName null to keep it, like {@code iban}
   */
  void enter(
      String key,
      String caller,
      CustodialStall stall,
      @Nullable String payeeName,
      @Nullable String iban)
      throws LedgerException {
    if (payeeName == null && iban == null) {
      return;
    }
    StallSettings current = stall.settings();
    PendingPayee pending = stall.pendingPayee();
    // Building on another's request would let that person confirm their own IBAN.
    StallSettings base =
        pending != null && isSamePerson(caller, pending.requestedBy())
            ? stall.requestedSettings()
            : current;
    StallSettings entered =
        base.withPayee(
            requireNonNullElse(payeeName, base.payeeName()), requireNonNullElse(iban, base.iban()));
    if (entered.equals(stall.requestedSettings())) {
      return;
    }
    if (entered.equals(current) || (entered.paysCash() && current.paysCash())) {
      ActionKind action = pending == null ? ActionKind.EDIT_STALL : ActionKind.CANCEL_PAYEE;
      record(key, caller, action, stall.requestedSettings(), stall.with(entered).withPending(null));
    } else {
      entered.requirePayable(site.token().symbol());
      PendingPayee requested = new PendingPayee(entered.payeeName(), entered.iban(), caller);
      record(key, caller, ActionKind.REQUEST_PAYEE, current, stall.withPending(requested));
    }
  }

  void confirmInConsole(
      String key, String caller, CustodialStall stall, StallRequest.ConfirmPayee request)
      throws SiteRefusal, LedgerException {
    PendingPayee pending = requirePending(stall, request.payeeName(), request.iban());
    if (isSamePerson(caller, pending.requestedBy())) {
      throw new SiteRefusal(
          "SAME_PERSON",
          "you have entered this payee yourself; another login or the stall's till must confirm it");
    }
    confirm(key, caller, stall);
  }

  private StallPayee confirmAtTill(String login, PayeeRequest.ConfirmPayee request)
      throws SiteRefusal, LedgerException, IOException {
    Till till = site.till(login);
    site.checkPin(till, request.pin());
    String stallId = till.stall().id();
    return changes.once(
        Call.of(
            till.caller(),
            request.key(),
            List.of(stallId, request.payeeName(), request.iban()),
            ActionKind.CONFIRM_PAYEE),
        StallPayee.class,
        (state, key) -> {
          CustodialStall stall = state.stall(stallId);
          if (hasAdded(
              requirePending(stall, request.payeeName(), request.iban()).requestedBy(), till)) {
            throw new SiteRefusal(
                "SAME_PERSON",
                "the organiser who entered this payee has also added this till; another till or login must confirm it");
          }
          confirm(key, till.caller(), stall);
        },
        state -> describe(state.stall(stallId)));
  }

  private boolean hasAdded(String organiser, Till till) throws LedgerException {
    for (ActionKind action : List.of(ActionKind.ADD_STALL, ActionKind.ADD_TERMINAL)) {
      for (SiteAction each : site.actions().table().all(till.stall().id(), action)) {
        if (CustodialKeys.loginHash(site.keys().login(each.key()))
            .equals(till.terminal().loginHash())) {
          return isSamePerson(organiser, each.caller());
        }
      }
    }
    return false;
  }

  private void confirm(String key, String caller, CustodialStall stall) throws LedgerException {
    CustodialStall confirmed = stall.with(stall.requestedSettings()).withPending(null);
    record(key, caller, ActionKind.CONFIRM_PAYEE, stall.settings(), confirmed);
  }

  private void record(
      String key, String caller, ActionKind action, StallSettings before, CustodialStall after)
      throws LedgerException {
    site.actions().change(key, caller, action, after, before.changesTo(after.requestedSettings()));
  }

  private static PendingPayee requirePending(CustodialStall stall, String payeeName, String iban)
      throws SiteRefusal {
    PendingPayee pending = stall.pendingPayee();
    if (pending == null
        || !stall.settings().withPayee(payeeName, iban).equals(stall.requestedSettings())) {
      throw new SiteRefusal(
          "PAYEE_CHANGED",
          "this payee is not waiting for a confirmation; check the stall's payee again");
    }
    return pending;
  }

  /** Names that read the same in the action log are one person. */
  private static boolean isSamePerson(String name, String other) {
    return SavedText.visible(name).strip().equalsIgnoreCase(SavedText.visible(other).strip());
  }

  private static StallPayee describe(CustodialStall stall) {
    return new StallPayee(
        stall.settings().payeeName(), stall.settings().iban(), stall.pendingPayee());
  }
}
