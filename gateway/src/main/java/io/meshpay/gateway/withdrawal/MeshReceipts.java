package io.meshpay.gateway.withdrawal;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.flow.ReceiptQuery;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.io.IOException;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * The interface for looking up withdrawal receipts at the authorities and delivering receipts to
 * them. If no quorum responds to a lookup, it throws an exception instead of reporting that there
 * is no receipt.
 */
public interface MeshReceipts {
  /**
   * A quorum pruned the withdrawal's receipt under a version that kept receipts only in the
   * journal.
   */
  final class PrunedException extends IOException {
    PrunedException() {
      super(
          "the authorities have pruned the withdrawal's receipt; ask their operators for an archive");
    }
  }

  /** The receipt that prevails on the mesh; null if a quorum has none. */
  @Nullable Settlement find(WithdrawalCertificate certificate) throws IOException;

  /** Delivers a certificate and its receipt, and reports whether a quorum accepted that receipt. */
  ReceiptConfirmation deliver(WithdrawalCertificate certificate, Settlement receipt)
      throws IOException;

  /**
   * Returns whether the current committee has locked the amount of a withdrawal that was certified
   * in an earlier epoch. This keeps forgeries out of the ledger; only the acknowledgement of the
   * receipt makes a withdrawal payable.
   */
  boolean isOpen(WithdrawalCertificate certificate) throws IOException;

  /** Returns an implementation that makes blocking calls to the committee. */
  static MeshReceipts of(ClientCalls calls) {
    return new MeshReceipts() {
      @Override
      public @Nullable Settlement find(WithdrawalCertificate certificate) throws IOException {
        WithdrawalOrder order = certificate.order();
        return switch (calls.findReceipt(order.sender(), order.sequenceNumber())) {
          case ReceiptLookup.Found found
              when found.receipt().orderDigest().equals(order.digest()) ->
              found.receipt();
          case ReceiptLookup.Found _ ->
              throw new IOException(
                  "the authorities' receipt is for another order with this sequence number");
          case ReceiptLookup.NotEnded _ -> null;
          case ReceiptLookup.Unknown none
              when ReceiptQuery.prunedPower(calls.committee(), none.answers())
                  >= calls.committee().quorum() ->
              throw new PrunedException();
          case ReceiptLookup.Unknown _ ->
              throw noQuorum("reported whether the withdrawal has a receipt");
        };
      }

      @Override
      public ReceiptConfirmation deliver(WithdrawalCertificate certificate, Settlement receipt)
          throws IOException {
        // A withdrawal that was executed in an earlier epoch needs no history: authorities compare
        // the receipt with the withdrawal that they hold open.
        boolean isExecuted =
            certificate.epoch() < calls.committee().epoch()
                && account(certificate).nextSequenceNumber() > certificate.order().sequenceNumber();
        if (!isExecuted && !(calls.deliver(certificate) instanceof PaymentOutcome.Confirmed)) {
          throw noQuorum("acknowledged the withdrawal's certificate");
        }
        return calls.confirm(receipt);
      }

      @Override
      public boolean isOpen(WithdrawalCertificate certificate) throws IOException {
        WithdrawalOrder order = certificate.order();
        QueryOutcome.Answered account = account(certificate);
        if (account.nextSequenceNumber() > order.sequenceNumber()) {
          BigInteger amount = BigInteger.valueOf(order.amount());
          return account.balances().stream()
              .anyMatch(
                  each -> each.token() == order.token() && each.locked().compareTo(amount) >= 0);
        }
        return switch (calls.deliver(certificate)) {
          case PaymentOutcome.Confirmed _ -> true;
          case PaymentOutcome.Refused _ -> false;
          case PaymentOutcome.Certified _, PaymentOutcome.NoQuorum _ ->
              throw noQuorum("certified the withdrawal in the current epoch");
        };
      }

      private QueryOutcome.Answered account(WithdrawalCertificate certificate) throws IOException {
        if (calls.query(certificate.order().payer()) instanceof QueryOutcome.Answered account) {
          return account;
        }
        throw noQuorum("reported the payer's account");
      }

      private static IOException noQuorum(String what) {
        return new IOException("no quorum of authorities has " + what + "; check the network");
      }
    };
  }
}
