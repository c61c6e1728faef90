package io.meshpay.gateway.withdrawal;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalBooks;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The periodic work on receipts: delivers those that no quorum has acknowledged, and compares those
 * of payable withdrawals with the mesh in turn. Used by one thread.
 */
public final class ReceiptTeller {
  private static final int LISTED_MAX = 10_000;
  private static final int DELIVERIES_MAX = 100;
  private static final int CHECKS_MAX = 20;

  /** Younger receipts are being delivered by the request that booked them. */
  private static final long PATIENCE_MILLIS = 2_000;

  private final WithdrawalBooks books;
  private final WithdrawalReconciler reconciler;
  private final LongSupplier clockMillis;
  private long deliveredId;
  private long checkedId;

  /**
   * @param clockMillis the ledger's clock
   */
  public ReceiptTeller(
      WithdrawalBooks books, WithdrawalReconciler reconciler, LongSupplier clockMillis) {
    this.books = books;
    this.reconciler = reconciler;
    this.clockMillis = clockMillis;
  }

  /**
   * Does one round. It ends at the first failure, and the next round continues behind that
   * withdrawal, so that one stuck withdrawal blocks no other.
   *
   * @throws IOException if too few authorities answered
   */
  public void tell() throws LedgerException, IOException {
    long dueMillis = clockMillis.getAsLong() - PATIENCE_MILLIS;
    for (BookedWithdrawal each :
        next(books.untold(dueMillis, LISTED_MAX), deliveredId, DELIVERIES_MAX)) {
      deliveredId = each.id();
      reconciler.confirm(each);
    }
    for (BookedWithdrawal each : next(books.payable(LISTED_MAX), checkedId, CHECKS_MAX)) {
      checkedId = each.id();
      reconciler.check(each);
    }
  }

  /** Those behind {@code lastId}, or the first ones again if there are none. */
  private static List<BookedWithdrawal> next(List<BookedWithdrawal> all, long lastId, int max) {
    long fromId = all.isEmpty() || all.getLast().id() <= lastId ? 0 : lastId;
    return all.stream().filter(each -> each.id() > fromId).limit(max).toList();
  }
}
