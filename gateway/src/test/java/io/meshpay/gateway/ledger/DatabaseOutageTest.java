package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.CreditWorker;
import io.meshpay.gateway.credit.FakeIssuerAccount;
import io.meshpay.gateway.status.GatewayHealthMonitor;
import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.gateway.status.GatewayState;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a gateway whose database becomes unreachable and then recovers. */
@Timeout(180)
@Tag("system")
final class DatabaseOutageTest {
  private static final int CREDITS = 300;

  private final TestCommittee committee = TestCommittee.of(1);
  private final FakeIssuerAccount issuance =
      new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);

  /** The gateway's state changes since its start. */
  private final BlockingQueue<GatewayState> states = new LinkedBlockingQueue<>();

  private static List<Credit> credits() {
    return IntStream.range(0, CREDITS)
        .mapToObj(i -> new Credit("id " + i, "mp1guest" + i, "USD", 100, ""))
        .toList();
  }

  private void await(GatewayState state) throws InterruptedException {
    while (states.take() != state) {
      // Skips intermediate states.
    }
  }

  @Test
  void noCreditIsLostOrPaidTwice() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      URI direct = URI.create(server.newDatabase().substring("jdbc:".length()));
      try (BreakableTcpProxy cable = new BreakableTcpProxy(direct.getPort());
          PrimaryLedger ledger =
              server.open(
                  "jdbc:postgresql://127.0.0.1:" + cable.port() + direct.getPath(),
                  System::currentTimeMillis)) {
        paidOutAcrossAnOutage(cable, ledger);
      }
    }
  }

  private void paidOutAcrossAnOutage(BreakableTcpProxy cable, PrimaryLedger ledger)
      throws Exception {
    GatewayMetrics metrics = new GatewayMetrics(new SimpleMeterRegistry(), committee.committee());
    CreditIssuer issuer = new CreditIssuer(ledger, issuance, committee::committee);
    List<CreditBooking> _ = ledger.book(credits());
    try (CreditWorker worker = CreditWorker.start(issuer, () -> {}, metrics);
        GatewayHealthMonitor watch =
            GatewayHealthMonitor.start(ledger, () -> "", state -> changed(state, worker))) {
      Await.until(() -> issuance.payments.size() >= CREDITS / 10);
      cable.cut();
      await(GatewayState.BOOKS_AWAY);
      int paidBefore = issuance.payments.size();
      assertTrue(paidBefore < CREDITS, "it was cut too late");
      String heard = refusal(ledger);
      assertEquals(heard, refusal(ledger), "all hear what one has found out");
      assertTrue(heard.contains("no connection to the database"), heard);
      assertEquals(paidBefore, issuance.payments.size());
      assertTrue(watch.view().reason().contains("no connection"), watch.view().reason());

      cable.restore();
      await(GatewayState.SERVING);
      List<CreditBooking> again = ledger.book(credits());
      assertTrue(again.stream().noneMatch(CreditBooking::isNew));
      Await.until(() -> ledger.backlog().owed().count() == 0);
      assertEquals(
          credits().stream().map(each -> each.account() + " 1.00 USD").toList(), issuance.payments);
    }
  }

  private void changed(GatewayState state, CreditWorker worker) {
    if (state == GatewayState.SERVING) {
      worker.booked();
    }
    states.add(state);
  }

  private static String refusal(PrimaryLedger ledger) {
    WithdrawalRecord withdrawal =
        new WithdrawalRecord(
            "mp1anna", 0, "USD", 1, "bank", false, "mp1desk", "certificate", "receipt");
    return String.valueOf(
        assertThrows(LedgerException.class, () -> ledger.withdrawals().recordOutcome(withdrawal))
            .getMessage());
  }
}
