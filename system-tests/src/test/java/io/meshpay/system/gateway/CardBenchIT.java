package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.committee.local.LocalCluster;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.custody.CardCode;
import io.meshpay.site.accounts.custody.CustodialKeys;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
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
 * authority processes. It prints the rate, and asserts only that each sale is paid once.
 */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class CardBenchIT {
  private static final int CARDS = Integer.getInteger("meshpay.cards", 2_000);
  private static final int PAYMENTS = Integer.getInteger("meshpay.payments", 6_000);
  private static final int WARM_UP_PAYMENTS = PAYMENTS / 3;
  private static final int TILLS = 30;

  @TempDir private Path folder;

  @Test
  void measuresCardPayments() throws Exception {
    CommitteeFixture fixture = CommitteeFixture.create(folder.resolve("committee"), 1, 1);
    String secret = CustodialKeys.generateSecret();
    CustodialKeys keys = CustodialKeys.parse(secret);
    var _ = SiteApiClient.configure(fixture, secret);
    List<CardCode> cards = Stream.generate(() -> CardCode.random(keys)).limit(CARDS).toList();
    int port = FreePorts.onLoopback(1).getFirst();
    try (LocalCluster cluster = fixture.start(folder.resolve("logs"));
        SiteApiClient api = new SiteApiClient(port)) {
      fixture.startGateway(cluster, 1, folder.resolve("logs"), "--port=" + port);
      Await.until(() -> isListening(api));
      for (CardCode card : cards) {
        String address = Address.format(card.account());
        api.post("/credits", "", Map.of("id", card.serial(), "address", address, "amount", "100"));
      }
      for (CardCode card : cards) {
        Await.until(() -> balance(api, Address.format(card.account())) > 0);
      }

      List<String> codes = cards.stream().map(CardCode::digits).toList();
      var _ = pay(api, codes, WARM_UP_PAYMENTS);
      Duration gatewayBefore = cpuTime("gateway");
      Duration authoritiesBefore = cpuTime("authority");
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
          millisEach(cpuTime("gateway").minus(gatewayBefore)),
          millisEach(cpuTime("authority").minus(authoritiesBefore)),
          ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
          Runtime.getRuntime().availableProcessors());
      String stall = Address.format(keys.stallAccount(HeldSiteFixture.STALL));
      assertEquals(WARM_UP_PAYMENTS + PAYMENTS, balance(api, stall));
    }
  }

  /** Lets the cards pay in turn, and returns the sorted latencies in nanoseconds. */
  private static List<Long> pay(SiteApiClient api, List<String> codes, int payments)
      throws Exception {
    AtomicInteger next = new AtomicInteger();
    Callable<List<Long>> till =
        () -> {
          List<Long> nanos = new ArrayList<>();
          for (int n = next.getAndIncrement(); n < payments; n = next.getAndIncrement()) {
            Map<String, ?> sale =
                Map.of("card", codes.get(n % CARDS), "orderId", UUID.randomUUID(), "units", "1");
            long startNanos = System.nanoTime();
            JsonNode paid = api.post("/till/card-pay", HeldSiteFixture.LOGIN, sale);
            nanos.add(System.nanoTime() - startNanos);
            assertEquals("paid", paid.path("status").asString(""), paid.toString());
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

  private static boolean isListening(SiteApiClient api) throws Exception {
    try {
      return api.post("/till/stall-names", "", Map.of()).has("stalls");
    } catch (ConnectException notYet) {
      return false;
    }
  }

  private static long balance(SiteApiClient api, String address) throws Exception {
    return api.post("/console/balance", "", Map.of("address", address)).path("units").asLong();
  }

  /** Sums the CPU time of the child processes that run this command. */
  private static Duration cpuTime(String command) {
    return ProcessHandle.current()
        .children()
        .filter(each -> arguments(each).contains(command))
        .map(each -> each.info().totalCpuDuration().orElseThrow())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /** ProcessHandle.Info truncates a command line to one page, which the class path fills. */
  private static List<String> arguments(ProcessHandle process) {
    try {
      return List.of(
          Files.readString(Path.of("/proc/" + process.pid(), "cmdline")).split("\0", -1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static double millisEach(Duration total) {
    return total.toNanos() / 1e6 / PAYMENTS;
  }
}
