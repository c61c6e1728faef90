package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.BankBalance;
import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankOrders.Due;
import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.bank.CreditTransfer.Payment;
import io.meshpay.gateway.bank.StatementEntry;
import io.meshpay.gateway.bank.WaitingList;
import io.meshpay.gateway.ledger.BankOrderRepository.BankOrder;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.ledger.TransactionRunner.Decision;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialAccounts.SigningGuard;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.desk.DeskOperations;
import io.meshpay.site.accounts.payout.WithdrawalHolds.Finding;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.refund.AutomaticRefunds;
import io.meshpay.site.accounts.sales.MoneySummary;
import io.meshpay.site.accounts.sales.ProductSales;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.accounts.till.CupDeposits;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.BankOrderSummary;
import io.meshpay.site.contract.PayoutRequest.Heading;
import io.meshpay.site.contract.PayoutRequest.HeldWithdrawal;
import io.meshpay.site.contract.PayoutRequest.Period;
import io.meshpay.site.contract.PayoutRequest.StallFigures;
import io.meshpay.site.contract.PayoutRequest.StallResult;
import io.meshpay.site.contract.PayoutRequest.WrittenOrder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The console's operations for payouts, as described in {@code docs/reference/site-api.md}. */
public final class PayoutOperations {
  private final Custody site;
  private final SalesSubsystem sales;
  private final PrimaryLedger ledger;
  private final RollbackMarker marker;
  private final SigningGuard guard;
  private final Requests requests;
  private final Statements statements;
  private final StallSettler settler;
  private final CashPayouts cash;
  private final BankFiles bank;
  private final WithdrawalHolds holds;
  private final BankMovements movements;
  private final VisitorPayouts visitors;
  private final Runnable onCreditBooked;

  /** The stored reply to a cash payout. */
  record Granted(Period period, boolean isNew) {}

  /** What is done for each of several stalls. */
  @FunctionalInterface
  private interface StallWork {
    void run(CustodialStall stall) throws SiteRefusal, LedgerException, IOException;
  }

  /**
   * @param guard fails unless the ledger is known to be complete
   */
  public PayoutOperations(
      Custody site,
      SalesSubsystem sales,
      PrimaryLedger ledger,
      RollbackMarker marker,
      SigningGuard guard,
      Runnable onCreditBooked) {
    this.site = site;
    this.onCreditBooked = onCreditBooked;
    movements = new BankMovements(site);
    this.sales = sales;
    this.ledger = ledger;
    this.marker = marker;
    this.guard = guard;
    requests = site.ledger().requests();
    statements = new Statements(ledger.payouts());
    CupDeposits deposits = new CupDeposits(site, sales, onCreditBooked);
    settler = new StallSettler(site, new AutomaticRefunds(deposits), deposits);
    cash = new CashPayouts(site, ledger);
    bank = BankFiles.of(site);
    holds = new WithdrawalHolds(site, bank.writer());
    visitors = new VisitorPayouts(site, bank.writer());
  }

  /** Serves the operations, after it has recorded the movements of cash that a restore has lost. */
  public void register(SiteOperations operations) throws LedgerException {
    cash.recover();
    visitors.recover();
    movements.recover();
    new BankOperations(site, this, onCreditBooked).register(operations);
    new HoldingOperations(site, this).register(operations);
    operations
        .serve(PayoutRequest.Payouts.class, (_, _) -> payouts())
        .serve(PayoutRequest.Statement.class, (_, request) -> statement(request.stall()))
        .serve(PayoutRequest.Settle.class, this::settle)
        .serve(PayoutRequest.PayCash.class, this::payCash)
        .serve(PayoutRequest.BankFile.class, this::bankFile)
        .serve(
            PayoutRequest.BankTransfers.class, (_, request) -> bank.openTransfers(request.order()))
        .serve(PayoutRequest.BankPaid.class, this::bankPaid)
        .serve(PayoutRequest.ImportStatement.class, this::importStatement)
        .serve(PayoutRequest.MoveToBank.class, this::moveToBank)
        .serve(PayoutRequest.PayWithdrawal.class, this::payWithdrawal)
        .serve(
            PayoutRequest.HoldRelease.class,
            (caller, request) ->
                endHold(request.key(), caller, request.account(), request.number(), Finding.UNPAID))
        .serve(
            PayoutRequest.HoldPaid.class,
            (caller, request) ->
                endHold(
                    request.key(),
                    caller,
                    request.account(),
                    request.number(),
                    Boolean.TRUE.equals(request.onTerminal())
                        ? Finding.PAID_ON_TERMINAL
                        : Finding.PAID))
        .serve(PayoutRequest.FinalReport.class, (_, _) -> finalReport());
  }

  private PayoutRequest.PayoutOverview payouts() throws SiteRefusal, LedgerException, IOException {
    List<StallFigures> stalls = new ArrayList<>();
    List<StallResult> unreadable = readAll(stalls);
    List<Due> due = bank.due();
    List<Payment> next = bank.writer().next(due);
    return new PayoutRequest.PayoutOverview(
        heading(),
        stalls,
        unreadable,
        holds.list(due),
        bank.newest(),
        new PayoutRequest.BankTotal(next.size(), BankOrders.units(next)),
        bank.manual(due),
        bank.account(),
        site.plan().cardTerminal() ? true : null);
  }

  /** Adds the figures of every stall, and returns the stalls that could not be read. */
  private List<StallResult> readAll(List<StallFigures> stalls)
      throws SiteRefusal, LedgerException, IOException {
    return forEach(
        site.stalls(), stall -> stalls.add(statements.describe(settler.statement(stall.id()))));
  }

  private PayoutRequest.PrintedStatement statement(String stallId)
      throws SiteRefusal, LedgerException, IOException {
    StallFigures figures = statements.describe(settler.statement(stallId));
    List<SaleItem> items = new BasketIndex(ledger.transactions()).of(figures.stall(), null);
    return new PayoutRequest.PrintedStatement(heading(), figures, ProductSales.totals(items));
  }

  private PayoutRequest.Settlements settle(String caller, PayoutRequest.Settle request)
      throws SiteRefusal, LedgerException, IOException {
    String stallId = request.stall();
    List<CustodialStall> chosen =
        stallId == null ? site.stalls() : List.of(site.state().stall(stallId));
    requireTrustedLedger();
    boolean awaitsTills = !Boolean.TRUE.equals(request.withoutReports());
    List<StallResult> stalls = new ArrayList<>();
    List<StallResult> failed =
        forEach(
            chosen,
            stall -> {
              PayoutPeriod period =
                  settler.settle(stall.id(), request.key(), caller, awaitsTills).orElse(null);
              Period settled =
                  period == null ? null : statements.describe(stall, period, period.withdrawal());
              stalls.add(new StallResult(stall.id(), stall.name(), settled, null, null));
            });
    stalls.addAll(failed);
    return new PayoutRequest.Settlements(stalls, failed.isEmpty());
  }

  private PayoutRequest.CashPayout payCash(String caller, PayoutRequest.PayCash request)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Key key = Requests.Key.of(request.key(), caller, request, caller);
    Requests.Outcome<Granted> outcome =
        requests.prepareAndDecide(
            key,
            Granted.class,
            _ -> {
              CustodialStall stall = site.state().stall(request.stall());
              requireTrustedLedger();
              PayoutPeriod period = settler.statement(stall.id()).settledPeriod(request.period());
              if (period == null) {
                throw new SiteRefusal(
                    "UNKNOWN_PAYOUT", "this period is not settled; settle the stall first");
              }
              return () -> {
                boolean isNew = cash.pay(stall, period, request.key(), caller);
                long id = Objects.requireNonNull(period.withdrawal()).id();
                return new Granted(
                    statements.describe(stall, period, ledger.withdrawals().find(id)), isNew);
              };
            });
    markChanged();
    return new PayoutRequest.CashPayout(
        outcome.reply().period(), outcome.isRepeat() || !outcome.reply().isNew());
  }

  private WrittenOrder bankFile(String caller, PayoutRequest.BankFile request)
      throws SiteRefusal, LedgerException, IOException {
    String order = request.order();
    if (order == null) {
      String key = Objects.requireNonNull(request.key());
      Requests.Key once = Requests.Key.of(key, caller, "bank-file", request);
      boolean mayBePaid =
          request.again() != null && BankOperations.bookings(site).list().mayHideDebits();
      Decision<BankFiles.Made, SiteRefusal> decision =
          () -> {
            if (mayBePaid) {
              throw new SiteRefusal("IMPORT_UNFINISHED", BankOrders.IMPORT_UNFINISHED);
            }
            return bank.create(key, caller, request);
          };
      order = decide(once, BankFiles.Made.class, decision).reply().order();
    }
    requireTrustedLedger();
    return order == null ? new WrittenOrder(null, null) : bank.fetch(order);
  }

  private BankOrderSummary bankPaid(String caller, PayoutRequest.BankPaid request)
      throws SiteRefusal, LedgerException, IOException {
    BankOrder order = bank.order(request.order());
    bank.writer().confirm(order, caller);
    markChanged();
    return bank.describe(order);
  }

  private PayoutRequest.ImportedStatement importStatement(
      String caller, PayoutRequest.ImportStatement request)
      throws SiteRefusal, LedgerException, IOException {
    StatementImport importer = new StatementImport(site);
    // A second long import would discard the lines of the first, and double the memory.
    try (var _ = site.ledger().locks().acquire("import of statements")) {
      BankStatement statement = importer.parse(request);
      guard.check();
      StatementImport.Booked booked = importer.book(caller, statement);
      onCreditBooked.run();
      markChanged();
      return importer.describe(statement, booked);
    }
  }

  private Request.Done moveToBank(String caller, PayoutRequest.MoveToBank request)
      throws SiteRefusal, LedgerException, IOException {
    var _ =
        requests.decide(
            Requests.Key.of(request.key(), caller, "move-to-bank", request),
            Request.Done.class,
            () -> movements.record(caller, request));
    markChanged();
    return new Request.Done();
  }

  private PayoutRequest.PaidWithdrawal payWithdrawal(
      String caller, PayoutRequest.PayWithdrawal request)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Key key =
        Requests.Key.of(
            request.key(),
            caller,
            "pay-withdrawal",
            caller,
            request.account(),
            request.number(),
            request.method());
    Requests.Outcome<PayoutRequest.PaidWithdrawal> outcome =
        decide(key, PayoutRequest.PaidWithdrawal.class, () -> visitors.pay(caller, request));
    PayoutRequest.PaidWithdrawal paid = outcome.reply();
    return new PayoutRequest.PaidWithdrawal(
        paid.units(), paid.method(), paid.paidMillis(), outcome.isRepeat());
  }

  private HeldWithdrawal endHold(
      String key, String caller, String account, long number, Finding finding)
      throws SiteRefusal, LedgerException, IOException {
    // The requests that 1.1.0 has stored must keep their fingerprints.
    String name = finding == Finding.PAID_ON_TERMINAL ? "end-hold-on-terminal" : "end-hold";
    Requests.Key once =
        Requests.Key.of(key, caller, name, account, number, finding != Finding.UNPAID);
    HeldWithdrawal ended =
        decide(once, HeldWithdrawal.class, () -> holds.end(key, caller, account, number, finding))
            .reply();
    holds.requireEnded(account, number);
    return ended;
  }

  private PayoutRequest.EventReport finalReport() throws SiteRefusal, LedgerException, IOException {
    cash.recover();
    visitors.recover();
    List<StallFigures> stalls = new ArrayList<>();
    List<String> unreadable =
        readAll(stalls).stream().map(each -> each.name() + ": " + each.problem()).toList();
    MoneySummary money = sales.countMoney();
    AccountBalances balances =
        new AccountBalances(ledger.journal().balances(site.token().symbol()));
    WaitingList entries = BankOperations.bookings(site).list();
    BankBalance bankBalance = BankBalance.of(entries, ledger.journal(), site.token());
    ReportChecks checks =
        new ReportChecks(
            site,
            balances,
            bankBalance,
            entries.entries().stream().filter(StatementEntry::isOverruled).toList(),
            DeskOperations.shifts(site.ledger(), site.logCopy(), site.token().symbol()),
            money.flow(),
            Stream.concat(cash.lost().stream(), visitors.lost().stream()).toList());
    return new FinalReport(
            site.token(),
            money,
            balances,
            bankBalance,
            stalls,
            settler.deposits().dueFromAllUnits(),
            unreadable,
            checks.run())
        .describe(heading());
  }

  /** Decides about money once for each key, and only on a ledger that lacks no payout. */
  <R> Requests.Outcome<R> decide(Requests.Key key, Class<R> type, Decision<R, SiteRefusal> decision)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Preparation<R> preparation =
        _ -> {
          requireTrustedLedger();
          return decision;
        };
    Requests.Outcome<R> outcome = requests.prepareAndDecide(key, type, preparation);
    markChanged();
    return outcome;
  }

  /**
   * The mesh has no trace of a payout, so only the log's copy and the marker can reveal its loss.
   */
  private void markChanged() throws LedgerException, IOException {
    var _ = site.actions().refresh();
    marker.advance(ledger);
  }

  /** A restored ledger may show paid withdrawals as payable, and payees that have been replaced. */
  private void requireTrustedLedger() throws SiteRefusal, LedgerException, IOException {
    if (site.state().isRestoreUnconfirmed()) {
      throw new SiteRefusal(
          "RESTORE_UNCONFIRMED",
          "the gateway was restored from a backup; check the stalls' fees and payees in the"
              + " console, and confirm the restore");
    }
    guard.check();
    cash.recover();
    visitors.recover();
  }

  /**
   * Works through the stalls, and returns those that failed, so that one cannot hold up the others.
   *
   * @throws IOException without a quorum, for which every stall would wait in turn
   */
  private List<StallResult> forEach(List<CustodialStall> stalls, StallWork work)
      throws SiteRefusal, LedgerException, IOException {
    List<StallResult> failed = new ArrayList<>();
    requireQuorum();
    for (CustodialStall stall : stalls) {
      try {
        work.run(stall);
      } catch (SiteRefusal | IOException e) {
        String code = e instanceof SiteRefusal refusal ? refusal.code() : "UNAVAILABLE";
        failed.add(new StallResult(stall.id(), stall.name(), null, code, FailureText.describe(e)));
        requireQuorum();
      }
    }
    return failed;
  }

  private void requireQuorum() throws SiteRefusal, LedgerException, IOException {
    var _ = site.accounts().withFees(CustodialAccount::balanceUnits);
  }

  private Heading heading() {
    return new Heading(
        site.plan().event(),
        site.plan().organiserName(),
        site.ledger().clock().wallMillis(),
        new PayoutRequest.Currency(site.token().symbol(), site.token().decimals()));
  }
}
