package io.meshpay.site.setup.check;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.command.Finding;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Lets the test account pay its one genesis unit to itself. That takes a quorum's votes, fsyncs and
 * executions like any payment, but changes no balance and involves neither the gateway nor a stall.
 *
 * <p>The order is the protocol's placeholder, whose bytes depend only on its sequence number. An
 * interrupted check, or two at once, therefore cannot equivocate, and nothing needs to be stored.
 */
final class TestPayment {
  static final String CHECK = "payment";
  private static final String ADVICE = "; correct the problems above, and check again";

  private TestPayment() {}

  static Finding run(
      SigningKey key, Committee committee, ClientOptions options, FlowSettings settings)
      throws IOException {
    try (CommitteeClient client = CommitteeClient.open(committee, options)) {
      ClientCalls calls =
          new ClientCalls(
              client,
              settings,
              () -> TimeUnit.NANOSECONDS.toMicros(System.nanoTime()),
              ClientCalls.ProgressDisplay.NONE);
      if (!(calls.query(key.publicKey()) instanceof QueryOutcome.Answered account)) {
        return Finding.error(CHECK, "no quorum reported the test account" + ADVICE);
      }
      if (account.balances().isEmpty()) {
        return Finding.error(
            CHECK,
            "the test account is empty, so its key is wrong or was misused; install this machine's bundle again");
      }
      TransferOrder order =
          TransferOrder.sign(
              key,
              committee.signingContext(),
              new UUID(0, 0),
              key.publicKey(),
              account.balances().getFirst().token(),
              1,
              account.nextSequenceNumber(),
              0);
      return describe(calls.submit(order, Evidence.NONE), order);
    }
  }

  private static Finding describe(PaymentOutcome outcome, TransferOrder order) {
    String name = "test payment " + (order.sequenceNumber() + 1);
    return switch (outcome) {
      case PaymentOutcome.Confirmed _ ->
          Finding.ok(CHECK, name + " is final; it changed no balance and no total");
      case PaymentOutcome.Certified _ ->
          Finding.error(CHECK, "no quorum executed " + name + ADVICE);
      case PaymentOutcome.NoQuorum _ ->
          Finding.error(CHECK, "no quorum voted for " + name + ADVICE);
      case PaymentOutcome.Refused refused ->
          Finding.error(
              CHECK, "the authorities refused " + name + " with " + refused.code() + ADVICE);
    };
  }
}
