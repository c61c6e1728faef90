package io.meshpay.pipeline.response;

import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.recovery.ChangeBatch;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A lossy hash table of the accounts that have recently received a payment. It tells long polls
 * when to look for a new payment. The commit thread writes the table and one other thread reads it.
 *
 * <p>The table gives only hints, because maintaining it must never delay a payment. Accounts whose
 * keys start with the same bytes share a bucket, so false positives occur and the reader must
 * confirm each hit in the payment history. While no reader is watching, nothing is recorded and a
 * batch costs one field read. A queue of payments was rejected because it would allocate or
 * overflow.
 */
public final class RecentRecipients {
  private static final int BUCKETS = 1 << 14;
  private static final int RECIPIENT_OFFSET = TransferOrderDecoder.recipientEncodingOffset();

  /**
   * The journal position of the last payment in each bucket. Allocated for the first watcher,
   * before the commit thread sees {@code isWatched}.
   */
  private @Nullable AtomicLongArray positions;

  private volatile boolean isWatched;

  /**
   * Enables or disables recording. Earlier commits are not recorded, so a new watcher must read the
   * journal position after this call and check the history up to that position itself.
   */
  public void setWatched(boolean watched) {
    if (isWatched != watched) {
      if (positions == null) {
        positions = new AtomicLongArray(BUCKETS);
      }
      isWatched = watched;
    }
  }

  /**
   * Returns the journal position of the last payment in the account's bucket, or 0 if none was
   * recorded.
   */
  public long lastPosition(PublicKey account) {
    AtomicLongArray noted = positions;
    return noted == null ? 0 : noted.getAcquire(bucket(new UnsafeBuffer(account.toBytes()), 0));
  }

  /**
   * Returns whether recording is enabled. Call once per batch, after the batch is in the journal.
   */
  boolean isWatched() {
    return isWatched;
  }

  /** Records the recipients of the transfers that the slot executed or credited in this shard. */
  void record(Slot slot) {
    AtomicLongArray noted = positions;
    if (noted == null || !slot.hasChange || slot.isRefused()) {
      return;
    }
    PipelineTask task = slot.task;
    ChangeBatch changes = task == null ? null : task.changes();
    if (changes != null) {
      recordCredits(changes, noted);
    } else if (slot.kind == RequestKind.CONFIRMATION && slot.postings().count() == 0) {
      int bucket = bucket(slot.message, slot.orderOffset + RECIPIENT_OFFSET);
      noted.setRelease(bucket, slot.journalPosition);
    }
  }

  private static void recordCredits(ChangeBatch changes, AtomicLongArray noted) {
    changes.forEachCredit((credit, position) -> {
      if (credit.hasCertificate()) {
        noted.setRelease(
            bucket(credit.buffer(), credit.orderOffset() + RECIPIENT_OFFSET), position);
      }
    });
  }

  /**
   * Returns the bucket of an account. Keys are effectively random, and crafted collisions only
   * cause extra lookups.
   */
  private static int bucket(DirectBuffer account, int offset) {
    return account.getInt(offset) & (BUCKETS - 1);
  }
}
