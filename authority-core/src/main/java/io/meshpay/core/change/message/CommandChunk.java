package io.meshpay.core.change.message;

import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.Signature;
import java.util.Arrays;

/**
 * A signed part of an encoded {@link Command}. The signature covers the addressee, the ballot and
 * the command's sequence number, so nobody can alter a command, redirect it or have it executed
 * twice. Repeating any chunk of a complete command asks for its result.
 *
 * @param authority the addressee's index
 * @param sequence {@link #START}, {@link #STOP}, or a higher number that grows within the ballot
 * @param index the chunk's position in the command
 */
@SuppressWarnings("ArrayRecordComponent") // Chunks are never compared.
public record CommandChunk(
    Ballot ballot,
    int authority,
    long sequence,
    int totalBytes,
    int index,
    byte[] data,
    Signature signature)
    implements Query {
  /** The length of every chunk but the last. */
  public static final int DATA_BYTES = 1088;

  /** The sequence number of {@link Command.Start}. */
  public static final long START = 0;

  /** The sequence number of {@link Command.Stop}. */
  public static final long STOP = 1;

  static final int TYPE = 5;

  /** Rejects a chunk that does not fit its command. */
  public CommandChunk {
    FieldReader.require(
        totalBytes <= Command.BYTES_MAX
            && index < count(totalBytes)
            && data.length == Math.min(DATA_BYTES, totalBytes - index * DATA_BYTES),
        "a chunk does not fit its command");
  }

  /** Returns the number of chunks of a command. */
  public static int count(int totalBytes) {
    return Math.ceilDiv(totalBytes, DATA_BYTES);
  }

  /** Cuts one chunk from an encoded command and signs it. */
  public static CommandChunk sign(
      Signer coordinator,
      Committee base,
      Ballot ballot,
      int authority,
      long sequence,
      byte[] command,
      int index) {
    int offset = index * DATA_BYTES;
    byte[] data =
        Arrays.copyOfRange(command, offset, Math.min(command.length, offset + DATA_BYTES));
    FieldWriter body = body(ballot, authority, sequence, command.length, index, data);
    Signature signature = ChangeSignatures.sign(coordinator, base, Domain.CHANGE_COMMAND, body);
    return new CommandChunk(ballot, authority, sequence, command.length, index, data, signature);
  }

  /** Returns whether the coordinator key that the ballot names has signed this chunk. */
  public boolean isGenuine(ChangeSignatures signatures) {
    return signatures.isSigned(
        ballot.plan().coordinator(),
        signature,
        Domain.CHANGE_COMMAND,
        body(ballot, authority, sequence, totalBytes, index, data));
  }

  private static FieldWriter body(
      Ballot ballot, int authority, long sequence, int totalBytes, int index, byte[] data) {
    FieldWriter out = new FieldWriter().u8(TYPE);
    ballot.write(out);
    return out.u8(authority).i64(sequence).i32(totalBytes).i32(index).bytes(data);
  }

  static CommandChunk read(FieldReader in) {
    return new CommandChunk(
        Ballot.read(in), in.u8(), in.i64(), in.i32(), in.i32(), in.bytes(), in.signature());
  }

  void write(FieldWriter out) {
    out.raw(body(ballot, authority, sequence, totalBytes, index, data).toBytes()).fixed(signature);
  }
}
