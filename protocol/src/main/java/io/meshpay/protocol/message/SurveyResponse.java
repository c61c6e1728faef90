package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.SurveyResponseDecoder;
import java.util.List;

/**
 * SURVEY_RESPONSE: what a node says of itself. Not signed: it is for people to look at. Layout:
 * header 8, requestId i64, services u16, carriedPayments u16, mac i64, group of neighbours (mac
 * i64, signalDbm i8).
 *
 * @param services a bit for each
 * @param mac of its interface, the first byte highest
 */
public record SurveyResponse(
    long requestId, int services, int carriedPayments, long mac, List<Heard> neighbours)
    implements Message.Response {
  /** A radio that it exchanges frames with. */
  public record Heard(long mac, byte signalDbm) {}

  /** Refuses what the wire can't carry. */
  public SurveyResponse {
    WireRange.checkUnsignedShort("services", services);
    WireRange.checkUnsignedShort("carriedPayments", carriedPayments);
    neighbours = List.copyOf(neighbours);
  }

  @Override
  public int templateId() {
    return SurveyResponseDecoder.TEMPLATE_ID;
  }
}
