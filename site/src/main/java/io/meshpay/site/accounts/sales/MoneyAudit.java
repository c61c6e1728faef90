package io.meshpay.site.accounts.sales;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.sales.MoneySummary.Code;
import io.meshpay.site.accounts.sales.MoneySummary.Reason;
import io.meshpay.site.accounts.sales.MoneySummary.Status;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallTotals;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Compares the ledger with what a quorum has signed.
 *
 * <p>Money is conserved, so the gateways' negative balances are the sum of all other accounts. The
 * ledger is read before and after them, which bounds the value that they may have while payments
 * are in flight. A difference raises an alarm only when it has lasted, because the gateway learns
 * of a payment to its own account a few seconds late.
 */
final class MoneyAudit {
  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final int QUERIES_IN_FLIGHT_MAX = 16;

  /** A query ends long before this, by its own deadline. */
  private static final long QUERY_MILLIS_MAX = 60_000;

  /** Vouchers are read in turn. One that is out of date only shifts money to or from visitors. */
  private static final int VOUCHERS_PER_READING = 100;

  private final SalesSite site;
  private final PrimaryLedger ledger;
  private final ClientCalls calls;
  private final Executor readers;
  private final Waiting waiting;
  private final ToLongFunction<StallAccount> stallDifference;
  private final LongSupplier nanoClock;

  /** The last known balance of each voucher by address, least recently read first. */
  private final SequencedMap<String, Long> vouchers = new LinkedHashMap<>();

  private @Nullable Long differsSinceNanos;

  /**
   * @param stallDifference see {@link SalesFollower#differenceUnits}
   */
  MoneyAudit(
      SalesSite site,
      PrimaryLedger ledger,
      ClientCalls calls,
      Executor readers,
      Waiting waiting,
      ToLongFunction<StallAccount> stallDifference,
      LongSupplier nanoClock) {
    this.site = site;
    this.ledger = ledger;
    this.calls = calls;
    this.readers = readers;
    this.waiting = waiting;
    this.stallDifference = stallDifference;
    this.nanoClock = nanoClock;
  }

  /**
   * Takes one reading.
   *
   * @param readsAllVouchers false to read only some of the unsold vouchers
   */
  synchronized MoneySummary read(boolean readsAllVouchers) throws LedgerException {
    String token = site.token().symbol();
    CashFlow.vouchers(ledger, token)
        .forEach((address, units) -> {
          if (!vouchers.containsKey(address)) {
            vouchers.putFirst(address, units);
          }
        });
    CashFlow before = CashFlow.read(ledger, token);
    Long issuersUnits = sum(calls.committee().issuers());
    CashFlow after = CashFlow.read(ledger, token);
    if (issuersUnits == null) {
      return withoutQuorum(after);
    }
    List<StallAccount> stalls = site.stalls().list();
    Long stallsUnits = sum(stalls.stream().map(StallAccount::key).toList());
    Long feesUnits = sum(List.of(site.feeAccount()));
    // A voucher that was spent since it was last read may be the cause of a difference.
    boolean readsAll = readsAllVouchers || differsSinceNanos != null;
    if (stallsUnits == null || feesUnits == null || !readVouchers(readsAll)) {
      return withoutQuorum(after);
    }

    long signedUnits = -issuersUnits;
    long lowUnits = before.issuedUnits() - after.redeemedUnits();
    long highUnits =
        after.issuedUnits()
            + after.units(Item.IN_FLIGHT)
            - before.redeemedUnits()
            + before.units(Item.UNACKNOWLEDGED);
    long excessUnits = Math.max(0, signedUnits - highUnits) - Math.max(0, lowUnits - signedUnits);
    long visitorsUnits = walletsUnits(after) + excessUnits - stallsUnits - feesUnits;

    List<Reason> reasons = new ArrayList<>();
    add(reasons, Code.LEDGER_LACKS_TOP_UPS, excessUnits);
    add(reasons, Code.LEDGER_LACKS_WITHDRAWALS, -excessUnits);
    add(reasons, Code.MORE_HELD_THAN_ISSUED, -visitorsUnits);
    for (StallAccount stall : stalls) {
      long differenceUnits = stallDifference.applyAsLong(stall);
      if (differenceUnits != 0) {
        reasons.add(new Reason(Code.STALL_DIFFERS, differenceUnits, stall));
      }
    }
    Status status = status(!reasons.isEmpty());
    addWarnings(reasons, after);
    return new MoneySummary(
        status,
        after,
        visitorsUnits,
        stallsUnits,
        vouchersUnits(),
        feesUnits - after.units(Item.CUPS_ADVANCED),
        signedUnits,
        reasons);
  }

  private Status status(boolean differs) {
    if (!differs) {
      differsSinceNanos = null;
      return Status.BALANCED;
    }
    long nowNanos = nanoClock.getAsLong();
    if (differsSinceNanos == null) {
      differsSinceNanos = nowNanos;
    }
    return nowNanos - differsSinceNanos < GRACE_NANOS ? Status.CHECKING : Status.UNBALANCED;
  }

  private MoneySummary withoutQuorum(CashFlow flow) throws LedgerException {
    StallTotals totals =
        new SalesIndex(ledger)
            .breakdown(null).days().values().stream().reduce(StallTotals.NONE, StallTotals::plus);
    long feeAccountUnits = totals.feeUnits() + flow.units(Item.CUPS_COLLECTED);
    List<Reason> reasons = new ArrayList<>(List.of(new Reason(Code.NO_QUORUM, 0, null)));
    addWarnings(reasons, flow);
    return new MoneySummary(
        Status.UNKNOWN,
        flow,
        walletsUnits(flow) - totals.balanceUnits() - feeAccountUnits,
        totals.balanceUnits(),
        vouchersUnits(),
        feeAccountUnits - flow.units(Item.CUPS_ADVANCED),
        null,
        reasons);
  }

  /** Returns what the ledger owes to accounts other than unsold vouchers. */
  private long walletsUnits(CashFlow flow) {
    return flow.units(Item.CREDITED) - flow.redeemedUnits() - vouchersUnits();
  }

  private static void addWarnings(List<Reason> reasons, CashFlow flow) {
    add(reasons, Code.RECOVERED_TOP_UPS, flow.units(Item.RECOVERED_IN));
    add(reasons, Code.WITHDRAWALS_ON_HOLD, flow.units(Item.ON_HOLD));
    add(reasons, Code.PAID_TWICE, flow.units(Item.OVERPAID));
  }

  private static void add(List<Reason> reasons, Code code, long units) {
    if (units > 0) {
      reasons.add(new Reason(code, units, null));
    }
  }

  private long vouchersUnits() {
    return vouchers.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns false if no quorum responds. An empty voucher is not read again. */
  private boolean readVouchers(boolean readsAll) throws LedgerException {
    List<String> due =
        vouchers.entrySet().stream()
            .filter(each -> each.getValue() > 0)
            .map(Map.Entry::getKey)
            .limit(readsAll ? Long.MAX_VALUE : VOUCHERS_PER_READING)
            .toList();
    List<PublicKey> accounts = new ArrayList<>();
    for (String address : due) {
      try {
        accounts.add(Address.parse(address));
      } catch (InvalidAddressException e) {
        throw new LedgerException("the ledger contains the invalid address " + address, e);
      }
    }
    List<Long> balances = balances(accounts);
    for (int i = 0; i < balances.size(); i++) {
      vouchers.putLast(due.get(i), balances.get(i));
    }
    return balances.size() == due.size();
  }

  private @Nullable Long sum(List<PublicKey> accounts) {
    List<Long> balances = balances(accounts);
    return balances.size() < accounts.size() ? null : balances.stream().reduce(0L, Math::addExact);
  }

  /** Returns the balances in order, up to the first for which no quorum responds. */
  private List<Long> balances(List<PublicKey> accounts) {
    List<Long> balances = new ArrayList<>();
    for (int from = 0; from < accounts.size(); from += QUERIES_IN_FLIGHT_MAX) {
      for (CompletableFuture<OptionalLong> query :
          accounts.subList(from, Math.min(accounts.size(), from + QUERIES_IN_FLIGHT_MAX)).stream()
              .map(each -> CompletableFuture.supplyAsync(() -> balance(each), readers))
              .toList()) {
        try {
          waiting.await(query, QUERY_MILLIS_MAX);
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
        }
        OptionalLong balance = query.getNow(OptionalLong.empty());
        if (balance.isEmpty()) {
          return balances;
        }
        balances.add(balance.getAsLong());
      }
    }
    return balances;
  }

  private OptionalLong balance(PublicKey account) {
    try {
      return calls.query(account) instanceof QueryOutcome.Answered state
          ? OptionalLong.of(state.balance(site.token().id()).longValueExact())
          : OptionalLong.empty();
    } catch (IOException e) {
      return OptionalLong.empty(); // The client is overloaded or closed, which is no quorum either.
    }
  }
}
