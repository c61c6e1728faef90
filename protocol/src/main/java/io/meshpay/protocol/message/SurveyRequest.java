package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.SurveyRequestDecoder;

/**
 * SURVEY_REQUEST: asks the nodes on a mesh for their services and radio neighbours. The request is
 * multicast, and each node responds by unicast.
 *
 * <p>Layout (18 bytes): header 8, requestId i64, services u16.
 *
 * @param services a bit mask; nodes that provide any of these services respond
 */
public record SurveyRequest(long requestId, int services) implements Message.Request {
  /** Rejects values that cannot be encoded. */
  public SurveyRequest {
    FieldRangeCheck.checkUnsignedShort("services", services);
  }

  @Override
  public int templateId() {
    return SurveyRequestDecoder.TEMPLATE_ID;
  }
}
