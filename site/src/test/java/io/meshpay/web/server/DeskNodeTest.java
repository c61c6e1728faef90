package io.meshpay.web.server;

import static io.meshpay.web.server.TestWebNode.REQUESTS;
import static io.meshpay.web.server.TestWebNode.header;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpResponse;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The routes of a web node that has a cash desk. */
final class DeskNodeTest {
  @TempDir private Path folder;

  @Test
  void aRefundHostServesNoCashDesk() throws Exception {
    try (TestWebNode site =
        TestWebNode.start(folder, "refundsOnly = true\n" + TestWebNode.desk(folder))) {
      assertTrue(site.text("/site.json").contains("\"desk\":false,\"refundsOnly\":true"));
      assertEquals(404, site.send("POST", "/api/desk/top-up").statusCode());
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
  void refusesOtherOriginsBeforeTheRelayOrTheDeskSeesThem() throws Exception {
    String settings = "url = \"https://pay.example.org\"\n" + TestWebNode.desk(folder);
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      String other = "https://other.example.org";
      Throwable refusal = assertThrows(ExecutionException.class, () -> site.connect(other));
      assertEquals(
          403,
          assertInstanceOf(WebSocketHandshakeException.class, refusal.getCause())
              .getResponse()
              .statusCode());
      assertEquals(403, site.send("POST", "/api/desk/x", "Origin", other).statusCode());
      assertEquals(2, site.metric(REQUESTS.formatted("foreign_origin")));
      assertEquals(0, site.metric(REQUESTS.formatted("relay")));
      assertEquals(0, site.metric(REQUESTS.formatted("desk")));

      assertFalse(site.connect("https://pay.example.org").isOutputClosed());
      assertFalse(site.connect(site.origin()).isOutputClosed());
    }
  }
}
