package io.meshpay.web.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The web node's side of its link to the gateway. This module cannot start a real gateway; the
 * browser tests do.
 */
final class TillForwardingTest {
  private static final String API_TOKEN = "0123456789abcdef";
  private static final String LOGIN = LoginCodes.newCode();
  private static final String NAMES =
      """
      {"stalls":[{"address":"a","name":"Custodial"}],"withdrawn":["b"],"salesEnded":true}\
      """;

  /** A wrong login or card gets its response only for a permit. */
  private final Semaphore wrongLogins = new Semaphore(0);

  private final List<String> calls = new CopyOnWriteArrayList<>();
  @TempDir private Path folder;
  private HttpsServer gateway;
  private String settings;

  @BeforeEach
  void startGateway() throws Exception {
    PinnedTls identity = PinnedTls.create();
    SSLContext tls = SSLContext.getInstance(PinnedTls.PROTOCOL);
    tls.init(identity.keyManagerFactory().getKeyManagers(), null, null);
    gateway = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    gateway.setHttpsConfigurator(new HttpsConfigurator(tls));
    gateway.setExecutor(Thread::startVirtualThread);
    gateway.createContext("/till/", this::serve);
    gateway.start();
    Files.writeString(folder.resolve("gateway.pem"), identity.certificatePem());
    Files.writeString(folder.resolve("till.token"), API_TOKEN);
    settings =
        "gateway = {url = 'https://127.0.0.1:%d', tokenFile = 'till.token', certificate = 'gateway.pem'}"
            .formatted(gateway.getAddress().getPort());
  }

  @AfterEach
  void stopGateway() {
    gateway.stop(0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    if (!("Bearer " + API_TOKEN).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
      respond(exchange, 401, "{\"error\":\"invalid API token\"}");
    } else if (path.equals("/till/stall-names")) {
      respond(exchange, 200, NAMES);
    } else if (path.equals("/till/card-history")) {
      calls.add(path + " as " + exchange.getRequestHeaders().getFirst("X-Caller"));
      wrongLogins.acquireUninterruptibly();
      respond(exchange, 409, "{\"code\":\"UNKNOWN_CARD\"}");
    } else if (LOGIN.equals(exchange.getRequestHeaders().getFirst("X-Caller"))) {
      calls.add(path);
      respond(exchange, body.contains("code") ? 409 : 200, body);
    } else {
      wrongLogins.acquireUninterruptibly();
      respond(exchange, 401, "{\"code\":\"UNAUTHORIZED\"}");
    }
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length());
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private static CompletableFuture<HttpResponse<String>> post(
      TestWebNode site, String operation, String login, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(site.origin() + "/api/" + operation))
            .header("Authorization", "Bearer " + login)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return site.client().sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }

  private static int logIn(TestWebNode site, String login) {
    return post(site, "till/login", login, "{}").join().statusCode();
  }

  @Test
  void forwardsOnlyTheOperationsOfTillsFromTheSitesOwnPages() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      String[] foreign = {"Authorization", "Bearer " + LOGIN, "Origin", "https://other.example"};
      assertEquals(403, site.send("POST", "/api/till/login", foreign).statusCode());
      assertEquals(404, post(site, "till/../console/stalls", LOGIN, "{}").join().statusCode());
      assertEquals(413, post(site, "till/refund", LOGIN, " ".repeat(16_385)).join().statusCode());
      assertEquals(401, logIn(site, "not a code"));
      assertEquals(List.of(), calls);

      assertEquals(
          "{\"units\":\"5\"}\n",
          post(site, "till/refund", LOGIN, "{\"units\":\"5\"}").join().body());
      String refusal = "{\"code\":\"WRONG_PIN\",\"message\":\"wrong\"}\n";
      HttpResponse<String> refused = post(site, "till/refund", LOGIN, refusal).join();
      assertEquals(409, refused.statusCode());
      assertEquals(refusal, refused.body());
    }
  }

  @Test
  @Tag("slow")
  void wrongLoginsDoNotDelayATillThatHasLoggedIn() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      assertEquals(200, logIn(site, LOGIN));
      int admitted = ApiServer.IN_FLIGHT_PER_CALLER_MAX;
      List<CompletableFuture<HttpResponse<String>>> flood =
          Stream.generate(() -> post(site, "till/login", LoginCodes.newCode(), "{}"))
              .limit(admitted + 1)
              .toList();
      try {
        Await.until(() -> flood.stream().anyMatch(CompletableFuture::isDone));
        Await.until(() -> wrongLogins.getQueueLength() >= 4);
        assertEquals(200, logIn(site, LOGIN));
        assertEquals(4, wrongLogins.getQueueLength());
      } finally {
        wrongLogins.release(admitted);
      }
      List<Integer> statuses =
          flood.stream().map(each -> each.join().statusCode()).sorted().toList();
      assertEquals(List.of(401, 429), statuses.subList(admitted - 1, admitted + 1));
    }
  }

  @Test
  void cardHoldersAreRateLimitedAndDelayNoTill() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      assertEquals(404, post(site, "card/pay", LOGIN, "{}").join().statusCode());
      List<CompletableFuture<HttpResponse<String>>> flood =
          Stream.generate(() -> post(site, "card/history", LOGIN, "{}")).limit(8).toList();
      try {
        Await.until(() -> wrongLogins.getQueueLength() >= 4);
        assertEquals(Collections.nCopies(4, "/till/card-history as "), calls);
        assertEquals(200, logIn(site, LOGIN));
      } finally {
        wrongLogins.release(Integer.MAX_VALUE);
      }
      flood.forEach(each -> assertEquals(409, each.join().statusCode()));
      Await.until(() -> post(site, "card/history", "", "{}").join().statusCode() == 429);
      assertEquals(200, logIn(site, LOGIN));
    }
  }

  @Test
  void aRejectedApiTokenIsAnOutageAndNotARevokedLogin() throws Exception {
    Files.writeString(folder.resolve("till.token"), "another token");
    assertUnavailable("it rejects the API token");
  }

  @Tag("system")
  @Test
  void aServerWithAnotherCertificateGetsNoRequest() throws Exception {
    Files.writeString(folder.resolve("gateway.pem"), PinnedTls.create().certificatePem());
    assertUnavailable("untrusted certificate");
  }

  private void assertUnavailable(String reason) throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      assertEquals(503, logIn(site, LOGIN));
      Await.until(() -> site.statusPage("/status").body().contains(reason));
      assertEquals(List.of(), calls);
    }
  }

  @Test
  void stallNamesAreMergedWithTheNodesOwnAndSurviveARestartWithoutTheGateway() throws Exception {
    String own =
        """
        {"stalls":[{"address":"a","name":"Old"},{"address":"b","name":"Closed"},{"address":"c","name":"Own"}]}\
        """;
    Files.writeString(folder.resolve("stalls.json"), own);
    Path copy = Files.writeString(folder.resolve("site-stalls.json"), "{\"version\":1,\"stal");
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      Await.until(() -> Files.readString(copy).contains("Custodial"));
      assertFalse(site.statusPage("/status").body().contains("gatewayProblem"));
    }
    gateway.stop(0);
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      JsonNode served = JsonMapper.shared().readTree(site.text("/stalls.json"));
      assertEquals(List.of("Custodial", "Own"), served.findValuesAsString("name"));
      assertTrue(served.path("salesEnded").asBoolean());
      assertEquals(own, Files.readString(folder.resolve("stalls.json")));
    }
  }
}
