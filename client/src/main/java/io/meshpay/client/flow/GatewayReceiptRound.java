package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.value.Signature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks a gateway to settle or void a withdrawal, and obtains the receipt from the gateway or from
 * an authority that already has it. Gateways are tried one after another, because one is enough;
 * retired ones are never asked. In the list of nodes, the gateways' indexes follow those of the
 * authorities.
 */
final class GatewayReceiptRound {
  private final Committee committee;
  private final AnswerCheck check;
  private final WithdrawalCertificate withdrawal;
  private final @Nullable PayoutDetails details;
  private final FlowSettings settings;
  private final long requestId;
  private final RetryingBroadcast nodes;
  private final RetiredGatewayReceipts retired;

  /** The payer's signed void request, or an unsigned one once the withdrawal has expired. */
  private @Nullable Signature voiding;

  /**
   * Creates a round.
   *
   * @param voiding the payer's signed void request; null to settle the withdrawal
   */
  GatewayReceiptRound(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long requestId,
      WithdrawalCertificate withdrawal,
      @Nullable PayoutDetails details,
      @Nullable Signature voiding,
      List<Effect> effects) {
    this.committee = committee;
    this.check = check;
    this.settings = settings;
    this.requestId = requestId;
    this.withdrawal = withdrawal;
    this.details = details;
    this.voiding = voiding;
    retired = new RetiredGatewayReceipts(committee);
    nodes =
        new RetryingBroadcast(
            committee.members().size() + committee.gateways().size(),
            settings,
            this::requestFor,
            effects);
  }

  private Message.Request requestFor(AuthorityRetryState node) {
    if (!isGateway(node)) {
      return new SettlementRequest(
          requestId, withdrawal.order().payer(), withdrawal.order().sequenceNumber());
    }
    Signature voidSignature = voiding;
    if (voidSignature != null) {
      return new VoidRequest(requestId, voidSignature, withdrawal);
    }
    // A gateway of an earlier release would settle a bare certificate with nobody to pay.
    int gateway = node.authority - committee.members().size();
    return PayoutDetails.isCommitment(withdrawal.order().externalRecipient())
        ? PayoutRequest.of(requestId, withdrawal, details, committee.gateways().get(gateway).key())
        : new ConfirmationRequest(requestId, withdrawal);
  }

  private boolean isGateway(AuthorityRetryState node) {
    return node.authority >= committee.members().size();
  }

  RetryingBroadcast nodes() {
    return nodes;
  }

  void start(long nowMicros) {
    int members = committee.members().size();
    int gateways = 0;
    for (int i = 0; i < nodes.size(); i++) {
      if (i >= members && committee.isRetired(i - members)) {
        nodes.exclude(nodes.peer(i), ErrorCode.UNKNOWN_GATEWAY);
      } else if (i < members || gateways++ == 0) {
        nodes.send(nodes.peer(i), nowMicros);
      } else {
        nodes.peer(i).sendAtMicros = nowMicros + (gateways - 1) * settings.retryMicros();
      }
    }
  }

  /** Handles a response. Returns the receipt in it if that is valid, or null otherwise. */
  @Nullable Settlement onAnswer(
      AuthorityRetryState node, Message.Response message, long nowMicros) {
    if (nodes.isDone(node)) {
      return null;
    }
    switch (message) {
      case SettlementResponse response
          when check.isReceiptOf(withdrawal.order(), response.receipt()) -> {
        return retired.isBelieved(node.authority, response.receipt()) ? response.receipt() : null;
      }
      case ErrorMessage error -> onRefused(node, error.code(), nowMicros);
      default -> node.countInvalidResponse();
    }
    return null;
  }

  /**
   * Handles an error. Errors are unsigned, so a switch to voiding caused by a false one is undone
   * by the next.
   */
  private void onRefused(AuthorityRetryState node, ErrorCode code, long nowMicros) {
    if (isGateway(node) && code == ErrorCode.WITHDRAWAL_EXPIRED && voiding == null) {
      node.lastRefusal = code;
      voiding = VoidRequest.UNSIGNED;
      nodes.send(node, nowMicros);
      return;
    }
    if (isGateway(node)
        && code == ErrorCode.BAD_SIGNATURE
        && VoidRequest.UNSIGNED.equals(voiding)) {
      voiding = null;
    }
    nodes.refused(node, code, nowMicros);
  }
}
