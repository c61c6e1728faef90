package io.meshpay.gateway.credit;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.withdrawal.PayoutDetailsLog;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@code gateway restore} at one gateway, once the backup is in place. The marker
 * refuses the ledger from the first step to the last, so an interrupted restore must be repeated.
 *
 * @param detailsLog null if payout details are kept only in the ledger
 */
public record LedgerRestore(
    MeshPay wallet,
    MeshAccountReader mesh,
    RollbackMarker marker,
    @Nullable PayoutDetailsLog detailsLog) {
  /**
   * What a restore has changed.
   *
   * @param held how many unpaid withdrawals were put on hold
   */
  public record Result(
      int held,
      LedgerRebuild.Result payments,
      WithdrawalRebuild.Result withdrawals,
      List<RecoveryRepository.Unmatched> unmatched) {}

  /** Returns whether a quorum has credits or withdrawals of a gateway that its ledger lacks. */
  public static boolean isNeeded(PrimaryLedger ledger, MeshAccountReader mesh, PublicKey self)
      throws LedgerException, NotPaidException, IOException {
    long used = mesh.query(self).nextSequenceNumber();
    return new RecoveryRepository(ledger).countUnknown(Address.format(self), 0, used) > 0
        || WithdrawalRebuild.isNeeded(ledger, mesh, self);
  }

  /**
   * Puts the unpaid withdrawals on hold, and adds what the mesh has and the ledger lacks.
   *
   * @param self the wallet's account
   * @param others the addresses of gateways that used the ledger, besides those in the marker
   * @param payers further accounts to search for lost withdrawals
   * @param isGapAccepted whether to go on without payments and redemptions whose certificates are
   *     unavailable
   */
  public Result run(
      PrimaryLedger ledger,
      PublicKey self,
      List<String> others,
      List<PublicKey> payers,
      boolean isGapAccepted)
      throws LedgerException, NotPaidException, IOException, WalletException {
    marker.invalidate();
    int held = ledger.withdrawals().holdUnpaid();
    RecoveryRepository recovery = new RecoveryRepository(ledger);
    for (List<String> gateways : List.of(others, List.of(wallet.address()), marker.gateways())) {
      for (String gateway : gateways) {
        recovery.register(gateway);
      }
    }
    if (!mesh.committee().isRetired(mesh.committee().issuers().indexOf(self))) {
      resume(); // A revoked gateway's pending order gets no more votes.
    }
    LedgerRebuild.Result payments =
        LedgerRebuild.run(ledger, mesh, wallet.history(Integer.MAX_VALUE), isGapAccepted);
    CreditIssuer creditIssuer =
        new CreditIssuer(ledger, IssuerAccount.of(wallet), wallet::committee);
    WithdrawalRebuild.Result withdrawals =
        rebuildReturns(creditIssuer, ledger, mesh, self, payers, isGapAccepted);
    if (detailsLog != null) {
      detailsLog.restoreTo(ledger.withdrawals());
    }
    Result result = new Result(held, payments, withdrawals, recovery.unmatched());
    marker.reset(ledger);
    return result;
  }

  /**
   * Adds the money that has come back: redemptions and withdrawals. The authorities need not serve
   * the redemptions if the gateway's signed balance shows that the ledger lacks nothing.
   */
  static WithdrawalRebuild.Result rebuildReturns(
      CreditIssuer issuer,
      PrimaryLedger ledger,
      MeshAccountReader mesh,
      PublicKey self,
      List<PublicKey> payers,
      boolean isGapAccepted)
      throws LedgerException, NotPaidException, IOException, WalletException {
    NotPaidException unserved = null;
    try {
      issuer.recordRedemptions();
    } catch (NotPaidException e) {
      if (!e.code().equals(NotPaidException.NO_ANSWER)) {
        throw e;
      }
      unserved = e;
    }
    WithdrawalRebuild.Result withdrawals = WithdrawalRebuild.run(ledger, mesh, self, payers);
    if (unserved != null && !isGapAccepted && !withdrawals.missing().isEmpty()) {
      throw unserved;
    }
    return withdrawals;
  }

  /** Completes the wallet's pending payment, or gives it up if the authorities refuse it. */
  private void resume() throws NotPaidException, IOException, WalletException {
    try {
      var _ = wallet.resume();
    } catch (NotPaidException e) {
      if (!CreditIssuer.isRefusalOfOrder(e) || !wallet.abandon()) {
        throw e;
      }
    }
  }
}
