package io.meshpay.site.accounts.sales;

/** How a stall's sales index compares with its account after a round of its follower. */
public enum IndexState {
  /** No quorum has answered, or the index lacks a payment that a quorum has executed. */
  INCOMPLETE,
  /**
   * The index has every payment that a quorum had executed when the round began. It may also have
   * payments that only one authority has listed.
   */
  COMPLETE,
  /** The index is complete, and adds up to exactly what a quorum has signed. */
  EXACT
}
