package io.meshpay.site.accounts.till;

import static io.meshpay.gateway.ledger.ActionKind.SETTLE_SHARES;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.sales.index.StallShares;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A stall's {@link StallShares} at the end of a period. They are in the action log, because a
 * restore can rebuild a period from the mesh, but not its baskets.
 */
public record SettledShares(long settledUnits, long tipUnits, long basketUnits, long baskets) {
  public static final SettledShares NONE = new SettledShares(0, 0, 0, 0);

  public static SettledShares of(StallShares shares) {
    return shares.settledUnits() == 0 && shares.tipUnits() == 0 && shares.basketUnits() == 0
        ? NONE
        : new SettledShares(
            shares.settledUnits(), shares.tipUnits(), shares.basketUnits(), shares.baskets());
  }

  /** Returns the sums by period. A period that is missing has those of the one before it. */
  public static NavigableMap<Integer, SettledShares> read(ActionLog actions, String stallId)
      throws LedgerException {
    NavigableMap<Integer, SettledShares> byPeriod = new TreeMap<>();
    byPeriod.put(0, NONE);
    actions.table().all(stallId, SETTLE_SHARES).stream()
        .sorted(Comparator.comparingLong(SiteAction::id))
        .map(SiteAction::detailValues)
        .forEach(parts ->
            byPeriod.put(
                Integer.valueOf(parts.get(0)),
                CustodyJson.MAPPER.readValue(parts.get(1), SettledShares.class)));
    return byPeriod;
  }

  /** Records these sums for the open period, unless nothing has changed. */
  public void record(ActionLog actions, String caller, String stallId, int period)
      throws LedgerException {
    if (!equals(read(actions, stallId).lastEntry().getValue())) {
      String json = CustodyJson.MAPPER.writeValueAsString(this);
      actions.record(caller, SETTLE_SHARES, stallId, period, json);
    }
  }
}
