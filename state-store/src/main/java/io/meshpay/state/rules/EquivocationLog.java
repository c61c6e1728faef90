package io.meshpay.state.rules;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A bounded log of recent equivocation proofs. A proof consists of two different orders that one
 * account signed with the same sequence number, so anyone can verify it.
 *
 * <p>The buffer is allocated on first use. When it is full, the oldest proof is evicted. Further
 * proofs for the same account and sequence number are ignored, so that an equivocator cannot evict
 * other accounts' proofs by repeating its own.
 */
public final class EquivocationLog {
  /** The maximum number of proofs kept. */
  public static final int PROOFS_MAX = 64;

  /** Each order is preceded by its kind. */
  private static final int ORDER_BYTES = 1 + PendingOrderStorage.BYTES_MAX;

  private static final int PAYER_OFFSET = 1 + TransferOrderDecoder.senderEncodingOffset();

  private final UnsafeBuffer orders = new UnsafeBuffer(new byte[0]);

  /** The sequence number of each proof. */
  private final long[] sequenceNumbers = new long[PROOFS_MAX];

  private long seen;
  private long recorded;

  /** Returns the number of conflicts observed, including duplicates. */
  public long seen() {
    return seen;
  }

  /** Returns the number of proofs currently held. */
  public int size() {
    return (int) Math.min(recorded, PROOFS_MAX);
  }

  /** Returns the number of proofs ever recorded, including evicted proofs. */
  public long recorded() {
    return recorded;
  }

  /** Visits the proofs held, oldest first. */
  public void forEach(Visitor visitor) {
    forEachAfter(0, visitor);
  }

  /** Visits the proofs still held that came after the given {@link #recorded} count. */
  public void forEachAfter(long first, Visitor visitor) {
    for (long i = Math.max(first, recorded - size()); i < recorded; i++) {
      int known = offsetOf(slot(i));
      visitor.proof(read(known), read(known + ORDER_BYTES));
    }
  }

  private Order read(int offset) {
    return Order.read(OrderKind.get(orders.getByte(offset)), orders, offset + 1);
  }

  /**
   * Records that this order conflicts with the other order in the verdict.
   *
   * @param order holds an order of this kind at {@code offset}
   * @param payer the offset of the payer's key in that buffer
   */
  void record(
      LedgerVerdict verdict,
      OrderKind kind,
      DirectBuffer order,
      int offset,
      int payer,
      long number) {
    seen++;
    if (isHeld(order, payer, number)) {
      return;
    }
    if (recorded == 0) {
      orders.wrap(new byte[PROOFS_MAX * 2 * ORDER_BYTES]);
    }
    int slot = slot(recorded);
    int known = offsetOf(slot);
    put(verdict.conflictingKind(), verdict.pendingOrder(), 0, known);
    put(kind, order, offset, known + ORDER_BYTES);
    sequenceNumbers[slot] = number;
    recorded++;
  }

  private void put(OrderKind kind, DirectBuffer order, int offset, int into) {
    orders.putByte(into, (byte) kind.value());
    orders.putBytes(into + 1, order, offset, Order.bytes(kind));
  }

  private boolean isHeld(DirectBuffer order, int payer, long number) {
    for (int slot = 0; slot < size(); slot++) {
      if (sequenceNumbers[slot] == number
          && ByteRanges.areEqual(
              orders, offsetOf(slot) + PAYER_OFFSET, order, payer, PublicKey.BYTES)) {
        return true;
      }
    }
    return false;
  }

  private static int slot(long proof) {
    return (int) (proof % PROOFS_MAX);
  }

  private static int offsetOf(int slot) {
    return slot * 2 * ORDER_BYTES;
  }

  /** Receives one proof: two orders with the same payer and sequence number. */
  @FunctionalInterface
  public interface Visitor {
    void proof(Order known, Order order);
  }
}
