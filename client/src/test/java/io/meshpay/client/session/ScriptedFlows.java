package io.meshpay.client.session;

import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.PaymentTimes;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.ArrivalListener;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.ConflictListener;
import io.meshpay.client.net.HistoryListener;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.net.QueryListener;
import io.meshpay.client.net.SettlementListener;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Flows whose outcomes a test chooses, so that a session meets cases that are rare on a network.
 */
final class ScriptedFlows implements CommitteeFlows {
  static final PaymentTimes TIMES = new PaymentTimes(0, 0, 0);
  static final PaymentOutcome NO_QUORUM = new PaymentOutcome.NoQuorum(0, 3, List.of());

  TestCommittee committee;
  long next;
  long balance = 1_000;
  long locked;
  boolean isFrozen;
  final List<Order> conflicting = new ArrayList<>();
  final List<ThawOrder> unfinishedThaws = new ArrayList<>();

  /** The account's sent certificates, oldest first. */
  final List<Certificate> history = new ArrayList<>();

  /** The orders for which votes were requested. */
  final List<Order> submitted = new ArrayList<>();

  final List<@Nullable Signature> voidings = new ArrayList<>();
  Function<Order, PaymentOutcome> onOrder = this::confirmed;
  Function<Certificate, PaymentOutcome> onCertificate = each -> confirmed(each.order());
  Runnable beforeQuery = () -> {};
  @Nullable Settlement receipt;

  ScriptedFlows(TestCommittee committee) {
    this.committee = committee;
  }

  Certificate certificate(Order order) {
    return Certificate.of(
        committee(),
        order,
        IntStream.range(0, 3).mapToObj(i -> committee.vote(i, order.digest())).toList(),
        0);
  }

  PaymentOutcome confirmed(Order order) {
    return new PaymentOutcome.Confirmed(certificate(order), TIMES);
  }

  static PaymentOutcome refused(ErrorCode code) {
    return new PaymentOutcome.Refused(code, 0, null);
  }

  @Override
  public Committee committee() {
    return committee.committee();
  }

  private void submit(Order order, PaymentListener listener) {
    submitted.add(order);
    report(order, onOrder.apply(order), listener);
  }

  private static void report(Order order, PaymentOutcome outcome, PaymentListener listener) {
    Certificate made =
        switch (outcome) {
          case PaymentOutcome.Confirmed confirmed -> confirmed.certificate();
          case PaymentOutcome.Certified certified -> certified.certificate();
          case PaymentOutcome.Refused _, PaymentOutcome.NoQuorum _ -> null;
        };
    try {
      if (made != null && made.order().equals(order)) {
        listener.onCertified(made);
      }
      listener.onOutcome(outcome);
    } catch (IOException e) {
      listener.onFailed(e);
    }
  }

  @Override
  public void pay(
      TransferOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    submit(order, listener);
  }

  @Override
  public void withdraw(
      WithdrawalOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    submit(order, listener);
  }

  @Override
  public void thaw(
      ThawOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    submit(order, listener);
  }

  @Override
  public void deliver(
      Certificate certificate, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    report(certificate.order(), onCertificate.apply(certificate), listener);
  }

  @Override
  public void settle(
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding,
      FlowSettings settings,
      SettlementListener listener) {
    voidings.add(voiding);
    Settlement signed = Objects.requireNonNull(receipt);
    try {
      listener.onReceipt(signed);
      listener.onOutcome(new SettlementOutcome.Ended(signed));
    } catch (IOException e) {
      listener.onFailed(e);
    }
  }

  @Override
  public void deliver(Settlement stored, FlowSettings settings, SettlementListener listener) {
    listener.onOutcome(new SettlementOutcome.Receipted(stored, 0, 3, List.of()));
  }

  @Override
  public void query(PublicKey account, FlowSettings settings, QueryListener listener) {
    beforeQuery.run();
    Balance usd =
        new Balance(TestCommittee.USD, BigInteger.valueOf(balance), BigInteger.valueOf(locked));
    listener.onOutcome(
        new QueryOutcome.Answered(account, true, next, List.of(usd), conflicting, 4, isFrozen));
  }

  @Override
  public void conflicts(
      PublicKey account, long sequenceNumber, FlowSettings settings, ConflictListener listener) {
    listener.onOutcome(new ConflictOutcome.Found(sequenceNumber, conflicting, unfinishedThaws));
  }

  @Override
  public void history(HistoryQuestion request, FlowSettings settings, HistoryListener listener) {
    List<ExecutedPayment> payments =
        IntStream.range(0, history.size())
            .mapToObj(i -> new ExecutedPayment(i + 1, history.get(i)))
            .toList();
    listener.onOutcome(new HistoryOutcome.Answered(0, payments.reversed(), 0, false));
  }

  @Override
  public void watch(PublicKey account, FlowSettings settings, ArrivalListener listener) {
    listener.onEnded();
  }
}
