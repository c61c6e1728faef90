package io.meshpay.client.flow;

import io.meshpay.client.flow.Progress.Step;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A quorum read of an account's balances, next sequence number and pending orders. Each response is
 * signed by its authority and carries the request id, so it cannot be forged or replayed.
 *
 * <p>Authorities execute payments at different times, so honest responses may differ. With f the
 * maximum Byzantine voting power, the result is determined as follows:
 *
 * <ol>
 *   <li>If a quorum returns identical state, that state is the result immediately, because most of
 *       a quorum is honest.
 *   <li>Otherwise the query is repeated for {@link FlowSettings#patienceMicros()} after a quorum
 *       has first responded. Usually the authorities were only in the middle of a payment.
 *   <li>After that, the result uses only values backed by more than f voting power, and therefore
 *       by at least one honest authority. The next sequence number is the highest that more than f
 *       voting power has reached. Each token's balance is the highest that more than f voting power
 *       reports, counting only authorities at or beyond that sequence number. Both values are safe.
 *       Every lower sequence number is certainly used. The funds exist, because an honest authority
 *       at that sequence number can only be missing incoming payments, and only the owner can sign
 *       later orders.
 *   <li>Without responses from a quorum there is no result.
 * </ol>
 *
 * <p>One authority is enough to report a pending order, because the account's signature proves that
 * the order exists. If several orders share a sequence number, the query also waits up to {@code
 * patienceMicros} for the remaining authorities, because each vote affects whether one of the
 * orders can still reach a quorum.
 *
 * <p>An authority reports only one of several orders that a committee change has carried over. In a
 * later epoch, a pending order is therefore followed up with a {@link ConflictQuery}.
 */
public final class AccountQuery implements Flow {
  private final Committee committee;
  private final AnswerCheck check;
  private final FlowSettings settings;
  private final long firstRequestId;
  private final PublicKey account;
  private final @Nullable AccountInfo[] infos;
  private final RetryingBroadcast authorities;
  private final List<Effect> effects = new ArrayList<>();

  private long deadlineMicros = NEVER;
  private long agreementDeadlineMicros = NEVER;
  private boolean isEnded;

  /** The result, while it waits for {@link #conflicts}. */
  private QueryOutcome.@Nullable Answered held;

  private @Nullable ConflictQuery conflicts;

  /**
   * Creates a query.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   */
  public AccountQuery(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      PublicKey account) {
    this.committee = committee;
    this.check = check;
    this.settings = settings;
    this.firstRequestId = firstRequestId;
    this.account = account;
    infos = new @Nullable AccountInfo[committee.members().size()];
    AccountInfoRequest request = new AccountInfoRequest(firstRequestId, account);
    authorities = new RetryingBroadcast(infos.length, settings, _ -> request, effects);
  }

  @Override
  public List<Effect> start(long nowMicros) {
    deadlineMicros = nowMicros + settings.deadlineMicros();
    authorities.sendToAll(nowMicros);
    return Effect.take(effects);
  }

  @Override
  public Flow restart(NextEpoch next) {
    return new AccountQuery(
        next.committee(),
        next.check(),
        next.until(settings, deadlineMicros),
        next.firstRequestId(),
        account);
  }

  @Override
  public List<Effect> onMessage(int authority, Message.Response message, long nowMicros) {
    if (conflicts != null) {
      return afterConflicts(conflicts, conflicts.onMessage(authority, message, nowMicros));
    }
    if (isEnded
        || authority < 0
        || authority >= infos.length
        || message.requestId() != firstRequestId) {
      return List.of();
    }
    AuthorityRetryState peer = authorities.peer(authority);
    peer.isAwaitingResponse = false;
    switch (message) {
      case AccountInfoResponse response when isValid(authority, response) ->
          onInfo(peer, response.info(), nowMicros);
      case ErrorMessage error -> authorities.refused(peer, error.code(), nowMicros);
      default -> peer.countInvalidResponse();
    }
    return Effect.take(effects);
  }

  private boolean isValid(int authority, AccountInfoResponse response) {
    AccountInfo info = response.info();
    return info.account().equals(account)
        && info.nextSequenceNumber() >= 0
        && response.seal().authority() == authority
        && check.isAccountInfo(info.toBytes(), response.seal());
  }

  private void onInfo(AuthorityRetryState peer, AccountInfo info, long nowMicros) {
    infos[peer.authority] = info;
    peer.attempt = 0;
    // Repeated only until the agreement deadline.
    peer.sendAtMicros = nowMicros + settings.retryMicros();
    AccountStateMerger standing = new AccountStateMerger(committee, infos);
    AccountInfo agreed = standing.agreed();
    if (agreed != null && (hasAll(standing) || !pendingOrders().isContested())) {
      report(standing, agreed, nowMicros);
    } else if (agreementDeadlineMicros == NEVER && hasQuorum(standing)) {
      agreementDeadlineMicros = nowMicros + settings.patienceMicros();
    }
  }

  @Override
  public List<Effect> onTime(long nowMicros) {
    if (conflicts != null) {
      return afterConflicts(conflicts, conflicts.onTime(nowMicros));
    }
    if (!isEnded && nowMicros >= Math.min(deadlineMicros, agreementDeadlineMicros)) {
      conclude(nowMicros);
    }
    if (!isEnded && conflicts == null) {
      authorities.onTime(nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public List<Effect> onReachable(int authority, long nowMicros) {
    if (conflicts != null) {
      return afterConflicts(conflicts, conflicts.onReachable(authority, nowMicros));
    }
    if (!isEnded && infos[authority] == null) {
      authorities.onReachable(authority, nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public long wakeAtMicros() {
    if (isEnded) {
      return NEVER;
    }
    if (conflicts != null) {
      return conflicts.wakeAtMicros();
    }
    return Math.min(Math.min(deadlineMicros, agreementDeadlineMicros), authorities.wakeAtMicros());
  }

  @Override
  public long firstRequestId() {
    return firstRequestId;
  }

  @Override
  public Progress progress() {
    long answered = new AccountStateMerger(committee, infos).answeredPower();
    return new Progress(isEnded ? Step.NOTHING : Step.ACCOUNT, answered, committee.quorum());
  }

  @Override
  public boolean isEnded() {
    return isEnded;
  }

  @Override
  public int invalidAnswers() {
    return authorities.invalidAnswers();
  }

  /** Ends the query when the wait for responses, or for matching responses, times out. */
  private void conclude(long nowMicros) {
    AccountStateMerger standing = new AccountStateMerger(committee, infos);
    if (hasQuorum(standing)) {
      report(standing, standing.agreed(), nowMicros);
      return;
    }
    List<AuthorityAnswer> answers = authorities.answers(authority -> infos[authority] != null);
    end(new QueryOutcome.NoQuorum(standing.answeredPower(), committee.quorum(), answers));
  }

  private boolean hasQuorum(AccountStateMerger standing) {
    return standing.answeredPower() >= committee.quorum();
  }

  private boolean hasAll(AccountStateMerger standing) {
    return standing.answeredPower() == committee.totalPower();
  }

  private void report(AccountStateMerger standing, @Nullable AccountInfo agreed, long nowMicros) {
    long next = agreed == null ? standing.provenSequenceNumber() : agreed.nextSequenceNumber();
    PendingOrders pending = pendingOrders();
    QueryOutcome.Answered state =
        new QueryOutcome.Answered(
            account,
            agreed != null,
            next,
            agreed != null
                ? AccountStateMerger.nonZeroBalances(agreed)
                : standing.provenBalances(next),
            pending.orders(),
            standing.answeredPower(),
            pending.isFrozen(next));
    boolean isPending = state.pendingOrders().stream().anyMatch(o -> o.sequenceNumber() == next);
    if (!isPending
        || committee.epoch() == committee.genesisEpoch()
        || nowMicros >= deadlineMicros) {
      end(state);
      return;
    }
    held = state;
    long waitMicros = Math.min(deadlineMicros - nowMicros, settings.retryMaxMicros());
    conflicts =
        new ConflictQuery(
            committee,
            check,
            settings.withDeadlineMicros(waitMicros),
            firstRequestId + 1,
            account,
            next);
    effects.addAll(conflicts.start(nowMicros));
  }

  /** Reports the held result once it is known whether several orders are carried. */
  private List<Effect> afterConflicts(ConflictQuery query, List<Effect> requests) {
    if (isEnded) {
      return List.of();
    }
    if (!query.hasQuorum() && !query.isEnded()) {
      return requests;
    }
    QueryOutcome.Answered state = Objects.requireNonNull(held);
    List<Order> orders = new ArrayList<>(state.pendingOrders());
    if (query.isSeveralCarried()) {
      query.orders().stream().filter(order -> !orders.contains(order)).forEach(orders::add);
      orders.sort(Comparator.comparingLong(Order::sequenceNumber));
    }
    end(
        new QueryOutcome.Answered(
            account,
            state.isAgreed(),
            state.nextSequenceNumber(),
            state.balances(),
            orders,
            state.answeredPower(),
            state.isFrozen() || query.isSeveralCarried()));
    return Effect.take(effects);
  }

  private PendingOrders pendingOrders() {
    return new PendingOrders(committee, check, account, infos);
  }

  private void end(QueryOutcome outcome) {
    isEnded = true;
    effects.add(new Effect.ReportQuery(outcome));
  }
}
