package io.meshpay.state.journal.write;

/** Controls when a journal commit calls fsync. A completed segment is always fsynced. */
public enum JournalSync {
  /** Fsync at every commit, so committed data is never lost. */
  COMMIT,

  /**
   * Fsync at the first commit after {@link Journal#INTERVAL_NANOS}. A power loss discards later
   * commits, so the authority may then vote twice for one sequence number.
   */
  INTERVAL,

  /**
   * Never fsync at commit. Data survives a process crash but not a power loss. For benchmarks only.
   */
  NONE
}
