package io.meshpay.site.accounts.aid;

/** What the gateway has found or done for one recipient and period. */
public enum AidStatus {
  /** A preview would credit it. */
  DUE,
  CREDITED,
  ALREADY_CREDITED,
  /** The period is credited, but with another amount. */
  OTHER_AMOUNT,
  /** The card is blocked, and has no replacement yet. */
  BLOCKED,
  OVER_CAP,
  /** Another recipient's identity gives the same serial. */
  CARD_TAKEN;

  /** Returns whether the ledger has a credit for this recipient and period. */
  public boolean isBooked() {
    return this == CREDITED || this == ALREADY_CREDITED || this == OTHER_AMOUNT;
  }
}
