package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.system.released.ReleasedCommittee.Running;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests that machine-readable output keeps its released fields: command JSON, HTTP routes and
 * metrics.
 */
@Tag("slow")
final class ReleasedOutputsTest {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  @TempDir private Path folder;
  private final Facts json = new Facts();
  private final Facts routes = new Facts();
  private final Facts metrics = new Facts();
  private ReleasedCommittee committee;

  @BeforeEach
  void unpack() throws Exception {
    committee = ReleasedCommittee.unpack("8e50caa", folder);
  }

  @Test
  void everyFieldRouteAndMetricIsStillThere() throws Exception {
    try (Running running = committee.start()) {
      useWallets();
      askOverHttp(running.authorities().getFirst().httpPort());
    }
    auditJournal();
    committee = ReleasedCommittee.unpack("a68d1f16", folder.resolve("with-gateway"));
    try (Running _ = committee.start()) {
      useTill();
      useDesk();
      useRunningGateway();
    }
    ReleasedList.JSON.check("", json);
    ReleasedList.ROUTES.check("", routes);
    ReleasedList.METRICS.check("", metrics);
  }

  private void useWallets() {
    String fresh = folder.resolve("fresh.wallet").toString();
    String receipt = folder.resolve("paid.receipt").toString();
    run(
        0,
        "committee create",
        "--dir",
        folder.resolve("new").toString(),
        "--accounts",
        "1",
        "--balance",
        "5");
    run(0, "wallet create", "--wallet", fresh);
    run(
        1,
        "wallet pay",
        "--wallet",
        fresh,
        "--committee",
        file("committee.json"),
        "--to",
        address("0002"),
        "--token",
        "USD",
        "--amount",
        "1");
    run(2, "wallet address", "--wallet", folder.resolve("none").toString());
    run(0, "wallet address", "--wallet", wallet("0002"));
    ofCommittee("wallet balance", "0005");
    ofCommittee("wallet resume", "0005");
    ofCommittee("wallet resume", "0003");
    ofCommittee(
        "wallet pay",
        "0001",
        "--to",
        address("0002"),
        "--token",
        "USD",
        "--amount",
        "1",
        "--receipt",
        receipt);
    ofCommittee("wallet receive", "0002", "--receipt", receipt);
    run(0, "wallet verify", "--committee", file("committee.json"), "--receipt", receipt);
    ofCommittee("wallet history", "0002");
    ofCommittee("wallet history", "0002", "--from-committee", "--save");
  }

  private void useTill() {
    ofCommittee("wallet request", "0002", "--amount", "4.20", "--for", "two teas");
    ofCommittee("wallet takings", "0002");
    ofCommittee(
        "wallet refund", "0002", "--receipt", file("receipt-1"), "--number", "2", "--amount", "1");
    ofCommittee("wallet withdrawals", "0003");
  }

  private void useDesk() {
    ofGateway("gateway credit", "--to", address("0001"), "--amount", "1", "--dry-run");
    ofGateway("gateway credit", "--to", address("0001"), "--amount", "1", "--id", "slip-2");
    ofGateway("gateway resume");
    ofGateway("gateway status");
    ofGateway("gateway withdrawals");
    ofGateway("gateway report");
  }

  private void useRunningGateway() throws Exception {
    GatewayProcess gateway = committee.startGateway();
    try (HttpClient http = HttpClient.newHttpClient()) {
      ofCommittee("wallet withdraw", "0001", "--amount", "2", "--to", "cash");
      int port = committee.gatewayHttpPort();
      String token = "Bearer " + Files.readString(committee.file("gateway-1/token")).strip();
      String credit =
          "{\"id\": \"a\", \"address\": \"" + address("0001") + "\", \"amount\": \"1\"}";
      for (String route :
          List.of(
              "GET /health",
              "POST /credits",
              "GET /credits",
              "GET /withdrawals",
              "GET /status",
              "GET /metrics")) {
        String[] words = route.split(" ");
        HttpRequest request =
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + words[1]))
                .header("Authorization", token)
                .method(
                    words[0],
                    words[0].equals("POST")
                        ? BodyPublishers.ofString(credit)
                        : BodyPublishers.noBody())
                .build();
        HttpResponse<String> answer = http.send(request, BodyHandlers.ofString());
        routes.add("gateway " + route, "" + answer.statusCode());
        if (route.endsWith("/metrics")) {
          MetricNames.add(answer.body(), metrics);
        } else {
          JsonFields.add("gateway " + route, withoutProgress(JSON.readTree(answer.body())), json);
        }
      }
    } finally {
      gateway.handle().destroyForcibly();
      gateway.handle().onExit().join();
    }
  }

  /** Replaces the values that depend on the progress of the gateway's background work. */
  private static JsonNode withoutProgress(JsonNode document) {
    for (String field : List.of("state", "status")) {
      document.findParents(field).forEach(each -> ((ObjectNode) each).put(field, "any"));
    }
    document.findParents("reason").forEach(each -> ((ObjectNode) each).remove("reason"));
    return document;
  }

  private void ofGateway(String command, String... more) {
    List<String> words = new ArrayList<>(List.of("--wallet", file("gateway-1/gateway.wallet")));
    words.addAll(List.of("--committee", file("committee.json")));
    words.addAll(List.of(more));
    run(0, command, words.toArray(String[]::new));
  }

  private void auditJournal() {
    String data = file("authority-1/data");
    run(0, "audit verify", "--data", data, "--committee", file("committee.json"));
    run(
        0,
        "audit export",
        "--data",
        data,
        "--committee",
        file("committee.json"),
        "--format",
        "jsonl",
        "--output",
        folder.resolve("export").toString());
  }

  private String file(String name) {
    return committee.file(name).toString();
  }

  private String wallet(String name) {
    return file("wallets/" + name + ".wallet");
  }

  private String address(String name) {
    return CommandRun.of("wallet", "address", "--wallet", wallet(name)).out().strip();
  }

  private void ofCommittee(String command, String wallet, String... more) {
    List<String> words = new ArrayList<>(List.of("--wallet", wallet(wallet)));
    words.addAll(List.of("--committee", file("committee.json")));
    words.addAll(List.of(more));
    run(0, command, words.toArray(String[]::new));
  }

  /**
   * Runs a command with {@code --json} and records its fields; those of errors are recorded
   * separately.
   */
  private void run(int exitCode, String command, String... options) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.add("--json");
    words.addAll(List.of(options));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(exitCode, run.exitCode(), () -> words + run.out() + run.err());
    String subject = exitCode == 0 ? command : command + " (exit code " + exitCode + ")";
    JsonFields.add(subject, JSON.readTree(run.out()), json);
  }

  private void askOverHttp(int port) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (String path : List.of("/health", "/ready", "/status")) {
        JsonFields.add(path, JSON.readTree(send(http, port, "GET", path)), json);
      }
      send(http, port, "GET", "/nothing");
      send(http, port, "HEAD", "/ready");
      send(http, port, "POST", "/status");
      MetricNames.add(send(http, port, "GET", "/metrics"), metrics);
    }
  }

  private String send(HttpClient http, int port, String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .method(method, BodyPublishers.noBody())
            .build();
    HttpResponse<String> answer = http.send(request, BodyHandlers.ofString());
    routes.add(method + " " + path, "" + answer.statusCode());
    return answer.body();
  }
}
