package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.message.Refusal;
import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Delivers the commands of one ballot to one member. It uploads a command's chunks in a window,
 * polls for the result, and starts over if the member has restarted or its disk has failed.
 */
final class CommandSender {
  private static final int WINDOW_CHUNKS = 16;
  private static final long POLL_MICROS_MIN = 2_000;
  private static final long POLL_MICROS_MAX = 200_000;
  private static final long RESTART_MICROS = 50_000;
  private static final int RESTART_DOUBLINGS_MAX = 5;

  private final Requests requests;
  private final Signer key;
  private final Committee base;
  private final Ballot ballot;
  private final List<Approval> approvals;
  private final int authority;
  private final AuthorityMember member;
  private long lastSequence = CommandChunk.STOP;
  private String problem = "no answer";

  CommandSender(
      Requests requests,
      Signer key,
      Committee base,
      Ballot ballot,
      Mandate mandate,
      int authority) {
    this.requests = requests;
    this.key = key;
    this.base = base;
    this.ballot = ballot;
    this.authority = authority;
    approvals = mandate.approvals();
    member = base.members().get(authority);
  }

  /** Returns why the latest command has no result. */
  String problem() {
    return problem;
  }

  /** Sends STOP or START, preceded by the approvals that authorize it. */
  void sendFixed(Scope scope, long sequence, byte[] command, Consumer<Answer> done) {
    new Transfer(scope, () -> sequence, command, done, 0).authorize(0);
  }

  /** Sends another command, which replaces the previous one. The member must have promised. */
  void send(Scope scope, byte[] command, Consumer<Answer> done) {
    new Transfer(scope, () -> ++lastSequence, command, done, 0).upload();
  }

  private final class Transfer {
    private final Scope parent;
    private final Scope scope;
    private final LongSupplier sequences;
    private final long sequence;
    private final byte[] command;
    private final Consumer<Answer> done;
    private final int restarts;
    private final int chunks;
    private int sent;
    private int acknowledged;

    Transfer(
        Scope parent, LongSupplier sequences, byte[] command, Consumer<Answer> done, int restarts) {
      this.parent = parent;
      this.sequences = sequences;
      this.command = command;
      this.done = done;
      this.restarts = restarts;
      scope = parent.child();
      sequence = sequences.getAsLong();
      chunks = CommandChunk.count(command.length);
      if (restarts == 0) {
        problem = "no answer";
      }
    }

    void authorize(int from) {
      if (from >= approvals.size()) {
        upload();
        return;
      }
      int to = Math.min(approvals.size(), from + Query.Authorize.APPROVALS_MAX);
      requests.query(
          scope,
          member,
          new Query.Authorize(approvals.subList(from, to)),
          answer -> {
            if (answer instanceof Answer.Done) {
              authorize(to);
            } else {
              finish(answer);
            }
          });
    }

    void upload() {
      while (sent < chunks && sent - acknowledged < WINDOW_CHUNKS) {
        CommandChunk chunk =
            CommandChunk.sign(key, base, ballot, authority, sequence, command, sent++);
        requests.query(scope, member, chunk, answer -> onChunkAnswer(chunk, answer));
      }
    }

    private void onChunkAnswer(CommandChunk chunk, Answer answer) {
      if (!(answer instanceof Answer.Incomplete || answer instanceof Answer.Busy)) {
        finish(answer);
      } else if (++acknowledged < chunks) {
        upload();
      } else {
        poll(chunk, POLL_MICROS_MIN);
      }
    }

    private void poll(CommandChunk chunk, long delayMicros) {
      Consumer<Answer> onAnswer =
          answer -> {
            if (answer instanceof Answer.Busy) {
              problem = "still working";
              poll(chunk, Math.min(delayMicros + delayMicros / 4, POLL_MICROS_MAX));
            } else if (answer instanceof Answer.Incomplete) {
              restart();
            } else {
              finish(answer);
            }
          };
      requests.after(scope, delayMicros, () -> requests.query(scope, member, chunk, onAnswer));
    }

    private void finish(Answer answer) {
      if (answer instanceof Answer.Refused refused) {
        problem = refused.detail();
        if (refused.reason() == Refusal.FAILED || refused.reason() == Refusal.UNAUTHORIZED) {
          restart();
          return;
        }
      } else {
        problem = "its answer is invalid"; // Shown only if the caller cannot use the answer.
      }
      scope.cancel();
      done.accept(answer);
    }

    private void restart() {
      scope.cancel();
      requests.after(
          parent,
          RESTART_MICROS << Math.min(restarts, RESTART_DOUBLINGS_MAX),
          () ->
              new Transfer(parent, sequences, command, done, restarts + 1)
                  .authorize(sequence > CommandChunk.STOP ? approvals.size() : 0));
    }
  }
}
