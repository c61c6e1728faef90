package io.meshpay.state.journal.format;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.OrderKind;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The payload layout of a VOTE record in the journal:
 *
 * <pre>
 *  0  u8   order kind, as on the wire
 *  1  u16  order length
 *  3       the signed order
 * </pre>
 *
 * <p>In a segment of {@link JournalFormat#VERSION_OF_TRANSFERS}, the payload is only a transfer
 * order.
 */
public final class VoteLayout {
  private static final int KIND = 0;
  private static final int LENGTH = 1;
  private static final int ORDER = 3;

  private static final OrderKind[] KINDS = OrderKind.values();

  private VoteLayout() {}

  /** Returns the payload length for an order of this kind. */
  public static int bytes(OrderKind kind) {
    return ORDER + Order.bytes(kind);
  }

  /** Returns the offset of the order in the payload. */
  public static int orderOffset(int version) {
    return version == JournalFormat.VERSION_OF_TRANSFERS ? 0 : ORDER;
  }

  /** Writes a payload of {@link #bytes} bytes for the given order. */
  public static void put(
      OrderKind kind, DirectBuffer order, int offset, MutableDirectBuffer into, int index) {
    int orderBytes = Order.bytes(kind);
    into.putByte(index + KIND, (byte) kind.value());
    into.putShort(index + LENGTH, (short) orderBytes, JournalFormat.ORDER);
    into.putBytes(index + ORDER, order, offset, orderBytes);
  }

  /**
   * Returns the kind of the order in a payload.
   *
   * @param version the segment's format version
   * @param length the payload length
   * @return NONE if the payload is malformed
   */
  public static OrderKind orderKind(int version, DirectBuffer payload, int index, int length) {
    OrderKind kind =
        version == JournalFormat.VERSION_OF_TRANSFERS
            ? OrderKind.TRANSFER
            : statedKind(payload, index, length);
    int order = orderOffset(version);
    boolean isWhole = length == order + Order.bytes(kind);
    return isWhole && isOrder(kind, payload, index + order) ? kind : OrderKind.NONE;
  }

  /**
   * Returns whether the bytes form a well-formed order of this kind. The buffer must be long
   * enough.
   */
  public static boolean isOrder(OrderKind kind, DirectBuffer order, int offset) {
    return switch (kind) {
      case TRANSFER, DEPOSIT -> true;
      case WITHDRAWAL -> WithdrawalOrder.isWellFormed(order, offset);
      case THAW -> ThawOrder.isWellFormed(order, offset);
      case NONE, NULL_VAL -> false;
    };
  }

  private static OrderKind statedKind(DirectBuffer payload, int index, int length) {
    if (length < ORDER) {
      return OrderKind.NONE;
    }
    int number = payload.getByte(index + KIND);
    int orderBytes = payload.getShort(index + LENGTH, JournalFormat.ORDER);
    for (OrderKind kind : KINDS) {
      if (kind.value() == number && Order.bytes(kind) == orderBytes) {
        return kind;
      }
    }
    return OrderKind.NONE;
  }
}
