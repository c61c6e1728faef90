package io.meshpay.site.accounts.access;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.ActionLog;
import java.util.concurrent.TimeUnit;

/**
 * Rate-limits the guesses at a short secret. Wrong ones are counted in the action log, so a restart
 * grants no further guesses and the organiser sees them.
 */
enum GuessLimit {
  TILL_PIN(ActionKind.WRONG_PIN, "PIN", "WRONG_PIN", "PIN_LOCKED"),
  CARD_PIN(ActionKind.WRONG_CARD_PIN, "PIN", "WRONG_PIN", "PIN_LOCKED"),
  STUB_CODE(ActionKind.WRONG_STUB_CODE, "stub code", "WRONG_STUB_CODE", "STUB_CODE_LOCKED");

  private static final int WRONG_GUESSES_MAX = 5;
  private static final long WINDOW_MINUTES = 15;

  private final ActionKind action;
  private final String noun;
  private final String wrongCode;
  private final String lockedCode;

  GuessLimit(ActionKind action, String noun, String wrongCode, String lockedCode) {
    this.action = action;
    this.noun = noun;
    this.wrongCode = wrongCode;
    this.lockedCode = lockedCode;
  }

  /**
   * Refuses a wrong guess, and any guess after too many wrong ones. Guesses take turns, so that
   * concurrent ones cannot exceed the limit. Do not call it in a transaction, which the refusal
   * would roll back.
   *
   * @param subject the stall or card in the action log
   * @param counter tells the secrets of one subject apart
   */
  void check(ActionLog actions, String subject, String counter, String caller, boolean isRight)
      throws SiteRefusal, LedgerException {
    long windowMillis = TimeUnit.MINUTES.toMillis(WINDOW_MINUTES);
    boolean isLocked =
        actions.atomically(() -> {
          long wrong =
              actions.recent(subject, action, windowMillis).stream()
                  .filter(each -> each.key().startsWith(action.keyPrefix(counter)))
                  .count();
          if (wrong < WRONG_GUESSES_MAX && !isRight) {
            actions.record(action.key(counter), caller, action, subject, 0);
          }
          return wrong >= WRONG_GUESSES_MAX;
        });
    if (isLocked) {
      throw new SiteRefusal(
          lockedCode,
          "too many wrong %ss were entered; try again in %d minutes"
              .formatted(noun, WINDOW_MINUTES));
    }
    if (!isRight) {
      throw new SiteRefusal(wrongCode, "the " + noun + " is wrong; no money has moved");
    }
  }
}
