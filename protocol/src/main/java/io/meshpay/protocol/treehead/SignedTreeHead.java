package io.meshpay.protocol.treehead;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;

/**
 * A {@link TreeHead} (the record count and Merkle root of an authority's journal) with the
 * authority's signature. It commits the authority to its history: the journal must always begin
 * with that number of records, and those records must hash to the signed root. If the authority
 * later loses or alters records, anyone who has kept the tree head can prove it.
 *
 * @param authority the name of the authority in the committee file
 */
public record SignedTreeHead(
    String authority, long epoch, Digest committeeId, TreeHead head, Signature signature) {
  /** The result of verifying a signed tree head. */
  public enum Standing {
    /** The authority signed this head. */
    GENUINE,
    /** The head belongs to another committee or epoch. */
    OTHER_COMMITTEE,
    /** The committee has no authority of that name. */
    UNKNOWN_AUTHORITY,
    /** The signature does not verify for this authority and head. */
    BAD_SIGNATURE
  }

  /** Rejects an invalid authority name. */
  public SignedTreeHead {
    if (!Committee.isName(authority)) {
      throw new IllegalArgumentException("not an authority name");
    }
  }

  /**
   * Signs a tree head.
   *
   * @param signer must have the key of a committee member
   */
  public static SignedTreeHead sign(Signer signer, Committee committee, TreeHead head) {
    return sign(signer, committee, head, head.toBytes());
  }

  static SignedTreeHead sign(Signer signer, Committee committee, TreeHead head, byte[] body) {
    AuthorityMember member = committee.member(committee.indexOf(signer.publicKey()));
    if (member == null) {
      throw new IllegalArgumentException(
          signer.publicKey() + " is not the key of a committee member");
    }
    byte[] message = committee.signingContext().message(Domain.JOURNAL_TREE_HEAD, body);
    return new SignedTreeHead(
        member.name(), committee.epoch(), committee.id(), head, signer.sign(message));
  }

  /** Verifies that an authority of this committee signed this head. */
  public Standing check(Committee committee, SignatureVerifier verifier) {
    return check(committee, verifier, head.toBytes());
  }

  Standing check(Committee committee, SignatureVerifier verifier, byte[] body) {
    if (epoch != committee.epoch() || !committeeId.equals(committee.id())) {
      return Standing.OTHER_COMMITTEE;
    }
    for (AuthorityMember member : committee.members()) {
      if (member.name().equals(authority)) {
        boolean isSigned = isSignedBy(member, committee, verifier, body);
        return isSigned ? Standing.GENUINE : Standing.BAD_SIGNATURE;
      }
    }
    return Standing.UNKNOWN_AUTHORITY;
  }

  private boolean isSignedBy(
      AuthorityMember member, Committee committee, SignatureVerifier verifier, byte[] body) {
    SignatureBatch batch = new SignatureBatch(1);
    int entry =
        batch.add(
            member.key(),
            signature,
            committee.signingContext().prefix(Domain.JOURNAL_TREE_HEAD),
            body);
    verifier.verify(batch);
    return batch.isValid(entry);
  }
}
