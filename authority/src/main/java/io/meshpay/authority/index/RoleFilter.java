package io.meshpay.authority.index;

/** Selects an account's sent payments, received payments, or both. */
public enum RoleFilter {
  SENT,
  RECEIVED,

  /** All payments; a self-payment appears once, as sent. */
  BOTH,
  /** The thaws of other accounts that pay this one. {@link HistoryIndex} keeps them apart. */
  THAWED;

  boolean includes(HistoryRole role) {
    return this == BOTH || (this == SENT) == (role == HistoryRole.SENT);
  }
}
