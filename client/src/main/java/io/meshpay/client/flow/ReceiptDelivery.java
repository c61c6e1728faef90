package io.meshpay.client.flow;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.value.Digest;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a gateway's receipt to all authorities and collects their acknowledgements.
 *
 * <p>An authority that has already acknowledged a contradicting receipt never acknowledges the one
 * being delivered, so it is asked which receipt it applied. If the applied receipt has the same
 * effect, the delivery to that authority counts as complete. If the applied receipt takes
 * precedence, the caller delivers the applied receipt instead.
 */
final class ReceiptDelivery {
  private final Committee committee;
  private final AnswerCheck check;
  private final Settlement receipt;
  private final RetryingBroadcast authorities;

  /** The authorities to query for their receipt next. */
  private final BitSet contradicting = new BitSet();

  private final RetiredGatewayReceipts retired;

  /** The authorities that reject the receipt because its gateway is retired. */
  private final BitSet rejecting = new BitSet();

  private long acknowledgedPower;

  /**
   * Creates a delivery.
   *
   * @param receipt the receipt, with the request id to send it under
   */
  ReceiptDelivery(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      Settlement receipt,
      List<Effect> effects) {
    this.committee = committee;
    this.check = check;
    this.receipt = receipt;
    retired = new RetiredGatewayReceipts(committee);
    authorities =
        new RetryingBroadcast(committee.members().size(), settings, this::request, effects);
  }

  private Message.Request request(AuthorityRetryState authority) {
    return contradicting.get(authority.authority)
        ? new SettlementRequest(receipt.requestId(), receipt.account(), receipt.sequenceNumber())
        : receipt;
  }

  Settlement receipt() {
    return receipt;
  }

  RetryingBroadcast authorities() {
    return authorities;
  }

  void start(long nowMicros) {
    authorities.onTime(nowMicros);
  }

  /** Returns the voting power that acknowledged the receipt, or applied it after another one. */
  long acknowledgedPower() {
    return acknowledgedPower;
  }

  boolean isQuorum() {
    return acknowledgedPower >= committee.quorum();
  }

  /** Returns whether the gateway was retired before the committee accepted the receipt. */
  boolean isDropped() {
    return committee.power(rejecting::get) > committee.faultyMax();
  }

  boolean isComplete() {
    return acknowledgedPower == committee.totalPower();
  }

  /**
   * Handles a response. Returns the receipt in it if that supersedes this one, or null otherwise.
   */
  @Nullable Settlement onAnswer(
      AuthorityRetryState authority, Message.Response message, long nowMicros) {
    if (authorities.isDone(authority)) {
      return null;
    }
    boolean wasAskedForReceipt = contradicting.get(authority.authority);
    contradicting.clear(authority.authority);
    switch (message) {
      case ConfirmationResponse response
          when isAcknowledgement(check, receipt, authority, response) ->
          count(authority);
      case SettlementResponse response
          when isOfSameWithdrawal(check, receipt, response.receipt()) -> {
        if (response.receipt().supersedes(receipt)) {
          return retired.isBelieved(authority.authority, response.receipt())
              ? response.receipt()
              : null;
        }
        if (wasAskedForReceipt && !response.receipt().contradicts(receipt)) {
          count(authority);
        }
      }
      case ErrorMessage error when isContradiction(error) -> {
        contradicting.set(authority.authority);
        authority.lastRefusal = error.code();
        if (!wasAskedForReceipt) {
          authorities.send(authority, nowMicros);
        }
      }
      case ErrorMessage error
          when error.code() == ErrorCode.UNKNOWN_GATEWAY
              && committee.isRetired(receipt.gateway()) -> {
        rejecting.set(authority.authority);
        authorities.refused(authority, error.code(), nowMicros);
      }
      // The authority may be missing the withdrawal itself, and will fetch it from its peers.
      case ErrorMessage error -> authorities.refused(authority, error.code(), nowMicros);
      default -> authority.countInvalidResponse();
    }
    return null;
  }

  private void count(AuthorityRetryState authority) {
    acknowledgedPower += committee.members().get(authority.authority).votingPower();
    authorities.done(authority);
  }

  static boolean isContradiction(ErrorMessage error) {
    return error.code() == ErrorCode.UNKNOWN_WITHDRAWAL
        && error.detail() == Settlement.CONTRADICTED;
  }

  static boolean isOfSameWithdrawal(AnswerCheck check, Settlement receipt, Settlement other) {
    return other.orderDigest().equals(receipt.orderDigest())
        && other.account().equals(receipt.account())
        && other.sequenceNumber() == receipt.sequenceNumber()
        && check.isReceipt(other);
  }

  static boolean isAcknowledgement(
      AnswerCheck check,
      Settlement receipt,
      AuthorityRetryState authority,
      ConfirmationResponse response) {
    Digest digest = receipt.digest();
    return response.orderDigest().equals(digest)
        && response.acknowledgement().authority() == authority.authority
        && check.isAcknowledgement(digest, response.acknowledgement());
  }
}
