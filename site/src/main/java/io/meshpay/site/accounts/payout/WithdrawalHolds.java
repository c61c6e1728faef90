package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankOrders.Due;
import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.ledger.WithdrawalRepository.Release;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.contract.PayoutRequest.HeldWithdrawal;
import io.meshpay.site.contract.PayoutRequest.PayoutMethod;
import io.meshpay.site.contract.PayoutRequest.PayoutStatus;
import java.util.List;

/** Lets an organiser end the hold of a withdrawal that may have been paid. */
record WithdrawalHolds(Custody site, BankOrders orders) {
  /** What the organiser has found out about a held withdrawal. */
  enum Finding {
    UNPAID,
    PAID,
    PAID_ON_TERMINAL
  }

  /** Describes the oldest withdrawals that are on hold. */
  List<HeldWithdrawal> list(List<Due> due) {
    return due.stream()
        .filter(each -> each.withdrawal().state() == State.HELD)
        .limit(BankFiles.LISTED_MAX)
        .map(this::describe)
        .toList();
  }

  /** Records a held withdrawal as paid, or releases it. Call it in a transaction. */
  HeldWithdrawal end(String key, String caller, String account, long number, Finding finding)
      throws SiteRefusal, LedgerException {
    ActionKind kind = finding == Finding.UNPAID ? ActionKind.HOLD_RELEASE : ActionKind.HOLD_PAID;
    String actionKey = kind.key(key);
    Due held = find(account, number);
    BookedWithdrawal booked = held.withdrawal();
    // The log outlives a restore, which may have put the withdrawal on hold again after it was
    // paid.
    if (site.actions().find(actionKey) != null) {
      return describe(held);
    }
    if (booked.state() != State.HELD) {
      throw new SiteRefusal(
          "NOT_HELD", "this withdrawal is not on hold: it is " + booked.state().text());
    }
    WithdrawalRepository withdrawals = orders.ledger().withdrawals();
    if (finding == Finding.UNPAID && withdrawals.release(booked.id()) == Release.PAID_AT_DESK) {
      throw new SiteRefusal(
          "PAID_AT_DESK",
          "a cashier has paid this withdrawal or put it back on its account; replay the desk's entries, and record it as paid if it is still on hold");
    }
    boolean isReversed = withdrawals.isReversed(booked.withdrawal());
    if (isReversed) {
      // A recovered reversal moves to the terminal's account, where it offsets the declined refund.
      var _ = orders.ledger().book(List.of(booked.withdrawal().reversal()), Channel.TERMINAL);
    } else if (finding == Finding.PAID_ON_TERMINAL) {
      requireRefundable(held);
    }
    String stall = held.payee() == null ? "" : held.payee().stall();
    site.actions()
        .record(actionKey, caller, kind, stall, booked.withdrawal().amount(), booked.id());
    var _ =
        switch (isReversed ? Finding.PAID_ON_TERMINAL : finding) {
          case UNPAID -> true; // It was released above.
          case PAID -> recordPaid(held, key, caller);
          case PAID_ON_TERMINAL ->
              orders
                  .ledger()
                  .payouts()
                  .record(booked.id(), new Payer(Channel.TERMINAL, caller, ""));
        };
    return describe(find(account, number));
  }

  /** The amount is not checked, because the top-up's entry may be lost too. */
  private void requireRefundable(Due held) throws SiteRefusal, LedgerException {
    // Release 1.1.0 would report a refund on the terminal as a bank transfer.
    site.requireFinalized();
    if (!site.plan().cardTerminal() || !held.isCash() || held.payee() != null) {
      throw new SiteRefusal(
          "NOT_REFUNDABLE",
          "no card terminal of this site can have refunded this withdrawal; check how it was paid");
    }
  }

  private boolean recordPaid(Due held, String key, String caller) throws LedgerException {
    Payouts payouts = orders.ledger().payouts();
    BookedWithdrawal booked = held.withdrawal();
    Payout open = payouts.live(booked.id());
    if (open != null) {
      return payouts.confirm(open, PayoutEndToEndId.of(booked.withdrawal(), open.number()));
    }
    if (!held.isCash()) {
      // Under the EndToEndId of a failed transfer, that one's return would undo this payment too.
      String reference =
          payouts.of(booked.id()).isEmpty() ? PayoutEndToEndId.of(booked) : "by hand:" + key;
      return payouts.record(booked.id(), new Payer(Channel.BANK, caller, reference));
    }
    return payouts.record(
        booked.id(),
        held.payee() == null
            ? new Payer(Channel.DESK, caller, "")
            : CashPayouts.payer(key, caller));
  }

  /** A repeated key changes nothing, so it cannot end a later hold. */
  void requireEnded(String account, long number) throws SiteRefusal, LedgerException {
    if (find(account, number).withdrawal().state() == State.HELD) {
      throw new SiteRefusal(
          "STILL_HELD", "this withdrawal is on hold; check it again, and send a new request");
    }
  }

  private Due find(String account, long number) throws SiteRefusal, LedgerException {
    BookedWithdrawal found = orders.ledger().withdrawals().find(account, number);
    if (found == null) {
      throw new SiteRefusal("UNKNOWN_PAYOUT", "the ledger has no such withdrawal");
    }
    return orders.due(found);
  }

  private HeldWithdrawal describe(Due due) {
    BookedWithdrawal booked = due.withdrawal();
    WithdrawalRecord withdrawal = booked.withdrawal();
    CustodialStall stall = due.payee() == null ? null : site.state().find(due.payee().stall());
    PayoutMethod method = due.isCash() ? PayoutMethod.CASH : PayoutMethod.BANK;
    WithdrawalOrder order = withdrawal.order();
    return new HeldWithdrawal(
        Long.toString(booked.id()),
        withdrawal.account(),
        withdrawal.number(),
        stall == null ? "" : stall.name(),
        withdrawal.visibleRecipient(),
        withdrawal.amount(),
        PayoutStatus.valueOf(booked.state().name()),
        booked.isUnpaid() ? method : null,
        order == null ? null : order.timestampMicros() / 1_000);
  }
}
