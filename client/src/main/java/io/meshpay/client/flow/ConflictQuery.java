package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ConflictResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the orders that block an account under one sequence number. The responses are unsigned,
 * but every order carries its payer's signature. An authority votes only for a thaw that lists its
 * order, so after a quorum has responded, the query waits {@link FlowSettings#patienceMicros()} for
 * the others.
 */
public final class ConflictQuery extends ReceiptInquiry<ConflictOutcome> {
  private final AnswerCheck check;
  private final ConflictRequest request;
  private final long number;
  private final @Nullable ConflictResponse[] responses;

  /**
   * Creates a query.
   *
   * @param firstRequestId the id of its requests
   * @param sequenceNumber the account's next sequence number
   */
  public ConflictQuery(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      PublicKey account,
      long sequenceNumber) {
    super(committee, settings, firstRequestId);
    this.check = check;
    request = new ConflictRequest(firstRequestId, account);
    number = sequenceNumber;
    responses = new @Nullable ConflictResponse[committee.members().size()];
  }

  @Override
  public Flow restart(NextEpoch next) {
    return new ConflictQuery(
        next.committee(),
        next.check(),
        remaining(next),
        next.firstRequestId(),
        request.account(),
        number);
  }

  @Override
  Message.Request request(AuthorityRetryState authority) {
    return request;
  }

  @Override
  @Nullable ConflictOutcome onAnswer(
      AuthorityRetryState authority, Message.Response answer, long nowMicros) {
    switch (answer) {
      case ConflictResponse response when isValid(response) -> {
        responses[authority.authority] = response;
        countedPower += finish(authority);
        if (hasQuorum()) {
          waitOnlyForPatience(nowMicros);
        }
      }
      case ErrorMessage error -> authorities.refused(authority, error.code(), nowMicros);
      default -> authority.countInvalidResponse();
    }
    return countedPower == committee.totalPower() ? timedOut() : null;
  }

  private boolean isValid(ConflictResponse response) {
    ThawOrder thaw = response.thaw();
    List<Order> all = new ArrayList<>(response.orders());
    if (thaw != null) {
      all.add(thaw);
      all.addAll(thaw.orders());
    }
    return response.account().equals(request.account())
        && all.stream()
            .allMatch(order -> order.payer().equals(request.account()) && check.isSigned(order));
  }

  boolean hasQuorum() {
    return countedPower >= committee.quorum();
  }

  /** Returns whether an honest authority is known to carry several orders under the number. */
  boolean isSeveralCarried() {
    return isProven(response ->
        response.orders().stream()
                .filter(order -> order.sequenceNumber() == number)
                .distinct()
                .count()
            > 1);
  }

  /** Returns the orders with the requested number that have been reported so far. */
  List<Order> orders() {
    return found(number).orders();
  }

  @Override
  ConflictOutcome timedOut() {
    if (!hasQuorum()) {
      return new ConflictOutcome.NoQuorum(countedPower, committee.quorum(), authorities.answers());
    }
    ConflictOutcome.Found found = found(number);
    boolean isThawing = !found.thaws().isEmpty();
    if (isProven(response -> response.nextSequenceNumber() > (isThawing ? number + 1 : number))) {
      return new ConflictOutcome.Spent();
    }
    if (isThawing || found.orders().size() > 1) {
      return found;
    }
    // One of the earlier conflicting orders was executed, and the thaw now blocks this number.
    ConflictOutcome.Found before = found(number - 1);
    return before.thaws().isEmpty() ? found : before;
  }

  private ConflictOutcome.Found found(long sequenceNumber) {
    List<Order> orders =
        received()
            .flatMap(response -> response.orders().stream())
            .filter(order -> order.sequenceNumber() == sequenceNumber)
            .distinct()
            .toList();
    // A thaw that misses an order may stall. It is replaced while a quorum is free to vote.
    List<ThawOrder> thaws =
        received()
            .map(ConflictResponse::thaw)
            .filter(Objects::nonNull)
            .filter(thaw -> thaw.sequenceNumber() == sequenceNumber + 1)
            .distinct()
            .filter(thaw ->
                orders.stream()
                        .allMatch(each -> thaw.lists(each) || each instanceof WithdrawalOrder)
                    || votes(thaw) > committee.faultyMax())
            .sorted(Comparator.comparingLong(this::votes).reversed())
            .toList();
    Map<Order, Long> votes = new HashMap<>();
    for (Order order : orders) {
      votes.put(
          order,
          power(response ->
              !response.orders().isEmpty() && response.orders().stream().allMatch(order::equals)));
    }
    return new ConflictOutcome.Found(
        sequenceNumber, orders, thaws, votes, countedPower - committee.quorum());
  }

  private Stream<ConflictResponse> received() {
    return Arrays.stream(responses).filter(Objects::nonNull);
  }

  private long votes(ThawOrder thaw) {
    return power(response -> thaw.equals(response.thaw()));
  }

  private boolean isProven(Predicate<ConflictResponse> claim) {
    return power(claim) > committee.faultyMax();
  }

  private long power(Predicate<ConflictResponse> claim) {
    return committee.power(i -> responses[i] != null && claim.test(responses[i]));
  }
}
