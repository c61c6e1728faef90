package io.meshpay.cluster.log;

/**
 * The state of a replica's state machine after a log entry. A replica's journal and files hold at
 * least the effects of all entries up to its checkpoint.
 *
 * @param index the index of that entry, or -1 before the first
 * @param fencingToken the index of the entry with which the latest leader took over, or -1
 * @param position the journal position of the last accepted change
 */
public record Checkpoint(long index, long fencingToken, long position) {
  /**
   * Returns the checkpoint of a new group, whose replicas' journals all end at {@code position}.
   */
  public static Checkpoint initial(long position) {
    return new Checkpoint(-1, -1, position);
  }

  /**
   * Returns the checkpoint after a later entry, without applying it.
   *
   * @throws IllegalArgumentException if the entry is malformed
   */
  public Checkpoint after(long entryIndex, byte[] entry) {
    return switch (LogEntry.decode(entry)) {
      case LogEntry.Takeover _ -> new Checkpoint(entryIndex, entryIndex, position);
      case LogEntry.Changes changes when accepts(changes) ->
          new Checkpoint(entryIndex, fencingToken, changes.batch().position());
      case LogEntry.Changes _, LogEntry.FileChange _ ->
          new Checkpoint(entryIndex, fencingToken, position);
    };
  }

  /** Returns whether changes have the latest token, and continue at the next position. */
  boolean accepts(LogEntry.Changes changes) {
    return changes.fencingToken() == fencingToken && changes.batch().previousPosition() == position;
  }
}
