package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.HistoryRequestDecoder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;

/**
 * HISTORY_REQUEST: requests the executed payments of one account, newest first. The response is a
 * {@link HistoryResponse}.
 *
 * <p>Layout (59 bytes): header 8, requestId i64, account 32, roles u8 (1 sent, 2 received, 3 both),
 * beforePosition i64, certificatesMax u16.
 *
 * @param roles whether to list sent payments, received payments, or both
 * @param beforePosition list only payments at lower journal positions of this authority; 0 to start
 *     with the newest
 */
public record HistoryRequest(
    long requestId, PublicKey account, HistoryRoles roles, long beforePosition, int certificatesMax)
    implements Message.Request {
  /** Rejects values that cannot be encoded. */
  public HistoryRequest {
    FieldRangeCheck.checkUnsignedShort("certificatesMax", certificatesMax);
    if (roles == HistoryRoles.NULL_VAL) {
      throw new IllegalArgumentException("roles must be SENT, RECEIVED or BOTH");
    }
  }

  @Override
  public int templateId() {
    return HistoryRequestDecoder.TEMPLATE_ID;
  }
}
