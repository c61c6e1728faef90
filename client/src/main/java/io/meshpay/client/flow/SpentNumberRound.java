package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the order that used a payment's sequence number, by asking the authorities that report it
 * as spent. It may have been the payment itself: executed in an earlier epoch, finished by the
 * coordinator of a change, or paid by a thaw.
 *
 * <p>A certificate of the current epoch is sufficient proof. One of an earlier epoch is not,
 * because the keys of that epoch may have leaked, so more than f voting power must return it.
 */
final class SpentNumberRound {
  /** The certificate with the number, and the thaw that may follow it. */
  private static final int CERTIFICATES_MAX = 2;

  /** What is known about one authority. */
  private enum State {
    NOT_ASKED,
    ASKED,
    /**
     * Asked whether a thaw follows, because the first page ended before the next sequence number.
     */
    ASKED_FOR_THAW,
    EXECUTED,
    OTHER_ORDER,
    UNKNOWN
  }

  private final PaymentContext context;
  private final Order order;
  private final long firstRequestId;
  private final RetryingBroadcast authorities;
  private final State[] states;

  /** The other order that each authority has shown. */
  private final @Nullable Order[] others;

  /** The lowest next sequence number reported, which no Byzantine authority can inflate. */
  private long nextNumberMin = Long.MAX_VALUE;

  private @Nullable Certificate current;
  private @Nullable ThawCertificate currentThaw;
  private @Nullable Certificate earlier;
  private @Nullable Certificate earlierThaw;

  SpentNumberRound(PaymentContext context, long firstRequestId, List<Effect> effects) {
    this.context = context;
    order = context.order();
    this.firstRequestId = firstRequestId;
    int members = context.committee().members().size();
    authorities = new RetryingBroadcast(members, context.settings(), this::request, effects);
    states = new State[members];
    others = new @Nullable Order[members];
    for (int i = 0; i < members; i++) {
      states[i] = State.NOT_ASKED;
      authorities.done(authorities.peer(i));
    }
  }

  private Message.Request request(AuthorityRetryState peer) {
    return states[peer.authority] == State.ASKED
        ? new SyncRequest(requestId(peer), order.payer(), order.sequenceNumber(), CERTIFICATES_MAX)
        : new SyncRequest(requestId(peer), order.payer(), order.sequenceNumber() + 1, 1);
  }

  private long requestId(AuthorityRetryState peer) {
    boolean isFirst = states[peer.authority] == State.ASKED;
    return firstRequestId + (isFirst ? RequestSender.SPENT_ID : RequestSender.THAW_LOOKUP_ID);
  }

  RetryingBroadcast authorities() {
    return authorities;
  }

  /**
   * Handles an authority's claim that the number is spent, with the account's next sequence number.
   */
  void onSpent(int authority, long nextNumber, long nowMicros) {
    nextNumberMin = Math.min(nextNumberMin, Math.max(nextNumber, order.sequenceNumber() + 1));
    if (states[authority] == State.NOT_ASKED) {
      ask(authorities.peer(authority), State.ASKED, nowMicros);
    }
  }

  private void ask(AuthorityRetryState peer, State state, long nowMicros) {
    states[peer.authority] = state;
    peer.resetAttempts();
    authorities.send(peer, nowMicros);
  }

  /** Handles the response to one of this round's requests. */
  void onAnswer(int authority, Message.Response message, long nowMicros) {
    AuthorityRetryState peer = authorities.peer(authority);
    if (authorities.isDone(peer) || message.requestId() != requestId(peer)) {
      return;
    }
    peer.isAwaitingResponse = false;
    switch (message) {
      // The authority's index lags behind its ledger.
      case SyncResponse page when page.certificates().isEmpty() ->
          peer.pause(context.settings(), nowMicros);
      case SyncResponse page -> onPage(peer, page, nowMicros);
      case ErrorMessage error when error.code() != ErrorCode.HISTORY_UNAVAILABLE ->
          authorities.refused(peer, error.code(), nowMicros);
      default -> conclude(peer, State.UNKNOWN);
    }
  }

  private void onPage(AuthorityRetryState peer, SyncResponse page, long nowMicros) {
    long number = order.sequenceNumber();
    boolean hasFollower = false;
    for (Certificate shown : page.certificates().stream().limit(CERTIFICATES_MAX).toList()) {
      Order executed = shown.order();
      boolean isThaw = executed instanceof ThawOrder && executed.sequenceNumber() == number + 1;
      hasFollower |= executed.sequenceNumber() > number;
      if (executed.sequenceNumber() != number && !isThaw) {
        continue;
      }
      if (!executed.payer().equals(order.payer())
          || !context.check().isCertificateOfAnyEpoch(shown)) {
        conclude(peer, State.UNKNOWN);
        return;
      }
      if (executed.equals(order) || (isThaw && lists(executed))) {
        remember(shown);
        conclude(peer, State.EXECUTED);
        return;
      }
      others[peer.authority] = executed;
    }
    boolean isComplete = hasFollower || page.nextSequenceNumber() <= number + 1;
    if (!isComplete && states[peer.authority] == State.ASKED) {
      ask(peer, State.ASKED_FOR_THAW, nowMicros);
    } else {
      conclude(
          peer, isComplete && others[peer.authority] != null ? State.OTHER_ORDER : State.UNKNOWN);
    }
  }

  private boolean lists(Order thaw) {
    return thaw instanceof ThawOrder listing
        && order instanceof TransferOrder transfer
        && listing.orders().contains(transfer);
  }

  private void remember(Certificate shown) {
    boolean isCurrent = shown.epoch() == context.committee().epoch();
    if (shown.order().equals(order)) {
      if (isCurrent) {
        current = shown;
      } else {
        earlier = shown;
      }
    } else if (isCurrent) {
      currentThaw = (ThawCertificate) shown;
    } else {
      earlierThaw = shown;
    }
  }

  private void conclude(AuthorityRetryState peer, State state) {
    states[peer.authority] = state;
    authorities.done(peer);
  }

  /** Returns the order's certificate of the current epoch, if an authority has shown one. */
  @Nullable Certificate certificate() {
    return current;
  }

  /** Returns a thaw of the current epoch that lists the order, if an authority has shown one. */
  @Nullable ThawCertificate thaw() {
    return currentThaw;
  }

  /**
   * Returns the certificate with which an earlier epoch executed the order: its own if an authority
   * has shown it, or else that of a thaw. Returns null if there is no proof yet.
   *
   * @param isPayer whether the caller is the payer, who cannot be cheated with a forged certificate
   *     of their own order. One such certificate then suffices, which matters once most members
   *     have been replaced and lack the history.
   */
  @Nullable Certificate executedEarlier(boolean isPayer) {
    if (isProven(power(State.EXECUTED))) {
      return earlier != null ? earlier : earlierThaw;
    }
    boolean isPlausible = isSpent() && power(State.OTHER_ORDER) == 0;
    return isPayer && isPlausible && !(order instanceof ThawOrder) ? earlier : null;
  }

  /** Returns whether another order is proven to have been executed instead. */
  boolean isOtherOrder() {
    return isProven(power(State.OTHER_ORDER));
  }

  /** Returns the rejection, with the other order if that is proven. */
  PaymentOutcome.Refused refusal() {
    Order other = null;
    for (int i = 0; i < others.length; i++) {
      other = states[i] == State.OTHER_ORDER && isOtherOrder() ? others[i] : other;
    }
    return new PaymentOutcome.Refused(ErrorCode.SEQUENCE_ALREADY_USED, nextNumberMin, other);
  }

  /** Returns whether an honest authority is known to have reported the number as spent. */
  boolean isSpent() {
    return isProven(context.committee().totalPower() - power(State.NOT_ASKED));
  }

  /** Returns whether every authority has responded, so that no further proof can arrive. */
  boolean isExhausted() {
    return concludedPower() == context.committee().totalPower();
  }

  /** Returns whether a quorum has responded. The other authorities may never respond. */
  boolean hasQuorum() {
    return concludedPower() >= context.committee().quorum();
  }

  private long concludedPower() {
    return power(State.EXECUTED) + power(State.OTHER_ORDER) + power(State.UNKNOWN);
  }

  private boolean isProven(long power) {
    return power > context.committee().faultyMax();
  }

  private long power(State state) {
    return context.committee().power(i -> states[i] == state);
  }
}
