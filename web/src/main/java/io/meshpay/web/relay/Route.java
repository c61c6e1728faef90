package io.meshpay.web.relay;

import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.value.PublicKey;
import org.jspecify.annotations.Nullable;

/**
 * How the relay forwards a kind of request. docs/reference/exposure.md lists every kind, and {@code
 * UnauthenticatedPhoneTest} compares that list with the relay.
 *
 * @param account the account whose state the response can reveal
 * @param isRead whether anyone could compose the request. All other requests carry a signature of
 *     the account or of a gateway, which a node verifies before it looks at the account.
 */
record Route(Lane lane, PublicKey account, boolean isRead) {
  /** Returns null for a message that phones may not send to an authority. */
  static @Nullable Route toAuthority(Message message) {
    return switch (message) {
      case TransferRequest request -> signed(request.order().payer());
      case WithdrawalRequest request -> signed(request.order().payer());
      case ThawRequest request -> signed(request.order().payer());
      case ConfirmationRequest request -> signed(request.certificate().order().payer());
      case RecertifyRequest request -> signed(request.certificate().order().payer());
      case ThawReceiptRequest request -> signed(request.order().payer());
      case Settlement receipt -> signed(receipt.account());
      case AccountInfoRequest request -> read(Lane.PAYMENT, request.account());
      case ConflictRequest request -> read(Lane.PAYMENT, request.account());
      case SettlementRequest request -> read(Lane.PAYMENT, request.account());
      case SyncRequest request -> read(Lane.HISTORY, request.account());
      case HistoryRequest request -> read(Lane.HISTORY, request.account());
      case ArrivalRequest request -> read(Lane.HISTORY, request.account());
      default -> null;
    };
  }

  /** Returns null for a message that phones may not send to a gateway. */
  static @Nullable Route toGateway(Message message) {
    return switch (message) {
      case ConfirmationRequest request -> signed(request.certificate().order().payer());
      case VoidRequest request -> signed(request.certificate().order().payer());
      case PayoutRequest request -> signed(request.certificate().order().payer());
      case SettlementRequest request -> read(Lane.PAYMENT, request.account());
      default -> null;
    };
  }

  private static Route signed(PublicKey account) {
    return new Route(Lane.PAYMENT, account, false);
  }

  private static Route read(Lane lane, PublicKey account) {
    return new Route(lane, account, true);
  }
}
