package io.meshpay.site.accounts.action;

import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.site.contract.TillRequest.CardState;

/**
 * What the desk has decided about a card. A card that the action log does not mention is {@link
 * #blank}, and pays as soon as its account has money.
 *
 * @param pinHash empty if it has no PIN
 * @param predecessor the serial of the card that it was to replace, or empty. The replacement holds
 *     only if that card names this one as its successor
 * @param successor the serial of the card that has replaced it, or empty
 */
public record CustodialCard(
    String serial, boolean blocked, String pinHash, String predecessor, String successor) {

  public static CustodialCard blank(String serial) {
    return new CustodialCard(serial, false, "", "", "");
  }

  public boolean isBlank() {
    return equals(blank(serial));
  }

  public boolean hasPin() {
    return !pinHash.isEmpty();
  }

  public boolean isReplaced() {
    return !successor.isEmpty();
  }

  public String subject() {
    return SiteAction.cardSubject(serial);
  }

  public CardState state() {
    return isReplaced() ? CardState.REPLACED : blocked ? CardState.BLOCKED : CardState.ACTIVE;
  }
}
