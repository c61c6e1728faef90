package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.TransferOrder;
import java.util.List;

/**
 * The case of a {@link PaymentFlow} in airtime-saving mode. The client sends one request, and the
 * authorities forward it along a chain to collect votes and acknowledgements. If the chain created
 * a certificate but the response was lost, this class also fetches that certificate.
 */
final class ChainRound {
  private final PaymentFlow flow;
  private final PaymentContext context;
  private final AuthorityHealth health;
  private final ChainRequest request;
  private final SyncRequest certificateRequest;
  private final List<Effect> effects;

  /** The authority whose response is awaited. */
  private int first = AuthorityHealth.NO_AUTHORITY;

  private long askedMicros;
  private long untilMicros;

  /**
   * Creates a round.
   *
   * @param effects receives the requests to send
   */
  ChainRound(
      PaymentFlow flow,
      PaymentContext context,
      TransferOrder order,
      AuthorityHealth health,
      List<Effect> effects) {
    this.flow = flow;
    this.context = context;
    this.health = health;
    this.effects = effects;
    long firstRequestId = flow.firstRequestId();
    request =
        new ChainRequest(
            firstRequestId + RequestSender.CHAIN_ID, context.committee().epoch(), order, List.of());
    certificateRequest =
        new SyncRequest(
            firstRequestId + RequestSender.CERTIFICATE_ID,
            order.payer(),
            order.sequenceNumber(),
            1);
  }

  /** Sends the request to the best authority. Returns false if none is eligible. */
  boolean start(long nowMicros) {
    first = health.choose(nowMicros);
    if (isAwaited()) {
      askedMicros = nowMicros;
      untilMicros = nowMicros + health.chainTimeoutMicros(context.settings());
      effects.add(new Effect.Send(first, request, false));
    }
    return isAwaited();
  }

  /** Returns whether the chain is in flight. No other request is sent during that time. */
  boolean isAwaited() {
    return first != AuthorityHealth.NO_AUTHORITY;
  }

  long untilMicros() {
    return untilMicros;
  }

  /** Handles the response. The chain's last authority forwards the certificate to the others. */
  void onChainAnswer(int authority, Message.Response message, long nowMicros) {
    if (authority == first) {
      end(
          message instanceof ChainResponse response && flow.countChain(response, nowMicros),
          nowMicros);
    }
  }

  void onTime(long nowMicros) {
    if (isAwaited() && untilMicros <= nowMicros) {
      end(false, nowMicros);
    }
  }

  /** Stops waiting. Unless the chain has succeeded, the flow continues as an ordinary payment. */
  private void end(boolean isPaid, long nowMicros) {
    int asked = first;
    first = AuthorityHealth.NO_AUTHORITY;
    if (isPaid) {
      health.chainReturned(asked, nowMicros - askedMicros);
      flow.endAsPaidBy(flow.certificate(), nowMicros);
    } else {
      health.chainFailed(asked, nowMicros);
      flow.sendToAll(nowMicros);
    }
  }

  /** Requests the certificate that used the sequence number, because it may be this payment's. */
  void requestCertificate(AuthorityPaymentState peer, ErrorMessage spent) {
    peer.spent = spent;
    effects.add(new Effect.Send(peer.authority, certificateRequest, peer.overStream));
  }

  /** Counts the authority's rejection, unless it has returned this payment's certificate. */
  void onCertificateAnswer(AuthorityPaymentState peer, Message.Response message, long nowMicros) {
    ErrorMessage refusal = peer.spent;
    if (refusal == null) {
      return;
    }
    peer.spent = null;
    Certificate found =
        message instanceof SyncResponse page && !page.certificates().isEmpty()
            ? page.certificates().getFirst()
            : null;
    if (found != null
        && found.order().equals(context.order())
        && context.check().isCertificate(found)) {
      flow.broadcast(found, nowMicros);
    } else {
      flow.countVote(peer, refusal, nowMicros);
    }
  }
}
