package io.meshpay.node.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PinnedTlsTest {
  private static final PinnedTls TLS = PinnedTls.create();

  @TempDir Path folder;

  private static X509Certificate[] chainOf(PinnedTls tls) {
    return tls.keyManager().getCertificateChain(tls.keyManager().getClientAliases("EC", null)[0]);
  }

  @Test
  void theFileIsPrivateAndIsNeverOverwritten() throws Exception {
    Path file = folder.resolve("tls.pem");
    TLS.write(file);
    assertFalse(FilePermissions.isOpenToOthers(file));
    assertThrows(FileAlreadyExistsException.class, () -> PinnedTls.create().write(file));
    assertEquals(TLS.pem(), PinnedTls.read(file).pem());

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertRefused(file, "chmod 600");
  }

  @Test
  void onlyThePinnedCertificateIsTrustedAndItNeverExpires() throws Exception {
    TLS.trustManager().checkClientTrusted(chainOf(TLS), "EC");
    X509Certificate own = chainOf(TLS)[0];
    X509Certificate other = chainOf(PinnedTls.create())[0];
    for (X509Certificate[] chain : new X509Certificate[][] {{}, {other}, {other, own}}) {
      assertThrows(
          CertificateException.class, () -> TLS.trustManager().checkClientTrusted(chain, "EC"));
      assertThrows(
          CertificateException.class, () -> TLS.trustManager().checkServerTrusted(chain, "EC"));
    }
    assertEquals(Instant.EPOCH, own.getNotBefore().toInstant());
    assertEquals(Instant.parse("9999-12-31T23:59:59Z"), own.getNotAfter().toInstant());
  }

  @Test
  void aKeyOfAnotherCertificateIsRefused() throws Exception {
    Path file = folder.resolve("tls.pem");
    TLS.write(file);
    String other = PinnedTls.create().pem();
    Files.writeString(file, other.substring(0, other.indexOf("-----BEGIN CERT")) + TLS.pem());
    assertRefused(file, "does not belong to the certificate");
  }

  @Test
  void aDamagedFileIsRefusedOrStillHasTheSameKey() {
    Random random = Seed.random();
    int refused = 0;
    for (int round = 0; round < 200 * Seed.ROUNDS; round++) {
      StringBuilder text = new StringBuilder(TLS.pem());
      int at = random.nextInt(text.length());
      switch (random.nextInt(3)) {
        case 0 -> text.setLength(at);
        case 1 -> text.deleteCharAt(at);
        default -> text.setCharAt(at, (char) random.nextInt(128));
      }
      try {
        assertEquals(
            chainOf(TLS)[0].getPublicKey(),
            chainOf(PinnedTls.parse(text.toString()))[0].getPublicKey());
      } catch (GeneralSecurityException expected) {
        refused++;
      }
    }
    assertTrue(refused > 0);
  }

  private static void assertRefused(Path file, String reason) {
    String message =
        String.valueOf(assertThrows(IOException.class, () -> PinnedTls.read(file)).getMessage());
    assertTrue(message.contains(reason) && message.contains(file.toString()), message);
  }
}
