package io.meshpay.gateway.ledger;

import org.jspecify.annotations.Nullable;

/**
 * An attempt to pay a withdrawal; see {@link Payouts}.
 *
 * @param number names the attempt in the EndToEndId of its bank transfer; 0 if it has none
 * @param bankOrder the order that contains its transfer; otherwise empty
 * @param isAmbiguous whether its number may stand for other transfers too
 * @param debits how many debits statements have shown for it
 * @param returns how many returns they have shown
 * @param postedPayouts 1 if the journal has it as the withdrawal's payout, and otherwise 0
 * @param postedOverpayments how many further payments of it the journal has
 */
public record Payout(
    long id,
    long withdrawalId,
    long number,
    Payer payer,
    String bankOrder,
    State state,
    boolean isAmbiguous,
    @Nullable Long doneMillis,
    int debits,
    int returns,
    int postedPayouts,
    int postedOverpayments) {
  /** The ledger stores these names. */
  public enum State {
    OPEN,
    DONE,
    FAILED
  }

  /**
   * The person who makes a payout, and the account that it comes from.
   *
   * @param source the account of the journal that the money leaves
   * @param reference what the payment is called outside of the ledger; may be empty
   */
  public record Payer(Channel channel, String source, String caller, String reference) {
    public Payer(Channel channel, String caller, String reference) {
      this(channel, channel.account(), caller, reference);
    }
  }

  public boolean isLive() {
    return state != State.FAILED;
  }

  /** Returns whether the bank could not pay its account, unlike a transfer that was replaced. */
  public boolean isReturned() {
    return !isLive() && returns > 0;
  }

  boolean hasEntries() {
    return debits + returns > 0;
  }

  /**
   * Returns how often its money has left for good. A return proves a debit, whose statement may
   * come later.
   */
  int payments() {
    if (hasEntries()) {
      return Math.max(0, debits - returns);
    }
    return state == State.DONE ? 1 : 0;
  }
}
