package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A periodic task that delivers unacknowledged withdrawal receipts to the authorities. Each run
 * also compares the receipts of a few payable withdrawals with those on the mesh, cycling through
 * them over successive runs. Not thread-safe.
 */
public final class SettlementNotifier {
  private static final int LISTED_MAX = 10_000;
  private static final int DELIVERIES_MAX = 100;
  private static final int CHECKS_MAX = 20;

  /** Younger receipts are being delivered by the request that booked them. */
  private static final long GRACE_PERIOD_MILLIS = 2_000;

  private final WithdrawalRepository withdrawals;
  private final WithdrawalReconciler reconciler;
  private final LongSupplier clockMillis;
  private long deliveredId;
  private long checkedId;

  /** Whether a failed delivery has kept the last round from its checks. */
  private boolean areChecksOverdue;

  /**
   * @param clockMillis the ledger's clock
   */
  public SettlementNotifier(
      WithdrawalRepository withdrawals, WithdrawalReconciler reconciler, LongSupplier clockMillis) {
    this.withdrawals = withdrawals;
    this.reconciler = reconciler;
    this.clockMillis = clockMillis;
  }

  /**
   * Runs one round. The round stops at the first failure, and the next round continues after that
   * withdrawal, so one stuck withdrawal does not block the others. It does not block the checks
   * either: with a faulty authority, a contested receipt may never reach a quorum.
   *
   * @throws IOException if too few authorities responded
   */
  public void runRound() throws LedgerException, IOException {
    if (areChecksOverdue) {
      areChecksOverdue = false;
      checkPayable();
    }
    areChecksOverdue = true;
    deliverUnacknowledged();
    areChecksOverdue = false;
    checkPayable();
  }

  private void deliverUnacknowledged() throws LedgerException, IOException {
    long nowMillis = clockMillis.getAsLong();
    // The clock may have been set back since a receipt was booked.
    List<BookedWithdrawal> due =
        withdrawals.unacknowledged(LISTED_MAX).stream()
            .filter(each -> Math.abs(nowMillis - each.endedMillis()) > GRACE_PERIOD_MILLIS)
            .toList();
    for (BookedWithdrawal each : next(due, deliveredId, DELIVERIES_MAX)) {
      deliveredId = each.id();
      reconciler.confirm(each);
    }
  }

  private void checkPayable() throws LedgerException, IOException {
    for (BookedWithdrawal each : next(withdrawals.payable(LISTED_MAX), checkedId, CHECKS_MAX)) {
      checkedId = each.id();
      reconciler.check(each);
    }
  }

  /**
   * Returns the withdrawals after {@code lastId}, wrapping around to the first ones if there are
   * none.
   */
  private static List<BookedWithdrawal> next(List<BookedWithdrawal> all, long lastId, int max) {
    long fromId = all.isEmpty() || all.getLast().id() <= lastId ? 0 : lastId;
    return all.stream().filter(each -> each.id() > fromId).limit(max).toList();
  }
}
