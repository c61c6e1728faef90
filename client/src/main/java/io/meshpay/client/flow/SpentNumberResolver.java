package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The case of a {@link PaymentFlow} whose sequence number is reported as spent in a committee with
 * epochs. A {@link SpentNumberRound} finds the order that used the number, and the flow then:
 *
 * <ul>
 *   <li>delivers the order's own certificate of this epoch;
 *   <li>obtains such a certificate with a {@link ThawReceiptRound}, if a thaw has paid the order;
 *   <li>succeeds at once, if an earlier epoch has executed the order; or
 *   <li>is rejected, if another order was executed.
 * </ul>
 *
 * <p>Once a quorum has responded without proof, a flow that holds no certificate waits half of its
 * remaining time for the other authorities.
 */
final class SpentNumberResolver {
  private final PaymentFlow flow;
  private final PaymentContext context;
  private final boolean isPayer;
  private final List<Effect> effects;
  private final SpentNumberRound round;

  /** Null unless a thaw of this epoch lists the order. */
  private @Nullable ThawReceiptRound thawReceipt;

  private long proofDeadlineMicros = Flow.NEVER;

  SpentNumberResolver(
      PaymentFlow flow, PaymentContext context, boolean isPayer, List<Effect> effects) {
    this.flow = flow;
    this.context = context;
    this.isPayer = isPayer;
    this.effects = effects;
    round = new SpentNumberRound(context, flow.firstRequestId(), effects);
  }

  /** Returns the requests that are being retried. */
  RetryingBroadcast requests() {
    return thawReceipt == null ? round.authorities() : thawReceipt.authorities();
  }

  /** Returns when to stop waiting for proof of the order that has used the sequence number. */
  long proofDeadlineMicros() {
    return proofDeadlineMicros;
  }

  /** Handles an authority's SEQUENCE_ALREADY_USED. */
  void onSpent(AuthorityPaymentState peer, ErrorMessage error, long nowMicros) {
    peer.lastRefusal = error.code();
    peer.sendAtMicros = nowMicros + context.settings().retryMaxMicros();
    round.onSpent(peer.authority, error.detail(), nowMicros);
    decide(nowMicros);
  }

  /** Handles the response to one of the {@link #requests}. */
  void onAnswer(int authority, Message.Response message, long nowMicros) {
    if (thawReceipt == null) {
      round.onAnswer(authority, message, nowMicros);
      decide(nowMicros);
    } else if (message.requestId() == flow.firstRequestId() + RequestSender.THAW_RECEIPT_ID) {
      Certificate made = thawReceipt.onAnswer(authority, message, nowMicros);
      if (made != null) {
        flow.broadcast(made, nowMicros);
      } else if (thawReceipt.isThawFinal()
          && thawReceipt.thaw().order().isMerged(context.order())) {
        flow.endAsPaidBy(thawReceipt.thaw(), nowMicros);
      }
    }
  }

  /** Acts on what is known about the sequence number, if that is conclusive. */
  private void decide(long nowMicros) {
    Certificate found = round.certificate();
    ThawCertificate thaw = round.thaw();
    Certificate executed = round.executedEarlier(isPayer);
    if (found != null) {
      flow.broadcast(found, nowMicros);
    } else if (thaw != null) {
      flow.onThawed();
      thawReceipt = new ThawReceiptRound(context, thaw, flow.firstRequestId(), effects);
      thawReceipt.authorities().onTime(nowMicros);
    } else if (executed != null) {
      if (!flow.hasCertificate() && executed.order().equals(context.order())) {
        flow.persist(executed);
      }
      flow.endAsPaidBy(executed, nowMicros);
    } else if (round.isOtherOrder()) {
      flow.end(round.refusal());
    } else if (round.isExhausted()) {
      giveUp(nowMicros);
    } else if (round.hasQuorum() && !flow.hasCertificate() && proofDeadlineMicros == Flow.NEVER) {
      // The caller needs time to act on the rejection, so a faulty authority must not use it all.
      proofDeadlineMicros = nowMicros + (flow.deadlineMicros() - nowMicros) / 2;
    }
  }

  /** Ends the flow with what is known, because no further proof will arrive in time. */
  void giveUp(long nowMicros) {
    if (thawReceipt != null && thawReceipt.isThawFinal()) {
      flow.endAsPaidBy(thawReceipt.thaw(), nowMicros);
    } else {
      boolean isRefused = thawReceipt == null && round.isSpent();
      flow.endWithoutVotes(isRefused ? round.refusal() : null, nowMicros);
    }
  }
}
