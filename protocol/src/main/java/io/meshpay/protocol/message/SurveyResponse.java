package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.SurveyResponseDecoder;
import java.util.List;

/**
 * SURVEY_RESPONSE: a node's description of its services and radio neighbours. It is unsigned and
 * intended only for diagnostics.
 *
 * <p>Layout: header 8, requestId i64, services u16, carriedPayments u16, mac i64, group of
 * neighbours (mac i64, signalDbm i8).
 *
 * @param services a bit mask of the services that the node provides
 * @param mac the MAC address of its interface, with the first byte most significant
 */
public record SurveyResponse(
    long requestId, int services, int carriedPayments, long mac, List<Heard> neighbours)
    implements Message.Response {
  /** A neighbouring radio that the node exchanges frames with, and its signal strength. */
  public record Heard(long mac, byte signalDbm) {}

  /** Rejects values that cannot be encoded. */
  public SurveyResponse {
    FieldRangeCheck.checkUnsignedShort("services", services);
    FieldRangeCheck.checkUnsignedShort("carriedPayments", carriedPayments);
    neighbours = List.copyOf(neighbours);
  }

  @Override
  public int templateId() {
    return SurveyResponseDecoder.TEMPLATE_ID;
  }
}
