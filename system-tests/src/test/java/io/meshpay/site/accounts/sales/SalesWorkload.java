package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.HistoryListener;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.net.QueryListener;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Payers that sign their own orders, and a client whose view of the committee can be faulty. */
final class SalesWorkload {
  private static final FlowSettings PATIENT =
      FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.MINUTES.toMicros(1));

  /** Rewrites the history that an authority reports. */
  volatile BiFunction<HistoryQuestion, HistoryOutcome.Answered, HistoryOutcome> historyFault;

  volatile boolean hasQuorum;

  final Token token;
  final SigningKey gateway;
  final CommitteeFlows flows;
  final ClientCalls calls;

  private final CommitteeClient client;
  private final SigningKey funder;
  private final Map<PublicKey, Long> ordersSigned = new HashMap<>();

  SalesWorkload(TestSite site) throws Exception {
    token = site.committee().tokens().getFirst();
    gateway = TestSite.key(site.files().gatewayWallet(1));
    funder = TestSite.key(site.wallet(1));
    client = site.client();
    flows = faultyView();
    calls =
        new ClientCalls(
            flows,
            PATIENT,
            () -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()),
            Waiting.ASLEEP,
            ClientCalls.ProgressDisplay.NONE);
    historyFault = (_, page) -> page;
    hasQuorum = true;
  }

  private CommitteeFlows faultyView() {
    return (CommitteeFlows)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {CommitteeFlows.class},
            (_, method, arguments) -> {
              if (method.getName().equals("history")) {
                arguments[2] =
                    rewriting((HistoryQuestion) arguments[0], (HistoryListener) arguments[2]);
              } else if (method.getName().equals("query") && !hasQuorum) {
                ((QueryListener) arguments[2])
                    .onOutcome(new QueryOutcome.NoQuorum(2, 3, List.of()));
                return null;
              }
              return method.invoke(client, arguments);
            });
  }

  private HistoryListener rewriting(HistoryQuestion question, HistoryListener listener) {
    return new HistoryListener() {
      @Override
      public void onOutcome(HistoryOutcome outcome) {
        listener.onOutcome(
            outcome instanceof HistoryOutcome.Answered page
                ? historyFault.apply(question, page)
                : outcome);
      }

      @Override
      public void onFailed(Exception cause) {
        listener.onFailed(cause);
      }
    };
  }

  /** Returns a new account with 10,000 units that no gateway has issued. */
  SigningKey visitor() throws Exception {
    SigningKey visitor = SigningKey.generate();
    pay(funder, visitor.publicKey(), 10_000);
    return visitor;
  }

  TransferOrder pay(SigningKey payer, PublicKey payee, long units) throws Exception {
    return pay(payer, payee, units, 0);
  }

  TransferOrder pay(SigningKey payer, PublicKey payee, long units, long claimedMillis)
      throws Exception {
    TransferOrder order = sign(payer, payee, units, claimedMillis);
    execute(order);
    return order;
  }

  TransferOrder sign(SigningKey payer, PublicKey payee, long units, long claimedMillis) {
    return TransferOrder.sign(
        payer,
        client.committee().signingContext(),
        UUID.randomUUID(),
        payee,
        token.id(),
        units,
        nextNumber(payer),
        TimeUnit.MILLISECONDS.toMicros(claimedMillis));
  }

  /** Signs a thaw of an order and of a duplicate of it with another amount. */
  ThawOrder thaw(SigningKey payer, TransferOrder order, long duplicateUnits) {
    TransferOrder duplicate =
        TransferOrder.sign(
            payer,
            client.committee().signingContext(),
            order.orderId(),
            order.recipient(),
            order.token(),
            duplicateUnits,
            order.sequenceNumber(),
            0);
    var _ = nextNumber(payer);
    return ThawOrder.signMerged(
        payer, client.committee().signingContext(), List.of(order, duplicate));
  }

  /** Withdraws, and ends the withdrawal. Returns its sequence number. */
  long withdraw(SigningKey payer, long units, Outcome outcome) throws Exception {
    WithdrawalOrder order =
        WithdrawalOrder.sign(
            payer,
            client.committee().signingContext(),
            UUID.randomUUID(),
            token.id(),
            units,
            nextNumber(payer),
            0,
            Long.MAX_VALUE,
            "desk");
    WithdrawalCertificate certificate = (WithdrawalCertificate) execute(order);
    var _ =
        calls.deliver(
            Settlement.sign(
                gateway, client.committee().signingContext(), 0, outcome, certificate, 0));
    client.whenDelivered().join();
    return order.sequenceNumber();
  }

  private long nextNumber(SigningKey payer) {
    return ordersSigned.merge(payer.publicKey(), 1L, Long::sum) - 1;
  }

  /** Has every authority execute an order. They refuse withdrawals until they hear a quorum. */
  Certificate execute(Order order) {
    List<Certificate> executed = new ArrayList<>();
    Await.until(() -> run(order, true).thenApply(executed::add).exceptionally(_ -> false).join());
    client.whenDelivered().join();
    return executed.getFirst();
  }

  /** Returns a certificate that no authority has seen. */
  Certificate certify(Order order) {
    return run(order, false).join();
  }

  private CompletableFuture<Certificate> run(Order order, boolean isConfirmed) {
    CompletableFuture<Certificate> result = new CompletableFuture<>();
    PaymentListener listener =
        new PaymentListener() {
          @Override
          public void onCertified(Certificate certificate) throws IOException {
            if (!isConfirmed) {
              result.complete(certificate);
              throw new IOException("the payer keeps the certificate");
            }
          }

          @Override
          public void onOutcome(PaymentOutcome outcome) {
            if (outcome instanceof PaymentOutcome.Confirmed confirmed) {
              result.complete(confirmed.certificate());
            } else {
              onFailed(new IOException(outcome.toString()));
            }
          }

          @Override
          public void onFailed(Exception cause) {
            result.completeExceptionally(cause);
          }
        };
    switch (order) {
      case ThawOrder thaw -> client.thaw(thaw, Evidence.NONE, PATIENT, listener);
      case WithdrawalOrder withdrawal ->
          client.withdraw(withdrawal, Evidence.NONE, PATIENT, listener);
      default -> client.pay((TransferOrder) order, Evidence.NONE, PATIENT, listener);
    }
    return result;
  }
}
