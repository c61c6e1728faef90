package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.report.AttackTotals;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The system under load test, either a single authority or a committee, driven one phase at a time.
 */
interface LoadTarget {
  /**
   * Returns the expected throughput, estimated from this machine's signature verification speed. It
   * determines how many orders are signed for a closed loop until a rate has been measured.
   */
  double expectedPaymentsPerSecond();

  /** Throws if the disk or the heap is too small for these further orders and payments. */
  void requireSpace(OrderBudget budget) throws IOException, CommandFailure;

  /** Signs enough orders for the given number of further payments, if possible. */
  void prepare(long payments) throws IOException, CommandFailure;

  /** Waits until the target has finished its idle-time background work. */
  void awaitIdle() throws IOException, InterruptedException;

  /** Returns whether {@link #prepare} can sign more orders. */
  boolean canPrepare();

  /** Runs an unmeasured phase. */
  LoadPhaseResult warmUp(LoadModel model, long nanos, LoadSampleListener watch)
      throws CommandFailure, InterruptedException;

  /**
   * Puts the target into the state in which it is measured.
   *
   * @param bestPerSecond the best one-second rate of the warm-up
   * @return the throughput to sign orders for
   */
  default double endWarmUp(double bestPerSecond) throws IOException, InterruptedException {
    return Math.max(expectedPaymentsPerSecond(), bestPerSecond);
  }

  /**
   * Prepares a measured phase.
   *
   * @param payments the maximum number of payments in the phase
   */
  MeasuredPhase prepareMeasurement(long payments) throws IOException;

  /** A measured load phase that is ready to run. */
  @FunctionalInterface
  interface MeasuredPhase {
    LoadPhaseResult run(LoadModel model, long nanos, LoadSampleListener watch)
        throws CommandFailure, InterruptedException;
  }

  /** Returns an existing account that any client may query. */
  PublicKey account();

  /** Returns the addresses of the authorities. */
  List<InetSocketAddress> addresses();

  /** Returns what a client needs for encrypted sessions; null if the target has no mesh key. */
  @Nullable MeshSecurity security();

  /** Returns the target's processes, where known. */
  List<TargetProcess> processes();

  /** Returns the hostile messages sent so far, by kind. Thread-safe. */
  SequencedMap<String, AttackTotals> hostile();

  /** Returns the highest ratio of failures to payments at which a ramp step passes. */
  double failureShareMax();
}
