package io.meshpay.authority.index;

/** Whether an account was the sender or the recipient of a payment. */
public enum HistoryRole {
  SENT,
  RECEIVED
}
