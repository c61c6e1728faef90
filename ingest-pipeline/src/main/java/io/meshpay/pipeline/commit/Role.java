package io.meshpay.pipeline.commit;

/** What a pipeline may do with its ledger. */
public enum Role {
  /** It decides requests. A single machine always has this role. */
  LEADER,
  /** It only replays the changes that a leader has committed. */
  FOLLOWER,
  /** It was deposed with changes that are not known to be committed, and must be discarded. */
  DIVERGED
}
