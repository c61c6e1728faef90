package io.meshpay.pipeline.request;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.sbe.ConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.BatchedCertificate;
import io.meshpay.state.shard.ShardPostings;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the pipeline's ring buffer: one request and the results that the stages attach to it.
 * Slots are preallocated and reused. The Disruptor hands each slot from one thread to the next, so
 * no field needs to be volatile.
 */
public final class Slot {
  /** Where the certificate of a CONFIRMATION_REQUEST or RECERTIFY_REQUEST starts. */
  public static final int CERTIFICATE_OFFSET =
      MessageHeaderDecoder.ENCODED_LENGTH
          + ConfirmationRequestDecoder.BLOCK_LENGTH
          + ConfirmationRequestDecoder.certificateHeaderLength();

  /** The number of slots that a stage prefetches at once; they fit in a first-level CPU cache. */
  public static final int PREFETCH_SLOTS = 32;

  /** The message, at offset 0. The buffer's capacity is the pipeline's maximum message size. */
  public final UnsafeBuffer message;

  /** The digest of the order in the request or certificate; set by the verify stage. */
  public final UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);

  /**
   * The Merkle leaf that is signed for the response to a single request; set by the apply stage.
   */
  public final UnsafeBuffer leaf = new UnsafeBuffer(new byte[Digest.BYTES]);

  /**
   * The kind of request, or null if the slot holds none. Set at admission, like the next three
   * fields.
   */
  public @Nullable RequestKind kind;

  public int messageBytes;
  public long requestId;
  public @Nullable Link link;

  /**
   * The number of orders in the request's order batch, or 0 if it was sent alone, and its index
   * among them; set at admission. They occupy consecutive slots, which every stage handles
   * together. The message of such a slot is the bare order of a transfer, or the {@link
   * BatchedCertificate} of a confirmation.
   */
  public int batchSize;

  public int batchIndex;

  /** What the orders of a batch share. Valid only in its first slot. */
  public final OrderBatchHeader batchHeader = new OrderBatchHeader();

  /** Whether the coordinator of a committee change delivered the request; set at admission. */
  public boolean isFromCoordinator;

  /** The arrival time by the clock of the pipeline's timings; set at admission. */
  public long arrivedNanos;

  /** When verification of the batch started and ended; set by the verify stage. */
  public long verifyStartedNanos;

  public long verifiedNanos;

  /** When the apply stage started on the batch. */
  public long applyStartedNanos;

  /** When the journal stage finished writing the batch. */
  public long appendedNanos;

  public long commitStartedNanos;

  /** The task that the slot carries instead of a request, or null. */
  public @Nullable PipelineTask task;

  /** Whether the request changed the ledger and must be journaled; set by the apply stage. */
  public boolean hasChange;

  /** Whether the change executes its payer's pending order; set by the apply stage. */
  public boolean executesPendingOrder;

  /**
   * The journal position that must be durable before the response is sent; set by the apply stage.
   */
  public long journalPosition;

  /** The number of the replicated entry that commits this slot, or 0; set by the commit port. */
  public long entryNumber;

  /**
   * Whether later slots of the same turn are about to follow, so that replication should wait for
   * them; set by the driver.
   */
  public boolean isTurnUnfinished;

  /** The offset of the order or receipt in {@link #message}; set by the verify stage. */
  public int orderOffset;

  /** The reason for rejecting the request, or null if it has not been rejected. */
  public @Nullable ErrorCode refusal;

  /** The detail value of {@link #refusal}; see {@link ErrorCode}. */
  public long detail;

  /**
   * For CONFLICTING_ORDER, the kind of the pending order, which occupies the first {@link
   * #messageBytes} bytes of {@link #message}.
   */
  public OrderKind pendingKind = OrderKind.NONE;

  /** The complete response to a CONFLICT request; set by the apply stage. */
  public byte @Nullable [] unsignedResponse;

  /** Allocated on first use, so that an unsharded authority has none. */
  private @Nullable ShardPostings postings;

  public Slot(UnsafeBuffer message) {
    this.message = message;
  }

  public void refuse(ErrorCode code, long about) {
    refusal = code;
    detail = about;
  }

  /** Returns the postings of the slot's change for other shards; set by the apply stage. */
  public ShardPostings postings() {
    return postings == null ? ShardPostings.NONE : postings;
  }

  public void copyPostings(ShardPostings from) {
    if (postings == null) {
      postings = new ShardPostings();
    }
    postings.copy(from);
  }

  /**
   * Loads the messages of the next {@link #PREFETCH_SLOTS} slots into the CPU cache. Another core
   * wrote them, and only reads in a tight loop overlap their cache misses.
   *
   * @return a value to store, so that the JIT compiler keeps the reads
   */
  public static int prefetch(Slot[] batch, int first, int size) {
    int end = Math.min(size, first + PREFETCH_SLOTS);
    int sum = 0;
    for (int i = first; i < end; i++) {
      sum += batch[i].messageBytes + batch[i].message.capacity() + batch[i].digest.getByte(0);
    }
    for (int i = first; i < end; i++) {
      UnsafeBuffer message = batch[i].message;
      int bytes = batch[i].messageBytes;
      for (int at = 0; at < bytes; at += BitUtil.CACHE_LINE_LENGTH) {
        sum += message.getByte(at);
      }
    }
    return sum;
  }

  /** Reduces a positive number of slots so that it does not split an order batch. */
  public static int withoutPartialBatch(Slot[] slots, int size) {
    Slot last = slots[size - 1];
    return last.batchIndex + 1 < last.batchSize ? size - 1 - last.batchIndex : size;
  }

  public boolean isBatched() {
    return batchSize > 0;
  }

  public boolean isTask() {
    return task != null;
  }

  public boolean isRefused() {
    return refusal != null;
  }

  /** Returns the kind of request. The slot must hold a request. */
  public RequestKind kind() {
    RequestKind current = kind;
    if (current == null) {
      throw new IllegalStateException("the slot holds no request");
    }
    return current;
  }

  /** Returns the link on which to respond. */
  public Link link() {
    Link current = link;
    if (current == null) {
      throw new IllegalStateException("the slot has no link to respond on");
    }
    return current;
  }

  /** Resets the slot for reuse and releases its references. */
  public void clear() {
    kind = null;
    batchSize = 0;
    link = null;
    task = null;
    isFromCoordinator = false;
    unsignedResponse = null;
    refusal = null;
    detail = 0;
    hasChange = false;
    executesPendingOrder = false;
    journalPosition = 0;
    if (postings != null) {
      postings.clear();
    }
    entryNumber = 0;
    isTurnUnfinished = false;
  }
}
