package io.meshpay.core.change.message;

/** An authority's phase in a committee change. The wire code is the position in this list. */
public enum MemberPhase {
  /** No change has stopped it. */
  VOTING,
  /** It has stopped voting in this epoch, permanently. */
  STOPPED,
  /** It has sealed a successor, but has not seen the link. */
  LOCKED,
  /** It has the link, and is fetching or loading the opening. */
  FOLLOWING,
  /** It is a planned member that waits for the link. */
  STANDBY,
  /** It has left the committee, and only serves links, openings and states. */
  RETIRED
}
