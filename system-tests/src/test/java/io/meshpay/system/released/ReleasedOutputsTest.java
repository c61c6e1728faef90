package io.meshpay.system.released;

import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tests that machine-readable output keeps its released fields: command JSON, HTTP routes and
 * metrics.
 */
@Tag("slow")
final class ReleasedOutputsTest {

  @TempDir private Path folder;
  private final Facts json = new Facts();
  private final Facts routes = new Facts();
  private final Facts metrics = new Facts();
  @AutoClose private TestSite site;

  @BeforeEach
  void unpack() throws Exception {
    site = TestSite.released(folder, "0.0.1/committee.zip");
  }

  @Test
  void everyFieldRouteAndMetricIsStillThere() throws Exception {
    site.start(site.authorities());
    useWallets();
    askOverHttp(site.authority(1));
    site.stop(site.servers());
    auditJournal();
    site = TestSite.released(folder.resolve("with-gateway"), "0.0.2/committee.zip");
    site.start(site.authorities());
    useTill();
    useDesk();
    useRunningGateway();
    site.stop(site.servers());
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
    try (Server gateway = site.gateway().start()) {
      ofCommittee("wallet withdraw", "0001", "--amount", "2", "--to", "cash");

      String token = "Bearer " + Files.readString(site.file("gateway-1/token")).strip();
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
        HttpRequest.Builder request =
            HttpRequest.newBuilder(gateway.statusOrigin().resolve(words[1]))
                .header("Authorization", token)
                .method(
                    words[0],
                    words[0].equals("POST")
                        ? BodyPublishers.ofString(credit)
                        : BodyPublishers.noBody());
        Response answer = Response.send(request).join();
        routes.add("gateway " + route, "" + answer.status());
        if (route.endsWith("/metrics")) {
          MetricNames.add(answer.body(), metrics);
        } else {
          JsonFields.add("gateway " + route, withoutProgress(answer.json()), json);
        }
      }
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

  private void ofGateway(String command, Object... more) {
    run(
        0,
        command,
        "--wallet",
        file("gateway-1/gateway.wallet"),
        "--committee",
        file("committee.json"),
        more);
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
    return site.file(name).toString();
  }

  private String wallet(String name) {
    return file("wallets/" + name + ".wallet");
  }

  private String address(String name) {
    return site.address(Integer.parseInt(name));
  }

  private void ofCommittee(String command, String wallet, Object... more) {
    run(0, command, "--wallet", wallet(wallet), "--committee", file("committee.json"), more);
  }

  /**
   * Runs a command with {@code --json} and records its fields; those of errors are recorded
   * separately.
   */
  private void run(int exitCode, String command, Object... options) {

    String subject = exitCode == 0 ? command : command + " (exit code " + exitCode + ")";
    JsonFields.add(subject, Commands.json(exitCode, command, options), json);
  }

  private void askOverHttp(Server server) {
    for (String path : List.of("/health", "/ready", "/status")) {
      JsonFields.add(path, send(server, "GET", path).json(), json);
    }
    send(server, "GET", "/nothing");
    send(server, "HEAD", "/ready");
    send(server, "POST", "/status");
    MetricNames.add(send(server, "GET", "/metrics").body(), metrics);
  }

  private Response send(Server server, String method, String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(server.statusOrigin().resolve(path))
            .method(method, BodyPublishers.noBody());
    Response answer = Response.send(request).join();
    routes.add(method + " " + path, "" + answer.status());
    return answer;
  }
}
