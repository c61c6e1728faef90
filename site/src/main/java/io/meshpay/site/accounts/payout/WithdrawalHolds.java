package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.BookedWithdrawal.State;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.site.accounts.custody.CustodialStall;
import io.meshpay.site.accounts.custody.Custody;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lets an organiser end the holds that a restore has put on unpaid withdrawals. A request names a
 * withdrawal by account and sequence number, because a restore changes the ledger's ids.
 * Thread-safe.
 */
final class WithdrawalHolds {
  private final Custody site;
  private final WithdrawalRepository withdrawals;

  WithdrawalHolds(Custody site, WithdrawalRepository withdrawals) {
    this.site = site;
    this.withdrawals = withdrawals;
  }

  /** Describes the oldest withdrawals that are on hold. */
  ArrayNode list() throws LedgerException {
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    withdrawals.unpaid(BankFiles.UNPAID_MAX).stream()
        .filter(each -> each.state() == State.HELD)
        .filter(each -> each.withdrawal().token().equals(site.token().symbol()))
        .limit(BankFiles.LISTED_MAX)
        .forEach(each -> list.add(toJson(each)));
    return list;
  }

  /**
   * Records a held withdrawal as paid, or releases it. The decision is logged first, so that no
   * hold ends without a name. A logged key changes nothing, because a later restore may have put
   * the withdrawal on hold again after it was paid.
   */
  synchronized ObjectNode resolve(SiteRequest request, boolean isPaid)
      throws SiteRefusal, LedgerException {
    String action = isPaid ? "hold-paid" : "hold-release";
    String actionKey = action + ":" + request.key();
    BookedWithdrawal held = find(request);
    if (site.actions().find(actionKey) == null) {
      if (held.state() != State.HELD) {
        throw notHeld(held);
      }
      CustodialStall stall = stallOf(held);
      site.actions()
          .record(
              actionKey,
              request.caller(),
              action,
              stall == null ? "" : stall.id(),
              held.withdrawal().amount(),
              "#" + held.id());
      var _ =
          isPaid
              ? withdrawals.paidWhileHeld(held.id(), reference(held, request))
              : withdrawals.release(held.id());
    }
    BookedWithdrawal now = find(request);
    if (now.state() == State.HELD) {
      throw new SiteRefusal(
          "STILL_HELD", "this withdrawal is on hold; check it again, and send a new request");
    }
    if (isPaid && now.state() != State.PAID) {
      throw notHeld(now);
    }
    return toJson(now);
  }

  private BookedWithdrawal find(SiteRequest request) throws SiteRefusal, LedgerException {
    BookedWithdrawal found =
        withdrawals.find(request.text("account"), request.number("number", 0, Long.MAX_VALUE));
    if (found == null) {
      throw new SiteRefusal("UNKNOWN_PAYOUT", "the ledger has no such withdrawal");
    }
    return found;
  }

  private static SiteRefusal notHeld(BookedWithdrawal booked) {
    return new SiteRefusal(
        "NOT_HELD", "this withdrawal is not on hold: it is " + booked.state().text());
  }

  /** The reference decides whether reports count a stall's payout as cash or as a transfer. */
  private String reference(BookedWithdrawal held, SiteRequest request) {
    return stallOf(held) != null && isCash(held)
        ? CashPayouts.reference(request.key(), request.caller())
        : PayoutEndToEndId.of(held);
  }

  private boolean isCash(BookedWithdrawal booked) {
    CustodialStall stall = stallOf(booked);
    return stall == null
        ? booked.withdrawal().recipient().startsWith(BankFiles.DESK_PREFIX)
        : stall.settings().paysCash() && booked.reference().isEmpty();
  }

  private @Nullable CustodialStall stallOf(BookedWithdrawal booked) {
    return site.stalls().stream()
        .filter(each -> each.address().equals(booked.withdrawal().account()))
        .findFirst()
        .orElse(null);
  }

  private ObjectNode toJson(BookedWithdrawal booked) {
    CustodialStall stall = stallOf(booked);
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("withdrawal", Long.toString(booked.id()))
            .put("account", booked.withdrawal().account())
            .put("number", booked.withdrawal().number())
            .put("stallName", stall == null ? "" : stall.name())
            .put("to", booked.withdrawal().visibleRecipient())
            .put("units", Long.toString(booked.withdrawal().amount()))
            .put("status", booked.state().text());
    return booked.isUnpaid() ? json.put("method", isCash(booked) ? "cash" : "bank") : json;
  }
}
