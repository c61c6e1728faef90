package io.meshpay.protocol.message;

import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.sbe.AccountInfoRequestDecoder;
import io.meshpay.protocol.sbe.ArrivalRequestDecoder;
import io.meshpay.protocol.sbe.ConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.ConflictRequestDecoder;
import io.meshpay.protocol.sbe.HistoryRequestDecoder;
import io.meshpay.protocol.sbe.RecertifyRequestDecoder;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.SettlementRequestDecoder;
import io.meshpay.protocol.sbe.SyncRequestDecoder;
import io.meshpay.protocol.sbe.ThawCertificateDecoder;
import io.meshpay.protocol.sbe.ThawOrderDecoder;
import io.meshpay.protocol.sbe.ThawReceiptRequestDecoder;
import io.meshpay.protocol.sbe.ThawRequestDecoder;
import io.meshpay.protocol.sbe.TransferCertificateDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.TransferRequestDecoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalRequestDecoder;
import io.meshpay.protocol.value.PublicKey;
import org.agrona.DirectBuffer;

/**
 * Finds the account that determines the shard of a request: the payer of an order or certificate,
 * or the account of a query or settlement. It does not allocate, and does not validate more of the
 * untrusted bytes than it needs to stay within them.
 */
public final class MessageAccount {
  /** The result for a message that concerns no single account, or is too short. */
  public static final int NONE = -1;

  private MessageAccount() {}

  /** Returns the position of the account's key in the buffer, or {@link #NONE}. */
  public static int find(DirectBuffer buffer, int offset, int length) {
    int end = offset + length;
    int field =
        switch (Layout.template(buffer, offset, end)) {
          case TransferRequestDecoder.TEMPLATE_ID ->
              TransferRequestDecoder.orderEncodingOffset()
                  + TransferOrderDecoder.senderEncodingOffset();
          case WithdrawalRequestDecoder.TEMPLATE_ID ->
              WithdrawalRequestDecoder.orderEncodingOffset()
                  + WithdrawalOrderDecoder.senderEncodingOffset();
          case ThawRequestDecoder.TEMPLATE_ID ->
              ThawRequestDecoder.orderEncodingOffset() + ThawOrderDecoder.payerEncodingOffset();
          case ConfirmationRequestDecoder.TEMPLATE_ID ->
              payer(buffer, offset, end, ConfirmationRequestDecoder.BLOCK_LENGTH);
          case RecertifyRequestDecoder.TEMPLATE_ID ->
              payer(buffer, offset, end, RecertifyRequestDecoder.BLOCK_LENGTH);
          case ThawReceiptRequestDecoder.TEMPLATE_ID ->
              payer(buffer, offset, end, ThawReceiptRequestDecoder.BLOCK_LENGTH);
          case SettlementDecoder.TEMPLATE_ID -> SettlementDecoder.accountEncodingOffset();
          case SettlementRequestDecoder.TEMPLATE_ID ->
              SettlementRequestDecoder.accountEncodingOffset();
          case AccountInfoRequestDecoder.TEMPLATE_ID ->
              AccountInfoRequestDecoder.accountEncodingOffset();
          case ConflictRequestDecoder.TEMPLATE_ID -> ConflictRequestDecoder.accountEncodingOffset();
          case SyncRequestDecoder.TEMPLATE_ID -> SyncRequestDecoder.accountEncodingOffset();
          case HistoryRequestDecoder.TEMPLATE_ID -> HistoryRequestDecoder.accountEncodingOffset();
          case ArrivalRequestDecoder.TEMPLATE_ID -> ArrivalRequestDecoder.accountEncodingOffset();
          default -> NONE;
        };
    return field == NONE || HEADER_BYTES + field + PublicKey.BYTES > length
        ? NONE
        : offset + HEADER_BYTES + field;
  }

  /** Locates the payer of the certificate after a block, relative to the start of that block. */
  private static int payer(DirectBuffer buffer, int offset, int end, int blockBytes) {
    int certificate = HEADER_BYTES + blockBytes + VAR_DATA_LENGTH_BYTES;
    if (certificate > end - offset) {
      return NONE;
    }
    return switch (Layout.template(buffer, offset + certificate, end)) {
      case TransferCertificateDecoder.TEMPLATE_ID ->
          certificate
              + TransferCertificateDecoder.orderEncodingOffset()
              + TransferOrderDecoder.senderEncodingOffset();
      case WithdrawalCertificateDecoder.TEMPLATE_ID ->
          certificate
              + WithdrawalCertificateDecoder.orderEncodingOffset()
              + WithdrawalOrderDecoder.senderEncodingOffset();
      case ThawCertificateDecoder.TEMPLATE_ID ->
          certificate
              + ThawCertificateDecoder.orderEncodingOffset()
              + ThawOrderDecoder.payerEncodingOffset();
      default -> NONE;
    };
  }
}
