package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.MeshPayCommand;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.error.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import picocli.CommandLine;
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
  private static NamespaceCommittee committee;

  @BeforeAll
  static void start() throws Exception {
    machines = new NamespaceNetwork(AUTHORITIES);
    committee =
        new NamespaceCommittee(
            folder.resolve("committee"),
            machines,
            AUTHORITIES,
            WALLETS,
            OPENING,
            NamespaceCommittee::announced);
    committee.awaitContact("CONNECTED");
  }

  @AfterAll
  static void stop() throws Exception {
    if (committee != null) {
      committee.close();
    }
    if (machines != null) {
      machines.close();
    }
  }

  private static String call(List<String> arguments) {
    StringWriter out = new StringWriter();
    String[] words = arguments.toArray(String[]::new);
    CommandLine meshpay = MeshPayCommand.commandLine(words);
    meshpay.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(out, true));
    assertEquals(ExitCode.DONE, meshpay.execute(words), out::toString);
    return out.toString().strip();
  }

  private static String file(int wallet) {
    return committee.files.wallet(wallet, WALLETS).toString();
  }

  private static String address(int wallet) {
    return call(List.of("wallet", "address", "--wallet", file(wallet)));
  }

  private static String wallet(int wallet, String command, String... more) {
    List<String> arguments = new ArrayList<>(List.of("wallet", command, "--wallet", file(wallet)));
    arguments.addAll(committeeOn(NamespaceNetwork.device(0)));
    arguments.addAll(List.of(more));
    return call(arguments);
  }

  private static List<String> committeeOn(String device) {
    return List.of("--committee", committee.files.committee().toString(), "--interface", device);
  }

  @Test
  void committeeWorksWithoutConfiguredAddresses() {
    wallet(1, "pay", "--to", address(2), "--amount", "12.50");
    String balance = wallet(2, "balance");
    assertTrue(balance.contains("112.50"), balance);
  }

  @Test
  void wiredNetworkIsOverlayWithMeasuredCosts() {
    List<String> arguments =
        new ArrayList<>(List.of("mesh", "authorities", "--seconds=6", "--json"));
    arguments.addAll(committeeOn(NamespaceNetwork.device(0)));
    JsonNode found = JsonMapper.shared().readTree(call(arguments));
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
    List<String> helps = new ArrayList<>(List.of("carry", "--port=" + ports.get(0)));
    helps.add("--neighbour=127.0.0.1:%d,127.0.0.1:%d".formatted(ports.get(1), ports.get(2)));
    helps.addAll(committeeOn(NamespaceNetwork.device(0)));
    Executor ownThread = task -> Thread.ofPlatform().daemon().start(task);
    Thread help = Thread.ofPlatform().daemon().start(() -> call(helps));
    CompletableFuture<String> sale =
        CompletableFuture.supplyAsync(
            () -> carry(ports.get(2), helper, 4, "--for=60", "--until-paid"), ownThread);
    String to = address(4);
    String paid = carry(ports.get(1), helper, 3, "--for=40", "--to=" + to, "--amount=1.50");
    assertTrue(paid.contains("Paid 1.50 USD to " + to), paid);
    String received = sale.get(60, TimeUnit.SECONDS);
    assertTrue(received.contains("Received 1.50 USD from " + address(3)), received);
    String balance = wallet(4, "balance");
    assertTrue(balance.contains("101.50"), balance);
    help.interrupt();
    help.join();
  }

  private static String carry(int port, String helper, int wallet, String... more) {
    List<String> arguments = new ArrayList<>(List.of("carry", "--wallet", file(wallet)));
    arguments.addAll(
        List.of(
            "--committee",
            committee.files.committee().toString(),
            "--port=" + port,
            "--neighbour=" + helper));
    arguments.addAll(List.of(more));
    return call(arguments);
  }
}
