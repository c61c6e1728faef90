package io.meshpay.core.change.message;

/** Why a member refused a request. The wire code is the position in this list. */
public enum Refusal {
  /** The request is malformed or forged, or breaks a rule. Repeating it does not help. */
  INVALID,
  /** The member has not been shown enough approvals of the plan. */
  UNAUTHORIZED,
  /** The member has promised a higher ballot, or has a later command of this one. */
  SUPERSEDED,
  /** The member has sealed another successor. */
  LOCKED,
  /** The member takes no part in a change of this epoch, usually because it has the link. */
  ENDED,
  /** The member does not have the blob. */
  UNKNOWN_BLOB,
  /** The member's disk or ledger failed. The command may succeed later. */
  FAILED
}
