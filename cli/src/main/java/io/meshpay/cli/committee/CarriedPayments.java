package io.meshpay.cli.committee;

import io.meshpay.authority.change.InvalidChangeException;
import io.meshpay.authority.change.plan.ChangePlan;
import io.meshpay.authority.change.plan.ChangePlanJson;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Launcher;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.NetworkOptions;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.KeyDocument;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.ArrayNode;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.NoTransportException;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.error.ErrorCode;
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
  static int finish(Committee committee, List<Order> orders, ClientOptions options) throws NoTransportException, InterruptedException {
    List<TransferOrder> transfers = orders.stream().filter(TransferOrder.class::isInstance).map(TransferOrder.class::cast).toList();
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
              || (outcome instanceof PaymentOutcome.Refused refused && refused.code() == ErrorCode.SEQUENCE_ALREADY_USED));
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
