package io.meshpay.pipeline.apply;

import io.meshpay.pipeline.lanes.WorkSharingPool;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.sbe.AccountInfoRequestDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.rules.ParallelLedgerWorker;
import java.util.Arrays;
import org.agrona.collections.Long2LongHashMap;

/**
 * Applies a batch to the ledger on several threads, partitioned by account, with the same result as
 * sequential execution. It is intended for machines with many cores.
 *
 * <p>There are three phases. First, each thread validates a part of the batch. Second, the thread
 * that owns the ledger walks the batch in arrival order. It assigns journal positions to the
 * requests accepted in the first phase, and applies the remaining requests itself. Third, each
 * thread applies the accepted requests in its part. If a request touches an account that another
 * request in the batch changes, the owner thread applies both. Payments to a hot account are
 * therefore applied sequentially.
 *
 * <p>Reading data that another core has just written is slow (200 ns on the development machine).
 * Parts are therefore as large as possible, and a thread usually gets the same part in both
 * parallel phases. Of the data that the other threads write, the owner thread reads only {@link
 * #isParallel}.
 */
public final class ParallelApplier {
  /** Smaller batches are not worth waking the helper threads for. */
  private static final int BATCH_MIN = 32;

  private static final long NONE = -1;

  private final Ledger ledger;
  private final WorkSharingPool pool;
  private final Worker[] workers;
  private final WorkSharingPool.Work decidePhase;
  private final WorkSharingPool.Work applyPhase;
  private final TransferOrderDecoder order = new TransferOrderDecoder();

  // Indexed by position in the batch.

  private final LedgerVerdict[] verdicts;

  /** Whether the request is processed in parallel with others. */
  private final boolean[] isParallel;

  private final long[] journalPositions;

  /** Whether the request's change has been computed but not yet stored. */
  private final boolean[] isUnstored;

  /**
   * The index of the last request in the batch that changes each account, keyed by the first 8
   * bytes of the account's key. A collision only reduces parallelism.
   */
  private final Long2LongHashMap changes;

  private Slot[] batch = {};
  private int size;

  /**
   * Creates an applier.
   *
   * @param pool the helper threads that work alongside the ledger's owner thread
   */
  public ParallelApplier(Ledger ledger, int batchSlotsMax, WorkSharingPool pool) {
    this.ledger = ledger;
    this.pool = pool;
    workers = new Worker[pool.workers()];
    Arrays.setAll(workers, i -> new Worker(ledger.newHelper()));
    decidePhase = (worker, part) -> decide(workers[worker], part);
    applyPhase = (worker, part) -> applyPart(workers[worker], part);
    int capacity = pool.workers() > 1 ? batchSlotsMax : 0;
    verdicts = new LedgerVerdict[capacity];
    Arrays.setAll(verdicts, i -> new LedgerVerdict());
    isParallel = new boolean[capacity];
    journalPositions = new long[capacity];
    isUnstored = new boolean[capacity];
    changes = new Long2LongHashMap(4 * capacity + 8, 0.5f, NONE);
  }

  /**
   * Applies a batch in parallel. Voting must be allowed for all requests that are not already
   * rejected.
   *
   * @param applier applies the requests that must run sequentially
   * @return false if nothing was applied because the batch is better applied by one thread
   */
  boolean apply(Slot[] batch, int size, RequestApplier applier) {
    if (verdicts.length == 0 || size < BATCH_MIN || !markParallel(batch, size)) {
      return false;
    }
    this.batch = batch;
    this.size = size;
    pool.work(decidePhase, workers.length, workers.length);
    for (int index = 0; index < size; index++) {
      if (isParallel[index] && batch[index].kind() == RequestKind.TRANSFER) {
        order.wrap(batch[index].message, batch[index].orderOffset);
        isParallel[index] = ledger.allowsVote(order, verdicts[index]);
      }
      if (isParallel[index]) {
        journalPositions[index] = applier.admit(batch[index]);
      } else if (!batch[index].isRefused()) {
        applier.apply(batch[index], true, false);
      }
    }
    pool.work(applyPhase, workers.length, workers.length);
    for (int index = 0; index < size; index++) {
      if (isUnstored[index]) {
        isUnstored[index] = false;
        Slot slot = batch[index];
        ledger.store(order.wrap(slot.message, slot.orderOffset), verdicts[index]);
      }
    }
    for (Worker worker : workers) {
      ledger.drainFrom(worker.helper);
    }
    return true;
  }

  /**
   * Marks the requests that can run in parallel. Returns false if the batch contains a task or a
   * request that needs sequential execution.
   */
  private boolean markParallel(Slot[] batch, int size) {
    changes.clear();
    for (int index = 0; index < size; index++) {
      Slot slot = batch[index];
      isParallel[index] = false;
      if (slot.isTask() || requiresSequentialBatch(slot.kind())) {
        return false;
      }
      if (!slot.isRefused()) {
        markParallel(slot, index);
      }
    }
    return true;
  }

  /**
   * Returns true for the rare requests, such as withdrawals, settlements and thaws, which may use
   * more than the accounts they name.
   */
  private static boolean requiresSequentialBatch(RequestKind kind) {
    return switch (kind) {
      case WITHDRAWAL,
          WITHDRAWAL_CONFIRMATION,
          SETTLEMENT,
          RECERTIFY,
          WITHDRAWAL_RECERTIFY,
          THAW,
          THAW_CONFIRMATION,
          THAW_RECEIPT,
          CONFLICT ->
          true;
      case TRANSFER, CONFIRMATION, ACCOUNT_INFO -> false;
    };
  }

  private void markParallel(Slot slot, int index) {
    switch (slot.kind()) {
      // A vote only checks that the recipient exists, and parallel requests never create accounts.
      case TRANSFER -> {
        var _ = markParallelBySender(slot, index);
      }
      case CONFIRMATION -> {
        long sender = markParallelBySender(slot, index);
        long recipient =
            slot.message.getLong(slot.orderOffset + TransferOrderDecoder.recipientEncodingOffset());
        isParallel[index] &= recipient == sender || isUnchanged(recipient);
        changes.put(recipient, index);
      }
      case WITHDRAWAL,
          WITHDRAWAL_CONFIRMATION,
          SETTLEMENT,
          RECERTIFY,
          WITHDRAWAL_RECERTIFY,
          THAW,
          THAW_CONFIRMATION,
          THAW_RECEIPT,
          CONFLICT ->
          throw new IllegalStateException(
              "a " + slot.kind() + " request cannot be applied in parallel");
      case ACCOUNT_INFO -> {
        int key =
            MessageHeaderDecoder.ENCODED_LENGTH + AccountInfoRequestDecoder.accountEncodingOffset();
        var _ = isUnchanged(slot.message.getLong(key));
      }
    }
  }

  /**
   * Marks a request as parallel if no earlier request changes its sender. Returns the first 8 bytes
   * of the sender's key.
   */
  private long markParallelBySender(Slot slot, int index) {
    long sender =
        slot.message.getLong(slot.orderOffset + TransferOrderDecoder.senderEncodingOffset());
    isParallel[index] = isUnchanged(sender);
    changes.put(sender, index);
    return sender;
  }

  /**
   * Returns whether no earlier request changes the account. If one does, that request is made
   * sequential too.
   */
  private boolean isUnchanged(long account) {
    long index = changes.get(account);
    if (index == NONE) {
      return true;
    }
    isParallel[(int) index] = false;
    return false;
  }

  private void decide(Worker worker, int part) {
    int end = start(part + 1);
    for (int index = start(part); index < end; index++) {
      if (isParallel[index]) {
        worker.helper.prefetch(worker.orderOf(batch[index]));
      }
    }
    for (int index = start(part); index < end; index++) {
      if (isParallel[index]) {
        isParallel[index] = decide(worker, batch[index], verdicts[index]);
      }
    }
  }

  /** Returns the first index of a part. */
  private int start(int part) {
    return part * size / workers.length;
  }

  private boolean decide(Worker worker, Slot slot, LedgerVerdict verdict) {
    TransferOrderDecoder decided = worker.orderOf(slot);
    return switch (slot.kind()) {
      case TRANSFER -> worker.helper.decideVote(decided, verdict);
      case CONFIRMATION -> worker.helper.decideExecution(decided, verdict);
      case WITHDRAWAL,
          WITHDRAWAL_CONFIRMATION,
          SETTLEMENT,
          ACCOUNT_INFO,
          RECERTIFY,
          WITHDRAWAL_RECERTIFY,
          THAW,
          THAW_CONFIRMATION,
          THAW_RECEIPT,
          CONFLICT ->
          throw new IllegalStateException(
              "a " + slot.kind() + " request cannot be applied in parallel");
    };
  }

  private void applyPart(Worker worker, int part) {
    int end = start(part + 1);
    for (int index = start(part); index < end; index++) {
      if (isParallel[index]) {
        Slot slot = batch[index];
        slot.journalPosition = journalPositions[index];
        slot.hasChange = true;
        isUnstored[index] =
            !worker.helper.applyChange(worker.orderOf(slot), verdicts[index], slot.journalPosition);
        worker.leaves.write(slot);
      }
    }
  }

  /** Per-thread state. */
  private static final class Worker {
    final ParallelLedgerWorker helper;
    final LeafWriter leaves = new LeafWriter();
    private final TransferOrderDecoder order = new TransferOrderDecoder();

    Worker(ParallelLedgerWorker helper) {
      this.helper = helper;
    }

    TransferOrderDecoder orderOf(Slot slot) {
      return order.wrap(slot.message, slot.orderOffset);
    }
  }
}
