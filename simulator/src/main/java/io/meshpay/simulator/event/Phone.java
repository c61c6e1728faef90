package io.meshpay.simulator.event;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.CommitteeFlows;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.net.SettlementListener;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A visitor's wallet, which makes one order at a time and repeats it until it is final. */
final class Phone {
  private static final long VALID_MICROS = TimeUnit.DAYS.toMicros(10_000);

  final PublicKey account;
  private final EventWorld world;
  private final Signer signer;
  private final ClientCalls calls;
  private final List<WithdrawalCertificate> withdrawals = new ArrayList<>();
  private long nextNumber;

  Phone(EventWorld world, SigningKey key) {
    this.world = world;
    signer = world.signatures.signer(key);
    account = key.publicKey();
    calls = world.phones.calls(FlowSettings.DEFAULT);
  }

  long balanceUnits() {
    return signedUnits(calls, account);
  }

  /** Waits for a quorum, and returns the balance that it has signed. */
  static long signedUnits(ClientCalls calls, PublicKey account) {
    try {
      while (true) {
        if (calls.query(account) instanceof QueryOutcome.Answered state) {
          return state.balance(EventWorld.EURO.id()).longValueExact();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Continues on a restored mesh, and repeats its orders from the gap while it has the money. */
  void resume(List<Order> gap) {
    nextNumber = world.mesh.orders().stream().filter(each -> each.payer().equals(account)).count();
    withdrawals.removeIf(each -> each.order().sequenceNumber() >= nextNumber);
    withdrawals.forEach(this::settle); // The backup may lack the last receipt.
    for (Order each : gap) {
      if (each.payer().equals(account)
          && each.sequenceNumber() == nextNumber
          && each.amount() <= balanceUnits()) {
        if (each instanceof TransferOrder sale) {
          var _ = pay(sale.orderId(), sale.recipient(), sale.amount());
        } else {
          var _ = withdraw(((WithdrawalOrder) each).externalRecipient(), each.amount());
        }
      }
    }
  }

  TransferOrder pay(UUID sale, PublicKey stall, long units) {
    TransferOrder order =
        TransferOrder.sign(
            signer,
            calls.committee().signingContext(),
            sale,
            stall,
            EventWorld.EURO.id(),
            units,
            nextNumber++,
            nowMicros());
    var _ =
        execute(listener ->
            world.phones.flows().pay(order, Evidence.NONE, FlowSettings.DEFAULT, listener));
    return order;
  }

  /** Has a withdrawal settled, and returns its sequence number. */
  long withdraw(String recipient, long units) {
    WithdrawalOrder order =
        WithdrawalOrder.sign(
            signer,
            calls.committee().signingContext(),
            new UUID(1, nextNumber),
            EventWorld.EURO.id(),
            units,
            nextNumber++,
            nowMicros(),
            nowMicros() + VALID_MICROS,
            recipient);
    CommitteeFlows flows = world.phones.flows();
    WithdrawalCertificate certificate =
        (WithdrawalCertificate)
            execute(
                listener -> flows.withdraw(order, Evidence.NONE, FlowSettings.DEFAULT, listener));
    withdrawals.add(certificate);
    settle(certificate);
    return order.sequenceNumber();
  }

  private void settle(WithdrawalCertificate certificate) {
    while (true) {
      Settling settling = new Settling(new CompletableFuture<>());
      world.phones.flows().settle(certificate, null, FlowSettings.DEFAULT, settling);
      if (await(settling.outcome()) instanceof SettlementOutcome.Ended) {
        return;
      }
      world.site.backOff();
    }
  }

  private Certificate execute(Consumer<PaymentListener> flow) {
    Consumer<PaymentListener> next = flow;
    while (true) {
      Paying paying = new Paying(new CompletableFuture<>());
      next.accept(paying);
      switch (await(paying.outcome())) {
        case PaymentOutcome.Confirmed confirmed -> {
          return confirmed.certificate();
        }
        case PaymentOutcome.Certified certified ->
            next =
                listener ->
                    world
                        .phones
                        .flows()
                        .deliver(
                            certified.certificate(), Evidence.NONE, FlowSettings.DEFAULT, listener);
        case PaymentOutcome other -> {
          world.log("phone", "will retry: %s", other);
          world.site.backOff();
        }
      }
    }
  }

  private <T> T await(CompletableFuture<T> outcome) {
    world.phones.await(outcome, Long.MAX_VALUE);
    return outcome.join();
  }

  private long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(world.trueMillis());
  }

  private record Paying(CompletableFuture<PaymentOutcome> outcome) implements PaymentListener {
    @Override
    public void onOutcome(PaymentOutcome ended) {
      outcome.complete(ended);
    }

    @Override
    public void onFailed(Exception cause) {
      outcome.completeExceptionally(cause);
    }
  }

  private record Settling(CompletableFuture<SettlementOutcome> outcome)
      implements SettlementListener {
    @Override
    public void onOutcome(SettlementOutcome ended) {
      outcome.complete(ended);
    }

    @Override
    public void onFailed(Exception cause) {
      outcome.completeExceptionally(cause);
    }
  }
}
