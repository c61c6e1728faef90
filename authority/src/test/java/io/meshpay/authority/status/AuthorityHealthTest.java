package io.meshpay.authority.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.HttpProbe;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.VertxFutures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the health responses for states that are too brief to observe on a running authority. */
final class AuthorityHealthTest {
  private final Vertx vertx = Vertx.vertx();
  private final ServiceState condition = new ServiceState();
  private int port;
  private HttpProbe http;

  @BeforeEach
  void deploy() throws Exception {
    StatusPages pages =
        new StatusPages(
            () -> condition.now().health(),
            () -> Future.failedFuture(new IllegalStateException("no status")),
            accept -> Future.failedFuture(new IllegalStateException("no metrics")));
    port = NodeHttpServer.forStatus(vertx, pages).listen("127.0.0.1", 0);
    http = new HttpProbe(port);
  }

  @AfterEach
  void close() throws Exception {
    http.close();
    VertxFutures.await(vertx.close(), 10_000);
  }

  @ParameterizedTest
  @CsvSource({"STARTING,200", "RECOVERING,200", "STOPPING,200", "FAILED,503"})
  void onlyVotingAuthorityIsReady(AuthorityState state, int health) throws Exception {
    condition.set(state, "the reason");
    assertEquals(health, http.get("/health").statusCode());
    HttpResponse<String> ready = http.get("/ready");
    assertEquals(503, ready.statusCode());
    assertEquals(
        JsonTrees.object()
            .put("state", state.name())
            .put("reason", "the reason")
            .put("ready", false),
        JsonTrees.parse(ready.body()));
  }

  @ParameterizedTest
  @CsvSource({"'',200", "?require=ready,200", "?require=inSync,503", "?other=1,200"})
  void aRequiredFieldMustBePresentAndTrue(String query, int expected) throws Exception {
    condition.set(AuthorityState.VOTING, "");
    assertEquals(expected, http.get("/ready" + query).statusCode());
  }

  @Test
  void startupDoesNotHideEarlierFailure() {
    condition.set(AuthorityState.FAILED, "a bug");
    condition.leaveStarting(AuthorityState.VOTING, "");
    assertEquals(AuthorityState.FAILED, condition.now().state());
  }

  /** Netty's WebSocket handler, which is not needed here, would fail on the 129th request. */
  @Test
  void servesManyPipelinedRequests() throws Exception {
    int requests = 1_000;
    try (Socket socket = connect()) {
      String request = "GET /health HTTP/1.1\r\nHost: test\r\n\r\n";
      socket.getOutputStream().write(request.repeat(requests).getBytes(StandardCharsets.US_ASCII));
      var lines =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      int answers = 0;
      while (answers < requests) {
        String line = lines.readLine();
        assertNotNull(line, () -> "closed before all were answered");
        answers += line.endsWith("HTTP/1.1 200 OK") ? 1 : 0;
      }
    }
  }

  @Test
  void heldConnectionsMakeRoomForAProbe() throws Exception {
    List<Socket> held = new ArrayList<>();
    try {
      for (int i = 0; i < NodeHttpServer.Limits.STATUS_ONLY.connectionsMax(); i++) {
        held.add(connect());
      }
      assertEquals(200, http.get("/health").statusCode());
      assertEquals(-1, held.getFirst().getInputStream().read());
      Socket last = held.getLast();
      last.getOutputStream()
          .write("GET /health HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String answer = new String(last.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
      assertTrue(answer.contains("200 OK"), answer);
    } finally {
      for (Socket socket : held) {
        socket.close();
      }
    }
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(20_000);
    return socket;
  }

  @ParameterizedTest
  @CsvSource({"/status,no status", "/metrics,no metrics"})
  void failedResponseBodyGivesInternalError(String path, String reason) throws Exception {
    HttpResponse<String> answer = http.get(path);
    assertEquals(500, answer.statusCode());
    assertTrue(JsonTrees.parse(answer.body()).path("error").asString().contains(reason));
  }
}
