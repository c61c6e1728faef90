package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.committee.local.WebNodeProcess;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import io.meshpay.web.config.WebConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Visitors top up, pay and cash out while a {@link MisbehavingPhone} is busy at the same web node.
 * That lasts ten seconds, or a minute with {@code -Dmeshpay.long=true}. On a slow machine, it lasts
 * until the phone has reached its quota and some visitors have been served after that.
 */
final class MisbehavingPhoneIT {
  private static final Duration DURATION =
      Duration.ofSeconds(Boolean.getBoolean("meshpay.long") ? 60 : 10);
  private static final int CONNECTIONS_MAX = 50;
  private static final int ACCOUNTS_MAX = 10_000;

  /** A credit's 64 units and the shared queue's 0.5% of the map ("Account quotas" in limits.md). */
  private static final int ENTRIES_PER_CREDIT_MAX = 64 + ACCOUNTS_MAX / 200 + 1;

  private static final int VISITS_AFTER_QUOTA = 2;
  private static final long TOP_UP = 1_000;
  private static final long PRICE = 350;

  @TempDir private Path folder;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final SigningKey stall = SigningKey.generate();
  private String origin = "";
  private String login = "";

  @AfterEach
  void closeClient() {
    http.shutdownNow();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void othersTopUpPayAndCashOut() throws Exception {
    CommitteeFixture site = CommitteeFixture.createSite(folder.resolve("c"), 0);
    for (LocalAuthority member : site.members()) {
      set(member.config(), "accountsMax", ACCOUNTS_MAX);
    }
    Path webToml = site.files().webConfig(1);
    set(webToml, "connectionsMax", CONNECTIONS_MAX);
    WebConfig config = WebConfig.read(webToml);
    origin = config.origin();
    CommandRun added =
        CommandRun.of(
            "web", "cashier", "add", "anna", "--limit=1000000", "--json", "--config=" + webToml);
    login =
        JsonMapper.shared()
            .readTree(added.out())
            .path("link")
            .asString()
            .replaceFirst(".*login=", "");

    Path logs = folder.resolve("logs");
    try (EmbeddedAuthorities _ = EmbeddedAuthorities.start(site.members());
        LocalCluster servers = site.startGateway(logs)) {
      WebNodeProcess web = new WebNodeProcess(webToml, logs);
      servers.add(web);
      web.awaitReady();
      Committee committee = site.committee();
      visit(committee); // Every server is now connected.

      int visits = 1 + visitsDuringMisbehaviour(committee);
      try (RelayPhone till = new RelayPhone(http, origin, committee)) {
        till.awaitBalance(stall, visits * PRICE);
      }
      String metrics = get(config.status().origin("http", config.status().port()) + "/metrics");
      for (String limit :
          List.of(
              "relay_refused_total{reason=\"not_owner\"}",
              "relay_refused_total{reason=\"rate\"}",
              "relay_closed_total{reason=\"flood\"}",
              "relay_connections_refused_total",
              "http_connections_refused_total")) {
        assertTrue(value(metrics, limit) > 0, "the phone never reached " + limit);
      }
      assertEquals(0, value(metrics, "relay_link_resets_total"));
      String log = Files.readString(web.log());
      assertFalse(log.contains("ERROR") || log.contains("OutOfMemory"), log);
      assertTrue(log.lines().count() < 100, "a phone must not fill the log");
    }
  }

  private int visitsDuringMisbehaviour(Committee committee) throws Exception {
    List<SigningKey> cents = List.of(SigningKey.generate(), SigningKey.generate());
    for (SigningKey cent : cents) {
      topUp(cent, 1);
    }
    int visits = 0;
    try (MisbehavingPhone phone = new MisbehavingPhone(origin, committee, Seed.printed())) {
      phone.start(cents.getFirst(), cents.getLast(), 4 * CONNECTIONS_MAX);
      long endNanos = System.nanoTime() + DURATION.toNanos();
      int afterQuota = 0;
      while (System.nanoTime() - endNanos < 0 || afterQuota < VISITS_AFTER_QUOTA) {
        afterQuota += phone.hasUsedUpItsQuota() ? 1 : 0;
        visit(committee);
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
  private void visit(Committee committee) throws Exception {
    assertTrue(get(origin + "/site.json").contains("\"reads\":\"owner\""));
    SigningKey visitor = SigningKey.generate();
    topUp(visitor, TOP_UP);
    String secret = randomHex();
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(HexFormat.of().parseHex(secret));
    String recipient = "cash:" + HexFormat.of().formatHex(hash, 0, 16);
    try (RelayPhone phone = new RelayPhone(http, origin, committee)) {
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
        .put("key", randomHex())
        .put("address", Address.format(account.publicKey()))
        .put("units", String.valueOf(units));
  }

  private String desk(String name, ObjectNode body) throws Exception {
    return send(
        HttpRequest.newBuilder(URI.create(origin + "/api/desk/" + name))
            .header("Authorization", "Bearer " + login)
            .POST(HttpRequest.BodyPublishers.ofString(body.toString())));
  }

  private String get(String url) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(url)));
  }

  private String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }

  private static String randomHex() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  private static void set(Path toml, String key, int value) throws Exception {
    String text = Files.readString(toml);
    Files.writeString(toml, text.replaceFirst("(?m)^" + key + " = \\d+", key + " = " + value));
  }

  private static double value(String metrics, String series) {
    String prefix = "meshpay_web_" + series + " ";
    String line = metrics.lines().filter(each -> each.startsWith(prefix)).findFirst().orElseThrow();
    return Double.parseDouble(line.substring(prefix.length()));
  }
}
