package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.custody.SiteState.Till;

/** Authenticates tills by their login code and their PIN. */
record TillLogins(CustodialKeys keys, ActionLog actions) {

  /** Returns the till with this login, provided that it and its stall are in service. */
  Till authenticate(String code) throws SiteRefusal {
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
  void checkPin(Till till, String pin) throws SiteRefusal, LedgerException {
    CustodialStall.Terminal terminal = till.terminal();
    boolean isRight = keys.pinHash(terminal.loginHash(), pin).equals(terminal.pinHash());
    GuessLimit.TILL_PIN.check(actions, till.stall().id(), terminal.id(), till.caller(), isRight);
  }
}
