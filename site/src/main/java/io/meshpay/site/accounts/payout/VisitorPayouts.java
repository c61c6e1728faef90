package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.PAY_WITHDRAWAL;

import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankOrders.Due;
import io.meshpay.gateway.ledger.ActionKind.PayoutKey;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.desk.CashRecipients;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.PayoutMethod;
import io.meshpay.site.contract.PayoutRequest.Proof;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Grants the payment of visitors' withdrawals that neither a desk nor a bank file will pay. Each is
 * in the action log, and so outlives a restore.
 */
record VisitorPayouts(Custody site, BankOrders orders) {

  /** Returns what must be shown for a withdrawal; null if it cannot be paid in this way. */
  static @Nullable Proof proofOf(Due due) {
    BookedWithdrawal booked = due.withdrawal();
    if (due.payee() != null || !booked.isPayable() || !booked.reference().isEmpty()) {
      return null;
    }
    WithdrawalRecord withdrawal = booked.withdrawal();
    if (!withdrawal.isForDesk()) {
      return due.isOrderable() && !hasFailed(due) ? null : Proof.RECIPIENT;
    }
    if (withdrawal.isCorrection()) {
      return null; // Only its cashier knows whether money is due, and in which form.
    }
    return withdrawal.recipient().equals(CashRecipients.CARD_RECIPIENT) ? Proof.CARD : Proof.PICKUP;
  }

  /** A transfer that has failed may fail again, although the next bank file has it. */
  static boolean hasFailed(Due due) {
    return due.payee() == null && due.isOrderable() && due.hasFailed();
  }

  /** Reserves the payout, so that nobody else pays it. Call it in a transaction. */
  PayoutRequest.PaidWithdrawal pay(String caller, PayoutRequest.PayWithdrawal request)
      throws SiteRefusal, LedgerException {
    BookedWithdrawal booked =
        orders.ledger().withdrawals().find(request.account(), request.number());
    if (booked == null || !booked.withdrawal().token().equals(site.token().symbol())) {
      throw new SiteRefusal("UNKNOWN_PAYOUT", "the ledger has no such withdrawal");
    }
    Proof needed = proofOf(orders.due(booked));
    if (needed != null
        && !isProven(
            needed, booked.withdrawal(), Objects.requireNonNullElse(request.proof(), ""))) {
      throw SiteRefusal.ofProof(
          "WRONG_PROOF", "this pickup code or card belongs to another withdrawal; pay nothing");
    }
    PayoutMethod method = request.method();
    var key =
        new PayoutKey(booked.withdrawal().account(), request.number(), manualTransfers(booked));
    if (needed == null
        || !orders.ledger().payouts().reserve(booked.id(), payer(method, request.key(), caller))) {
      throw new SiteRefusal(
          "NOT_PAYABLE",
          "pay nothing: this withdrawal is paid or on hold, or is paid in another way");
    }
    site.actions()
        .record(key.text(), caller, PAY_WITHDRAWAL, "", booked.withdrawal().amount(), method);
    return new PayoutRequest.PaidWithdrawal(
        booked.withdrawal().amount(), request.method(), orders.clockMillis().getAsLong(), false);
  }

  /** Records the payouts that the action log shows and a restored ledger has forgotten. */
  void recover() throws LedgerException {
    for (SiteAction each : site.actions().table().all("", PAY_WITHDRAWAL)) {
      PayoutKey key = PayoutKey.of(each);
      BookedWithdrawal booked = orders.ledger().withdrawals().find(key.account(), key.number());
      if (booked != null && booked.isUnpaid() && manualTransfers(booked) <= key.earlier()) {
        Payer payer = payer(each.detail(PayoutMethod.class), "restored", each.caller());
        var _ = orders.ledger().payouts().record(booked.id(), payer);
      }
    }
  }

  /**
   * Returns the payouts that {@link #recover} cannot record, because a transfer stands for them.
   */
  List<SiteAction> lost() throws LedgerException {
    List<SiteAction> lost = new ArrayList<>();
    for (SiteAction each : site.actions().table().all("", PAY_WITHDRAWAL)) {
      PayoutKey key = PayoutKey.of(each);
      BookedWithdrawal booked = orders.ledger().withdrawals().find(key.account(), key.number());
      if (booked != null && manualTransfers(booked) <= key.earlier()) {
        lost.add(each);
      }
    }
    return lost;
  }

  /** A transfer by hand can fail, so each entry of the log says how many came before it. */
  private long manualTransfers(BookedWithdrawal booked) throws LedgerException {
    return orders.ledger().payouts().of(booked.id()).stream()
        .filter(each -> each.bankOrder().isEmpty() && !each.payer().caller().isEmpty())
        .count();
  }

  private static Payer payer(PayoutMethod method, String key, String caller) {
    Payer safe = CashPayouts.payer(key, caller);
    boolean isCash = method == PayoutMethod.CASH;
    return isCash ? safe : new Payer(Channel.BANK, safe.caller(), "by hand:" + key);
  }

  private boolean isProven(Proof needed, WithdrawalRecord withdrawal, String proof) {
    return switch (needed) {
      case PICKUP ->
          proof.matches("[0-9a-f]{32}")
              && CashRecipients.cashRecipient(proof).equals(withdrawal.recipient());
      case CARD ->
          proof.matches("[0-9]{12}")
              && Address.format(site.cards().account(proof)).equals(withdrawal.account());
      case RECIPIENT -> true;
    };
  }
}
