package io.meshpay.client.net;

import io.meshpay.client.committee.CommitteeStore;
import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.mesh.link.MachineList;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous client that follows a committee from epoch to epoch. It keeps connections to all
 * authorities, and runs any number of concurrent payments and queries on one event loop.
 *
 * <p>When many payments start at once, it sends them as batches to the authorities that accept
 * them.
 *
 * <p>This class is thread-safe. Listeners are called on the event loop and may start further flows.
 * To use more than one core, open several clients; large numbers of clients should share {@link
 * ClientLoops}.
 */
public final class CommitteeClient implements CommitteeFlows, AutoCloseable {
  private static final long CLOSE_SECONDS_MAX = 5;

  private final ClientLoop loop;
  private final Context context;
  private final @Nullable ClientLoops ownedLoops;
  private final ClientCounters counters;
  private final ClientLinks links;
  private final List<CompletableFuture<Void>> deliveries = new ArrayList<>();
  private final FlowRunner runner;
  private volatile @Nullable Thread loopThread;
  private volatile boolean isExcluded;
  private boolean isTicking;
  private boolean isClosed;

  private CommitteeClient(
      Committee committee,
      AnswerCheck check,
      ClientOptions options,
      ClientLoop loop,
      @Nullable ClientLoops ownedLoops,
      @Nullable LinkConnector customConnector) {
    this.loop = loop;
    this.ownedLoops = ownedLoops;
    context = loop.context();
    ClientMetrics metrics = options.metrics();
    counters = metrics == null ? new ClientCounters() : metrics.counters();
    long flowSeed = options.random().nextLong();
    links =
        new ClientLinks(
            loop, options, customConnector, new LinkEvents(), this::onLaterEpochNodes, this::flush);
    runner =
        new FlowRunner(
            committee,
            check,
            new FlowRunner.Setup(
                options.microClock(),
                counters,
                metrics == null ? outcome -> {} : metrics::ended,
                options.flowsMax(),
                flowSeed,
                options.isThrifty()),
            links);
  }

  /** Opens a client that verifies all responses. It connects in the background. */
  public static CommitteeClient open(Committee committee, ClientOptions options)
      throws NoTransportException {
    return open(
        committee,
        options,
        AnswerCheck.of(committee, SignatureVerifiers.prompt(Thread::startVirtualThread)));
  }

  /**
   * Opens a client with a custom response verifier.
   *
   * @param check used only on the event loop
   */
  public static CommitteeClient open(Committee committee, ClientOptions options, AnswerCheck check)
      throws NoTransportException {
    ClientLoops ownedLoops = ClientLoops.open(options, 1);
    return open(committee, options, check, ownedLoops.loops().getFirst(), ownedLoops, null);
  }

  /**
   * Opens a client on a shared event loop.
   *
   * @param options the transport and interface are ignored in favour of the loop's
   * @param check used only on the event loop; clients of one loop may share it
   */
  public static CommitteeClient open(
      Committee committee, ClientOptions options, AnswerCheck check, ClientLoop loop) {
    return open(committee, options, check, loop, null, null);
  }

  /**
   * Opens a client on a shared event loop, with links other than the mesh's.
   *
   * @param connector opens the client's links, for example through a web node
   */
  public static CommitteeClient open(
      Committee committee,
      ClientOptions options,
      AnswerCheck check,
      ClientLoop loop,
      LinkConnector connector) {
    return open(committee, options, check, loop, null, connector);
  }

  private static CommitteeClient open(
      Committee committee,
      ClientOptions options,
      AnswerCheck check,
      ClientLoop loop,
      @Nullable ClientLoops ownedLoops,
      @Nullable LinkConnector connector) {
    CommitteeClient client =
        new CommitteeClient(committee, check, options, loop, ownedLoops, connector);
    client.context.runOnContext(now -> client.connect());
    return client;
  }

  private void flush() {
    runner.flush();
  }

  private void connect() {
    loopThread = Thread.currentThread();
    loop.add(this);
    links.open(committee());
    onLaterEpochNodes();
  }

  /** Handles a node's announcement of a new address. Event loop only. */
  void moved(int node) {
    if (!isClosed) {
      links.current().onAddressChanged(node);
    }
  }

  /**
   * Requests committee links from the later-epoch nodes that discovery has found. Event loop only.
   */
  void onLaterEpochNodes() {
    if (!isClosed && links.usesMesh()) {
      links.current().addLaterEpochNodes(runner::onLaterEpochNode);
    }
  }

  @Override
  public void onCommitteeChange(Consumer<Committee> listener) {
    execute(() -> runner.onCommitteeChange(listener));
  }

  /**
   * Keeps a store up to date with each later committee, before any operation continues with it, and
   * with the machines that clusters report.
   */
  public void saveCommitteesTo(CommitteeStore store) {
    onCommitteeChange(store::save);
    onMachineList(store::saveMachines);
  }

  /** Reports each cluster's machines once per epoch after the first, on the event loop. */
  public void onMachineList(Consumer<MachineList> listener) {
    execute(() -> links.addListener(listener));
  }

  @Override
  public void adopt(Committee newer) {
    Succession.requireSameLedger(committee(), newer);
    execute(() -> {
      runner.adopt(newer);
      tickLater();
    });
  }

  @Override
  public void conflicts(
      PublicKey account, long sequenceNumber, FlowSettings settings, ConflictListener listener) {
    begin(listener, () -> runner.conflicts(account, sequenceNumber, settings, listener));
  }

  @Override
  public void thaw(
      ThawOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    begin(listener, () -> runner.thaw(order, evidence, settings, listener));
  }

  @Override
  public Committee committee() {
    return runner.committee();
  }

  /**
   * Returns whether a node has rejected this client because its mesh key is missing or out of date.
   */
  public boolean isExcluded() {
    return isExcluded;
  }

  /**
   * Returns the client's counters, which are shared with other clients if its options have metrics.
   */
  public ClientCounters counters() {
    return counters;
  }

  @Override
  public void pay(
      TransferOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    begin(listener, () -> runner.pay(order, evidence, settings, listener));
  }

  @Override
  public void withdraw(
      WithdrawalOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    begin(listener, () -> runner.withdraw(order, evidence, settings, listener));
  }

  @Override
  public void settle(
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding,
      FlowSettings settings,
      SettlementListener listener) {
    begin(listener, () -> runner.settle(withdrawal, voiding, settings, listener));
  }

  @Override
  public void payOut(
      WithdrawalCertificate withdrawal,
      PayoutDetails details,
      FlowSettings settings,
      SettlementListener listener) {
    begin(listener, () -> runner.payOut(withdrawal, details, settings, listener));
  }

  @Override
  public void deliver(Settlement receipt, FlowSettings settings, SettlementListener listener) {
    begin(listener, () -> runner.deliver(receipt, settings, listener));
  }

  @Override
  public void deliver(
      Certificate certificate, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    begin(listener, () -> runner.deliver(certificate, evidence, settings, listener));
  }

  @Override
  public void findReceipt(
      PublicKey account,
      long sequenceNumber,
      FlowSettings settings,
      ReceiptListener<ReceiptLookup> listener) {
    begin(listener, () -> runner.findReceipt(account, sequenceNumber, settings, listener));
  }

  @Override
  public void confirm(
      Settlement receipt, FlowSettings settings, ReceiptListener<ReceiptConfirmation> listener) {
    begin(listener, () -> runner.confirm(receipt, settings, listener));
  }

  @Override
  public void query(PublicKey account, FlowSettings settings, QueryListener listener) {
    begin(listener, () -> runner.query(account, settings, listener));
  }

  @Override
  public void history(HistoryQuestion request, FlowSettings settings, HistoryListener listener) {
    begin(listener, () -> runner.history(request, settings, listener));
  }

  @Override
  public void watch(PublicKey account, FlowSettings settings, ArrivalListener listener) {
    begin(listener, () -> runner.watch(account, settings, listener));
  }

  /** Runs a task on the event loop: immediately if called from it, and asynchronously otherwise. */
  public void execute(Runnable task) {
    if (Thread.currentThread().equals(loopThread)) {
      task.run();
    } else {
      context.runOnContext(now -> task.run());
    }
  }

  private void begin(FlowListener listener, Runnable flow) {
    try {
      execute(() -> {
        flow.run();
        tickLater();
      });
    } catch (RejectedExecutionException closed) {
      listener.onFailed(closed);
      listener.onEnded();
    }
  }

  /**
   * Returns a future that completes when the only remaining work is delivery to unreachable
   * authorities.
   */
  public CompletableFuture<Void> whenDelivered() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    execute(() -> {
      deliveries.add(done);
      tickLater();
    });
    return done;
  }

  private void tickLater() {
    if (!isTicking && !isClosed) {
      isTicking = true;
      loop.tick(this::tick);
    }
  }

  /** Runs the timers, and returns whether another tick is needed. */
  private boolean tick() {
    runner.onTime();
    if (!deliveries.isEmpty() && isDelivered()) {
      deliveries.forEach(done -> done.complete(null));
      deliveries.clear();
    }
    isTicking =
        !isClosed
            && (runner.size() > 0 || !deliveries.isEmpty() || runner.wakeAtMicros() != Flow.NEVER);
    return isTicking;
  }

  private boolean isDelivered() {
    for (int authority = 0; authority < committee().members().size(); authority++) {
      AuthorityLink link = links.current().link(authority);
      if (link != null && link.isReachable() && runner.isDelivering(authority)) {
        return false;
      }
    }
    return !runner.isAnyoneWaiting();
  }

  /** Stops all running flows and rejects new ones. Event loop only. */
  void stop() {
    isClosed = true;
    loop.remove(this);
    links.current().stop();
    runner.close();
    deliveries.forEach(done -> done.complete(null));
  }

  /** Closes the connections of a stopped client. Event loop only. */
  Future<Void> closeLinks() {
    return links.current().close();
  }

  /** Stops all running flows and closes the connections. Must not be called on the event loop. */
  @Override
  public void close() {
    if (ownedLoops != null) {
      ownedLoops.close();
      return;
    }
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    context.runOnContext(now -> {
      stop();
      var _ = closeLinks().onComplete(done -> stopped.complete(null));
    });
    stopped.orTimeout(CLOSE_SECONDS_MAX, TimeUnit.SECONDS).handle((done, cause) -> cause).join();
  }

  private final class LinkEvents implements AuthorityLink.Events {
    @Override
    public void onFrame(int authority, DirectBuffer buffer, int offset, int length) {
      runner.onFrame(authority, buffer, offset, length);
      tickLater();
    }

    @Override
    public void onReachable(int authority) {
      runner.onReachable(authority);
    }

    @Override
    public void onConnected(int authority) {
      counters.countConnected();
    }

    @Override
    public void onMalformed(int authority) {
      counters.countMalformed();
    }

    @Override
    public void onExcluded(int authority) {
      isExcluded = true;
    }

    @Override
    public void onUnsent(int authority) {
      counters.countUnsent();
    }
  }
}
