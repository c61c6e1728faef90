package io.meshpay.protocol.message;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.sbe.ShardMapRequestDecoder;
import io.meshpay.protocol.sbe.ShardMapRequestEncoder;
import io.meshpay.protocol.sbe.ShardMapResponseDecoder;
import io.meshpay.protocol.sbe.ShardMapResponseEncoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Validates, encodes and decodes the shard map messages. Each {@code put} method returns the
 * position after the message. The decoders expect bytes that {@link MessageShape} has validated.
 */
final class ShardMapCodec {
  private static final int SHARD_BYTES = ShardMapResponseDecoder.ShardsDecoder.sbeBlockLength();

  private ShardMapCodec() {}

  static int put(ShardMapRequest request, MutableDirectBuffer buffer, int offset) {
    return new ShardMapRequestEncoder()
        .wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder())
        .requestId(request.requestId())
        .limit();
  }

  static int put(ShardMapResponse response, MutableDirectBuffer buffer, int offset) {
    ShardMapResponseEncoder encoder =
        new ShardMapResponseEncoder()
            .wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder())
            .requestId(response.requestId())
            .epoch(response.epoch());
    ShardMapResponseEncoder.ShardsEncoder shards = encoder.shardsCount(response.leaders().size());
    for (int leader : response.leaders()) {
      shards.next().leader((short) leader);
    }
    return encoder.limit();
  }

  /** Returns the position after the group of shards, or a negative {@link Layout} error code. */
  static int checkShards(DirectBuffer buffer, int position, int end) {
    int next = Layout.groupDimension(buffer, position, end, SHARD_BYTES);
    if (next < 0) {
      return next;
    }
    int count = Layout.groupCount(buffer, position);
    if (count < 1 || count > ShardMap.SHARDS_MAX) {
      return Layout.OUT_OF_RANGE;
    }
    return count * SHARD_BYTES > end - next ? Layout.TRUNCATED : next + count * SHARD_BYTES;
  }

  static ShardMapRequest request(DirectBuffer buffer, int offset) {
    return new ShardMapRequest(
        new ShardMapRequestDecoder()
            .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
            .requestId());
  }

  static ShardMapResponse response(DirectBuffer buffer, int offset) {
    ShardMapResponseDecoder decoder =
        new ShardMapResponseDecoder()
            .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    List<Integer> leaders = new ArrayList<>();
    for (ShardMapResponseDecoder.ShardsDecoder shard : decoder.shards()) {
      leaders.add((int) shard.leader());
    }
    return new ShardMapResponse(decoder.requestId(), decoder.epoch(), leaders);
  }
}
