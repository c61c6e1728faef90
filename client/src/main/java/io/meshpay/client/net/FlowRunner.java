package io.meshpay.client.net;

import io.meshpay.client.flow.AccountQuery;
import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.ArrivalWatch;
import io.meshpay.client.flow.AuthorityHealth;
import io.meshpay.client.flow.ConflictQuery;
import io.meshpay.client.flow.Effect;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryQuery;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.NextEpoch;
import io.meshpay.client.flow.PaymentFlow;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.ReceiptConfirmation;
import io.meshpay.client.flow.ReceiptConfirmationFlow;
import io.meshpay.client.flow.ReceiptLookup;
import io.meshpay.client.flow.ReceiptQuery;
import io.meshpay.client.flow.SettlementFlow;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.BatchResponseDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs flows on the caller's thread: dispatches each response to its flow by request id, fires
 * timers, and executes the flows' effects. It has no clock, thread or socket of its own; the caller
 * supplies the time and the incoming frames. {@link CommitteeClient} does so on an event loop.
 *
 * <p>The runner follows the chain of committees. When its {@link EpochMonitor} has verified a link,
 * it switches to the next committee and restarts all flows under new request ids.
 */
public final class FlowRunner implements CommitteeFlows {
  /** The port through which requests are sent. */
  public interface Outlet {
    /**
     * Queues a copy of an encoded message for an authority or a gateway. Gateways are indexed after
     * all authorities. Implementations must not call back into the runner before this method
     * returns.
     *
     * @param overStream whether TCP must be used, because a datagram got no response or is too
     *     small
     */
    void send(int authority, DirectBuffer buffer, int length, boolean overStream);

    /**
     * Switches to the nodes of a later committee. From now on, the indexes of sent and received
     * frames refer to that committee.
     */
    default void switchTo(Committee next) {}

    /** Skips any reconnection backoff, because the authority is expected back at any moment. */
    default void reconnectNow(int authority) {}

    /**
     * Returns the size of the smallest batch. By default, no batches are sent. An outlet that
     * overrides this must also implement {@link #scheduleFlush}.
     */
    default int batchOrdersMin() {
      return Integer.MAX_VALUE;
    }

    /** Arranges a call of {@link FlowRunner#flush} after the events that are already waiting. */
    default void scheduleFlush() {}
  }

  /**
   * The dependencies and limits of a runner.
   *
   * @param microClock a monotonic clock in microseconds
   * @param counters may be shared between runners
   * @param outcomes receives each payment's outcome before its listener does
   * @param flowsMax the maximum number of flows in flight; see {@link ClientOptions#flowsMax()}
   * @param firstFlow the first flow number: any value that an off-path attacker cannot guess
   * @param isThrifty whether payments use airtime-saving chains; see {@link Thrift}
   */
  public record Setup(
      LongSupplier microClock,
      ClientCounters counters,
      Consumer<PaymentOutcome> outcomes,
      int flowsMax,
      long firstFlow,
      boolean isThrifty) {
    static final int FLOWS_MAX = 1 << 16;

    /** Creates a setup with its own counters and the default limit. */
    public Setup(LongSupplier microClock, long firstFlow) {
      this(microClock, new ClientCounters(), outcome -> {}, FLOWS_MAX, firstFlow, false);
    }

    /** Returns a copy with airtime-saving mode on or off. */
    public Setup withThrift(boolean isOn) {
      return new Setup(microClock, counters, outcomes, flowsMax, firstFlow, isOn);
    }
  }

  private record OrderKey(PublicKey payer, long sequenceNumber) {
    static OrderKey of(PaymentFlow payment) {
      return of(payment, 0);
    }

    /** Returns the key of the payer's order at this offset from the payment's sequence number. */
    static OrderKey of(PaymentFlow payment, int after) {
      Order order = payment.order();
      return new OrderKey(order.payer(), order.sequenceNumber() + after);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(FlowRunner.class);
  private static final int FLOW_SHIFT = Long.numberOfTrailingZeros(Flow.REQUEST_IDS);

  /**
   * The maximum number of background deliveries. Older ones are dropped and left to the
   * authorities' anti-entropy. While an authority is down, each payment adds a delivery, and all
   * are sent at once when it returns: they must fit in a connection's buffer and cost less than the
   * payments themselves.
   */
  static final int DELIVERIES_MAX = 1 << 12;

  private volatile Committee committee;
  private AnswerCheck check;
  private EpochMonitor monitor;
  private PaymentBatcher batcher;
  private final Succession succession;
  private final LongSupplier microClock;
  private final Outlet outlet;
  private final ClientCounters counters;
  private final Consumer<PaymentOutcome> outcomes;
  private final int flowsMax;

  /** Null unless airtime-saving mode is on. */
  private @Nullable AuthorityHealth health;

  /** One retry budget per authority, followed by one per gateway. */
  private final List<RetryBudget> retryBudgets = new ArrayList<>();

  private final Long2ObjectHashMap<ActiveFlow> flows = new Long2ObjectHashMap<>();

  /** The flows that have reported their outcome and are still delivering, oldest first. */
  private final SequencedSet<ActiveFlow> deliveries = new LinkedHashSet<>();

  /** The most recently started flow for each payer and sequence number. */
  private final Map<OrderKey, ActiveFlow> payments = new HashMap<>();

  private final FlowTimerQueue wakes = new FlowTimerQueue();

  /** Holds the last encoded request, because most requests go to every authority in turn. */
  private final MutableDirectBuffer buffer = Buffers.expandable();

  private Message.@Nullable Request encoded;
  private int encodedLength;
  private long nextFlow;

  /** Creates the failure of a new flow; null while the runner is open. */
  private @Nullable Supplier<Exception> rejection;

  /**
   * Creates a runner.
   *
   * @param check verifies the authorities' responses
   */
  public FlowRunner(Committee committee, AnswerCheck check, Setup setup, Outlet outlet) {
    this.committee = committee;
    this.check = check;
    succession = new Succession(committee);
    this.outlet = outlet;
    microClock = setup.microClock();
    counters = setup.counters();
    outcomes = setup.outcomes();
    flowsMax = setup.flowsMax();
    health = setup.isThrifty() ? new AuthorityHealth(committee) : null;
    nextFlow = setup.firstFlow();
    monitor = newMonitor(nextFlow - 1);
    batcher = new PaymentBatcher(committee, outlet, new Batched(), counters);
    resetRetryBudgets();
  }

  private EpochMonitor newMonitor(long flowNumber) {
    return new EpochMonitor(committee, check.verifier(), flowNumber << FLOW_SHIFT, new Monitored());
  }

  private void resetRetryBudgets() {
    retryBudgets.clear();
    for (int i = 0; i < committee.members().size() + committee.gateways().size(); i++) {
      retryBudgets.add(new RetryBudget(microClock.getAsLong()));
    }
  }

  @Override
  public Committee committee() {
    return committee;
  }

  @Override
  public void onCommitteeChange(Consumer<Committee> listener) {
    succession.addListener(listener);
  }

  /** The switch takes place in the next call of {@link #onTime}, which is due at once. */
  @Override
  public void adopt(Committee newer) {
    succession.offer(newer);
  }

  @Override
  public void conflicts(
      PublicKey account, long sequenceNumber, FlowSettings settings, ConflictListener listener) {
    begin(
        new ConflictQuery(
            committee, check, settings, nextFirstRequestId(), account, sequenceNumber),
        listener);
  }

  @Override
  public void thaw(
      ThawOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    begin(
        PaymentFlow.ofThaw(
            committee, check, share(evidence), settings, nextFirstRequestId(), order),
        listener);
  }

  @Override
  public void pay(
      TransferOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    long id = nextFirstRequestId();
    PaymentFlow flow =
        health == null
            ? PaymentFlow.ofOrder(committee, check, share(evidence), settings, id, order)
            : PaymentFlow.ofChain(committee, check, share(evidence), settings, id, order, health);
    begin(flow, listener);
  }

  @Override
  public void withdraw(
      WithdrawalOrder order, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    begin(
        PaymentFlow.ofWithdrawal(
            committee, check, share(evidence), settings, nextFirstRequestId(), order),
        listener);
  }

  @Override
  public void settle(
      WithdrawalCertificate withdrawal,
      @Nullable Signature voiding,
      FlowSettings settings,
      SettlementListener listener) {
    begin(
        SettlementFlow.of(committee, check, settings, nextFirstRequestId(), withdrawal, voiding),
        listener);
  }

  @Override
  public void payOut(
      WithdrawalCertificate withdrawal,
      PayoutDetails details,
      FlowSettings settings,
      SettlementListener listener) {
    begin(
        SettlementFlow.of(
            committee, check, settings, nextFirstRequestId(), withdrawal, details, null),
        listener);
  }

  @Override
  public void deliver(Settlement receipt, FlowSettings settings, SettlementListener listener) {
    begin(
        SettlementFlow.ofReceipt(committee, check, settings, nextFirstRequestId(), receipt),
        listener);
  }

  @Override
  public void deliver(
      Certificate certificate, Evidence evidence, FlowSettings settings, PaymentListener listener) {
    PaymentFlow flow =
        PaymentFlow.ofCertificate(
            committee, check, share(evidence), settings, nextFirstRequestId(), certificate);
    if (certificate.epoch() < committee.epoch() && rejection == null) {
      monitor.onEarlierCertificate(microClock.getAsLong());
    }
    begin(flow, listener);
  }

  @Override
  public void findReceipt(
      PublicKey account,
      long sequenceNumber,
      FlowSettings settings,
      ReceiptListener<ReceiptLookup> listener) {
    begin(
        new ReceiptQuery(committee, check, settings, nextFirstRequestId(), account, sequenceNumber),
        listener);
  }

  @Override
  public void confirm(
      Settlement receipt, FlowSettings settings, ReceiptListener<ReceiptConfirmation> listener) {
    begin(
        new ReceiptConfirmationFlow(committee, check, settings, nextFirstRequestId(), receipt),
        listener);
  }

  @Override
  public void query(PublicKey account, FlowSettings settings, QueryListener listener) {
    begin(new AccountQuery(committee, check, settings, nextFirstRequestId(), account), listener);
  }

  @Override
  public void history(HistoryQuestion question, FlowSettings settings, HistoryListener listener) {
    begin(new HistoryQuery(committee, check, settings, nextFirstRequestId(), question), listener);
  }

  @Override
  public void watch(PublicKey account, FlowSettings settings, ArrivalListener listener) {
    begin(new ArrivalWatch(committee, settings, nextFirstRequestId(), account), listener);
  }

  private Evidence share(Evidence evidence) {
    return new InFlightAwareEvidence(evidence, this);
  }

  private long nextFirstRequestId() {
    return nextFlow++ << FLOW_SHIFT;
  }

  /**
   * Starts a flow. At the limit, the oldest background deliveries are evicted first; otherwise one
   * unavailable authority would soon block all payments.
   */
  private void begin(Flow flow, FlowListener listener) {
    ActiveFlow active = new ActiveFlow(flow, listener);
    while (deliveries.size() >= DELIVERIES_MAX
        || (flows.size() >= flowsMax && !deliveries.isEmpty())) {
      remove(deliveries.getFirst());
    }
    if (rejection != null || flows.size() >= flowsMax) {
      counters.countRefusedFlow();
      active.fail(
          rejection != null
              ? rejection.get()
              : new RejectedExecutionException(
                  flowsMax + " flows are already in flight, which is the limit"));
      active.ended();
      return;
    }
    flows.put(number(active), active);
    if (active.flow instanceof PaymentFlow payment) {
      payments.put(OrderKey.of(payment), active);
      active.follow(payments.get(OrderKey.of(payment, -1)));
      active.precede(payments.get(OrderKey.of(payment, 1)));
    }
    counters.flowStarted();
    active.startedMicros = microClock.getAsLong();
    List<Effect> effects = active.flow.start(active.startedMicros);
    boolean isBatched = batcher.offerStart(effects, flows.size(), active.startedMicros);
    step(active, isBatched ? List.of() : effects);
  }

  /**
   * Sends the payments that need not wait for a batch any longer; see {@link Outlet#scheduleFlush}.
   */
  public void flush() {
    if (rejection == null) {
      batcher.flush(microClock.getAsLong());
    }
  }

  private static long number(ActiveFlow active) {
    return active.flow.firstRequestId() >>> FLOW_SHIFT;
  }

  /** Handles an untrusted frame from an authority. */
  public void onFrame(int authority, DirectBuffer frame, int offset, int length) {
    if (BatchShape.check(frame, offset, length) == BatchResponseDecoder.TEMPLATE_ID) {
      if (rejection != null || !batcher.onResponse(authority, frame, offset)) {
        counters.countUnasked();
      }
      return;
    }
    Message message;
    try {
      message = MessageCodec.decode(frame, offset, length);
    } catch (MalformedMessageException e) {
      counters.countMalformed();
      return;
    }
    if (!(message instanceof Message.Response response)) {
      counters.countMalformed();
      return;
    }
    onResponse(authority, response);
  }

  private void onResponse(int authority, Message.Response response) {
    ActiveFlow active = flows.get(response.requestId() >>> FLOW_SHIFT);
    if (active == null || !involvesNode(active, authority)) {
      onFrameWithoutFlow(authority, response);
      return;
    }
    if (response instanceof ErrorMessage error
        && error.code() == ErrorCode.OVERLOADED
        && error.detail() > 0) {
      counters.countDeferred();
    }
    long now = microClock.getAsLong();
    boolean isBack = retryBudgets.get(authority).onResponse(now);
    if (health != null && active.measuresLatency()) {
      health.answered(authority, active.startedMicros, now);
    }
    // A payment's requests name their epoch, so the responses reveal a later one. RECERTIFY_REQUEST
    // does not, but it is never sent in the genesis epoch.
    boolean isChecked =
        !(active.flow instanceof PaymentFlow) || committee.epoch() > committee.genesisEpoch();
    int invalidBefore = isChecked ? active.flow.invalidAnswers() : 0;
    step(active, active.flow.onMessage(authority, response, now));
    monitor.observe(
        authority, response, isChecked && active.flow.invalidAnswers() > invalidBefore, now);
    ActiveFlow next = active.next();
    if (next != null && active.flow.isDelivered(authority)) {
      notifySuccessor(next, authority, now);
    }
    if (isBack) {
      onReachable(authority);
    } else if (response instanceof ErrorMessage refusal
        && (refusal.code() == ErrorCode.SEQUENCE_TOO_HIGH
            || refusal.code() == ErrorCode.MISSING_PREDECESSOR)
        && active.flow instanceof PaymentFlow payment) {
      notifyPredecessors(payment, authority, refusal.detail(), now);
    }
  }

  private void onFrameWithoutFlow(int node, Message.Response response) {
    if (rejection == null
        && response instanceof ErrorMessage error
        && batcher.onError(node, error, microClock.getAsLong())) {
      return;
    }
    if (rejection != null || !monitor.isAnswer(response)) {
      counters.countUnasked();
      return;
    }
    try {
      monitor.onAnswer(node, response, microClock.getAsLong());
    } catch (InvalidLinkException e) {
      succession.onFork(e);
    }
    followChain();
  }

  /** Adds an unverified node of a later epoch, indexed after the gateways, as a source of links. */
  void onLaterEpochNode(int node) {
    monitor.addSource(node, microClock.getAsLong());
  }

  /** Acts on a verified link or a fork. Must not be called from within a flow's step. */
  private void followChain() {
    if (rejection != null) {
      return;
    }
    Committee linked = monitor.successor(microClock.getAsLong());
    if (linked != null) {
      adopt(linked);
    }
    InvalidLinkException forked = succession.fork();
    if (forked != null) {
      LOG.debug("the chain of committees has forked", forked);
      stop(() -> new CommitteeForkException(forked), () -> new CommitteeForkException(forked));
    } else if (succession.isPending()) {
      switchTo(succession.advance());
    }
  }

  private void switchTo(Committee next) {
    long now = microClock.getAsLong();
    committee = next;
    check = check.forCommittee(next);
    health = health == null ? null : new AuthorityHealth(next);
    resetRetryBudgets();
    monitor = newMonitor(nextFlow++);
    batcher = new PaymentBatcher(next, outlet, new Batched(), counters);
    outlet.switchTo(next);
    // All flows are replaced before any listener runs, because a listener may start another flow.
    List<ActiveFlow> running = new ArrayList<>(flows.values());
    running.sort(Comparator.comparingLong(FlowRunner::number));
    List<ActiveFlow> finished = new ArrayList<>();
    Map<ActiveFlow, List<Effect>> restarted = new LinkedHashMap<>();
    for (ActiveFlow active : running) {
      Flow flow = active.flow.restart(new NextEpoch(next, check, nextFirstRequestId(), now));
      if (flow == null) {
        finished.add(active);
        abandon(active);
      } else {
        flows.remove(number(active));
        active.flow = flow;
        active.startedMicros = now;
        flows.put(number(active), active);
        restarted.put(active, flow.start(now));
      }
    }
    monitor.onEpochEntered(now);
    succession.announce();
    finished.forEach(ActiveFlow::ended);
    restarted.forEach((active, effects) -> {
      if (flows.containsKey(number(active))) {
        step(active, effects);
      }
    });
  }

  /** Returns whether the flow talks to this node. Only withdrawals involve gateways. */
  private boolean involvesNode(ActiveFlow active, int node) {
    int members = committee.members().size();
    return node < members
        || (active.flow instanceof SettlementFlow && node < members + committee.gateways().size());
  }

  /** Notifies a payment that its predecessor has finished delivering to an authority. */
  private void notifySuccessor(ActiveFlow next, int authority, long now) {
    if (next.flow instanceof PaymentFlow successor) {
      step(next, successor.onPredecessorDone(authority, now));
    }
  }

  /**
   * Notifies the predecessors of a payment that is waiting for them, newest first, until one does
   * not start to wait itself. Over UDP or a web node, no reconnection announces that an authority
   * has returned. The payment that the authority needs next is always notified.
   */
  private void notifyPredecessors(PaymentFlow refused, int authority, long firstMissing, long now) {
    if (refused.awaitsPredecessor(authority) && firstMissing < refused.order().sequenceNumber()) {
      ActiveFlow needed = payments.get(new OrderKey(refused.order().payer(), firstMissing));
      if (needed != null && needed.flow instanceof PaymentFlow payment) {
        step(needed, payment.onSuccessorWaiting(authority, firstMissing, now));
      }
    }
    PaymentFlow waiting = refused;
    while (waiting.awaitsPredecessor(authority)) {
      ActiveFlow previous = payments.get(OrderKey.of(waiting, -1));
      if (previous == null
          || !(previous.flow instanceof PaymentFlow predecessor)
          || predecessor.awaitsPredecessor(authority)) {
        return;
      }
      step(previous, predecessor.onSuccessorWaiting(authority, firstMissing, now));
      waiting = predecessor;
    }
  }

  /** Returns whether this payment is in flight and the authority has not acknowledged it. */
  boolean isBringing(int authority, PublicKey payer, long sequenceNumber) {
    ActiveFlow active = payments.get(new OrderKey(payer, sequenceNumber));
    return active != null
        && active.flow instanceof PaymentFlow payment
        && !payment.isDelivered(authority);
  }

  /** Handles a reconnection to an authority. Earlier requests to it may have been lost. */
  public void onReachable(int authority) {
    long now = microClock.getAsLong();
    monitor.onReachable(authority, now);
    batcher.onReconnected(authority);
    for (ActiveFlow active : List.copyOf(flows.values())) {
      if (involvesNode(active, authority)) {
        step(active, active.flow.onReachable(authority, now));
      }
    }
  }

  /** Fires the timers that are due. */
  public void onTime() {
    followChain();
    long now = microClock.getAsLong();
    if (batcher.wakeAtMicros() <= now) {
      flush();
    }
    for (ActiveFlow active = wakes.poll(now); active != null; active = wakes.poll(now)) {
      step(active, active.flow.onTime(now));
      if (active.flow instanceof ArrivalWatch) {
        monitor.onWatching(now);
      } else if (active.isWaitedFor()) {
        monitor.onRetry(active.startedMicros, now);
      }
    }
    if (rejection == null) {
      monitor.onTime(now);
    }
  }

  /** Returns when {@link #onTime} is next due, or {@link Flow#NEVER} if no timer is set. */
  public long wakeAtMicros() {
    if (rejection != null) {
      return Flow.NEVER;
    }
    return succession.isPending()
        ? microClock.getAsLong()
        : Math.min(batcher.wakeAtMicros(), Math.min(wakes.nextMicros(), monitor.wakeAtMicros()));
  }

  /** Returns the number of flows in flight. */
  public int size() {
    return flows.size();
  }

  /** Returns whether a background delivery to this authority is outstanding. */
  boolean isDelivering(int authority) {
    return deliveries.stream().anyMatch(active -> !active.flow.isDelivered(authority));
  }

  /** Returns whether any listener is still waiting for an outcome. */
  boolean isAnyoneWaiting() {
    return flows.values().stream().anyMatch(ActiveFlow::isWaitedFor);
  }

  /** Stops all flows and rejects new ones. */
  public void close() {
    stop(
        () -> new RejectedExecutionException("the client was closed"),
        () -> new RejectedExecutionException("the client is closed"));
  }

  private void stop(Supplier<Exception> ofRunningFlows, Supplier<Exception> ofNewFlows) {
    rejection = ofNewFlows;
    List<ActiveFlow> stopped = new ArrayList<>(flows.values());
    flows.clear();
    deliveries.clear();
    payments.clear();
    for (ActiveFlow active : stopped) {
      if (active.isWaitedFor()) {
        active.fail(ofRunningFlows.get());
      }
      active.ended();
      counters.flowEnded();
    }
  }

  private void step(ActiveFlow active, List<Effect> effects) {
    if (active.isDelivery()) {
      // Before the listener is notified, because it may need this flow's capacity immediately.
      deliveries.add(active);
    }
    try {
      for (int i = 0; i < effects.size(); i++) {
        execute(active, effects.get(i));
      }
      active.reportProgress();
    } catch (IOException | RuntimeException e) {
      LOG.debug("flow failed", e);
      active.fail(e);
    } catch (Error e) {
      abandon(active);
      throw e;
    }
    if (!active.isEnded()) {
      wakes.schedule(active);
    } else {
      remove(active);
    }
  }

  /**
   * Drops a flow without notifying its listener. After a fatal error, a flow whose certificate was
   * not persisted must send nothing more, and neither must a process that is terminating.
   */
  private void abandon(ActiveFlow active) {
    active.abandon();
    unregister(active);
  }

  /** Returns whether the flow was still registered. */
  private boolean unregister(ActiveFlow active) {
    wakes.cancel(active);
    deliveries.remove(active);
    if (flows.remove(number(active)) == null) {
      return false;
    }
    if (active.flow instanceof PaymentFlow payment) {
      payments.remove(OrderKey.of(payment), active);
      active.unlink();
      batcher.onEnded(payment.firstRequestId());
    }
    counters.flowEnded();
    return true;
  }

  private void remove(ActiveFlow active) {
    ActiveFlow next = active.next();
    if (unregister(active)) {
      for (int i = 0; next != null && i < committee.members().size(); i++) {
        notifySuccessor(next, i, microClock.getAsLong());
      }
      active.ended();
    }
  }

  private void execute(ActiveFlow active, Effect effect) throws IOException {
    if (effect instanceof Effect.ReportPayment report) {
      outcomes.accept(report.outcome());
    }
    if (!(effect instanceof Effect.Send send)) {
      active.report(effect);
    } else if (send.isRepeat()
        && !retryBudgets.get(send.authority()).tryAcquire(microClock.getAsLong())) {
      counters.countHeldBack();
    } else if (!batcher.offer(send)) {
      encode(send.request());
      outlet.send(send.authority(), buffer, encodedLength, send.overStream());
    }
  }

  private void encode(Message.Request request) {
    if (!request.equals(encoded)) {
      encoded = null; // in case encoding fails
      encodedLength = MessageCodec.encode(request, buffer, 0);
      encoded = request;
    }
  }

  private final class Batched implements PaymentBatcher.Flows {
    @Override
    public long nextFirstRequestId() {
      return FlowRunner.this.nextFirstRequestId();
    }

    @Override
    public void sendSingly(int authority, Message.Request request) {
      if (flows.containsKey(request.requestId() >>> FLOW_SHIFT)) {
        encode(request);
        outlet.send(authority, buffer, encodedLength, false);
      }
    }

    @Override
    public int paymentsUnderWay() {
      return payments.size() - deliveries.size();
    }

    @Override
    public boolean isStopped() {
      return rejection != null;
    }

    @Override
    public void onResponse(int authority, Message.Response response) {
      FlowRunner.this.onResponse(authority, response);
    }
  }

  private final class Monitored implements EpochMonitor.Client {
    @Override
    public void send(int node, Message.Request request, boolean overStream) {
      encode(request);
      outlet.send(node, buffer, encodedLength, overStream);
    }

    @Override
    public boolean isAnyoneWaiting() {
      return FlowRunner.this.isAnyoneWaiting();
    }

    @Override
    public void onResumed(int authority) {
      onReachable(authority);
    }

    @Override
    public void onAwaited(int authority) {
      outlet.reconnectNow(authority);
    }
  }
}
