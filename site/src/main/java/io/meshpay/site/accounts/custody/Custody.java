package io.meshpay.site.accounts.custody;

import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerSchema;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.access.CardRegistry;
import io.meshpay.site.accounts.access.TillLogins;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.LogCopy;
import io.meshpay.site.accounts.action.PlanImport;
import io.meshpay.site.accounts.action.SiteState;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.OrganiserAccount;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.sales.SalesSite;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.contract.DeskNodeRequest;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** The site whose keys a gateway keeps: its plan, stalls, action log and accounts. */
public final class Custody implements AutoCloseable {
  private final SiteFiles files;
  private final CustodyContext site;
  private final CustodialAccounts accounts;
  private final CustodyRecovery recovery;

  private Custody(SiteFiles files, CustodyContext site) {
    this.files = files;
    this.site = site;
    accounts = new CustodialAccounts(site);
    recovery = new CustodyRecovery(files.keys(), site.actions(), accounts);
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
    CustodyContext site =
        new CustodyContext(
            ledger,
            new Outbox(ledger.transactions()),
            new GroupCommit(ledger),
            actions,
            calls,
            files.keys(),
            files.keys().feeAccount(),
            token,
            guard);
    new WalletImport(site).run(files.wallets());
    new BasketIndex(ledger.transactions()).followEarlierRefunds();
    return new Custody(files, site);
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

  /** The batch is in the action log before anybody has its keys, so they can be derived again. */
  public DeskNodeRequest.VoucherSecret vouchers(DeskNodeRequest.Vouchers request)
      throws SiteRefusal, LedgerException {
    String key = ActionKind.VOUCHERS.key(request.batch());
    Object[] details = {request.batch(), request.count(), token().format(request.units())};
    if (!request.isKnown()) {
      site.actions().record(key, SiteAction.GATEWAY, ActionKind.VOUCHERS, "", 0, details);
    }
    SiteAction recorded = site.actions().find(key);
    if (recorded == null || !recorded.hasDetails(details)) {
      throw new SiteRefusal(
          "UNKNOWN_BATCH", "no batch has this id, count and amount; see the log in the console");
    }
    return new DeskNodeRequest.VoucherSecret(keys().voucherSecret(request.batch()));
  }

  /** Starts the thread that calls {@link #runRound}. */
  public void start() {
    recovery.start();
  }

  /** Finishes interrupted orders and settlements, and searches for what a restore has lost. */
  public void runRound() {
    recovery.runRound();
  }

  /** Like {@link #runRound}, without the search. */
  public void finishOrders() throws LedgerException {
    recovery.finishOrders();
  }

  /**
   * Does the site's part of {@code gateway restore}: suspends refunds and payouts until an
   * organiser confirms, and searches the mesh for lost stalls.
   */
  public void restore() throws LedgerException, IOException {
    recovery.restore();
  }

  /** Returns whether the ledger may store what version 1.1.0 would misread. */
  public boolean allowsLevel2() throws LedgerException {
    return LedgerSchema.levelOf(ledger().ledger()).allows(FormatLevel.V1_2);
  }

  public void requireFinalized() throws SiteRefusal, LedgerException {
    requireLevel(FormatLevel.V1_2);
  }

  public void requireLevel(FormatLevel level) throws SiteRefusal, LedgerException {
    if (!LedgerSchema.levelOf(ledger().ledger()).allows(level)) {
      throw new SiteRefusal(
          "NOT_FINALIZED", "this needs a finalized upgrade; run \"meshpay site finalize\"");
    }
  }

  /** Returns whether the ledger may store what version 1.2.0 would misread. */
  public boolean allowsLevel3() throws LedgerException {
    return LedgerSchema.levelOf(ledger().ledger()).allows(FormatLevel.V1_3);
  }

  public SitePlan plan() {
    return files.plan();
  }

  /** Returns the newest committee that is known. */
  public Committee committee() {
    return site.calls().committee();
  }

  public OrganiserAccount bankAccount() {
    return OrganiserAccount.of(plan(), state().enteredAccount());
  }

  /** Returns the site's currency. */
  public Token token() {
    return site.token();
  }

  /** Returns the current stalls and switches. It never blocks. */
  public SiteState state() {
    return site.actions().state();
  }

  /** Returns every stall that the site has ever had, oldest first. */
  public List<CustodialStall> stalls() {
    return state().stalls();
  }

  /** Returns the account that collects the stalls' fees. */
  public PublicKey feeAccount() {
    return site.feeAccount();
  }

  /** Returns whether an account is neither a stall's, the fee account nor a gateway's. */
  public boolean isVisitor(PublicKey account) {
    return state().stallOf(account) == null
        && !account.equals(feeAccount())
        && !committee().issuers().contains(account);
  }

  /** Describes the site to the sales index. */
  public SalesSite forSales() {
    return new SalesSite(
        site.token(),
        plan().businessDays(),
        site.feeAccount(),
        () -> stalls().stream().map(CustodialStall::forSales).toList());
  }

  public SiteLedger ledger() {
    return site.ledger();
  }

  public Requests requests() {
    return site.ledger().requests();
  }

  public ActionLog actions() {
    return site.actions();
  }

  public CustodialAccounts accounts() {
    return accounts;
  }

  public StallPeriods periods() {
    return new StallPeriods(site);
  }

  public PaymentLookup payments() {
    return new PaymentLookup(site.outbox(), site.calls(), site.token().id());
  }

  public CardRegistry cards() {
    return new CardRegistry(keys(), site.actions());
  }

  /** Returns the till with this login, or refuses if it is unknown or revoked. */
  public SiteState.Till till(String login) throws SiteRefusal {
    return new TillLogins(keys(), site.actions()).authenticate(login);
  }

  public void checkPin(SiteState.Till till, String pin) throws SiteRefusal, LedgerException {
    new TillLogins(keys(), site.actions()).checkPin(till, pin);
  }

  public LogCopy logCopy() {
    return files.logCopy();
  }

  public CustodialKeys keys() {
    return files.keys();
  }

  public RefundLimit refundLimit() {
    return new RefundLimit(plan().businessDays(), site.ledger(), site.outbox());
  }

  @Override
  public void close() {
    recovery.close();
  }
}
