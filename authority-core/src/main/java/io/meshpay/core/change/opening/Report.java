package io.meshpay.core.change.opening;

import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.epoch.EpochState;

/**
 * A stopped member's signed statement of its ledger. A member reports again when its state has
 * grown, and every one of its reports stays valid.
 *
 * @param state the encoded {@link EpochState}
 * @param pending the encoded {@link PendingList}
 */
public record Report(
    int authority, BlobId state, BlobId pending, TreeHead head, Signature signature) {

  public static Report sign(
      Signer member, Committee base, BlobId state, BlobId pending, TreeHead head) {
    int authority = base.indexOf(member.publicKey());
    FieldWriter body = body(authority, state, pending, head);
    return new Report(
        authority,
        state,
        pending,
        head,
        ChangeSignatures.sign(member, base, Domain.CHANGE_REPORT, body));
  }

  public boolean isGenuine(ChangeSignatures signatures) {
    return signatures.isSignedByMember(
        authority, signature, Domain.CHANGE_REPORT, body(authority, state, pending, head));
  }

  private static FieldWriter body(int authority, BlobId state, BlobId pending, TreeHead head) {
    FieldWriter out = new FieldWriter().u8(authority);
    state.write(out);
    pending.write(out);
    return out.raw(head.toBytes());
  }

  static TreeHead readHead(FieldReader in) {
    return new TreeHead(in.i64(), in.i64(), in.digest());
  }

  public static Report read(FieldReader in) {
    return new Report(in.u8(), BlobId.read(in), BlobId.read(in), readHead(in), in.signature());
  }

  public void write(FieldWriter out) {
    out.raw(body(authority, state, pending, head).toBytes()).fixed(signature);
  }
}
