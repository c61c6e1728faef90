package io.meshpay.pipeline.signature;

import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.order.OrderDigest;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.QuorumProofDecoder;
import io.meshpay.protocol.sbe.ThawCertificateDecoder;
import io.meshpay.protocol.sbe.ThawReceiptRequestDecoder;
import io.meshpay.protocol.sbe.TransferCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.Digest;
import java.nio.ByteOrder;

/**
 * Performs all checks of a certificate that need no cryptography, such as epoch and quorum, and
 * collects its signatures for batch verification.
 *
 * <p>A certificate has one canonical form: every vote is valid, appears once, and is in committee
 * order. A certificate with one invalid vote is therefore rejected even if the other votes form a
 * quorum.
 */
public final class CertificatePrechecker {
  private static final int BLOCK = Slot.CERTIFICATE_OFFSET + Layout.HEADER_BYTES;

  /** The offset of the order in a message with a transfer certificate. */
  static final int CERTIFIED_TRANSFER = BLOCK + TransferCertificateDecoder.orderEncodingOffset();

  /** The block of the thaw certificate in a THAW_RECEIPT_REQUEST. */
  private static final int PROOF_BLOCK =
      Layout.HEADER_BYTES
          + ThawReceiptRequestDecoder.BLOCK_LENGTH
          + Layout.VAR_DATA_LENGTH_BYTES
          + Layout.HEADER_BYTES;

  private final MerkleHasher hasher = new MerkleHasher();
  private final long epoch;
  private final long quorum;
  private final QuorumTally tally;

  private final OrderDigest orderDigest = new OrderDigest();
  private final VoteCursor vote = new VoteCursor();

  public CertificatePrechecker(Committee committee) {
    epoch = committee.epoch();
    quorum = committee.quorum();
    tally = new QuorumTally(committee);
  }

  /** Checks the well-formed transfer certificate in a slot's CONFIRMATION_REQUEST. */
  public void examine(Slot slot, SignatureBatcher checks) {
    orderDigest.compute(OrderKind.TRANSFER, slot.message, CERTIFIED_TRANSFER, slot.digest, 0);
    examineHashed(slot, checks);
  }

  /** Like {@link #examine}, for a slot that already holds its order's digest. */
  void examineHashed(Slot slot, SignatureBatcher checks) {
    int votes = BLOCK + TransferCertificateDecoder.BLOCK_LENGTH;
    if (checkEpoch(slot, BLOCK + TransferCertificateDecoder.epochEncodingOffset())
        && votersMakeQuorum(slot, votes)) {
      collectHashed(slot, OrderKind.TRANSFER, CERTIFIED_TRANSFER, votes, checks);
    }
  }

  /** Checks the well-formed withdrawal certificate in a slot's CONFIRMATION_REQUEST. */
  void examineWithdrawal(Slot slot, SignatureBatcher checks) {
    int votes = BLOCK + WithdrawalCertificateDecoder.BLOCK_LENGTH;
    int proof = BLOCK + WithdrawalCertificateDecoder.quorumProofEncodingOffset();
    if (!checkEpoch(slot, proof + QuorumProofDecoder.epochEncodingOffset())
        || !votersMakeQuorum(slot, votes)) {
      return;
    }
    int order = BLOCK + WithdrawalCertificateDecoder.orderEncodingOffset();
    if (hasConsistentClaims(slot, proof, order)) {
      collectSignatures(slot, OrderKind.WITHDRAWAL, order, votes, checks);
    } else {
      slot.refuse(ErrorCode.MALFORMED, 0);
    }
  }

  /** Checks the well-formed thaw certificate in a slot's CONFIRMATION_REQUEST. */
  void examineThaw(Slot slot, SignatureBatcher checks) {
    int votes = BLOCK + ThawCertificateDecoder.BLOCK_LENGTH;
    if (checkEpoch(slot, BLOCK + ThawCertificateDecoder.epochEncodingOffset())
        && votersMakeQuorum(slot, votes)) {
      int order = BLOCK + ThawCertificateDecoder.orderEncodingOffset();
      collectSignatures(slot, OrderKind.THAW, order, votes, checks);
    }
  }

  /**
   * Checks that a THAW_RECEIPT_REQUEST holds a quorum of acknowledgements of its thaw, and sets the
   * slot's digest to that of the requested transfer. An honest authority among the signers has
   * verified the payer's signatures.
   *
   * @param acknowledgements verifies signatures in the domain of acknowledgements
   */
  void examineThawReceipt(Slot slot, SignatureBatcher acknowledgements) {
    int votes = PROOF_BLOCK + ThawCertificateDecoder.BLOCK_LENGTH;
    if (!checkEpoch(slot, PROOF_BLOCK + ThawCertificateDecoder.epochEncodingOffset())
        || !votersMakeQuorum(slot, votes)) {
      return;
    }
    slot.orderOffset = PROOF_BLOCK + ThawCertificateDecoder.orderEncodingOffset();
    orderDigest.compute(OrderKind.THAW, slot.message, slot.orderOffset, slot.leaf, 0);
    hasher.leaf(slot.leaf, 0, Digest.BYTES, slot.digest, 0);
    if (collectVotes(slot, votes, acknowledgements)) {
      int index =
          slot.message.getByte(
              Layout.HEADER_BYTES + ThawReceiptRequestDecoder.indexEncodingOffset());
      int listed = ThawOrder.orderOffset(slot.orderOffset, index);
      orderDigest.compute(OrderKind.TRANSFER, slot.message, listed, slot.digest, 0);
    }
  }

  /** Returns the epoch of the certificate in a RECERTIFY_REQUEST. */
  static long epochOf(Slot slot) {
    return readLong(
        slot,
        slot.kind() == RequestKind.WITHDRAWAL_RECERTIFY
            ? BLOCK
                + WithdrawalCertificateDecoder.quorumProofEncodingOffset()
                + QuorumProofDecoder.epochEncodingOffset()
            : BLOCK + TransferCertificateDecoder.epochEncodingOffset());
  }

  private boolean checkEpoch(Slot slot, int epochOffset) {
    if (readLong(slot, epochOffset) != epoch) {
      slot.refuse(ErrorCode.WRONG_EPOCH, epoch);
      return false;
    }
    return true;
  }

  private static long readLong(Slot slot, int offset) {
    return slot.message.getLong(offset, ByteOrder.LITTLE_ENDIAN);
  }

  private boolean votersMakeQuorum(Slot slot, int votes) {
    tally.start();
    vote.start(slot.message, votes);
    while (vote.next(slot.message)) {
      if (!tally.add(slot, vote.authority)) {
        return false;
      }
    }
    return tally.isQuorum(slot);
  }

  /**
   * Returns whether the voting power, quorum and expiry stated in a withdrawal certificate are
   * correct. Its voters must just have been counted.
   */
  private boolean hasConsistentClaims(Slot slot, int proof, int order) {
    return readLong(slot, proof + QuorumProofDecoder.votingPowerEncodingOffset()) == tally.power()
        && readLong(slot, proof + QuorumProofDecoder.quorumEncodingOffset()) == quorum
        && readLong(slot, BLOCK + WithdrawalCertificateDecoder.expiresAtMicrosEncodingOffset())
            == readLong(slot, order + WithdrawalOrderDecoder.expiryMicrosEncodingOffset());
  }

  private void collectSignatures(
      Slot slot, OrderKind kind, int order, int votes, SignatureBatcher checks) {
    orderDigest.compute(kind, slot.message, order, slot.digest, 0);
    collectHashed(slot, kind, order, votes, checks);
  }

  private void collectHashed(
      Slot slot, OrderKind kind, int order, int votes, SignatureBatcher checks) {
    slot.orderOffset = order;
    if (collectVotes(slot, votes, checks)) {
      checks.addPayer(slot, kind);
    }
  }

  private boolean collectVotes(Slot slot, int votes, SignatureBatcher checks) {
    vote.start(slot.message, votes);
    while (vote.next(slot.message)) {
      if (!checks.addVote(slot, vote)) {
        slot.refuse(ErrorCode.BAD_VOTE, vote.authority);
        return false;
      }
    }
    return true;
  }
}
