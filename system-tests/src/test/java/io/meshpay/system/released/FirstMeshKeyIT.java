package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives a wired committee of 1.3.0 its first mesh key, by the steps of the changelog. */
final class FirstMeshKeyIT {
  /** Reserved for documentation by RFC 5737, so no machine can bind it. */
  private static final String BEYOND_LOOPBACK = "192.0.2.1";

  private static final String PUBLIC = "[mesh]\npublicLedger = true";

  @TempDir private Path folder;
  @AutoClose private TestSite site;

  @BeforeEach
  void unpack() throws Exception {
    site = TestSite.released(folder, "1.3.0/committee.zip");
  }

  @Test
  void serversRefuseToListenBeyondLoopbackUnlessTheLedgerIsPublic() throws Exception {
    Server authority = site.authority(1).set("host", "'" + BEYOND_LOOPBACK + "'");
    assertRefused("mesh.key does not exist", authority);
    String gateway =
        site.gateway()
            .expect(ExitCode.USAGE, "gateway run", "--withdrawals", BEYOND_LOOPBACK + ":7440")
            .err();
    assertTrue(gateway.contains("mesh.key does not exist"), gateway);

    Commands.expect(0, "mesh key add", site.files().meshKey());
    assertRefused("still admits clients without a key", authority);
    replace(authority, "[mesh]", PUBLIC);
    assertRefused("TCP " + BEYOND_LOOPBACK, authority);
  }

  private static void assertRefused(String reason, Server authority) {
    String message = String.valueOf(assertThrows(OperatorException.class, authority::launch));
    assertTrue(message.contains(reason), message);
  }

  @Test
  void noPaymentFails() throws Exception {
    for (Server each : members()) {
      replace(each, "[mesh]", PUBLIC);
    }
    site.start(members());
    Path withoutKey = Files.copy(site.files().committee(), folder.resolve("committee.json"));

    payDuring(withoutKey, "add", "use");
    for (Server each : members()) {
      replace(each, PUBLIC, "[mesh]");
    }
    // The wallet gets the key after "use", and keeps that file.
    payDuring(site.files().committee(), "drop");

    site.awaitEqualDigests();
    String refusal =
        Commands.expect(
                ExitCode.NO_QUORUM,
                "wallet balance --timeout=3",
                "--wallet",
                site.wallet(1),
                "--committee",
                withoutKey)
            .err();
    assertTrue(refusal.contains("mesh key"), refusal);
  }

  private List<Server> members() {
    return site.servers().stream().filter(each -> !each.equals(site.web())).toList();
  }

  private void payDuring(Path committee, String... steps) throws Exception {
    String payee = site.address(2);
    AtomicBoolean isDone = new AtomicBoolean();
    AtomicInteger payments = new AtomicInteger();
    try (MeshPay payer = MeshPay.open(site.wallet(1), committee)) {
      BigDecimal before = payer.balance("EUR");
      FutureTask<Boolean> load =
          new FutureTask<>(() -> {
            while (!isDone.get()) {
              var _ = payer.pay(payee, "0.01 EUR");
              payments.incrementAndGet();
            }
            return true;
          });
      Thread.ofPlatform().start(load);
      try {
        for (String step : steps) {
          Commands.expect(0, "mesh key " + step, site.files().meshKey());
          for (Server each : members()) {
            restart(each);
            int paid = payments.get();
            Poll.until(() -> payments.get() > paid || load.isDone());
          }
        }
      } finally {
        isDone.set(true);
      }
      assertTrue(load.get());
      assertEquals(BigDecimal.valueOf(payments.get(), 2), before.subtract(payer.balance("EUR")));
    }
  }

  /** Members that are one step apart must stay in contact. */
  private void restart(Server server) throws Exception {
    server.stop();
    server.start();
    site.authorities().forEach(each -> each.awaitStatus("contact", "CONNECTED"));
  }

  private static void replace(Server server, String from, String to) throws IOException {
    Files.writeString(server.config(), Files.readString(server.config()).replace(from, to));
  }
}
