package io.meshpay.gateway.replication;

/** What a site's machines show about its log, while no majority of their witnesses works. */
public enum LogPresence {
  /** A majority says that it has no copy, and no machine has one. */
  ABSENT,
  /**
   * Too few have answered, and none with a copy, at a trial on one computer. Its witnesses are
   * optional, and its gateway may be started before its authorities.
   */
  UNSEEN_AT_TRIAL,
  /** A machine has a copy, or too few have answered. */
  POSSIBLE;

  /** Returns whether a ledger that has never been replicated may be changed without the log. */
  public boolean allowsWorkingAlone() {
    return this != POSSIBLE;
  }

  /** Returns whether a backup may be restored in place of the log. */
  public boolean allowsBackup() {
    return this == ABSENT;
  }
}
