package io.meshpay.tools.demo;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.held.HeldKeys;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.tools.demo.DemoSite.ExampleStall;
import io.meshpay.tools.harness.LocalCommittee;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Gives the demo's console something to show. The payments are real, but are made before the
 * gateway starts and carry earlier timestamps, so it dates them as it does after an outage. They
 * all have one payer, because authorities doubt their own clock if most payers disagree with it.
 */
final class ExampleSales {
  static final Duration PERIOD = Duration.ofHours(8);

  private static final int SALES = 100;
  private static final long TOP_UP_UNITS = 120_000;
  private static final FlowSettings PATIENT =
      FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.MINUTES.toMicros(1));

  private final LocalCommittee site;
  private final long startMillis = Instant.now().minus(PERIOD).toEpochMilli();
  private final SigningKey visitor = SigningKey.generate();

  ExampleSales(LocalCommittee site) {
    this.site = site;
  }

  /** Books the visitor's top-up. The gateway pays it together with its next credit. */
  void bookTopUp() throws IOException {
    try (PrimaryLedger ledger =
        LedgerDatabase.openFile(site.files().gatewayLedger(1), () -> startMillis)) {
      var _ = ledger.book(List.of(topUp()));
    } catch (LedgerException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Credit topUp() {
    String address = Address.format(visitor.publicKey());
    return new Credit(
        "bank: example " + address, address, LocalCommittee.TOKEN.symbol(), TOP_UP_UNITS, "");
  }

  /** Lets the visitor buy, more often as the day goes on. */
  void pay() throws IOException, OperatorException, InterruptedException {
    GatewayConfig gateway = GatewayConfig.read(site.files().gatewayConfig(1));
    HeldKeys keys = HeldKeys.read(Objects.requireNonNull(gateway.site()).secretFile());
    ClientOptions options =
        ClientOptions.ofThisMachine().withMeshKeys(MeshKeyFile.read(site.files().meshKey()));
    Random random = new Random(1);
    try (CommitteeClient client = CommitteeClient.open(site.committee(), options)) {
      for (int i = 0; i < SALES; i++) {
        ExampleStall stall = DemoSite.STALLS.get(random.nextInt(DemoSite.STALLS.size()));
        long atMillis = startMillis + (long) (PERIOD.toMillis() * Math.sqrt((i + 1.0) / SALES));
        pay(
            client,
            TransferOrder.sign(
                visitor,
                site.committee().signingContext(),
                UUID.randomUUID(),
                keys.stallAccount(stall.id()),
                site.committee().tokens().getFirst().id(),
                stall.priceUnits() * (1 + random.nextInt(2)),
                i,
                TimeUnit.MILLISECONDS.toMicros(atMillis)));
      }
    }
  }

  private static void pay(CommitteeClient client, TransferOrder order)
      throws IOException, InterruptedException {
    CompletableFuture<PaymentOutcome> ended = new CompletableFuture<>();
    client.pay(
        order,
        Evidence.NONE,
        PATIENT,
        new PaymentListener() {
          @Override
          public void onOutcome(PaymentOutcome outcome) {
            ended.complete(outcome);
          }

          @Override
          public void onFailed(Exception cause) {
            ended.completeExceptionally(cause);
          }
        });
    try {
      if (!(ended.get() instanceof PaymentOutcome.Confirmed)) {
        throw new IOException("an example sale was not paid: " + ended.get());
      }
    } catch (ExecutionException e) {
      throw new IOException("an example sale was not paid: " + e.getCause(), e);
    }
  }
}
