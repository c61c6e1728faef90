package io.meshpay.committee.command;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.NoTransportException;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Completes the transfers that an opening carries, as any client could. A payee who accepted one's
 * certificate offline is then paid without doing anything. Carried withdrawals are left to their
 * payers, because completing one only locks the money.
 */
final class CarriedPayments {
  private static final int IN_FLIGHT_MAX = 256;

  private CarriedPayments() {}

  /** Returns the number of transfers that could not be completed. */
  static int finish(Committee committee, List<Order> orders, ClientOptions options)
      throws NoTransportException, InterruptedException {
    List<TransferOrder> transfers =
        orders.stream()
            .filter(TransferOrder.class::isInstance)
            .map(TransferOrder.class::cast)
            .toList();
    if (transfers.isEmpty()) {
      return 0;
    }
    Attempts attempts = new Attempts();
    try (CommitteeClient client = CommitteeClient.open(committee, options)) {
      for (TransferOrder order : transfers) {
        attempts.slots.acquire();
        client.pay(order, Evidence.NONE, FlowSettings.DEFAULT, attempts);
      }
      attempts.slots.acquire(IN_FLIGHT_MAX);
    }
    return attempts.failures.get();
  }

  /** Limits the payments in flight, and counts those that fail. */
  private static final class Attempts implements PaymentListener {
    final Semaphore slots = new Semaphore(IN_FLIGHT_MAX);
    final AtomicInteger failures = new AtomicInteger();

    @Override
    public void onOutcome(PaymentOutcome outcome) {
      end(
          outcome instanceof PaymentOutcome.Confirmed
              || (outcome instanceof PaymentOutcome.Refused refused
                  && refused.code() == ErrorCode.SEQUENCE_ALREADY_USED));
    }

    @Override
    public void onFailed(Exception cause) {
      end(false);
    }

    private void end(boolean isPaid) {
      if (!isPaid) {
        failures.incrementAndGet();
      }
      slots.release();
    }
  }
}
