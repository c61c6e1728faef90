package io.meshpay.load.target;

import static io.meshpay.load.corpus.CorpusCursor.LEAF_COUNT;
import static io.meshpay.protocol.layout.Layout.GROUP_DIMENSION_BYTES;
import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;

import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.BatchConfirmationRequestEncoder;
import io.meshpay.protocol.sbe.BatchTransferRequestEncoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the batch requests for a corpus block into an outbox. The block holds the orders, their
 * root, and the other authorities' signatures on it. Allocation-free and not thread-safe.
 */
final class BatchRequestWriter {
  private static final int PREFIX_BYTES = Integer.BYTES;
  private static final int ORDERS_BYTES = LEAF_COUNT * TransferOrder.BYTES;
  private static final int PROBE_BYTES =
      HEADER_BYTES + BatchTransferRequestEncoder.BLOCK_LENGTH + GROUP_DIMENSION_BYTES;

  private final RequestOutbox outbox;
  private final CorpusCursor cursor;
  private final long epoch;
  private final int otherVotes;
  private final int confirmationBytes;
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final BatchTransferRequestEncoder transfers = new BatchTransferRequestEncoder();
  private final BatchConfirmationRequestEncoder confirmation =
      new BatchConfirmationRequestEncoder();

  BatchRequestWriter(Corpus corpus, RequestOutbox outbox) {
    this.outbox = outbox;
    cursor = new CorpusCursor(corpus);
    epoch = corpus.header().epoch();
    otherVotes = corpus.header().votes();
    confirmationBytes =
        HEADER_BYTES
            + BatchConfirmationRequestEncoder.BLOCK_LENGTH
            + 2 * GROUP_DIMENSION_BYTES
            + (1 + otherVotes) * BatchShape.SIGNATURE_BYTES;
  }

  /** Sends a BATCH_TRANSFER_REQUEST without orders. */
  void sendProbe(int connection) {
    transfers.wrapAndApplyHeader(reserve(connection, PROBE_BYTES), PREFIX_BYTES, header);
    transfers.requestId(LoadRequestId.PROBE).epoch(epoch).ordersCount(0);
  }

  /** Sends the BATCH_TRANSFER_REQUEST for the block that starts with order {@code first}. */
  void sendTransfers(int connection, long requestId, long first) {
    MutableDirectBuffer frame = reserve(connection, PROBE_BYTES + ORDERS_BYTES);
    transfers.wrapAndApplyHeader(frame, PREFIX_BYTES, header);
    transfers.requestId(requestId).epoch(epoch).ordersCount(LEAF_COUNT);
    putOrders(frame, transfers.limit(), first);
  }

  /**
   * Sends the BATCH_CONFIRMATION_REQUEST for a block.
   *
   * @param signature the target's signature on the block's root
   */
  void sendConfirmation(
      int connection, long requestId, long first, byte[] signature, boolean withOrders) {
    MutableDirectBuffer frame =
        reserve(connection, confirmationBytes + (withOrders ? ORDERS_BYTES : 0));
    cursor.moveTo(first);
    DirectBuffer block = cursor.buffer();
    confirmation.wrapAndApplyHeader(frame, PREFIX_BYTES, header);
    confirmation.requestId(requestId).epoch(epoch).leafCount(LEAF_COUNT);
    confirmation.putRoot(block, cursor.rootOffset(), Digest.BYTES);
    var signatures = confirmation.signaturesCount(1 + otherVotes);
    signatures
        .next()
        .authority(ResponseValidator.TARGET)
        .putRootSignature(signature, 0, Signature.BYTES);
    for (int vote = 0; vote < otherVotes; vote++) {
      signatures.next().authority(1 + vote);
      signatures.putRootSignature(block, cursor.signatureOffset(vote), Signature.BYTES);
    }
    confirmation.ordersCount(withOrders ? LEAF_COUNT : 0);
    if (withOrders) {
      putOrders(frame, confirmation.limit(), first);
    }
  }

  private MutableDirectBuffer reserve(int connection, int messageBytes) {
    MutableDirectBuffer frame = outbox.reserve(connection, PREFIX_BYTES + messageBytes);
    frame.putInt(0, messageBytes, ByteOrder.LITTLE_ENDIAN);
    return frame;
  }

  private void putOrders(MutableDirectBuffer frame, int offset, long first) {
    for (int i = 0; i < LEAF_COUNT; i++) {
      cursor.moveTo(first + i);
      frame.putBytes(
          offset + i * TransferOrder.BYTES,
          cursor.buffer(),
          cursor.orderOffset(),
          TransferOrder.BYTES);
    }
  }
}
