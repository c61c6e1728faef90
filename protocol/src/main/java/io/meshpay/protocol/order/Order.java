package io.meshpay.protocol.order;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.util.Arrays;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A signed instruction from an account's owner to move money out of the account. Each kind of order
 * has a fixed encoded length. The last 64 bytes are the owner's signature over all preceding bytes.
 * Each kind is signed in its own {@link Domain}.
 */
public sealed interface Order permits TransferOrder, WithdrawalOrder, DepositOrder, ThawOrder {
  /** Returns the kind of order; never {@code NONE}. */
  OrderKind kind();

  /**
   * Returns the id chosen by the owner for display and accounting. No protocol rule depends on it.
   */
  UUID orderId();

  /**
   * Returns the account that pays and signs: the sender of a transfer or withdrawal, or the issuer
   * of a deposit.
   */
  PublicKey payer();

  /**
   * Returns the token id. Ids above 2^31-1, which no committee has, are returned as negative
   * numbers.
   */
  int token();

  /**
   * Returns the amount in the token's smallest unit. Valid amounts are 1..2^63-1, but other values
   * can be encoded.
   */
  long amount();

  /** Returns the order's position among the payer's orders, starting at 0. */
  long sequenceNumber();

  /** Returns when the payer signed the order, in microseconds since 1970 (UTC). */
  long timestampMicros();

  /** Returns the payer's signature. */
  Signature signature();

  /** Writes {@code bytes(kind())} bytes at {@code offset}. */
  void encode(MutableDirectBuffer buffer, int offset);

  /** Returns the encoded order. */
  default byte[] toBytes() {
    byte[] bytes = new byte[bytes(kind())];
    encode(Buffers.of(bytes), 0);
    return bytes;
  }

  /** Returns the digest that votes and acknowledgements cover; see {@link OrderDigest}. */
  default Digest digest() {
    return OrderDigest.digest(this);
  }

  /**
   * Returns the complete message that the payer signs: the domain prefix followed by the order's
   * body.
   */
  default byte[] signedMessage(SigningContext context) {
    return context.message(domain(kind()), signedBody());
  }

  /** Returns the bytes that follow the domain prefix in the signed message. */
  default byte[] signedBody() {
    return Arrays.copyOf(toBytes(), signedBytes(kind()));
  }

  /** Returns the encoded length of an order of this kind; 0 for {@code NONE}. */
  static int bytes(OrderKind kind) {
    return switch (kind) {
      case TRANSFER -> TransferOrder.BYTES;
      case WITHDRAWAL -> WithdrawalOrder.BYTES;
      case DEPOSIT -> DepositOrder.BYTES;
      case THAW -> ThawOrder.BYTES;
      case NONE, NULL_VAL -> 0;
    };
  }

  /**
   * Returns the number of leading bytes of an order that the signature covers. A thaw's bytes are
   * hashed first; see {@link #signedBody}.
   */
  static int signedBytes(OrderKind kind) {
    return Math.max(0, bytes(kind) - Signature.BYTES);
  }

  /** Returns the domain in which an order of this kind is signed. */
  static Domain domain(OrderKind kind) {
    return switch (kind) {
      case TRANSFER -> Domain.TRANSFER_ORDER;
      case WITHDRAWAL -> Domain.WITHDRAWAL_ORDER;
      case DEPOSIT -> Domain.DEPOSIT_ORDER;
      case THAW -> Domain.THAW_ORDER;
      case NONE, NULL_VAL -> throw new IllegalArgumentException("invalid order kind: " + kind);
    };
  }

  /**
   * Decodes an order of this kind, {@code bytes(kind)} bytes long, at {@code offset}.
   *
   * @throws IllegalArgumentException if the bytes fail {@link WithdrawalOrder#isWellFormed} or
   *     {@link ThawOrder#isWellFormed}
   */
  static Order read(OrderKind kind, DirectBuffer buffer, int offset) {
    return switch (kind) {
      case TRANSFER -> TransferOrder.read(buffer, offset);
      case WITHDRAWAL -> WithdrawalOrder.read(buffer, offset);
      case DEPOSIT -> DepositOrder.read(buffer, offset);
      case THAW -> ThawOrder.read(buffer, offset);
      case NONE, NULL_VAL -> throw new IllegalArgumentException("invalid order kind: " + kind);
    };
  }
}
