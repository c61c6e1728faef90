package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.sbe.Outcome;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a gateway's receipt and determines whether a quorum has accepted exactly that receipt.
 *
 * <p>An authority counts towards the quorum only if it acknowledges the receipt and, when queried
 * afterwards, returns the same receipt. The acknowledgement alone is not enough: older versions
 * acknowledge every receipt for an ended withdrawal, and all versions acknowledge a re-signed
 * receipt. The returned receipt alone is not enough either: it may have superseded a receipt that
 * the authority acknowledged earlier, and that earlier receipt may already have been paid out.
 */
public final class ReceiptConfirmationFlow extends ReceiptInquiry<ReceiptConfirmation> {
  private final AnswerCheck check;
  private final Settlement receipt;
  private final RetiredGatewayReceipts retired;
  private final BitSet acknowledging = new BitSet();
  private final BitSet refusing = new BitSet();

  /** The voting power that has accepted another receipt first. */
  private long opposedPower;

  /** The receipt with the highest precedence among those that these authorities hold. */
  private @Nullable Settlement prevailing;

  /**
   * Creates a flow.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   * @param receipt a valid receipt
   */
  public ReceiptConfirmationFlow(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      Settlement receipt) {
    super(committee, settings, firstRequestId);
    this.check = check;
    this.receipt = receipt.withRequestId(firstRequestId);
    retired = new RetiredGatewayReceipts(committee);
  }

  @Override
  public Flow restart(NextEpoch next) {
    return new ReceiptConfirmationFlow(
        next.committee(), next.check(), remaining(next), next.firstRequestId(), receipt);
  }

  private boolean hasReceived(AuthorityRetryState authority) {
    return acknowledging.get(authority.authority) || refusing.get(authority.authority);
  }

  @Override
  Message.Request request(AuthorityRetryState authority) {
    return hasReceived(authority)
        ? new SettlementRequest(receipt.requestId(), receipt.account(), receipt.sequenceNumber())
        : receipt;
  }

  @Override
  @Nullable ReceiptConfirmation onAnswer(
      AuthorityRetryState authority, Message.Response answer, long nowMicros) {
    switch (answer) {
      case ConfirmationResponse response
          when ReceiptDelivery.isAcknowledgement(check, receipt, authority, response) ->
          askForHeld(authority, acknowledging, nowMicros);
      case ErrorMessage error when ReceiptDelivery.isContradiction(error) ->
          askForHeld(authority, refusing, nowMicros);
      case SettlementResponse(Settlement held)
          when hasReceived(authority) && ReceiptDelivery.isOfSameWithdrawal(check, receipt, held) ->
          count(authority, held);
      case ErrorMessage error -> authorities.refused(authority, error.code(), nowMicros);
      default -> authority.countInvalidResponse();
    }
    boolean isQuorumImpossible = committee.totalPower() - opposedPower < committee.quorum();
    if (prevailing != null && (isQuorumImpossible || prevailing.supersedes(receipt))) {
      return new ReceiptConfirmation.Contradicted(prevailing.withRequestId(0));
    }
    if (countedPower >= committee.quorum()) {
      return new ReceiptConfirmation.Acknowledged();
    }
    long prunedPower = ReceiptQuery.prunedPower(committee, authorities.answers());
    return countedPower + opposedPower + prunedPower == committee.totalPower() ? timedOut() : null;
  }

  private void askForHeld(AuthorityRetryState authority, BitSet group, long nowMicros) {
    if (!hasReceived(authority)) {
      group.set(authority.authority);
      authority.resetAttempts();
      authorities.send(authority, nowMicros);
    }
  }

  private void count(AuthorityRetryState authority, Settlement held) {
    // Two SETTLED receipts may stand for two payouts, whereas nothing is paid for a VOIDED one.
    boolean isSame =
        receipt.outcome() == Outcome.VOIDED ? !held.contradicts(receipt) : held.equals(receipt);
    if (isSame && acknowledging.get(authority.authority)) {
      countedPower += finish(authority);
      return;
    }
    opposedPower += finish(authority);
    if (retired.isBelieved(authority.authority, held)
        && (prevailing == null || held.supersedes(prevailing))) {
      prevailing = held;
    }
  }

  @Override
  ReceiptConfirmation timedOut() {
    return new ReceiptConfirmation.Unknown(authorities.answers());
  }
}
