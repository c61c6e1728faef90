package io.meshpay.pipeline.request;

import io.meshpay.pipeline.request.FrameDestination.Undeliverable;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.message.MessageShape;
import io.meshpay.protocol.sbe.AccountInfoRequestDecoder;
import io.meshpay.protocol.sbe.AccountInfoResponseDecoder;
import io.meshpay.protocol.sbe.ArrivalRequestDecoder;
import io.meshpay.protocol.sbe.ArrivalResponseDecoder;
import io.meshpay.protocol.sbe.ChainRequestDecoder;
import io.meshpay.protocol.sbe.ChainResponseDecoder;
import io.meshpay.protocol.sbe.ChangeRequestDecoder;
import io.meshpay.protocol.sbe.ChangeResponseDecoder;
import io.meshpay.protocol.sbe.ConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.ConfirmationResponseDecoder;
import io.meshpay.protocol.sbe.ConflictRequestDecoder;
import io.meshpay.protocol.sbe.ConflictResponseDecoder;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.sbe.ExecutionsRequestDecoder;
import io.meshpay.protocol.sbe.ExecutionsResponseDecoder;
import io.meshpay.protocol.sbe.GossipDecoder;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import io.meshpay.protocol.sbe.HistoryRequestDecoder;
import io.meshpay.protocol.sbe.HistoryResponseDecoder;
import io.meshpay.protocol.sbe.LinkRequestDecoder;
import io.meshpay.protocol.sbe.LinkResponseDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.RecertifyRequestDecoder;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.SettlementRequestDecoder;
import io.meshpay.protocol.sbe.SettlementResponseDecoder;
import io.meshpay.protocol.sbe.ShardMapResponseDecoder;
import io.meshpay.protocol.sbe.SurveyResponseDecoder;
import io.meshpay.protocol.sbe.SyncRequestDecoder;
import io.meshpay.protocol.sbe.SyncResponseDecoder;
import io.meshpay.protocol.sbe.ThawCertificateDecoder;
import io.meshpay.protocol.sbe.ThawReceiptRequestDecoder;
import io.meshpay.protocol.sbe.ThawRequestDecoder;
import io.meshpay.protocol.sbe.TransferCertificateDecoder;
import io.meshpay.protocol.sbe.TransferRequestDecoder;
import io.meshpay.protocol.sbe.TransferResponseDecoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalRequestDecoder;
import io.meshpay.protocol.sbe.WithdrawalResponseDecoder;
import org.agrona.DirectBuffer;

/**
 * The single routing table that maps each message type to its destination. To serve a new message
 * type, add a case here.
 */
public final class FrameRoutingTable {
  private static final int CERTIFICATE_TEMPLATE_OFFSET =
      Slot.CERTIFICATE_OFFSET + MessageHeaderDecoder.templateIdEncodingOffset();

  private FrameRoutingTable() {}

  /** Returns the destination of {@code length} untrusted bytes. */
  public static FrameDestination destination(DirectBuffer buffer, int offset, int length) {
    int template = MessageShape.check(buffer, offset, length);
    if (template < 0) {
      return Undeliverable.MALFORMED;
    }
    return switch (template) {
      case TransferRequestDecoder.TEMPLATE_ID -> RequestKind.TRANSFER;
      case ConfirmationRequestDecoder.TEMPLATE_ID -> ofConfirmation(buffer, offset);
      case WithdrawalRequestDecoder.TEMPLATE_ID -> RequestKind.WITHDRAWAL;
      case SettlementDecoder.TEMPLATE_ID -> RequestKind.SETTLEMENT;
      case AccountInfoRequestDecoder.TEMPLATE_ID -> RequestKind.ACCOUNT_INFO;
      case RecertifyRequestDecoder.TEMPLATE_ID -> ofRecertification(buffer, offset);
      case ThawRequestDecoder.TEMPLATE_ID -> RequestKind.THAW;
      case ThawReceiptRequestDecoder.TEMPLATE_ID -> RequestKind.THAW_RECEIPT;
      case ConflictRequestDecoder.TEMPLATE_ID -> RequestKind.CONFLICT;
      case LinkRequestDecoder.TEMPLATE_ID -> AuxiliaryService.LINKS;
      case ChangeRequestDecoder.TEMPLATE_ID -> AuxiliaryService.CHANGE;
      case SyncRequestDecoder.TEMPLATE_ID,
          HistoryRequestDecoder.TEMPLATE_ID,
          ExecutionsRequestDecoder.TEMPLATE_ID,
          SettlementRequestDecoder.TEMPLATE_ID,
          ArrivalRequestDecoder.TEMPLATE_ID ->
          AuxiliaryService.HISTORY;
      case HeartbeatDecoder.TEMPLATE_ID, GossipDecoder.TEMPLATE_ID -> AuxiliaryService.PEERS;
      case ChainRequestDecoder.TEMPLATE_ID -> AuxiliaryService.CHAINS;
      case TransferResponseDecoder.TEMPLATE_ID,
          ConfirmationResponseDecoder.TEMPLATE_ID,
          WithdrawalResponseDecoder.TEMPLATE_ID,
          SyncResponseDecoder.TEMPLATE_ID,
          HistoryResponseDecoder.TEMPLATE_ID,
          ExecutionsResponseDecoder.TEMPLATE_ID,
          AccountInfoResponseDecoder.TEMPLATE_ID,
          SettlementResponseDecoder.TEMPLATE_ID,
          ArrivalResponseDecoder.TEMPLATE_ID,
          ChainResponseDecoder.TEMPLATE_ID,
          SurveyResponseDecoder.TEMPLATE_ID,
          LinkResponseDecoder.TEMPLATE_ID,
          ChangeResponseDecoder.TEMPLATE_ID,
          ConflictResponseDecoder.TEMPLATE_ID,
          ShardMapResponseDecoder.TEMPLATE_ID,
          ErrorDecoder.TEMPLATE_ID ->
          Undeliverable.RESPONSE;
      // Deposits, messages for gateways, discovery announcements, and shard map requests.
      default -> Undeliverable.UNSUPPORTED;
    };
  }

  /**
   * Routes a confirmation by the kind of its certificate, whose layout has already been checked.
   */
  private static FrameDestination ofConfirmation(DirectBuffer buffer, int offset) {
    return switch (Layout.unsignedShort(buffer, offset + CERTIFICATE_TEMPLATE_OFFSET)) {
      case TransferCertificateDecoder.TEMPLATE_ID -> RequestKind.CONFIRMATION;
      case WithdrawalCertificateDecoder.TEMPLATE_ID -> RequestKind.WITHDRAWAL_CONFIRMATION;
      case ThawCertificateDecoder.TEMPLATE_ID -> RequestKind.THAW_CONFIRMATION;
      default -> Undeliverable.UNSUPPORTED;
    };
  }

  /** A RECERTIFY_REQUEST has the layout of a confirmation. A thaw is never carried. */
  private static FrameDestination ofRecertification(DirectBuffer buffer, int offset) {
    return switch (Layout.unsignedShort(buffer, offset + CERTIFICATE_TEMPLATE_OFFSET)) {
      case TransferCertificateDecoder.TEMPLATE_ID -> RequestKind.RECERTIFY;
      case WithdrawalCertificateDecoder.TEMPLATE_ID -> RequestKind.WITHDRAWAL_RECERTIFY;
      default -> Undeliverable.UNSUPPORTED;
    };
  }
}
