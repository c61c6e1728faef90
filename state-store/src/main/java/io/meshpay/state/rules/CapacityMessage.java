package io.meshpay.state.rules;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.Shard;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A capacity query or report between two shards. It is encoded little-endian, in the order of the
 * components: the shards as u8, three i64, and for each question its account, token (i32), claimant
 * (i64) and two flags (bits 0 and 1 of a u8). In a query, the three i64 fields are zero.
 *
 * @param position the sender's journal position
 * @param received the number of postings that the sender has applied from the receiver
 * @param growth the entries that the sender has created or reserved since genesis
 * @param questions those of a query, which the report repeats with their answers
 */
record CapacityMessage(
    int sender, int receiver, long position, long received, long growth, List<Question> questions) {
  static final int QUESTIONS_MAX = 1024;

  private static final int HEADER_BYTES = 2 + 3 * Long.BYTES;
  private static final int QUESTION_BYTES = PublicKey.BYTES + Integer.BYTES + Long.BYTES + 1;
  private static final int FROM_GATEWAY = 1;
  private static final int COVERED = 2;

  record Pair(PublicKey account, int token) {}

  /**
   * Asks for an entry for a payee.
   *
   * @param claimant a fingerprint of the payer and the order's sequence number
   * @param isCovered the answer: whether the pair exists or has a reservation
   */
  record Question(Pair pair, long claimant, boolean isFromGateway, boolean isCovered) {
    Question answer(boolean covered) {
      return new Question(pair, claimant, isFromGateway, covered);
    }
  }

  byte[] toBytes() {
    byte[] bytes = new byte[HEADER_BYTES + questions.size() * QUESTION_BYTES];
    ByteBuffer into = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    into.put((byte) sender).put((byte) receiver);
    into.putLong(position).putLong(received).putLong(growth);
    for (Question question : questions) {
      into.put(question.pair.account.toBytes()).putInt(question.pair.token);
      int flags = (question.isFromGateway ? FROM_GATEWAY : 0) | (question.isCovered ? COVERED : 0);
      into.putLong(question.claimant).put((byte) flags);
    }
    return bytes;
  }

  /**
   * @throws IllegalArgumentException unless the bytes are a message from another shard to this one
   */
  static CapacityMessage parse(byte[] bytes, Shard receiver) {
    int count = (bytes.length - HEADER_BYTES) / QUESTION_BYTES;
    require(
        count >= 0
            && count <= QUESTIONS_MAX
            && bytes.length == HEADER_BYTES + count * QUESTION_BYTES);
    ByteBuffer from = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int sender = Byte.toUnsignedInt(from.get());
    require(sender < receiver.count() && sender != receiver.index());
    require(from.get() == receiver.index());
    long position = from.getLong();
    long received = from.getLong();
    long growth = from.getLong();
    require((position | received | growth) >= 0);
    List<Question> questions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte[] account = new byte[PublicKey.BYTES];
      int token = from.get(account).getInt();
      long claimant = from.getLong();
      int flags = Byte.toUnsignedInt(from.get());
      require(token > 0 && flags <= (FROM_GATEWAY | COVERED));
      Pair pair = new Pair(PublicKey.of(account), token);
      questions.add(
          new Question(pair, claimant, (flags & FROM_GATEWAY) != 0, (flags & COVERED) != 0));
    }
    return new CapacityMessage(sender, receiver.index(), position, received, growth, questions);
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("a capacity message is malformed or for another shard");
    }
  }
}
