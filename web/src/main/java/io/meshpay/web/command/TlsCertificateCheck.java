package io.meshpay.web.command;

import io.meshpay.command.Finding;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.CertificateStatus;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Checks whether phones will accept the web node's certificate. It needs no network. */
final class TlsCertificateCheck {
  private TlsCertificateCheck() {}

  /**
   * @param roots a PEM file of trusted root certificates; null for those of the Java runtime
   */
  static List<Finding> run(WebConfig config, @Nullable Path roots, Instant now)
      throws OperatorException, IOException {
    PemFiles files = config.tls();
    if (files == null) {
      return List.of(
          Finding.warning(
              "certificate",
              config.isDemo()
                  ? "demo mode serves plain HTTP; do not use real money"
                  : "plain HTTP serves only this machine; set [tls] for phones"));
    }
    TlsIdentity identity;
    try {
      identity = TlsIdentity.read(files, config.host());
    } catch (OperatorException e) {
      return List.of(Finding.error("certificate", FailureText.describe(e)));
    }
    return List.of(
        Finding.ok("certificate", "it is for " + config.host() + ", and matches the key"),
        expiry(identity, now),
        chain(identity.chain(), roots));
  }

  private static Finding expiry(TlsIdentity identity, Instant now) {
    if (!identity.isValidAt(now)) {
      return Finding.error(
          "expiry",
          "the certificate is valid only from %s to %s; renew it, or correct the clock"
              .formatted(
                  identity.chain().getFirst().getNotBefore().toInstant(), identity.expiry()));
    }
    long days = Duration.between(now, identity.expiry()).toDays();
    String text = "the certificate expires in %d days, at %s".formatted(days, identity.expiry());
    return days < CertificateStatus.WARNING_DAYS
        ? Finding.warning("expiry", text + "; renew it while you have internet access")
        : Finding.ok("expiry", text);
  }

  private static Finding chain(List<X509Certificate> chain, @Nullable Path roots)
      throws OperatorException, IOException {
    try {
      X509TrustManager trust = trustManager(roots);
      // Without a root, PKIXValidator throws a RuntimeException.
      if (trust.getAcceptedIssuers().length == 0) {
        return Finding.error(
            "chain",
            "it cannot be checked, because Java trusts no root certificate; name a file of them"
                + " with --roots");
      }
      // "UNKNOWN" is the key exchange of TLS 1.3 (sun.security.validator.EndEntityChecker).
      trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      return Finding.ok("chain", "it leads to a trusted root");
    } catch (GeneralSecurityException e) {
      return Finding.error(
          "chain",
          ("no valid chain leads from \"%s\" to a trusted root. Use a public certificate with all"
                  + " its intermediates (fullchain.pem), because offline phones cannot fetch them")
              .formatted(chain.getLast().getIssuerX500Principal().getName()));
    }
  }

  private static X509TrustManager trustManager(@Nullable Path roots)
      throws GeneralSecurityException, OperatorException, IOException {
    KeyStore store = null;
    if (roots != null) {
      store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate root : TlsIdentity.readCertificates(roots)) {
        store.setCertificateEntry("root-" + store.size(), root);
      }
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }
}
