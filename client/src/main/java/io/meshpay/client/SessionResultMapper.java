package io.meshpay.client;

import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.UnfreezeResult;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.sbe.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Converts the results of a wallet session into the payments and exceptions of the public API. */
record SessionResultMapper(Supplier<Committee> committees, BooleanSupplier isExcluded) {
  /** Describes missing responses, and names the mesh key if a node has rejected this client. */
  NotPaidException unanswered(String code, String message) {
    return new NotPaidException(
        code,
        isExcluded.getAsBoolean()
            ? "the mesh key is missing or outdated: get mesh.key from an operator, and put it beside committee.json; "
                + message
            : message);
  }

  Payment payment(PaymentResult result) throws NotPaidException {
    return switch (result) {
      case PaymentResult.Confirmed paid -> Payment.of(committees.get(), paid.certificate());
      // Equally final, although some authorities have not received the certificate yet.
      case PaymentResult.Certified paid -> Payment.of(committees.get(), paid.certificate());
      case PaymentResult.Refused refused ->
          throw new NotPaidException(refused.code(), refused.message());
      case PaymentResult.NoQuorum none ->
          throw unanswered(
              NotPaidException.NO_QUORUM,
              ("no quorum: authorities with voting power %d responded successfully, but"
                      + " %d is required; %s")
                  .formatted(none.havePower(), none.needPower(), none.message()));
      case PaymentResult.NothingPending _ ->
          throw new IllegalStateException("expected a payment result, but nothing was pending");
    };
  }

  /** Returns the payments that an unfreeze has made, and throws if it failed. */
  List<Payment> payments(UnfreezeResult result) throws NotPaidException {
    return switch (result) {
      case UnfreezeResult.Unfrozen done ->
          done.orders().stream()
              .map(each ->
                  Payment.of(
                      committees.get(),
                      each,
                      Objects.requireNonNullElse(done.receipt(each), done.thaw())))
              .toList();
      case UnfreezeResult.Failed failed -> List.of(payment(failed.reason()));
      case UnfreezeResult.NotFrozen _, UnfreezeResult.Planned _ -> List.of();
    };
  }

  /** Returns the withdrawal if a gateway has settled it, and throws otherwise. */
  Payment withdrawal(OpenWithdrawal withdrawal, SettlementOutcome outcome) throws NotPaidException {
    if (receipt(outcome).outcome() == Outcome.VOIDED) {
      throw new NotPaidException(
          "VOIDED", "the withdrawal was voided; its amount is back in the wallet");
    }
    return Payment.of(committees.get(), withdrawal.certificate());
  }

  /** Returns the gateway's receipt, or throws if no gateway responded. */
  static Settlement receipt(SettlementOutcome outcome) throws NotPaidException {
    return switch (outcome) {
      case SettlementOutcome.Ended ended -> ended.receipt();
      case SettlementOutcome.Receipted told -> told.receipt();
      case SettlementOutcome.NoReceipt _ ->
          throw new NotPaidException(
              "NO_RECEIPT",
              "no gateway has responded; the amount stays locked until a gateway"
                  + " settles or voids the withdrawal. A gateway of an earlier release never responds"
                  + " to encrypted payout details: cancel the withdrawal, or resume it after an upgrade");
    };
  }

  /** Parses a receipt without verifying it. */
  static Certificate parse(byte[] receipt) throws NotPaidException {
    try {
      return Receipt.parse(receipt).certificate();
    } catch (MalformedMessageException e) {
      throw new NotPaidException(NotPaidException.NOT_VALID, String.valueOf(e.getMessage()));
    }
  }

  /** Verifies a receipt with the committee of its epoch. */
  Certificate verified(Certificate certificate) throws NotPaidException {
    Committee committee = committees.get();
    if (certificate instanceof ThawCertificate) {
      throw new NotPaidException(
          NotPaidException.NOT_VALID,
          Wording.invalid(committee, certificate, ErrorCode.UNSUPPORTED));
    }
    Verdict verdict =
        new CertificateCheck(committee, SignatureVerifiers.ready()).checkAnyEpoch(certificate);
    if (verdict instanceof Verdict.Refused refused) {
      throw new NotPaidException(
          NotPaidException.NOT_VALID, Wording.invalid(committee, certificate, refused.code()));
    }
    return certificate;
  }
}
