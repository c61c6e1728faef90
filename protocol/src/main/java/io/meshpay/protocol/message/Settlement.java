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
 * SETTLEMENT: a gateway's receipt of how a withdrawal ended. Layout: header 8, requestId i64, epoch
 * i64, gateway u16, outcome u8 (1 settled, 2 voided), orderDigest 32, account 32, sequenceNumber
 * i64, timestampMicros i64, signature 64: 171 bytes. Signed in domain SETTLEMENT_RECEIPT: the 91
 * bytes from epoch to timestampMicros.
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

  /** Refuses what the wire can't carry. */
  public Settlement {
    WireRange.checkUnsignedShort("gateway", gateway);
    if (outcome == Outcome.NULL_VAL) {
      throw new IllegalArgumentException("no outcome");
    }
  }

  /** Makes the receipt of a certified withdrawal, signed with its gateway's key. */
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
            withdrawal.epoch(),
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
   * The rank of this receipt among those of one withdrawal; the lowest takes precedence. VOIDED
   * comes first, so that no payer is debited late, then SETTLED by the gateway's index. Receipts of
   * equal rank have the same effect on all balances.
   */
  public int rank() {
    return outcome == Outcome.VOIDED ? 0 : 1 + gateway;
  }

  /** Whether another receipt of the same withdrawal sends the money to another account. */
  public boolean contradicts(Settlement other) {
    return rank() != other.rank();
  }

  /** Whether this receipt takes precedence over another one of the same withdrawal. */
  public boolean supersedes(Settlement other) {
    return rank() < other.rank();
  }

  /** The same receipt in another message. */
  public Settlement withRequestId(long id) {
    return with(id, signature);
  }

  private Settlement with(long id, Signature other) {
    return new Settlement(
        id, epoch, gateway, outcome, orderDigest, account, sequenceNumber, timestampMicros, other);
  }

  /** What the gateway signs after the context's prefix: from epoch to timestampMicros. */
  public byte[] signedBody() {
    byte[] block = block();
    int epochOffset = SettlementDecoder.epochEncodingOffset();
    return Arrays.copyOfRange(block, epochOffset, block.length - Signature.BYTES);
  }

  /** The message without its header. */
  public byte[] block() {
    return SettlementBlock.bytes(this);
  }

  /** Reads the {@link #block} at {@code offset}, which was checked when it came. */
  public static Settlement readBlock(DirectBuffer buffer, int offset) {
    return SettlementBlock.read(buffer, offset);
  }

  /** What acknowledgements of this receipt are about: see {@link SettlementDigest}. */
  public Digest digest() {
    return SettlementDigest.of(this);
  }

  @Override
  public int templateId() {
    return SettlementDecoder.TEMPLATE_ID;
  }
}
