package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Queries a quorum for the gateway receipt that ended a withdrawal. Only a valid receipt or
 * NOT_ENDED counts as a response. Other errors are retried, unless all remaining authorities have
 * pruned the receipt.
 */
public final class ReceiptQuery extends ReceiptInquiry<ReceiptLookup> {
  private final AnswerCheck check;
  private final SettlementRequest request;
  private final RetiredGatewayReceipts retired;
  private @Nullable Settlement prevailing;

  /**
   * Creates a query.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   */
  public ReceiptQuery(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      PublicKey account,
      long sequenceNumber) {
    super(committee, settings, firstRequestId);
    this.check = check;
    request = new SettlementRequest(firstRequestId, account, sequenceNumber);
    retired = new RetiredGatewayReceipts(committee);
  }

  @Override
  public Flow restart(NextEpoch next) {
    return new ReceiptQuery(
        next.committee(),
        next.check(),
        remaining(next),
        next.firstRequestId(),
        request.account(),
        request.sequenceNumber());
  }

  @Override
  Message.Request request(AuthorityRetryState authority) {
    return request;
  }

  @Override
  @Nullable ReceiptLookup onAnswer(
      AuthorityRetryState authority, Message.Response answer, long nowMicros) {
    switch (answer) {
      case SettlementResponse(Settlement held) when isAskedFor(held) -> {
        if (retired.isBelieved(authority.authority, held)
            && (prevailing == null || held.supersedes(prevailing))) {
          prevailing = held.withRequestId(0);
        }
        countedPower += finish(authority);
      }
      case ErrorMessage error when error.code() == ErrorCode.NOT_ENDED ->
          countedPower += finish(authority);
      case ErrorMessage error -> authorities.refused(authority, error.code(), nowMicros);
      default -> authority.countInvalidResponse();
    }
    if (countedPower < committee.quorum()) {
      boolean isExhausted =
          countedPower + prunedPower(committee, authorities.answers()) == committee.totalPower();
      return isExhausted ? timedOut() : null;
    }
    return prevailing == null ? new ReceiptLookup.NotEnded() : new ReceiptLookup.Found(prevailing);
  }

  /**
   * Returns the voting power of the authorities that last reported having pruned that part of their
   * journal.
   */
  public static long prunedPower(Committee committee, List<AuthorityAnswer> answers) {
    return answers.stream()
        .filter(each ->
            each.state() == AuthorityAnswer.State.REFUSED
                && each.code() == ErrorCode.HISTORY_UNAVAILABLE)
        .mapToLong(each -> committee.members().get(each.authority()).votingPower())
        .sum();
  }

  private boolean isAskedFor(Settlement receipt) {
    return receipt.account().equals(request.account())
        && receipt.sequenceNumber() == request.sequenceNumber()
        && check.isReceipt(receipt);
  }

  @Override
  ReceiptLookup timedOut() {
    return prevailing == null
        ? new ReceiptLookup.Unknown(authorities.answers())
        : new ReceiptLookup.Found(prevailing);
  }
}
