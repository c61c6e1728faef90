package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.meshpay.web.config.WebConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests that this build runs the sites that releases wrote, and keeps the machine-readable output
 * of the web node, the cash desk and committee changes. The README next to the data lists the
 * expected values.
 */
@Tag("slow")
@ParameterizedClass
@ValueSource(strings = {"0.0.3", "1.0.0", "1.1.0", "1.2.0", "1.3.0"})
final class ReleasedSiteTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final Path RECORDED =
      Launcher.ROOT.resolve("system-tests/src/test/resources/released");

  @TempDir private Path folder;
  private final Facts facts = new Facts();
  private final String version;
  @AutoClose private TestSite site;

  ReleasedSiteTest(String version) {
    this.version = version;
  }

  @BeforeEach
  void unpack() throws Exception {
    site = TestSite.released(folder, version + "/committee.zip");
  }

  @Test
  void everyWebAndGatewaySettingIsStillAccepted() throws Exception {
    assertEquals(
        "https://pay.example.org",
        WebConfig.read(RECORDED.resolve(version + "/web.toml")).origin());
    assertEquals(
        "gateway", GatewayConfig.read(RECORDED.resolve(version + "/gateway.toml")).books().user());
  }

  @Test
  void theSiteContinuesAndKeepsItsOutputs() throws Exception {
    site.start(site.authorities());
    assertEuros("0001", "107.50");
    assertEuros("0002", "117.50");
    assertEuros("0003", "70.00");
    assertEuros("0004", "102.00");
    if (List.of("1.1.0", "1.2.0").contains(version)) {
      // These two paid each other in a batch.
      assertEuros("0005", "102.00");
      assertEuros("0006", "98.00");
    }
    run("wallet verify", "--committee", file("committee.json"), "--receipt", file("receipt-1"));
    site.start();
    useDesk();
    readPages();
    useWebCommands();
    assertEuros("0004", "102.00");
    site.web().stop();
    site.gateway().stop();
    changeCommittee();
    assertEuros("0002", "117.50");
    site.stop(site.servers());
    for (int i = 1; i <= 4; i++) {
      String data = file("authority-" + i + "/data");
      run("audit verify", "--data", data, "--committee", file("committee.json"));
    }
    if (version.equals("0.0.3")) {
      // Its committee file has no original addresses, which /site.json passes on.
      ReleasedList.SITE.checkBefore("1.2.0", facts);
    } else {
      ReleasedList.SITE.check("", facts);
    }
  }

  private void useDesk() throws Exception {
    String link = JSON.readTree(site.file("cashier-login.json")).path("link").asString();
    String login = link.substring(link.indexOf('=') + 1);
    assertEquals("anna", desk(login, "login", Map.of()).path("cashier").asString());
    desk(login, "top-up", Map.of("key", key(1), "address", address("0004"), "units", "700"));
    desk(login, "top-up", Map.of("key", key(1), "address", address("0004"), "units", "701"));

    String secret = "ab".repeat(16);
    String recipient = SiteApi.cashRecipient(secret);
    ofWallet("withdraw", "0001", "--amount", "2", "--token", "EUR", "--to", recipient);
    Map<String, String> visitor = Map.of("address", address("0001"), "secret", secret);
    // The payer can have the receipt before a quorum has acknowledged it to the gateway.
    SiteApi api = site.web().api();
    Poll.until(
        () -> api.call("/desk/visitor", login, visitor).at("/withdrawals/0/status").asString(""),
        "payable"::equals);
    String sequenceNumber =
        desk(login, "visitor", visitor).at("/withdrawals/0/sequenceNumber").asString();
    for (int key : List.of(2, 3)) {
      desk(
          login,
          "cash-out",
          Map.of(
              "key",
              key(key),
              "address",
              address("0001"),
              "units",
              "200",
              "sequenceNumber",
              sequenceNumber,
              "secret",
              secret));
    }
    JsonNode totals = desk(login, "shift", Map.of()).path("totals");
    assertEquals("700", totals.path("topUpUnits").asString(), "the repeated key credits nothing");
    assertEquals("200", totals.path("cashOutUnits").asString());
    desk(login, "close-shift", Map.of("key", key(4)));
    desk(login, "visitor", Map.of());
    desk(key(0), "login", Map.of());
  }

  private void readPages() throws Exception {
    String pages = WebConfig.read(site.web().config()).origin();
    String status = site.web().statusOrigin().toString();
    for (String path : List.of("/", "/till", "/desk", "/sw.js", "/nothing")) {
      get(pages, path);
    }
    for (String path : List.of("/site.json", "/stalls.json")) {
      JsonFields.add(path, JSON.readTree(get(pages, path)), facts);
    }
    Await.until(() -> get(status, "/status").contains("SERVING"));
    for (String path : List.of("/health", "/ready", "/status")) {
      JsonFields.add(path, JSON.readTree(get(status, path)), facts);
    }
    MetricNames.add(get(status, "/metrics"), facts);
  }

  private void useWebCommands() throws Exception {
    Path config = site.web().config();
    Files.writeString(config, Files.readString(config).replace("# url = ", "url = "));
    String gateway = file("gateway-1/gateway.wallet");
    ofNode("web cashier add", "ben", "--limit", "5", "--token", "EUR");
    ofNode("web cashier list");
    ofNode("web cashier replay");
    ofNode("web cashier revoke", "ben");
    ofNode("web stall", "--address", address("0003"), "--name", "Tea", "--wallet", gateway);
    ofNode("web poster", "--ssid", "Fair", "--html", file("poster.html"));
    ofNode(
        "web vouchers",
        "--count",
        "2",
        "--amount",
        "10",
        "--token",
        "EUR",
        "--out",
        file("vouchers"));
  }

  private void changeCommittee() throws Exception {
    String change = file("change");
    run("committee change plan", "--committee", file("committee.json"), "--dir", change);
    for (int i = 1; i <= 4; i++) {
      String config = file("authority-" + i + "/authority.toml");
      run("committee change approve", "--plan", change + "/plan.json", "--config", config, "--yes");
    }
    Await.until(() ->
        CommandRun.of("committee", "change", "apply", "--dir", change, "--dry-run").exitCode()
            == 0);
    run("committee change apply", "--dir", change, "--dry-run");
    run("committee change status", "--dir", change);
    assertEquals(
        "3", run("committee change apply", "--dir", change, "--yes").path("epoch").asString());
    String next = change + "/committee.json";
    Await.until(() -> CommandRun.of("committee", "status", "--committee", next).exitCode() == 0);
  }

  /** Calls the desk API, and records the status and fields of its response. */
  private JsonNode desk(String login, String endpoint, Map<String, String> body) throws Exception {
    Response response = site.web().api().send("/desk/" + endpoint, login, body).join();
    JsonFields.add("POST /api/desk/" + endpoint + " " + response.status(), response.json(), facts);
    return response.json();
  }

  private String get(String origin, String path) {
    Response response = Response.get(origin + path);
    facts.add("GET " + path, "" + response.status());
    return response.body();
  }

  private static String key(int number) {
    return "%032d".formatted(number);
  }

  private void assertEuros(String wallet, String amount) {
    assertEquals(amount, ofWallet("balance", wallet).at("/balances/0/amount").asString(), wallet);
  }

  private String address(String wallet) {
    return site.address(Integer.parseInt(wallet));
  }

  private JsonNode ofWallet(String command, String wallet, Object... options) {
    return site.runWallet(0, Integer.parseInt(wallet), command, options);
  }

  private void ofNode(String command, Object... options) {
    run(command, options, "--config", site.web().config());
  }

  /** Runs a command with {@code --json}, asserts that it succeeds, and records its fields. */
  private JsonNode run(String command, Object... options) {
    JsonNode json = Commands.json(0, command, options);
    if (command.startsWith("web") || command.startsWith("committee")) {
      JsonFields.add(command, json, facts);
    }
    return json;
  }

  private String file(String name) {
    return site.file(name).toString();
  }
}
