package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.COUNT_SAFE;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.HoldingRequest.CountSafe;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The latest count of the safe. It posts nothing, so a difference stays visible until somebody
 * finds its cause or writes it off.
 *
 * @param actionId its place in the action log
 * @param missingUnits what the safe lacked, less the write-offs; negative for a surplus
 * @param isCurrent whether the ledger still expects what it did then
 */
record SafeCount(long actionId, long missingUnits, boolean isCurrent) {
  /** Call it in a transaction. */
  static Request.Done record(Custody site, String caller, CountSafe request)
      throws LedgerException {
    String key = COUNT_SAFE.key(request.key());
    long expectedUnits = expectedUnits(movements(site));
    site.actions()
        .record(key, caller, COUNT_SAFE, "", request.units(), request.ownUnits(), expectedUnits);
    return new Request.Done();
  }

  static @Nullable SafeCount latest(Custody site) throws LedgerException {
    SiteAction count = site.actions().table().last("", COUNT_SAFE);
    if (count == null) {
      return null;
    }
    Map<Posting.Kind, Long> moved = movements(site);
    long countedUnits = count.units() - Long.parseLong(count.detailValues().getFirst());
    long expectedUnits = Long.parseLong(count.detailValues().getLast());
    return new SafeCount(
        count.id(),
        expectedUnits + moved.getOrDefault(Posting.Kind.DIFFERENCE, 0L) - countedUnits,
        expectedUnits == expectedUnits(moved));
  }

  private static Map<Posting.Kind, Long> movements(Custody site) throws LedgerException {
    return site.ledger()
        .ledger()
        .journal()
        .movements(Channel.SAFE.account(), site.token().symbol());
  }

  /** A write-off moves no cash, and so must not outdate the count that it explains. */
  private static long expectedUnits(Map<Posting.Kind, Long> moved) {
    return moved.values().stream().reduce(0L, Long::sum)
        - moved.getOrDefault(Posting.Kind.DIFFERENCE, 0L);
  }
}
