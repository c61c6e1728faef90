package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.codec.VotingPower;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.net.BlobDownload;
import io.meshpay.core.change.net.ChainDownload;
import io.meshpay.core.change.net.Requests;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.Committee;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's exchange with all members in one ballot. It stops them, collects their locks,
 * and sends each further command to every member as soon as that member has promised.
 */
final class BallotSession {
  /** Thrown when the ballot cannot or need not continue. */
  static final class EndedException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  private record Broadcast(
      Scope scope, IntFunction<byte[]> commands, BiConsumer<Integer, Answer> onAnswer) {}

  private final EventLoop loop;
  private final ChangeSignatures signatures;
  private final Committee base;
  private final SignedBallot ballot;
  private final BallotHistory history;
  private final ChainDownload links;
  private final long deadlineMicros;
  private final Scope scope = new Scope();
  private final List<CommandSender> senders = new ArrayList<>();
  private final BitSet promised = new BitSet();

  /** The members that have promised, and whose lock, if any, has been verified. */
  private final BitSet disclosed = new BitSet();

  private final BitSet unlocked = new BitSet();
  private final BitSet superseded = new BitSet();
  private @Nullable Broadcast broadcast;
  private BooleanSupplier isObsolete = () -> false;

  BallotSession(
      EventLoop loop,
      ChangeSignatures signatures,
      SignedBallot ballot,
      List<CommandSender> senders,
      BallotHistory history,
      ChainDownload links,
      long deadlineMicros) {
    this.loop = loop;
    this.signatures = signatures;
    this.ballot = ballot;
    this.history = history;
    this.links = links;
    this.deadlineMicros = deadlineMicros;
    this.senders.addAll(senders);
    base = signatures.committee();
  }

  Scope scope() {
    return scope;
  }

  Requests requests() {
    return loop.requests();
  }

  ChangeSignatures signatures() {
    return signatures;
  }

  Ballot ballot() {
    return ballot.ballot();
  }

  /**
   * Returns the members that have stopped and promised this ballot. The set must not be changed.
   */
  BitSet promised() {
    return promised;
  }

  /** Returns whether an honest member has promised the ballot of a later plan. */
  boolean isSuperseded() {
    return VotingPower.exceedsFaulty(base, superseded::get);
  }

  /**
   * Returns whether a quorum has promised this ballot without having sealed anything. No link of an
   * earlier ballot can then exist, and these members accept any successor.
   */
  boolean isQuorumUnlocked() {
    return VotingPower.isQuorum(base, unlocked::get);
  }

  /** Sets a further condition that ends the ballot. */
  void endWhen(BooleanSupplier condition) {
    isObsolete = condition;
  }

  /** Stops all members, and waits until the locks of a quorum are known. */
  void stop(Mandate mandate) throws EndedException, InterruptedException {
    byte[] command = new Command.Stop(ballot, mandate).toBytes();
    for (int each = 0; each < senders.size(); each++) {
      int index = each;
      senders
          .get(index)
          .sendFixed(scope, CommandChunk.STOP, command, answer -> onStopped(index, answer));
    }
    awaitQuorum(disclosed::get, "stop");
  }

  private void onStopped(int index, Answer answer) {
    if (!(answer instanceof Answer.Promised promise)) {
      onRefusal(index, answer);
      return;
    }
    promised.set(index);
    BlobId lock = promise.lock();
    if (lock == null) {
      disclosed.set(index);
      unlocked.set(index);
    } else if (lock.bytes() <= AcceptQuorum.BYTES_MAX) {
      new BlobDownload(
              requests(), scope, lock, bytes -> disclosed.set(index, history.addLock(bytes)))
          .addPeers(List.of(base.members().get(index)));
    }
    if (broadcast != null) {
      send(broadcast, index);
    }
  }

  private void onRefusal(int index, Answer answer) {
    SignedBallot promise = answer instanceof Answer.Refused refused ? refused.promise() : null;
    if (promise != null) {
      history.addPromise(promise);
      superseded.set(index, promise.ballot().plan().compareTo(ballot().plan()) > 0);
    } else {
      links.poll(List.of(base.members().get(index))); // It may already be in the next epoch.
    }
  }

  /** Sends each member its command, in place of the previous one. Refusals are not passed on. */
  void broadcast(IntFunction<byte[]> commands, BiConsumer<Integer, Answer> onAnswer) {
    if (broadcast != null) {
      broadcast.scope.cancel();
    }
    Broadcast next = new Broadcast(scope.child(), commands, onAnswer);
    broadcast = next;
    promised.stream().forEach(index -> send(next, index));
  }

  private void send(Broadcast current, int index) {
    senders
        .get(index)
        .send(
            current.scope,
            current.commands.apply(index),
            answer -> {
              if (answer instanceof Answer.Refused) {
                onRefusal(index, answer);
              } else {
                current.onAnswer.accept(index, answer);
              }
            });
  }

  /**
   * Waits until a quorum has completed a step, or until the deadline of the change.
   *
   * @param action what the members do, for the operator
   */
  void awaitQuorum(IntPredicate isDone, String action) throws EndedException, InterruptedException {
    awaitQuorum(isDone, action, deadlineMicros - loop.nowMicros());
  }

  /** Waits until a quorum has completed a step, and ends the ballot if that takes too long. */
  void awaitQuorum(IntPredicate isDone, String action, long micros)
      throws EndedException, InterruptedException {
    boolean hasQuorum = false;
    try {
      hasQuorum = await(() -> VotingPower.isQuorum(base, isDone), micros);
    } finally {
      if (!hasQuorum) {
        history.setObstacle("too few members could " + action + " (" + problems(isDone) + ")");
      }
    }
    if (!hasQuorum) {
      throw new EndedException();
    }
  }

  private String problems(IntPredicate isDone) {
    return IntStream.range(0, senders.size())
        .filter(isDone.negate())
        .mapToObj(index -> base.members().get(index).name() + ": " + senders.get(index).problem())
        .collect(Collectors.joining("; "));
  }

  /** Returns whether the condition was met within the given time. */
  boolean await(BooleanSupplier condition, long micros)
      throws EndedException, InterruptedException {
    long now = loop.nowMicros();
    var _ =
        loop.awaitUntil(
            () -> condition.getAsBoolean() || hasEnded(),
            now + Math.min(micros, deadlineMicros - now));
    if (hasEnded() || loop.nowMicros() >= deadlineMicros) {
      throw new EndedException();
    }
    return condition.getAsBoolean();
  }

  private boolean hasEnded() {
    return links.chain().current().epoch() > base.epoch()
        || history.isPreempted(ballot())
        || (!superseded.isEmpty() && isSuperseded())
        || isObsolete.getAsBoolean();
  }

  /** Returns the names of the members whose index matches. */
  String names(IntPredicate isListed) {
    return IntStream.range(0, senders.size())
        .filter(isListed)
        .mapToObj(index -> base.members().get(index).name())
        .collect(Collectors.joining(", "));
  }
}
