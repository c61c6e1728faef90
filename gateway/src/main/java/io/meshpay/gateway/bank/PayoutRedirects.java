package io.meshpay.gateway.bank;

import static io.meshpay.gateway.ledger.ActionKind.OPEN_SITE;
import static io.meshpay.gateway.ledger.ActionKind.REDIRECT_PAYOUT;

import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The accounts that a site's visitors enter after their transfers have come back.
 *
 * <pre>
 * orderable -its latest transfer comes back-> returned -a redirect names that transfer-> orderable
 * </pre>
 *
 * <ul>
 *   <li>A failed transfer has at most one redirect, and a withdrawal's latest one applies.
 *   <li>A redirect is an entry of the action log, whose details are the recipient. It therefore
 *       outlives a restore, and its key names the transfer as a statement does.
 * </ul>
 */
public record PayoutRedirects(PrimaryLedger ledger) {

  /** Returns whether the ledger is a site's. Other gateways have no page that takes an account. */
  public boolean areOffered() throws LedgerException {
    return actions().last("", OPEN_SITE) != null;
  }

  /** Returns the recipient of a withdrawal's latest redirect, or null. */
  public @Nullable String recipient(BookedWithdrawal of) throws LedgerException {
    WithdrawalRecord named = of.withdrawal();
    SiteAction latest = actions().lastWithKey(REDIRECT_PAYOUT, named.account(), named.number());
    return latest == null ? null : latest.details();
  }

  /** Returns a test for the withdrawals that have a redirect now. */
  Predicate<BookedWithdrawal> redirected() throws LedgerException {
    Set<String> prefixes =
        actions().all("", REDIRECT_PAYOUT).stream()
            .map(each -> each.key().substring(0, each.key().lastIndexOf(':') + 1))
            .collect(Collectors.toSet());
    return each ->
        !prefixes.isEmpty()
            && prefixes.contains(
                REDIRECT_PAYOUT.keyPrefix(each.withdrawal().account(), each.withdrawal().number()));
  }

  /** Returns the name of the returned transfer that waits for a redirect, or null. */
  public @Nullable String failedAttempt(BookedWithdrawal of) throws LedgerException {
    // Cash stays cash, even if the organiser has tried to transfer it.
    List<Payout> attempts = of.withdrawal().isForDesk() ? List.of() : ledger.payouts().of(of.id());
    // Numbers increase, whereas a restored ledger learns of lost transfers in any order.
    Payout latest =
        attempts.stream()
            .filter(each -> each.number() != 0 || each.isReturned())
            .reduce((one, next) -> next.number() != 0 && next.number() < one.number() ? one : next)
            .orElse(null);
    if (latest == null || !latest.isReturned() || attempts.stream().anyMatch(Payout::isLive)) {
      return null;
    }
    String name = latest.number() == 0 ? "manual-" + latest.id() : Long.toString(latest.number());
    String key = REDIRECT_PAYOUT.key(of.withdrawal().account(), of.withdrawal().number(), name);
    SiteAction redirect = actions().find(key);
    return redirect != null && redirect.kind() == REDIRECT_PAYOUT ? null : name;
  }

  private ActionTable actions() {
    return new ActionTable(ledger.transactions());
  }
}
