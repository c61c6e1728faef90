package io.meshpay.cli.demo;

import io.meshpay.cli.demo.ExampleSite.ExampleStall;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.accounts.sales.index.SaleItem.Kind;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Gives the demo's console something to show. The payments are real, but are made before the
 * gateway starts and carry earlier timestamps, so it dates them as it does after an outage. They
 * all have one payer, because authorities doubt their own clock if most payers disagree with it.
 */
final class ExampleSales {
  static final Duration PERIOD = Duration.ofHours(8);

  static final int SALES = 100;
  private static final int SALES_PER_UNITEMISED = 20;
  private static final long TIP_UNITS = 50;
  private static final long TOP_UP_UNITS = 120_000;
  private static final FlowSettings PATIENT =
      FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.MINUTES.toMicros(1));

  private record Sale(UUID id, ExampleStall stall, List<SaleItem> items) {}

  private final LocalCommittee site;
  private final List<Sale> sales;
  private final long startMillis = Instant.now().minus(PERIOD).toEpochMilli();
  private final SigningKey visitor = SigningKey.generate();

  ExampleSales(LocalCommittee site) {
    this.site = site;
    Random random = new Random(1);
    sales = Stream.generate(() -> sale(random)).limit(SALES).toList();
  }

  private static Sale sale(Random random) {
    ExampleStall stall = ExampleSite.STALLS.get(random.nextInt(ExampleSite.STALLS.size()));
    Product product = stall.products().get(random.nextInt(stall.products().size()));
    int quantity = 1 + random.nextInt(2);
    List<SaleItem> items = new ArrayList<>();
    items.add(SaleItem.of(Kind.PRODUCT, product.name(), product.priceUnits(), quantity));
    if (product.depositUnits() > 0) {
      items.add(SaleItem.of(Kind.DEPOSIT, "", product.depositUnits(), quantity));
      if (random.nextBoolean()) {
        items.add(SaleItem.of(Kind.RETURNED_DEPOSIT, "", product.depositUnits(), 1));
      }
    }
    if (random.nextInt(4) == 0) {
      items.add(SaleItem.amount(Kind.TIP, TIP_UNITS));
    }
    return new Sale(UUID.randomUUID(), stall, items);
  }

  /**
   * Books the visitor's top-up, which the gateway pays together with its next credit, and the
   * baskets that the tills would report.
   */
  void book() throws IOException {
    try (PrimaryLedger ledger =
        LedgerDatabase.openFile(site.files().gatewayLedger(1), () -> startMillis)) {
      var _ = ledger.book(List.of(topUp()), Channel.BANK);
      BasketIndex baskets = new BasketIndex(ledger.transactions());
      for (int i = 0; i < SALES; i++) {
        Sale sale = sales.get(i);
        if (i % SALES_PER_UNITEMISED != 0) {
          baskets.report(sale.stall().id(), "example", sale.id(), sale.items());
        }
      }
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
  void pay(CustodialKeys keys) throws IOException, OperatorException, InterruptedException {
    ClientOptions options =
        ClientOptions.ofThisMachine().withMeshKeys(MeshKeyFile.read(site.files().meshKey()));
    try (CommitteeClient client = CommitteeClient.open(site.committee(), options)) {
      for (int i = 0; i < SALES; i++) {
        Sale sale = sales.get(i);
        long atMillis = startMillis + (long) (PERIOD.toMillis() * Math.sqrt((i + 1.0) / SALES));
        pay(
            client,
            TransferOrder.sign(
                visitor,
                site.committee().signingContext(),
                sale.id(),
                keys.stallAccount(sale.stall().id()),
                site.committee().tokens().getFirst().id(),
                SaleItem.totalUnits(sale.items()),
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
