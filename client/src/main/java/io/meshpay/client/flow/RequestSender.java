package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.delivery.Courier;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends a payment's own request, or what the {@link Courier} brings before it, and knows when to
 * send again.
 */
final class RequestSender {
  /** The id of the request for a vote. */
  static final int VOTE_ID = 0;

  /** The id of the request for a confirmation. */
  static final int CONFIRMATION_ID = 1;

  /** The id of the request that authorities pass on. */
  static final int CHAIN_ID = 2;

  /** The id of the request for a certificate that authorities have made. */
  static final int CERTIFICATE_ID = 3;

  /** The first id of what a courier brings. */
  static final int CATCH_UP_ID = 4;

  private final PaymentContext subject;
  private final FlowSettings settings;
  private final long firstRequestId;
  private final Courier courier;
  private final List<Effect> effects;

  /** One for all authorities, so that it needs to be encoded once. */
  private Message.@Nullable Request request;

  /**
   * @param effects where requests to send are added
   */
  RequestSender(
      PaymentContext subject, long firstRequestId, Courier courier, List<Effect> effects) {
    this.subject = subject;
    settings = subject.settings();
    this.firstRequestId = firstRequestId;
    this.courier = courier;
    this.effects = effects;
  }

  /** From now on the certificate is sent instead of the order. */
  void setCertificate(Certificate certificate) {
    request = new ConfirmationRequest(firstRequestId + CONFIRMATION_ID, certificate);
  }

  /** Sends the payment's own request. */
  void ask(Peer peer, long nowMicros) {
    effects.add(new Effect.Send(peer.authority, request(), peer.overStream, peer.isSilent));
    peer.asked(settings, nowMicros);
  }

  private Message.Request request() {
    Message.Request made = request;
    if (made == null) {
      made = requestForVote(firstRequestId + VOTE_ID, subject.committee().epoch());
      request = made;
    }
    return made;
  }

  private Message.Request requestForVote(long id, long epoch) {
    return switch (subject.order()) {
      case TransferOrder transfer -> new TransferRequest(id, epoch, transfer);
      case WithdrawalOrder withdrawal -> new WithdrawalRequest(id, epoch, withdrawal);
      case DepositOrder _ ->
          throw new IllegalStateException("gateways bring money in by transfers");
    };
  }

  /** Sends whatever the authority owes an answer to. */
  void resend(Peer peer, long nowMicros) {
    if (peer.delivery.isBeingServed()) {
      courier.resend(peer.delivery, nowMicros);
    } else {
      ask(peer, nowMicros);
    }
  }

  /** When {@link #resend} is due. */
  long dueAtMicros(Peer peer) {
    if (peer.delivery.isBeingServed()) {
      return peer.delivery.dueAtMicros();
    }
    return peer.delivery.awaitsPredecessor() ? Flow.NEVER : peer.sendAtMicros;
  }

  /** Leaves the authority alone for a while. */
  void pause(Peer peer, ErrorCode code, long nowMicros) {
    peer.lastRefusal = code;
    peer.sendAtMicros =
        nowMicros
            + Backoff.doubled(settings.pauseMicros(), settings.retryMaxMicros(), peer.pauses++);
  }

  /** Sends the same by TCP; false if that is how it was sent. */
  boolean goOverStream(Peer peer, long nowMicros) {
    boolean isAnother = peer.goOverStream();
    if (isAnother) {
      resend(peer, nowMicros);
    }
    return isAnother;
  }

  /** Takes the answer to what was brought, and goes on to the payment's own request after it. */
  void onCatchUpAnswer(Peer peer, Message.Response message, long nowMicros) {
    if (!courier.onAnswer(peer.delivery, message, nowMicros)) {
      peer.invalid();
    } else if (!peer.delivery.isBeingServed()) {
      peer.beginAnew();
      ask(peer, nowMicros);
    }
  }
}
