package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import java.util.List;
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
  public static final String ACTION = "redirect-payout";

  /** Returns the key of a redirect in the action log. */
  public static String key(String account, long number, String attempt) {
    return ACTION + ":" + account + ":" + number + ":" + attempt;
  }

  /** Returns whether the ledger is a site's. Other gateways have no page that takes an account. */
  public boolean areOffered() throws LedgerException {
    return !details("open-site", "%").isEmpty();
  }

  /** Returns the recipient of a withdrawal's latest redirect, or null. */
  public @Nullable String recipient(BookedWithdrawal of) throws LedgerException {
    return recipients(of, "%").stream().findFirst().orElse(null);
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
    return recipients(of, name).isEmpty() ? name : null;
  }

  private List<String> recipients(BookedWithdrawal of, String attempt) throws LedgerException {
    return details(ACTION, key(of.withdrawal().account(), of.withdrawal().number(), attempt));
  }

  private List<String> details(String action, String keyPattern) throws LedgerException {
    String sql =
        "SELECT details FROM site_action WHERE stall_id = '' AND action = ? AND request_key LIKE ? ORDER BY id DESC";
    return ledger.transactions().query(sql, row -> row.getString(1), action, keyPattern);
  }
}
