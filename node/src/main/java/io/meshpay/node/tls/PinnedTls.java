package io.meshpay.node.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.protocol.file.InputFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509KeyManager;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;

/**
 * A private key and its self-signed certificate, in one PEM file, for TLS between an operator's own
 * machines. The machines of a cluster share one for mutual TLS; a key per machine would add no
 * protection, because each also has the authority's signing key. A gateway has its own, and web
 * nodes get only the certificate.
 *
 * <p>A peer is trusted if and only if it has this certificate's key. Dates and host names are not
 * checked, so nothing expires, clocks may be wrong and addresses may change.
 */
public final class PinnedTls {
  /** The only protocol version that machines use. */
  public static final String PROTOCOL = "TLSv1.3";

  private static final int FILE_BYTES_MAX = 16 << 10;
  private static final String KEY_LABEL = "PRIVATE KEY";
  private static final String CERTIFICATE_LABEL = "CERTIFICATE";
  private static final int PEM_LINE_CHARS = 64;

  private final byte[] encodedKey;
  private final byte[] encodedCertificate;
  private final PrivateKey key;
  private final X509Certificate certificate;

  private PinnedTls(byte[] encodedKey, byte[] encodedCertificate) throws GeneralSecurityException {
    this.encodedKey = encodedKey;
    this.encodedCertificate = encodedCertificate;
    key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encodedKey));
    certificate = parseCertificate(encodedCertificate);
    requireMatchingKey();
  }

  private static X509Certificate parseCertificate(byte[] encoded) throws GeneralSecurityException {
    Certificate certificate =
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(encoded));
    certificate.verify(certificate.getPublicKey());
    return (X509Certificate) certificate;
  }

  /**
   * Returns the context of a client that accepts only one server.
   *
   * @param certificateFile holds the server's {@link #certificatePem}
   * @throws IOException if the file is missing or damaged
   */
  public static SSLContext clientContext(Path certificateFile) throws IOException {
    String text = new String(InputFile.readWhole(certificateFile, FILE_BYTES_MAX), US_ASCII);
    try {
      X509Certificate pinned = parseCertificate(decode(text, CERTIFICATE_LABEL));
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(null, new TrustManager[] {new PinnedTrustManager(pinned)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "%s is not a self-signed certificate (%s); copy it again from where it was created"
              .formatted(certificateFile, e.getMessage()),
          e);
    }
  }

  /** Creates a new key and certificate. */
  public static PinnedTls create() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair keys = generator.generateKeyPair();
      return new PinnedTls(keys.getPrivate().getEncoded(), SelfSignedCertificate.encode(keys));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this Java runtime cannot create a P-256 certificate", e);
    }
  }

  /** Derives the key from a secret, so that the machines that have the secret trust each other. */
  public static PinnedTls derive(byte[] secret) {
    X9ECParameters curve = CustomNamedCurves.getByName("secp256r1");
    try {
      // The hash is twice as long as the order, so the remainder has no bias (FIPS 186-5, A.2.1).
      MessageDigest hash = MessageDigest.getInstance("SHA-512");
      hash.update("MeshPay TLS key\0".getBytes(US_ASCII));
      BigInteger scalar =
          new BigInteger(1, hash.digest(secret))
              .mod(curve.getN().subtract(BigInteger.ONE))
              .add(BigInteger.ONE);
      var point = curve.getG().multiply(scalar).normalize();
      AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
      named.init(new ECGenParameterSpec("secp256r1"));
      ECParameterSpec parameters = named.getParameterSpec(ECParameterSpec.class);
      KeyFactory factory = KeyFactory.getInstance("EC");
      KeyPair keys =
          new KeyPair(
              factory.generatePublic(
                  new ECPublicKeySpec(
                      new ECPoint(
                          point.getAffineXCoord().toBigInteger(),
                          point.getAffineYCoord().toBigInteger()),
                      parameters)),
              factory.generatePrivate(new ECPrivateKeySpec(scalar, parameters)));
      return new PinnedTls(keys.getPrivate().getEncoded(), SelfSignedCertificate.encode(keys));
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this Java runtime cannot create a P-256 certificate", e);
    }
  }

  /**
   * Reads a file that {@link #write} wrote.
   *
   * @throws IOException if the file is missing or damaged, or other users have access to it
   */
  public static PinnedTls read(Path file) throws IOException {
    String text = new String(InputFile.readWhole(file, FILE_BYTES_MAX), US_ASCII);
    if (FilePermissions.isOpenToOthers(file)) {
      throw new IOException("other users have access to the TLS key; run: chmod 600 " + file);
    }
    try {
      return parse(text);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "%s is not a valid TLS key file (%s); copy it again from where it was created"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  static PinnedTls parse(String text) throws GeneralSecurityException {
    return new PinnedTls(decode(text, KEY_LABEL), decode(text, CERTIFICATE_LABEL));
  }

  /** Durably writes a new file that only its owner can read. It fails if the file exists. */
  public void write(Path file) throws IOException {
    FileAttribute<?>[] ownerOnly =
        file.getFileSystem().supportedFileAttributeViews().contains("posix")
            ? new FileAttribute<?>[] {
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
            }
            : new FileAttribute<?>[0];
    try (FileChannel channel = FileChannel.open(file, Set.of(CREATE_NEW, WRITE), ownerOnly)) {
      DurableFiles.writeAndForce(channel, ByteBuffer.wrap(pem().getBytes(US_ASCII)));
    }
    DurableFiles.forceFolderOf(file);
  }

  /** Returns the contents of the file, which include the private key. */
  public String pem() {
    return encode(KEY_LABEL, encodedKey) + certificatePem();
  }

  /** Returns only the certificate, which is not secret. */
  public String certificatePem() {
    return encode(CERTIFICATE_LABEL, encodedCertificate);
  }

  /** Returns a key manager that presents the certificate, as a server or as a client. */
  public X509KeyManager keyManager() {
    return (X509KeyManager) keyManagerFactory().getKeyManagers()[0];
  }

  /** Returns a factory of {@link #keyManager}. */
  public KeyManagerFactory keyManagerFactory() {
    try {
      // The store exists only in memory. Unlike PKCS12, JKS spends no time on key derivation.
      KeyStore store = KeyStore.getInstance("JKS");
      char[] password = new char[0];
      store.load(null, password);
      store.setKeyEntry("pinned", key, password, new Certificate[] {certificate});
      KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
      factory.init(store, password);
      return factory;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this Java runtime cannot load the TLS key", e);
    }
  }

  /** Returns a trust manager that accepts only this certificate. */
  public X509ExtendedTrustManager trustManager() {
    return new PinnedTrustManager(certificate);
  }

  private void requireMatchingKey() throws GeneralSecurityException {
    Signature signature = Signature.getInstance(SelfSignedCertificate.SIGNATURE_ALGORITHM);
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    if (!signature.verify(signed)) {
      throw new GeneralSecurityException("the private key does not belong to the certificate");
    }
  }

  /** Encodes one PEM block; see RFC 7468. */
  private static String encode(String label, byte[] bytes) {
    String body = Base64.getMimeEncoder(PEM_LINE_CHARS, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  private static byte[] decode(String text, String label) throws GeneralSecurityException {
    String begin = "-----BEGIN " + label + "-----";
    int start = text.indexOf(begin);
    int end = start < 0 ? -1 : text.indexOf("-----END " + label + "-----", start + begin.length());
    if (end < 0) {
      throw new GeneralSecurityException("it has no " + label + " block");
    }
    try {
      return Base64.getMimeDecoder().decode(text.substring(start + begin.length(), end));
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("its " + label + " block is not Base64", e);
    }
  }
}
