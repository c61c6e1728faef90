package io.meshpay.system.gateway;

import static io.meshpay.system.gateway.CustodySession.LOGIN;
import static io.meshpay.system.gateway.CustodySession.PIN;
import static io.meshpay.system.gateway.CustodySession.REFUND_LIMIT_UNITS;
import static io.meshpay.system.gateway.CustodySession.STALL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.StatementCachingDriver;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.refund.AutomaticRefunds;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import io.meshpay.site.accounts.sales.index.RefundQueue;
import io.meshpay.site.accounts.sales.index.SaleId;
import io.meshpay.site.accounts.till.CupDeposits;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the refunds of cancelled and doubly paid sales against real authorities. */
@Execution(ExecutionMode.SAME_THREAD)
final class AutomaticRefundsIT {
  private static final String TILL = CustodialKeys.loginHash(LOGIN).substring(0, 16);

  @TempDir private static Path shared;
  @AutoClose private static TestSite committee;
  @AutoClose private static MeshPay visitor;
  private static ClientCalls calls;
  private static long payments;

  @TempDir private Path folder;
  private final CustodialKeys keys = CustodialKeys.parse(CustodialKeys.generateSecret());
  private final PublicKey stall = keys.stallAccount(STALL);
  private int sales;

  /** One run of a gateway, whose rounds the test drives. */
  private final class Gateway implements AutoCloseable {
    final CustodySession site;
    final AutomaticRefunds refunds;
    private final SiteOperations operations = new SiteOperations();

    Gateway(String directory) throws Exception {
      SigningKey key = TestSite.key(committee.files().gatewayWallet(1));
      site =
          new CustodySession(
              folder.resolve(directory), keys, calls, key, System::currentTimeMillis);
      Custody custody = site.custody;
      refunds =
          new AutomaticRefunds(
              new CupDeposits(
                  custody,
                  new SalesSubsystem(
                      custody.forSales(), custody.ledger(), calls, Runnable::run, Waiting.ASLEEP),
                  () -> {}));
      refunds.register(operations);
    }

    /** Returns the code of the refusal; empty if the sale is cancelled. */
    String cancel(UUID sale, long units) throws Exception {
      // An authority can execute a payment before it lists it, and a till then asks again.
      return Poll.until(() -> cancelOnce(sale, units), code -> !code.startsWith("cannot tell yet"));
    }

    private String cancelOnce(UUID sale, long units) throws Exception {
      Map<String, String> body = Map.of("orderId", sale.toString(), "units", Long.toString(units));
      try {
        var _ =
            Objects.requireNonNull(operations.at("/till/cancel-sale"))
                .call(LOGIN, JsonMapper.shared().valueToTree(body).toString());
        return "";
      } catch (SiteRefusal refusal) {
        return refusal.code();
      } catch (IOException unknown) {
        return String.valueOf(unknown.getMessage());
      }
    }

    /** Returns the balance that settling would pay out. */
    long settleable() throws Exception {
      return site.custody
          .accounts()
          .withStall(
              STALL,
              account -> {
                refunds.beforeSettling(STALL, account);
                return account.balanceUnits();
              });
    }

    long refundRemainingUnits() throws Exception {
      return site.call("/till/login", LOGIN, Map.of()).path("refundRemainingUnits").asLong();
    }

    @Override
    public void close() {
      site.close();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    committee = TestSite.committee(shared).wallets(1).gateways(1).start(TestSite::authorities);
    calls = CustodySession.calls(committee.client(), FlowSettings.DEFAULT.deadlineMicros());
    visitor = committee.open(1);
  }

  @Test
  void everyPaymentForACancelledSaleIsRefundedOutsideTheLimit() throws Exception {
    UUID sale = sale(1_500);
    try (Gateway gateway = new Gateway("site")) {
      assertEquals("", gateway.cancel(sale, 1_500));
      pay(sale, 1_500);
      Order other = pay(sale, 300);
      gateway.site.refund(refund(other, 100));
      pay(sale(450), 450);

      assertEquals(450, gateway.settleable());
      assertEquals("", gateway.cancel(sale, 1_500));
      assertEquals(450, gateway.settleable());
      assertEquals(REFUND_LIMIT_UNITS - 100, gateway.refundRemainingUnits());
      assertEquals(List.of("gateway", "gateway"), gateway.site.callersOf("auto-refund"));
    }
  }

  @Test
  void aTillCannotCancelAPaidSaleOrAnotherTillsSale() throws Exception {
    UUID paid = sale(100);
    UUID foreign = SaleId.of("0".repeat(16), 200, 1, 0);
    UUID sticker = UUID.randomUUID();
    try (Gateway gateway = new Gateway("site")) {
      // The index does not have this payment yet.
      pay(paid, 100);
      assertEquals("SALE_PAID", gateway.cancel(paid, 100));
      assertEquals("NOT_OWN_SALE", gateway.cancel(foreign, 200));
      assertEquals("NOT_OWN_SALE", gateway.cancel(sticker, 400));
      pay(foreign, 200);
      pay(sticker, 400);

      assertEquals(700, gateway.settleable());
      assertEquals(List.of(), gateway.site.callersOf("auto-refund"));
    }
  }

  @Test
  void aCancellationStaysAcceptedWhenItsTillGetsANewLogin() throws Exception {
    String formerTill = "0".repeat(16);
    UUID sale = SaleId.of(formerTill, 200, 1, 0);
    try (Gateway gateway = new Gateway("site")) {
      assertTrue(
          new RefundQueue(gateway.site.custody.ledger().transactions())
              .cancel(STALL, formerTill, sale));
      pay(sale, 200);

      assertEquals("", gateway.cancel(sale, 200));
      assertEquals(0, gateway.settleable());
    }
  }

  @Test
  void onlyASecondPaymentOfASalesOwnAmountIsRefunded() throws Exception {
    UUID sale = sale(400);
    UUID reusable = UUID.randomUUID();
    // A payer cannot make the real payment count as the second one.
    pay(sale, 1);
    pay(sale, 1);
    pay(sale, 400);
    pay(sale, 400);
    pay(reusable, 50);
    pay(reusable, 50);
    try (Gateway gateway = new Gateway("site")) {
      assertEquals(502, gateway.settleable());
    }
    try (Gateway restored = new Gateway("empty")) {
      assertEquals(502, restored.settleable());
    }
  }

  @Test
  void theSecondPaymentStaysIfTheTillHasRefundedTheFirst() throws Exception {
    UUID sale = sale(400);
    Order first = pay(sale, 400);
    pay(sale, 400);
    try (Gateway gateway = new Gateway("site")) {
      gateway.site.refund(refund(first, 400));
      assertEquals(400, gateway.settleable());
    }
  }

  @Test
  void aRefundIsPaidAndLoggedOnceAfterACrashAtEachCommit() throws Exception {
    pay(sale(100), 100);
    int round = 0;
    try (CrashingDriver driver = CrashingDriver.install(StatementCachingDriver.urlOf(folder))) {
      for (boolean hasCrashed = true; hasCrashed; ) {
        UUID sale = sale(10);
        try (Gateway gateway = new Gateway("site")) {
          assertEquals("", gateway.cancel(sale, 10));
          pay(sale, 10);
          var _ = driver.crashAt(round++);
          try {
            var _ = gateway.settleable();
          } catch (LedgerException | IOException e) {
            assertTrue(String.valueOf(e.getMessage()).contains("simulated crash"), e.getMessage());
          }
        }
        hasCrashed = driver.recover();
        try (Gateway gateway = new Gateway("site")) {
          assertEquals(100, gateway.settleable(), "point " + round);
          assertEquals(round, gateway.site.callersOf("auto-refund").size());
          assertEquals(REFUND_LIMIT_UNITS, gateway.refundRemainingUnits());
        }
      }
    }
    assertTrue(round > 6, "a refund has only " + round + " crash points");
  }

  private UUID sale(long units) {
    return SaleId.of(TILL, units, ++sales, 0);
  }

  private Order pay(UUID orderId, long units) throws Exception {
    String receipt =
        visitor.pay(payments++, Address.format(stall), ModelBank.decimal(units), orderId).receipt();
    return Receipt.parse(receipt.getBytes(StandardCharsets.US_ASCII)).certificate().order();
  }

  private static Map<String, ?> refund(Order payment, long units) {
    return Map.of(
        "payer",
        Address.format(payment.payer()),
        "sequenceNumber",
        Long.toString(payment.sequenceNumber()),
        "units",
        Long.toString(units),
        "number",
        1,
        "pin",
        PIN);
  }
}
