package io.meshpay.client.session;

import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.request.RequestId;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.Order;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Pays a payment request at most once, even from a wallet that was restored, was copied or has lost
 * its history. It first checks all sent payments before the wallet's next sequence number for an
 * earlier payment of the request. It then signs the order with exactly that sequence number or not
 * at all.
 */
public final class RequestPayments {
  /** An attempt is repeated when a copy of the wallet has paid in the meantime. */
  private static final int ATTEMPTS_MAX = 5;

  private final Wallet wallet;
  private final Committee committee;
  private final WalletSession session;

  /**
   * The result of paying a request.
   *
   * @param earlier the payment that had already paid this request; null if there was none
   */
  public record Result(PaymentResult payment, @Nullable Certificate earlier) {}

  /**
   * Creates an instance.
   *
   * @param session a session of the wallet
   */
  public RequestPayments(Wallet wallet, Committee committee, WalletSession session) {
    this.wallet = wallet;
    this.committee = committee;
    this.session = session;
  }

  /** Pays the request, completes its pending payment, or returns the earlier payment. */
  public Result pay(Signer signer, PaymentRequest request) throws IOException, WalletException {
    wallet.checkLedger(committee);
    PendingOrder pending = wallet.pendingOrder();
    if (pending != null && request.isPaidBy(pending.order())) {
      return new Result(session.resume(), null);
    }
    for (int attempt = 1; ; attempt++) {
      PaymentResult incomplete = session.recoverSentHistory();
      Map.Entry<Order, Certificate> earlier = earlier(request);
      if (earlier != null) {
        return earlier.getValue() instanceof ThawCertificate
            ? new Result(ThawRunner.paidWithoutReceipt(session.committee(), earlier.getKey()), null)
            : new Result(repeated(request, earlier.getValue()), earlier.getValue());
      }
      if (incomplete != null) {
        return new Result(incomplete, null);
      }
      wallet.noteReference(request);
      long next = wallet.nextSequenceNumber();
      PaymentResult result =
          session.pay(
              signer,
              new Draft.Intent(
                  new Draft.Transfer(request.payee(), request.token().id(), request.amount()),
                  request.orderId(),
                  RequestId.timestampMicros(request.orderId(), session.nowMicros())),
              next);
      if (!session.isOvertaken(result, next) || attempt == ATTEMPTS_MAX) {
        return new Result(session.explainOvertaken(result, next), null);
      }
    }
  }

  private PaymentResult repeated(PaymentRequest request, Certificate earlier) {
    return request.isPaidBy(earlier.order())
        ? new PaymentResult.Confirmed(earlier, true)
        : new PaymentResult.Refused(
            "ALREADY_PAID",
            ("this wallet has already paid %s for this request, which asks for %s; ask"
                    + " the payee for a refund or a new request")
                .formatted(
                    Wording.amount(
                        session.committee(), earlier.order().token(), earlier.order().amount()),
                    Wording.amount(session.committee(), request.token().id(), request.amount())));
  }

  private Map.@Nullable Entry<Order, Certificate> earlier(PaymentRequest request)
      throws IOException, WalletException {
    return ThawedPayments.sent(
            wallet.view().history(),
            order -> order.payer().equals(wallet.account()) && request.isNamedBy(order))
        .firstEntry();
  }
}
