package io.meshpay.web.server;

import io.meshpay.mesh.FreePorts;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.testing.TestCommittee;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A web node on loopback, with small pages and a committee whose authority is not running. */
record TestWebNode(RunningWebNode node, HttpClient client) implements AutoCloseable {
  static final String REQUESTS = "meshpay_web_http_requests_total{outcome=\"%s\"}";
  static final String SCRIPT = "console.log('wallet');\n".repeat(50);
  static final String TLS =
      "url = \"https://localhost\"\n[tls]\ncertificate = \"live.pem\"\nkey = \"live.key\"\n";

  private static final Pages PAGES =
      new Pages(
          Map.of(
              "index.html", utf8("wallet"),
              "till.html", utf8("till"),
              "sw.js", utf8("worker"),
              "assets/wallet-1a2b.js", utf8(SCRIPT)));

  static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the settings of a cash desk whose gateway is not running. */
  static String desk(Path folder) throws IOException {
    Files.writeString(folder.resolve("token"), "0123456789abcdef".repeat(4) + "\n");
    return "[desk]\ngateway = \"http://127.0.0.1:%d\"\ntokenFile = \"token\"\n"
        .formatted(FreePorts.onLoopback(1).getFirst());
  }

  /** Returns the settings for tills, with a gateway that is not running. */
  static String tills(Path folder) throws IOException {
    return desk(folder).replace("[desk]\ngateway", "[gateway]\nurl");
  }

  /** Starts a node with free ports and the given additional lines of {@code web.toml}. */
  static TestWebNode start(Path folder, String settings)
      throws IOException, OperatorException, InterruptedException {
    return start(folder, settings, TestCommittee.atPorts(FreePorts.onLoopback(1).getFirst()));
  }

  static TestWebNode start(Path folder, String settings, TestCommittee committee)
      throws IOException, OperatorException, InterruptedException {
    Files.writeString(folder.resolve("committee.json"), CommitteeJson.write(committee.committee()));
    Path file =
        Files.writeString(
            folder.resolve("web.toml"),
            """
            name = "Fête <\\"1\\">"
            committee = "committee.json"
            http.port = 0
            %s
            [status]
            port = 0
            """
                .formatted(settings));
    return new TestWebNode(
        RunningWebNode.start(WebConfig.read(file), PAGES, Duration.ofMillis(20)),
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
  }

  String origin() {
    return "http://127.0.0.1:" + node.port();
  }

  HttpResponse<byte[]> send(String method, String path, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(origin() + path))
            .method(method, HttpRequest.BodyPublishers.noBody());
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  static String header(HttpResponse<?> response, String name) {
    return String.join("|", response.headers().allValues(name));
  }

  WebSocket connect(String origin, WebSocket.Listener listener) throws Exception {
    return client
        .newWebSocketBuilder()
        .header("Origin", origin)
        .buildAsync(URI.create("ws://127.0.0.1:" + node.port() + "/relay"), listener)
        .get(1, TimeUnit.MINUTES);
  }

  WebSocket connect(String origin) throws Exception {
    return connect(origin, new WebSocket.Listener() {});
  }

  String text(String path) throws IOException, InterruptedException {
    return new String(send("GET", path).body(), StandardCharsets.UTF_8);
  }

  HttpResponse<String> statusPage(String path) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + node.statusPort() + path);
    return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  /** Returns the value of a series, given with its labels. */
  double metric(String series) throws IOException, InterruptedException {
    return statusPage("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(series + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    client.shutdownNow();
    node.close();
  }
}
