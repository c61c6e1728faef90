package io.meshpay.web.server;

import static io.meshpay.web.server.TestCertificate.EC;
import static io.meshpay.web.server.TestCertificate.LOCAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.FreePorts;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.CertificateReloader;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the web node reads its PEM files, at startup and on renewal. */
@Tag("system")
final class CertificateTest {
  private static final String FAILING = "meshpay_web_certificate_reload_failing";

  @TempDir private Path folder;
  private TestCertificate root;
  private TestCertificate first;
  private TestCertificate renewed;
  private PemFiles live;

  @BeforeEach
  void issueCertificates() throws Exception {
    root = TestCertificate.selfSigned(folder, "root", EC, "DNS:root", 100);
    first = root.issue("first", LOCAL, 30);
    renewed = root.issue("renewed", LOCAL, 90);
    live = new PemFiles(folder.resolve("live.pem"), folder.resolve("live.key"));
    first.copyTo(live);
  }

  private static X509Certificate parse(TestCertificate pair) throws OperatorException {
    return TlsIdentity.readCertificates(pair.certificate()).getFirst();
  }

  /** Connects with a new context, so that no TLS session is resumed. */
  private SSLSocket connect(TestWebNode site) throws Exception {
    KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
    roots.load(null, null);
    roots.setCertificateEntry("root", parse(root));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(roots);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    SSLSocket socket =
        (SSLSocket)
            context
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), site.node().port());
    socket.startHandshake();
    return socket;
  }

  private void assertServes(TestCertificate expected, TestWebNode site) throws Exception {
    try (SSLSocket socket = connect(site)) {
      assertEquals(parse(expected), socket.getSession().getPeerCertificates()[0]);
    }
  }

  @Test
  void redirectsPlainHttpOnlyToItsOwnPages() throws Exception {
    int port = FreePorts.onLoopback(1).getFirst();
    String settings = "http.redirectPort = %d\n%s".formatted(port, TestWebNode.TLS);
    try (TestWebNode site = TestWebNode.start(folder, settings)) {
      Map<String, String> targets =
          Map.of("/till?x=1", "/till", "//example.org", "/", "/api/desk/x", "/");
      for (Map.Entry<String, String> each : targets.entrySet()) {
        URI uri = URI.create("http://127.0.0.1:" + port + each.getKey());
        HttpResponse<Void> response =
            site.client()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
        assertEquals(301, response.statusCode());
        assertEquals(
            "https://localhost" + each.getValue(), TestWebNode.header(response, "Location"));
      }
      try (TestWebNode second = TestWebNode.start(folder, settings)) {
        assertServes(first, second);
      }
    }
    assertThrows(
        OperatorException.class, () -> TestWebNode.start(folder, "http.redirectPort = " + port));
  }

  @Test
  void installsARenewalOnlyOnceBothFilesMatch() throws Exception {
    try (TestWebNode site = TestWebNode.start(folder, TestWebNode.TLS);
        SSLSocket earlier = connect(site)) {
      Files.write(live.certificate(), Files.readAllBytes(renewed.certificate()));
      Await.until(() -> site.statusPage("/status").body().contains("does not belong"));
      assertEquals(1, site.metric(FAILING));
      assertServes(first, site);

      Files.write(live.key(), Files.readAllBytes(renewed.key()));
      Await.until(() -> site.metric(FAILING) == 0);
      assertServes(renewed, site);
      assertEquals(
          parse(renewed).getNotAfter().toInstant().getEpochSecond(),
          (long) site.metric("meshpay_web_certificate_expiry_timestamp_seconds"));

      earlier.getOutputStream().write(TestWebNode.utf8("GET / HTTP/1.0\r\n\r\n"));
      String response = new String(earlier.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(response.contains("Strict-Transport-Security: max-age="), response);
      assertTrue(response.endsWith("wallet"), response);
    }
  }

  @Test
  void unfinishedHandshakesAreCountedAndMakeRoomForAPhone() throws Exception {
    List<Socket> stalled = new ArrayList<>();
    try (TestWebNode site =
        TestWebNode.start(folder, TestWebNode.TLS + "[limits]\nconnectionsMax = 4")) {
      for (int i = 0; i < 20; i++) {
        stalled.add(new Socket(InetAddress.getLoopbackAddress(), site.node().port()));
        // The start of a handshake record of 16 KiB.
        stalled.getLast().getOutputStream().write(new byte[] {22, 3, 1, 64, 0, 1});
      }
      Await.until(() -> site.metric("meshpay_web_http_connections_refused_total") == 16);
      assertEquals(4, site.metric("meshpay_web_http_connections"));
      Await.until(() -> site.metric("meshpay_web_http_buffered_bytes") > 0);
      try (SSLSocket phone = connect(site)) {
        for (Socket socket : stalled) {
          socket.close();
        }
        phone.getOutputStream().write(TestWebNode.utf8("GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
        assertEquals('H', phone.getInputStream().read());
        // An idle connection holds nothing, so it has no deadline either.
        Await.until(() -> site.metric("meshpay_web_http_buffered_bytes") == 0);
        assertEquals(1, site.metric("meshpay_web_http_connections"));
      }
    }
  }

  @Test
  void keepsTheOldPairWhenEitherFileIsTruncatedOrDamaged() throws Exception {
    CertificateReloader reloader = new CertificateReloader(live, "localhost", Instant::now);
    List<TlsIdentity> installed = new ArrayList<>();
    Random random = Seed.random();
    for (int round = 0; round < 100 * Seed.ROUNDS; round++) {
      renewed.copyTo(live);
      Path file = random.nextBoolean() ? live.key() : live.certificate();
      byte[] whole = Files.readAllBytes(file);
      // The last byte is a line feed, which is optional.
      byte[] part = Arrays.copyOf(whole, random.nextInt(whole.length - 1));
      if (part.length > 0 && random.nextBoolean()) {
        part[random.nextInt(part.length)] = (byte) random.nextInt();
      }
      Files.write(file, part);
      reloader.reload(installed::add);
      assertEquals(List.of(), installed);
      assertFalse(reloader.status().reloadProblem().isEmpty());
      assertEquals(List.of(parse(first)), reloader.current().chain());
    }
  }

  @Test
  void refusesAHalfWrittenIntermediate() throws IOException {
    String chain =
        Files.readString(first.certificate())
            + Files.readString(root.certificate()).substring(0, 200);
    Files.writeString(live.certificate(), chain);
    assertRefused("certificate 2 in", live, "localhost");
  }

  @Test
  void neverReplacesAValidCertificateWithAnExpiredOne() throws Exception {
    renewed.copyTo(live);
    Instant later = Instant.now().plus(Duration.ofDays(60));
    CertificateReloader reloader = new CertificateReloader(live, "localhost", () -> later);
    List<TlsIdentity> installed = new ArrayList<>();
    first.copyTo(live);
    reloader.reload(installed::add);
    assertEquals(List.of(), installed);
    assertTrue(reloader.status().reloadProblem().contains("expired"));
  }

  @Test
  void matchesNamesAsBrowsersDo() throws Exception {
    PemFiles files =
        root.issue("common", "DNS:*.Example.org,DNS:10.0.0.2,IP:10.0.0.1,IP:fd00::1", 9).files();
    for (String host : List.of("pay.example.org", "10.0.0.1", "[fd00::1]")) {
      assertEquals(1, TlsIdentity.read(files, host).chain().size());
    }
    for (String host : List.of("example.org", "a.pay.example.org", "common", "10.0.0.2")) {
      assertRefused("is not valid for " + host, files, host);
    }
  }

  @Test
  void readsTheKeyFormatsOfAcmeClientsButNoEncryptedKey() throws Exception {
    TestCertificate rsa = TestCertificate.selfSigned(folder, "rsa", "rsa:2048", LOCAL, 9);
    for (TestCertificate pair : List.of(rsa, first)) {
      pair.copyTo(live);
      assertEquals(List.of(parse(pair)), TlsIdentity.read(live, "localhost").chain());
      TestCertificate.openssl(
          folder, "pkey -traditional -out live.key -in " + pair.key().getFileName());
      assertEquals(List.of(parse(pair)), TlsIdentity.read(live, "localhost").chain());
    }
    TestCertificate.openssl(folder, "pkey -aes128 -passout pass:test -out live.key -in first.key");
    assertRefused("unencrypted", live, "localhost");
  }

  private static void assertRefused(String reason, PemFiles files, String host) {
    OperatorException refusal =
        assertThrows(OperatorException.class, () -> TlsIdentity.read(files, host));
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal.getMessage());
  }
}
