package io.meshpay.web.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.web.config.WebConfig;
import io.meshpay.web.server.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("sets the JVM's trust store")
final class TlsCertificateCheckTest {
  private static final String HOST = "pay.example.org";

  @TempDir private Path folder;
  private Path root;

  @BeforeEach
  void issueChain() throws Exception {
    TestCertificate issuer =
        TestCertificate.selfSigned(folder, "root", TestCertificate.EC, "DNS:root", 100);
    TestCertificate intermediate = issuer.issue("intermediate", "DNS:intermediate", 100);
    TestCertificate leaf = intermediate.issue("leaf", "DNS:" + HOST, 30);
    root = issuer.certificate();
    Files.writeString(
        folder.resolve("fullchain.pem"),
        Files.readString(leaf.certificate()) + Files.readString(intermediate.certificate()));
  }

  private String check(String host, String certificate, @Nullable Path roots, int daysFromNow)
      throws Exception {
    String toml =
        "name='a'\ncommittee='c'\nurl='https://%s'\ntls={certificate='%s',key='leaf.key'}"
            .formatted(host, certificate);
    WebConfig config = WebConfig.read(Files.writeString(folder.resolve("web.toml"), toml));
    return TlsCertificateCheck.run(config, roots, Instant.now().plus(Duration.ofDays(daysFromNow)))
        .stream()
        .map(finding -> finding.check() + " " + finding.result().name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }

  @Test
  void warnsBeforeExpiryAndFailsAfterIt() throws Exception {
    assertEquals("certificate ok, expiry ok, chain ok", check(HOST, "fullchain.pem", root, 0));
    assertEquals(
        "certificate ok, expiry warning, chain ok", check(HOST, "fullchain.pem", root, 20));
    assertEquals("certificate ok, expiry error, chain ok", check(HOST, "fullchain.pem", root, 31));
  }

  @Test
  void failsWithoutTheIntermediateOrATrustedRoot() throws Exception {
    assertEquals("certificate ok, expiry ok, chain error", check(HOST, "leaf.pem", root, 0));
    assertEquals("certificate ok, expiry ok, chain error", check(HOST, "fullchain.pem", null, 0));
  }

  @Test
  void failsIfJavaTrustsNoRoot() throws Exception {
    System.setProperty("javax.net.ssl.trustStore", "NONE");
    try {
      assertEquals("certificate ok, expiry ok, chain error", check(HOST, "fullchain.pem", null, 0));
    } finally {
      System.clearProperty("javax.net.ssl.trustStore");
    }
  }

  @Test
  void failsForAnotherName() throws Exception {
    assertEquals("certificate error", check("other.example.org", "fullchain.pem", root, 0));
  }
}
