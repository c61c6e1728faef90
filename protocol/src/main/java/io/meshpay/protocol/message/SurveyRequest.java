package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.SurveyRequestDecoder;

/**
 * SURVEY_REQUEST: asks nodes what they do and whom they hear. Goes to everybody on the mesh, and
 * each answers the asker alone. Layout: header 8, requestId i64, services u16: 18 bytes.
 *
 * @param services who has one of these is to answer, a bit for each
 */
public record SurveyRequest(long requestId, int services) implements Message.Request {
  /** Refuses what the wire can't carry. */
  public SurveyRequest {
    WireRange.checkUnsignedShort("services", services);
  }

  @Override
  public int templateId() {
    return SurveyRequestDecoder.TEMPLATE_ID;
  }
}
