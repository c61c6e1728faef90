package io.meshpay.pipeline.metrics;

import io.meshpay.protocol.error.ErrorCode;
import java.util.concurrent.atomic.LongAdder;

/**
 * The cumulative counters of a pipeline, readable from any thread. Each group of counters has a
 * single writer thread, except the group that the event loops share.
 */
public final class PipelineCounters {
  private static final int CODES = ErrorCode.values().length;

  // Written by the event loops.
  private final LongAdder accepted = new LongAdder();
  private final LongAdder responsesDropped = new LongAdder();
  private final LongAdder[] refusedOnReceipt = new LongAdder[CODES];

  // Written by the verify thread.
  private final SingleWriterCounter signaturesVerified = new SingleWriterCounter();
  private final SingleWriterCounter signaturesInvalid = new SingleWriterCounter();
  private final SingleWriterCounter verifications = new SingleWriterCounter();
  private final SingleWriterCounter orderCacheHits = new SingleWriterCounter();
  private final SingleWriterCounter rootCacheHits = new SingleWriterCounter();

  // Written by the apply thread.
  private final SingleWriterCounter votes = new SingleWriterCounter();
  private final SingleWriterCounter votesRepeated = new SingleWriterCounter();
  private final SingleWriterCounter votesDeferred = new SingleWriterCounter();
  private final SingleWriterCounter executions = new SingleWriterCounter();
  private final SingleWriterCounter executionsRepeated = new SingleWriterCounter();
  private final SingleWriterCounter reads = new SingleWriterCounter();

  // Written by the commit thread.
  private final SingleWriterCounter batches = new SingleWriterCounter();
  private final SingleWriterCounter messages = new SingleWriterCounter();
  private final SingleWriterCounter rootsSigned = new SingleWriterCounter();
  private final SingleWriterCounter leavesSigned = new SingleWriterCounter();
  private final SingleWriterCounter orderBatches = new SingleWriterCounter();
  private final SingleWriterCounter ordersBatched = new SingleWriterCounter();
  private final SingleWriterCounter orderBatchesMissing = new SingleWriterCounter();
  private final SingleWriterCounter[] refused = new SingleWriterCounter[CODES];

  public PipelineCounters() {
    for (int i = 0; i < CODES; i++) {
      refusedOnReceipt[i] = new LongAdder();
      refused[i] = new SingleWriterCounter();
    }
  }

  /** Returns the number of requests admitted to the ring. */
  public long accepted() {
    return accepted.sum();
  }

  /** Returns the number of responses and errors dropped because this port serves only requests. */
  public long responsesDropped() {
    return responsesDropped.sum();
  }

  /** Returns the number of messages rejected with {@code code}, at any stage. */
  public long refused(ErrorCode code) {
    return refusedOnReceipt[code.ordinal()].sum() + refused[code.ordinal()].get();
  }

  /** Returns the number of signatures passed to the verifier. */
  public long signaturesVerified() {
    return signaturesVerified.get();
  }

  /** Returns the number of signatures that the verifier found invalid. */
  public long signaturesInvalid() {
    return signaturesInvalid.get();
  }

  /** Returns the number of batches passed to the verifier. */
  public long verifications() {
    return verifications.get();
  }

  /**
   * Returns the number of payer signatures that were cached as valid or deduplicated within a
   * batch.
   */
  public long orderCacheHits() {
    return orderCacheHits.get();
  }

  /**
   * Returns the number of authority signatures that were cached as valid or deduplicated within a
   * batch.
   */
  public long rootCacheHits() {
    return rootCacheHits.get();
  }

  /** Returns the number of batches that the commit thread has processed. */
  public long batches() {
    return batches.get();
  }

  /** Returns the number of messages in those batches. */
  public long messages() {
    return messages.get();
  }

  /** Returns the number of new votes. */
  public long votes() {
    return votes.get();
  }

  /** Returns the number of requests for votes that were refused because of the payer's quota. */
  public long votesDeferred() {
    return votesDeferred.get();
  }

  /** Returns the number of votes repeated for duplicate orders. */
  public long votesRepeated() {
    return votesRepeated.get();
  }

  /** Returns the number of certificates executed. */
  public long executions() {
    return executions.get();
  }

  /** Returns the number of acknowledgements repeated for duplicate certificates. */
  public long executionsRepeated() {
    return executionsRepeated.get();
  }

  /** Returns the number of account reads. */
  public long reads() {
    return reads.get();
  }

  /** Returns the number of Merkle roots signed. */
  public long rootsSigned() {
    return rootsSigned.get();
  }

  /** Returns the number of responses covered by those signatures. */
  public long leavesSigned() {
    return leavesSigned.get();
  }

  /** Returns the number of batch requests that were answered with a BATCH_RESPONSE. */
  public long orderBatches() {
    return orderBatches.get();
  }

  /** Returns the number of orders in those requests. */
  public long ordersBatched() {
    return ordersBatched.get();
  }

  /** Returns the number of batch confirmations whose orders had to be requested again. */
  public long orderBatchesMissing() {
    return orderBatchesMissing.get();
  }

  public void countOrderBatch(int orders) {
    orderBatches.add(1);
    ordersBatched.add(orders);
  }

  public void countOrderBatchMissing() {
    orderBatchesMissing.add(1);
  }

  public void countAccepted(int requests) {
    accepted.add(requests);
  }

  public void countResponseDropped() {
    responsesDropped.increment();
  }

  public void countRefusedOnReceipt(ErrorCode code) {
    refusedOnReceipt[code.ordinal()].increment();
  }

  public void countVerified(int signatures, int invalid) {
    verifications.add(1);
    signaturesVerified.add(signatures);
    signaturesInvalid.add(invalid);
  }

  public void countOrderCacheHit() {
    orderCacheHits.add(1);
  }

  public void countRootCacheHit() {
    rootCacheHits.add(1);
  }

  public void countBatch(int size) {
    batches.add(1);
    messages.add(size);
  }

  public void countVote(boolean isNew) {
    (isNew ? votes : votesRepeated).add(1);
  }

  public void countVoteDeferred() {
    votesDeferred.add(1);
  }

  public void countExecution(boolean isNew) {
    (isNew ? executions : executionsRepeated).add(1);
  }

  public void countRead() {
    reads.add(1);
  }

  public void countBatchSigned(int leaves) {
    rootsSigned.add(1);
    leavesSigned.add(leaves);
  }

  public void countRefused(ErrorCode code) {
    refused[code.ordinal()].add(1);
  }
}
