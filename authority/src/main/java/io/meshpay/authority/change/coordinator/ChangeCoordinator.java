package io.meshpay.authority.change.coordinator;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.net.ChainDownload;
import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.net.Scope;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out an approved plan. The coordinator keeps no state except its key: it learns everything
 * else from the members, so {@link #apply} can be interrupted and repeated at any point.
 *
 * <p>The methods block the calling thread in {@link ChangeNetwork#receive}. Not thread-safe.
 */
public final class ChangeCoordinator {
  private static final long LINK_POLL_MICROS = 1_000_000;

  /**
   * The mean pause before a second attempt. It doubles, so that one of two competing coordinators
   * succeeds.
   */
  private static final long BACKOFF_MICROS = 100_000;

  private static final int BACKOFF_DOUBLINGS_MAX = 9;

  private final Committee base;
  private final ChangePlan plan;
  private final ChangeSignatures signatures;
  private final RandomGenerator random;
  private final ChangeListener listener;
  private final EventLoop loop;
  private final ChainDownload links;
  private final BallotHistory history;
  private Mandate mandate;
  private @Nullable Opening derived;

  /**
   * Creates a coordinator.
   *
   * @param known the committee of the plan's epoch, or a later one
   * @throws InvalidChangeException if the plan is not for that committee
   */
  public ChangeCoordinator(
      Committee known,
      ChangePlan plan,
      ChangeNetwork network,
      SignatureVerifier verifier,
      RandomGenerator random,
      ChangeListener listener)
      throws InvalidChangeException {
    this.plan = plan;
    this.random = random;
    this.listener = listener;
    base = Objects.requireNonNullElse(known.chain().of(plan.epoch()), known);
    plan.validate(base);
    signatures = new ChangeSignatures(base, verifier);
    loop = new EventLoop(network);
    links = new ChainDownload(loop.requests(), verifier, known.chain(), _ -> {});
    history = new BallotHistory(signatures, plan.id());
    mandate = new Mandate(plan, List.of());
  }

  /**
   * Describes the newest committee that can be reached from {@code known}. It needs no key.
   *
   * @param plan if it is a plan for that committee, its approvals and new members are included
   */
  public static CommitteeStatus status(
      Committee known, @Nullable ChangePlan plan, ChangeNetwork network, SignatureVerifier verifier)
      throws InterruptedException {
    EventLoop loop = new EventLoop(network);
    ChainDownload links = new ChainDownload(loop.requests(), verifier, known.chain(), _ -> {});
    while (true) {
      Committee committee = links.chain().current();
      boolean isForIt = plan != null && plan.committeeId().equals(committee.id());
      CommitteeSurvey survey =
          new CommitteeSurvey(
              loop, new ChangeSignatures(committee, verifier), isForIt ? plan : null, links);
      CommitteeStatus status =
          survey.run(() -> survey.status().power(_ -> true) >= committee.quorum());
      if (links.chain().current().epoch() == committee.epoch()) {
        return status;
      }
    }
  }

  /** Runs the checks that precede the stop. It changes nothing and needs no key. */
  public Preflight dryRun() throws InterruptedException {
    Preflight preflight = survey();
    if (!hasLink()) {
      return preflight;
    }
    String problem =
        "the committee has already moved to epoch %d, so this plan cannot be applied again"
            .formatted(links.chain().current().epoch());
    return new Preflight(preflight.status(), List.of(problem), List.of());
  }

  private Preflight survey() throws InterruptedException {
    CommitteeSurvey survey = new CommitteeSurvey(loop, signatures, plan, links);
    Supplier<Preflight> check =
        () -> PreflightCheck.run(new Mandate(plan, survey.approvals()), survey.status());
    CommitteeStatus status = survey.run(() -> check.get().isReady());
    mandate = new Mandate(plan, survey.approvals());
    for (CommitteeStatus.Entry entry : status.members()) {
      MemberStatus own = entry.ownStatus();
      SignedBallot promise = own == null ? null : own.promise();
      if (promise != null) {
        history.addPromise(promise);
      }
    }
    return check.get();
  }

  /**
   * Carries out the plan, or the one that members have sealed before, and returns when a quorum of
   * the next committee votes. The stop that it begins with is irreversible.
   *
   * @param key the plan's coordinator key
   */
  public ChangeOutcome apply(Signer key, Duration timeout)
      throws ChangeFailedException, InterruptedException {
    if (!key.publicKey().equals(plan.coordinator())) {
      throw new ChangeFailedException(
          ChangeFailedException.Reason.NOT_READY,
          "the key is not the plan's coordinator key. If that key is lost, create a new plan");
    }
    long deadlineMicros = loop.nowMicros() + timeout.toMillis() * 1000;
    listener.onProgress(ChangeStep.CHECKING, "asking the members for their status and approvals");
    Preflight preflight = survey();
    if (!hasLink()) {
      if (!preflight.isReady()) {
        throw new ChangeFailedException(
            ChangeFailedException.Reason.NOT_READY, String.join(". Also, ", preflight.problems()));
      }
      preflight
          .warnings()
          .forEach(text -> listener.onProgress(ChangeStep.CHECKING, "warning: " + text));
      obtainLink(key, deadlineMicros);
    }
    return start(key, deadlineMicros);
  }

  private boolean hasLink() {
    return links.chain().current().epoch() > base.epoch();
  }

  private void obtainLink(Signer key, long deadlineMicros)
      throws ChangeFailedException, InterruptedException {
    Scope polling = new Scope();
    pollLinksLater(polling);
    try {
      for (int attempts = 0; !hasLink(); attempts++) {
        if (loop.nowMicros() >= deadlineMicros) {
          throw new ChangeFailedException(
              ChangeFailedException.Reason.TIMED_OUT,
              "the change has not completed in time: "
                  + history.obstacle()
                  + ". Members that have stopped stay stopped, so repair the cause and repeat this"
                  + " command");
        }
        attempt(key, attempts, deadlineMicros);
        long pauseMicros =
            random.nextLong((2 * BACKOFF_MICROS) << Math.min(attempts, BACKOFF_DOUBLINGS_MAX));
        var _ =
            loop.awaitUntil(
                this::hasLink, Math.min(deadlineMicros, loop.nowMicros() + pauseMicros));
      }
    } finally {
      polling.cancel();
    }
  }

  /** Another coordinator may complete the change at any time. */
  private void pollLinksLater(Scope polling) {
    loop.requests()
        .after(
            polling,
            LINK_POLL_MICROS,
            () -> {
              links.poll(base.members());
              pollLinksLater(polling);
            });
  }

  private void attempt(Signer key, int number, long deadlineMicros)
      throws ChangeFailedException, InterruptedException {
    SignedBallot ballot = SignedBallot.sign(key, base, history.nextBallot(random));
    BallotSession session =
        new BallotSession(
            loop,
            signatures,
            ballot,
            senders(key, ballot.ballot()),
            history,
            links,
            deadlineMicros);
    SealingAttempt attempt = new SealingAttempt(session, history, mandate, listener, number);
    try {
      links.adopt(base.chain().extend(attempt.run(), signatures.verifier()));
    } catch (BallotSession.EndedException ended) {
      if (session.isSuperseded() && !hasLink()) {
        throw new ChangeFailedException(
            ChangeFailedException.Reason.SUPERSEDED,
            "the coordinator of a later plan has taken over this change. Let it finish, or create a"
                + " new plan");
      }
    } catch (InvalidChangeException | InvalidLinkException e) {
      history.setObstacle(String.valueOf(e.getMessage()));
    } finally {
      session.scope().cancel();
      derived = attempt.opening() == null ? derived : attempt.opening();
    }
  }

  private List<CommandSender> senders(Signer key, Ballot ballot) {
    return IntStream.range(0, base.members().size())
        .mapToObj(index -> new CommandSender(loop.requests(), key, base, ballot, mandate, index))
        .toList();
  }

  private ChangeOutcome start(Signer key, long deadlineMicros)
      throws ChangeFailedException, InterruptedException {
    Committee next = links.chain().current();
    if (next.epoch() > base.epoch() + 1) {
      throw new ChangeFailedException(
          ChangeFailedException.Reason.SUPERSEDED,
          "the committee has since moved on to epoch %d, so this plan is obsolete"
              .formatted(next.epoch()));
    }
    listener.onProgress(ChangeStep.STARTING, "starting the members of epoch " + next.epoch());
    List<CommandSender> senders =
        mandate.approvals().isEmpty() ? List.of() : senders(key, history.nextBallot(random));
    return new EpochStarter(loop, base, next, derived).run(plan, senders, deadlineMicros);
  }
}
