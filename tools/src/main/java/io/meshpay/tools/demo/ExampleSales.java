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
import java.util.stream.Stream;

/**
 * Gives the demo's console something to show. The payments are real, but are made before the
 * gateway starts and carry earlier timestamps, so it dates them as it does after an outage.
 */
final class ExampleSales {
  static final Duration PERIOD = Duration.ofHours(8);

  private static final int VISITORS = 10;
  private static final int SALES_PER_VISITOR = 10;
  private static final long TOP_UP_UNITS = 12_000;
  private static final FlowSettings PATIENT =
      FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.MINUTES.toMicros(1));

  private final LocalCommittee site;
  private final long startMillis = Instant.now().minus(PERIOD).toEpochMilli();
  private final List<SigningKey> visitors =
      Stream.generate(SigningKey::generate).limit(VISITORS).toList();

  ExampleSales(LocalCommittee site) {
    this.site = site;
  }

  /** Books the visitors' top-ups. The gateway pays them together with its next credit. */
  void bookTopUps() throws IOException {
    try (PrimaryLedger ledger =
        LedgerDatabase.openFile(site.files().gatewayLedger(1), () -> startMillis)) {
      var _ = ledger.book(visitors.stream().map(ExampleSales::topUp).toList());
    } catch (LedgerException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Credit topUp(SigningKey visitor) {
    String address = Address.format(visitor.publicKey());
    return new Credit(
        "bank: example " + address, address, LocalCommittee.TOKEN.symbol(), TOP_UP_UNITS, "");
  }

  /** Lets the visitors buy, more often as the day goes on. */
  void pay() throws IOException, OperatorException, InterruptedException {
    GatewayConfig gateway = GatewayConfig.read(site.files().gatewayConfig(1));
    HeldKeys keys = HeldKeys.read(Objects.requireNonNull(gateway.site()).secretFile());
    ClientOptions options =
        ClientOptions.ofThisMachine().withMeshKeys(MeshKeyFile.read(site.files().meshKey()));
    Random random = new Random(1);
    int sales = VISITORS * SALES_PER_VISITOR;
    try (CommitteeClient client = CommitteeClient.open(site.committee(), options)) {
      for (int i = 0; i < sales; i++) {
        ExampleStall stall = DemoSite.STALLS.get(random.nextInt(DemoSite.STALLS.size()));
        long atMillis = startMillis + (long) (PERIOD.toMillis() * Math.sqrt((i + 1.0) / sales));
        pay(
            client,
            TransferOrder.sign(
                visitors.get(i % VISITORS),
                site.committee().signingContext(),
                UUID.randomUUID(),
                keys.stallAccount(stall.id()),
                site.committee().tokens().getFirst().id(),
                stall.priceUnits() * (1 + random.nextInt(2)),
                i / VISITORS,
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
