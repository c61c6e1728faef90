package io.meshpay.state.rules;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Ledger}'s decision on one message: accepted, or refused with an error code. The object
 * is reusable; each call to the ledger overwrites it.
 */
public final class LedgerVerdict {
  /** The offset of the payer, which is the same in every kind of order. */
  private static final int PAYER_OFFSET = TransferOrderDecoder.senderEncodingOffset();

  private final UnsafeBuffer pendingOrder =
      new UnsafeBuffer(new byte[PendingOrderStorage.BYTES_MAX]);
  private final PaymentChange change = new PaymentChange();
  private @Nullable ErrorCode error;
  private long detail;
  private boolean changed;
  private boolean wasPending;
  private OrderKind pendingKind = OrderKind.NONE;

  /** The kind of {@link #pendingOrder}; NONE unless the sender equivocated. */
  private OrderKind conflictingKind = OrderKind.NONE;

  /** Returns whether the vote was cast or the certificate executed, now or earlier. */
  public boolean isAccepted() {
    return error == null;
  }

  /**
   * Returns whether the state changed. False for duplicates, and for all refusals except that of a
   * contradicting receipt.
   */
  public boolean hasChanged() {
    return changed;
  }

  /** Returns whether the transfer that has just been executed was its payer's pending order. */
  public boolean wasPending() {
    return wasPending;
  }

  /** Returns the reason for the refusal, or null if accepted. */
  public @Nullable ErrorCode error() {
    return error;
  }

  /** Returns the detail value that {@link ErrorCode} defines for the error, or 0. */
  public long detail() {
    return detail;
  }

  /** Returns the kind of the pending order for CONFLICTING_ORDER, and NONE otherwise. */
  public OrderKind pendingKind() {
    return pendingKind;
  }

  /**
   * For CONFLICTING_ORDER, returns the signed bytes of the order that has or will get the vote, at
   * offset 0.
   */
  public DirectBuffer pendingOrder() {
    return pendingOrder;
  }

  /** Returns the length of {@link #pendingOrder()}; 0 unless the error is CONFLICTING_ORDER. */
  public int pendingOrderBytes() {
    return Order.bytes(pendingKind);
  }

  /** Returns the change to apply, or already applied. Valid only if {@link #hasChanged()}. */
  PaymentChange change() {
    return change;
  }

  void accept(boolean changed) {
    set(null, 0, changed);
  }

  void markWasPending() {
    wasPending = true;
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
    wasPending = false;
    pendingKind = OrderKind.NONE;
    conflictingKind = OrderKind.NONE;
  }

  /**
   * Loads the sender's pending order into {@link #pendingOrder()} and returns whether it differs
   * from this order.
   *
   * @param order holds an order of this kind at {@code offset}
   * @param head the sender's head record, with a pending order of the same sequence number
   */
  boolean isOtherPending(
      AccountStore accounts, OrderKind kind, DirectBuffer order, int offset, AccountRecord head) {
    PendingOrderStorage.restore(accounts, order, offset + PAYER_OFFSET, head, pendingOrder);
    return head.pendingKind() != kind
        || !ByteRanges.areEqual(order, offset, pendingOrder, 0, Order.bytes(kind));
  }

  /** Refuses because another order with this sequence number is preferred. */
  void refuseInFavourOf(TransferOrderDecoder other) {
    pendingOrder.putBytes(0, other.buffer(), other.offset(), TransferOrderDecoder.ENCODED_LENGTH);
    refuseConflict(OrderKind.TRANSFER);
  }

  /** Refuses because the account whose key is at offset 0 has a pending order. */
  void refuseInFavourOfPending(AccountStore accounts, DirectBuffer account, AccountRecord head) {
    PendingOrderStorage.restore(accounts, account, 0, head, pendingOrder);
    refuseConflict(head.pendingKind());
  }

  /** Refuses because the order conflicts with {@link #pendingOrder()}. */
  void refuseConflict(OrderKind pendingKind) {
    refuse(ErrorCode.CONFLICTING_ORDER, 0);
    this.pendingKind = pendingKind;
    conflictingKind = pendingKind;
  }

  /** Notes that the accepted order conflicts with {@link #pendingOrder()}. */
  void addEquivocation(OrderKind pendingKind) {
    conflictingKind = pendingKind;
  }

  /**
   * Returns whether the sender signed both this order and {@link #pendingOrder()} with one sequence
   * number.
   */
  boolean isEquivocation() {
    return conflictingKind != OrderKind.NONE;
  }

  /** Returns the kind of the conflicting order, or NONE. */
  OrderKind conflictingKind() {
    return conflictingKind;
  }
}
