package io.meshpay.web.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.http.NodeHealth;
import io.meshpay.node.http.NodeHttpServer;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.http.StatusClient.Credentials;
import io.meshpay.node.http.StatusPages;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.testing.Await;
import io.meshpay.web.config.WebConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class StatusAccessTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir private Path folder;

  @Test
  void theTokenGuardsEverythingButTheProbes() throws Exception {
    TestCertificate root =
        TestCertificate.selfSigned(folder, "root", TestCertificate.EC, "DNS:root", 2);
    TestCertificate leaf = root.issue("leaf", TestCertificate.LOCAL, 1);
    StatusAccess access =
        new StatusAccess(Files.writeString(folder.resolve("token"), TOKEN + "\n"), leaf.files());
    Vertx vertx = Vertx.vertx();
    try {
      StatusPages pages =
          new StatusPages(
              () -> new NodeHealth(true, true, "SERVING", ""),
              () -> Future.succeededFuture(JsonTrees.object().put("state", "SERVING")),
              _ -> Future.failedFuture("no metrics"));
      int port =
          NodeHttpServer.forStatus(vertx, pages)
              .protect(access, null, new SimpleMeterRegistry())
              .listen("127.0.0.1", 0);
      String origin = "https://127.0.0.1:" + port;

      for (String token : Arrays.asList(null, TOKEN + "0", TOKEN.substring(1))) {
        try (var client =
            new StatusClient(
                origin, new Credentials(token, TlsIdentity.trusting(root.certificate())))) {
          // On a busy machine, a JVM's first TLS handshake can outlast the client's timeout.
          Await.until(() -> client.isReady() && client.isReady("/health"));
          assertTrue(assertThrows(IOException.class, client::status).toString().endsWith("401"));
          assertTrue(assertThrows(IOException.class, client::metrics).toString().endsWith("401"));
        }
      }
      try (var own = access.client("127.0.0.1", port);
          var distrusting = new StatusClient(origin, new Credentials(TOKEN, null));
          var plain = new StatusClient("127.0.0.1", port)) {
        assertEquals("SERVING", own.status().path("state").asString());
        assertFalse(distrusting.isReady() || plain.isReady());
      }
    } finally {
      VertxFutures.await(vertx.close(), 10_000);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "short", TOKEN + "\nsecond line"})
  void anUnusableTokenIsRefused(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("token"), text);

    assertThrows(OperatorException.class, () -> StatusAccess.readToken(file));
  }

  @Test
  void theSettingsSurviveARewrite() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("web.toml"),
            "name = 'a'\ncommittee = 'c'\nstatus = {tokenFile = 't', certificate = 'c.pem', key = 'k.pem'}");

    Files.writeString(file, WebConfig.read(file).toToml());

    assertEquals(
        new StatusAccess(
            folder.resolve("t"), new PemFiles(folder.resolve("c.pem"), folder.resolve("k.pem"))),
        WebConfig.read(file).status().access());
  }
}
