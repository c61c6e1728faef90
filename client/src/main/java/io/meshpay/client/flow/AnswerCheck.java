package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementCheck;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import java.util.HashMap;
import java.util.Map;

/** Verifies the signatures in responses from authorities and gateways. Not thread-safe. */
public interface AnswerCheck {
  /** Returns whether this is a valid vote for the order with this digest. */
  boolean isVote(Digest orderDigest, SignedLeaf vote);

  /** Returns whether this is a valid acknowledgement of the order with this digest. */
  boolean isAcknowledgement(Digest orderDigest, SignedLeaf acknowledgement);

  /** Returns whether this is a valid signature on the encoded AccountInfo. */
  boolean isAccountInfo(byte[] document, SignedLeaf seal);

  /** Returns whether the order has a valid signature from its payer. */
  boolean isSigned(Order order);

  /** Returns whether the certificate is valid in the current epoch. */
  boolean isCertificate(Certificate certificate);

  /** Returns whether the certificate is valid for the committee of its own epoch. */
  default boolean isCertificateOfAnyEpoch(Certificate certificate) {
    return isCertificate(certificate);
  }

  /** Returns the verifier for the links to later committees. */
  default SignatureVerifier verifier() {
    return SignatureVerifiers.ready();
  }

  /** Returns the check for the responses of a later committee. */
  default AnswerCheck forCommittee(Committee next) {
    return of(next, verifier());
  }

  /** Returns whether this is a valid gateway receipt for the withdrawal. */
  default boolean isReceiptOf(Order withdrawal, Settlement receipt) {
    return false;
  }

  /** Returns whether a gateway of the committee signed the receipt. */
  default boolean isReceipt(Settlement receipt) {
    return false;
  }

  /**
   * The size of the cache of verified signatures: a few seconds' worth from four authorities at
   * full load.
   */
  int SIGNATURES_REMEMBERED = 1 << 13;

  /**
   * Returns a verifier for a committee that caches valid signatures. Authorities sign responses in
   * batches, so most responses share a signature that is already cached.
   */
  static AnswerCheck of(Committee committee) {
    return of(committee, SignatureVerifiers.best());
  }

  /** Like {@link #of(Committee)}, but with the given signature verifier. */
  static AnswerCheck of(Committee committee, SignatureVerifier verifier) {
    return of(
        new CertificateCheck(committee, verifier, new VerifiedSignatures(SIGNATURES_REMEMBERED)));
  }

  /** Returns a verifier that delegates to an existing certificate check. */
  static AnswerCheck of(CertificateCheck check) {
    SettlementCheck receipts = new SettlementCheck(check.committee(), check.verifier());
    return new AnswerCheck() {
      // Kept so that clients that share this check also share the next one's cache.
      private final Map<Committee, AnswerCheck> successors = new HashMap<>();

      @Override
      public AnswerCheck forCommittee(Committee next) {
        return successors.computeIfAbsent(next, _ -> of(next, check.verifier()));
      }

      @Override
      public SignatureVerifier verifier() {
        return check.verifier();
      }

      @Override
      public boolean isCertificateOfAnyEpoch(Certificate certificate) {
        return check.checkAnyEpoch(certificate).isValid();
      }

      @Override
      public boolean isVote(Digest orderDigest, SignedLeaf vote) {
        return check.checkVote(orderDigest, vote).isValid();
      }

      @Override
      public boolean isAcknowledgement(Digest orderDigest, SignedLeaf acknowledgement) {
        return check.checkAcknowledgement(orderDigest, acknowledgement).isValid();
      }

      @Override
      public boolean isAccountInfo(byte[] document, SignedLeaf seal) {
        return check.checkAccountInfo(document, seal).isValid();
      }

      @Override
      public boolean isSigned(Order order) {
        return check.checkOrder(order).isValid();
      }

      @Override
      public boolean isCertificate(Certificate certificate) {
        return check.check(certificate).isValid();
      }

      @Override
      public boolean isReceiptOf(Order withdrawal, Settlement receipt) {
        return receipts.isReceiptOf(withdrawal, receipt);
      }

      @Override
      public boolean isReceipt(Settlement receipt) {
        return receipts.isReceipt(receipt);
      }
    };
  }
}
