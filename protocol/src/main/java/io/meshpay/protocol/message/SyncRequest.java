package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.SyncRequestDecoder;
import io.meshpay.protocol.value.PublicKey;

/**
 * SYNC_REQUEST: requests the executed certificates of one account, starting at a sequence number.
 * The response is a {@link SyncResponse}.
 *
 * <p>Layout (58 bytes): header 8, requestId i64, account 32, firstSequenceNumber i64,
 * certificatesMax u16.
 */
public record SyncRequest(
    long requestId, PublicKey account, long firstSequenceNumber, int certificatesMax)
    implements Message.Request {
  /** Rejects values that cannot be encoded. */
  public SyncRequest {
    FieldRangeCheck.checkUnsignedShort("certificatesMax", certificatesMax);
  }

  @Override
  public int templateId() {
    return SyncRequestDecoder.TEMPLATE_ID;
  }
}
