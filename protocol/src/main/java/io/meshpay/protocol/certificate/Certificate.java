package io.meshpay.protocol.certificate;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.order.Order;
import java.util.Collection;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A payment order together with the votes of a quorum of authorities. A valid certificate proves
 * that the payment is final, and can be verified offline with the committee file. An instance of
 * this type is well formed but not necessarily valid; use {@link CertificateCheck} to verify it.
 */
public sealed interface Certificate
    permits TransferCertificate, WithdrawalCertificate, DepositCertificate, ThawCertificate {
  /** Returns the epoch that the certificate claims to belong to. */
  long epoch();

  /** Returns the certified order. */
  Order order();

  /**
   * Returns the votes. A valid certificate has at most one per authority, in ascending order of
   * authority index.
   */
  List<SignedLeaf> votes();

  /**
   * Builds the certificate for an order from votes that the caller has verified.
   *
   * @param votes the votes, in any order
   * @param createdAtMicros the current time; stored only in withdrawal certificates
   */
  static Certificate of(
      Committee committee, Order order, Collection<SignedLeaf> votes, long createdAtMicros) {
    return CertificateAssembler.assemble(committee, order, votes, createdAtMicros);
  }

  /** Returns the encoded length in bytes, including the header. */
  default int encodedLength() {
    return CertificateCodec.encodedLength(this);
  }

  /**
   * Encodes the certificate at {@code offset}.
   *
   * @return the number of bytes written
   */
  default int encode(MutableDirectBuffer buffer, int offset) {
    return CertificateCodec.encode(this, buffer, offset);
  }

  /** Returns the encoded certificate. */
  default byte[] toBytes() {
    byte[] bytes = new byte[encodedLength()];
    encode(Buffers.of(bytes), 0);
    return bytes;
  }

  /**
   * Decodes a certificate that occupies exactly {@code length} bytes.
   *
   * @throws MalformedMessageException if {@link CertificateShape} rejects the bytes
   */
  static Certificate decode(DirectBuffer buffer, int offset, int length)
      throws MalformedMessageException {
    return CertificateCodec.decode(buffer, offset, length);
  }
}
