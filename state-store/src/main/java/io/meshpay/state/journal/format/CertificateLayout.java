package io.meshpay.state.journal.format;

import io.meshpay.protocol.certificate.CertificateShape;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.sbe.DepositCertificateDecoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.ThawCertificateDecoder;
import io.meshpay.protocol.sbe.TransferCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateDecoder;
import org.agrona.DirectBuffer;

/** Locates the order within an encoded certificate. */
public final class CertificateLayout {
  private CertificateLayout() {}

  /**
   * Returns the kind of order in an encoded certificate, or NONE if the bytes are not a
   * certificate.
   */
  public static OrderKind orderKind(DirectBuffer document, int offset, int length) {
    return switch (CertificateShape.check(document, offset, length)) {
      case TransferCertificateDecoder.TEMPLATE_ID -> OrderKind.TRANSFER;
      case WithdrawalCertificateDecoder.TEMPLATE_ID -> OrderKind.WITHDRAWAL;
      case DepositCertificateDecoder.TEMPLATE_ID -> OrderKind.DEPOSIT;
      case ThawCertificateDecoder.TEMPLATE_ID -> OrderKind.THAW;
      default -> OrderKind.NONE;
    };
  }

  /** Returns the offset of the order in an encoded certificate of this kind. */
  public static int orderOffset(OrderKind kind) {
    return Layout.HEADER_BYTES
        + switch (kind) {
          case TRANSFER -> TransferCertificateDecoder.orderEncodingOffset();
          case WITHDRAWAL -> WithdrawalCertificateDecoder.orderEncodingOffset();
          case DEPOSIT -> DepositCertificateDecoder.orderEncodingOffset();
          case THAW -> ThawCertificateDecoder.orderEncodingOffset();
          default ->
              throw new IllegalArgumentException("no certificate type for order kind " + kind);
        };
  }
}
