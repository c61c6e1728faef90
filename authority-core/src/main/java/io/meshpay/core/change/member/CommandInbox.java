package io.meshpay.core.change.member;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SealingState;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.message.Refusal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and reassembles the coordinators' commands, and executes each at most once. It
 * holds a few small STOP and START commands, and one other command of the promised ballot.
 */
final class CommandInbox {
  /** The number of STOP and START commands that are buffered. The oldest is evicted. */
  private static final int UNPROMISED_MAX = 8;

  private final ChangeSignatures signatures;
  private final int self;
  private final CoordinatorGate gate;
  private final SealingRecord record;
  private final CommandExecutor executor;
  private final Deque<CommandBuffer> unpromised = new ArrayDeque<>();
  private @Nullable CommandBuffer promised;

  CommandInbox(
      ChangeSignatures signatures, int self, SealingRecord record, CommandExecutor executor) {
    this.signatures = signatures;
    this.self = self;
    this.record = record;
    this.executor = executor;
    gate = new CoordinatorGate(signatures);
  }

  Answer authorize(Query.Authorize query) throws InvalidChangeException {
    gate.add(query.approvals());
    return new Answer.Done();
  }

  Answer receive(CommandChunk chunk) throws InvalidChangeException {
    Answer refusal = refusalOf(chunk);
    if (refusal != null) {
      return refusal;
    }
    CommandBuffer buffer = find(chunk);
    Answer known = buffer == null ? null : buffer.result();
    if (known != null) {
      return known;
    }
    if (!isFromCoordinator(chunk)) {
      throw new InvalidChangeException("the command is not signed by the plan's coordinator");
    }
    if (buffer == null) {
      buffer = open(chunk);
    }
    buffer.add(chunk);
    return buffer.isComplete() ? execute(buffer) : new Answer.Incomplete();
  }

  private boolean isFromCoordinator(CommandChunk chunk) {
    return chunk.authority() == self && chunk.isGenuine(signatures);
  }

  private @Nullable Answer refusalOf(CommandChunk chunk) throws InvalidChangeException {
    SealingState state = record.state();
    Ballot ballot = chunk.ballot();
    // A link is valid regardless of later promises, so any approved coordinator may deliver it.
    if (state != null && chunk.sequence() != CommandChunk.START && state.isSuperseded(ballot)) {
      return new Answer.Refused(
          Refusal.SUPERSEDED, "it has promised a higher ballot", state.promise());
    }
    if (chunk.sequence() > CommandChunk.STOP) {
      if (state == null || ballot.isAbove(state.promise().ballot())) {
        return new Answer.Refused(Refusal.UNAUTHORIZED, "it has not promised this ballot");
      }
      return promised != null && isReplayed(chunk, promised)
          ? new Answer.Refused(Refusal.SUPERSEDED, "it has a later command of this ballot")
          : null;
    }
    if (chunk.totalBytes() > Command.UNPROMISED_BYTES_MAX) {
      throw new InvalidChangeException("the command is too long");
    }
    boolean isPromisedPlan = state != null && state.promise().ballot().plan().equals(ballot.plan());
    return isPromisedPlan || gate.admits(ballot.plan())
        ? null
        : new Answer.Refused(Refusal.UNAUTHORIZED, "it has not been shown the plan's approvals");
  }

  private static boolean isReplayed(CommandChunk chunk, CommandBuffer latest) {
    return chunk.ballot().equals(latest.ballot()) && chunk.sequence() < latest.sequence();
  }

  private @Nullable CommandBuffer find(CommandChunk chunk) {
    if (promised != null && promised.matches(chunk)) {
      return promised;
    }
    return unpromised.stream().filter(buffer -> buffer.matches(chunk)).findFirst().orElse(null);
  }

  private CommandBuffer open(CommandChunk chunk) {
    CommandBuffer buffer = new CommandBuffer(chunk);
    if (chunk.sequence() > CommandChunk.STOP) {
      promised = buffer;
    } else {
      if (unpromised.size() == UNPROMISED_MAX) {
        unpromised.removeFirst();
      }
      unpromised.addLast(buffer);
    }
    return buffer;
  }

  private Answer execute(CommandBuffer buffer) {
    if (buffer.sequence() > CommandChunk.STOP && executor.isLedgerBusy()) {
      return new Answer.Busy(); // The coordinator's next poll starts the command.
    }
    try {
      Command command = buffer.take();
      if (fixedSequence(command) != Math.min(buffer.sequence(), CommandChunk.STOP + 1)) {
        throw new InvalidChangeException("the command has the wrong sequence number");
      }
      executor.execute(buffer.ballot(), command, buffer::finish);
    } catch (InvalidChangeException e) {
      buffer.finish(new Answer.Refused(Refusal.INVALID, e.getMessage()));
    }
    Answer result = Objects.requireNonNull(buffer.result());
    if (result instanceof Answer.Refused refused && refused.reason() == Refusal.FAILED) {
      unpromised.remove(buffer); // Its sequence number is fixed, so a retry needs a new buffer.
    }
    return result;
  }

  private static long fixedSequence(Command command) {
    return switch (command) {
      case Command.Start _ -> CommandChunk.START;
      case Command.Stop _ -> CommandChunk.STOP;
      default -> CommandChunk.STOP + 1;
    };
  }
}
