package io.meshpay.client.net;

import java.util.concurrent.atomic.LongAdder;

/**
 * The connection, request and flow counters of one client, or of all clients that share the
 * instance. Thread-safe.
 */
public final class ClientCounters {
  private final LongAdder connected = new LongAdder();
  private final LongAdder malformed = new LongAdder();
  private final LongAdder unasked = new LongAdder();
  private final LongAdder unsent = new LongAdder();
  private final LongAdder heldBack = new LongAdder();
  private final LongAdder deferred = new LongAdder();
  private final LongAdder refusedFlows = new LongAdder();
  private final LongAdder batched = new LongAdder();
  private final LongAdder orderedInBatch = new LongAdder();
  private final LongAdder batchUnsupported = new LongAdder();
  private final LongAdder flows = new LongAdder();

  /** Creates counters that start at zero. */
  public ClientCounters() {}

  /** Returns the number of connections established to authorities, including reconnections. */
  public long connected() {
    return connected.sum();
  }

  /** Returns the number of frames that were malformed or were not a response. */
  public long malformed() {
    return malformed.sum();
  }

  /** Returns the number of responses that matched no running flow: late, duplicate or forged. */
  public long unasked() {
    return unasked.sum();
  }

  /** Returns the number of requests dropped because their authority was not connected. */
  public long unsent() {
    return unsent.sum();
  }

  /**
   * Returns the number of retries suppressed because their authority's retry budget was exhausted.
   */
  public long heldBack() {
    return heldBack.sum();
  }

  /** Returns the number of requests for votes that were deferred because of the payer's quota. */
  public long deferred() {
    return deferred.sum();
  }

  /** Returns the number of flows rejected because too many were in flight. */
  public long refusedFlows() {
    return refusedFlows.sum();
  }

  /** Returns the number of payments and queries in flight, including background deliveries. */
  public long flows() {
    return flows.sum();
  }

  /** Returns the number of payments whose certificates were submitted in a batch. */
  public long batched() {
    return batched.sum();
  }

  /** Returns the number of payments whose orders were submitted in a batch. */
  public long orderedInBatch() {
    return orderedInBatch.sum();
  }

  /** Returns the number of payments that were sent singly because no quorum accepted batches. */
  public long batchUnsupported() {
    return batchUnsupported.sum();
  }

  void countOrderedInBatch(int payments) {
    orderedInBatch.add(payments);
  }

  void countBatchUnsupported(int payments) {
    batchUnsupported.add(payments);
  }

  void countBatched(int payments) {
    batched.add(payments);
  }

  void countConnected() {
    connected.increment();
  }

  void countMalformed() {
    malformed.increment();
  }

  void countUnasked() {
    unasked.increment();
  }

  void countUnsent() {
    unsent.increment();
  }

  void countHeldBack() {
    heldBack.increment();
  }

  void countDeferred() {
    deferred.increment();
  }

  void countRefusedFlow() {
    refusedFlows.increment();
  }

  void flowStarted() {
    flows.increment();
  }

  void flowEnded() {
    flows.decrement();
  }
}
