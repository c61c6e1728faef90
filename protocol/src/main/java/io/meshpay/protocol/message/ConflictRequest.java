package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.ConflictRequestDecoder;
import io.meshpay.protocol.value.PublicKey;

/**
 * CONFLICT_REQUEST: requests the orders that block an account, in order to prepare a thaw. The
 * response is a {@link ConflictResponse}.
 *
 * <p>Layout (48 bytes): header 8, requestId i64, account 32.
 */
public record ConflictRequest(long requestId, PublicKey account) implements Message.Request {

  @Override
  public int templateId() {
    return ConflictRequestDecoder.TEMPLATE_ID;
  }
}
