package io.meshpay.pipeline.request;

import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.sbe.BatchResponseEncoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Signature;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes and sends a BATCH_RESPONSE. Not thread-safe. */
public final class BatchResponseWriter {
  /** Stands in for the signature if no order was accepted. */
  public static final DirectBuffer NO_SIGNATURE = new UnsafeBuffer(new byte[Signature.BYTES]);

  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[BatchShape.RESPONSE_BYTES_MAX]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final BatchResponseEncoder response = new BatchResponseEncoder();

  /** Starts a response. The caller adds exactly this many refusals to the result. */
  public BatchResponseEncoder.RefusalsEncoder begin(
      long requestId, int ordersMax, DirectBuffer signature, int refusals) {
    response.wrapAndApplyHeader(buffer, 0, header).requestId(requestId).ordersMax(ordersMax);
    buffer.putBytes(
        Layout.HEADER_BYTES + BatchResponseEncoder.rootSignatureEncodingOffset(),
        signature,
        0,
        Signature.BYTES);
    return response.refusalsCount(refusals);
  }

  public void send(Link link) {
    link.send(buffer, 0, Layout.HEADER_BYTES + response.encodedLength());
  }
}
