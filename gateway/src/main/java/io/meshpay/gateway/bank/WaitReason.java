package io.meshpay.gateway.bank;

/** Why a statement entry waits for the treasurer. The console translates these names. */
public enum WaitReason {
  UNKNOWN_CREDIT(false, "it names no valid address"),
  UNKNOWN_DEBIT(false, "it names no payout"),
  BATCH(false, "it is a batch, so read the camt.054 that lists its payments"),
  UNKNOWN_RETURN(false, "it returns or reverses a debit and names no withdrawal"),
  UNPROVEN_RETURN(false, "it names a payout, but the bank does not call it a return"),
  OTHER_AMOUNT(false, "it names a payout of another amount"),
  UNKNOWN_PAYOUT(false, "its withdrawal is not in this ledger"),
  REVERSAL(false, "the bank has reversed a payment"),
  INTERRUPTED(false, "its import is unfinished, so import its file again"),
  UNDONE(true, "its booking was undone"),
  OTHER_ACCOUNT(true, "it is on another account than the one that pays the payouts"),
  OWN_TRANSFER(true, "it may have moved between two accounts of yours"),
  POSSIBLE_REPEAT(true, "it may repeat a payment that is known from another file"),
  POSSIBLY_REVERSED(true, "the bank may have reversed it"),
  EARLIER_VERSION(true, "it was imported before the upgrade, and may have been paid by hand");

  /** Whether paying for such an entry may pay twice, and therefore needs a confirmation. */
  public final boolean isRisky;

  public final String text;

  WaitReason(boolean isRisky, String text) {
    this.isRisky = isRisky;
    this.text = text;
  }
}
