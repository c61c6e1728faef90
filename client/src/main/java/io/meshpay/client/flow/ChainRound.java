package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.TransferOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A payment's attempt to have it all done by one request, which authorities pass on to each other;
 * and what that may leave behind: a certificate that they have made, and that hasn't come back.
 */
final class ChainRound {
  private final PaymentContext subject;
  private final AuthorityHealth health;
  private final ChainRequest request;
  private final SyncRequest forCertificate;
  private final List<Effect> effects;

  /** Whose answer is awaited. */
  private int first = AuthorityHealth.NOBODY;

  private long askedMicros;
  private long untilMicros;

  /**
   * @param effects where requests to send are added
   */
  ChainRound(
      PaymentContext subject,
      TransferOrder order,
      AuthorityHealth health,
      long firstRequestId,
      List<Effect> effects) {
    this.subject = subject;
    this.health = health;
    this.effects = effects;
    request =
        new ChainRequest(
            firstRequestId + RequestSender.CHAIN_ID, subject.committee().epoch(), order, List.of());
    forCertificate =
        new SyncRequest(
            firstRequestId + RequestSender.CERTIFICATE_ID,
            order.payer(),
            order.sequenceNumber(),
            1);
  }

  /** Asks the best authority; false if none is known to be good for it. */
  boolean begin(long nowMicros) {
    first = health.choose(nowMicros);
    if (isAwaited()) {
      askedMicros = nowMicros;
      untilMicros = nowMicros + health.patienceMicros(subject.settings());
      effects.add(new Effect.Send(first, request, false));
    }
    return isAwaited();
  }

  /** Whether nothing else is sent for the time being. */
  boolean isAwaited() {
    return first != AuthorityHealth.NOBODY;
  }

  boolean isAwaitedFrom(int authority) {
    return authority == first;
  }

  long untilMicros() {
    return untilMicros;
  }

  /** Waits no longer. */
  void end(boolean isPaid, long nowMicros) {
    if (isPaid) {
      health.chainReturned(first, nowMicros - askedMicros);
    } else {
      health.chainBroke(first, nowMicros);
    }
    first = AuthorityHealth.NOBODY;
  }

  /** Asks an authority which payment has spent the number: it may be this one. */
  void askForCertificate(Peer peer) {
    effects.add(new Effect.Send(peer.authority, forCertificate, peer.overStream));
  }

  /** This payment's certificate, verified; null if the answer hasn't one. */
  @Nullable Certificate certificateIn(Message.Response answer) {
    if (!(answer instanceof SyncResponse given) || given.certificates().isEmpty()) {
      return null;
    }
    Certificate found = given.certificates().getFirst();
    return found.order().equals(subject.order()) && subject.check().isCertificate(found)
        ? found
        : null;
  }
}
