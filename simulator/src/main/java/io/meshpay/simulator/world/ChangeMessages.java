package io.meshpay.simulator.world;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.Query;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.simulator.invariant.Invariant;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Decodes the payloads that production code sends during a change. */
final class ChangeMessages {
  /** The chunks of the command that is being sent. */
  private final ByteArrayOutputStream assembled = new ByteArrayOutputStream();

  private int nextIndex;
  private byte[] lastCommand = {};

  static Answer answer(ChangeResponse response) {
    try {
      return Answer.parse(response.payload());
    } catch (InvalidChangeException e) {
      throw Invariant.NO_EXCEPTION.violation("an honest member sent a malformed answer", e);
    }
  }

  static Query query(ChangeRequest request) {
    try {
      return Query.parse(request.payload());
    } catch (InvalidChangeException e) {
      throw Invariant.NO_EXCEPTION.violation("an honest node sent a malformed query", e);
    }
  }

  /**
   * Follows one coordinator's requests, which carry a command's chunks in order. Returns the
   * command that this request completes, unless it is the same as the one before.
   */
  @Nullable Command assemble(ChangeRequest request) {
    if (!(query(request) instanceof CommandChunk chunk)
        || (chunk.index() != 0 && chunk.index() != nextIndex)) {
      return null;
    }
    if (chunk.index() == 0) {
      assembled.reset();
    }
    assembled.writeBytes(chunk.data());
    nextIndex = chunk.index() + 1;
    if (assembled.size() != chunk.totalBytes()
        || Arrays.equals(assembled.toByteArray(), lastCommand)) {
      return null;
    }
    lastCommand = assembled.toByteArray();
    try {
      return Command.parse(lastCommand);
    } catch (InvalidChangeException e) {
      return null; // Repeated chunks of different commands happened to follow each other.
    }
  }
}
