package io.meshpay.client.session;

import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.Withdrawal;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.message.Settlement;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Settles or voids a wallet's open withdrawal, and persists the gateway's receipt. */
final class WithdrawalSettler {
  private final Wallet wallet;
  private final SharedDeadlineCalls calls;

  WithdrawalSettler(Wallet wallet, SharedDeadlineCalls calls) {
    this.wallet = wallet;
    this.calls = calls;
  }

  /**
   * Continues from the last durable step. A cancelled withdrawal is voided.
   *
   * @return null if no withdrawal is open
   */
  @Nullable SettlementOutcome settle() throws IOException, WalletException {
    OpenWithdrawal open = wallet.openWithdrawal();
    if (open == null) {
      return null;
    }
    Settlement receipt = open.receipt();
    if (receipt != null && isRevoked(receipt)) {
      // Authorities that have this receipt return it again. Otherwise they would never accept it.
      wallet.discardReceipt();
      receipt = null;
    }
    WalletSettlementRecorder recorder = new WalletSettlementRecorder(wallet);
    SettlementOutcome outcome =
        receipt == null
            ? calls.settle(
                open.certificate(),
                wallet.view().references().payoutDetails(open.certificate().order()),
                wallet.view().cancellation(),
                recorder)
            : calls.deliver(receipt, recorder);
    if (outcome instanceof SettlementOutcome.Receipted unconfirmed
        && isRevoked(unconfirmed.receipt())) {
      wallet.discardReceipt();
      return new SettlementOutcome.NoReceipt(unconfirmed.answers());
    }
    return outcome;
  }

  /**
   * Ends a withdrawal again with its stored receipt, in an epoch that has started from a backup.
   */
  void replayReceipt(WithdrawalCertificate lost) throws IOException, WalletException {
    var unrecorded = SharedDeadlineCalls.SettlementRecorder.NOTHING;
    for (Withdrawal each : wallet.view().withdrawals()) {
      Settlement receipt = each.receipt();
      if (each.order().equals(lost.order())
          && receipt != null
          && calls.deliver(receipt, unrecorded) instanceof SettlementOutcome.Ended) {
        // The gateway has lost it too, and books the receipt that it now finds at a quorum.
        var details = wallet.view().references().payoutDetails(lost.order());
        var _ = calls.settle(lost, details, null, unrecorded);
      }
    }
  }

  private boolean isRevoked(Settlement receipt) {
    return calls.committee().isRetired(receipt.gateway());
  }

  private record WalletSettlementRecorder(Wallet wallet)
      implements SharedDeadlineCalls.SettlementRecorder {
    @Override
    public void receipted(Settlement receipt) throws IOException {
      wallet.receipted(receipt);
    }

    @Override
    public void ended(SettlementOutcome outcome) throws IOException {
      if (outcome instanceof SettlementOutcome.Ended) {
        wallet.endWithdrawal();
      }
    }
  }
}
