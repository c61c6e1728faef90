package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Pays the ledger's outstanding credits for an interactive command. Shows progress, and tells the
 * user how to resume after a failure.
 */
record CreditPaymentRunner(String resumeCommand, Progress progress) {
  /**
   * Returns how many credits were paid.
   *
   * @param isRequired the credits whose refusal makes the command fail
   */
  int run(CreditIssuer issuer, Predicate<OwedCredit> isRequired)
      throws CommandFailure, IOException, LedgerException, WalletException {
    List<NotPaidException> refusals = new ArrayList<>();
    CreditIssuer.Listener listener =
        new CreditIssuer.Listener() {
          private int paid;

          @Override
          public void paid(OwedCredit credit, Payment payment) {
            progress.update(CreditSummary.count(++paid, "credit") + " issued");
          }

          @Override
          public void deferred(OwedCredit credit, NotPaidException reason) {
            progress.note("credit " + credit.id() + " stays owed: " + reason.getMessage());
            if (isRequired.test(credit)) {
              refusals.add(reason);
            }
          }
        };
    Thread onInterrupt =
        new Thread(() -> progress.note("interrupted; continue with: " + resumeCommand));
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    try {
      int paid = issuer.issue(listener);
      if (!refusals.isEmpty()) {
        throw failure(refusals.getFirst());
      }
      return paid;
    } catch (NotPaidException e) {
      throw failure(e);
    } finally {
      progress.clear();
      removeShutdownHook(onInterrupt);
    }
  }

  /** Removes a shutdown hook, unless the JVM is already shutting down. */
  private static void removeShutdownHook(Thread hook) {
    try {
      var _ = Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook is already running.
    }
  }

  private CommandFailure failure(NotPaidException notPaid) {
    if (notPaid.code().equals(ErrorCode.UNKNOWN_GATEWAY.name())) {
      return GatewayMeshOptions.revoked(
          "the committee has revoked this gateway while it was paying, and the change may have"
              + " completed its last credit. \"meshpay gateway status\" lists which credits were"
              + " paid and which are owed");
    }
    if (notPaid.code().equals(LedgerGuard.LEDGER_BEHIND)) {
      return CommandFailure.refused(
          notPaid.code(), notPaid.getMessage() + ". Booked credits are kept");
    }
    // The client's advice is meant for programs.
    String message =
        String.valueOf(notPaid.getMessage()).replaceFirst("[;.] [^;.]*MeshPay\\.resume\\(\\)$", "")
            + ". Booked credits are kept; pay them with: "
            + resumeCommand;
    return notPaid.code().equals(NotPaidException.NO_QUORUM)
        ? CommandFailure.noQuorum(message)
        : CommandFailure.refused(notPaid.code(), message);
  }
}
