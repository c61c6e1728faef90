package io.meshpay.protocol.message;

import static io.meshpay.protocol.layout.Layout.GROUP_DIMENSION_BYTES;
import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.GossipItem.CertificateItem;
import io.meshpay.protocol.message.GossipItem.EquivocationProof;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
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
import io.meshpay.protocol.sbe.GossipKind;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import io.meshpay.protocol.sbe.HistoryRequestDecoder;
import io.meshpay.protocol.sbe.HistoryResponseDecoder;
import io.meshpay.protocol.sbe.LinkRequestDecoder;
import io.meshpay.protocol.sbe.LinkResponseDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.OrderKind;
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
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Decodes bytes that {@link MessageShape} has validated into {@link Message} objects. */
final class MessageDecoding {
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final DirectBuffer buffer;
  private final int offset;

  private MessageDecoding(DirectBuffer buffer, int offset) {
    this.buffer = buffer;
    this.offset = offset;
  }

  /** Decodes a message with the given template id. */
  static Message decode(int template, DirectBuffer buffer, int offset)
      throws MalformedMessageException {
    MessageDecoding decoding = new MessageDecoding(buffer, offset);
    return switch (template) {
      case TransferRequestDecoder.TEMPLATE_ID -> decoding.transferRequest();
      case TransferResponseDecoder.TEMPLATE_ID -> decoding.transferResponse();
      case ConfirmationRequestDecoder.TEMPLATE_ID -> decoding.confirmationRequest();
      case ConfirmationResponseDecoder.TEMPLATE_ID -> decoding.confirmationResponse();
      case WithdrawalRequestDecoder.TEMPLATE_ID -> decoding.withdrawalRequest();
      case WithdrawalResponseDecoder.TEMPLATE_ID -> decoding.withdrawalResponse();
      case SyncRequestDecoder.TEMPLATE_ID -> decoding.syncRequest();
      case SyncResponseDecoder.TEMPLATE_ID -> decoding.syncResponse();
      case AccountInfoRequestDecoder.TEMPLATE_ID -> decoding.accountInfoRequest();
      case AccountInfoResponseDecoder.TEMPLATE_ID -> decoding.accountInfoResponse();
      case HistoryRequestDecoder.TEMPLATE_ID -> decoding.historyRequest();
      case HistoryResponseDecoder.TEMPLATE_ID -> decoding.historyResponse();
      case ExecutionsRequestDecoder.TEMPLATE_ID -> decoding.executionsRequest();
      case ExecutionsResponseDecoder.TEMPLATE_ID -> decoding.executionsResponse();
      case PeerDiscoveryDecoder.TEMPLATE_ID -> decoding.peerDiscovery();
      case DiscoveryRequestDecoder.TEMPLATE_ID -> decoding.discoveryRequest();
      case HeartbeatDecoder.TEMPLATE_ID -> decoding.heartbeat();
      case GossipDecoder.TEMPLATE_ID -> decoding.gossip();
      case CarriedListDecoder.TEMPLATE_ID -> MeshMessageCodec.carriedList(buffer, offset);
      case ChainRequestDecoder.TEMPLATE_ID -> MeshMessageCodec.chainRequest(buffer, offset);
      case ChainResponseDecoder.TEMPLATE_ID -> MeshMessageCodec.chainResponse(buffer, offset);
      case SurveyRequestDecoder.TEMPLATE_ID -> MeshMessageCodec.surveyRequest(buffer, offset);
      case SurveyResponseDecoder.TEMPLATE_ID -> MeshMessageCodec.surveyResponse(buffer, offset);
      case DepositDecoder.TEMPLATE_ID -> decoding.deposit();
      case SettlementDecoder.TEMPLATE_ID -> SettlementBlock.read(buffer, offset + HEADER_BYTES);
      case SettlementRequestDecoder.TEMPLATE_ID -> decoding.settlementRequest();
      case SettlementResponseDecoder.TEMPLATE_ID ->
          new SettlementResponse(SettlementBlock.read(buffer, offset + HEADER_BYTES));
      case VoidRequestDecoder.TEMPLATE_ID -> decoding.voidRequest();
      case PayoutRequestDecoder.TEMPLATE_ID -> decoding.payoutRequest();
      case ArrivalRequestDecoder.TEMPLATE_ID -> decoding.arrivalRequest();
      case ArrivalResponseDecoder.TEMPLATE_ID -> decoding.arrivalResponse();
      case LinkRequestDecoder.TEMPLATE_ID -> EpochMessageCodec.linkRequest(buffer, offset);
      case ChangeRequestDecoder.TEMPLATE_ID -> EpochMessageCodec.changeRequest(buffer, offset);
      case ThawRequestDecoder.TEMPLATE_ID -> EpochMessageCodec.thawRequest(buffer, offset);
      case ConflictRequestDecoder.TEMPLATE_ID -> EpochMessageCodec.conflictRequest(buffer, offset);
      case LinkResponseDecoder.TEMPLATE_ID -> EpochMessageCodec.linkResponse(buffer, offset);
      case ChangeResponseDecoder.TEMPLATE_ID -> EpochMessageCodec.changeResponse(buffer, offset);
      case ConflictResponseDecoder.TEMPLATE_ID ->
          EpochMessageCodec.conflictResponse(buffer, offset);
      case RecertifyRequestDecoder.TEMPLATE_ID -> decoding.recertifyRequest();
      case ThawReceiptRequestDecoder.TEMPLATE_ID -> decoding.thawReceiptRequest();
      case ShardMapRequestDecoder.TEMPLATE_ID -> ShardMapCodec.request(buffer, offset);
      case ShardMapResponseDecoder.TEMPLATE_ID -> ShardMapCodec.response(buffer, offset);
      case ErrorDecoder.TEMPLATE_ID -> decoding.error();
      default -> throw new IllegalStateException("unknown message template id " + template);
    };
  }

  private TransferRequest transferRequest() {
    TransferRequestDecoder decoder =
        new TransferRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new TransferRequest(
        decoder.requestId(), decoder.epoch(), TransferOrder.read(buffer, decoder.order().offset()));
  }

  private WithdrawalRequest withdrawalRequest() {
    WithdrawalRequestDecoder decoder =
        new WithdrawalRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new WithdrawalRequest(
        decoder.requestId(),
        decoder.epoch(),
        WithdrawalOrder.read(buffer, decoder.order().offset()));
  }

  private Deposit deposit() {
    DepositDecoder decoder = new DepositDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new Deposit(
        decoder.requestId(), decoder.epoch(), DepositOrder.read(buffer, decoder.order().offset()));
  }

  private TransferResponse transferResponse() {
    TransferResponseDecoder decoder =
        new TransferResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new TransferResponse(
        decoder.requestId(),
        digest(decoder.offset() + TransferResponseDecoder.orderDigestEncodingOffset()),
        leaf(decoder.vote().offset(), decoder.limit()));
  }

  private ConfirmationResponse confirmationResponse() {
    ConfirmationResponseDecoder decoder =
        new ConfirmationResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new ConfirmationResponse(
        decoder.requestId(),
        digest(decoder.offset() + ConfirmationResponseDecoder.orderDigestEncodingOffset()),
        leaf(decoder.acknowledgement().offset(), decoder.limit()));
  }

  private WithdrawalResponse withdrawalResponse() {
    WithdrawalResponseDecoder decoder =
        new WithdrawalResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new WithdrawalResponse(
        decoder.requestId(),
        digest(decoder.offset() + WithdrawalResponseDecoder.orderDigestEncodingOffset()),
        leaf(decoder.vote().offset(), decoder.limit()));
  }

  private ConfirmationRequest confirmationRequest() throws MalformedMessageException {
    ConfirmationRequestDecoder decoder =
        new ConfirmationRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new ConfirmationRequest(decoder.requestId(), certificate(decoder.limit()));
  }

  private RecertifyRequest recertifyRequest() throws MalformedMessageException {
    RecertifyRequestDecoder decoder =
        new RecertifyRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new RecertifyRequest(decoder.requestId(), certificate(decoder.limit()));
  }

  private ThawReceiptRequest thawReceiptRequest() throws MalformedMessageException {
    ThawReceiptRequestDecoder decoder =
        new ThawReceiptRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new ThawReceiptRequest(
        decoder.requestId(), decoder.index(), (ThawCertificate) certificate(decoder.limit()));
  }

  private SyncRequest syncRequest() {
    SyncRequestDecoder decoder =
        new SyncRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new SyncRequest(
        decoder.requestId(),
        key(decoder.offset() + SyncRequestDecoder.accountEncodingOffset()),
        decoder.firstSequenceNumber(),
        decoder.certificatesMax());
  }

  private SyncResponse syncResponse() throws MalformedMessageException {
    SyncResponseDecoder decoder =
        new SyncResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    int group = decoder.limit();
    int count = Layout.groupCount(buffer, group);
    int next = group + GROUP_DIMENSION_BYTES;
    List<Certificate> certificates = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      certificates.add(certificate(next));
      next = afterVarData(next);
    }
    return new SyncResponse(
        decoder.requestId(),
        key(decoder.offset() + SyncResponseDecoder.accountEncodingOffset()),
        decoder.nextSequenceNumber(),
        certificates);
  }

  private AccountInfoRequest accountInfoRequest() {
    AccountInfoRequestDecoder decoder =
        new AccountInfoRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new AccountInfoRequest(
        decoder.requestId(),
        key(decoder.offset() + AccountInfoRequestDecoder.accountEncodingOffset()));
  }

  private AccountInfoResponse accountInfoResponse() throws MalformedMessageException {
    AccountInfoResponseDecoder decoder =
        new AccountInfoResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    int info = afterVarData(decoder.limit());
    return new AccountInfoResponse(
        leaf(decoder.seal().offset(), decoder.limit()),
        AccountInfo.decode(
            buffer, info + VAR_DATA_LENGTH_BYTES, Layout.unsignedShort(buffer, info)));
  }

  private HistoryRequest historyRequest() {
    HistoryRequestDecoder decoder =
        new HistoryRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new HistoryRequest(
        decoder.requestId(),
        key(decoder.offset() + HistoryRequestDecoder.accountEncodingOffset()),
        decoder.roles(),
        decoder.beforePosition(),
        decoder.certificatesMax());
  }

  private HistoryResponse historyResponse() throws MalformedMessageException {
    HistoryResponseDecoder decoder =
        new HistoryResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    int group = decoder.limit();
    int count = Layout.groupCount(buffer, group);
    int next = group + GROUP_DIMENSION_BYTES;
    List<ExecutedPayment> payments = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long position = buffer.getLong(next, ByteOrder.LITTLE_ENDIAN);
      payments.add(new ExecutedPayment(position, certificate(next + Long.BYTES)));
      next = afterVarData(next + Long.BYTES);
    }
    return new HistoryResponse(
        decoder.requestId(),
        key(decoder.offset() + HistoryResponseDecoder.accountEncodingOffset()),
        decoder.nextBeforePosition(),
        payments);
  }

  private ExecutionsRequest executionsRequest() {
    ExecutionsRequestDecoder decoder =
        new ExecutionsRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new ExecutionsRequest(decoder.requestId(), decoder.firstPosition());
  }

  private ExecutionsResponse executionsResponse() {
    ExecutionsResponseDecoder decoder =
        new ExecutionsResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    int group = decoder.limit();
    int count = Layout.groupCount(buffer, group);
    int next = group + GROUP_DIMENSION_BYTES;
    List<ExecutionsResponse.Execution> executions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long number = buffer.getLong(next + PublicKey.BYTES, ByteOrder.LITTLE_ENDIAN);
      executions.add(new ExecutionsResponse.Execution(key(next), number));
      next += PublicKey.BYTES + Long.BYTES;
    }
    return new ExecutionsResponse(decoder.requestId(), decoder.nextPosition(), executions);
  }

  private PeerDiscovery peerDiscovery() {
    PeerDiscoveryDecoder decoder =
        new PeerDiscoveryDecoder().wrapAndApplyHeader(buffer, offset, header);
    byte[] endpoint = new byte[Layout.unsignedShort(buffer, decoder.limit())];
    buffer.getBytes(decoder.limit() + VAR_DATA_LENGTH_BYTES, endpoint);
    return new PeerDiscovery(
        decoder.epoch(),
        decoder.authority(),
        decoder.timestampMicros(),
        signature(decoder.offset() + PeerDiscoveryDecoder.signatureEncodingOffset()),
        new String(endpoint, StandardCharsets.US_ASCII));
  }

  private DiscoveryRequest discoveryRequest() {
    DiscoveryRequestDecoder decoder =
        new DiscoveryRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new DiscoveryRequest(decoder.requestId(), decoder.epoch());
  }

  private Heartbeat heartbeat() {
    HeartbeatDecoder decoder = new HeartbeatDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new Heartbeat(
        decoder.epoch(),
        decoder.authority(),
        decoder.counter(),
        decoder.timestampMicros(),
        decoder.journalPosition(),
        digest(decoder.offset() + HeartbeatDecoder.stateDigestEncodingOffset()),
        signature(decoder.offset() + HeartbeatDecoder.signatureEncodingOffset()));
  }

  private Gossip gossip() throws MalformedMessageException {
    GossipDecoder decoder = new GossipDecoder().wrapAndApplyHeader(buffer, offset, header);
    int group = decoder.limit();
    int count = Layout.groupCount(buffer, group);
    int next = group + GROUP_DIMENSION_BYTES;
    List<GossipItem> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      boolean isCertificate = buffer.getByte(next) == GossipKind.CERTIFICATE.value();
      int payload = next + 1;
      items.add(
          isCertificate
              ? new CertificateItem(certificate(payload))
              : equivocation(payload + VAR_DATA_LENGTH_BYTES));
      next = afterVarData(payload);
    }
    return new Gossip(decoder.epoch(), decoder.authority(), items);
  }

  private EquivocationProof equivocation(int first) {
    int second = first + 1 + Order.bytes(kind(first));
    return new EquivocationProof(
        Order.read(kind(first), buffer, first + 1), Order.read(kind(second), buffer, second + 1));
  }

  private SettlementRequest settlementRequest() {
    SettlementRequestDecoder decoder =
        new SettlementRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new SettlementRequest(
        decoder.requestId(),
        key(decoder.offset() + SettlementRequestDecoder.accountEncodingOffset()),
        decoder.sequenceNumber());
  }

  private VoidRequest voidRequest() throws MalformedMessageException {
    VoidRequestDecoder decoder =
        new VoidRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new VoidRequest(
        decoder.requestId(),
        signature(decoder.offset() + VoidRequestDecoder.signatureEncodingOffset()),
        certificate(decoder.limit()));
  }

  private PayoutRequest payoutRequest() throws MalformedMessageException {
    PayoutRequestDecoder decoder =
        new PayoutRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    byte[] details = new byte[PayoutRequestDecoder.sealedDetailsEncodingLength()];
    buffer.getBytes(decoder.offset() + PayoutRequestDecoder.sealedDetailsEncodingOffset(), details);
    return new PayoutRequest(decoder.requestId(), details, certificate(decoder.limit()));
  }

  private ArrivalRequest arrivalRequest() {
    ArrivalRequestDecoder decoder =
        new ArrivalRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new ArrivalRequest(
        decoder.requestId(),
        key(decoder.offset() + ArrivalRequestDecoder.accountEncodingOffset()),
        decoder.firstPosition(),
        decoder.waitMillis());
  }

  private ArrivalResponse arrivalResponse() {
    ArrivalResponseDecoder decoder =
        new ArrivalResponseDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new ArrivalResponse(decoder.requestId(), decoder.position(), decoder.nextPosition());
  }

  private ErrorMessage error() {
    ErrorDecoder decoder = new ErrorDecoder().wrapAndApplyHeader(buffer, offset, header);
    return new ErrorMessage(
        decoder.requestId(),
        Objects.requireNonNull(ErrorCode.ofNumber(decoder.code())),
        decoder.requestTemplateId(),
        decoder.detail(),
        PendingOrderCodec.decode(decoder.pendingKind(), buffer, decoder.limit()));
  }

  private Certificate certificate(int position) throws MalformedMessageException {
    int length = Layout.unsignedShort(buffer, position);
    return Certificate.decode(buffer, position + VAR_DATA_LENGTH_BYTES, length);
  }

  private SignedLeaf leaf(int position, int path) {
    int pathBytes = Layout.unsignedShort(buffer, path);
    return SignedLeaf.read(buffer, position, path + VAR_DATA_LENGTH_BYTES, pathBytes);
  }

  private int afterVarData(int position) {
    return position + VAR_DATA_LENGTH_BYTES + Layout.unsignedShort(buffer, position);
  }

  private OrderKind kind(int position) {
    return OrderKind.get((short) (buffer.getByte(position) & 0xFF));
  }

  private Digest digest(int position) {
    return Digest.read(buffer, position);
  }

  private PublicKey key(int position) {
    return PublicKey.read(buffer, position);
  }

  private Signature signature(int position) {
    return Signature.read(buffer, position);
  }
}
