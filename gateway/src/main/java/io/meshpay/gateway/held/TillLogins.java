package io.meshpay.gateway.held;

import io.meshpay.gateway.held.SiteState.Till;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Authenticates tills by their login code and their PIN. */
record TillLogins(HeldKeys keys, ActionLog actions) {
  static final int WRONG_PINS_MAX = 5;
  static final long WRONG_PIN_WINDOW_MINUTES = 15;

  /** Returns the till with this login, provided that it and its stall are in service. */
  Till authenticate(String code) throws SiteRefusal {
    String hash = HeldKeys.loginHash(code);
    Till till = actions.state().till(each -> each.loginHash().equals(hash));
    if (till == null
        || till.terminal().revoked()
        || till.stall().status() != HeldStall.Status.OPEN) {
      throw new SiteRefusal(
          SiteRefusal.UNAUTHORIZED,
          "this till's login is unknown or revoked; ask the organiser for a new one");
    }
    return till;
  }

  /**
   * Checks a PIN. Wrong ones are counted in the action log, so a restart grants no further guesses
   * and the organiser sees them. The caller holds the stall's account, which serializes guesses.
   */
  void checkPin(Till till, String pin) throws SiteRefusal, LedgerException {
    HeldStall.Terminal terminal = till.terminal();
    String stallId = till.stall().id();
    long nowMillis = actions.nowMillis();
    long windowMillis = TimeUnit.MINUTES.toMillis(WRONG_PIN_WINDOW_MINUTES);
    // The window extends both ways, so a clock that is corrected locks no till for long.
    long wrong =
        actions
            .of(stallId, SiteAction.WRONG_PIN, nowMillis - windowMillis, nowMillis + windowMillis)
            .stream()
            .filter(each -> each.key().startsWith(terminal.id()))
            .count();
    if (wrong >= WRONG_PINS_MAX) {
      throw new SiteRefusal(
          "PIN_LOCKED",
          "too many wrong PINs were entered; try again in %d minutes"
              .formatted(WRONG_PIN_WINDOW_MINUTES));
    }
    if (!keys.pinHash(terminal.loginHash(), pin).equals(terminal.pinHash())) {
      String key = terminal.id() + "/" + UUID.randomUUID();
      actions.record(key, till.caller(), SiteAction.WRONG_PIN, stallId, 0, "");
      throw new SiteRefusal("WRONG_PIN", "the PIN is wrong; nothing was refunded");
    }
  }
}
