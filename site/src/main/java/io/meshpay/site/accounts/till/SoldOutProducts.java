package io.meshpay.site.accounts.till;

import static io.meshpay.gateway.ledger.ActionKind.SOLD_OUT;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.PriceLists;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.contract.TillRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The operation {@code till/sold-out}. A stall's last such entry in the action log lists its
 * sold-out products, one on each line. A mark only disables a button, and never refuses a basket or
 * a payment.
 */
record SoldOutProducts(Custody site, PriceLists prices) {
  /** Keeps a till from filling the action log. */
  static final int CHANGES_PER_HOUR_MAX = 200;

  List<String> of(String stallId) throws LedgerException {
    SiteAction last = site.actions().table().last(stallId, SOLD_OUT);
    return last == null ? List.of() : last.detailValues();
  }

  Request.Done mark(String login, TillRequest.SoldOut request) throws SiteRefusal, LedgerException {
    Till till = site.till(login);
    return site.actions().atomically(() -> mark(till, request));
  }

  private Request.Done mark(Till till, TillRequest.SoldOut request)
      throws SiteRefusal, LedgerException {
    String stallId = till.stall().id();
    List<String> listed = prices.current(stallId).products().stream().map(Product::name).toList();
    if (!listed.contains(request.name())) {
      throw new SiteRefusal(
          "UNKNOWN_PRODUCT", "this product is not on the price list; reload the till");
    }
    List<String> before = of(stallId);
    if (before.contains(request.name()) == request.soldOut()) {
      return new Request.Done();
    }
    if (site.actions().recent(stallId, SOLD_OUT, TimeUnit.HOURS.toMillis(1)).size()
        >= CHANGES_PER_HOUR_MAX) {
      throw new SiteRefusal(
          "TOO_MANY", "this stall has marked too many products; try again in an hour");
    }
    List<String> after =
        listed.stream()
            .filter(name -> name.equals(request.name()) ? request.soldOut() : before.contains(name))
            .toList();
    site.actions().record(till.caller(), SOLD_OUT, stallId, after);
    return new Request.Done();
  }
}
