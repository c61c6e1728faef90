package io.meshpay.site.accounts;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import io.meshpay.client.net.HistoryListener;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.net.QueryListener;
import io.meshpay.client.net.SettlementListener;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.withdrawal.WithdrawalEntryMapper;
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
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One honest authority and a gateway's withdrawal service, which answer on the caller's thread. */
public final class FakeMesh implements CommitteeFlows {
  public static final SigningKey GATEWAY = TestCommittee.key(9);
  public static final TestCommittee COMMITTEE =
      TestCommittee.of(1).withGateways(GATEWAY.publicKey());

  /** The number of further queries that get an answer. */
  public int queriesLeft = Integer.MAX_VALUE;

  public boolean isVoting = true;

  /** False once the authority has deleted its old segments. */
  public boolean hasHistory = true;

  public Outcome withdrawalOutcome = Outcome.SETTLED;

  private final Supplier<PrimaryLedger> ledger;
  private final Map<PublicKey, Long> balances = new HashMap<>();
  private final List<ExecutedPayment> history = new ArrayList<>();
  private final List<PublicKey> withoutHistory = new ArrayList<>();
  private final Queue<Callable<?>> interruptions = new ArrayDeque<>();

  FakeMesh(Supplier<PrimaryLedger> ledger) {
    this.ledger = ledger;
  }

  /** Runs a task while the next query waits for its answer. */
  public void duringNextQuery(Callable<?> task) {
    interruptions.add(task);
  }

  /** Changes a balance without an order. */
  public void add(PublicKey account, long units) {
    balances.merge(account, units, Long::sum);
  }

  /** Funds and executes a wallet's payment, which the site has not signed. */
  public void payFromWallet(TransferOrder order) {
    add(order.payer(), order.amount());
    execute(COMMITTEE.certificate(order, 0));
  }

  /** Deletes the history of one account. */
  public void deleteHistory(PublicKey account) {
    withoutHistory.add(account);
  }

  public long balance(PublicKey account) {
    return balances.getOrDefault(account, 0L);
  }

  /** Returns the executed orders, oldest first. */
  public List<Order> orders() {
    return history.stream().<Order>map(each -> each.certificate().order()).toList();
  }

  @Override
  public Committee committee() {
    return COMMITTEE.committee();
  }

  @Override
  public void query(PublicKey account, FlowSettings settings, QueryListener listener) {
    if (!interruptions.isEmpty()) {
      assertDoesNotThrow(() -> interruptions.remove().call());
    }
    long next = orders().stream().filter(each -> each.payer().equals(account)).count();
    Balance usd =
        new Balance(TestCommittee.USD, BigInteger.valueOf(balance(account)), BigInteger.ZERO);
    listener.onOutcome(
        queriesLeft-- > 0
            ? new QueryOutcome.Answered(account, true, next, List.of(usd), List.of(), 1)
            : new QueryOutcome.NoQuorum(0, 1, List.of()));
  }

  @Override
  public void pay(
      TransferOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    deliver(COMMITTEE.certificate(order, 0), evidence, settings, listener);
  }

  @Override
  public void withdraw(
      WithdrawalOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    deliver(COMMITTEE.certificate(order, 0), evidence, settings, listener);
  }

  @Override
  public void deliver(
      Certificate certificate, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    if (!isVoting) {
      listener.onOutcome(new PaymentOutcome.NoQuorum(0, 1, List.of()));
      return;
    }
    if (WithdrawalProbe.isProbe(certificate.order())) {
      listener.onOutcome(new PaymentOutcome.Refused(ErrorCode.INSUFFICIENT_BALANCE, 0, null));
      return;
    }
    try {
      listener.onCertified(certificate);
      execute(certificate);
      listener.onOutcome(new PaymentOutcome.Confirmed(certificate, new PaymentTimes(0, 0, 0)));
    } catch (IOException e) {
      listener.onFailed(e);
    }
  }

  @Override
  public void deliver(Settlement receipt, FlowSettings settings, SettlementListener listener) {
    listener.onOutcome(new SettlementOutcome.Ended(receipt));
  }

  private void execute(Certificate certificate) {
    Order order = certificate.order();
    if (!orders().contains(order)) {
      assertTrue(order.amount() <= balance(order.payer()), "the site has signed an overdraft");
      history.add(new ExecutedPayment(history.size() + 1L, certificate));
      add(order.payer(), -order.amount());
      if (order instanceof TransferOrder transfer) {
        add(transfer.recipient(), order.amount());
      }
    }
  }

  @Override
  public void settle(
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding,
      FlowSettings settings,
      SettlementListener listener) {
    end(withdrawal, withdrawal.order().externalRecipient(), listener);
  }

  @Override
  public void payOut(
      WithdrawalCertificate withdrawal,
      PayoutDetails details,
      FlowSettings settings,
      SettlementListener listener) {
    end(withdrawal, details.text(), listener);
  }

  private void end(
      WithdrawalCertificate withdrawal, String recipient, SettlementListener listener) {
    Settlement receipt =
        Settlement.sign(
            GATEWAY,
            COMMITTEE.context(),
            0,
            withdrawalOutcome,
            withdrawal,
            TestCommittee.NOW_MICROS);
    WithdrawalRecord outcome =
        WithdrawalEntryMapper.of(committee(), withdrawal, receipt).withRecipient(recipient);
    add(outcome.isVoided() ? withdrawal.order().payer() : GATEWAY.publicKey(), outcome.amount());
    try {
      WithdrawalRepository withdrawals = ledger.get().withdrawals();
      withdrawals.markAcknowledged(withdrawals.recordOutcome(outcome).id());
      listener.onReceipt(receipt);
      listener.onOutcome(new SettlementOutcome.Ended(receipt));
    } catch (IOException | LedgerException e) {
      listener.onFailed(e);
    }
  }

  @Override
  public void history(HistoryQuestion request, FlowSettings settings, HistoryListener listener) {
    List<ExecutedPayment> payments =
        history.reversed().stream()
            .filter(_ -> !withoutHistory.contains(request.account()))
            .filter(each -> hasHistory && request.includes(each.certificate().order()))
            .toList();
    listener.onOutcome(new HistoryOutcome.Answered(0, payments, 0, false));
  }

  @Override
  public void watch(PublicKey account, FlowSettings settings, ArrivalListener listener) {
    listener.onEnded();
  }
}
