package io.meshpay.pipeline.signature;

import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.SettlementDigest;
import io.meshpay.protocol.order.OrderDigest;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.ThawRequestDecoder;
import io.meshpay.protocol.sbe.TransferRequestDecoder;
import io.meshpay.protocol.sbe.WithdrawalRequestDecoder;

/**
 * The pipeline stage that verifies all signatures of a batch of requests, using few calls to the
 * verifier.
 *
 * <p>Each request is examined once. The stage rejects requests that fail a non-cryptographic check,
 * and collects the signatures of the others. When the signature batch is full or no requests
 * remain, it verifies the signatures and records the results in the slots.
 *
 * <p>The stage does not wait for larger batches at low load. Waiting a few tenths of a millisecond
 * saves at most 10 % of CPU time and does not reduce latency.
 */
public final class VerifyStage implements BatchHandler {
  private static final int REQUESTED_TRANSFER =
      MessageHeaderDecoder.ENCODED_LENGTH + TransferRequestDecoder.orderEncodingOffset();

  private final long epoch;

  /** The epoch that every receipt names, so that gateways never sign an outcome twice. */
  private final long genesisEpoch;

  private final SignatureBatcher checks;
  private final CertificatePrechecker certificates;
  private final OrderBatchPrechecker orderBatches;
  private final QuorumProofVerifier evidence;
  private final boolean requiresEpochs;
  private final OrderDigest orderDigest = new OrderDigest();
  private final SettlementDigest settlementDigest = new SettlementDigest();
  private final TransferRequestDecoder transfer = new TransferRequestDecoder();
  private final WithdrawalRequestDecoder withdrawal = new WithdrawalRequestDecoder();
  private final ThawRequestDecoder thaw = new ThawRequestDecoder();
  private final SettlementDecoder receipt = new SettlementDecoder();
  private final PipelineTimings timings;

  /** Keeps the JIT compiler from eliminating the prefetch reads. */
  @SuppressWarnings("UnusedVariable")
  private int prefetchSink;

  public VerifyStage(
      Committee committee,
      SignatureBatcher checks,
      CertificatePrechecker certificates,
      OrderBatchPrechecker orderBatches,
      QuorumProofVerifier evidence,
      PipelineTimings timings) {
    epoch = committee.epoch();
    genesisEpoch = committee.genesisEpoch();
    this.checks = checks;
    this.certificates = certificates;
    this.orderBatches = orderBatches;
    this.evidence = evidence;
    requiresEpochs = committee.requiresEpochs();
    this.timings = timings;
  }

  @Override
  public void handle(Slot[] batch, int size) {
    long startedNanos = timings.now();
    for (int i = 0; i < size; ) {
      if (batch[i].isBatched()) {
        orderBatches.examine(batch, i);
        i += batch[i].batchSize;
      } else {
        i = examineSingles(batch, i, size);
      }
    }
    checks.verifyPending();
    evidence.verifyPending();
    long endedNanos = timings.now();
    for (int i = 0; i < size; i++) {
      if (batch[i].isBatched() && batch[i].batchIndex == 0) {
        orderBatches.finish(batch, i);
      }
      batch[i].verifyStartedNanos = startedNanos;
      batch[i].verifiedNanos = endedNanos;
    }
    timings.verified(size, startedNanos, endedNanos);
  }

  /** Examines a few slots up to the next order batch, and returns the index after them. */
  private int examineSingles(Slot[] batch, int first, int size) {
    int end = first + 1;
    while (end < Math.min(size, first + Slot.PREFETCH_SLOTS) && !batch[end].isBatched()) {
      end++;
    }
    prepare(batch, first, end);
    for (int i = first; i < end; i++) {
      if (!batch[i].isTask()) {
        examine(batch[i]);
      }
    }
    return end;
  }

  /**
   * Computes the digests of the next transfers, and then prefetches their entries in the cache of
   * verified orders in one tight loop. Other requests are rare, and are hashed when examined.
   */
  private void prepare(Slot[] batch, int first, int end) {
    int sum = Slot.prefetch(batch, first, end);
    for (int i = first; i < end; i++) {
      Slot slot = batch[i];
      if (slot.kind == RequestKind.TRANSFER || slot.kind == RequestKind.CONFIRMATION) {
        int order =
            slot.kind == RequestKind.TRANSFER
                ? REQUESTED_TRANSFER
                : CertificatePrechecker.CERTIFIED_TRANSFER;
        orderDigest.compute(OrderKind.TRANSFER, slot.message, order, slot.digest, 0);
      }
    }
    for (int i = first; i < end; i++) {
      sum += checks.prefetchOrder(batch[i]);
    }
    prefetchSink = sum;
  }

  private void examine(Slot slot) {
    checks.makeRoomForMessage();
    switch (slot.kind()) {
      case TRANSFER -> examineTransfer(slot);
      case CONFIRMATION -> certificates.examineHashed(slot, checks);
      case WITHDRAWAL -> examineWithdrawal(slot);
      case WITHDRAWAL_CONFIRMATION -> certificates.examineWithdrawal(slot, checks);
      case SETTLEMENT -> examineSettlement(slot);
      case RECERTIFY, WITHDRAWAL_RECERTIFY -> {
        if (isSupported(slot)) {
          evidence.examineRecertification(slot);
        }
      }
      case THAW -> {
        if (isSupported(slot)) {
          examineThaw(slot);
        }
      }
      case THAW_CONFIRMATION -> {
        if (isSupported(slot)) {
          certificates.examineThaw(slot, checks);
        }
      }
      case THAW_RECEIPT -> {
        if (isSupported(slot)) {
          evidence.examineThawReceipt(slot);
        }
      }
      case CONFLICT -> {
        var _ = isSupported(slot);
      }
      case ACCOUNT_INFO -> {
        // A read carries no signature.
      }
    }
  }

  /** Refuses a request that only committees with epochs serve. */
  private boolean isSupported(Slot slot) {
    if (!requiresEpochs) {
      slot.refuse(ErrorCode.UNSUPPORTED, 0);
    }
    return requiresEpochs;
  }

  private void examineThaw(Slot slot) {
    thaw.wrap(
        slot.message,
        MessageHeaderDecoder.ENCODED_LENGTH,
        ThawRequestDecoder.BLOCK_LENGTH,
        ThawRequestDecoder.SCHEMA_VERSION);
    examineOrder(slot, OrderKind.THAW, thaw.epoch(), thaw.order().offset());
  }

  private void examineTransfer(Slot slot) {
    transfer.wrap(
        slot.message,
        MessageHeaderDecoder.ENCODED_LENGTH,
        TransferRequestDecoder.BLOCK_LENGTH,
        TransferRequestDecoder.SCHEMA_VERSION);
    examineOrder(slot, OrderKind.TRANSFER, transfer.epoch(), transfer.order().offset());
  }

  private void examineWithdrawal(Slot slot) {
    withdrawal.wrap(
        slot.message,
        MessageHeaderDecoder.ENCODED_LENGTH,
        WithdrawalRequestDecoder.BLOCK_LENGTH,
        WithdrawalRequestDecoder.SCHEMA_VERSION);
    examineOrder(slot, OrderKind.WITHDRAWAL, withdrawal.epoch(), withdrawal.order().offset());
  }

  private void examineOrder(Slot slot, OrderKind kind, long requestEpoch, int offset) {
    if (requestEpoch != epoch) {
      slot.refuse(ErrorCode.WRONG_EPOCH, epoch);
      return;
    }
    slot.orderOffset = offset;
    if (slot.kind != RequestKind.TRANSFER) {
      orderDigest.compute(kind, slot.message, offset, slot.digest, 0);
    }
    checks.addPayer(slot, kind);
  }

  private void examineSettlement(Slot slot) {
    receipt.wrap(
        slot.message,
        MessageHeaderDecoder.ENCODED_LENGTH,
        SettlementDecoder.BLOCK_LENGTH,
        SettlementDecoder.SCHEMA_VERSION);
    if (receipt.epoch() != genesisEpoch) {
      slot.refuse(ErrorCode.WRONG_EPOCH, epoch);
    } else if (!checks.isGateway(receipt.gateway())) {
      slot.refuse(ErrorCode.UNKNOWN_GATEWAY, receipt.gateway());
    } else {
      slot.orderOffset = receipt.offset();
      settlementDigest.compute(slot.message, slot.orderOffset, slot.digest, 0);
      checks.addGateway(slot, receipt.gateway());
    }
  }
}
