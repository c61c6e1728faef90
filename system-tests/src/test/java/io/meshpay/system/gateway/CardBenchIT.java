package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.system.harness.WitnessProcesses;
import io.meshpay.testing.Await;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Measures card payments through the HTTP API of a gateway process with a ledger file, against four
 * authority processes. It prints the rate and the latency of a much-used card, and asserts only
 * that each sale is paid once. With {@code -Dmeshpay.log=true}, four witness processes replicate
 * the ledger.
 */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class CardBenchIT {
  private static final int CARDS = Integer.getInteger("meshpay.cards", 2_000);
  private static final int PAYMENTS = Integer.getInteger("meshpay.payments", 10_000);

  /** Six JVMs compile their hot code on the cores that are being measured. */
  private static final int WARM_UP_PAYMENTS = 2 * PAYMENTS;

  private static final int TILLS = 30;
  private static final int HISTORY_PAYMENTS = 1_000;
  private static final int COMPARED_PAYMENTS = 200;

  private static final boolean HAS_LOG = Boolean.getBoolean("meshpay.log");
  private static final String EVENT =
      """
      version = 1
      [event]
      name = "Festival"
      currency = "USD"
      country = "US"
      timeZone = "UTC"
      balanceCap = 150
      [organiser]
      name = "Association"
      logins = ["organiser-1"]
      [[cashier]]
      name = "cashier-1"
      limit = 500
      [[stall]]
      name = "coffee"
      feePercent = 5
      iban = "cash"
      """;

  @TempDir private Path folder;
  private String login = "";

  @Test
  void measuresCardPayments() throws Exception {
    List<String> machines = List.of("north", "east", "south", "west");
    try (TestSite site = TestSite.event(folder, EVENT, machines.toArray(String[]::new));
        WitnessProcesses witnesses = new WitnessProcesses(folder, HAS_LOG ? machines : List.of())) {
      site.authorities().forEach(Server::asProcess);
      site.gateway().asProcess("-XX:+UseSerialGC"); // As the launcher starts it.
      site.start(Stream.concat(site.authorities().stream(), Stream.of(site.gateway())).toList());
      Poll.until(() ->
          site.gateway().metric("meshpay_gateway_ledger_copies")
              == (HAS_LOG ? machines.size() : 0));
      CustodialKeys keys = CustodialKeys.read(site.file("gateway-1/site.secret"));
      List<CardCode> cards =
          Stream.generate(() -> CardCode.random(keys))
              .limit(CARDS + 1 + COMPARED_PAYMENTS)
              .toList();
      login = site.login("till/coffee/1", "code");
      SiteApi api = site.gateway().api();
      for (CardCode card : cards) {
        String address = Address.format(card.account());
        api.attempt(
            "/credits", "", Map.of("id", card.serial(), "address", address, "amount", "100"));
      }
      for (CardCode card : cards) {
        Await.until(() -> balance(api, Address.format(card.account())) > 0);
      }

      List<String> codes = cards.stream().map(CardCode::digits).toList();
      var _ = pay(api, codes, WARM_UP_PAYMENTS);
      Duration gatewayBefore = cpuTime(List.of(site.gateway()));
      Duration authoritiesBefore = cpuTime(site.authorities());
      long startNanos = System.nanoTime();
      List<Long> nanos = pay(api, codes, PAYMENTS);
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      System.out.printf(
          "%.0f card payments/s (%d payments, %d cards, %d tills), p50 %.0f ms, p99 %.0f ms.%nCPU"
              + " per payment: gateway %.2f ms, authorities %.2f ms. Load average %.1f on %d cores.%n",
          PAYMENTS / seconds,
          PAYMENTS,
          CARDS,
          TILLS,
          nanos.get(PAYMENTS / 2) / 1e6,
          nanos.get(PAYMENTS * 99 / 100) / 1e6,
          millisEach(cpuTime(List.of(site.gateway())).minus(gatewayBefore)),
          millisEach(cpuTime(site.authorities()).minus(authoritiesBefore)),
          ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
          Runtime.getRuntime().availableProcessors());
      compare(api, codes.get(CARDS), codes.subList(CARDS + 1, codes.size()));

      String stall = Address.format(keys.stallAccount("coffee"));
      assertEquals(
          WARM_UP_PAYMENTS + PAYMENTS + HISTORY_PAYMENTS + 2 * COMPARED_PAYMENTS,
          balance(api, stall));
      for (String each : HAS_LOG ? machines : List.<String>of()) {
        reportWitness(witnesses, each, api, codes.getFirst());
        Poll.until(() -> site.gateway().metric("meshpay_gateway_ledger_copies") == machines.size());
      }
    }
  }

  /**
   * Stops each witness in turn without closing its sockets, as a power cut does. One of them leads.
   */
  private void reportWitness(WitnessProcesses witnesses, String machine, SiteApi api, String code)
      throws Exception {
    ProcessHandle process = witnesses.handle(machine);
    String memory =
        Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
            .filter(each -> each.startsWith("VmHWM"))
            .findFirst()
            .orElseThrow();
    witnesses.signal(machine, "STOP");
    long nanos = pay(api, code);
    witnesses.signal(machine, "CONT");
    System.out.printf(
        "Witness %s: %s, %d s of CPU; without it, the next payment takes %.0f ms.%n",
        machine,
        memory.replaceAll("\\s+", " "),
        process.info().totalCpuDuration().orElseThrow().toSeconds(),
        nanos / 1e6);
  }

  /** The two kinds of payment alternate, so that the machine's load affects both alike. */
  private void compare(SiteApi api, String used, List<String> unused) throws Exception {
    for (int n = 0; n < HISTORY_PAYMENTS; n++) {
      var _ = pay(api, used);
    }
    List<Long> firstNanos = new ArrayList<>();
    List<Long> laterNanos = new ArrayList<>();
    for (String each : unused) {
      firstNanos.add(pay(api, each));
      laterNanos.add(pay(api, used));
    }
    Collections.sort(firstNanos);
    Collections.sort(laterNanos);
    System.out.printf(
        "One till, p50: a card's first payment %.2f ms, one after its 1,000th %.2f ms; p95 %.2f ms.%n",
        firstNanos.get(COMPARED_PAYMENTS / 2) / 1e6,
        laterNanos.get(COMPARED_PAYMENTS / 2) / 1e6,
        laterNanos.get(COMPARED_PAYMENTS * 95 / 100) / 1e6);
  }

  /** Returns the latency in nanoseconds. */
  private long pay(SiteApi api, String code) throws Exception {
    Map<String, ?> sale =
        Map.of(
            "card", code, "orderId", UUID.randomUUID(), "units", "1", "attempt", SiteApi.newKey());
    long startNanos = System.nanoTime();
    JsonNode paid = api.call("/till/card-pay", login, sale);
    long nanos = System.nanoTime() - startNanos;
    assertEquals("paid", paid.path("status").asString(""), paid.toString());
    return nanos;
  }

  /** Lets the cards pay in turn, and returns the sorted latencies in nanoseconds. */
  private List<Long> pay(SiteApi api, List<String> codes, int payments) throws Exception {
    AtomicInteger next = new AtomicInteger();
    Callable<List<Long>> till =
        () -> {
          List<Long> nanos = new ArrayList<>();
          for (int n = next.getAndIncrement(); n < payments; n = next.getAndIncrement()) {
            nanos.add(pay(api, codes.get(n % CARDS)));
          }
          return nanos;
        };
    List<Long> all = new ArrayList<>();
    try (ExecutorService tills = Executors.newFixedThreadPool(TILLS)) {
      for (Future<List<Long>> each : tills.invokeAll(Collections.nCopies(TILLS, till))) {
        all.addAll(each.get());
      }
    }
    return all.stream().sorted().toList();
  }

  private static long balance(SiteApi api, String address) throws Exception {
    return api.call("/console/balance", "", Map.of("address", address)).path("units").asLong();
  }

  private static Duration cpuTime(List<Server> servers) {
    return servers.stream()
        .map(each -> each.handle().info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  private static double millisEach(Duration total) {
    return total.toNanos() / 1e6 / PAYMENTS;
  }
}
