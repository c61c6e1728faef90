package io.meshpay.site.accounts.till;

import static io.meshpay.gateway.ledger.ActionKind.RESTORE;
import static io.meshpay.gateway.ledger.ActionKind.TILL_REPORTED;

import io.meshpay.gateway.ledger.LedgerException;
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
import org.jspecify.annotations.Nullable;

/**
 * Tracks which tills have reported their baskets and refunded items again since the last restore. A
 * restore is named by its random key, because a count of restores can repeat when the machine is
 * lost.
 */
public record RepeatedReports(Custody site) {
  /** Returns the confirmed restore for which a till has yet to report, or null. */
  @Nullable String due(Till till) throws LedgerException {
    return site.state().isRestoreUnconfirmed() ? null : unreported(till);
  }

  private @Nullable String unreported(Till till) throws LedgerException {
    SiteAction restore =
        site.state().restores() > 0 && site.allowsLevel3()
            ? site.actions().table().last("", RESTORE)
            : null;
    if (restore == null || site.actions().find(key(restore.key(), till)) != null) {
      return null;
    }
    SiteAction change = site.actions().table().changeBefore(till.stall().id(), restore);
    CustodialStall before = change == null ? null : ActionLog.stallAfter(change);
    boolean isOlder =
        before != null
            && before.terminals().stream().anyMatch(each -> each.id().equals(till.terminal().id()));
    return isOlder ? restore.key() : null;
  }

  Request.Done record(String login, TillRequest.Reported request)
      throws SiteRefusal, LedgerException {
    Till till = site.till(login);
    if (request.restore().equals(due(till))) {
      site.actions()
          .record(
              key(request.restore(), till),
              till.caller(),
              TILL_REPORTED,
              till.stall().id(),
              0,
              till.terminal().name());
    }
    return new Request.Done();
  }

  /** Names the tills in service whose reports may still change who is owed what. */
  public List<String> outstanding() throws LedgerException {
    List<String> names = new ArrayList<>();
    if (site.state().returns().everListed().isEmpty() && site.plan().feeOnTips()) {
      return names;
    }
    for (CustodialStall stall : site.stalls()) {
      for (CustodialStall.Terminal each : stall.terminals()) {
        Till till = new Till(stall, each);
        if (stall.status() == CustodialStall.Status.OPEN
            && !each.revoked()
            && unreported(till) != null) {
          names.add(till.caller());
        }
      }
    }
    return names;
  }

  private static String key(String restore, Till till) {
    return TILL_REPORTED.key(restore, till.terminal().id());
  }
}
