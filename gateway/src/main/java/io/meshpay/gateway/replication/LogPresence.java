package io.meshpay.gateway.replication;

/** What a site's machines show about its log, while no majority of their witnesses works. */
public enum LogPresence {
  /** A majority says that it has no copy, and no machine has one. */
  ABSENT,
  /** A machine has a copy, or too few have answered. */
  POSSIBLE
}
