package io.meshpay.node.tls;

import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.InputFile;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.impl.KeyStoreHelper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** A certificate chain and the private key that belongs to it, read from PEM files and verified. */
public final class TlsIdentity {
  private static final int FILE_BYTES_MAX = 256 * 1024;

  /** RFC 7468, section 5. The end marker is optional, so that a truncated block fails to parse. */
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*(-----END CERTIFICATE-----)?");

  /** The tags of GeneralName (RFC 5280, 4.2.1.6). */
  private static final Integer DNS_NAME = 2;

  private static final Integer IP_ADDRESS = 7;

  private final List<X509Certificate> chain;
  private final KeyCertOptions options;

  private TlsIdentity(List<X509Certificate> chain, KeyCertOptions options) {
    this.chain = chain;
    this.options = options;
  }

  /**
   * Reads both files.
   *
   * @param host the name or address that the certificate must cover; null for any
   * @throws OperatorException if a file is unreadable or incomplete, the key belongs to another
   *     certificate, or the certificate is for another host
   */
  public static TlsIdentity read(PemFiles files, @Nullable String host) throws OperatorException {
    byte[] certificates = readFile(files.certificate(), "certificate");
    List<X509Certificate> chain = parse(certificates, files.certificate());
    PemKeyCertOptions options =
        new PemKeyCertOptions()
            .setCertValue(Buffer.buffer(certificates))
            .setKeyValue(Buffer.buffer(readFile(files.key(), "private key")));
    if (!belongsTo(privateKey(options, files), chain.getFirst())) {
      throw OperatorException.configuration(
          ("the key in %s does not belong to the first certificate in %s; copy both files from"
                  + " the same renewal")
              .formatted(files.key(), files.certificate()));
    }
    if (host != null) {
      requireHost(chain.getFirst(), host, files.certificate());
    }
    return new TlsIdentity(chain, options);
  }

  /** Reads the certificates of a PEM file; there is at least one. */
  public static List<X509Certificate> readCertificates(Path file) throws OperatorException {
    return parse(readFile(file, "certificate"), file);
  }

  /**
   * Returns a client context that trusts only the key of a file's first certificate, under any
   * name.
   */
  public static SSLContext pinning(Path certificate) throws OperatorException {
    return context(new PinnedTrustManager(readCertificates(certificate).getFirst()));
  }

  /**
   * Returns a client context that trusts what a file's certificates have issued for the server's
   * name.
   */
  public static SSLContext trusting(Path roots) throws OperatorException {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate root : readCertificates(roots)) {
        store.setCertificateEntry("root-" + store.size(), root);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return context(factory.getTrustManagers());
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("every JDK has a key store and PKIX", e);
    }
  }

  private static SSLContext context(TrustManager... trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
  }

  /** Returns the server's certificate, followed by the intermediate certificates. */
  public List<X509Certificate> chain() {
    return chain;
  }

  /** Returns the expiry of the server's certificate. */
  public Instant expiry() {
    return chain.getFirst().getNotAfter().toInstant();
  }

  /** Returns whether the time is within the validity period of the server's certificate. */
  public boolean isValidAt(Instant time) {
    return !time.isBefore(chain.getFirst().getNotBefore().toInstant()) && !time.isAfter(expiry());
  }

  public KeyCertOptions options() {
    return options;
  }

  private static byte[] readFile(Path file, String what) throws OperatorException {
    try {
      return InputFile.readWhole(file, FILE_BYTES_MAX);
    } catch (IOException e) {
      throw CommitteeFiles.unreadable(file, what, e);
    }
  }

  private static List<X509Certificate> parse(byte[] pem, Path file) throws OperatorException {
    String text = new String(pem, StandardCharsets.ISO_8859_1);
    List<X509Certificate> chain = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (MatchResult block : CERTIFICATE.matcher(text).results().toList()) {
        byte[] bytes = block.group().getBytes(StandardCharsets.ISO_8859_1);
        chain.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(bytes)));
      }
    } catch (CertificateException e) {
      throw OperatorException.configuration(
          "certificate %d in %s is incomplete or damaged; copy the file again"
              .formatted(chain.size() + 1, file));
    }
    if (chain.isEmpty()) {
      throw OperatorException.configuration(
          file + " contains no certificate; expected PEM text with BEGIN CERTIFICATE");
    }
    return List.copyOf(chain);
  }

  /** Uses the parser of Vert.x, which reads PKCS #8, PKCS #1 and SEC 1 keys. */
  @SuppressWarnings("NullAway") // Vert.x uses its instance only to read paths, and there are none.
  private static PrivateKey privateKey(PemKeyCertOptions options, PemFiles files)
      throws OperatorException {
    try {
      KeyStore store = options.loadKeyStore(null);
      return (PrivateKey)
          store.getKey(store.aliases().nextElement(), KeyStoreHelper.DUMMY_PASSWORD.toCharArray());
    } catch (Exception e) { // The parser declares Exception, and its messages may quote the key.
      throw OperatorException.configuration(
          "%s contains no complete, unencrypted RSA or EC private key in PEM format for %s"
              .formatted(files.key(), files.certificate()));
    }
  }

  /** Signs a message with the key and verifies it with the certificate. Vert.x does not check. */
  private static boolean belongsTo(PrivateKey key, X509Certificate certificate) {
    byte[] message = "MeshPay key pair check".getBytes(StandardCharsets.US_ASCII);
    String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    try {
      Signature signer = Signature.getInstance(algorithm);
      signer.initSign(key);
      signer.update(message);
      Signature verifier = Signature.getInstance(algorithm);
      verifier.initVerify(certificate.getPublicKey());
      verifier.update(message);
      return verifier.verify(signer.sign());
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Matches as browsers do (RFC 9525, 6.3): only alternative names count, not the common name. */
  private static void requireHost(X509Certificate certificate, String host, Path file)
      throws OperatorException {
    Collection<List<?>> entries;
    try {
      entries = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      entries = null;
    }
    List<String> names = new ArrayList<>();
    for (List<?> entry : entries == null ? List.<List<?>>of() : entries) {
      if (entry.get(1) instanceof String name) {
        if (covers(entry.getFirst(), name, host)) {
          return;
        }
        names.add(name);
      }
    }
    throw OperatorException.configuration(
        "the certificate in %s is not valid for %s, the host of url; its alternative names are: %s"
            .formatted(file, host, names.isEmpty() ? "none" : String.join(", ", names)));
  }

  private static boolean covers(Object tag, String name, String host) {
    InetAddress address;
    try {
      address = InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException notALiteral) {
      String wildcard = host.replaceFirst("^[^.]+\\.", "*.");
      return DNS_NAME.equals(tag)
          && (name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
    }
    return IP_ADDRESS.equals(tag) && name.equals(address.getHostAddress());
  }
}
