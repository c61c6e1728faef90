package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.system.fault.ClientHistory.BalanceRead;
import io.meshpay.system.fault.ClientHistory.CompletedPayment;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Wallets that pay each other continuously and record their payments and balance reads in a {@link
 * ClientHistory}.
 */
final class PaymentWorkload implements AutoCloseable {
  private static final String TOKEN = "USD";
  private static final int AMOUNT_MAX = 99;
  private static final int BALANCE_READ_ONE_IN = 8;
  private static final long WAIT_SECONDS_MAX = 120;

  private final long opening;
  private final SplittableRandom random;
  private final List<MeshPay> wallets = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();
  private final Set<String> receipts = ConcurrentHashMap.newKeySet();
  private final Semaphore made = new Semaphore(0);
  private final Semaphore unanswered = new Semaphore(0);
  private final Queue<CompletedPayment> payments = new ConcurrentLinkedQueue<>();
  private final Queue<BalanceRead> balances = new ConcurrentLinkedQueue<>();
  private final List<CompletableFuture<Void>> working = new ArrayList<>();
  private volatile boolean isStopping;

  /**
   * Uses the site's first {@code count} wallets.
   *
   * @param opening each wallet's opening balance, in cents
   */
  PaymentWorkload(TestSite site, int count, long opening, SplittableRandom random)
      throws Exception {
    this.opening = opening;
    this.random = random;
    for (int i = 1; i <= count; i++) {
      wallets.add(site.open(i));
      addresses.add(wallets.getLast().address());
    }
  }

  /** Starts one thread per payer. */
  void start() {
    isStopping = false;
    for (int payer = 0; payer < wallets.size(); payer++) {
      int self = payer;
      SplittableRandom own = random.split();
      CompletableFuture<Void> done = new CompletableFuture<>();
      working.add(done);
      Thread.ofPlatform()
          .name("payer-" + payer)
          .start(() -> {
            try {
              while (!isStopping) {
                step(self, own);
              }
              done.complete(null);
            } catch (Exception | Error failure) {
              done.completeExceptionally(failure);
            }
          });
    }
  }

  /** Stops the payers and waits for their current operations to finish. */
  void stop() {
    isStopping = true;
    working.forEach(CompletableFuture::join);
    working.clear();
  }

  private void step(int payer, SplittableRandom own) throws Exception {
    if (own.nextInt(BALANCE_READ_ONE_IN) == 0) {
      readBalance(payer);
      return;
    }
    int payee = (payer + 1 + own.nextInt(wallets.size() - 1)) % wallets.size();
    long startNanos = System.nanoTime();
    Payment payment = pay(payer, payee, 1 + own.nextInt(AMOUNT_MAX));
    // resume() may return the previous payment again if some authorities had not yet received it.
    if (payment != null && receipts.add(payment.receipt())) {
      payments.add(paid(payment, startNanos));
      made.release();
    }
  }

  private CompletedPayment paid(Payment payment, long startNanos) throws Exception {
    byte[] receipt = payment.receipt().getBytes(StandardCharsets.UTF_8);
    return new CompletedPayment(
        addresses.indexOf(payment.payer()),
        Receipt.parse(receipt).certificate().order().sequenceNumber(),
        addresses.indexOf(payment.payee()),
        payment.amount().unscaledValue().longValueExact(),
        startNanos,
        System.nanoTime());
  }

  /**
   * Pays and retries until final. Returns null if no order was signed because no quorum responded.
   */
  private @Nullable Payment pay(int payer, int payee, long amount) throws Exception {
    MeshPay wallet = wallets.get(payer);
    try {
      return wallet.pay(addresses.get(payee), BigDecimal.valueOf(amount, 2) + " " + TOKEN);
    } catch (NotPaidException unanswered) {
      requireNoAnswer(unanswered);
    }
    while (true) {
      try {
        return wallet.resume();
      } catch (NotPaidException unanswered) {
        requireNoAnswer(unanswered);
      }
    }
  }

  private void requireNoAnswer(NotPaidException failure) throws NotPaidException {
    if (!failure.code().equals(NotPaidException.NO_QUORUM)) {
      throw failure;
    }
    unanswered.release();
  }

  private void readBalance(int account) throws Exception {
    long startNanos = System.nanoTime();
    try {
      BigDecimal balance = wallets.get(account).balance(TOKEN);
      balances.add(
          new BalanceRead(
              account, balance.unscaledValue().longValueExact(), startNanos, System.nanoTime()));
    } catch (NotPaidException unanswered) {
      requireNoAnswer(unanswered);
    }
  }

  /** Waits until the given number of further payments are final. */
  void awaitMore(int count) throws InterruptedException {
    await(made, count, "nobody can pay");
  }

  /** Waits until payers have received the given number of NO_QUORUM errors. */
  void awaitUnanswered(int count) throws InterruptedException {
    await(unanswered, count, "nobody was told");
  }

  private static void await(Semaphore events, int count, String otherwise)
      throws InterruptedException {
    events.drainPermits();
    assertTrue(events.tryAcquire(count, WAIT_SECONDS_MAX, TimeUnit.SECONDS), otherwise);
  }

  /** Returns the highest latency of the payments that completed after the given time. */
  long longestNanosSince(long nanos) {
    return payments.stream()
        .filter(paid -> paid.endNanos() - nanos > 0)
        .mapToLong(paid -> paid.endNanos() - paid.startNanos())
        .max()
        .orElse(0);
  }

  /** Reads every balance once more and returns the recorded history. */
  ClientHistory history() throws Exception {
    for (int account = 0; account < wallets.size(); account++) {
      readBalance(account);
    }
    return new ClientHistory(opening, List.copyOf(payments), List.copyOf(balances));
  }

  @Override
  public void close() throws IOException {
    for (MeshPay wallet : wallets) {
      wallet.close();
    }
  }
}
