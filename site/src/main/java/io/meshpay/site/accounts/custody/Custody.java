package io.meshpay.site.accounts.custody;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.BasketIndex;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.sales.SalesSite;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** The site whose keys a gateway keeps: its plan, stalls, action log and accounts. */
public final class Custody implements AutoCloseable {
  private final SiteFiles files;
  private final SiteLedger ledger;
  private final Token token;
  private final PublicKey feeAccount;
  private final ClientCalls calls;
  private final ActionLog actions;
  private final CustodialAccounts accounts;
  private final CustodyRecovery recovery;
  private final BasketIndex baskets;

  private Custody(
      SiteFiles files,
      Token token,
      ClientCalls calls,
      ActionLog actions,
      CustodialAccounts accounts,
      SiteLedger ledger) {
    this.ledger = ledger;
    this.files = files;
    this.token = token;
    this.calls = calls;
    this.actions = actions;
    this.accounts = accounts;
    feeAccount = files.keys().feeAccount();
    baskets = new BasketIndex(ledger.transactions());
    recovery = new CustodyRecovery(files.keys(), actions, accounts);
  }

  /**
   * Opens a site and imports its plan. This needs no quorum. The caller holds the lock of the
   * gateway's wallet, which keeps out every other process in this directory.
   *
   * @param gateway this gateway's account
   * @throws OperatorException if the site belongs to another gateway, ledger or committee
   */
  public static Custody open(
      SiteFiles files,
      SiteLedger ledger,
      ClientCalls calls,
      PublicKey gateway,
      CustodialAccounts.SigningGuard guard)
      throws OperatorException, LedgerException, IOException {
    SitePlan plan = files.plan();
    Token token = calls.committee().tokenBySymbol(plan.token());
    if (token == null) {
      throw OperatorException.configuration(
          "the committee has no token %s, which is the site's currency; check the committee file"
              .formatted(plan.token()));
    }
    requireFirstActive(calls.committee(), gateway);
    ActionLog actions;
    try {
      String identity = plan.secretFingerprint() + " " + plan.token();
      actions = ActionLog.open(ledger, files.logCopy(), identity);
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration(
          e.getMessage()
              + ", whose stalls may hold money. Put back the site secret and the plan that this"
              + " gateway used before, from a backup");
    }
    new PlanImport(plan, files.keys(), actions).run();
    CustodialAccounts accounts =
        new CustodialAccounts(
            files.wallets(),
            files.keys(),
            calls,
            token.id(),
            ledger.transactions(),
            actions,
            guard);
    return new Custody(files, token, calls, actions, accounts, ledger);
  }

  /** The committee file decides who signs, so that gateways agree even without a shared ledger. */
  private static void requireFirstActive(Committee committee, PublicKey gateway)
      throws OperatorException {
    int first =
        IntStream.range(0, committee.issuers().size())
            .filter(each -> !committee.isRetired(each))
            .findFirst()
            .orElse(0);
    if (committee.issuers().indexOf(gateway) > first) {
      throw OperatorException.configuration(
          ("only %s may hold the site's accounts, because two signers could freeze them. Remove"
                  + " [site] from this gateway.toml, or revoke that gateway first")
              .formatted(committee.gateways().get(first).name()));
    }
  }

  /**
   * Registers the operations of tills and the console, and starts to finish interrupted orders.
   *
   * @param gateway signs the stalls' names
   */
  public void serve(SiteOperations operations, Signer gateway) {
    TillLogins logins = new TillLogins(keys(), actions);
    TillOperations till = new TillOperations(this, logins, calls.committee(), gateway);
    operations
        .till("login", till::login)
        .till("stall-names", _ -> till.stallNames())
        .till("refund", new TillRefunds(logins, refundLimit(), accounts, calls, token.id()));
    new TillBaskets(this, logins, baskets, calls.committee()).register(operations);
    new StallOperations(this).register(operations);
    recovery.start();
  }

  /**
   * Does the site's part of {@code gateway restore}: suspends refunds and payouts until an
   * organiser confirms, and searches the mesh for lost stalls.
   */
  public void restore() throws LedgerException, IOException {
    recovery.restore();
  }

  public SitePlan plan() {
    return files.plan();
  }

  /** Returns the site's currency. */
  public Token token() {
    return token;
  }

  /** Returns the current stalls and switches. It never blocks. */
  public SiteState state() {
    return actions.state();
  }

  /** Returns every stall that the site has ever had, oldest first. */
  public List<CustodialStall> stalls() {
    return state().stalls();
  }

  /** Returns the account that collects the stalls' fees. */
  public PublicKey feeAccount() {
    return feeAccount;
  }

  /** Describes the site to the sales index. */
  public SalesSite forSales() {
    return new SalesSite(
        token,
        plan().businessDays(),
        feeAccount,
        () ->
            stalls().stream()
                .map(each -> new SalesSite.StallAccount(each.id(), each.name(), each.account()))
                .toList());
  }

  public SiteLedger ledger() {
    return ledger;
  }

  public ActionLog actions() {
    return actions;
  }

  public CustodialAccounts accounts() {
    return accounts;
  }

  public CardRegistry cards() {
    return new CardRegistry(keys(), actions);
  }

  /** Returns the till with this login, or refuses if it is unknown or revoked. */
  public SiteState.Till till(String login) throws SiteRefusal {
    return new TillLogins(keys(), actions).authenticate(login);
  }

  public CustodialKeys keys() {
    return files.keys();
  }

  RefundLimit refundLimit() {
    return new RefundLimit(plan().businessDays(), actions);
  }

  @Override
  public void close() {
    recovery.close();
  }
}
