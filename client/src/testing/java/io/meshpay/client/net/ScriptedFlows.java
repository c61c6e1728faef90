package io.meshpay.client.net;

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
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A committee of four as one account sees it. The test sets the account's state and chooses the
 * outcomes, to reach cases that are rare on a network. Listeners are called on the caller's thread.
 */
public final class ScriptedFlows implements CommitteeFlows {
  public static final PaymentTimes TIMES = new PaymentTimes(0, 0, 0);
  public static final PaymentOutcome NO_QUORUM = new PaymentOutcome.NoQuorum(0, 3, List.of());
  public static final SigningKey GATEWAY = TestCommittee.key(90);

  public TestCommittee members =
      TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY.publicKey()).withEpochs();
  public long next;
  public long balance = 1_000;
  public long locked;
  public boolean isFrozen;
  public boolean hasHistory = true;
  public boolean isGatewayUp = true;
  public boolean acceptsWithdrawals = true;
  public boolean isAgreed = true;

  /** The orders that have votes, the leading one first. */
  public final List<Order> pending = new ArrayList<>();

  /** The orders that only an authority beyond the first quorum holds. */
  public final List<Order> hidden = new ArrayList<>();

  /** The thaws that have votes. */
  public final List<ThawOrder> thaws = new ArrayList<>();

  /** The executed certificates, oldest first. */
  public final List<Certificate> history = new ArrayList<>();

  /** Replaces the answer about conflicts, unless it is null. */
  public @Nullable ConflictOutcome conflicts;

  /** Replaces the receipt of {@link #GATEWAY}, unless it is null. */
  public @Nullable Settlement receipt;

  public Function<Order, PaymentOutcome> onOrder = this::execute;
  public Function<Certificate, PaymentOutcome> onCertificate = each -> execute(each.order());
  public Runnable beforeQuery = () -> {};

  /** Changes a page of the history, as a Byzantine authority would. */
  public UnaryOperator<HistoryOutcome.Answered> onPage = page -> page;

  /** The orders for which votes were requested. */
  public final List<Order> submitted = new ArrayList<>();

  public final List<PayoutDetails> settled = new ArrayList<>();
  public final List<@Nullable Signature> voidings = new ArrayList<>();
  public Evidence lastEvidence = Evidence.NONE;
  public int queries;
  public int historyReads;

  public Certificate certificate(Order order) {
    return Certificate.of(
        committee(),
        order,
        IntStream.range(0, 3).mapToObj(i -> members.vote(i, order.digest())).toList(),
        0);
  }

  /** Confirms an order, advances the account and adds the order to its history. */
  public PaymentOutcome execute(Order order) {
    if (order.sequenceNumber() >= next) {
      next = order.sequenceNumber() + 1;
      isFrozen = false;
      pending.clear();
      hidden.clear();
      thaws.clear();
    }
    for (Certificate executed : history) {
      if (executed.order().equals(order)) {
        return new PaymentOutcome.Confirmed(executed, TIMES);
      }
    }
    history.add(certificate(order));
    return new PaymentOutcome.Confirmed(history.getLast(), TIMES);
  }

  /** Confirms an order, and leaves the account's state to the test. */
  public PaymentOutcome confirmed(Order order) {
    return new PaymentOutcome.Confirmed(certificate(order), TIMES);
  }

  /** Certifies an order, which no quorum then acknowledges. */
  public PaymentOutcome certify(Order order) {
    return new PaymentOutcome.Certified(certificate(order), TIMES, 0, 3, List.of());
  }

  public static PaymentOutcome refused(ErrorCode code) {
    return new PaymentOutcome.Refused(code, 0, null);
  }

  @Override
  public Committee committee() {
    return members.committee();
  }

  private void submit(Order order, Evidence evidence, PaymentListener listener) {
    submitted.add(order);
    lastEvidence = evidence;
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
    report(certificate.order(), onCertificate.apply(certificate), listener);
  }

  @Override
  public void deliver(Settlement stored, FlowSettings settings, SettlementListener listener) {
    listener.onOutcome(new SettlementOutcome.Receipted(stored, 0, 3, List.of()));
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
    voidings.add(voiding);
    if (!isGatewayUp) {
      listener.onOutcome(new SettlementOutcome.NoReceipt(List.of()));
      return;
    }
    Settlement signed =
        receipt != null
            ? receipt
            : Settlement.sign(GATEWAY, members.context(), 0, Outcome.SETTLED, withdrawal, 0);
    try {
      listener.onReceipt(signed);
      listener.onOutcome(new SettlementOutcome.Ended(signed));
    } catch (IOException e) {
      listener.onFailed(e);
    }
  }

  @Override
  public void query(PublicKey account, FlowSettings settings, QueryListener listener) {
    queries++;
    beforeQuery.run();
    Balance funds =
        new Balance(TestCommittee.USD, BigInteger.valueOf(balance), BigInteger.valueOf(locked));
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
    List<Certificate> all = hasHistory ? history : List.of();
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
