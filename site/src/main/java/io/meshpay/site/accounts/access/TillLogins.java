package io.meshpay.site.accounts.access;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CustodialStall;

/** Authenticates tills by their login code and their PIN. */
public record TillLogins(CustodialKeys keys, ActionLog actions) {

  /** Returns the till with this login, provided that it and its stall are in service. */
  public Till authenticate(String code) throws SiteRefusal {
    String hash = CustodialKeys.loginHash(code);
    Till till = actions.state().till(each -> each.loginHash().equals(hash));
    if (till == null
        || till.terminal().revoked()
        || till.stall().status() != CustodialStall.Status.OPEN) {
      throw new SiteRefusal(
          SiteRefusal.UNAUTHORIZED,
          "this till's login is unknown or revoked; ask the organiser for a new one");
    }
    return till;
  }

  /** Checks a till's PIN, within the {@link GuessLimit}. */
  public void checkPin(Till till, String pin) throws SiteRefusal, LedgerException {
    CustodialStall.Terminal terminal = till.terminal();
    boolean isRight = keys.pinHash(terminal.loginHash(), pin).equals(terminal.pinHash());
    GuessLimit.TILL_PIN.check(actions, till.stall().id(), terminal.id(), till.caller(), isRight);
  }
}
