package io.meshpay.authority.history;

import io.meshpay.authority.index.HistoryFeed;
import io.meshpay.authority.index.HistoryIndex;
import io.meshpay.authority.index.IndexEntry;
import io.meshpay.authority.index.RoleFilter;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.memory.MemoryProfile;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.sbe.TransferCertificateDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.journal.write.Journal;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up executed certificates by account, using the history index and the journal, and keeps the
 * index up to date. Confined to one thread.
 */
public final class HistoryReader implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryReader.class);

  /**
   * Limits one indexing pass, so that requests do not wait until a long journal is fully indexed.
   */
  private static final int POSITIONS_PER_PASS = 16 * 1024;

  /** The size of the smallest certificate: a transfer without votes. */
  private static final int CERTIFICATE_BYTES_MIN =
      Layout.HEADER_BYTES + TransferCertificateDecoder.BLOCK_LENGTH;

  /** The index has two tables of this size: 4 MB each, or 0.5 MB with the small profile. */
  private static final int MEMORY_ENTRIES = (MemoryProfile.isSmall() ? 8 : 64) * 1024;

  /**
   * An unsharded authority has a single index, and can afford tables four times as large. They save
   * most payments one rewrite by a merge.
   */
  private static final int UNSHARDED_MEMORY_ENTRIES =
      MemoryProfile.isSmall() ? MEMORY_ENTRIES : 4 * MEMORY_ENTRIES;

  /** An ended epoch's index gets no new entries, apart from those that were not flushed. */
  private static final int ENDED_MEMORY_ENTRIES = 16 * 1024;

  /** Null if the epoch has ended. */
  private final @Nullable Journal journal;

  private final long openedPosition;
  private final HistoryIndex index;
  private final HistorySource source;
  private final ExecutorService background;
  private final HistoryFeed feed;
  private final ExecutionPager executions;

  private HistoryReader(
      @Nullable Journal journal,
      long openedPosition,
      HistoryIndex index,
      HistorySource source,
      ExecutorService background) {
    this.openedPosition = openedPosition;
    this.background = background;
    this.journal = journal;
    this.index = index;
    this.source = source;
    feed = new HistoryFeed(index);
    executions = new ExecutionPager(source::openReader);
  }

  /**
   * Opens the index, which is then filled incrementally.
   *
   * @param archive the directory of archived segments, or null
   * @param background runs the index's background work; shut down when this reader is closed or
   *     fails to open
   */
  public static HistoryReader open(
      Disk disk,
      Disk journalDisk,
      @Nullable Path archive,
      JournalIdentity identity,
      Journal journal,
      ExecutorService background)
      throws IOException {
    return open(
        disk, HistorySource.open(journalDisk, archive, identity), identity, journal, background);
  }

  /** Opens the history of an ended epoch, whose journal has no writer; see {@link #open}. */
  public static HistoryReader openEnded(
      Disk disk,
      ReadableDisk journalDisk,
      @Nullable Path archive,
      JournalIdentity identity,
      ExecutorService background)
      throws IOException {
    return open(
        disk, HistorySource.open(journalDisk, archive, identity), identity, null, background);
  }

  private static HistoryReader open(
      Disk disk,
      HistorySource source,
      JournalIdentity identity,
      @Nullable Journal journal,
      ExecutorService background)
      throws IOException {
    try {
      long end =
          journal == null
              ? source.indexingReader().findEnd(0).position()
              : journal.durablePosition();
      int liveEntries = identity.isSharded() ? MEMORY_ENTRIES : UNSHARDED_MEMORY_ENTRIES;
      int entries = journal == null ? ENDED_MEMORY_ENTRIES : liveEntries;
      IndexFactory factory =
          first -> logged(HistoryIndex.open(disk, identity, first, end, background, entries));
      HistoryIndex index = factory.open(1);
      if (index.firstPosition() > 1 && source.startsBefore(index.firstPosition())) {
        LOG.info("rebuilding the history index, because the archive now has earlier segments");
        index.close();
        HistoryIndex.delete(disk);
        index = factory.open(1);
      }
      if (index.addedPosition() + 1 < source.indexingReader().firstPosition()) {
        index = openWithMissingSegments(index, source, factory);
      }
      return new HistoryReader(journal, end, index, source, background);
    } catch (IOException | RuntimeException failure) {
      try (background;
          source) {
        throw failure;
      }
    }
  }

  @FunctionalInterface
  private interface IndexFactory {
    HistoryIndex open(long journalFirst) throws IOException;
  }

  private static HistoryIndex logged(HistoryIndex index) {
    String discarded = index.discarded();
    if (discarded != null) {
      LOG.warn("rebuilding the history index: {}", discarded);
    }
    return index;
  }

  /**
   * Handles an index that needs segments no longer in the journal directory, for example after
   * index corruption.
   */
  private static HistoryIndex openWithMissingSegments(
      HistoryIndex index, HistorySource source, IndexFactory factory) throws IOException {
    source.includeArchive();
    long first = source.indexingReader().firstPosition();
    if (index.addedPosition() + 1 >= first) {
      return index;
    }
    index.close();
    LOG.warn(
        "the history is indexed only from position {}, because earlier segments are"
            + " unavailable. To index them, mount the archive and restart",
        first);
    return factory.open(first);
  }

  /** Returns the journal position up to which responses are complete. Thread-safe. */
  long indexedPosition() {
    return index.addedPosition();
  }

  /** Returns the position up to which the journal has been read into the index. */
  long fedPosition() {
    return feed.fedPosition();
  }

  /** Returns the last fsynced journal position, up to which the journal will be indexed. */
  long durablePosition() {
    return journal == null ? openedPosition : journal.durablePosition();
  }

  /** Returns whether durable records remain to be indexed. */
  boolean isBehind() {
    return fedPosition() < durablePosition();
  }

  /** Returns whether the index has yet to reach the journal's end at the time it was opened. */
  boolean isRebuilding() {
    return fedPosition() < openedPosition;
  }

  /**
   * Returns whether a change may be lost because the disk failed before it was durable.
   * Thread-safe.
   */
  boolean mayBeLost(long journalPosition) {
    return journal != null && journal.isBroken() && journalPosition > journal.durablePosition();
  }

  /**
   * Indexes the next batch of journal records.
   *
   * @return whether more records remain
   * @throws IOException if reading fails, or the index has failed in the background
   */
  boolean feed() throws IOException {
    Throwable failure = index.failure();
    if (failure != null) {
      throw new IOException("the index has failed: " + FailureText.describe(failure), failure);
    }
    long durable = durablePosition();
    long to = Math.min(durable, feed.fedPosition() + POSITIONS_PER_PASS);
    feed.feed(source.indexingReader(), to);
    return to < durable;
  }

  /** Returns whether the disk is known to be full. */
  boolean isDiskFull() {
    return journal != null && journal.allocationFailure() != null;
  }

  /**
   * Writes the index to disk.
   *
   * @return the position up to which the index is persisted
   */
  long flush() throws IOException, InterruptedException {
    index.flush();
    return index.indexedPosition();
  }

  /**
   * Returns an account's executed outgoing certificates in sequence-number order, at most one per
   * number. A thawed number has none unless one was executed before the thaw.
   *
   * @param certificatesMax the maximum count, at least 1
   * @param bytesMax the maximum total size, including a 2-byte length each; the first certificate
   *     is returned even if it is larger
   * @throws HistoryUnavailableException with a sequence number, if the first certificate is
   *     unavailable
   */
  List<Certificate> sent(
      PublicKey account, long firstSequenceNumber, int certificatesMax, int bytesMax)
      throws IOException {
    List<Certificate> certificates = new ArrayList<>();
    int bytesLeft = bytesMax;
    int entriesMax = entriesMax(certificatesMax, bytesMax);
    List<IndexEntry> entries = index.sent(account, firstSequenceNumber, entriesMax);
    long expected = Math.max(0, firstSequenceNumber);
    for (IndexEntry entry : entries) {
      if (entry.sequenceNumber() < expected) {
        continue; // A transfer that was executed after its thaw.
      }
      DirectBuffer certificate;
      try {
        certificate = certificate(entry);
      } catch (HistoryUnavailableException e) {
        if (certificates.isEmpty()) {
          throw new HistoryUnavailableException(
              firstSentFrom(account, entry, e.firstAvailable()), e);
        }
        break;
      }
      bytesLeft -= Short.BYTES + certificate.capacity();
      if (bytesLeft < 0 && !certificates.isEmpty()) {
        break;
      }
      Certificate decoded = decode(certificate);
      if (!isNext(decoded, expected)) {
        if (certificates.isEmpty()) {
          throw new HistoryUnavailableException(entry.sequenceNumber(), null);
        }
        break;
      }
      certificates.add(decoded);
      expected = entry.sequenceNumber() + 1;
    }
    return certificates;
  }

  private static boolean isNext(Certificate certificate, long expected) {
    return certificate.order().sequenceNumber() == expected
        || (certificate instanceof ThawCertificate thaw
            && thaw.order().thawedSequenceNumber() == expected);
  }

  /**
   * Returns an account's executed payments before a position, newest first.
   *
   * @param certificatesMax the maximum count; 0 only tests whether there are any
   * @param bytesMax as for {@link #sent}, plus 8 bytes for each position
   * @throws HistoryUnavailableException with a position, if the first payment is unavailable
   */
  PaymentPage newest(
      PublicKey account, RoleFilter filter, long beforePosition, int certificatesMax, int bytesMax)
      throws IOException {
    List<ExecutedPayment> payments = new ArrayList<>();
    int bytesLeft = bytesMax;
    // Look up one extra entry to find out whether another page follows.
    int paymentsMax = entriesMax(certificatesMax, bytesMax);
    for (IndexEntry entry : index.newest(account, filter, beforePosition, paymentsMax + 1)) {
      long stillBefore = entry.position() + 1;
      if (payments.size() == paymentsMax) {
        return new PaymentPage(payments, stillBefore);
      }
      DirectBuffer certificate;
      try {
        certificate = certificate(entry);
      } catch (HistoryUnavailableException e) {
        if (payments.isEmpty()) {
          throw e;
        }
        return new PaymentPage(payments, stillBefore);
      }
      bytesLeft -= Long.BYTES + Short.BYTES + certificate.capacity();
      if (bytesLeft < 0 && !payments.isEmpty()) {
        return new PaymentPage(payments, stillBefore);
      }
      payments.add(new ExecutedPayment(entry.position(), decode(certificate)));
    }
    return lastPage(payments, beforePosition);
  }

  /** Builds the last page. It ends the history only if the index starts at position 1. */
  private PaymentPage lastPage(List<ExecutedPayment> payments, long beforePosition)
      throws HistoryUnavailableException {
    long begin = index.firstPosition();
    if (begin == 1 || beforePosition <= 1) {
      return new PaymentPage(payments, 0);
    }
    if (payments.isEmpty() && beforePosition <= begin) {
      throw new HistoryUnavailableException(begin, null);
    }
    return new PaymentPage(payments, begin);
  }

  /** Returns the position of the newest indexed payment to an account, or 0 if there is none. */
  long lastReceived(PublicKey account) throws IOException {
    List<IndexEntry> newest = index.newest(account, RoleFilter.RECEIVED, Long.MAX_VALUE, 1);
    return newest.isEmpty() ? 0 : newest.getFirst().position();
  }

  /** Returns the number of index entries that can fit in a response, which bounds allocation. */
  private static int entriesMax(int certificatesMax, int bytesMax) {
    int fitting = 1 + Math.max(0, bytesMax) / CERTIFICATE_BYTES_MIN;
    return Math.min(Math.min(certificatesMax, fitting), HistoryIndex.PAGE_ENTRIES_MAX - 1);
  }

  /** Lists the executed orders from a position onwards; see {@link ExecutionPager#find}. */
  ExecutionsResponse executed(ExecutionsRequest request, int bytesMax) throws IOException {
    return executions.find(request, durablePosition(), bytesMax);
  }

  /**
   * Returns the settlement receipt of a withdrawal.
   *
   * @return null if no receipt has been received or indexed yet
   * @throws HistoryUnavailableException with a position, if the receipt is unavailable
   */
  @Nullable Settlement settlement(PublicKey account, long sequenceNumber) throws IOException {
    List<IndexEntry> found = index.sent(HistoryFeed.receiptsOf(account), sequenceNumber, 1);
    if (found.isEmpty() || found.getFirst().sequenceNumber() != sequenceNumber) {
      if (index.firstPosition() > 1) {
        throw new HistoryUnavailableException(index.firstPosition(), null);
      }
      return null;
    }
    JournalRecord record = source.read(found.getFirst().position(), found.getFirst().offset());
    return Settlement.readBlock(record.settlement(), 0);
  }

  /** Returns an entry's certificate. The buffer is valid until the next read. */
  private DirectBuffer certificate(IndexEntry entry) throws IOException {
    JournalRecord record = source.read(entry.position(), entry.offset());
    if (!record.hasCertificate()) {
      // The request named a pseudo-account; see HistoryFeed.receiptsOf.
      throw new HistoryUnavailableException(0, null);
    }
    return record.certificate();
  }

  /**
   * Returns the lowest sequence number of an account's payments from a position onwards, or 0 if
   * there is none or the position is 0. Sequence numbers increase with positions, so a binary
   * search needs about 60 lookups.
   */
  private long firstSentFrom(PublicKey account, IndexEntry before, long begin) throws IOException {
    long low = before.sequenceNumber();
    long high = Long.MAX_VALUE;
    long found = 0;
    while (begin > 0 && low < high) {
      long middle = low + (high - low) / 2;
      List<IndexEntry> there = index.sent(account, middle, 1);
      if (there.isEmpty()) {
        high = middle;
      } else if (there.getFirst().position() < begin) {
        low = there.getFirst().sequenceNumber() + 1;
      } else {
        high = middle;
        found = there.getFirst().sequenceNumber();
      }
    }
    return found;
  }

  /**
   * Helps to interpret an empty result of {@link #sent}. If the account last changed at or before
   * the returned position, its executed payments precede the start of the index and are missing.
   *
   * @return 0 if no payments can be missing
   */
  long missingUpTo(PublicKey account) throws IOException {
    boolean mayBeMissing = index.firstPosition() > 1 && index.sent(account, 0, 1).isEmpty();
    return mayBeMissing ? feed.fedPosition() : 0;
  }

  /** Closes any open archive file. Call after each request. */
  void release() {
    source.release();
  }

  private static Certificate decode(DirectBuffer certificate) throws IOException {
    try {
      return Certificate.decode(certificate, 0, certificate.capacity());
    } catch (MalformedMessageException e) {
      throw new IOException("cannot decode a certificate in the journal", e);
    }
  }

  @Override
  public void close() throws IOException {
    try (background;
        source;
        executions) {
      index.close();
    }
  }
}
