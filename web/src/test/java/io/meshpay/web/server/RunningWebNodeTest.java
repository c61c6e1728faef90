package io.meshpay.web.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Await;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class RunningWebNodeTest {
  private static final String REQUESTS = "meshpay_web_http_requests_total{outcome=\"%s\"}";
  private static final int GOING_AWAY = 1001;

  @TempDir private Path folder;

  private static String header(HttpResponse<?> response, String name) {
    return String.join("|", response.headers().allValues(name));
  }

  private static WebSocket connect(TestWebNode site, String origin, WebSocket.Listener listener)
      throws Exception {
    return site.client()
        .newWebSocketBuilder()
        .header("Origin", origin)
        .buildAsync(URI.create("ws://127.0.0.1:" + site.node().port() + "/relay"), listener)
        .get(1, TimeUnit.MINUTES);
  }

  private static WebSocket connect(TestWebNode site, String origin) throws Exception {
    return connect(site, origin, new WebSocket.Listener() {});
  }

  @Test
  void aRefundHostServesNoCashDesk() throws Exception {
    try (TestWebNode site =
        TestWebNode.start(folder, "refundsOnly = true\n" + TestWebNode.desk(folder))) {
      assertTrue(site.text("/site.json").contains("\"desk\":false,\"refundsOnly\":true"));
      assertEquals(404, site.send("POST", "/api/desk/top-up").statusCode());
    }
  }

  @Test
  void servesPagesAndNothingElse() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "")) {
      assertEquals("wallet", site.text("/"));
      assertEquals("till", site.text("/till?x=1"));
      assertEquals("text/html; charset=utf-8", header(site.send("GET", "/till"), "Content-Type"));
      assertEquals(0, site.send("HEAD", "/").body().length);
      assertEquals(405, site.send("POST", "/").statusCode());
      for (String path :
          List.of("/web.toml", "/assets/../../web.toml", "/metrics", "/api/desk/x")) {
        assertEquals(404, site.send("GET", path).statusCode(), path);
      }
      assertEquals(4, site.metric(REQUESTS.formatted("not_found")));
    }
  }

  /** A script in the manual must never share an origin with the wallets' keys or a login. */
  @Test
  void onlyTheStatusPortServesTheManual() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, TestWebNode.desk(folder))) {
      assertEquals(302, site.statusPage("/docs").statusCode());
      for (String path : List.of("/docs", "/docs/", "/docs/index.html")) {
        assertTrue(site.text(path).contains("The wallet is at /."), path);
        for (String proxied : List.of("/api/desk/../..", "/api/console/../..")) {
          assertEquals(404, site.send("GET", proxied + path).statusCode(), proxied + path);
        }
      }
    }
  }

  @Test
  void everyResponseHasTheSecurityHeaders() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, TestWebNode.desk(folder))) {
      for (String path : List.of("/", "/sw.js", "/stalls.json", "/missing", "/api/desk/x")) {
        HttpResponse<byte[]> response = site.send("GET", path);
        String policy = header(response, "Content-Security-Policy");
        assertTrue(policy.startsWith("default-src 'self';"), path);
        assertTrue(policy.contains("frame-ancestors 'none'") && !policy.contains("unsafe"), policy);
        assertEquals("nosniff", header(response, "X-Content-Type-Options"), path);
      }
    }
  }

  @Test
  void anHttpsUrlBehindAProxyGetsHstsAndNamesItsWebSocket() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "url = \"https://pay.example.org\"")) {
      HttpResponse<byte[]> page = site.send("GET", "/");
      assertEquals("max-age=31536000", header(page, "Strict-Transport-Security"));
      assertEquals("same-origin", header(page, "Cross-Origin-Opener-Policy"));
      String policy = header(page, "Content-Security-Policy");
      String sources = "'self' wss://pay.example.org ws://127.0.0.1:" + site.node().port();
      assertTrue(policy.endsWith("; connect-src " + sources), policy);
    }
    try (TestWebNode site = TestWebNode.start(folder, "")) {
      assertEquals("", header(site.send("GET", "/"), "Strict-Transport-Security"));
    }
  }

  @Test
  void compressesAndCachesOnlyHashedFilesForever() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "")) {
      String asset = "/assets/wallet-1a2b.js";
      HttpResponse<byte[]> zipped = site.send("GET", asset, "Accept-Encoding", "br, gzip;q=0.5");
      assertEquals("gzip", header(zipped, "Content-Encoding"));
      byte[] unzipped = new GZIPInputStream(new ByteArrayInputStream(zipped.body())).readAllBytes();
      assertEquals(TestWebNode.SCRIPT, new String(unzipped, StandardCharsets.UTF_8));
      assertEquals("public, max-age=31536000, immutable", header(zipped, "Cache-Control"));
      assertEquals(TestWebNode.SCRIPT, site.text(asset));
      assertEquals(
          "", header(site.send("GET", asset, "Accept-Encoding", "gzip;q=0"), "Content-Encoding"));

      HttpResponse<byte[]> worker = site.send("GET", "/sw.js");
      assertEquals("no-cache", header(worker, "Cache-Control"));
      String etag = header(worker, "ETag");
      assertEquals(304, site.send("GET", "/sw.js", "If-None-Match", etag).statusCode());
      assertEquals(200, site.send("GET", "/", "If-None-Match", etag).statusCode());
    }
  }

  @Test
  void describesTheSiteWithoutAddressesOrSecrets() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "demo = true\n" + TestWebNode.desk(folder))) {
      JsonNode json = JsonMapper.shared().readTree(site.text("/site.json"));
      assertEquals(
          List.of("name", "demo", "desk", "refundsOnly", "reads", "committee"),
          List.copyOf(json.propertyNames()));
      assertEquals("Fête <\"1\">", json.path("name").asString());
      assertTrue(json.path("demo").asBoolean() && json.path("desk").asBoolean());
      assertEquals(
          List.of("name", "key", "votingPower"),
          List.copyOf(json.at("/committee/authorities/0").propertyNames()));
    }
  }

  @Test
  void followsTheStallListButIgnoresADamagedOne() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "")) {
      assertEquals("{\"stalls\":[]}", site.text("/stalls.json"));
      String list = "{\"stalls\":[{\"name\":\"Coffee\"}]}";
      Path file = Files.writeString(folder.resolve("stalls.json"), list);
      assertEquals(list, site.text("/stalls.json"));
      for (String damaged : List.of("", "{\"stalls\":[{", "[]")) {
        Files.writeString(file, damaged);
        assertEquals(list, site.text("/stalls.json"));
      }
      Files.delete(file);
      assertEquals("{\"stalls\":[]}", site.text("/stalls.json"));
    }
  }

  @Test
  void refusesOtherOriginsBeforeTheRelayOrTheDeskSeesThem() throws Exception {
    String settings = "url = \"https://pay.example.org\"\n" + TestWebNode.desk(folder);
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      String other = "https://other.example.org";
      Throwable refusal = assertThrows(ExecutionException.class, () -> connect(site, other));
      assertEquals(
          403,
          assertInstanceOf(WebSocketHandshakeException.class, refusal.getCause())
              .getResponse()
              .statusCode());
      assertEquals(403, site.send("POST", "/api/desk/x", "Origin", other).statusCode());
      assertEquals(2, site.metric(REQUESTS.formatted("foreign_origin")));
      assertEquals(0, site.metric(REQUESTS.formatted("relay")));
      assertEquals(0, site.metric(REQUESTS.formatted("desk")));

      assertFalse(connect(site, "https://pay.example.org").isOutputClosed());
      assertFalse(connect(site, site.origin()).isOutputClosed());
    }
  }

  @Test
  void limitsHttpConnectionsSeparatelyFromWebSockets() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "[limits]\nconnectionsMax = 1")) {
      assertFalse(connect(site, site.origin()).isOutputClosed());
      InetAddress host = InetAddress.getLoopbackAddress();
      try (Socket first = new Socket(host, site.node().port())) {
        Await.until(() -> site.metric("meshpay_web_http_connections") == 1);
        try (Socket second = new Socket(host, site.node().port())) {
          first.setSoTimeout(60_000);
          assertEquals(-1, first.getInputStream().read());
          second.setSoTimeout(60_000);
          second
              .getOutputStream()
              .write(TestWebNode.utf8("GET /relay HTTP/1.1\r\nHost: a\r\n\r\n"));
          String response =
              new String(second.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
          assertTrue(response.startsWith("HTTP/1.1 4"), response);
        }
      }
      assertEquals(1, site.metric("meshpay_web_http_connections_refused_total"));
      assertEquals("wallet", site.text("/"));
    }
  }

  @Test
  void refusesAHandshakeThatAnnouncesABody() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "")) {
      for (String body : List.of("Content-Length: 1", "Transfer-Encoding: chunked")) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), site.node().port())) {
          socket.setSoTimeout(20_000);
          String request =
              String.join(
                  "\r\n",
                  "GET /relay HTTP/1.1",
                  "Host: 127.0.0.1:" + site.node().port(),
                  "Origin: " + site.origin(),
                  "Connection: Upgrade",
                  "Upgrade: websocket",
                  "Sec-WebSocket-Version: 13",
                  "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
                  body,
                  "\r\n");
          socket.getOutputStream().write(TestWebNode.utf8(request));
          String response =
              new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
          assertTrue(response.startsWith("HTTP/1.1 400"), response);
        }
      }
      assertFalse(connect(site, site.origin()).isOutputClosed());
    }
  }

  @Test
  void isHealthyButNotReadyWithoutAQuorum() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, "")) {
      assertEquals(200, site.statusPage("/health").statusCode());
      HttpResponse<String> ready = site.statusPage("/ready");
      assertEquals(503, ready.statusCode());
      assertTrue(ready.body().contains("NO_QUORUM"), ready.body());
      assertEquals(0, site.metric("meshpay_web_node_reachable{node=\"authority-1\"}"));
    }
  }

  @Test
  void tellsPhonesThatItIsStopping() throws Exception {
    CompletableFuture<Integer> closeCode = new CompletableFuture<>();
    try (TestWebNode site = TestWebNode.start(folder, "")) {
      var _ =
          connect(
              site,
              site.origin(),
              new WebSocket.Listener() {
                @Override
                public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
                  closeCode.complete(code);
                  return closeCode;
                }
              });
      site.node().close();
      assertEquals(GOING_AWAY, closeCode.get(1, TimeUnit.MINUTES));
    }
  }
}
