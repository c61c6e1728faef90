package io.meshpay.node.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.Signature;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERGeneralizedTime;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** Encodes a self-signed X.509 certificate (RFC 5280, section 4.1) that never expires. */
final class SelfSignedCertificate {
  static final String SIGNATURE_ALGORITHM = "SHA256withECDSA";

  private static final String NOT_BEFORE = "700101000000Z";

  /** Means "no well-defined expiration date"; see RFC 5280, section 4.1.2.5. */
  private static final String NOT_AFTER = "99991231235959Z";

  private static final int SERIAL_NUMBER_BITS = 120;

  private SelfSignedCertificate() {}

  /** Returns the DER encoding of a certificate for an elliptic-curve key pair. */
  static byte[] encode(KeyPair keys) throws GeneralSecurityException, IOException {
    X500Name name = new X500Name("CN=MeshPay");
    AlgorithmIdentifier algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
    V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
    fields.setSerialNumber(
        new ASN1Integer(
            new BigInteger(SERIAL_NUMBER_BITS, new SecureRandom()).setBit(SERIAL_NUMBER_BITS)));
    fields.setIssuer(name);
    fields.setSubject(name);
    fields.setStartDate(new Time(new DERUTCTime(NOT_BEFORE)));
    fields.setEndDate(new Time(new DERGeneralizedTime(NOT_AFTER)));
    fields.setSubjectPublicKeyInfo(SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
    fields.setSignature(algorithm);
    TBSCertificate body = fields.generateTBSCertificate();

    Signature signer = Signature.getInstance(SIGNATURE_ALGORITHM);
    signer.initSign(keys.getPrivate());
    signer.update(body.getEncoded(ASN1Encoding.DER));
    return new DERSequence(new ASN1Encodable[] {body, algorithm, new DERBitString(signer.sign())})
        .getEncoded(ASN1Encoding.DER);
  }
}
