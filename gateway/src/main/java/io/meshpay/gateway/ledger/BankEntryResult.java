package io.meshpay.gateway.ledger;

/** What a {@link BankEntry} has done to its withdrawal. */
public enum BankEntryResult {
  /** The entry was booked before. */
  KNOWN,
  /** The withdrawal is now paid. */
  PAID,
  /**
   * The withdrawal was recorded as paid under another reference, and the entry is taken for that
   * payment.
   */
  ASSUMED,
  /** The bank has paid a withdrawal that is voided, pending or contradicted. */
  NOT_OWED,
  /** The withdrawal's transfer has come back, so it is owed again. */
  OWED_AGAIN,
  /** The entry is booked, and the withdrawal's state stays as it was. */
  RECORDED
}
