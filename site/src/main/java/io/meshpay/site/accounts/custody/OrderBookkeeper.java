package io.meshpay.site.accounts.custody;

import static io.meshpay.gateway.ledger.ActionKind.REFUND;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.CupDepositId;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.site.accounts.custody.Outbox.Kind;
import io.meshpay.site.accounts.custody.Outbox.Origin;
import io.meshpay.site.accounts.key.CustodialKeys;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides what an order of the named account is for, and books what follows from it. */
record OrderBookkeeper(CustodyContext site, String name) {
  /**
   * Returns the origin of a new row. The gateway has dated a card's lost order itself. A refund has
   * the payer's time, so one that the action log has lost too counts against today's limit.
   *
   * @param caller null if the order was found, and nobody has just asked for it
   */
  Origin origin(Order order, @Nullable String caller) throws LedgerException {
    long nowMillis = site.ledger().clock().stamp();
    SiteAction logged = loggedRefund(order);
    if (logged != null) {
      Kind kind = kind(order, logged.kind() == REFUND);
      return new Origin(logged.caller(), kind, Math.min(logged.atMillis(), nowMillis));
    }
    if (caller != null) {
      return new Origin(caller, kind(order, true), nowMillis);
    }
    long atMillis =
        isRefund(order) ? nowMillis : TimeUnit.MICROSECONDS.toMillis(order.timestampMicros());
    return new Origin(SiteAction.GATEWAY, kind(order, true), Math.min(atMillis, nowMillis));
  }

  boolean isUnloggedRefund(Order order) throws LedgerException {
    return isRefund(order) && loggedRefund(order) == null;
  }

  private @Nullable SiteAction loggedRefund(Order order) throws LedgerException {
    return isRefund(order) ? site.actions().find(REFUND.key(order.orderId())) : null;
  }

  /** An automatic refund is not limited. It has its own action in the log, before it is signed. */
  private Kind kind(Order order, boolean isLimited) {
    if (order instanceof WithdrawalOrder) {
      return Kind.WITHDRAWAL;
    }
    if (!(order instanceof TransferOrder transfer) || transfer.recipient().equals(order.payer())) {
      return Kind.UNBLOCKING;
    }
    if (name.startsWith(CustodialKeys.CARD_PREFIX)) {
      return site.actions().state().stallOf(transfer.recipient()) == null
          ? Kind.TRANSFER
          : Kind.SALE;
    }
    if (transfer.recipient().equals(site.feeAccount())) {
      return CupDepositId.marks(order) ? Kind.DEPOSIT_HANDOVER : Kind.FEE;
    }
    if (isRefund(order) && CupDepositId.marks(order)) {
      return Kind.DEPOSIT_RETURN;
    }
    return isLimited && isRefund(order) ? Kind.REFUND : Kind.TRANSFER;
  }

  private boolean isRefund(Order order) {
    return name.startsWith(CustodialKeys.STALL_PREFIX)
        && order instanceof TransferOrder transfer
        && !transfer.recipient().equals(site.feeAccount())
        && (RefundId.isLikely(order) || CupDepositId.marks(order));
  }

  /** Records what follows from an order, in the transaction that stores its certificate. */
  void book(Order order) throws LedgerException {
    Journal journal = new Journal(site.ledger().transactions());
    long atMillis = TimeUnit.MICROSECONDS.toMillis(order.timestampMicros());
    if (kind(order, true) == Kind.FEE) {
      journal.postFee(order.digest(), site.token().symbol(), order.amount(), atMillis);
    } else if (kind(order, true) == Kind.DEPOSIT_HANDOVER) {
      journal.postOnce(
          new Posting(
              Posting.Kind.CUP_DEPOSITS,
              null,
              Posting.CIRCULATION,
              Posting.CUP_DEPOSITS,
              site.token().symbol(),
              order.amount(),
              atMillis),
          order.digest());
    }
    if (isRefund(order)) {
      String caller = site.outbox().caller(name, order);
      String key = REFUND.key(order.orderId());
      String stallId = name.substring(CustodialKeys.STALL_PREFIX.length());
      site.actions()
          .record(key, caller, REFUND, stallId, order.amount(), CupDepositId.marks(order));
    }
  }
}
