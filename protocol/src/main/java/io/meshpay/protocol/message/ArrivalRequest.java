package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.ArrivalRequestDecoder;
import io.meshpay.protocol.value.PublicKey;

/**
 * ARRIVAL_REQUEST: a long poll for an incoming payment to an account. The authority sends an {@link
 * ArrivalResponse} as soon as it executes such a payment, or when the wait times out.
 *
 * <p>Layout (58 bytes): header 8, requestId i64, account 32, firstPosition i64, waitMillis u16.
 *
 * @param firstPosition report only payments at or after this position in the authority's journal; 0
 *     for future payments only
 * @param waitMillis the maximum time to wait; the authority may wait less
 */
public record ArrivalRequest(long requestId, PublicKey account, long firstPosition, int waitMillis)
    implements Message.Request {
  /** Rejects values that cannot be encoded. */
  public ArrivalRequest {
    FieldRangeCheck.checkUnsignedShort("waitMillis", waitMillis);
  }

  @Override
  public int templateId() {
    return ArrivalRequestDecoder.TEMPLATE_ID;
  }
}
