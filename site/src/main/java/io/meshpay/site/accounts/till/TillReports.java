package io.meshpay.site.accounts.till;

import static io.meshpay.gateway.ledger.ActionKind.END_SALES;
import static io.meshpay.gateway.ledger.ActionKind.RESTORE;
import static io.meshpay.gateway.ledger.ActionKind.TILL_REPORTED;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.contract.TillRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which tills have reported all their baskets, which decide whose money a deposit or a tip
 * is. A till owes that report after the end of sales, and after a restore, for which it also
 * repeats its earlier baskets and refunded items. Each occasion is named by its action's random
 * key, because a count can repeat when the machine is lost.
 */
public record TillReports(Custody site) {
  /** Returns the confirmed restore for which a till has yet to report, or null. */
  @Nullable String dueRestore(Till till) throws LedgerException {
    return site.state().isRestoreUnconfirmed() ? null : unreported(till, lastRestore());
  }

  /** Returns the end of sales for which a till has yet to report, or null. */
  @Nullable String dueSalesEnd(Till till) throws LedgerException {
    return site.allowsLevel3() ? unreported(till, salesEnd()) : null;
  }

  private @Nullable SiteAction lastRestore() throws LedgerException {
    return site.state().restores() > 0 && site.allowsLevel3()
        ? site.actions().table().last("", RESTORE)
        : null;
  }

  private @Nullable SiteAction salesEnd() throws LedgerException {
    return site.state().hasSalesEnded() ? site.actions().table().last("", END_SALES) : null;
  }

  private @Nullable String unreported(Till till, @Nullable SiteAction occasion)
      throws LedgerException {
    if (occasion == null || site.actions().find(key(occasion.key(), till)) != null) {
      return null;
    }
    SiteAction change = site.actions().table().changeBefore(till.stall().id(), occasion);
    CustodialStall before = change == null ? null : ActionLog.stallAfter(change);
    boolean isOlder =
        before != null
            && before.terminals().stream().anyMatch(each -> each.id().equals(till.terminal().id()));
    return isOlder ? occasion.key() : null;
  }

  Request.Done record(String login, TillRequest.Reported request)
      throws SiteRefusal, LedgerException {
    Till till = site.till(login);
    record(till, request.restore(), dueRestore(till));
    record(till, request.salesEnd(), dueSalesEnd(till));
    return new Request.Done();
  }

  private void record(Till till, @Nullable String reported, @Nullable String due)
      throws LedgerException {
    if (due != null && due.equals(reported)) {
      site.actions()
          .record(
              key(due, till),
              till.caller(),
              TILL_REPORTED,
              till.stall().id(),
              0,
              till.terminal().name());
    }
  }

  /** Names the tills that have not reported since the last restore. */
  public List<String> awaitedSinceRestore() throws LedgerException {
    return awaited(site.stalls(), lastRestore());
  }

  /** Names the tills that have not reported since sales ended. */
  public List<String> awaitedSinceSalesEnd() throws LedgerException {
    return awaited(site.stalls(), salesEnd());
  }

  /**
   * Names the tills for which a stall's settlement waits. Any settlement after a restore may be the
   * last, because the restore can have lost the end of sales.
   */
  public List<String> awaited(CustodialStall stall) throws LedgerException {
    return Stream.concat(
            awaited(List.of(stall), lastRestore()).stream(),
            awaited(List.of(stall), salesEnd()).stream())
        .distinct()
        .toList();
  }

  /**
   * Only a till in service can report. Only deposits and tips change who is owed what, unless the
   * authorities have lost sales, which the tills then bring back.
   */
  private List<String> awaited(List<CustodialStall> stalls, @Nullable SiteAction occasion)
      throws LedgerException {
    List<String> names = new ArrayList<>();
    if (site.state().returns().everListed().isEmpty()
        && site.plan().feeOnTips()
        && new RecoveryRepository(site.ledger().ledger()).gapStart() == null) {
      return names;
    }
    for (CustodialStall stall : stalls) {
      for (CustodialStall.Terminal each : stall.terminals()) {
        Till till = new Till(stall, each);
        if (stall.status() == CustodialStall.Status.OPEN
            && !each.revoked()
            && unreported(till, occasion) != null) {
          names.add(till.caller());
        }
      }
    }
    return names;
  }

  private static String key(String occasion, Till till) {
    return TILL_REPORTED.key(occasion, till.terminal().id());
  }
}
