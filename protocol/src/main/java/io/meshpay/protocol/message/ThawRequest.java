package io.meshpay.protocol.message;

import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.ThawRequestDecoder;

/**
 * THAW_REQUEST: requests an authority's vote on a thaw. The response is a {@link TransferResponse}.
 *
 * <p>Layout (817 bytes): header 8, requestId i64, epoch i64, order 793.
 */
public record ThawRequest(long requestId, long epoch, ThawOrder order) implements Message.Request {

  @Override
  public int templateId() {
    return ThawRequestDecoder.TEMPLATE_ID;
  }
}
