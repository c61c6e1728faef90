package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.flow.EarlyStopReason;
import io.meshpay.load.flow.PaymentFlowLoad;
import io.meshpay.load.machine.VerificationSpeed;
import io.meshpay.load.report.AttackTotals;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.PublicKey;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A committee as a load target, driven through the complete payment flow.
 *
 * @param processes the local authority processes, where known
 * @param verification this machine's signature verification speed; the clients verify every
 *     response
 */
record CommitteeLoadTarget(
    Committee committee,
    @Nullable MeshSecurity security,
    PaymentFlowLoad payers,
    List<TargetProcess> processes,
    VerificationSpeed verification)
    implements LoadTarget {
  /** The highest share of failed payments at which a measured rate is still valid. */
  static final double FAILURE_SHARE_MAX = 0.001;

  /** Expected payments per single-signature verification on one core. */
  private static final double PAYMENTS_PER_VERIFICATION = 0.15;

  /** A lower bound on the heap that a signed order takes. */
  private static final double ORDER_BYTES_MIN = 180;

  /** The heap to recommend per order, which leaves room for garbage collection. */
  private static final double ORDER_BYTES_RECOMMENDED = 500;

  private static final double BYTES_PER_GIBIBYTE = 1 << 30;

  @Override
  public PublicKey account() {
    return payers.account();
  }

  @Override
  public List<InetSocketAddress> addresses() {
    return committee.members().stream()
        .map(AuthorityMember::endpoint)
        .map(endpoint -> new InetSocketAddress(endpoint.host(), endpoint.port()))
        .toList();
  }

  @Override
  public double expectedPaymentsPerSecond() {
    return PAYMENTS_PER_VERIFICATION * verification.perSecond();
  }

  @Override
  public void requireSpace(OrderBudget budget) throws CommandFailure {
    requireHeap(payers.affordable(budget.orders()), Runtime.getRuntime().maxMemory());
  }

  static void requireHeap(long orders, long heapBytes) throws CommandFailure {
    if (orders * ORDER_BYTES_MIN > heapBytes) {
      throw CommandFailure.failed(
          String.format(
              Locale.ROOT,
              "the run needs %,d signed orders, which do not fit in the heap of %,d MB. Set"
                  + " MESHPAY_OPTS=-Xmx%.0fg, or use a shorter --duration",
              orders,
              heapBytes >> 20,
              Math.ceil(orders * ORDER_BYTES_RECOMMENDED / BYTES_PER_GIBIBYTE)));
    }
  }

  @Override
  public void prepare(long payments) {
    payers.prepare(payments);
  }

  /** Does nothing: there are few wallets, and the authorities prepared for them during startup. */
  @Override
  public void awaitIdle() {}

  @Override
  public boolean canPrepare() {
    return payers.shortage() == EarlyStopReason.NONE || payers.shortage() == EarlyStopReason.ORDERS;
  }

  @Override
  public LoadPhaseResult warmUp(LoadModel model, long nanos, LoadSampleListener watch)
      throws CommandFailure, InterruptedException {
    return payers.run(model, nanos, watch);
  }

  @Override
  public MeasuredPhase prepareMeasurement(long payments) {
    return this::warmUp;
  }

  /** Returns an empty map, because wallets send no hostile messages. */
  @Override
  public SequencedMap<String, AttackTotals> hostile() {
    return new LinkedHashMap<>();
  }

  @Override
  public double failureShareMax() {
    return FAILURE_SHARE_MAX;
  }
}
