package io.meshpay.core.change.codec;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;

/** Signs and verifies the documents of a change. The signed body is the document's SHA-256. */
public final class ChangeSignatures {
  private final Committee committee;
  private final SignatureVerifier verifier;

  /**
   * @param committee the committee that is being changed
   */
  public ChangeSignatures(Committee committee, SignatureVerifier verifier) {
    this.committee = committee;
    this.verifier = verifier;
  }

  public static Signature sign(
      Signer signer, Committee committee, Domain domain, FieldWriter document) {
    return signer.sign(message(committee, domain, document));
  }

  private static byte[] message(Committee committee, Domain domain, FieldWriter document) {
    return committee.signingContext().message(domain, BlobId.sha256(document.toBytes()).toBytes());
  }

  public Committee committee() {
    return committee;
  }

  public SignatureVerifier verifier() {
    return verifier;
  }

  /** Returns whether the member at this untrusted index signed the document. */
  public boolean isSignedByMember(
      int authority, Signature signature, Domain domain, FieldWriter document) {
    AuthorityMember member = committee.member(authority);
    return member != null && isSigned(member.key(), signature, domain, document);
  }

  public boolean isSigned(PublicKey key, Signature signature, Domain domain, FieldWriter document) {
    return verifier.isValid(key, signature, message(committee, domain, document));
  }
}
