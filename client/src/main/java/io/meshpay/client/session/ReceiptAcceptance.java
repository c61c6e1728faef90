package io.meshpay.client.session;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.Reception;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records a receipt that a payer presents, and delivers it to the committee.
 *
 * <p>A receipt of the current epoch is sufficient proof, so it is recorded first. One of an earlier
 * epoch may have been forged with retired keys, so it is recorded only after the current committee
 * has confirmed it, unless the wallet recorded it earlier. In either case, it is not reported as
 * paid without that confirmation.
 */
final class ReceiptAcceptance {
  private final Wallet wallet;
  private final SharedDeadlineCalls calls;
  private @Nullable Reception reception;

  ReceiptAcceptance(Wallet wallet, SharedDeadlineCalls calls) {
    this.wallet = wallet;
    this.calls = calls;
  }

  /** Returns the prior state of the receipt, or null before {@link #receive}. */
  @Nullable Reception reception() {
    return reception;
  }

  PaymentResult receive(Certificate receipt, String sale, long nowMicros)
      throws IOException, WalletException {
    wallet.checkLedger(calls.committee());
    PaymentOutcome checked = null;
    if (isOfEarlierEpoch(receipt)) {
      Reception before = wallet.reception(receipt, sale);
      reception = before;
      if (!before.isRepeated()) {
        checked = deliver(receipt);
        PaymentResult unproven = doubt(receipt, checked);
        if (unproven != null) {
          return unproven;
        }
      }
    }
    Reception current = wallet.receive(calls.committee(), receipt, sale, nowMicros);
    reception = current;
    if (!current.isAccepted()) {
      return new PaymentResult.Refused(
          "ALREADY_RECEIVED", Wording.alreadyReceived(calls.committee(), receipt, current));
    }
    if (current.isAcknowledged()) {
      return new PaymentResult.Confirmed(receipt, true);
    }
    boolean isRepeated = current.isRepeated();
    PaymentOutcome outcome = checked == null ? deliver(receipt) : checked;
    // A wallet that has missed a change learns of it only during the delivery.
    PaymentResult doubt = isOfEarlierEpoch(receipt) ? doubt(receipt, outcome) : null;
    if (doubt != null) {
      return doubt;
    }
    return switch (outcome) {
      case PaymentOutcome.Confirmed _ -> {
        wallet.acknowledged(receipt.order().digest());
        yield new PaymentResult.Confirmed(receipt, isRepeated);
      }
      case PaymentOutcome.Certified made ->
          new PaymentResult.Certified(
              receipt, isRepeated, made.acknowledgedPower(), made.quorum(), made.answers());
      case PaymentOutcome.NoQuorum none ->
          new PaymentResult.Certified(
              receipt, isRepeated, none.votedPower(), none.quorum(), none.answers());
      case PaymentOutcome.Refused refused -> forged(receipt, refused);
    };
  }

  /**
   * Returns null if the receipt can be relied on, otherwise the reason why not. Records nothing.
   */
  @Nullable PaymentResult check(Certificate receipt) throws IOException, WalletException {
    return !isOfEarlierEpoch(receipt) || wallet.reception(receipt, "").isAcknowledged()
        ? null
        : doubt(receipt, deliver(receipt));
  }

  /** Like {@link #check}, but first makes sure that the wallet has not missed a change. */
  @Nullable PaymentResult checkInNewestEpoch(Certificate receipt)
      throws IOException, WalletException {
    if (wallet.reception(receipt, "").isAcknowledged()) {
      return null;
    }
    return calls.query(wallet.account()) instanceof QueryOutcome.NoQuorum none
        ? new PaymentResult.NoQuorum(
            none.answeredPower(),
            none.quorum(),
            none.answers(),
            "nothing was signed; try again later")
        : check(receipt);
  }

  private boolean isOfEarlierEpoch(Certificate certificate) {
    return certificate.epoch() < calls.committee().epoch();
  }

  private PaymentOutcome deliver(Certificate receipt) throws IOException {
    return calls.deliver(receipt, wallet.evidence(), SharedDeadlineCalls.PaymentRecorder.NOTHING);
  }

  private @Nullable PaymentResult doubt(Certificate receipt, PaymentOutcome outcome) {
    return switch (outcome) {
      case PaymentOutcome.Confirmed _ -> null;
      // A new certificate proves that the current committee has voted for the order.
      case PaymentOutcome.Certified made ->
          made.certificate().epoch() > receipt.epoch()
              ? null
              : unconfirmed(receipt, made.acknowledgedPower(), made.quorum(), made.answers());
      case PaymentOutcome.NoQuorum none ->
          unconfirmed(receipt, none.votedPower(), none.quorum(), none.answers());
      case PaymentOutcome.Refused refused -> forged(receipt, refused);
    };
  }

  private static PaymentResult unconfirmed(
      Certificate receipt, long havePower, long needPower, List<AuthorityAnswer> answers) {
    return new PaymentResult.NoQuorum(
        havePower,
        needPower,
        answers,
        ("the receipt is from the earlier epoch %d and was not accepted, because"
                + " the current committee has not confirmed it. Try again when the"
                + " authorities are reachable and have that epoch's history")
            .formatted(receipt.epoch()));
  }

  private static PaymentResult forged(Certificate receipt, PaymentOutcome.Refused refused) {
    return new PaymentResult.Refused(
        "NOT_VALID",
        ("the receipt is from the earlier epoch %d, and the current committee"
                + " rejects its payment (%s), so it was probably forged with retired keys."
                + " You were not paid; tell the committee's operator")
            .formatted(receipt.epoch(), refused.code()));
  }
}
