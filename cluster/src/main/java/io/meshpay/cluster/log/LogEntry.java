package io.meshpay.cluster.log;

import io.meshpay.state.recovery.ChangeBatch;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * An entry of a shard's replicated log. Its encoding starts with a type byte and an i64, and is
 * little-endian. A version that does not know a type stops rather than skip it.
 */
sealed interface LogEntry {
  byte TAKEOVER = 1;
  byte CHANGES = 2;
  byte FILE_CHANGE = 3;

  /** The type byte and the i64. */
  int PREFIX_BYTES = 1 + Long.BYTES;

  byte[] encode();

  /**
   * Starts a leadership. Its index is the fencing token of that leadership's entries. The Raft term
   * is not sufficient, because a replica that has rebuilt its ledger may lead twice in one term.
   *
   * @param nonce a random number by which the proposer recognizes the entry
   * @param position the proposer's journal position, which shows whether all replicas of a new
   *     group have started from the same journal
   */
  record Takeover(long nonce, long position) implements LogEntry {
    @Override
    public byte[] encode() {
      return prefixed(new byte[PREFIX_BYTES + Long.BYTES], TAKEOVER, nonce)
          .putLong(position)
          .array();
    }
  }

  /**
   * A leader's decisions. An entry without changes only confirms the leadership.
   *
   * @param number tells the proposer which of its entries this is
   */
  record Changes(long fencingToken, long number, ChangeBatch batch) implements LogEntry {
    @Override
    public byte[] encode() {
      return prefixed(batch.encode(PREFIX_BYTES + Long.BYTES), CHANGES, fencingToken)
          .putLong(number)
          .array();
    }
  }

  /**
   * A change of the {@link ReplicatedFiles}. Repeating a sequence of such changes gives the same
   * files.
   *
   * @param offset where to write the bytes, or {@link #REPLACE} or {@link #DELETE}
   */
  @SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
  record FileChange(long fencingToken, String name, long offset, byte[] bytes) implements LogEntry {
    static final long REPLACE = -1;
    static final long DELETE = -2;

    @Override
    public byte[] encode() {
      byte[] nameBytes = name.getBytes(StandardCharsets.US_ASCII);
      byte[] entry = new byte[PREFIX_BYTES + Long.BYTES + 1 + nameBytes.length + bytes.length];
      return prefixed(entry, FILE_CHANGE, fencingToken)
          .putLong(offset)
          .put((byte) nameBytes.length)
          .put(nameBytes)
          .put(bytes)
          .array();
    }
  }

  private static ByteBuffer prefixed(byte[] entry, byte type, long value) {
    return ByteBuffer.wrap(entry).order(ByteOrder.LITTLE_ENDIAN).put(type).putLong(value);
  }

  /**
   * Decodes an entry.
   *
   * @throws IllegalArgumentException if it is malformed or has an unknown type
   */
  static LogEntry decode(byte[] entry) {
    ByteBuffer fields = ByteBuffer.wrap(entry).order(ByteOrder.LITTLE_ENDIAN);
    try {
      byte type = fields.get();
      long value = fields.getLong();
      return switch (type) {
        case TAKEOVER -> new Takeover(value, fields.getLong());
        case CHANGES ->
            new Changes(value, fields.getLong(), ChangeBatch.wrap(entry, fields.position()));
        case FILE_CHANGE -> {
          long offset = fields.getLong();
          byte[] name = new byte[Byte.toUnsignedInt(fields.get())];
          fields.get(name);
          yield new FileChange(
              value,
              new String(name, StandardCharsets.US_ASCII),
              offset,
              Arrays.copyOfRange(entry, fields.position(), entry.length));
        }
        default ->
            throw new IllegalArgumentException(
                "the replicated log has an entry of type %d, which a newer MeshPay wrote; upgrade this machine"
                    .formatted(type));
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("the replicated log has a truncated entry", e);
    }
  }
}
