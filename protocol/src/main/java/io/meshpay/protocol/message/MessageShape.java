package io.meshpay.protocol.message;

import static io.meshpay.protocol.layout.Layout.BAD_PENDING_ORDER;
import static io.meshpay.protocol.layout.Layout.BAD_TEXT;
import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;
import static io.meshpay.protocol.layout.Layout.INCONSISTENT;
import static io.meshpay.protocol.layout.Layout.TRAILING_BYTES;
import static io.meshpay.protocol.layout.Layout.TRUNCATED;
import static io.meshpay.protocol.layout.Layout.UNKNOWN_TEMPLATE;
import static io.meshpay.protocol.layout.Layout.UNKNOWN_VALUE;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.certificate.CertificateShape;
import io.meshpay.protocol.certificate.LeafGroup;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.AccountInfoDecoder;
import io.meshpay.protocol.sbe.AccountInfoRequestDecoder;
import io.meshpay.protocol.sbe.AccountInfoResponseDecoder;
import io.meshpay.protocol.sbe.ArrivalRequestDecoder;
import io.meshpay.protocol.sbe.ArrivalResponseDecoder;
import io.meshpay.protocol.sbe.CarriedListDecoder;
import io.meshpay.protocol.sbe.ChainRequestDecoder;
import io.meshpay.protocol.sbe.ChainResponseDecoder;
import io.meshpay.protocol.sbe.ChangeRequestDecoder;
import io.meshpay.protocol.sbe.ChangeResponseDecoder;
import io.meshpay.protocol.sbe.ConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.ConfirmationResponseDecoder;
import io.meshpay.protocol.sbe.ConflictRequestDecoder;
import io.meshpay.protocol.sbe.ConflictResponseDecoder;
import io.meshpay.protocol.sbe.DepositDecoder;
import io.meshpay.protocol.sbe.DiscoveryRequestDecoder;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.sbe.ExecutionsRequestDecoder;
import io.meshpay.protocol.sbe.ExecutionsResponseDecoder;
import io.meshpay.protocol.sbe.GossipDecoder;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import io.meshpay.protocol.sbe.HistoryRequestDecoder;
import io.meshpay.protocol.sbe.HistoryResponseDecoder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.sbe.LinkRequestDecoder;
import io.meshpay.protocol.sbe.LinkResponseDecoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.PayoutRequestDecoder;
import io.meshpay.protocol.sbe.PeerDiscoveryDecoder;
import io.meshpay.protocol.sbe.RecertifyRequestDecoder;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.SettlementRequestDecoder;
import io.meshpay.protocol.sbe.SettlementResponseDecoder;
import io.meshpay.protocol.sbe.ShardMapRequestDecoder;
import io.meshpay.protocol.sbe.ShardMapResponseDecoder;
import io.meshpay.protocol.sbe.SurveyRequestDecoder;
import io.meshpay.protocol.sbe.SurveyResponseDecoder;
import io.meshpay.protocol.sbe.SyncRequestDecoder;
import io.meshpay.protocol.sbe.SyncResponseDecoder;
import io.meshpay.protocol.sbe.ThawReceiptRequestDecoder;
import io.meshpay.protocol.sbe.ThawRequestDecoder;
import io.meshpay.protocol.sbe.TransferRequestDecoder;
import io.meshpay.protocol.sbe.TransferResponseDecoder;
import io.meshpay.protocol.sbe.VoidRequestDecoder;
import io.meshpay.protocol.sbe.WithdrawalRequestDecoder;
import io.meshpay.protocol.sbe.WithdrawalResponseDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Validates the binary layout of a message in untrusted bytes, including nested documents. It does
 * not allocate, and its running time depends on the actual length, not on declared lengths.
 *
 * <p>The SBE decoders can read a validated message without going out of bounds. The encoding is
 * also canonical: decoding and re-encoding with {@link MessageCodec} yields the same bytes.
 */
public final class MessageShape {
  /** Offset of the request id, the first 8 bytes of the block in every request and response. */
  public static final int REQUEST_ID_OFFSET = HEADER_BYTES;

  private static final int REQUEST_ORDER_OFFSET =
      HEADER_BYTES + WithdrawalRequestDecoder.orderEncodingOffset();
  private static final int INFO_REQUEST_ID_OFFSET =
      HEADER_BYTES + AccountInfoDecoder.requestIdEncodingOffset();
  private static final int OUTCOME_OFFSET =
      HEADER_BYTES + SettlementDecoder.outcomeEncodingOffset();
  private static final int CODE_OFFSET = HEADER_BYTES + ErrorDecoder.codeEncodingOffset();
  private static final int PENDING_KIND_OFFSET =
      HEADER_BYTES + ErrorDecoder.pendingKindEncodingOffset();
  private static final int ROLES_OFFSET =
      HEADER_BYTES + HistoryRequestDecoder.rolesEncodingOffset();
  private static final int SENT = HistoryRoles.SENT.value();
  private static final int THAWED = HistoryRoles.THAWED.value();
  private static final int POSITION_BYTES =
      HistoryResponseDecoder.CertificatesDecoder.sbeBlockLength();
  private static final int EXECUTION_BYTES =
      ExecutionsResponseDecoder.ExecutionsDecoder.sbeBlockLength();
  private static final int OFFERED_BYTES = CarriedListDecoder.OfferedDecoder.sbeBlockLength();
  private static final int WANTED_BYTES = CarriedListDecoder.WantedDecoder.sbeBlockLength();
  private static final int CHANCE_BYTES = CarriedListDecoder.ChancesDecoder.sbeBlockLength();
  private static final int NEIGHBOUR_BYTES =
      SurveyResponseDecoder.NeighboursDecoder.sbeBlockLength();
  private static final int SETTLED = Outcome.SETTLED.value();
  private static final int VOIDED = Outcome.VOIDED.value();
  private static final int NO_ORDER = OrderKind.NONE.value();

  private MessageShape() {}

  /**
   * Validates a message that occupies exactly {@code length} bytes, all within the buffer.
   *
   * @return its template id, or a negative error code that {@link Layout#describe} explains
   */
  public static int check(DirectBuffer buffer, int offset, int length) {
    int end = offset + length;
    int template = Layout.template(buffer, offset, end);
    if (template < 0) {
      return template;
    }
    int block = blockBytes(template);
    if (block < 0) {
      return block;
    }
    int next = Layout.block(buffer, offset, end, block);
    if (next < 0) {
      return next;
    }
    int last = afterBlock(template, buffer, offset, next, end);
    if (last < 0) {
      return last;
    }
    return last == end ? template : TRAILING_BYTES;
  }

  /**
   * Returns the block length of a message, or a negative error code if the template is not a
   * message.
   */
  private static int blockBytes(int template) {
    return switch (template) {
      case TransferRequestDecoder.TEMPLATE_ID -> TransferRequestDecoder.BLOCK_LENGTH;
      case TransferResponseDecoder.TEMPLATE_ID -> TransferResponseDecoder.BLOCK_LENGTH;
      case ConfirmationRequestDecoder.TEMPLATE_ID -> ConfirmationRequestDecoder.BLOCK_LENGTH;
      case ConfirmationResponseDecoder.TEMPLATE_ID -> ConfirmationResponseDecoder.BLOCK_LENGTH;
      case WithdrawalRequestDecoder.TEMPLATE_ID -> WithdrawalRequestDecoder.BLOCK_LENGTH;
      case WithdrawalResponseDecoder.TEMPLATE_ID -> WithdrawalResponseDecoder.BLOCK_LENGTH;
      case SyncRequestDecoder.TEMPLATE_ID -> SyncRequestDecoder.BLOCK_LENGTH;
      case SyncResponseDecoder.TEMPLATE_ID -> SyncResponseDecoder.BLOCK_LENGTH;
      case AccountInfoRequestDecoder.TEMPLATE_ID -> AccountInfoRequestDecoder.BLOCK_LENGTH;
      case AccountInfoResponseDecoder.TEMPLATE_ID -> AccountInfoResponseDecoder.BLOCK_LENGTH;
      case HistoryRequestDecoder.TEMPLATE_ID -> HistoryRequestDecoder.BLOCK_LENGTH;
      case HistoryResponseDecoder.TEMPLATE_ID -> HistoryResponseDecoder.BLOCK_LENGTH;
      case ExecutionsRequestDecoder.TEMPLATE_ID -> ExecutionsRequestDecoder.BLOCK_LENGTH;
      case ExecutionsResponseDecoder.TEMPLATE_ID -> ExecutionsResponseDecoder.BLOCK_LENGTH;
      case PeerDiscoveryDecoder.TEMPLATE_ID -> PeerDiscoveryDecoder.BLOCK_LENGTH;
      case DiscoveryRequestDecoder.TEMPLATE_ID -> DiscoveryRequestDecoder.BLOCK_LENGTH;
      case HeartbeatDecoder.TEMPLATE_ID -> HeartbeatDecoder.BLOCK_LENGTH;
      case GossipDecoder.TEMPLATE_ID -> GossipDecoder.BLOCK_LENGTH;
      case CarriedListDecoder.TEMPLATE_ID -> CarriedListDecoder.BLOCK_LENGTH;
      case DepositDecoder.TEMPLATE_ID -> DepositDecoder.BLOCK_LENGTH;
      case SettlementDecoder.TEMPLATE_ID -> SettlementDecoder.BLOCK_LENGTH;
      case SettlementRequestDecoder.TEMPLATE_ID -> SettlementRequestDecoder.BLOCK_LENGTH;
      case SettlementResponseDecoder.TEMPLATE_ID -> SettlementResponseDecoder.BLOCK_LENGTH;
      case VoidRequestDecoder.TEMPLATE_ID -> VoidRequestDecoder.BLOCK_LENGTH;
      case PayoutRequestDecoder.TEMPLATE_ID -> PayoutRequestDecoder.BLOCK_LENGTH;
      case ArrivalRequestDecoder.TEMPLATE_ID -> ArrivalRequestDecoder.BLOCK_LENGTH;
      case ArrivalResponseDecoder.TEMPLATE_ID -> ArrivalResponseDecoder.BLOCK_LENGTH;
      case ChainRequestDecoder.TEMPLATE_ID -> ChainRequestDecoder.BLOCK_LENGTH;
      case ChainResponseDecoder.TEMPLATE_ID -> ChainResponseDecoder.BLOCK_LENGTH;
      case SurveyRequestDecoder.TEMPLATE_ID -> SurveyRequestDecoder.BLOCK_LENGTH;
      case SurveyResponseDecoder.TEMPLATE_ID -> SurveyResponseDecoder.BLOCK_LENGTH;
      case LinkRequestDecoder.TEMPLATE_ID -> LinkRequestDecoder.BLOCK_LENGTH;
      case ChangeRequestDecoder.TEMPLATE_ID -> ChangeRequestDecoder.BLOCK_LENGTH;
      case RecertifyRequestDecoder.TEMPLATE_ID -> RecertifyRequestDecoder.BLOCK_LENGTH;
      case ThawRequestDecoder.TEMPLATE_ID -> ThawRequestDecoder.BLOCK_LENGTH;
      case ConflictRequestDecoder.TEMPLATE_ID -> ConflictRequestDecoder.BLOCK_LENGTH;
      case LinkResponseDecoder.TEMPLATE_ID -> LinkResponseDecoder.BLOCK_LENGTH;
      case ChangeResponseDecoder.TEMPLATE_ID -> ChangeResponseDecoder.BLOCK_LENGTH;
      case ConflictResponseDecoder.TEMPLATE_ID -> ConflictResponseDecoder.BLOCK_LENGTH;
      case ThawReceiptRequestDecoder.TEMPLATE_ID -> ThawReceiptRequestDecoder.BLOCK_LENGTH;
      case ShardMapRequestDecoder.TEMPLATE_ID -> ShardMapRequestDecoder.BLOCK_LENGTH;
      case ShardMapResponseDecoder.TEMPLATE_ID -> ShardMapResponseDecoder.BLOCK_LENGTH;
      case ErrorDecoder.TEMPLATE_ID -> ErrorDecoder.BLOCK_LENGTH;
      default -> UNKNOWN_TEMPLATE;
    };
  }

  /**
   * Validates the rest of a message whose block ends at {@code next}, and returns the position
   * after it.
   */
  private static int afterBlock(int template, DirectBuffer buffer, int offset, int next, int end) {
    return switch (template) {
      case TransferResponseDecoder.TEMPLATE_ID,
          ConfirmationResponseDecoder.TEMPLATE_ID,
          WithdrawalResponseDecoder.TEMPLATE_ID ->
          CertificateShape.path(buffer, next, end);
      case WithdrawalRequestDecoder.TEMPLATE_ID ->
          WithdrawalOrder.isWellFormed(buffer, offset + REQUEST_ORDER_OFFSET) ? next : BAD_TEXT;
      case ConfirmationRequestDecoder.TEMPLATE_ID,
          VoidRequestDecoder.TEMPLATE_ID,
          PayoutRequestDecoder.TEMPLATE_ID,
          RecertifyRequestDecoder.TEMPLATE_ID ->
          certificate(buffer, next, end);
      case SyncResponseDecoder.TEMPLATE_ID -> certificates(buffer, next, end, 0);
      case HistoryRequestDecoder.TEMPLATE_ID -> areRoles(buffer, offset) ? next : UNKNOWN_VALUE;
      case HistoryResponseDecoder.TEMPLATE_ID -> certificates(buffer, next, end, POSITION_BYTES);
      case ExecutionsResponseDecoder.TEMPLATE_ID -> group(buffer, next, end, EXECUTION_BYTES);
      case AccountInfoResponseDecoder.TEMPLATE_ID -> accountInfo(buffer, offset, next, end);
      case PeerDiscoveryDecoder.TEMPLATE_ID -> endpoint(buffer, next, end);
      case GossipDecoder.TEMPLATE_ID -> GossipValidator.items(buffer, next, end);
      case CarriedListDecoder.TEMPLATE_ID -> carriedList(buffer, next, end);
      case SettlementDecoder.TEMPLATE_ID, SettlementResponseDecoder.TEMPLATE_ID ->
          isOutcome(buffer, offset) ? next : UNKNOWN_VALUE;
      case ChainRequestDecoder.TEMPLATE_ID -> LeafGroup.check(buffer, next, end);
      case ChainResponseDecoder.TEMPLATE_ID -> chainResponse(buffer, next, end);
      case SurveyResponseDecoder.TEMPLATE_ID -> group(buffer, next, end, NEIGHBOUR_BYTES);
      case LinkRequestDecoder.TEMPLATE_ID ->
          EpochMessageValidator.linkRequest(buffer, offset, next);
      case LinkResponseDecoder.TEMPLATE_ID ->
          EpochMessageValidator.linkResponse(buffer, offset, next, end);
      case ChangeRequestDecoder.TEMPLATE_ID, ChangeResponseDecoder.TEMPLATE_ID ->
          EpochMessageValidator.changePayload(buffer, next, end);
      case ThawRequestDecoder.TEMPLATE_ID ->
          ThawOrder.isWellFormed(buffer, next - ThawOrder.BYTES) ? next : INCONSISTENT;
      case ConflictResponseDecoder.TEMPLATE_ID ->
          EpochMessageValidator.conflicts(buffer, next, end);
      case ThawReceiptRequestDecoder.TEMPLATE_ID ->
          EpochMessageValidator.thawReceipt(buffer, offset, next, end);
      case ShardMapResponseDecoder.TEMPLATE_ID -> ShardMapCodec.checkShards(buffer, next, end);
      case ErrorDecoder.TEMPLATE_ID -> error(buffer, offset, next, end);
      default -> next;
    };
  }

  /** Validates a length-prefixed certificate and returns the position after it. */
  static int certificate(DirectBuffer buffer, int position, int end) {
    int next = Layout.varData(buffer, position, end);
    if (next < 0) {
      return next;
    }
    int document = position + VAR_DATA_LENGTH_BYTES;
    int shape = CertificateShape.check(buffer, document, next - document);
    return shape < 0 ? shape : next;
  }

  /**
   * Validates a group of certificates, each preceded by a block, and returns the position after it.
   */
  private static int certificates(DirectBuffer buffer, int position, int end, int blockBytes) {
    int next = Layout.groupDimension(buffer, position, end, blockBytes);
    if (next < 0) {
      return next;
    }
    int count = Layout.groupCount(buffer, position);
    for (int i = 0; i < count && next >= 0; i++) {
      next = end - next < blockBytes ? TRUNCATED : certificate(buffer, next + blockBytes, end);
    }
    return next;
  }

  /** Validates a group of fixed-length entries and returns the position after it. */
  private static int group(DirectBuffer buffer, int position, int end, int entryBytes) {
    int next = Layout.groupDimension(buffer, position, end, entryBytes);
    int bytes = next < 0 ? 0 : Layout.groupCount(buffer, position) * entryBytes;
    return next >= 0 && end - next < bytes ? TRUNCATED : next + bytes;
  }

  private static int chainResponse(DirectBuffer buffer, int position, int end) {
    int votes = LeafGroup.check(buffer, position, end);
    return votes < 0 ? votes : LeafGroup.check(buffer, votes, end);
  }

  private static int carriedList(DirectBuffer buffer, int position, int end) {
    int offered = group(buffer, position, end, OFFERED_BYTES);
    int wanted = offered < 0 ? offered : group(buffer, offered, end, WANTED_BYTES);
    return wanted < 0 ? wanted : group(buffer, wanted, end, CHANCE_BYTES);
  }

  private static boolean areRoles(DirectBuffer buffer, int offset) {
    int roles = buffer.getByte(offset + ROLES_OFFSET) & 0xFF;
    return roles >= SENT && roles <= THAWED;
  }

  private static int accountInfo(DirectBuffer buffer, int offset, int position, int end) {
    int info = CertificateShape.path(buffer, position, end);
    if (info < 0) {
      return info;
    }
    int next = Layout.varData(buffer, info, end);
    if (next < 0) {
      return next;
    }
    int document = info + VAR_DATA_LENGTH_BYTES;
    int shape = AccountInfoValidator.check(buffer, document, next - document);
    if (shape < 0) {
      return shape;
    }
    long requestId = buffer.getLong(offset + REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
    long sealedId = buffer.getLong(document + INFO_REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
    return requestId == sealedId ? next : INCONSISTENT;
  }

  private static int endpoint(DirectBuffer buffer, int position, int end) {
    int next = Layout.varData(buffer, position, end);
    if (next < 0) {
      return next;
    }
    int text = position + VAR_DATA_LENGTH_BYTES;
    if (next == text || next - text > Endpoint.TEXT_BYTES_MAX) {
      return BAD_TEXT;
    }
    for (int i = text; i < next; i++) {
      if (!FieldRangeCheck.isPrintable(buffer.getByte(i))) {
        return BAD_TEXT;
      }
    }
    return next;
  }

  private static boolean isOutcome(DirectBuffer buffer, int offset) {
    int outcome = buffer.getByte(offset + OUTCOME_OFFSET) & 0xFF;
    return outcome == SETTLED || outcome == VOIDED;
  }

  private static int error(DirectBuffer buffer, int offset, int position, int end) {
    ErrorCode code = ErrorCode.ofNumber(Layout.unsignedShort(buffer, offset + CODE_OFFSET));
    if (code == null) {
      return UNKNOWN_VALUE;
    }
    int kind = buffer.getByte(offset + PENDING_KIND_OFFSET) & 0xFF;
    if (kind != NO_ORDER && code != ErrorCode.CONFLICTING_ORDER) {
      return BAD_PENDING_ORDER;
    }
    return PendingOrderCodec.shape(kind, buffer, position, end);
  }
}
