package io.meshpay.load.monitor;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.RelayPhone;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** People who pay, top up and withdraw at a site's first web node, as its pages do. */
final class Visitors implements AutoCloseable {
  /** The funded wallets that all calls of {@link #attempt} need together. */
  static final int WALLETS = 16;

  private static final long UNITS = 100;
  private static final long PAYMENT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final TestSite site;
  private final String cashier;
  private final SigningKey stall;

  /** A failed attempt leaves an order pending, so each takes a wallet that has not been used. */
  private final Deque<SigningKey> unused = new ArrayDeque<>();

  private ExecutorService threads = Executors.newCachedThreadPool();

  /** Takes the site's wallets from {@code firstWallet} on. The site must be running. */
  Visitors(TestSite site, int firstWallet) throws Exception {
    this.site = site;
    String link = site.web().json(0, "web cashier add anna --limit=1000").path("link").asString();
    cashier = link.replaceFirst(".*login=", "");
    stall = TestSite.key(site.wallet(1));
    for (int i = 0; i < WALLETS; i++) {
      unused.add(TestSite.key(site.wallet(firstWallet + i)));
    }
  }

  /**
   * Ends the earlier attempts, and starts a payment, a top-up and a withdrawal. Each is repeated
   * until it succeeds. The payer then keeps paying, ten times a second.
   */
  List<CompletableFuture<?>> attempt() {
    close();
    threads = Executors.newCachedThreadPool();
    SigningKey payer = unused.remove();
    SigningKey withdrawer = unused.remove();
    CompletableFuture<Boolean> payment = new CompletableFuture<>();
    CompletableFuture<?> paying = start(() -> keepPaying(payer, payment));
    return List.of(
        CompletableFuture.anyOf(payment, paying),
        start(this::topUp),
        start(() -> withdraw(withdrawer)));
  }

  private CompletableFuture<?> start(Callable<?> action) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    threads.execute(() -> {
      try {
        result.complete(action.call());
      } catch (Exception | AssertionError failure) {
        result.completeExceptionally(failure);
      }
    });
    return result;
  }

  private Void keepPaying(SigningKey payer, CompletableFuture<Boolean> first) throws Exception {
    try (RelayPhone phone = site.phone()) {
      for (long number = 0; ; number++) {
        long nextNanos = System.nanoTime() + PAYMENT_INTERVAL_NANOS;
        phone.pay(payer, number, stall.publicKey(), 1);
        first.complete(true);
        LockSupport.parkNanos(nextNanos - System.nanoTime());
        requireUninterrupted();
      }
    }
  }

  private boolean topUp() throws Exception {
    String address = Address.format(SigningKey.generate().publicKey());
    atDesk("top-up", Map.of("address", address), "\"arrived\":true");
    return true;
  }

  /** A withdrawal has succeeded once the desk may hand out the cash. */
  private boolean withdraw(SigningKey visitor) throws Exception {
    String secret = SiteApi.newKey();
    try (RelayPhone phone = site.phone()) {
      phone.withdraw(visitor, 0, UNITS, SiteApi.cashRecipient(secret), /* cancels= */ false);
    }
    String address = Address.format(visitor.publicKey());
    atDesk("cash-out", Map.of("address", address, "secret", secret, "sequenceNumber", "0"), "");
    return true;
  }

  /** Repeats an operation until it succeeds with some text in its response. */
  private void atDesk(String operation, Map<String, String> fields, String text) throws Exception {
    Map<String, String> request = new HashMap<>(fields);
    request.putAll(Map.of("key", SiteApi.newKey(), "units", "" + UNITS));
    SiteApi api = site.web().api();
    Poll.until(
        () -> {
          requireUninterrupted();
          return api.send("/desk/" + operation, cashier, request).get();
        },
        response -> response.status() == 200 && response.body().contains(text));
  }

  private static void requireUninterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Ends all attempts. */
  @Override
  public void close() {
    threads.shutdownNow();
    Await.until(threads::isTerminated);
  }
}
