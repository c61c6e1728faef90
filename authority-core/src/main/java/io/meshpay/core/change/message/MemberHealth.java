package io.meshpay.core.change.message;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;

/**
 * An authority's own assessment of its readiness for a change.
 *
 * @param canVote whether it would vote if no change had stopped it
 * @param hasLostData whether its ledger may lack votes that it has cast; it then signs nothing
 * @param hearsQuorum whether it is in contact with a quorum; if not, it polls for links
 * @param sync whether its ledger has what the other members have executed
 * @param entries the account map's entries in use or reserved; 0 in standby
 * @param entriesMax the account map's capacity
 * @param obstacle why it could not start another epoch, or the empty string
 */
public record MemberHealth(
    boolean canVote,
    boolean hasLostData,
    boolean hearsQuorum,
    Sync sync,
    long entries,
    long entriesMax,
    String obstacle) {

  /** How a ledger compares with those of the other members. The position is the wire code. */
  public enum Sync {
    /** It is not known to lack anything. */
    IN_SYNC,
    /** It is still fetching certificates. */
    CATCHING_UP,
    /** It lacks certificates that the others have deleted, so no coordinator can supply them. */
    HISTORY_GAP
  }

  /** Creates the health of an authority that is in sync, and has no capacity limit or obstacle. */
  public MemberHealth(boolean canVote, boolean hasLostData, boolean hearsQuorum) {
    this(canVote, hasLostData, hearsQuorum, Sync.IN_SYNC, 0, Long.MAX_VALUE, "");
  }

  /** Returns a copy with another obstacle. */
  public MemberHealth withObstacle(String reason) {
    return new MemberHealth(canVote, hasLostData, hearsQuorum, sync, entries, entriesMax, reason);
  }

  static MemberHealth read(FieldReader in) {
    return new MemberHealth(
        in.flag(), in.flag(), in.flag(), in.oneOf(Sync.values()), in.i64(), in.i64(), in.text());
  }

  @SuppressWarnings("EnumOrdinal") // The position is the documented wire code.
  void write(FieldWriter out) {
    out.flag(canVote).flag(hasLostData).flag(hearsQuorum).u8(sync.ordinal());
    out.i64(entries).i64(entriesMax).remark(obstacle);
  }
}
