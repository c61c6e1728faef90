package io.meshpay.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.http.NodeHttpServer.Limits;
import io.meshpay.node.run.VertxFutures;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManualTest {
  private final Vertx vertx = Vertx.vertx();
  @TempDir private Path home;
  private int port;

  @BeforeEach
  void serveAPackage() throws Exception {
    Files.createDirectory(home.resolve("runtime"));
    port =
        new NodeHttpServer(vertx, Limits.STATUS_ONLY, Manual.in(home)::serve)
            .listen("127.0.0.1", 0);
  }

  @AfterEach
  void stop() throws Exception {
    VertxFutures.await(vertx.close(), 20_000);
  }

  /** Uses a socket, so that no client normalises the path. */
  private String expect(int code, String request) throws Exception {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(20_000);
      socket
          .getOutputStream()
          .write((request + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(response.startsWith("HTTP/1.0 " + code), request + ": " + response);
      assertTrue(response.contains("Content-Security-Policy: default-src 'self';"), response);
      return response.split("\r\n\r\n", 2)[1].strip();
    }
  }

  @Test
  void saysHowToBuildAMissingManual() throws Exception {
    assertEquals(Manual.NOT_BUILT, expect(404, "GET /docs/"));
  }

  @Test
  void servesTheSiteAndNothingOutsideIt() throws Exception {
    Path site = Files.createDirectory(home.resolve("manual"));
    Files.writeString(site.resolve("index.html"), "home");
    Files.writeString(site.resolve("404.html"), "missing");
    Path key = Files.writeString(home.resolve("key"), "secret");

    // More requests than the quota admits at once.
    for (int i = 0; i < 30; i++) {
      assertEquals("home", expect(200, "GET /docs/?" + i));
    }
    assertEquals("", expect(200, "HEAD /docs/index.html"));
    expect(405, "POST /docs/");
    for (String path : new String[] {"key", "../key", "%2e%2e/key", "..%2fkey", key.toString()}) {
      assertEquals("missing", expect(404, "GET /docs/" + path));
    }
  }
}
