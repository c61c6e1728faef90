package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.mesh.FreePorts;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.NamespaceNetwork;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests discovery between machines that do not know each other's addresses, as on a mesh:
 * authorities and payers find each other through announcements.
 */
@ResourceLock(NamespaceNetwork.LOCK)
final class DiscoveryIT {
  private static final int AUTHORITIES = 4;
  private static final int WALLETS = 4;
  private static final long OPENING = 10_000;

  @TempDir private static Path folder;
  private static NamespaceNetwork machines;
  private static TestSite site;

  @BeforeAll
  static void start() throws Exception {
    machines = new NamespaceNetwork(AUTHORITIES);
    site =
        TestSite.committee(folder)
            .wallets(WALLETS)
            .openingCents(OPENING)
            .on(machines)
            .withDiscovery()
            .start();
    site.authorities().forEach(each -> each.awaitStatus("contact", "CONNECTED"));
  }

  @AfterAll
  static void stop() throws Exception {
    if (site != null) {
      site.close();
    }
    if (machines != null) {
      machines.close();
    }
  }

  /** Runs a command that finds the authorities on the network. */
  private static String onNetwork(String command, Object... options) {
    return Commands.expect(
            0,
            command,
            "--committee",
            site.files().committee(),
            "--interface",
            NamespaceNetwork.device(0),
            options)
        .out();
  }

  @Test
  void committeeWorksWithoutConfiguredAddresses() {
    onNetwork(
        "wallet pay", "--wallet", site.wallet(1), "--to", site.address(2), "--amount", "12.50");
    String balance = onNetwork("wallet balance", "--wallet", site.wallet(2));
    assertTrue(balance.contains("112.50"), balance);
  }

  @Test
  void wiredNetworkIsOverlayWithMeasuredCosts() {
    JsonNode found =
        JsonMapper.shared().readTree(onNetwork("mesh authorities", "--seconds=6", "--json"));
    assertEquals("overlay", found.path("network").asString());
    List<Long> costs = found.findValues("roundTripMicros").stream().map(JsonNode::asLong).toList();
    assertEquals(AUTHORITIES, costs.size(), found::toString);
    assertEquals(costs.stream().sorted().toList(), costs);
  }

  /** The payer and payee reach only a DTN node, which reaches the authorities. */
  @Test
  void paysByStoreAndForwardWithoutRouteToAuthorities() throws Exception {
    List<Integer> ports = FreePorts.onLoopback(3);
    String helper = "127.0.0.1:" + ports.get(0);
    String neighbours =
        "--neighbour=127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(1), ports.get(2));
    Executor ownThread = task -> Thread.ofPlatform().daemon().start(task);
    Thread help =
        Thread.ofPlatform()
            .daemon()
            .start(() -> onNetwork("carry", "--port=" + ports.get(0), neighbours));
    CompletableFuture<String> sale =
        CompletableFuture.supplyAsync(
            () -> carry(ports.get(2), helper, 4, "--for=60", "--until-paid"), ownThread);
    String to = site.address(4);
    String paid = carry(ports.get(1), helper, 3, "--for=40", "--to=" + to, "--amount=1.50");
    assertTrue(paid.contains("Paid 1.50 USD to " + to), paid);
    String received = sale.get(60, TimeUnit.SECONDS);
    assertTrue(received.contains("Received 1.50 USD from " + site.address(3)), received);
    String balance = onNetwork("wallet balance", "--wallet", site.wallet(4));
    assertTrue(balance.contains("101.50"), balance);
    help.interrupt();
    help.join();
  }

  private static String carry(int port, String helper, int wallet, String... more) {
    CommandRun run =
        Commands.expect(
            0,
            "carry",
            "--wallet",
            site.wallet(wallet),
            "--committee",
            site.files().committee(),
            "--port=" + port,
            "--neighbour=" + helper,
            more);
    return run.out() + run.err();
  }
}
