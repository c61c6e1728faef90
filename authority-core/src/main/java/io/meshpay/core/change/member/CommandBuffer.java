package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.CommandChunk;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reassembles one command from verified chunks, and keeps its result for repeated requests. */
final class CommandBuffer {
  private final Ballot ballot;
  private final long sequence;
  private final int totalBytes;
  private final Map<Integer, byte[]> chunks = new TreeMap<>();
  private @Nullable Answer result;

  CommandBuffer(CommandChunk first) {
    ballot = first.ballot();
    sequence = first.sequence();
    totalBytes = first.totalBytes();
  }

  long sequence() {
    return sequence;
  }

  Ballot ballot() {
    return ballot;
  }

  boolean matches(CommandChunk chunk) {
    return ballot.equals(chunk.ballot()) && sequence == chunk.sequence();
  }

  void add(CommandChunk chunk) throws InvalidChangeException {
    if (chunk.totalBytes() != totalBytes) {
      throw new InvalidChangeException("the chunks of a command disagree about its length");
    }
    chunks.putIfAbsent(chunk.index(), chunk.data());
  }

  boolean isComplete() {
    return chunks.size() == CommandChunk.count(totalBytes);
  }

  /** Parses the complete command, which is {@link Answer.Busy} from now on. */
  Command take() throws InvalidChangeException {
    ByteBuffer bytes = ByteBuffer.allocate(totalBytes);
    chunks.values().forEach(bytes::put);
    chunks.clear();
    result = new Answer.Busy();
    return Command.parse(bytes.array());
  }

  /** Returns null until the command has been taken. */
  @Nullable Answer result() {
    return result;
  }

  void finish(Answer answer) {
    result = answer;
  }
}
