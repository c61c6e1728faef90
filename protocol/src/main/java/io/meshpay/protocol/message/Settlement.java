package io.meshpay.protocol.message;

import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * SETTLEMENT: a gateway's signed receipt stating that a withdrawal was settled or voided.
 *
 * <p>Layout (171 bytes): header 8, requestId i64, epoch i64, gateway u16, outcome u8 (1 settled, 2
 * voided), orderDigest 32, account 32, sequenceNumber i64, timestampMicros i64, signature 64. The
 * 91 bytes from epoch to timestampMicros are signed in domain SETTLEMENT_RECEIPT.
 */
public record Settlement(
    long requestId,
    long epoch,
    int gateway,
    Outcome outcome,
    Digest orderDigest,
    PublicKey account,
    long sequenceNumber,
    long timestampMicros,
    Signature signature)
    implements Message.Request {
  /** Length of {@link #block}. */
  public static final int BLOCK_BYTES = SettlementBlock.BYTES;

  /** The detail of UNKNOWN_WITHDRAWAL if the authority has acknowledged a contradicting receipt. */
  public static final long CONTRADICTED = 1;

  /** Rejects values that cannot be encoded. */
  public Settlement {
    FieldRangeCheck.checkUnsignedShort("gateway", gateway);
    if (outcome == Outcome.NULL_VAL) {
      throw new IllegalArgumentException("outcome must be SETTLED or VOIDED");
    }
  }

  /** Creates the receipt for a certified withdrawal and signs it with the gateway's key. */
  public static Settlement sign(
      Signer signer,
      SigningContext context,
      int gateway,
      Outcome outcome,
      WithdrawalCertificate withdrawal,
      long timestampMicros) {
    Settlement unsigned =
        new Settlement(
            0,
            context.genesisEpoch(),
            gateway,
            outcome,
            withdrawal.order().digest(),
            withdrawal.order().sender(),
            withdrawal.order().sequenceNumber(),
            timestampMicros,
            Signature.of(new byte[Signature.BYTES]));
    byte[] message = context.message(Domain.SETTLEMENT_RECEIPT, unsigned.signedBody());
    return unsigned.with(0, signer.sign(message));
  }

  /**
   * Returns this receipt's rank among the receipts of one withdrawal; the lowest takes precedence.
   * VOIDED comes first, so that no payer is debited late, then SETTLED in order of gateway index.
   * Receipts of equal rank have the same effect on all balances.
   */
  public int rank() {
    return outcome == Outcome.VOIDED ? 0 : 1 + gateway;
  }

  /** Returns whether another receipt of the same withdrawal credits a different account. */
  public boolean contradicts(Settlement other) {
    return rank() != other.rank();
  }

  /** Returns whether this receipt takes precedence over another receipt of the same withdrawal. */
  public boolean supersedes(Settlement other) {
    return rank() < other.rank();
  }

  /** Returns the same receipt with another request id. */
  public Settlement withRequestId(long id) {
    return with(id, signature);
  }

  private Settlement with(long id, Signature other) {
    return new Settlement(
        id, epoch, gateway, outcome, orderDigest, account, sequenceNumber, timestampMicros, other);
  }

  /**
   * Returns the bytes that the gateway signs after the domain prefix: epoch through
   * timestampMicros.
   */
  public byte[] signedBody() {
    byte[] block = block();
    int epochOffset = SettlementDecoder.epochEncodingOffset();
    return Arrays.copyOfRange(block, epochOffset, block.length - Signature.BYTES);
  }

  /** Returns the encoded message without its header. */
  public byte[] block() {
    return SettlementBlock.bytes(this);
  }

  /** Decodes an already validated {@link #block} at {@code offset}. */
  public static Settlement readBlock(DirectBuffer buffer, int offset) {
    return SettlementBlock.read(buffer, offset);
  }

  /**
   * Returns the digest that acknowledgements of this receipt cover; see {@link SettlementDigest}.
   */
  public Digest digest() {
    return SettlementDigest.of(this);
  }

  @Override
  public int templateId() {
    return SettlementDecoder.TEMPLATE_ID;
  }
}
