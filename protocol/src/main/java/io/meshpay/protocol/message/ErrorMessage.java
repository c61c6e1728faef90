package io.meshpay.protocol.message;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.ErrorDecoder;
import org.jspecify.annotations.Nullable;

/**
 * ERROR: the rejection of a request. Errors carry no signature, so a client must not rely on one
 * error alone.
 *
 * <p>Layout: header 8, requestId i64, code u16, requestTemplateId u16, detail i64, pendingKind u8,
 * u16-length-prefixed pendingOrder.
 *
 * @param requestId the id of the request; 0 if it could not be read
 * @param requestTemplateId the template id of the request; 0 if it could not be read
 * @param detail a code-specific value, or 0 if the code defines none
 * @param pendingOrder the order that the authority has voted for; only with CONFLICTING_ORDER
 */
public record ErrorMessage(
    long requestId,
    ErrorCode code,
    int requestTemplateId,
    long detail,
    @Nullable Order pendingOrder)
    implements Message.Response {
  /** Rejects values that cannot be encoded. */
  public ErrorMessage {
    FieldRangeCheck.checkUnsignedShort("requestTemplateId", requestTemplateId);
    if (pendingOrder != null && code != ErrorCode.CONFLICTING_ORDER) {
      throw new IllegalArgumentException(code + " cannot include a pending order");
    }
  }

  /** Creates an error without a pending order. */
  public ErrorMessage(long requestId, ErrorCode code, int requestTemplateId, long detail) {
    this(requestId, code, requestTemplateId, detail, null);
  }

  @Override
  public int templateId() {
    return ErrorDecoder.TEMPLATE_ID;
  }
}
