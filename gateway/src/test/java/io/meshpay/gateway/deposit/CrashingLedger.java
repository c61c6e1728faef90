package io.meshpay.gateway.deposit;

import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.CommitBarrier;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.LedgerBacklog;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.Refund;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Wraps a real ledger and simulates random crashes before and after its writes. */
record CrashingLedger(PrimaryLedger delegate, FakeIssuerAccount process) implements PrimaryLedger {
  @Override
  public List<CreditBooking> book(List<Credit> credits, Channel channel, String account)
      throws LedgerException {
    return delegate.book(credits, channel, account);
  }

  @Override
  public List<CreditBooking> preview(List<Credit> credits) throws LedgerException {
    return delegate.preview(credits);
  }

  @Override
  public @Nullable BookedCredit find(String requestId) throws LedgerException {
    return delegate.find(requestId);
  }

  @Override
  public List<BookedCredit> after(long id, int creditsMax) throws LedgerException {
    return delegate.after(id, creditsMax);
  }

  @Override
  public List<OwedCredit> owed(String gateway, int creditsMax) throws LedgerException {
    return delegate.owed(gateway, creditsMax);
  }

  @Override
  public boolean assign(long credit, String gateway, long number) throws LedgerException {
    process.maybeCrash();
    boolean isAssigned = delegate.assign(credit, gateway, number);
    process.maybeCrash();
    return isAssigned;
  }

  @Override
  public void paid(long credit, String receipt) throws LedgerException {
    process.maybeCrash();
    delegate.paid(credit, receipt);
    process.maybeCrash();
  }

  @Override
  public List<Turnover> turnover(long fromMillis, long toMillis) throws LedgerException {
    return delegate.turnover(fromMillis, toMillis);
  }

  @Override
  public List<PeriodClosing> closings(long fromMillis, long toMillis) throws LedgerException {
    return delegate.closings(fromMillis, toMillis);
  }

  @Override
  public void recordRefunds(String gateway, List<Refund> refunds) throws LedgerException {
    process.maybeCrash();
    delegate.recordRefunds(gateway, refunds);
  }

  @Override
  public List<Turnover> turnoverOf(String gateway) throws LedgerException {
    return delegate.turnoverOf(gateway);
  }

  @Override
  public LedgerBacklog backlog() throws LedgerException {
    return delegate.backlog();
  }

  @Override
  public WithdrawalRepository withdrawals() {
    return delegate.withdrawals();
  }

  @Override
  public TransactionRunner transactions() {
    return delegate.transactions();
  }

  @Override
  public void close() {
    delegate.close();
  }

  @Override
  public Payouts payouts() {
    return delegate.payouts();
  }

  @Override
  public PrimaryLedger behind(CommitBarrier barrier) {
    return new CrashingLedger(delegate.behind(barrier), process);
  }
}
