package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.system.harness.RelayPhone;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import io.meshpay.web.config.WebConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Visitors top up, pay and cash out while a {@link MisbehavingPhone} is busy at the same web node.
 * That lasts three seconds, or a minute with {@code -Dmeshpay.long=true}. On a slow machine, it
 * lasts until the phone has reached every limit and some visitors have been served after that.
 */
final class MisbehavingPhoneIT {
  private static final Duration DURATION = Duration.ofSeconds(LongRun.pick(3, 60));
  private static final int CONNECTIONS_MAX = 50;
  private static final int ACCOUNTS_MAX = 10_000;

  /** A credit's 64 units and the shared queue's 0.5% of the map ("Account quotas" in limits.md). */
  private static final int ENTRIES_PER_CREDIT_MAX = 64 + ACCOUNTS_MAX / 200 + 1;

  /** The counters of the web node's limits, without the prefix {@code meshpay_web_}. */
  private static final List<String> LIMIT_METRICS =
      List.of(
          "relay_refused_total{reason=\"not_owner\"}",
          "relay_refused_total{reason=\"rate\"}",
          "relay_closed_total{reason=\"flood\"}",
          "relay_connections_refused_total",
          "http_connections_refused_total");

  private static final Duration OVERRUN_MAX = Duration.ofMinutes(3);
  private static final int VISITS_AFTER_LIMITS = 2;
  private static final long TOP_UP = 1_000;
  private static final long PRICE = 350;

  @TempDir private Path folder;

  private final SigningKey stall = SigningKey.generate();
  @AutoClose private TestSite site;
  private String origin = "";
  private String login = "";

  @BeforeEach
  void createSite() throws Exception {
    site = TestSite.committee(folder).webNode().set("accountsMax", ACCOUNTS_MAX).create();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void othersTopUpPayAndCashOut() throws Exception {
    Server web = site.web().set("connectionsMax", CONNECTIONS_MAX).asProcess();
    origin = WebConfig.read(web.config()).origin();
    login =
        web.json(0, "web cashier add anna --limit=1000000")
            .path("link")
            .asString()
            .replaceFirst(".*login=", "");
    site.start();
    visit(); // Every server is now connected.

    int visits = 1 + visitsDuringMisbehaviour(web);
    try (RelayPhone till = site.phone()) {
      till.awaitBalance(stall, visits * PRICE);
    }

    assertEquals(0, web.metric("meshpay_web_relay_link_resets_total"));
    String log = Files.readString(web.log());
    assertFalse(log.contains("ERROR") || log.contains("OutOfMemory"), log);
    assertTrue(log.lines().count() < 100, "a phone must not fill the log");
  }

  private int visitsDuringMisbehaviour(Server web) throws Exception {
    List<SigningKey> cents = List.of(SigningKey.generate(), SigningKey.generate());
    for (SigningKey cent : cents) {
      topUp(cent, 1);
    }
    int visits = 0;
    try (MisbehavingPhone phone = new MisbehavingPhone(origin, site.committee(), Seed.printed())) {
      phone.start(cents.getFirst(), cents.getLast(), 4 * CONNECTIONS_MAX);
      long endNanos = System.nanoTime() + DURATION.toNanos();
      List<String> unreached = new ArrayList<>(LIMIT_METRICS);
      int afterLimits = 0;
      while (System.nanoTime() - endNanos < 0 || afterLimits < VISITS_AFTER_LIMITS) {
        unreached.removeIf(limit -> web.metric("meshpay_web_" + limit) > 0);
        assertTrue(
            unreached.isEmpty() || System.nanoTime() - endNanos < OVERRUN_MAX.toNanos(),
            "the phone never reached " + unreached);
        afterLimits += unreached.isEmpty() && phone.hasUsedUpItsQuota() ? 1 : 0;
        visit();
        visits++;
        assertTrue(phone.accountsCreated.get() <= ENTRIES_PER_CREDIT_MAX);
        assertTrue(phone.withdrawalsCancelled.get() <= ENTRIES_PER_CREDIT_MAX);
      }
      assertTrue(phone.withdrawalsCancelled.get() > 0);
      System.out.printf(
          "%d visits; the phone created %s accounts and cancelled %s withdrawals%n",
          visits, phone.accountsCreated, phone.withdrawalsCancelled);
    }
    return visits;
  }

  /** A newcomer opens the page, tops up, pays the stall and cashes out the rest. */
  private void visit() throws Exception {
    assertTrue(Response.get(origin + "/site.json").ok().body().contains("\"reads\":\"owner\""));
    SigningKey visitor = SigningKey.generate();
    topUp(visitor, TOP_UP);
    String secret = SiteApi.newKey();
    String recipient = SiteApi.cashRecipient(secret);
    try (RelayPhone phone = site.phone()) {
      phone.awaitBalance(visitor, TOP_UP);
      phone.pay(visitor, 0, stall.publicKey(), PRICE);
      assertEquals(
          Outcome.SETTLED,
          phone.withdraw(visitor, 1, TOP_UP - PRICE, recipient, /* cancels= */ false).outcome());
      assertEquals(1, phone.connections(), "a visitor was refused or disconnected");
      assertEquals(0, phone.deferrals.get(), "a visitor had to wait for quota");
    }
    // The withdrawal is payable once the gateway has seen a quorum accept its receipt.
    ObjectNode pickup = JsonMapper.shared().createObjectNode();
    pickup.put("address", Address.format(visitor.publicKey())).put("secret", secret);
    Await.until(() -> desk("visitor", pickup).contains("\"payable\""));
    desk(
        "cash-out",
        operation(visitor, TOP_UP - PRICE).put("sequenceNumber", "1").put("secret", secret));
  }

  private void topUp(SigningKey account, long units) throws Exception {
    desk("top-up", operation(account, units));
  }

  private static ObjectNode operation(SigningKey account, long units) {
    return JsonMapper.shared()
        .createObjectNode()
        .put("key", SiteApi.newKey())
        .put("address", Address.format(account.publicKey()))
        .put("units", String.valueOf(units));
  }

  private String desk(String name, ObjectNode body) throws Exception {
    // Sent once: a visitor must not have to repeat a request.
    return site.web().api().send("/desk/" + name, login, body).join().ok().body();
  }
}
