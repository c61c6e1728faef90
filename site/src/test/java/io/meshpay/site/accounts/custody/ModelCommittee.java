package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.PaymentTimes;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.flow.WithdrawalProbe;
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
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The committee as one account sees it. It executes every order unless a test decides otherwise.
 */
final class ModelCommittee implements CommitteeFlows {
  static final PaymentTimes TIMES = new PaymentTimes(0, 0, 0);
  static final PaymentOutcome NO_QUORUM = new PaymentOutcome.NoQuorum(0, 3, List.of());
  static final SigningKey GATEWAY = TestCommittee.key(90);

  TestCommittee members =
      TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY.publicKey()).withEpochs();
  long next;
  long balance = 1_000;
  boolean isFrozen;
  boolean hasHistory = true;
  boolean isGatewayUp = true;
  boolean acceptsWithdrawals = true;
  boolean isAgreed = true;
  int queries;
  int historyReads;

  /** Replaces the answer about conflicts, unless it is null. */
  @Nullable ConflictOutcome conflicts;

  /** Changes a page of the history, as a Byzantine authority would. */
  UnaryOperator<HistoryOutcome.Answered> onPage = page -> page;

  /** The orders that have votes, the leading one first. */
  final List<Order> pending = new ArrayList<>();

  /** The orders that only an authority beyond the first quorum holds. */
  final List<Order> hidden = new ArrayList<>();

  final List<ThawOrder> thaws = new ArrayList<>();
  final List<Order> submitted = new ArrayList<>();
  final List<PayoutDetails> settled = new ArrayList<>();
  Function<Order, PaymentOutcome> onOrder = this::execute;
  Function<Order, PaymentOutcome> onDelivery = this::execute;
  Evidence lastEvidence = Evidence.NONE;
  private final Map<Order, Certificate> history = new LinkedHashMap<>();

  Certificate certificate(Order order) {
    return Certificate.of(
        committee(),
        order,
        IntStream.range(0, 3).mapToObj(i -> members.vote(i, order.digest())).toList(),
        0);
  }

  PaymentOutcome execute(Order order) {
    if (order.sequenceNumber() >= next) {
      next = order.sequenceNumber() + 1;
      isFrozen = false;
      pending.clear();
      hidden.clear();
      thaws.clear();
    }
    return new PaymentOutcome.Confirmed(history.computeIfAbsent(order, this::certificate), TIMES);
  }

  /** Certifies an order, which no quorum then acknowledges. */
  PaymentOutcome certify(Order order) {
    return new PaymentOutcome.Certified(certificate(order), TIMES, 0, 3, List.of());
  }

  static PaymentOutcome refused(ErrorCode code) {
    return new PaymentOutcome.Refused(code, 0, null);
  }

  @Override
  public Committee committee() {
    return members.committee();
  }

  private void submit(Order order, Evidence evidence, PaymentListener listener) {
    submitted.add(order);
    lastEvidence = evidence;
    listener.onOutcome(onOrder.apply(order));
  }

  @Override
  public void pay(
      TransferOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    submit(order, evidence, listener);
  }

  @Override
  public void withdraw(
      WithdrawalOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    if (WithdrawalProbe.isProbe(order)) {
      listener.onOutcome(acceptsWithdrawals ? refused(ErrorCode.INSUFFICIENT_BALANCE) : NO_QUORUM);
    } else {
      submit(order, evidence, listener);
    }
  }

  @Override
  public void thaw(
      ThawOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    submit(order, evidence, listener);
  }

  @Override
  public void deliver(
      Certificate certificate, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    listener.onOutcome(onDelivery.apply(certificate.order()));
  }

  @Override
  public void deliver(Settlement receipt, FlowSettings settings, SettlementListener listener) {
    listener.onOutcome(new SettlementOutcome.Ended(receipt));
  }

  @Override
  public void payOut(
      WithdrawalCertificate withdrawal,
      PayoutDetails details,
      FlowSettings settings,
      SettlementListener listener) {
    if (isGatewayUp) {
      settled.add(details);
    }
    settle(withdrawal, null, settings, listener);
  }

  @Override
  public void settle(
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding,
      FlowSettings settings,
      SettlementListener listener) {
    Settlement receipt =
        Settlement.sign(GATEWAY, members.context(), 0, Outcome.SETTLED, withdrawal, 0);
    listener.onOutcome(
        isGatewayUp
            ? new SettlementOutcome.Ended(receipt)
            : new SettlementOutcome.NoReceipt(List.of()));
  }

  @Override
  public void query(PublicKey account, FlowSettings settings, QueryListener listener) {
    queries++;
    Balance funds = new Balance(TestCommittee.USD, BigInteger.valueOf(balance), BigInteger.ONE);
    listener.onOutcome(
        new QueryOutcome.Answered(account, isAgreed, next, List.of(funds), pending, 4, isFrozen));
  }

  @Override
  public void conflicts(
      PublicKey account, long number, FlowSettings settings, ConflictListener listener) {
    List<Order> held = Stream.concat(pending.stream(), hidden.stream()).toList();
    listener.onOutcome(
        conflicts != null ? conflicts : new ConflictOutcome.Found(number, held, thaws));
  }

  /** Serves pages of two certificates. */
  @Override
  public void history(HistoryQuestion question, FlowSettings settings, HistoryListener listener) {
    List<Certificate> all = hasHistory ? List.copyOf(history.values()) : List.of();
    int end = question.beforePosition() == 0 ? all.size() : (int) question.beforePosition();
    int start = Math.max(0, end - 2);
    List<ExecutedPayment> page =
        IntStream.range(start, end).mapToObj(i -> new ExecutedPayment(i + 1, all.get(i))).toList();
    historyReads++;
    listener.onOutcome(onPage.apply(new HistoryOutcome.Answered(0, page.reversed(), start, false)));
  }

  @Override
  public void watch(PublicKey account, FlowSettings settings, ArrivalListener listener) {
    listener.onEnded();
  }
}
