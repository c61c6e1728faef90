package io.meshpay.protocol.message;

import static io.meshpay.protocol.layout.Layout.BAD_PENDING_ORDER;
import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;
import static io.meshpay.protocol.layout.Layout.INCONSISTENT;
import static io.meshpay.protocol.layout.Layout.OUT_OF_RANGE;
import static io.meshpay.protocol.layout.Layout.TRUNCATED;
import static io.meshpay.protocol.layout.Layout.UNKNOWN_VALUE;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.ConflictResponseDecoder;
import io.meshpay.protocol.sbe.LinkRequestDecoder;
import io.meshpay.protocol.sbe.LinkResponseDecoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.ThawCertificateDecoder;
import io.meshpay.protocol.sbe.ThawReceiptRequestDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * The part of {@link MessageShape} for committee changes and thaws. Each check starts at {@code
 * position}, the end of the message's block, and returns the position after the message or a
 * negative {@link Layout} error code.
 */
final class EpochMessageValidator {
  private static final int KIND_BYTES = ConflictResponseDecoder.OrdersDecoder.sbeBlockLength();

  private EpochMessageValidator() {}

  static int linkRequest(DirectBuffer buffer, int offset, int position) {
    return field(buffer, offset, LinkRequestDecoder.byteOffsetEncodingOffset()) < 0
        ? OUT_OF_RANGE
        : position;
  }

  static int linkResponse(DirectBuffer buffer, int offset, int position, int end) {
    int next = Layout.varData(buffer, position, end);
    if (next < 0) {
      return next;
    }
    int totalBytes = field(buffer, offset, LinkResponseDecoder.totalBytesEncodingOffset());
    int chunkOffset = field(buffer, offset, LinkResponseDecoder.byteOffsetEncodingOffset());
    int chunkBytes = Layout.unsignedShort(buffer, position);
    return LinkResponse.isWithinLink(totalBytes, chunkOffset, chunkBytes) ? next : OUT_OF_RANGE;
  }

  static int changePayload(DirectBuffer buffer, int position, int end) {
    int next = Layout.varData(buffer, position, end);
    return next >= 0 && Layout.unsignedShort(buffer, position) > ChangeRequest.PAYLOAD_BYTES_MAX
        ? OUT_OF_RANGE
        : next;
  }

  static int thawReceipt(DirectBuffer buffer, int offset, int position, int end) {
    int next = MessageShape.certificate(buffer, position, end);
    if (next < 0) {
      return next;
    }
    int proof = position + VAR_DATA_LENGTH_BYTES;
    if (Layout.template(buffer, proof, next) != ThawCertificateDecoder.TEMPLATE_ID) {
      return Layout.UNKNOWN_TEMPLATE;
    }
    int index =
        buffer.getByte(offset + HEADER_BYTES + ThawReceiptRequestDecoder.indexEncodingOffset())
            & 0xFF;
    int thaw = proof + HEADER_BYTES + ThawCertificateDecoder.orderEncodingOffset();
    return index < ThawOrder.orderCount(buffer, thaw) ? next : OUT_OF_RANGE;
  }

  static int conflicts(DirectBuffer buffer, int position, int end) {
    int next = Layout.groupDimension(buffer, position, end, KIND_BYTES);
    if (next < 0) {
      return next;
    }
    int count = Layout.groupCount(buffer, position);
    if (count > ConflictResponse.ORDERS_MAX) {
      return OUT_OF_RANGE;
    }
    for (int i = 0; i < count && next >= 0; i++) {
      next = order(buffer, next, end);
    }
    return next < 0 ? next : optionalThaw(buffer, next, end);
  }

  private static int order(DirectBuffer buffer, int position, int end) {
    if (end - position < KIND_BYTES) {
      return TRUNCATED;
    }
    int kind = buffer.getByte(position) & 0xFF;
    return kind == OrderKind.NONE.value()
        ? UNKNOWN_VALUE
        : PendingOrderCodec.shape(kind, buffer, position + KIND_BYTES, end);
  }

  private static int optionalThaw(DirectBuffer buffer, int position, int end) {
    int next = Layout.varData(buffer, position, end);
    int thaw = position + VAR_DATA_LENGTH_BYTES;
    if (next < 0 || next == thaw) {
      return next;
    }
    if (next - thaw != ThawOrder.BYTES) {
      return BAD_PENDING_ORDER;
    }
    return ThawOrder.isWellFormed(buffer, thaw) ? next : INCONSISTENT;
  }

  private static int field(DirectBuffer buffer, int offset, int fieldOffset) {
    return buffer.getInt(offset + HEADER_BYTES + fieldOffset, ByteOrder.LITTLE_ENDIAN);
  }
}
