package io.meshpay.pipeline.admission;

import io.meshpay.pipeline.request.OrderBatchHeader;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.certificate.RootBody;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.BatchConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.BatchTransferRequestDecoder;
import io.meshpay.state.journal.format.BatchedCertificate;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A reusable view of a batch request that has passed {@link BatchShape#check}. It fills one slot
 * per order. Not thread-safe.
 */
final class OrderBatchReader {
  private static final int BLOCK = Layout.HEADER_BYTES;

  private final UnsafeBuffer message = new UnsafeBuffer();
  private RequestKind kind = RequestKind.TRANSFER;
  private int size;
  private int signatureCount;

  /** The offsets of the first signature and the first order. */
  private int signatures;

  private int orders;
  private boolean hasOrders;

  void wrap(int template, DirectBuffer buffer, int offset, int length) {
    message.wrap(buffer, offset, length);
    int group;
    if (template == BatchTransferRequestDecoder.TEMPLATE_ID) {
      kind = RequestKind.TRANSFER;
      group = BLOCK + BatchTransferRequestDecoder.BLOCK_LENGTH;
      size = Layout.groupCount(message, group);
    } else {
      kind = RequestKind.CONFIRMATION;
      group = BLOCK + BatchConfirmationRequestDecoder.BLOCK_LENGTH;
      size =
          Layout.unsignedShort(
              message, BLOCK + BatchConfirmationRequestDecoder.leafCountEncodingOffset());
      signatureCount = Layout.groupCount(message, group);
      signatures = group + Layout.GROUP_DIMENSION_BYTES;
      group = signatures + signatureCount * BatchShape.SIGNATURE_BYTES;
    }
    hasOrders = Layout.groupCount(message, group) > 0;
    orders = group + Layout.GROUP_DIMENSION_BYTES;
  }

  /** Returns the number of orders that the request concerns. */
  int size() {
    return size;
  }

  /** Returns the length of each slot's message. */
  int slotBytes() {
    return kind == RequestKind.TRANSFER
        ? TransferOrder.BYTES
        : BatchedCertificate.bytes(signatureCount);
  }

  /** Fills the slot of one order. The verify stage completes the certificates of a confirmation. */
  void fill(Slot slot, int index) {
    slot.kind = kind;
    slot.batchSize = size;
    slot.batchIndex = index;
    slot.orderOffset = 0;
    slot.messageBytes = slotBytes();
    if (hasOrders) {
      slot.message.putBytes(0, message, orders + index * TransferOrder.BYTES, TransferOrder.BYTES);
    }
    if (index == 0) {
      fillFirst(slot);
    }
  }

  private void fillFirst(Slot slot) {
    OrderBatchHeader header = slot.batchHeader;
    slot.requestId = Ingress.requestId(message, 0);
    // Both requests have the epoch at this offset.
    header.epoch =
        message.getLong(
            BLOCK + BatchTransferRequestDecoder.epochEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
    header.orders = hasOrders ? OrderBatchHeader.Orders.PRESENT : OrderBatchHeader.Orders.NAMED;
    if (kind == RequestKind.CONFIRMATION) {
      header.rootBody.putBytes(
          0,
          message,
          BLOCK + BatchConfirmationRequestDecoder.leafCountEncodingOffset(),
          RootBody.BYTES);
      slot.message.putShort(
          BatchedCertificate.SIGNATURE_COUNT, (short) signatureCount, ByteOrder.LITTLE_ENDIAN);
      slot.message.putBytes(
          BatchedCertificate.SIGNATURES,
          message,
          signatures,
          signatureCount * BatchShape.SIGNATURE_BYTES);
    }
  }
}
