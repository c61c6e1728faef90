package io.meshpay.load.flow;

import io.meshpay.protocol.console.Progress;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Signs a load test's orders in parallel before the measurement starts. */
final class OrderPresigner {
  private final RingOrders orders;
  private final List<PayingAccount> accounts;
  private final Progress progress;

  OrderPresigner(RingOrders orders, List<PayingAccount> accounts, Progress progress) {
    this.orders = orders;
    this.accounts = accounts;
    this.progress = progress;
  }

  /**
   * Whether each account has its share of {@code count} signed orders, or as many as its balance
   * covers.
   */
  boolean has(long count) {
    long perAccount = Math.ceilDiv(count, accounts.size());
    return accounts.stream().allMatch(account -> account.has(perAccount));
  }

  /**
   * Signs until the accounts have about {@code count} orders, evenly distributed.
   *
   * @return the number of signed orders, which is lower if the balances do not cover more, or if
   *     the thread is interrupted
   */
  long prepare(long count) {
    int perAccount = (int) Math.min(Integer.MAX_VALUE, Math.ceilDiv(count, accounts.size()));
    AtomicLong signed = new AtomicLong();
    progress.start();
    Thread caller = Thread.currentThread();
    accounts.parallelStream()
        .filter(_ -> !caller.isInterrupted())
        .forEach(account -> {
          account.sign(orders, perAccount);
          long soFar = signed.addAndGet(account.signedOrders());
          progress.update("signing orders", Math.min(soFar, count), count);
        });
    progress.clear();
    return signed.get();
  }
}
