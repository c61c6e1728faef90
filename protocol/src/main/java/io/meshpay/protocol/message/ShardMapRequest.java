package io.meshpay.protocol.message;

import io.meshpay.protocol.sbe.ShardMapRequestDecoder;

/**
 * SHARD_MAP_REQUEST: asks an authority that runs on several machines which machine leads each
 * shard. The response is a {@link ShardMapResponse}.
 *
 * <p>Layout (16 bytes): header 8, requestId i64.
 */
public record ShardMapRequest(long requestId) implements Message.Request {
  @Override
  public int templateId() {
    return ShardMapRequestDecoder.TEMPLATE_ID;
  }
}
