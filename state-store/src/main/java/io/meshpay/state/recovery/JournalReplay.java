package io.meshpay.state.recovery;

import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.shard.ShardPostings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Replays journal records onto a ledger, starting from the ledger's position. Reads records in
 * batches, so that their accounts can be prefetched into the CPU cache together.
 */
final class JournalReplay {
  private static final int CHANGES_READ_AHEAD = 64;

  /**
   * Above this ratio, recomputing the state digest by a full scan is faster than updating it
   * incrementally.
   */
  private static final long CHANGES_PER_ENTRY = 1;

  private static final int RECORDS_PER_PROGRESS = 1 << 14;

  private final Ledger ledger;
  private final ChangeRestorer restorer;
  private final LongConsumer progress;
  private final List<Change> changes = new ArrayList<>();
  private int size;

  /**
   * @param progress periodically receives the replayed position
   */
  JournalReplay(Ledger ledger, LongConsumer progress) {
    this.ledger = ledger;
    this.progress = progress;
    restorer = new ChangeRestorer(ledger);
  }

  /**
   * Replays all changes after the ledger's position.
   *
   * @param to the last position to replay
   * @throws IOException if the journal cannot be read that far
   * @throws ReplayException if the journal does not continue this state
   */
  void run(JournalReader journal, long to) throws IOException {
    boolean isLong = to - ledger.journalPosition() > CHANGES_PER_ENTRY * ledger.entries();
    if (isLong) {
      ledger.pauseDigest();
    }
    journal.forEach(ledger.journalPosition() + 1, to, this::read);
    applyBatch();
    if (isLong) {
      ledger.resumeDigest();
    }
    if (ledger.journalPosition() != to) {
      throw new ReplayException(
          "the state is at position " + ledger.journalPosition() + ", but the journal is at " + to);
    }
  }

  private void read(JournalRecord record) throws ReplayException {
    if (size == changes.size()) {
      changes.add(new Change());
    }
    changes.get(size++).read(record);
    if (size == CHANGES_READ_AHEAD) {
      applyBatch();
    }
  }

  private void applyBatch() throws ReplayException {
    for (int i = 0; i < size; i++) {
      changes.get(i).prefetch(ledger);
    }
    for (int i = 0; i < size; i++) {
      apply(changes.get(i));
    }
    size = 0;
  }

  private void apply(Change change) throws ReplayException {
    try {
      change.apply(ledger, restorer);
    } catch (IllegalStateException e) {
      throw new ReplayException(
          ("record %d, in segment %d at byte %d, is inconsistent with the preceding" + " state: %s")
              .formatted(change.position, change.segment, change.offset, e.getMessage()));
    }
    if (change.position % RECORDS_PER_PROGRESS == 0) {
      progress.accept(change.position);
    }
  }

  /** A copy of a record awaiting replay; the reader reuses the original. */
  private static final class Change {
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[ThawOrder.BYTES]);
    private final TransferOrderDecoder transfer = new TransferOrderDecoder().wrap(bytes, 0);
    private final ShardPostings postings = new ShardPostings();
    private int source;
    private long sourcePosition;
    private ChangeKind kind = ChangeKind.VOTE;
    private OrderKind orderKind = OrderKind.NONE;
    private long position;
    private long segment;
    private long offset;

    void read(JournalRecord record) throws ReplayException {
      kind = record.kind();
      orderKind = record.orderKind();
      position = record.position();
      segment = record.segment();
      offset = record.offset();
      if (orderKind == OrderKind.DEPOSIT) {
        throw new ReplayException(
            ("record %d, in segment %d at byte %d, contains a %s order that this version"
                    + " cannot execute: a newer MeshPay made it")
                .formatted(position, segment, offset, orderKind));
      }
      postings.copy(record.postings());
      if (kind == ChangeKind.CREDIT) {
        source = record.source();
        sourcePosition = record.sourcePosition();
      }
      DirectBuffer payload = kind == ChangeKind.SETTLEMENT ? record.settlement() : record.order();
      bytes.putBytes(0, payload, 0, payload.capacity());
    }

    void prefetch(Ledger ledger) {
      if (kind == ChangeKind.CREDIT) {
        ledger.credits().prefetch(postings);
      } else if (orderKind == OrderKind.TRANSFER) {
        ledger.prefetch(transfer);
      }
    }

    void apply(Ledger ledger, ChangeRestorer restorer) {
      if (kind == ChangeKind.CREDIT) {
        ledger.credits().restore(source, sourcePosition, postings);
        if (orderKind == OrderKind.TRANSFER) {
          ledger.credits().grantQuota(bytes, 0, postings);
        }
      } else {
        restorer.restore(kind, orderKind, bytes, 0, postings);
      }
    }
  }
}
