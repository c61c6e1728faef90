package io.meshpay.authority.index;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Executor;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Maps each account to the journal locations of its executed payments, for lookup by sequence
 * number or by time.
 *
 * <p>The index is derived from the journal, and is discarded and rebuilt if corrupt. After opening
 * it, first add the executions that follow {@link #indexedPosition()}. Then add each new execution,
 * but only once it is durable in the journal. Otherwise a crash could lose the record, and its
 * index entry would point to whichever record is written there next. As a last defence, {@link
 * #open} rejects an index that extends beyond the journal.
 *
 * <p>Memory use is bounded. There are two memtables of {@code memoryEntries} entries each; a
 * payment needs two entries of about 64 bytes each. Sorting needs 8 bytes per entry. Each run file
 * needs 16 KiB, and the number of run files grows logarithmically. On disk a payment takes 112
 * bytes, and is rewritten once each time the history grows eightfold.
 *
 * <p>One thread adds, flushes and closes; any thread may query. Do not interrupt a querying thread
 * if the disk uses {@link java.nio.channels.FileChannel} or any other file that an interrupt
 * closes.
 */
public final class HistoryIndex implements AutoCloseable {
  /** The maximum number of entries per query. */
  public static final int PAGE_ENTRIES_MAX = 1024;

  private static final int MEMORY_ENTRIES_MAX = 1 << 24;

  private final HistoryDirectory folder;
  private final HistoryRunSet parts;
  private final HistoryCompactor worker;
  private volatile long addedPosition;
  private long missingPosition;

  private HistoryIndex(HistoryDirectory folder, HistoryRunSet parts, HistoryCompactor worker) {
    this.folder = folder;
    this.parts = parts;
    this.worker = worker;
    addedPosition = parts.view().indexedPosition();
  }

  /** Opens the index for a journal that starts at position 1. */
  public static HistoryIndex open(
      Disk disk,
      JournalIdentity identity,
      long journalPosition,
      Executor background,
      int memoryEntries)
      throws IOException {
    return open(disk, identity, 1, journalPosition, background, memoryEntries);
  }

  /**
   * Opens the index in a dedicated directory. Discards the existing index if it is corrupt, has a
   * different identity, extends beyond the journal, or ends before the journal starts; see {@link
   * #discarded()}.
   *
   * @param disk the directory
   * @param identity the owning authority
   * @param journalFirst the first available journal position; an empty index starts there, and
   *     permanently reports it as {@link #firstPosition()}
   * @param journalPosition the journal's last durable position
   * @param background runs one task at a time that sorts, writes and merges; with {@code
   *     Runnable::run}, the call that fills the memtable waits for that task
   * @param memoryEntries entries per memtable, 2..2^24
   * @throws IOException on a disk error
   */
  public static HistoryIndex open(
      Disk disk,
      JournalIdentity identity,
      long journalFirst,
      long journalPosition,
      Executor background,
      int memoryEntries)
      throws IOException {
    if (memoryEntries < 2 || memoryEntries > MEMORY_ENTRIES_MAX) {
      throw new IllegalArgumentException(
          memoryEntries + " is outside the range 2.." + MEMORY_ENTRIES_MAX);
    }
    HistoryDirectory folder = new HistoryDirectory(disk, identity);
    HistoryMemtable active = new HistoryMemtable(memoryEntries);
    HistoryRunSet parts =
        new HistoryRunSet(folder.open(journalFirst, journalPosition), active, journalFirst);
    HistoryCompactor worker = new HistoryCompactor(folder, parts, background, memoryEntries);
    HistoryIndex index = new HistoryIndex(folder, parts, worker);
    worker.start();
    return index;
  }

  /** Deletes a closed index. The next {@link #open} removes its runs. */
  public static void delete(Disk disk) throws IOException {
    disk.delete(HistoryManifest.FILE_NAME);
  }

  /** Returns why the existing index was discarded on open, for logging, or null if it was kept. */
  public @Nullable String discarded() {
    return folder.discarded();
  }

  /**
   * Returns the first position covered: 1, unless the index was created after the first journal
   * segments were pruned.
   */
  public long firstPosition() {
    return parts.view().firstPosition();
  }

  /**
   * Returns the last position that survives a crash, initially 0. The caller adds the later
   * positions after opening.
   */
  public long indexedPosition() {
    return parts.view().indexedPosition();
  }

  /** Returns the last position that queries cover. */
  public long addedPosition() {
    return addedPosition;
  }

  /**
   * Returns why the index no longer accepts payments, or null if it does. Queries continue to work.
   */
  public @Nullable Throwable failure() {
    return worker.failure();
  }

  /**
   * Adds an executed payment without waiting for the disk. Positions must increase; a position at
   * or below {@link #addedPosition()} is ignored.
   *
   * @param position the durable journal position of the execution
   * @param segmentOffset the byte offset of the record in its journal segment
   * @param sender the sender's key, 32 bytes at {@code senderOffset}
   * @param recipient the recipient's key, 32 bytes at {@code recipientOffset}
   * @param sequenceNumber the sender's sequence number
   * @return false if rejected, because the memtables are full or an earlier payment was rejected;
   *     in that case, add from the journal again, starting after {@link #addedPosition()}
   */
  public boolean add(
      long position,
      long segmentOffset,
      DirectBuffer sender,
      int senderOffset,
      DirectBuffer recipient,
      int recipientOffset,
      long sequenceNumber) {
    if (position <= addedPosition) {
      return true;
    }
    if (!ensureCapacity(position)) {
      return false;
    }
    HistoryMemtable run = parts.view().active();
    run.add(sender, senderOffset, HistoryRole.SENT, position, sequenceNumber, segmentOffset);
    run.add(
        recipient, recipientOffset, HistoryRole.RECEIVED, position, sequenceNumber, segmentOffset);
    addedPosition = position;
    return true;
  }

  /** Like {@link #add}, for a withdrawal or a payment to another shard. */
  public boolean addWithoutRecipient(
      long position,
      long segmentOffset,
      DirectBuffer sender,
      int senderOffset,
      long sequenceNumber) {
    return addSide(HistoryRole.SENT, position, segmentOffset, sender, senderOffset, sequenceNumber);
  }

  /** Like {@link #add}, for only one account of a payment. */
  boolean addSide(
      HistoryRole role,
      long position,
      long segmentOffset,
      DirectBuffer account,
      int accountOffset,
      long sequenceNumber) {
    if (position <= addedPosition) {
      return true;
    }
    if (!ensureCapacity(position)) {
      return false;
    }
    parts
        .view()
        .active()
        .add(account, accountOffset, role, position, sequenceNumber, segmentOffset);
    addedPosition = position;
    return true;
  }

  /** Like {@link #add}, for a thaw, which is also recorded for the {@link ThawFilter}. */
  boolean addThaw(
      long position,
      long segmentOffset,
      DirectBuffer payer,
      int payerOffset,
      long sequenceNumber,
      List<PublicKey> payeeKeys) {
    if (position <= addedPosition) {
      return true;
    }
    if (!ensureCapacity(position)) {
      return false;
    }
    HistoryMemtable run = parts.view().active();
    long fingerprint = ThawFilter.fingerprint(payer, payerOffset, sequenceNumber - 1);
    run.add(payer, payerOffset, HistoryRole.SENT, position, sequenceNumber, segmentOffset);
    run.add(
        HistorySearchKey.account(ThawFilter.THAWS),
        0,
        HistoryRole.SENT,
        position,
        fingerprint,
        segmentOffset);
    return addThawCredit(run, position, segmentOffset, payeeKeys);
  }

  /**
   * Like {@link #add}, for a credit from another shard that has no certificate; see {@link
   * ThawPayees}.
   */
  boolean addThawCredit(long position, long segmentOffset, List<PublicKey> payeeKeys) {
    return position <= addedPosition
        || (ensureCapacity(position)
            && addThawCredit(parts.view().active(), position, segmentOffset, payeeKeys));
  }

  private boolean addThawCredit(
      HistoryMemtable run, long position, long segmentOffset, List<PublicKey> payeeKeys) {
    for (PublicKey key : new LinkedHashSet<>(payeeKeys)) {
      // The entry's sequence number holds the number of payments.
      run.add(
          HistorySearchKey.account(key),
          0,
          HistoryRole.RECEIVED,
          position,
          Collections.frequency(payeeKeys, key),
          segmentOffset);
    }
    addedPosition = position;
    return true;
  }

  /** Like {@link #add}, for the receipt of a transfer that a thaw in another shard has paid. */
  boolean addThawReceipt(long position, long segmentOffset, PublicKey payee, long sequenceNumber) {
    if (position <= addedPosition) {
      return true;
    }
    if (!ensureCapacity(position)) {
      return false;
    }
    HistoryMemtable run = parts.view().active();
    run.add(
        HistorySearchKey.account(payee),
        0,
        HistoryRole.RECEIVED,
        position,
        sequenceNumber,
        segmentOffset);
    run.add(
        HistorySearchKey.account(ThawPayees.creditsTo(payee)),
        0,
        HistoryRole.SENT,
        position,
        0,
        segmentOffset);
    addedPosition = position;
    return true;
  }

  /** Returns whether the payment leaves no gap and fits in a memtable. */
  private boolean ensureCapacity(long position) {
    if (missingPosition != 0 && position > missingPosition) {
      return false;
    }
    boolean hasRoom = parts.view().active().hasCapacity() || worker.seal();
    missingPosition = hasRoom ? 0 : position;
    return hasRoom;
  }

  /**
   * Waits for free capacity after {@link #add} returned false.
   *
   * @throws HistoryIndexFailedException if the index has failed or is closed
   */
  public void awaitCapacity() throws HistoryIndexFailedException, InterruptedException {
    worker.awaitSpare();
  }

  /**
   * Writes all added entries to disk, so that {@link #indexedPosition()} equals {@link
   * #addedPosition()}.
   *
   * @throws HistoryIndexFailedException on a current or earlier disk error
   */
  public void flush() throws HistoryIndexFailedException, InterruptedException {
    worker.awaitSpare();
    if (!parts.view().active().isEmpty()) {
      worker.seal();
      worker.awaitSpare();
    }
  }

  /**
   * Returns an account's sent payments, by ascending sequence number. Only the first entry with
   * each number is the payment with that number; see {@link IndexEntry}.
   *
   * @param firstSequenceNumber the lowest sequence number to return
   * @param entriesMax 1..{@link #PAGE_ENTRIES_MAX}
   * @throws HistoryCorruptException if a file is corrupt, which also fails the index
   * @throws IOException on a disk error, which also fails the index, or if the index is closed
   */
  public List<IndexEntry> sent(PublicKey account, long firstSequenceNumber, int entriesMax)
      throws IOException {
    HistoryResultPage page = page(entriesMax);
    DirectBuffer key = HistorySearchKey.account(account);
    read(view -> {
      for (SortedRun run : view.runs()) {
        if (!page.isFull()) {
          run.sent(key, firstSequenceNumber, page);
        }
      }
      HistoryMemtable sealed = view.sealed();
      if (sealed != null && !page.isFull()) {
        sealed.sent(key, firstSequenceNumber, page);
      }
      if (!page.isFull()) {
        view.active().sent(key, firstSequenceNumber, page);
      }
    });
    return page.entries();
  }

  /**
   * Returns an account's payments, newest first. To get the next page, pass the last position of
   * this page.
   *
   * @param beforePosition the exclusive upper bound; {@link Long#MAX_VALUE} for the newest
   * @param entriesMax 1..{@link #PAGE_ENTRIES_MAX}
   * @throws HistoryCorruptException if a file is corrupt, which also fails the index
   * @throws IOException on a disk error, which also fails the index, or if the index is closed
   */
  public List<IndexEntry> newest(
      PublicKey account, RoleFilter filter, long beforePosition, int entriesMax)
      throws IOException {
    if (filter == RoleFilter.THAWED) {
      return newestThaws(account, beforePosition, entriesMax);
    }
    HistoryResultPage page = page(entriesMax);
    DirectBuffer key = HistorySearchKey.account(account);
    read(view -> {
      view.active().newest(key, filter, beforePosition, page);
      HistoryMemtable sealed = view.sealed();
      if (sealed != null && !page.isFull()) {
        sealed.newest(key, filter, beforePosition, page);
      }
      for (SortedRun run : view.runs().reversed()) {
        if (!page.isFull() && run.range().firstPosition() < beforePosition) {
          run.newest(key, filter, beforePosition, page);
        }
      }
    });
    return page.entries();
  }

  /**
   * Stops background work and closes the files. The executor must still be running. Unflushed
   * entries are added again from the journal after the next open.
   */
  @Override
  public void close() throws IOException {
    worker.close();
    parts.close();
  }

  /**
   * Ends the list with a credit of another shard if one lacks its receipt. That record has no
   * certificate, so the reader reports the list as incomplete.
   */
  private List<IndexEntry> newestThaws(PublicKey payee, long beforePosition, int entriesMax)
      throws IOException {
    List<IndexEntry> thaws =
        new ArrayList<>(
            newest(ThawPayees.thawsTo(payee), RoleFilter.RECEIVED, beforePosition, entriesMax));
    PublicKey key = ThawPayees.creditsTo(payee);
    List<IndexEntry> credits = newest(key, RoleFilter.RECEIVED, Long.MAX_VALUE, PAGE_ENTRIES_MAX);
    int receipts = newest(key, RoleFilter.SENT, Long.MAX_VALUE, PAGE_ENTRIES_MAX).size();
    if (thaws.size() < entriesMax
        && credits.stream().mapToLong(IndexEntry::sequenceNumber).sum() > receipts) {
      thaws.add(credits.getFirst());
    }
    return thaws;
  }

  private void read(HistoryRunSet.Reader reader) throws IOException {
    try {
      parts.read(reader);
    } catch (HistoryIndexFailedException e) {
      throw e;
    } catch (IOException e) {
      worker.fail(e);
      throw e;
    }
  }

  private static HistoryResultPage page(int entriesMax) {
    if (entriesMax < 1 || entriesMax > PAGE_ENTRIES_MAX) {
      throw new IllegalArgumentException(
          entriesMax + " is outside the range 1.." + PAGE_ENTRIES_MAX);
    }
    return new HistoryResultPage(entriesMax);
  }
}
