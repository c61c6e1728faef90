package io.meshpay.gateway.replication;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * An entry of a ledger's log; {@link LogState} defines its effect. Only the payloads have the
 * ledger's contents, and they are encrypted.
 */
@SuppressWarnings("ArrayRecordComponent") // Commands are neither compared nor changed.
public sealed interface LogCommand {
  /** Changes nothing. The state after it includes every command that was answered before. */
  record Read() implements LogCommand {}

  /**
   * Starts a generation, unless another has been started since {@code previous}.
   *
   * @param origin the first position of a ledger that begins the log; otherwise {@link
   *     LogPosition#NONE}
   */
  record Open(long previous, long generation, long writer, LogPosition origin)
      implements LogCommand {}

  /**
   * A piece of a long {@link Append} or {@link Snapshot}, without which it means nothing.
   *
   * @param upload a random number that the pieces and their command share
   */
  record Part(long generation, long upload, int number, byte[] payload) implements LogCommand {}

  /** Adds whole transactions: the changes in the earlier parts, and then those in the payload. */
  record Append(
      long generation,
      long upload,
      int parts,
      LogPosition previous,
      LogPosition next,
      byte[] payload)
      implements LogCommand {}

  /**
   * Declares that the earlier parts and the payload have all rows of the ledger.
   *
   * @param change the newest change that the rows include
   * @param start the log's state before the rows were read
   */
  record Snapshot(
      long generation,
      long upload,
      int parts,
      int schemaVersion,
      long change,
      LogState start,
      byte[] payload)
      implements LogCommand {}

  /** Ends the log for good. */
  record Close(long generation) implements LogCommand {}

  default byte[] payload() {
    return new byte[0];
  }

  /** Returns the encoding of everything but the payload, which its encryption authenticates too. */
  default byte[] header() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      switch (this) {
        case Read _ -> out.writeByte('R');
        case Open open -> {
          write(out, 'O', open.previous(), open.generation(), open.writer());
          open.origin().write(out);
        }
        case Part part -> {
          write(out, 'P', part.generation(), part.upload());
          out.writeInt(part.number());
        }
        case Append append -> {
          write(out, 'A', append.generation(), append.upload());
          out.writeInt(append.parts());
          append.previous().write(out);
          append.next().write(out);
        }
        case Snapshot snapshot -> {
          write(out, 'S', snapshot.generation(), snapshot.upload());
          out.writeInt(snapshot.parts());
          out.writeInt(snapshot.schemaVersion());
          out.writeLong(snapshot.change());
          snapshot.start().write(out);
        }
        case Close close -> write(out, 'C', close.generation());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(DataOutput out, char kind, long... fields) throws IOException {
    out.writeByte(kind);
    for (long each : fields) {
      out.writeLong(each);
    }
  }

  default byte[] toBytes() {
    byte[] header = header();
    return ByteBuffer.allocate(header.length + payload().length).put(header).put(payload()).array();
  }

  static LogCommand fromBytes(byte[] bytes) throws IOException {
    return read(new DataInputStream(new ByteArrayInputStream(bytes)));
  }

  /**
   * Reads a command that extends to the end of a stream.
   *
   * @throws IOException if it is malformed
   */
  static LogCommand read(DataInputStream in) throws IOException {
    return switch (in.readByte()) {
      case 'R' -> new Read();
      case 'O' -> new Open(in.readLong(), in.readLong(), in.readLong(), LogPosition.read(in));
      case 'P' -> new Part(in.readLong(), in.readLong(), in.readInt(), in.readAllBytes());
      case 'A' ->
          new Append(
              in.readLong(),
              in.readLong(),
              in.readInt(),
              LogPosition.read(in),
              LogPosition.read(in),
              in.readAllBytes());
      case 'S' ->
          new Snapshot(
              in.readLong(),
              in.readLong(),
              in.readInt(),
              in.readInt(),
              in.readLong(),
              LogState.read(in),
              in.readAllBytes());
      case 'C' -> new Close(in.readLong());
      default -> throw new IOException("unknown command of the ledger's log; upgrade MeshPay");
    };
  }
}
