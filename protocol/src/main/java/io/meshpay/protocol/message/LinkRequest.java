package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.LinkRequestDecoder;

/**
 * LINK_REQUEST: requests the link from an epoch to the next one. The response is a {@link
 * LinkResponse}.
 *
 * <p>Layout (28 bytes): header 8, requestId i64, epoch i64, offset u32.
 *
 * @param epoch the requester's newest epoch
 * @param offset the first byte of the link to return
 */
public record LinkRequest(long requestId, long epoch, int offset) implements Message.Request {
  /** Rejects values that cannot be encoded. */
  public LinkRequest {
    if (offset < 0) {
      throw new IllegalArgumentException("offset " + offset + " is negative");
    }
  }

  @Override
  public int templateId() {
    return LinkRequestDecoder.TEMPLATE_ID;
  }
}
