package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.value.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Obtains an ordinary certificate for a transfer that a thaw lists. Authorities vote for it only
 * when shown that the thaw is final, so the round first delivers the thaw and collects a quorum of
 * acknowledgements.
 */
final class ThawReceiptRound {
  private final PaymentContext context;
  private final ThawCertificate thaw;
  private final Digest thawDigest;
  private final long firstRequestId;
  private final RetryingBroadcast authorities;
  private final Map<Integer, SignedLeaf> acknowledgements = new TreeMap<>();
  private final Map<Integer, SignedLeaf> votes = new TreeMap<>();

  /** Null until a quorum has acknowledged the thaw. */
  private @Nullable ThawReceiptRequest voteRequest;

  /**
   * Creates a round.
   *
   * @param thaw a valid certificate of the current epoch that lists the context's order
   */
  ThawReceiptRound(
      PaymentContext context, ThawCertificate thaw, long firstRequestId, List<Effect> effects) {
    this.context = context;
    this.thaw = thaw;
    thawDigest = thaw.order().digest();
    this.firstRequestId = firstRequestId;
    authorities =
        new RetryingBroadcast(
            context.committee().members().size(), context.settings(), this::request, effects);
  }

  private Message.Request request(AuthorityRetryState peer) {
    return voteRequest != null && acknowledgements.containsKey(peer.authority)
        ? voteRequest
        : new ConfirmationRequest(firstRequestId + RequestSender.THAW_RECEIPT_ID, thaw);
  }

  RetryingBroadcast authorities() {
    return authorities;
  }

  /** Handles a response. Returns the transfer's certificate once a quorum has voted. */
  @Nullable Certificate onAnswer(int authority, Message.Response message, long nowMicros) {
    AuthorityRetryState peer = authorities.peer(authority);
    if (authorities.isDone(peer)) {
      return null;
    }
    peer.isAwaitingResponse = false;
    switch (message) {
      case ConfirmationResponse _ when acknowledgements.containsKey(authority) -> {}
      case ConfirmationResponse response
          when response.acknowledgement().authority() == authority
              && context.check().isAcknowledgement(thawDigest, response.acknowledgement()) ->
          onAcknowledged(peer, response.acknowledgement(), nowMicros);
      case TransferResponse response
          when isThawFinal()
              && response.vote().authority() == authority
              && context.check().isVote(context.digest(), response.vote()) -> {
        votes.put(authority, response.vote());
        authorities.done(peer);
      }
      case ErrorMessage error -> authorities.refused(peer, error.code(), nowMicros);
      default -> peer.countInvalidResponse();
    }
    return isQuorum(votes)
        ? Certificate.of(
            context.committee(), context.order(), new ArrayList<>(votes.values()), nowMicros)
        : null;
  }

  private void onAcknowledged(AuthorityRetryState peer, SignedLeaf leaf, long nowMicros) {
    acknowledgements.put(peer.authority, leaf);
    if (isThawFinal()) {
      requestVote(peer, nowMicros);
    } else if (isQuorum(acknowledgements)) {
      voteRequest =
          new ThawReceiptRequest(
              firstRequestId + RequestSender.THAW_RECEIPT_ID,
              thaw.order().orders().indexOf(context.order()),
              new ThawCertificate(
                  thaw.epoch(), thaw.order(), List.copyOf(acknowledgements.values())));
      acknowledgements.keySet().forEach(each -> requestVote(authorities.peer(each), nowMicros));
    } else {
      authorities.done(peer);
    }
  }

  private void requestVote(AuthorityRetryState peer, long nowMicros) {
    peer.resetAttempts();
    authorities.send(peer, nowMicros);
  }

  /** Returns whether a quorum has acknowledged the thaw, which means that the transfer is paid. */
  boolean isThawFinal() {
    return voteRequest != null;
  }

  ThawCertificate thaw() {
    return thaw;
  }

  private boolean isQuorum(Map<Integer, SignedLeaf> leaves) {
    return context.committee().power(leaves::containsKey) >= context.committee().quorum();
  }
}
