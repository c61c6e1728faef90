package io.meshpay.state.journal.write;

/** Controls when a journal commit calls fsync. A completed segment is always fsynced. */
public enum JournalSync {
  /** Fsync at every commit, so committed data is never lost. */
  COMMIT,

  /**
   * Like {@link #COMMIT}, and then fsync the {@link DurableMark}, so that corruption of the last
   * commit is never taken for a torn write.
   */
  COMMIT_AND_MARK,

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
