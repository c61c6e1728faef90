package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payees;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.PrimaryLedger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The payouts that a person or a program makes outside of a bank file. Reserving one is the
 * permission to pay; recording one states that it has been paid. Each commits together with its
 * entry in the action log.
 */
public record ManualPayouts(PrimaryLedger ledger, LongSupplier clockMillis) {
  /** What recording a payment has done. */
  public enum Recording {
    RECORDED,
    /** It is recorded, but a bank order contains the withdrawal too, and may pay it again. */
    BESIDE_ORDER,
    /**
     * The reference is empty or names a transfer that has failed, so nothing shows a new payment.
     */
    FAILED_TRANSFER,
    /** The withdrawal is paid, voided, pending or contradicted. */
    NOT_OWED
  }

  /** Returns the key of a cash payout's entry in the action log. It is the same after a restore. */
  public static String cashActionKey(String stall, BookedWithdrawal payout) {
    return ActionKind.PAY_CASH.key(stall, payout.withdrawal().number());
  }

  /** Returns false unless the caller, and only the caller, may now pay the withdrawal. */
  public boolean reserve(long id, Payer payer) throws LedgerException {
    return ledger
        .transactions()
        .atomically(() -> {
          BookedWithdrawal withdrawal = ledger.withdrawals().find(id);
          if (withdrawal == null || !ledger.payouts().reserve(id, payer)) {
            return false;
          }
          log(ActionKind.PAYOUT_RESERVED, withdrawal, payer);
          return true;
        });
  }

  /**
   * Records a payment that has been made. Without another reference, it is the withdrawal's open
   * bank transfer.
   */
  public Recording record(long id, Payer payer) throws LedgerException {
    return ledger
        .transactions()
        .atomically(() -> {
          BookedWithdrawal withdrawal = ledger.withdrawals().find(id);
          if (withdrawal == null || !withdrawal.isUnpaid()) {
            return Recording.NOT_OWED;
          }
          Payout open = ledger.payouts().live(id);
          boolean isOpenTransfer = open != null && isSame(payer, withdrawal, open);
          if (!isOpenTransfer && namesFailedTransfer(payer, withdrawal)) {
            return Recording.FAILED_TRANSFER;
          }
          if (!((open != null && isOpenTransfer)
              ? ledger.payouts().confirm(open, payer.reference())
              : ledger.payouts().record(id, payer))) {
            return Recording.NOT_OWED;
          }
          log(ActionKind.PAYOUT_RECORDED, withdrawal, payer);
          return open == null || isOpenTransfer ? Recording.RECORDED : Recording.BESIDE_ORDER;
        });
  }

  private static boolean isSame(Payer payer, BookedWithdrawal withdrawal, Payout transfer) {
    return payer.channel() == Channel.BANK
        && Stream.of(
                "",
                transfer.bankOrder(),
                PayoutEndToEndId.of(withdrawal.withdrawal(), transfer.number()))
            .anyMatch(payer.reference()::equalsIgnoreCase);
  }

  /** A caller who has not seen a return would otherwise leave the recipient unpaid. */
  private boolean namesFailedTransfer(Payer payer, BookedWithdrawal withdrawal)
      throws LedgerException {
    return ledger.payouts().of(withdrawal.id()).stream()
            .anyMatch(each -> each.returns() > 0 && isSame(payer, withdrawal, each))
        || (!payer.reference().isEmpty()
            && ledger.payouts().bankReferences(withdrawal.id()).stream()
                .anyMatch(payer.reference()::equalsIgnoreCase));
  }

  private void log(ActionKind kind, BookedWithdrawal withdrawal, Payer payer)
      throws LedgerException {
    Payees.Payee payee = new Payees(ledger.transactions()).of(withdrawal.withdrawal().account());
    String stall = payee == null ? "" : payee.stall();
    String key =
        !stall.isEmpty() && payer.channel() == Channel.SAFE
            ? cashActionKey(stall, withdrawal)
            : kind.key();
    long units = withdrawal.withdrawal().amount();
    var action = new ActionTable.Action(key, payer.caller(), kind, stall, units, withdrawal.id());
    new ActionTable(ledger.transactions()).append(action, clockMillis.getAsLong());
  }
}
