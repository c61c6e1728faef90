package io.meshpay.committee.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class AuthorityHttpClientTest {
  @Test
  void timeoutNamesTheRequestAndTheRemedy() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        AuthorityHttpClient http = new AuthorityHttpClient("127.0.0.1", silent.getLocalPort())) {
      String message =
          String.valueOf(
              assertThrows(HttpTimeoutException.class, () -> http.metrics(Duration.ofSeconds(1)))
                  .getMessage());
      assertTrue(
          message.contains(silent.getLocalPort() + "/metrics did not respond within 1 s"), message);
      assertTrue(message.contains("Check its log"), message);
    }
  }

  @Test
  void repeatsRequestThatTheServerDropsAsIdle() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/metrics",
        exchange -> {
          try (exchange) {
            // Two are dropped, because the JDK's client may repeat a request once by itself.
            if (requests.incrementAndGet() <= 2) {
              Thread.sleep(1_100);
            } else {
              exchange.sendResponseHeaders(200, 1);
              exchange.getResponseBody().write('m');
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    server.start();
    try (var http = new AuthorityHttpClient("127.0.0.1", server.getAddress().getPort())) {
      assertEquals("m", http.metrics(AuthorityHttpClient.UNDER_LOAD_TIMEOUT));
    } finally {
      server.stop(0);
    }
  }
}
