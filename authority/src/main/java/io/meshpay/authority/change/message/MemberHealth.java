package io.meshpay.authority.change.message;

import io.meshpay.authority.change.codec.FieldReader;
import io.meshpay.authority.change.codec.FieldWriter;

/**
 * What an authority knows about its own readiness for a change.
 *
 * @param canVote whether it would vote if no change had stopped it
 * @param hasLostData whether its ledger may lack votes that it has cast; it then signs nothing
 * @param hearsQuorum whether it is in contact with a quorum; if not, it polls for links
 * @param certificatesBehind an estimate of the certificates that it still has to fetch
 * @param entries the account map's entries in use or reserved; 0 in standby
 * @param entriesMax the account map's capacity
 * @param obstacle why it could not start another epoch, or the empty string
 */
public record MemberHealth(
    boolean canVote,
    boolean hasLostData,
    boolean hearsQuorum,
    long certificatesBehind,
    long entries,
    long entriesMax,
    String obstacle) {

  /** Creates the health of an authority that has no capacity limit and no obstacle. */
  public MemberHealth(
      boolean canVote, boolean hasLostData, boolean hearsQuorum, long certificatesBehind) {
    this(canVote, hasLostData, hearsQuorum, certificatesBehind, 0, Long.MAX_VALUE, "");
  }

  static MemberHealth read(FieldReader in) {
    return new MemberHealth(
        in.flag(), in.flag(), in.flag(), in.i64(), in.i64(), in.i64(), in.text());
  }

  void write(FieldWriter out) {
    out.flag(canVote).flag(hasLostData).flag(hearsQuorum).i64(Math.max(0, certificatesBehind));
    out.i64(entries).i64(entriesMax).remark(obstacle);
  }
}
