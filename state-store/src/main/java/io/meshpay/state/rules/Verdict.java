package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.store.AccountEntries;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.Bytes;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Ledger} says of one message: accepted, or refused with a code. Its owner reuses
 * it; each call to the ledger overwrites it.
 */
public final class Verdict {
  /** Where the payer stands in an order, whatever its kind. */
  private static final int PAYER_OFFSET = TransferOrderDecoder.senderEncodingOffset();

  private final UnsafeBuffer pendingOrder = new UnsafeBuffer(new byte[PendingOrder.BYTES_MAX]);
  private final PaymentChange change = new PaymentChange();
  private @Nullable ErrorCode error;
  private long detail;
  private boolean changed;
  private OrderKind pendingKind = OrderKind.NONE;

  /** What {@link #pendingOrder} is; NONE unless the sender has signed it and this order. */
  private OrderKind rivalKind = OrderKind.NONE;

  /** Whether the vote is given, or the certificate is executed (now or before). */
  public boolean isAccepted() {
    return error == null;
  }

  /**
   * Whether the state changed; false for a repeat, and for every refusal but that of a
   * contradicting receipt.
   */
  public boolean hasChanged() {
    return changed;
  }

  /** Why it was refused; null if it was accepted. */
  public @Nullable ErrorCode error() {
    return error;
  }

  /** The number that belongs to the code, as {@link ErrorCode} explains it; 0 if it has none. */
  public long detail() {
    return detail;
  }

  /** With CONFLICTING_ORDER, the kind of the pending order; otherwise NONE. */
  public OrderKind pendingKind() {
    return pendingKind;
  }

  /**
   * With CONFLICTING_ORDER, from 0 the bytes of the order that has the vote, or will get it, as its
   * sender signed them.
   */
  public DirectBuffer pendingOrder() {
    return pendingOrder;
  }

  /** How many bytes of {@link #pendingOrder()} count; 0 without CONFLICTING_ORDER. */
  public int pendingOrderBytes() {
    return Order.bytes(pendingKind);
  }

  /** What is to be carried out, or has been, if {@link #hasChanged()}. */
  PaymentChange change() {
    return change;
  }

  void accept(boolean changed) {
    set(null, 0, changed);
  }

  void refuse(ErrorCode error, long detail) {
    set(error, detail, false);
  }

  /** Refuses a receipt because a contradicting one came first; it may still change the state. */
  void refuseContradicted(boolean changed) {
    set(ErrorCode.UNKNOWN_WITHDRAWAL, Settlement.CONTRADICTED, changed);
  }

  private void set(@Nullable ErrorCode error, long detail, boolean changed) {
    this.error = error;
    this.detail = detail;
    this.changed = changed;
    pendingKind = OrderKind.NONE;
    rivalKind = OrderKind.NONE;
  }

  /**
   * Whether the sender's pending order is another one, which {@link #pendingOrder()} is then.
   *
   * @param order holds an order of this kind at {@code offset}
   * @param head the sender's, with a pending order and the order's sequence number
   */
  boolean isOtherPending(
      AccountEntries accounts, OrderKind kind, DirectBuffer order, int offset, AccountRecord head) {
    PendingOrder.restore(accounts, order, offset + PAYER_OFFSET, head, pendingOrder);
    return head.pendingKind() != kind
        || !Bytes.areEqual(order, offset, pendingOrder, 0, Order.bytes(kind));
  }

  /** Refuses because another order with this number will get the vote. */
  void refuseInFavourOf(TransferOrderDecoder other) {
    pendingOrder.putBytes(0, other.buffer(), other.offset(), TransferOrderDecoder.ENCODED_LENGTH);
    refuseConflict(OrderKind.TRANSFER);
  }

  /** Refuses because of {@link #pendingOrder()}. */
  void refuseConflict(OrderKind pendingKind) {
    refuse(ErrorCode.CONFLICTING_ORDER, 0);
    this.pendingKind = pendingKind;
    rivalKind = pendingKind;
  }

  /** Accepts all the same an order that conflicts with {@link #pendingOrder()}. */
  void addEquivocation(OrderKind pendingKind) {
    rivalKind = pendingKind;
  }

  /** Whether the sender signed the order and, with the same number, {@link #pendingOrder()}. */
  boolean isEquivocation() {
    return rivalKind != OrderKind.NONE;
  }

  /** The kind of that one then, else NONE. */
  OrderKind rivalKind() {
    return rivalKind;
  }
}
