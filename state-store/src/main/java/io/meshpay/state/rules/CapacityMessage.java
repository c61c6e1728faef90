package io.meshpay.state.rules;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.Shard;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A capacity query or report between two shards. It is encoded little-endian, in the order of the
 * components: the shards as u8, three i64, and for each pair its account, token (i32) and whether
 * it exists (u8). In a query, the three i64 fields are zero.
 *
 * @param position the sender's journal position
 * @param received the number of postings that the sender has applied from the receiver
 * @param growth the entries that the sender has created or reserved since genesis
 * @param pairs the pairs that a query asks about, or the answers
 */
record CapacityMessage(
    int sender, int receiver, long position, long received, long growth, List<Pair> pairs) {
  static final int PAIRS_MAX = 1024;

  private static final int HEADER_BYTES = 2 + 3 * Long.BYTES;
  private static final int PAIR_BYTES = PublicKey.BYTES + Integer.BYTES + 1;

  record Pair(PublicKey account, int token, boolean exists) {}

  byte[] toBytes() {
    byte[] bytes = new byte[HEADER_BYTES + pairs.size() * PAIR_BYTES];
    ByteBuffer into = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    into.put((byte) sender).put((byte) receiver);
    into.putLong(position).putLong(received).putLong(growth);
    for (Pair pair : pairs) {
      into.put(pair.account().toBytes()).putInt(pair.token()).put((byte) (pair.exists() ? 1 : 0));
    }
    return bytes;
  }

  /**
   * @throws IllegalArgumentException unless the bytes are a message from another shard to this one
   */
  static CapacityMessage parse(byte[] bytes, Shard receiver) {
    int count = (bytes.length - HEADER_BYTES) / PAIR_BYTES;
    require(count >= 0 && count <= PAIRS_MAX && bytes.length == HEADER_BYTES + count * PAIR_BYTES);
    ByteBuffer from = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int sender = Byte.toUnsignedInt(from.get());
    require(sender < receiver.count() && sender != receiver.index());
    require(from.get() == receiver.index());
    long position = from.getLong();
    long received = from.getLong();
    long growth = from.getLong();
    require((position | received | growth) >= 0);
    List<Pair> pairs = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte[] account = new byte[PublicKey.BYTES];
      int token = from.get(account).getInt();
      byte exists = from.get();
      require(token > 0 && (exists == 0 || exists == 1));
      pairs.add(new Pair(PublicKey.of(account), token, exists == 1));
    }
    return new CapacityMessage(sender, receiver.index(), position, received, growth, pairs);
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("a capacity message is malformed or for another shard");
    }
  }
}
