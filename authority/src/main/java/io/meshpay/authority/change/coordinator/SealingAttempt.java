package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.Accept;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.Successor;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.ReportQuorum;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One ballot's way from the stop to the link. */
final class SealingAttempt {
  /** How long a first attempt waits for accepts, in addition to the time for the state's bytes. */
  private static final long ACCEPT_MICROS = 5_000_000;

  private static final int DOUBLINGS_MAX = 10;

  private final BallotSession session;
  private final BallotHistory history;
  private final ChangeSignatures signatures;
  private final Committee base;
  private final Mandate mandate;
  private final ChangeListener listener;
  private final int number;
  private final NextQuorumProbe probe;
  private boolean hasReportedWait;
  private @Nullable Opening opening;

  /**
   * @param number how many attempts have preceded this one; each waits twice as long
   */
  SealingAttempt(
      BallotSession session,
      BallotHistory history,
      Mandate mandate,
      ChangeListener listener,
      int number) {
    this.session = session;
    this.history = history;
    this.mandate = mandate;
    this.listener = listener;
    this.number = number;
    signatures = session.signatures();
    base = signatures.committee();
    probe = new NextQuorumProbe(session, mandate);
  }

  /** Returns the opening that this attempt has derived, if any. */
  @Nullable Opening opening() {
    return opening;
  }

  CommitteeLink run()
      throws BallotSession.EndedException, InterruptedException, InvalidChangeException {
    listener.onProgress(ChangeStep.STOPPING, "stopping the members of epoch " + base.epoch());
    session.stop(mandate);
    AcceptQuorum lock = history.highestLock();
    // A member whose promise arrives late may be locked above what this attempt proposes.
    session.endWhen(() -> !Objects.equals(lock, history.highestLock()));
    AcceptQuorum accepted = lock != null && mustComplete(lock) ? proposeLocked(lock) : proposeNew();
    session.endWhen(() -> false);
    Committee draft = accepted.successor().draft(base);
    while (!probe.isReady(draft)) {
      reportWait(draft);
    }
    history.addLock(accepted);
    return seal(accepted);
  }

  /** Waits until a sealed successor either could start, or provably has no link. */
  private boolean mustComplete(AcceptQuorum lock)
      throws BallotSession.EndedException, InterruptedException, InvalidChangeException {
    Committee draft = lock.successor().draft(base);
    while (!probe.isReady(draft)) {
      if (session.isQuorumUnlocked()) {
        return false;
      }
      reportWait(draft);
    }
    return true;
  }

  private void reportWait(Committee draft) {
    boolean isBinding = history.highestLock() != null && !session.isQuorumUnlocked();
    String obstacle =
        "too few of the next members are ready (%s). %s"
            .formatted(
                probe.missing(draft),
                isBinding ? PreflightCheck.SEALED_ADVICE : PreflightCheck.UNSEALED_ADVICE);
    history.setObstacle(obstacle);
    if (!hasReportedWait) {
      hasReportedWait = true;
      listener.onProgress(ChangeStep.OPENING, "waiting, because " + obstacle);
    }
  }

  private AcceptQuorum proposeNew()
      throws BallotSession.EndedException, InterruptedException, InvalidChangeException {
    LedgerReconciler.Agreement agreement = new LedgerReconciler(session, history, listener).run();
    ReportQuorum reports = agreement.reports();
    Opening derived = Opening.derive(signatures, reports, agreement.state());
    opening = derived;
    listener.onProgress(
        ChangeStep.OPENING,
        "%d accounts and %d carried orders, from the reports of %s"
            .formatted(
                agreement.state().accounts(),
                derived.carried().size(),
                session.names(reports::includes)));
    Successor successor = Successor.of(mandate.successor(base, derived.digest()));
    return collectAccepts(new Command.Propose(reports), successor, derived.stateBytes());
  }

  private AcceptQuorum proposeLocked(AcceptQuorum lock)
      throws BallotSession.EndedException, InterruptedException, InvalidChangeException {
    listener.onProgress(
        ChangeStep.OPENING,
        mandate.plan().isFulfilledBy(lock.successor().draft(base))
            ? "continuing with the opening that members have already sealed"
            : "members have already sealed the committee of another plan, so that one is completed");
    return collectAccepts(new Command.Resume(lock), lock.successor(), 0);
  }

  private AcceptQuorum collectAccepts(Command proposal, Successor successor, int stateBytes)
      throws BallotSession.EndedException, InterruptedException, InvalidChangeException {
    byte[] command = proposal.toBytes();
    if (command.length > Command.BYTES_MAX) {
      throw new InvalidChangeException(
          "the members have more pending orders than a change can carry");
    }
    Map<Integer, Accept> accepts = new TreeMap<>();
    session.broadcast(
        _ -> command,
        (index, answer) -> {
          if (answer instanceof Answer.Signed(Signature signature)) {
            Accept accept = new Accept(index, signature);
            if (accept.isGenuine(signatures, session.ballot(), successor)) {
              accepts.put(index, accept);
            }
          }
        });
    // The limit matters if all holders of the reported state restart before they have stored it.
    long micros =
        (ACCEPT_MICROS + stateBytes + 4L * command.length) << Math.min(number, DOUBLINGS_MAX);
    session.awaitQuorum(accepts::containsKey, "accept the opening", micros);
    return new AcceptQuorum(session.ballot(), successor, List.copyOf(accepts.values()));
  }

  private CommitteeLink seal(AcceptQuorum accepted)
      throws BallotSession.EndedException, InterruptedException, InvalidChangeException {
    Committee draft = accepted.successor().draft(base);
    listener.onProgress(ChangeStep.SEALING, "sealing the committee of epoch " + draft.epoch());
    Digest ballot = session.ballot().digest();
    byte[] message = CommitteeLink.sealMessage(draft, ballot);
    byte[] command = new Command.Seal(accepted).toBytes();
    Map<Integer, CommitteeLink.Seal> seals = new TreeMap<>();
    session.broadcast(
        _ -> command,
        (index, answer) -> {
          if (answer instanceof Answer.Signed(Signature signature)
              && signatures
                  .verifier()
                  .isValid(base.members().get(index).key(), signature, message)) {
            seals.put(index, new CommitteeLink.Seal(index, signature));
          }
        });
    session.awaitQuorum(seals::containsKey, "seal the next committee");
    return CommitteeLink.of(draft, ballot, seals.values());
  }
}
