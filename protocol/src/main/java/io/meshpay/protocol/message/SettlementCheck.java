package io.meshpay.protocol.message;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;

/** Verifies the signatures of settlement receipts and void requests. Not thread-safe. */
public final class SettlementCheck {
  private final Committee committee;
  private final SignatureVerifier verifier;
  private final SignatureBatch one = new SignatureBatch(1);

  public SettlementCheck(Committee committee, SignatureVerifier verifier) {
    this.committee = committee;
    this.verifier = verifier;
  }

  /** Returns whether a gateway of the committee signed the receipt in this epoch. */
  public boolean isReceipt(Settlement receipt) {
    return receipt.epoch() == committee.genesisEpoch()
        && receipt.gateway() < committee.gateways().size()
        && isSigned(
            committee.gateways().get(receipt.gateway()).key(),
            receipt.signature(),
            Domain.SETTLEMENT_RECEIPT,
            receipt.signedBody());
  }

  /**
   * Returns whether the receipt is for this withdrawal and is signed by a gateway of the committee.
   */
  public boolean isReceiptOf(Order withdrawal, Settlement receipt) {
    return receipt.account().equals(withdrawal.payer())
        && receipt.sequenceNumber() == withdrawal.sequenceNumber()
        && receipt.orderDigest().equals(withdrawal.digest())
        && isReceipt(receipt);
  }

  /** Returns whether the void request is signed by the withdrawal's payer. */
  public boolean isPayersWish(VoidRequest request) {
    Order withdrawal = request.certificate().order();
    return isSigned(
        withdrawal.payer(),
        request.signature(),
        Domain.VOID_REQUEST,
        withdrawal.digest().toBytes());
  }

  private boolean isSigned(PublicKey key, Signature signature, Domain domain, byte[] body) {
    one.clear();
    var _ = one.add(key, signature, committee.signingContext().prefix(domain), body);
    verifier.verify(one);
    return one.isValid(0);
  }
}
