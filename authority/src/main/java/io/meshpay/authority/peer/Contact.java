package io.meshpay.authority.peer;

/** How well an authority hears the others. Payments go on in each of these. */
public enum Contact {
  /** It hears and reaches all others, and has what they have executed. */
  CONNECTED,

  /** It hears a quorum, itself included. */
  DEGRADED,

  /** It hears a quorum and is catching up. Messages for people say "catching up". */
  RECOVERING,

  /** It hears less than a quorum. */
  PARTITIONED;

  /**
   * Whether it votes for withdrawals. What leaves MeshPay can't be brought back, so an authority
   * that may have missed something waits until it has that.
   */
  public boolean allowsWithdrawals() {
    return this == CONNECTED || this == DEGRADED;
  }
}
