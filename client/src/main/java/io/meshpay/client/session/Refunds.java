package io.meshpay.client.session;

import io.meshpay.client.request.RefundId;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refunds payments that a wallet has received. Each refund is paid at most once, and the refunds of
 * a payment never add up to more than its amount.
 *
 * <p>Earlier refunds are looked up in the wallet's history. Before that, {@link
 * SentHistoryRecovery} verifies that the history contains every payment sent before the wallet's
 * next sequence number. The refund is then signed with exactly that sequence number or not at all.
 * If a copy of the wallet has paid in the meantime, its payments are imported and checked first.
 */
public final class Refunds {
  /** The amount that stands for everything not yet refunded. */
  public static final long REST = 0;

  /** The sale recorded for a refunded receipt, so that it cannot also be redeemed for goods. */
  private static final String SALE = "refund";

  /** An attempt is repeated when a copy of the wallet has paid in the meantime. */
  private static final int ATTEMPTS_MAX = 5;

  private final Wallet wallet;

  private final Function<Supplier<UUID>, WalletSession> sessions;

  /**
   * The result of a refund.
   *
   * @param wasMadeBefore whether an earlier call had already paid it, so that nothing was paid now
   */
  public record Result(PaymentResult payment, boolean wasMadeBefore) {}

  /**
   * Creates an instance.
   *
   * @param sessions returns a session of the wallet whose next order has the supplied id
   */
  public Refunds(Wallet wallet, Function<Supplier<UUID>, WalletSession> sessions) {
    this.wallet = wallet;

    this.sessions = sessions;
  }

  /**
   * Creates an instance.
   *
   * @deprecated the committee is ignored, because each session knows the current one
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // The annotation would add a dependency for applications.
  public Refunds(
      Wallet wallet, Committee committee, Function<Supplier<UUID>, WalletSession> sessions) {
    this(wallet, sessions);
  }

  /**
   * Pays a refund, or completes it if it is pending.
   *
   * @param signer the wallet's key
   * @param receipt the valid receipt of the payment to refund
   * @param amount the amount in the token's smallest unit, or {@link #REST}
   * @param number the refund number, 1..{@link RefundId#NUMBER_MAX}; it is the idempotency key, so
   *     each number is paid at most once
   */
  public Result give(Signer signer, Certificate receipt, long amount, int number)
      throws IOException, WalletException {
    if (!(receipt.order() instanceof TransferOrder payment)
        || !payment.recipient().equals(wallet.account())
        || payment.sender().equals(wallet.account())) {
      return refused(
          "OTHER_PAYEE",
          "cannot refund this payment: it is not a payment from another account to this wallet");
    }
    UUID id = RefundId.of(payment, number);
    WalletSession session = sessions.apply(() -> id);
    PendingOrder pending = wallet.pendingOrder();
    if (pending != null && pending.order().orderId().equals(id)) {
      return matchesAmount(amount, pending.order())
          ? new Result(session.resume(), false)
          : differentRefund(session, pending.order(), number);
    }
    for (int attempt = 1; ; attempt++) {
      PaymentResult incomplete = session.recoverSentHistory();
      List<Order> earlier = new ArrayList<>();
      Result known = findEarlierRefund(session, payment, amount, number, earlier);
      if (known != null) {
        return known;
      }
      if (incomplete != null) {
        return new Result(incomplete, false);
      }
      long left = left(payment, earlier);
      if (left < Math.max(1, amount)) {
        return refused(
            "MORE_THAN_PAID",
            ("cannot refund that much: the payment was for %s, of which %s can still be"
                    + " refunded")
                .formatted(
                    amount(session, payment, payment.amount()), amount(session, payment, left)));
      }
      PaymentResult doubt = session.checkEarlierEpoch(receipt);
      if (doubt != null) {
        return new Result(doubt, false);
      }
      var _ = session.receive(receipt, SALE);
      // Unless a quorum has acknowledged the receipt, its epoch may have ended unnoticed.
      doubt = session.checkInNewestEpoch(receipt);
      if (doubt != null) {
        return new Result(doubt, false);
      }
      long next = wallet.nextSequenceNumber();
      wallet.noteTime(id, payment.sender(), session.nowMicros());
      // The payment's timestamp, so that every device signs the same bytes.
      Draft.Transfer refund =
          new Draft.Transfer(payment.sender(), payment.token(), amount == REST ? left : amount);
      PaymentResult result =
          session.pay(signer, new Draft.Intent(refund, id, payment.timestampMicros()), next);
      if (!session.isOvertaken(result, next) || attempt == ATTEMPTS_MAX) {
        return new Result(session.explainOvertaken(result, next), false);
      }
    }
  }

  /**
   * Searches the history for earlier refunds of the payment.
   *
   * @param earlier receives the refunds found
   * @return the result if this refund number was already used, or null
   */
  private @Nullable Result findEarlierRefund(
      WalletSession session, TransferOrder payment, long amount, int number, List<Order> earlier)
      throws IOException, WalletException {
    Map<Order, Certificate> refunds =
        ThawedPayments.sent(wallet.view().history(), order -> RefundId.isRefund(order, payment));
    earlier.addAll(refunds.keySet());
    Order same =
        earlier.reversed().stream()
            .filter(each -> RefundId.number(each) == number)
            .findFirst()
            .orElse(null);
    if (same == null) {
      return null;
    }
    if (!matchesAmount(amount, same)) {
      return differentRefund(session, same, number);
    }
    Certificate certificate = Objects.requireNonNull(refunds.get(same));
    return new Result(
        certificate instanceof ThawCertificate
            ? ThawRunner.paidWithoutReceipt(session.committee(), same)
            : deliver(session, certificate),
        true);
  }

  private static boolean matchesAmount(long amount, Order refund) {
    return amount == REST || amount == refund.amount();
  }

  private static long left(TransferOrder payment, List<Order> earlier) {
    BigInteger left = BigInteger.valueOf(payment.amount());
    for (Order each : earlier) {
      left = left.subtract(BigInteger.valueOf(each.amount()));
    }
    return left.max(BigInteger.ZERO).longValueExact();
  }

  /** Redelivers a final refund to the committee if no quorum has acknowledged it. */
  private PaymentResult deliver(WalletSession session, Certificate earlier)
      throws IOException, WalletException {
    PaymentResult last =
        isUnconfirmed(earlier) && wallet.pendingOrder() == null ? session.resume() : null;
    if (!isUnconfirmed(earlier)) {
      return new PaymentResult.Confirmed(earlier, true);
    }
    return last instanceof PaymentResult.Certified certified
        ? new PaymentResult.Certified(
            earlier, true, certified.havePower(), certified.needPower(), certified.answers())
        : new PaymentResult.Certified(earlier, true, 0, session.committee().quorum(), List.of());
  }

  private boolean isUnconfirmed(Certificate earlier) {
    Long first = wallet.unconfirmedFrom();
    return first != null && earlier.order().sequenceNumber() >= first;
  }

  private Result differentRefund(WalletSession session, Order refund, int number) {
    return refused(
        "OTHER_REFUND",
        ("refund %d of this payment was for %s; use the next refund number for another" + " refund")
            .formatted(number, amount(session, refund, refund.amount())));
  }

  private static Result refused(String code, String message) {
    return new Result(new PaymentResult.Refused(code, message), false);
  }

  private static String amount(WalletSession session, Order of, long units) {
    return Wording.amount(session.committee(), of.token(), units);
  }
}
