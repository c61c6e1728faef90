package io.meshpay.client.flow;

import io.meshpay.client.flow.Progress.Step;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.value.Signature;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client state machine that completes a certified withdrawal: it asks a gateway to settle or
 * void it, has the receipt persisted, and delivers the receipt to all authorities. It reports
 * success once a quorum has acknowledged the receipt, and continues to deliver it to the others for
 * a limited time. If an authority returns a receipt that takes precedence, the flow persists,
 * delivers and reports that one instead.
 *
 * <p>A receipt is dropped if its gateway was retired before the committee accepted it. A flow that
 * has the withdrawal's certificate then asks another gateway, and any other flow reports that there
 * is no receipt.
 *
 * <p>Node indexes cover the committee's authorities first and then its gateways.
 */
public final class SettlementFlow implements Flow {
  private static final int RECEIPT_ID = 0;
  private static final int DELIVERY_ID = 1;

  private final Committee committee;
  private final AnswerCheck check;
  private final FlowSettings settings;
  private final long firstRequestId;
  private final List<Effect> effects = new ArrayList<>();

  /** Null if the flow began with a receipt. */
  private @Nullable WithdrawalCertificate withdrawal;

  private @Nullable PayoutDetails details;
  private @Nullable Signature voiding;

  /** Null once there is a receipt. */
  private @Nullable GatewayReceiptRound receiptRound;

  private @Nullable ReceiptDelivery delivery;
  private boolean isReported;
  private boolean isEnded;
  private long deadlineMicros = NEVER;

  private SettlementFlow(
      Committee committee, AnswerCheck check, FlowSettings settings, long firstRequestId) {
    this.committee = committee;
    this.check = check;
    this.settings = settings;
    this.firstRequestId = firstRequestId;
  }

  /**
   * Returns a flow that settles or voids a withdrawal. An expired withdrawal is voided.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   * @param withdrawal a valid certificate
   * @param voiding the payer's signed void request; null to settle the withdrawal
   */
  public static SettlementFlow of(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding) {
    return of(committee, check, settings, firstRequestId, withdrawal, null, voiding);
  }

  /**
   * Returns a flow that also gives the gateway the details of a withdrawal to {@code bank:HASH}.
   * Without them, such a withdrawal is voided.
   */
  public static SettlementFlow of(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      WithdrawalCertificate withdrawal,
      @Nullable PayoutDetails details,
      @Nullable Signature voiding) {
    SettlementFlow flow = new SettlementFlow(committee, check, settings, firstRequestId);
    flow.withdrawal = withdrawal;
    flow.details = details;
    flow.voiding = voiding;
    flow.receiptRound =
        new GatewayReceiptRound(
            committee,
            check,
            settings,
            firstRequestId + RECEIPT_ID,
            withdrawal,
            details,
            voiding,
            flow.effects);
    return flow;
  }

  /**
   * Returns a flow that delivers an existing receipt.
   *
   * @param firstRequestId a multiple of {@link #REQUEST_IDS}
   * @param receipt a valid receipt
   */
  public static SettlementFlow ofReceipt(
      Committee committee,
      AnswerCheck check,
      FlowSettings settings,
      long firstRequestId,
      Settlement receipt) {
    SettlementFlow flow = new SettlementFlow(committee, check, settings, firstRequestId);
    flow.delivery = flow.deliveryOf(receipt);
    return flow;
  }

  /** A quorum's acknowledgements put the receipt into the next epoch's opening state. */
  @Override
  public @Nullable Flow restart(NextEpoch next) {
    if (isReported) {
      return null;
    }
    FlowSettings remaining = next.until(settings, deadlineMicros);
    Settlement held = delivery == null ? null : delivery.receipt();
    if (withdrawal != null && (held == null || next.committee().isRetired(held.gateway()))) {
      return of(
          next.committee(),
          next.check(),
          remaining,
          next.firstRequestId(),
          withdrawal,
          details,
          voiding);
    }
    SettlementFlow flow =
        ofReceipt(
            next.committee(),
            next.check(),
            remaining,
            next.firstRequestId(),
            Objects.requireNonNull(held));
    flow.withdrawal = withdrawal;
    flow.details = details;
    flow.voiding = voiding;
    return flow;
  }

  private ReceiptDelivery deliveryOf(Settlement receipt) {
    return new ReceiptDelivery(
        committee, check, settings, receipt.withRequestId(firstRequestId + DELIVERY_ID), effects);
  }

  @Override
  public List<Effect> start(long nowMicros) {
    deadlineMicros = nowMicros + settings.deadlineMicros();
    if (receiptRound != null) {
      receiptRound.start(nowMicros);
    } else if (delivery != null) {
      delivery.start(nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public List<Effect> onMessage(int node, Message.Response message, long nowMicros) {
    long id = message.requestId() - firstRequestId;
    RetryingBroadcast nodes = id == RECEIPT_ID || id == DELIVERY_ID ? activeBroadcast() : null;
    if (nodes == null || node < 0 || node >= nodes.size()) {
      return List.of();
    }
    AuthorityRetryState peer = nodes.peer(node);
    peer.isAwaitingResponse = false;
    if (receiptRound != null && id == RECEIPT_ID) {
      Settlement receipt = receiptRound.onAnswer(peer, message, nowMicros);
      if (receipt != null) {
        deliver(receipt, nowMicros);
      }
    } else if (delivery != null && id == DELIVERY_ID) {
      Settlement superseding = delivery.onAnswer(peer, message, nowMicros);
      if (superseding == null) {
        reportDelivery(delivery, nowMicros);
      } else if (isReported) {
        isEnded = true; // Anti-entropy spreads the other receipt.
      } else {
        deliver(superseding, nowMicros);
      }
    }
    return Effect.take(effects);
  }

  /** Returns the broadcast of the current phase, or null if the flow has ended. */
  private @Nullable RetryingBroadcast activeBroadcast() {
    if (isEnded) {
      return null;
    }
    return receiptRound != null
        ? receiptRound.nodes()
        : delivery == null ? null : delivery.authorities();
  }

  private void deliver(Settlement receipt, long nowMicros) {
    receiptRound = null;
    ReceiptDelivery begun = deliveryOf(receipt);
    delivery = begun;
    effects.add(new Effect.PersistReceipt(receipt.withRequestId(0)));
    begun.start(nowMicros);
  }

  private void reportDelivery(ReceiptDelivery current, long nowMicros) {
    if (!isReported && current.isQuorum()) {
      isReported = true;
      deadlineMicros = nowMicros + settings.deliveryMicros();
      effects.add(new Effect.ReportSettlement(new SettlementOutcome.Ended(receipt(current))));
    }
    if (!isReported && current.isDropped()) {
      isEnded = true;
      effects.add(
          new Effect.ReportSettlement(
              new SettlementOutcome.NoReceipt(current.authorities().answers())));
    }
    isEnded |= current.isComplete();
  }

  private static Settlement receipt(ReceiptDelivery current) {
    return current.receipt().withRequestId(0);
  }

  @Override
  public List<Effect> onTime(long nowMicros) {
    if (!isEnded && nowMicros >= deadlineMicros) {
      isEnded = true;
      if (!isReported) {
        effects.add(new Effect.ReportSettlement(unfinished()));
      }
    }
    RetryingBroadcast nodes = activeBroadcast();
    if (nodes != null) {
      nodes.onTime(nowMicros);
    }
    return Effect.take(effects);
  }

  private SettlementOutcome unfinished() {
    if (receiptRound != null) {
      return new SettlementOutcome.NoReceipt(receiptRound.nodes().answers());
    }
    ReceiptDelivery current = Objects.requireNonNull(delivery);
    return new SettlementOutcome.Receipted(
        receipt(current),
        current.acknowledgedPower(),
        committee.quorum(),
        current.authorities().answers());
  }

  @Override
  public List<Effect> onReachable(int node, long nowMicros) {
    RetryingBroadcast nodes = activeBroadcast();
    if (nodes != null) {
      nodes.onReachable(node, nowMicros);
    }
    return Effect.take(effects);
  }

  @Override
  public long wakeAtMicros() {
    RetryingBroadcast nodes = activeBroadcast();
    return nodes == null ? NEVER : Math.min(deadlineMicros, nodes.wakeAtMicros());
  }

  @Override
  public long firstRequestId() {
    return firstRequestId;
  }

  @Override
  public Progress progress() {
    ReceiptDelivery current = delivery;
    if (isEnded || current == null) {
      return new Progress(isEnded ? Step.NOTHING : Step.GATEWAY, 0, 1);
    }
    return isReported
        ? new Progress(Step.DELIVERY, current.acknowledgedPower(), committee.totalPower())
        : new Progress(Step.ACKNOWLEDGEMENTS, current.acknowledgedPower(), committee.quorum());
  }

  @Override
  public int invalidAnswers() {
    RetryingBroadcast nodes = activeBroadcast();
    return nodes == null ? 0 : nodes.invalidAnswers();
  }

  @Override
  public boolean isEnded() {
    return isEnded;
  }

  @Override
  public boolean isDelivered(int authority) {
    ReceiptDelivery current = delivery;
    return current != null && current.authorities().isDone(current.authorities().peer(authority));
  }
}
