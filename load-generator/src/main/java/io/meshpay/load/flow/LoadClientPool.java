package io.meshpay.load.flow;

import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.PaymentTimes;
import io.meshpay.client.flow.Progress.Step;
import io.meshpay.client.net.ArrivalListener;
import io.meshpay.client.net.ClientCounters;
import io.meshpay.client.net.ClientLoop;
import io.meshpay.client.net.ClientLoops;
import io.meshpay.client.net.ClientMetrics;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.NoTransportException;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.load.engine.LoadRecorder;
import io.meshpay.load.engine.UnbatchedCause;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The committee clients of a load test, each connected to every authority, sharing a few threads.
 * An account always pays through the same client.
 */
final class LoadClientPool implements AutoCloseable {
  /**
   * Under load, responses can be slow and early retries would add to the load. Certificate delivery
   * to the slowest authority continues for a while.
   */
  private static final FlowSettings SETTINGS =
      FlowSettings.DEFAULT
          .withRetryMicros(TimeUnit.SECONDS.toMicros(2), TimeUnit.SECONDS.toMicros(8))
          .withDeliveryMicros(TimeUnit.SECONDS.toMicros(30));

  /** On a radio, silence usually means packet loss, so clients retry as early as wallets do. */
  private static final FlowSettings AIRTIME_SAVING_SETTINGS =
      FlowSettings.DEFAULT.withDeliveryMicros(SETTINGS.deliveryMicros());

  private static final long CONNECT_POLL_MILLIS = 20;

  /** The wait for connections ends after this many polls without a new one. */
  private static final int IDLE_POLLS_MAX = 250;

  private final ClientLoops loops;
  private final List<Group> groups;
  private final int connections;
  private final long connectedBefore;
  private final @Nullable WebNodeConnectors phones;

  /** The clients of one thread. */
  private static final class Group {
    final ClientLoop loop;
    volatile FlowSettings settings;
    final List<CommitteeClient> clients = new ArrayList<>();

    /** Accessed only by this group's thread. */
    private final Map<PublicKey, Lane> lanes = new HashMap<>();

    Group(ClientLoop loop, FlowSettings settings) {
      this.settings = settings;
      this.loop = loop;
    }

    CommitteeClient client(PublicKey account) {
      return clients.get(Math.floorMod(account.hashCode(), clients.size()));
    }

    /** Assigns clients to accounts round-robin on first use, so that every client is used. */
    void pay(TransferOrder order, Consumer<LoadPaymentResult> onEnd) {
      Lane lane =
          lanes.computeIfAbsent(
              order.sender(),
              account ->
                  new Lane(clients.get(lanes.size() % clients.size()), new RecentCertificates()));
      lane.client()
          .pay(
              order,
              lane.recent(),
              settings,
              new Listener(order.sequenceNumber(), lane.recent(), onEnd));
    }
  }

  /** An account's client and recent certificates. */
  private record Lane(CommitteeClient client, RecentCertificates recent) {}

  /** A watch only adds load. It fails only when its client closes. */
  private static final class IgnoredArrivals implements ArrivalListener {
    @Override
    public boolean onArrival(int authority) {
      return true;
    }

    @Override
    public void onFailed(Exception cause) {}
  }

  private record Listener(
      long sequenceNumber, RecentCertificates recent, Consumer<LoadPaymentResult> onEnd)
      implements PaymentListener {
    @Override
    public void onCertified(Certificate certificate) {
      recent.add(certificate);
    }

    @Override
    public void onProgress(io.meshpay.client.flow.Progress progress) {
      if (progress.step() == Step.NOTHING && progress.havePower() == progress.needPower()) {
        recent.delivered(sequenceNumber);
      }
    }

    @Override
    public void onOutcome(PaymentOutcome outcome) {
      onEnd.accept(end(outcome));
    }

    @Override
    public void onFailed(Exception cause) {
      onEnd.accept(new LoadPaymentResult.Failed(LoadOutcomeCodes.CLIENT_FAILED));
    }

    @Override
    public void onEnded() {
      recent.ended(sequenceNumber);
    }

    private static LoadPaymentResult end(PaymentOutcome outcome) {
      return switch (outcome) {
        case PaymentOutcome.Confirmed(Certificate _, PaymentTimes times) ->
            new LoadPaymentResult.Confirmed(times.orderMicros(), times.confirmationMicros());
        case PaymentOutcome.Certified _ ->
            new LoadPaymentResult.Failed(LoadOutcomeCodes.NOT_ACKNOWLEDGED);
        case PaymentOutcome.NoQuorum _ -> new LoadPaymentResult.Failed(LoadOutcomeCodes.NO_QUORUM);
        case PaymentOutcome.Refused refused ->
            new LoadPaymentResult.Failed(refused.code().number());
      };
    }
  }

  private LoadClientPool(
      ClientLoops loops,
      ClientOptions options,
      int connections,
      @Nullable WebNodeConnectors phones) {
    this.phones = phones;
    ClientMetrics metrics = options.metrics();
    FlowSettings settings = options.isThrifty() ? AIRTIME_SAVING_SETTINGS : SETTINGS;
    this.loops = loops;
    connectedBefore = metrics == null ? 0 : metrics.counters().connected();
    this.connections = connections;
    groups = loops.loops().stream().map(loop -> new Group(loop, settings)).toList();
  }

  /**
   * Opens the clients, which connect in the background.
   *
   * @param threads the threads that they share, at most one per client
   * @param phones the connectors to a web node; null to connect to the authorities directly
   */
  static LoadClientPool open(
      Committee committee,
      ClientOptions options,
      int clients,
      int threads,
      @Nullable WebNodeConnectors phones)
      throws NoTransportException {
    ClientLoops loops = ClientLoops.open(options, threads);
    LoadClientPool opened =
        new LoadClientPool(
            loops,
            options,
            options.usesDatagrams() ? 0 : clients * committee.members().size(),
            phones);
    List<AnswerCheck> checks = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      if (i < threads) {
        checks.add(AnswerCheck.of(committee));
      }
      Group group = opened.groups.get(i % threads);
      AnswerCheck check = checks.get(i % threads);
      group.clients.add(
          phones == null
              ? CommitteeClient.open(committee, options, check, group.loop)
              : CommitteeClient.open(
                  committee, options, check, group.loop, phones.newPhone(committee)));
    }
    return opened;
  }

  /**
   * Waits until all connections are established, or until none has been added for a while, as when
   * an authority is down.
   */
  void awaitConnected(Progress progress) throws InterruptedException {
    long last = 0;
    progress.start();
    for (int polls = 0; polls < IDLE_POLLS_MAX && last < connections; polls++) {
      TimeUnit.MILLISECONDS.sleep(CONNECT_POLL_MILLIS);
      long now = connected();
      polls = now > last ? 0 : polls;
      last = now;
      progress.update("connecting", last, connections);
    }
    progress.clear();
  }

  /**
   * Makes each client long-poll every authority for payments to an account, as a wallet page does.
   */
  void watch(List<PublicKey> accounts) {
    int next = 0;
    for (Group group : groups) {
      for (CommitteeClient client : group.clients) {
        client.watch(accounts.get(next++ % accounts.size()), SETTINGS, new IgnoredArrivals());
      }
    }
  }

  /** Returns the number of connections established so far. */
  long connected() {
    return sum(ClientCounters::connected) - connectedBefore;
  }

  /**
   * The payments that were ordered in a batch, were confirmed in one, or found no quorum that
   * accepts one.
   */
  record BatchCounts(long ordered, long confirmed, long unsupported) {}

  BatchCounts batchCounts() {
    return new BatchCounts(
        sum(ClientCounters::orderedInBatch),
        sum(ClientCounters::batched),
        sum(ClientCounters::batchUnsupported));
  }

  /** Records how the payments were sent that have started since an earlier reading. */
  void countBatches(BatchCounts before, long started, LoadRecorder recorder) {
    BatchCounts now = batchCounts();
    long ordered = now.ordered() - before.ordered();
    long confirmed = now.confirmed() - before.confirmed();
    long unsupported = now.unsupported() - before.unsupported();
    boolean usesTcp = phones == null && connections > 0;
    recorder.countBatched(confirmed);
    recorder.countUnbatched(UnbatchedCause.SPLIT, ordered - confirmed);
    recorder.countUnbatched(UnbatchedCause.DECLINED, unsupported);
    recorder.countUnbatched(
        usesTcp ? UnbatchedCause.LOW_LOAD : UnbatchedCause.TRANSPORT,
        started - ordered - unsupported);
  }

  /** Returns the requests for votes that were deferred so far because of a quota. */
  long deferred() {
    return sum(ClientCounters::deferred);
  }

  private long sum(ToLongFunction<ClientCounters> counter) {
    return groups.stream()
        .flatMap(group -> group.clients.stream())
        .map(CommitteeClient::counters)
        .distinct() // Clients with metrics share their counters.
        .mapToLong(counter)
        .sum();
  }

  /** Counts WebSockets and not links, because a slow response makes a client ask a gateway too. */
  boolean hasLostPhone() {
    return phones != null && phones.hasLostPhone();
  }

  /** Returns the total number of connections that the clients need; 0 over UDP. */
  int connections() {
    return connections;
  }

  int threads() {
    return groups.size();
  }

  /** Returns one of the clients' event loops. */
  ClientLoop loop(int thread) {
    return groups.get(thread).loop;
  }

  /** Returns a port that pays through one thread's clients, to be used on that thread. */
  PaymentPort port(int thread) {
    return groups.get(thread)::pay;
  }

  /** Returns a client for queries about an account, on any thread. */
  CommitteeClient client(PublicKey account) {
    return groups.get(Math.floorMod(account.hashCode(), groups.size())).client(account);
  }

  /** Completes a pending order that another process started. */
  CompletableFuture<LoadPaymentResult> finish(TransferOrder order) {
    CompletableFuture<LoadPaymentResult> end = new CompletableFuture<>();
    RecentCertificates recent = new RecentCertificates();
    FlowSettings settings = groups.getFirst().settings;
    client(order.sender())
        .pay(order, recent, settings, new Listener(order.sequenceNumber(), recent, end::complete));
    return end;
  }

  long paymentTimeoutMicros() {
    return groups.getFirst().settings.deadlineMicros();
  }

  /** Sets the timeout of the payments that start from now on. */
  void setPaymentTimeout(long micros) {
    groups.forEach(group -> group.settings = group.settings.withDeadlineMicros(micros));
  }

  /** Returns the clients' transport, such as {@code io_uring}. */
  String transport() {
    return loops.transport();
  }

  /**
   * Waits until every reachable authority has every certificate.
   *
   * @return false on timeout
   */
  boolean awaitDelivered(long seconds) throws InterruptedException {
    CompletableFuture<?>[] deliveries =
        groups.stream()
            .flatMap(group -> group.clients.stream())
            .map(CommitteeClient::whenDelivered)
            .toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(deliveries).get(seconds, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  @Override
  public void close() {
    loops.close();
  }
}
