package io.meshpay.protocol.message;

import static io.meshpay.protocol.layout.Layout.BAD_PENDING_ORDER;
import static io.meshpay.protocol.layout.Layout.BAD_TEXT;
import static io.meshpay.protocol.layout.Layout.UNKNOWN_VALUE;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.OrderKind;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Codec for an optional pending order, encoded as a kind byte in the message block and the order's
 * bytes as variable-length data.
 */
final class PendingOrderCodec {
  private static final int NONE = OrderKind.NONE.value();
  private static final int TRANSFER = OrderKind.TRANSFER.value();
  private static final int WITHDRAWAL = OrderKind.WITHDRAWAL.value();
  private static final int DEPOSIT = OrderKind.DEPOSIT.value();

  private PendingOrderCodec() {}

  /**
   * Returns the length of an order with this kind byte, or -1 if the kind is undefined or a thaw,
   * which is never reported as a pending order.
   */
  static int bytes(int kind) {
    return kind == TRANSFER
        ? TransferOrder.BYTES
        : kind == WITHDRAWAL
            ? WithdrawalOrder.BYTES
            : kind == DEPOSIT ? DepositOrder.BYTES : kind == NONE ? 0 : -1;
  }

  /** Returns whether the bytes at {@code position} are a well-formed order of this kind. */
  static boolean isWellFormed(int kind, DirectBuffer buffer, int position) {
    return kind != WITHDRAWAL || WithdrawalOrder.isWellFormed(buffer, position);
  }

  /**
   * Validates the variable-length data at {@code position}. Returns the position after it, or a
   * negative error code.
   */
  static int shape(int kind, DirectBuffer buffer, int position, int end) {
    int next = Layout.varData(buffer, position, end);
    if (next < 0) {
      return next;
    }
    int bytes = bytes(kind);
    if (bytes < 0) {
      return UNKNOWN_VALUE;
    }
    int order = position + VAR_DATA_LENGTH_BYTES;
    if (next - order != bytes) {
      return BAD_PENDING_ORDER;
    }
    return isWellFormed(kind, buffer, order) ? next : BAD_TEXT;
  }

  static OrderKind kind(@Nullable Order order) {
    return order == null ? OrderKind.NONE : order.kind();
  }

  /** Returns the encoded length, including the length prefix. */
  static int encodedLength(@Nullable Order order) {
    return VAR_DATA_LENGTH_BYTES + Order.bytes(kind(order));
  }

  /** Writes the length-prefixed order and returns the position after it. */
  static int encode(@Nullable Order order, MutableDirectBuffer buffer, int position) {
    int bytes = Order.bytes(kind(order));
    buffer.putShort(position, (short) bytes, ByteOrder.LITTLE_ENDIAN);
    if (order != null) {
      order.encode(buffer, position + VAR_DATA_LENGTH_BYTES);
    }
    return position + VAR_DATA_LENGTH_BYTES + bytes;
  }

  /** Decodes bytes that have passed {@link #shape}. */
  static @Nullable Order decode(OrderKind kind, DirectBuffer buffer, int position) {
    return kind == OrderKind.NONE
        ? null
        : Order.read(kind, buffer, position + VAR_DATA_LENGTH_BYTES);
  }
}
