package io.meshpay.site.accounts.till;

import io.meshpay.client.request.StallName;
import io.meshpay.gateway.bank.CreditTransfer;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.site.accounts.action.PriceLists;
import io.meshpay.site.accounts.action.SiteState;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.sales.BusinessDays;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.site.contract.TillRequest.SignedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The operations {@code till/login} and {@code till/stall-names}, which need no quorum. */
public final class TillOperations {
  private final Custody site;
  private final Committee committee;
  private final Signer gateway;
  private final PriceLists prices;
  private final boolean takesDonations;
  private final SoldOutProducts soldOut;

  /** The last signed name of each stall, because every web node polls all of them. */
  private final Map<String, SignedName> signedNames = new ConcurrentHashMap<>();

  private TillOperations(Custody site, Signer gateway) throws LedgerException {
    this.site = site;
    committee = site.committee(); // Names, prices and read keys are signed for the genesis.
    this.gateway = gateway;
    takesDonations = site.allowsLevel2();
    prices = new PriceLists(site.actions());
    soldOut = new SoldOutProducts(site, prices);
  }

  /**
   * Registers all operations of this package.
   *
   * @param gateway signs the stalls' names
   */
  public static void register(
      SiteOperations operations, Custody site, Signer gateway, CupDeposits deposits)
      throws LedgerException {
    TillOperations till = new TillOperations(site, gateway);
    TillBaskets baskets = new TillBaskets(site, new PriceLists(site.actions()), deposits);
    TillRefunds refunds = new TillRefunds(site, deposits);
    operations
        .serve(TillRequest.Login.class, (login, _) -> till.login(login))
        .serve(TillRequest.StallNames.class, (_, _) -> till.stallNames())
        .serve(TillRequest.SoldOut.class, till.soldOut::mark)
        .serve(TillRequest.Refund.class, refunds::refund)
        .serve(TillRequest.RefundableItems.class, refunds::refundableItems)
        .serve(TillRequest.Reported.class, new TillReports(site)::record)
        .serve(TillRequest.Basket.class, baskets::report)
        .serve(TillRequest.Return.class, baskets::returnDeposits);
  }

  TillRequest.Session login(String login) throws SiteRefusal, LedgerException {
    Till till = site.till(login);
    CustodialStall stall = till.stall();
    SignedName name = signedName(stall);
    SiteState state = site.state();
    TillReports reports = new TillReports(site);
    return new TillRequest.Session(
        new TillRequest.Terminal(till.terminal().id(), till.terminal().name()),
        new TillRequest.OwnStall(
            stall.id(), name.address(), name.name(), name.gateway(), name.signature()),
        prices.current(stall.id()).sign(committee, gateway, stall.account()),
        site.keys().readKey(committee, stall.id()),
        site.plan().token(),
        site.refundLimit().remainingUnits(stall),
        state.hasSalesEnded(),
        soldOut.of(stall.id()),
        TillBaskets.returnable(site, state.returns()).stream()
            .map(TillRequest.Deposit::new)
            .toList(),
        site.refundLimit().remainingReturnUnits(stall),
        state.restores() - (state.isRestoreUnconfirmed() ? 1 : 0),
        reports.dueRestore(till),
        reports.dueSalesEnd(till),
        accounting(stall));
  }

  private TillRequest.Accounting accounting(CustodialStall stall) {
    BusinessDays days = site.plan().businessDays();
    return new TillRequest.Accounting(
        days.zone().getId(),
        days.start().toString(),
        site.feeAccount(),
        stall.terminals().stream()
            .map(each -> new TillRequest.Terminal(each.id(), each.name()))
            .toList());
  }

  TillRequest.StallDirectory stallNames() {
    SiteState state = site.state();
    List<SignedName> open = new ArrayList<>();
    List<String> withdrawn = new ArrayList<>();
    for (CustodialStall each : state.stalls()) {
      if (each.status() == CustodialStall.Status.OPEN) {
        open.add(signedName(each));
      } else {
        withdrawn.add(each.address());
      }
    }
    String iban = site.bankAccount().iban();
    TillRequest.RefundTerms refunds = site.plan().refunds();
    return new TillRequest.StallDirectory(
        open,
        withdrawn,
        state.hasSalesEnded(),
        iban.isEmpty() ? true : null,
        CreditTransfer.Debtor.needsAddresses(iban, site.token().symbol()) ? true : null,
        refunds.equals(TillRequest.RefundTerms.NONE) ? null : refunds,
        takesDonations ? true : null);
  }

  private SignedName signedName(CustodialStall stall) {
    String name = StallName.normalize(stall.name(), "stall name");
    SignedName known = signedNames.get(stall.id());
    if (known == null || !known.name().equals(name)) {
      known =
          new SignedName(
              stall.account(),
              name,
              committee.issuers().indexOf(gateway.publicKey()),
              StallName.sign(committee, gateway, stall.account(), name).toHex());
      signedNames.put(stall.id(), known);
    }
    return known;
  }
}
