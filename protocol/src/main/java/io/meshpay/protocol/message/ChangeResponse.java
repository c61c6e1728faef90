package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.ChangeResponseDecoder;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * CHANGE_RESPONSE: a member's answer to a {@link ChangeRequest}. The change protocol defines and
 * authenticates the payload.
 *
 * <p>Layout: header 8, requestId i64, u16-length-prefixed payload.
 */
@SuppressWarnings("ArrayRecordComponent") // The array is copied, and compared by content.
public record ChangeResponse(long requestId, byte[] payload) implements Message.Response {
  /** The maximum length of a payload. */
  public static final int PAYLOAD_BYTES_MAX = ChangeRequest.PAYLOAD_BYTES_MAX;

  /** Creates the message with a defensive copy of the payload. */
  public ChangeResponse {
    if (payload.length > PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the payload has " + payload.length + " bytes; the limit is " + PAYLOAD_BYTES_MAX);
    }
    payload = payload.clone();
  }

  /** Returns a copy of the payload. */
  @Override
  public byte[] payload() {
    return payload.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ChangeResponse that
        && requestId == that.requestId
        && Arrays.equals(payload, that.payload);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(requestId) + Arrays.hashCode(payload);
  }

  @Override
  public String toString() {
    return "ChangeResponse[requestId="
        + requestId
        + ", payload="
        + HexFormat.of().formatHex(payload)
        + "]";
  }

  @Override
  public int templateId() {
    return ChangeResponseDecoder.TEMPLATE_ID;
  }
}
