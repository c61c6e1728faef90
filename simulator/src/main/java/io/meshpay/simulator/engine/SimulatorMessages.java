package io.meshpay.simulator.engine;

import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.opening.Report;
import io.meshpay.pipeline.request.FrameDestination;
import io.meshpay.pipeline.request.FrameRoutingTable;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.GossipItem;
import io.meshpay.protocol.message.GossipItem.CertificateItem;
import io.meshpay.protocol.message.GossipItem.EquivocationProof;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.ChangeResponseDecoder;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.sbe.LinkRequestDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes protocol messages for the simulator, and summarises them for event traces.
 */
public final class SimulatorMessages {
  /** Enough hex digits to distinguish the accounts and orders of one run. */
  private static final int SHORT_DIGITS = 8;

  private SimulatorMessages() {}

  public static byte[] encode(Message message) {
    ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    byte[] bytes = new byte[MessageCodec.encode(message, buffer, 0)];
    buffer.getBytes(0, bytes);
    return bytes;
  }

  /** Decodes untrusted bytes; returns null if they are malformed. */
  public static @Nullable Message decodeOrNull(byte[] bytes) {
    try {
      return MessageCodec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    } catch (MalformedMessageException e) {
      return null;
    }
  }

  /** Returns the error for a single or batch request, or null if the bytes are neither. */
  public static @Nullable ErrorMessage refusal(byte[] bytes, ErrorCode code) {
    if (BatchMessage.decodeOrNull(bytes) instanceof BatchMessage.Request batch) {
      int template = Layout.template(new UnsafeBuffer(bytes), 0, bytes.length);
      return new ErrorMessage(batch.requestId(), code, template, 0);
    }
    return decodeOrNull(bytes) instanceof Message.Request request
        ? new ErrorMessage(request.requestId(), code, request.templateId(), 0)
        : null;
  }

  /** Returns whether untrusted bytes are a response message. */
  public static boolean isResponse(byte[] bytes) {
    return FrameRoutingTable.destination(new UnsafeBuffer(bytes), 0, bytes.length)
        == FrameDestination.Undeliverable.RESPONSE;
  }

  /** Returns whether untrusted bytes may be a link or change message, or the refusal of one. */
  public static boolean concernsChanges(byte[] bytes) {
    if (bytes.length < MessageHeaderDecoder.ENCODED_LENGTH) {
      return false;
    }
    int template = new MessageHeaderDecoder().wrap(new UnsafeBuffer(bytes), 0).templateId();
    if (template == ErrorDecoder.TEMPLATE_ID
        && decodeOrNull(bytes) instanceof ErrorMessage refusal) {
      template = refusal.requestTemplateId();
    }
    return template >= LinkRequestDecoder.TEMPLATE_ID
        && template <= ChangeResponseDecoder.TEMPLATE_ID;
  }

  /** Decodes a {@linkplain #isResponse response}. */
  public static Message.Response response(byte[] bytes) {
    return (Message.Response) wellFormed(new UnsafeBuffer(bytes), 0, bytes.length);
  }

  /** Decodes a request that a node has already admitted. */
  public static Message.Request request(DirectBuffer buffer, int offset, int length) {
    return (Message.Request) wellFormed(buffer, offset, length);
  }

  private static Message wellFormed(DirectBuffer buffer, int offset, int length) {
    try {
      return MessageCodec.decode(buffer, offset, length);
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /** Creates the vote request for an order. */
  public static Message voteRequest(long epoch, Order order) {
    return switch (order) {
      case TransferOrder transfer -> new TransferRequest(0, epoch, transfer);
      case WithdrawalOrder withdrawal -> new WithdrawalRequest(0, epoch, withdrawal);
      case ThawOrder thaw -> new ThawRequest(0, epoch, thaw);
      case DepositOrder _ -> throw new IllegalArgumentException("deposit orders are never signed");
    };
  }

  /** Decodes a certificate from a journal record. */
  public static Certificate certificate(byte[] bytes) {
    try {
      return Certificate.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException(e);
    }
  }

  public static String describe(byte[] bytes) {
    BatchMessage batch = BatchMessage.decodeOrNull(bytes);
    if (batch != null) {
      return batch.describe();
    }
    try {
      return describe(MessageCodec.decode(new UnsafeBuffer(bytes), 0, bytes.length));
    } catch (MalformedMessageException e) {
      return bytes.length + " malformed bytes";
    }
  }

  private static String describe(Message message) {
    return switch (message) {
      case TransferRequest asked -> "order " + describe(asked.order());
      case TransferResponse given -> "vote for " + shortHex(given.orderDigest());
      case WithdrawalRequest asked -> "withdrawal " + describe(asked.order());
      case WithdrawalResponse given -> "vote for " + shortHex(given.orderDigest());
      case VoidRequest asked -> "void " + describe(asked.certificate().order());
      case Settlement receipt -> "receipt: " + describe(receipt);
      case SettlementRequest asked ->
          "settlement query for " + shortHex(asked.account()) + " #" + asked.sequenceNumber();
      case SettlementResponse given -> describe(given.receipt());
      case ConfirmationRequest asked -> "certificate of " + describe(asked.certificate().order());
      case ConfirmationResponse given -> "has executed " + shortHex(given.orderDigest());
      case ChainRequest asked ->
          "chain with " + asked.votes().size() + " votes for " + describe(asked.order());
      case ChainResponse given -> "chain returns with " + given.votes().size() + " votes";
      case AccountInfoRequest asked -> "account query for " + shortHex(asked.account());
      case AccountInfoResponse given -> describe(given.info());
      case ErrorMessage refusal -> "refuses: " + refusal.code() + ", " + refusal.detail();
      case ExecutionsRequest asked -> "executions query from position " + asked.firstPosition();
      case ExecutionsResponse given ->
          given.executions().size() + " executed orders before " + given.nextPosition();
      case SyncRequest asked ->
          "certificates of " + shortHex(asked.account()) + " from #" + asked.firstSequenceNumber();
      case SyncResponse given ->
          given.certificates().size() + " certificates of " + shortHex(given.account());
      case Heartbeat beat ->
          "heartbeat at position "
              + beat.journalPosition()
              + " with state "
              + shortHex(beat.stateDigest());
      case Gossip gossip ->
          "gossips " + gossip.items().stream().map(SimulatorMessages::describe).toList();
      case ThawRequest asked -> "order " + describe(asked.order());
      case RecertifyRequest asked ->
          "earlier certificate of " + describe(asked.certificate().order());
      case LinkRequest asked -> "link query from epoch " + asked.epoch();
      case LinkResponse given ->
          "is in epoch " + given.epoch() + ", link of " + given.totalBytes() + " bytes";
      case ChangeRequest asked -> describeChange(asked);
      case ChangeResponse given -> describeChange(given);
      default -> message.getClass().getSimpleName();
    };
  }

  private static String describeChange(ChangeRequest request) {
    try {
      Query query = Query.parse(request.payload());
      return query instanceof CommandChunk chunk
          ? "change: command %d, chunk %d, of ballot %s"
              .formatted(chunk.sequence(), chunk.index(), shortHex(chunk.ballot().digest()))
          : "change: " + query.getClass().getSimpleName();
    } catch (InvalidChangeException e) {
      return "change: malformed";
    }
  }

  private static String describeChange(ChangeResponse response) {
    try {
      return "change: "
          + switch (Answer.parse(response.payload())) {
            case Answer.Refused refused -> refused.reason() + ", " + refused.detail();
            case Answer.Reported(Report report) ->
                "reports state " + shortHex(report.state().hash());
            case MemberStatus status -> status.phase() + " in epoch " + status.epoch();
            case Answer other -> other.getClass().getSimpleName();
          };
    } catch (InvalidChangeException e) {
      return "change: malformed";
    }
  }

  public static String describe(Settlement receipt) {
    return "%s #%d is %s by gateway-%d"
        .formatted(
            shortHex(receipt.account()),
            receipt.sequenceNumber(),
            receipt.outcome(),
            receipt.gateway() + 1);
  }

  /** Describes the progress of a withdrawal. */
  public static String describe(SettlementOutcome outcome) {
    return switch (outcome) {
      case SettlementOutcome.Ended ended -> describe(ended.receipt());
      case SettlementOutcome.Receipted told ->
          describe(told.receipt())
              + ", acknowledged by voting power "
              + told.acknowledgedPower()
              + " only";
      case SettlementOutcome.NoReceipt _ -> "no gateway responds";
    };
  }

  private static String describe(GossipItem item) {
    return switch (item) {
      case CertificateItem given -> "certificate of " + describe(given.certificate().order());
      case EquivocationProof proof -> describe(proof.first()) + " and " + describe(proof.second());
    };
  }

  private static String describe(AccountInfo info) {
    String balances =
        info.balances().stream()
            .map(balance -> balance.balance() + " of token " + balance.token())
            .collect(Collectors.joining(", "));
    Order pending = info.pendingOrder();
    return "%s is at #%d with %s%s"
        .formatted(
            shortHex(info.account()),
            info.nextSequenceNumber(),
            balances.isEmpty() ? "nothing" : balances,
            pending == null ? "" : ", and a pending vote for " + shortHex(pending.digest()));
  }

  public static String describe(Order order) {
    if (order instanceof ThawOrder thaw) {
      return "%s #%d: thaw of %s (%s)"
          .formatted(
              shortHex(order.payer()),
              order.sequenceNumber(),
              thaw.orders().stream().map(each -> shortHex(each.digest())).toList(),
              shortHex(order.digest()));
    }
    return "%s #%d: %d of token %d (%s)"
        .formatted(
            shortHex(order.payer()),
            order.sequenceNumber(),
            order.amount(),
            order.token(),
            shortHex(order.digest()));
  }

  public static String describe(PaymentResult result) {
    return switch (result) {
      case PaymentResult.Confirmed paid ->
          "confirmed, " + shortHex(paid.certificate().order().digest());
      case PaymentResult.Certified paid ->
          "final, %s, acknowledged by %d of the required %d"
              .formatted(
                  shortHex(paid.certificate().order().digest()),
                  paid.havePower(),
                  paid.needPower());
      case PaymentResult.NothingPending _ -> "nothing was pending";
      case PaymentResult.Refused refused -> "refused: " + refused.message();
      case PaymentResult.NoQuorum none -> "no quorum: " + none.message();
    };
  }

  public static String shortHex(PublicKey account) {
    return account.toHex().substring(0, SHORT_DIGITS);
  }

  public static String shortHex(Digest order) {
    return order.toHex().substring(0, SHORT_DIGITS);
  }
}
