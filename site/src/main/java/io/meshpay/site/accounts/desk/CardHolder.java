package io.meshpay.site.accounts.desk;

import static io.meshpay.site.accounts.desk.DeskRecord.present;

import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.DeskCard;
import io.meshpay.site.contract.TillRequest.CardState;
import org.jspecify.annotations.Nullable;

/**
 * What a visitor has shown at the desk to name a card, and to prove that it is theirs. None of it
 * is stored.
 *
 * @param card the scanned code
 * @param recipient an id from an aid list, which the cashier has compared with the visitor's papers
 */
record CardHolder(
    @Nullable String card,
    @Nullable String serial,
    @Nullable String recipient,
    @Nullable String pin,
    @Nullable String stubCode) {
  /** Pages send an empty text for what was not shown. */
  static CardHolder of(CashierRequest.Shown shown) {
    return new CardHolder(
        present(shown.card()),
        present(shown.serial()),
        present(shown.recipient()),
        present(shown.pin()),
        present(shown.stubCode()));
  }

  /** Returns the request that finds the card, and refuses a wrong PIN or stub code. */
  DeskCardRequest.Card toLookup(boolean needsBalance) {
    boolean isTyped = card == null && recipient == null;
    return new DeskCardRequest.Card(
        card,
        isTyped ? serial : null,
        card == null ? recipient : null,
        pin,
        stubCode,
        !needsBalance);
  }

  /**
   * Returns whether this proves the ownership of the card that {@link #toLookup} found. A serial
   * does not, because every till sees it. Nor does a blocked card, which may have been stolen.
   */
  boolean owns(DeskCard found) {
    if (card == null) {
      return stubCode != null || recipient != null;
    }
    return stubCode != null
        || (found.state() == CardState.ACTIVE && (!found.hasPin() || pin != null));
  }

  @Override
  public String toString() {
    return "the holder of card " + serial;
  }
}
