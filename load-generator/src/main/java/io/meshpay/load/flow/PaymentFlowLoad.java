package io.meshpay.load.flow;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.load.engine.LoadEngine;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseMonitor;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadRecorder;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Generates load on a committee through the complete payment flow, one load phase at a time. Owns
 * the payers' wallets, clients and pre-signed orders.
 */
public final class PaymentFlowLoad implements AutoCloseable {
  private static final long DELIVERY_SECONDS_MAX = 60;
  private static final String NO_QUORUM = LoadOutcomeCodes.name(LoadOutcomeCodes.NO_QUORUM);

  private final LoadClientPool clients;
  private final List<PayerPool> payers;
  private final List<FlowLoadDriver> loops = new ArrayList<>();
  private final List<PayingAccount> accounts;
  private final OrderPresigner presigner;
  private final Progress progress;
  private final LongSupplier nanoClock;
  private final long connected;
  private final Map<String, Long> failures = new TreeMap<>();
  private EarlyStopReason shortage = EarlyStopReason.NONE;

  private PaymentFlowLoad(
      LoadClientPool clients,
      List<PayingAccount> accounts,
      OrderPresigner presigner,
      long connected,
      Progress progress,
      LongSupplier nanoClock) {
    this.clients = clients;
    this.accounts = accounts;
    this.presigner = presigner;
    this.connected = connected;
    this.progress = progress;
    this.nanoClock = nanoClock;
    payers = PayerPool.partition(accounts, clients.threads());
    for (int i = 0; i < clients.threads(); i++) {
      loops.add(new FlowLoadDriver(clients.loop(i).executor(), nanoClock));
    }
  }

  /**
   * Opens the clients and queries the accounts of the paying wallets.
   *
   * @param count the number of clients, each with a connection to every authority
   * @param threads the threads that the clients share; limited to the number of clients and of
   *     accounts
   * @param options the client options
   * @param relay the WebSocket address of a web node, to which each client connects as a phone;
   *     null to connect to the authorities directly
   * @param timeout the timeout of each account query and each payment; null for the defaults
   * @throws CommandFailure if no quorum responds
   * @throws CommandFailure if no wallet can pay
   */
  public static PaymentFlowLoad open(
      Committee committee,
      Token token,
      WalletRing wallets,
      int count,
      int threads,
      ClientOptions options,
      @Nullable URI relay,
      @Nullable Duration timeout,
      Progress progress,
      LongSupplier nanoClock)
      throws IOException, CommandFailure, InterruptedException {
    List<PayingWallet> read = wallets.payers();
    WebNodeConnectors phones =
        relay == null ? null : new WebNodeConnectors(relay, count, PayingWallet.keysOf(read));
    LoadClientPool clients =
        LoadClientPool.open(
            committee, options, count, Math.min(Math.min(threads, count), read.size()), phones);
    boolean isOpen = false;
    try {
      if (timeout != null) {
        clients.setPaymentTimeout(TimeUnit.MICROSECONDS.convert(timeout));
      }
      clients.awaitConnected(progress);
      RingOrders orders = new RingOrders(committee.signingContext(), token.id());
      List<PayingAccount> accounts =
          new PayerAccountLoader(clients, orders, token.id(), timeout, progress).run(wallets);
      if (accounts.isEmpty()) {
        throw CommandFailure.failed("none of the wallets can pay");
      }
      if (relay != null) {
        clients.watch(accounts.stream().map(PayingAccount::key).toList());
      }
      long connected = clients.connected();
      if (connected < clients.connections()) {
        progress.note(
            "only %,d of %,d connections were established"
                .formatted(connected, clients.connections()));
      }
      PaymentFlowLoad load =
          new PaymentFlowLoad(
              clients,
              accounts,
              new OrderPresigner(orders, accounts, progress),
              connected,
              progress,
              nanoClock);
      isOpen = true;
      return load;
    } finally {
      if (!isOpen) {
        clients.close();
      }
    }
  }

  /** Returns the public keys of the paying accounts. */
  public List<PublicKey> accountKeys() {
    return accounts.stream().map(PayingAccount::key).toList();
  }

  /** Returns the number of paying accounts, each of which is also a payee. */
  public int accounts() {
    return accounts.size();
  }

  /** Returns one of the accounts. */
  public PublicKey account() {
    return accounts.getFirst().payee();
  }

  /** Returns how many of these payments the balances cover, if the accounts share them evenly. */
  public long affordable(long payments) {
    long perAccount = Math.ceilDiv(payments, accounts.size());
    return accounts.stream().mapToLong(each -> Math.min(perAccount, each.affordable())).sum();
  }

  /** Returns the number of failed payments in all load phases. */
  public long failed() {
    return failures.values().stream().mapToLong(Long::longValue).sum();
  }

  public int threads() {
    return clients.threads();
  }

  /** Returns the number of TCP connections established at the start. */
  public long connected() {
    return connected;
  }

  /** Returns whether every client connected at the start, and none has had to reconnect. */
  public boolean haveAllStayedConnected() {
    return connected >= clients.connections() && !clients.hasLostPhone();
  }

  /** Returns the clients' transport, such as {@code io_uring}. */
  public String transport() {
    return clients.transport();
  }

  /**
   * Ensures that this many orders are signed. If it must sign, it adds a reserve, as far as
   * balances allow.
   */
  public void prepare(long payments) {
    if (!presigner.has(payments)) {
      // Payments are not spread exactly evenly over threads and accounts.
      presigner.prepare(payments + payments / 10 + 2L * accounts.size());
    }
  }

  /**
   * Sets how long a payment may take before it counts as failed; by default, as long as in a
   * wallet.
   */
  public void setPaymentTimeout(Duration timeout) {
    clients.setPaymentTimeout(TimeUnit.MICROSECONDS.convert(timeout));
  }

  /**
   * Runs a load phase, then waits for the payments in flight.
   *
   * @param listener called once a second during the phase
   * @throws CommandFailure if all accounts have had a payment fail for lack of a quorum
   * @throws CommandFailure if they have all failed for other reasons
   */
  public LoadPhaseResult run(LoadModel model, long durationNanos, LoadSampleListener listener)
      throws CommandFailure, InterruptedException {
    return run(model, durationNanos, TimeUnit.SECONDS.toNanos(1), listener);
  }

  /**
   * Runs a load phase with a custom sampling interval.
   *
   * @param sampleIntervalNanos the sampling interval
   */
  public LoadPhaseResult run(
      LoadModel model, long durationNanos, long sampleIntervalNanos, LoadSampleListener listener)
      throws CommandFailure, InterruptedException {
    requirePayers();
    LoadClientPool.BatchCounts before = clients.batchCounts();
    long deferredBefore = clients.deferred();
    long begin = nanoClock.getAsLong() + LoadPhaseMonitor.START_DELAY_NANOS;
    List<FlowWorkload> running = new ArrayList<>();
    List<LoadPhaseMonitor.ThreadPhase> parts = new ArrayList<>();
    List<Integer> able =
        IntStream.range(0, loops.size())
            .filter(i -> !payers.get(i).areAllRetired())
            .boxed()
            .toList();
    for (int i : able) {
      PayerPool mine = payers.get(i);
      FlowLoadDriver loop = loops.get(i);
      LoadModel share = model.share(parts.size(), able.size()).withInFlightLimit(mine.usable());
      LoadRecorder recorder = new LoadRecorder(FlowWorkload.ROUNDS);
      FlowWorkload payments =
          new FlowWorkload(
              mine,
              clients.port(i),
              recorder,
              nanoClock,
              loop::turn,
              work -> new LoadEngine(share, work, recorder, begin, begin + durationNanos));
      payments.engine().interruptWhen(listener::isInterrupted);
      running.add(payments);
      parts.add(
          new LoadPhaseMonitor.ThreadPhase(
              payments.engine(), recorder, loop.run(payments.engine()), loop::execute));
    }
    // A payment that is still in flight long after its timeout will never end.
    long drainNanos = 2 * TimeUnit.MICROSECONDS.toNanos(clients.paymentTimeoutMicros());
    LoadPhaseResult result =
        new LoadPhaseMonitor(
                parts, begin, durationNanos, drainNanos, sampleIntervalNanos, nanoClock)
            .await(FlowWorkload.ROUNDS, listener);
    // The clients count for all threads, which have stopped writing to their recorders.
    clients.countBatches(before, result.reading().started(), parts.getFirst().recorder());
    parts.getFirst().recorder().countDeferred(clients.deferred() - deferredBefore);
    shortage =
        running.stream()
            .map(FlowWorkload::shortage)
            .filter(found -> found != EarlyStopReason.NONE)
            .findFirst()
            .orElse(EarlyStopReason.NONE);
    LoadOutcomeCodes.failures(result.reading().recorders())
        .forEach((name, count) -> failures.merge(name, count, Long::sum));
    return result;
  }

  private void requirePayers() throws CommandFailure {
    if (payers.stream().allMatch(PayerPool::areAllRetired)) {
      String message = "every wallet has had a failed payment: " + failures;
      if (failures.keySet().stream().allMatch(NO_QUORUM::equals)) {
        throw CommandFailure.noQuorum("no quorum: " + message);
      }
      throw CommandFailure.failed(message);
    }
  }

  /** Returns why the last load phase ended early, if it did. */
  public EarlyStopReason shortage() {
    return shortage;
  }

  /** Returns the number of confirmed payments in all load phases. */
  public long confirmed() {
    return payers.stream().mapToLong(PayerPool::confirmed).sum();
  }

  /** Waits, with a timeout, until every reachable authority has every certificate. */
  public boolean deliver() throws InterruptedException {
    progress.start();
    progress.update("delivering certificates");
    try {
      return clients.awaitDelivered(DELIVERY_SECONDS_MAX);
    } finally {
      progress.clear();
    }
  }

  @Override
  public void close() {
    clients.close();
  }
}
