package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.system.released.ReleasedCommittee.Running;
import io.meshpay.testing.Await;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.server.Pages;
import io.meshpay.web.server.RunningWebNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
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
 * expected values, which are the same for each release.
 */
@Tag("slow")
@ParameterizedClass
@ValueSource(strings = {"7f9eca79", "47f45ad7"})
final class ReleasedSiteTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final Path RECORDED =
      Path.of(System.getProperty("meshpay.root", ".."), "system-tests/src/test/resources/released");

  @TempDir private Path folder;
  private final Facts facts = new Facts();
  private final String version;
  private ReleasedCommittee committee;

  ReleasedSiteTest(String version) {
    this.version = version;
  }

  @BeforeEach
  void unpack() throws Exception {
    committee = ReleasedCommittee.unpack(version, folder);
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
    try (Running _ = committee.start()) {
      assertEuros("0001", "107.50");
      assertEuros("0002", "117.50");
      assertEuros("0003", "70.00");
      assertEuros("0004", "102.00");
      run("wallet verify", "--committee", file("committee.json"), "--receipt", file("receipt-1"));
      GatewayProcess gateway = committee.startGateway();
      WebConfig config = WebConfig.read(committee.file(ReleasedCommittee.WEB_CONFIG));
      try (RunningWebNode node =
              RunningWebNode.start(config, Pages.load(getClass().getClassLoader()));
          HttpClient http = HttpClient.newHttpClient()) {
        useDesk(http, node.port());
        readPages(http, node);
        useWebCommands();
        assertEuros("0004", "102.00");
      } finally {
        gateway.handle().destroyForcibly();
        gateway.handle().onExit().join();
      }
      changeCommittee();
      assertEuros("0002", "117.50");
    }
    for (int i = 1; i <= 4; i++) {
      String data = file("authority-" + i + "/data");
      run("audit verify", "--data", data, "--committee", file("committee.json"));
    }
    ReleasedList.SITE.check("", facts);
  }

  private void useDesk(HttpClient http, int port) throws Exception {
    String link = JSON.readTree(committee.file("cashier-login.json")).path("link").asString();
    DeskClient desk = new DeskClient(http, port, link.substring(link.indexOf('=') + 1));
    assertEquals("anna", desk.call("login", Map.of()).path("cashier").asString());
    desk.call("top-up", Map.of("key", key(1), "address", address("0004"), "units", "700"));
    desk.call("top-up", Map.of("key", key(1), "address", address("0004"), "units", "701"));

    String secret = "ab".repeat(16);
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(HexFormat.of().parseHex(secret));
    String recipient = "cash:" + HexFormat.of().formatHex(hash, 0, 16);
    ofWallet("withdraw", "0001", "--amount", "2", "--token", "EUR", "--to", recipient);
    Map<String, String> visitor = Map.of("address", address("0001"), "secret", secret);
    String sequenceNumber =
        desk.call("visitor", visitor).at("/withdrawals/0/sequenceNumber").asString();
    for (int key : List.of(2, 3)) {
      desk.call(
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
    JsonNode totals = desk.call("shift", Map.of()).path("totals");
    assertEquals("700", totals.path("topUpUnits").asString(), "the repeated key credits nothing");
    assertEquals("200", totals.path("cashOutUnits").asString());
    desk.call("close-shift", Map.of("key", key(4)));
    desk.call("visitor", Map.of());
    new DeskClient(http, port, key(0)).call("login", Map.of());
  }

  private void readPages(HttpClient http, RunningWebNode node) throws Exception {
    for (String path : List.of("/", "/till", "/desk", "/sw.js", "/nothing")) {
      get(http, node.port(), path);
    }
    for (String path : List.of("/site.json", "/stalls.json")) {
      JsonFields.add(path, JSON.readTree(get(http, node.port(), path)), facts);
    }
    Await.until(() -> get(http, node.statusPort(), "/status").contains("SERVING"));
    for (String path : List.of("/health", "/ready", "/status")) {
      JsonFields.add(path, JSON.readTree(get(http, node.statusPort(), path)), facts);
    }
    MetricNames.add(get(http, node.statusPort(), "/metrics"), facts);
  }

  private void useWebCommands() throws Exception {
    Path config = committee.file(ReleasedCommittee.WEB_CONFIG);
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
    Await.until(
        () ->
            CommandRun.of("committee", "change", "apply", "--dir", change, "--dry-run").exitCode()
                == 0);
    run("committee change apply", "--dir", change, "--dry-run");
    run("committee change status", "--dir", change);
    assertEquals(
        "3", run("committee change apply", "--dir", change, "--yes").path("epoch").asString());
    String next = change + "/committee.json";
    Await.until(() -> CommandRun.of("committee", "status", "--committee", next).exitCode() == 0);
  }

  /** Calls the desk API with one login, and records the statuses and fields of its responses. */
  private final class DeskClient {
    private final HttpClient http;
    private final String base;
    private final String login;

    DeskClient(HttpClient http, int port, String login) {
      this.http = http;
      this.base = "http://127.0.0.1:" + port + "/api/desk/";
      this.login = login;
    }

    JsonNode call(String endpoint, Map<String, String> body) throws Exception {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(base + endpoint))
              .header("Authorization", "Bearer " + login)
              .POST(BodyPublishers.ofString(JSON.writeValueAsString(body)))
              .build();
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      JsonNode json = JSON.readTree(response.body());
      JsonFields.add("POST /api/desk/" + endpoint + " " + response.statusCode(), json, facts);
      return json;
    }
  }

  private String get(HttpClient http, int port, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
    facts.add("GET " + path, "" + response.statusCode());
    return response.body();
  }

  private static String key(int number) {
    return "%032d".formatted(number);
  }

  private void assertEuros(String wallet, String amount) {
    assertEquals(amount, ofWallet("balance", wallet).at("/balances/0/amount").asString(), wallet);
  }

  private String address(String wallet) {
    return CommandRun.of("wallet", "address", "--wallet", file("wallets/" + wallet + ".wallet"))
        .out()
        .strip();
  }

  private JsonNode ofWallet(String command, String wallet, String... options) {
    List<String> words = new ArrayList<>(List.of(options));
    words.addAll(List.of("--wallet", file("wallets/" + wallet + ".wallet")));
    words.addAll(List.of("--committee", file("committee.json")));
    return run("wallet " + command, words.toArray(String[]::new));
  }

  private void ofNode(String command, String... options) {
    List<String> words = new ArrayList<>(List.of(options));
    words.addAll(List.of("--config", file(ReleasedCommittee.WEB_CONFIG)));
    run(command, words.toArray(String[]::new));
  }

  /** Runs a command with {@code --json}, asserts that it succeeds, and records its fields. */
  private JsonNode run(String command, String... options) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.add("--json");
    words.addAll(List.of(options));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(0, run.exitCode(), () -> words + run.out() + run.err());
    JsonNode json = JSON.readTree(run.out());
    if (command.startsWith("web") || command.startsWith("committee")) {
      JsonFields.add(command, json, facts);
    }
    return json;
  }

  private String file(String name) {
    return committee.file(name).toString();
  }
}
