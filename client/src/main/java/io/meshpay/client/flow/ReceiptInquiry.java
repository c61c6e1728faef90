package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Base class of flows that query all authorities, about a withdrawal's receipt or an account's
 * conflicts, until the responses or the deadline decide the outcome.
 *
 * @param <T> the type of the outcome
 */
public abstract sealed class ReceiptInquiry<T> implements Flow
    permits ConflictQuery, ReceiptQuery, ReceiptConfirmationFlow {
  final Committee committee;
  final RetryingBroadcast authorities;

  /** The voting power whose responses count towards the quorum. */
  long countedPower;

  private final FlowSettings settings;
  private final long firstRequestId;
  private final List<Effect> effects = new ArrayList<>();
  private @Nullable T outcome;
  private long startedMicros;
  private long deadlineMicros = NEVER;

  ReceiptInquiry(Committee committee, FlowSettings settings, long firstRequestId) {
    this.committee = committee;
    this.settings = settings;
    this.firstRequestId = firstRequestId;
    authorities =
        new RetryingBroadcast(committee.members().size(), settings, this::request, effects);
  }

  /** Returns the next request for an authority. */
  abstract Message.Request request(AuthorityRetryState authority);

  /** Handles an authority's response. Returns the outcome, or null if it is not decided yet. */
  abstract @Nullable T onAnswer(
      AuthorityRetryState authority, Message.Response answer, long nowMicros);

  /** Returns the outcome after the deadline has passed. */
  abstract T timedOut();

  /** Stops querying an authority, and returns its voting power. */
  final long finish(AuthorityRetryState authority) {
    authorities.done(authority);
    return committee.members().get(authority.authority).votingPower();
  }

  /** Brings the deadline forward to {@link FlowSettings#patienceMicros()} from now. */
  final void waitOnlyForPatience(long nowMicros) {
    deadlineMicros = Math.min(deadlineMicros, nowMicros + settings.patienceMicros());
  }

  /** Returns the settings for a restart. */
  final FlowSettings remaining(NextEpoch next) {
    return next.until(settings, startedMicros + settings.deadlineMicros());
  }

  @Override
  public final int invalidAnswers() {
    return authorities.invalidAnswers();
  }

  /** Returns the outcome, or null until the flow has ended. */
  public final @Nullable T outcome() {
    return outcome;
  }

  @Override
  public final List<Effect> start(long nowMicros) {
    startedMicros = nowMicros;
    deadlineMicros = nowMicros + settings.deadlineMicros();
    return onTime(nowMicros);
  }

  @Override
  public final List<Effect> onMessage(int node, Message.Response message, long nowMicros) {
    if (isEnded()
        || message.requestId() != firstRequestId
        || node < 0
        || node >= authorities.size()) {
      return List.of();
    }
    AuthorityRetryState authority = authorities.peer(node);
    if (!authorities.isDone(authority)) {
      authority.isAwaitingResponse = false;
      outcome = onAnswer(authority, message, nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public final List<Effect> onTime(long nowMicros) {
    if (!isEnded() && nowMicros >= deadlineMicros) {
      outcome = timedOut();
    }
    if (!isEnded()) {
      authorities.onTime(nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public final List<Effect> onReachable(int authority, long nowMicros) {
    if (!isEnded()) {
      authorities.onReachable(authority, nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public final long wakeAtMicros() {
    return isEnded() ? NEVER : Math.min(deadlineMicros, authorities.wakeAtMicros());
  }

  @Override
  public final long firstRequestId() {
    return firstRequestId;
  }

  @Override
  public final Progress progress() {
    Progress.Step step = isEnded() ? Progress.Step.NOTHING : Progress.Step.ACKNOWLEDGEMENTS;
    return new Progress(step, countedPower, committee.quorum());
  }

  @Override
  public final boolean isEnded() {
    return outcome != null;
  }
}
