package io.meshpay.state.journal.write;

import io.meshpay.protocol.message.SettlementDigest;
import io.meshpay.protocol.order.OrderDigest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.format.BatchedCertificate;
import io.meshpay.state.journal.format.CertificateCompressor;
import io.meshpay.state.journal.format.CertificateLayout;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.CreditDigest;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalMerkleTree;
import io.meshpay.state.journal.format.VoteLayout;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import java.io.Closeable;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The writer of the write-ahead journal. Changes are appended in memory, and {@link #commit} makes
 * them all durable with one write and one fsync (group commit). Only then may responses that depend
 * on them be sent. A change's position is its ordinal since genesis, as counted by the ledger.
 *
 * <p>Methods are for a single thread unless stated otherwise; a second thread may call {@link
 * #force} and a third {@link #forceMark} while further changes are appended. Appending does not
 * allocate. Any disk error fails the journal permanently; see {@link JournalFailedException}. An
 * interrupt counts as a disk error, because it closes the file.
 */
public final class Journal implements ChangeSink, Closeable {
  /** The fsync interval of {@link JournalSync#INTERVAL}, in nanoseconds. */
  public static final long INTERVAL_NANOS = 100_000_000L;

  private final SegmentWriter segments;
  private final JournalSync sync;
  private final JournalEnvironment environment;
  private final JournalRecoveryResult recovery;

  private final CertificateCompressor compressor;
  private final JournalMerkleTree tree;
  private final JournalIdentity identity;
  private final OrderDigest orderDigest = new OrderDigest();
  private final CreditDigest creditDigest = new CreditDigest();
  private final UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);

  private long position;
  private long offset;
  private long lastFsyncNanos;
  private boolean isRotationRequested;
  private volatile long writtenBytes;
  private volatile @Nullable DurableMark mark;
  private volatile @Nullable Throwable failure;

  Journal(
      SegmentWriter segments,
      JournalMerkleTree tree,
      CertificateCompressor compressor,
      JournalSync sync,
      JournalEnvironment environment,
      JournalRecoveryResult recovery) {
    this.segments = segments;
    this.tree = tree;
    this.compressor = compressor;
    this.sync = sync;
    this.environment = environment;
    this.recovery = recovery;
    identity = segments.identity();
    position = recovery.lastPosition();
    lastFsyncNanos = sync == JournalSync.INTERVAL ? environment.nanoClock().getAsLong() : 0;
  }

  /**
   * Opens and recovers the journal in a directory, or creates a journal if the directory is empty.
   * Clears any torn write left by a crash; see {@link #recovery()}.
   *
   * @param knownDurable a position known to have been durable, from a snapshot or the clean-stop
   *     marker; 0 if none. A journal that ends before it is corrupt
   * @throws JournalCorruptException if the last segment or a header is corrupt, or the last segment
   *     is missing; earlier segments are verified when read
   * @throws JournalIdentityException if the journal belongs to another authority
   * @throws SegmentsMissingException if the journal starts after position 1; nothing was changed
   * @throws IOException on a disk error
   */
  public static Journal open(
      JournalEnvironment environment,
      JournalIdentity identity,
      JournalSettings settings,
      long knownDurable)
      throws IOException {
    return open(environment, identity, settings, new JournalExpectation(knownDurable, 0));
  }

  /**
   * Opens a journal whose first segments may have been archived or deleted.
   *
   * @throws SegmentsMissingException if the journal starts too late; nothing was changed
   */
  public static Journal open(
      JournalEnvironment environment,
      JournalIdentity identity,
      JournalSettings settings,
      JournalExpectation expectation)
      throws IOException {
    return JournalOpener.open(environment, identity, settings, expectation);
  }

  /**
   * Opens a journal without modifying it. The result is positioned after the last valid record, and
   * trailing segments may be missing, as in a copy. It must not be used for voting.
   *
   * @param written the journal directory, which is never written
   * @param scratch provides an empty directory for the files that an open journal needs
   * @throws JournalCorruptException if there is no journal, or the last segment or a header is
   *     corrupt
   * @throws SegmentsMissingException if the journal starts too late
   */
  public static Journal openToRead(
      ReadableDisk written,
      JournalEnvironment scratch,
      JournalIdentity identity,
      JournalSettings settings,
      JournalExpectation expectation)
      throws IOException {
    return JournalOpener.openToRead(written, scratch, identity, settings, expectation);
  }

  /**
   * Finds the position at which {@link #open} would resume, and fails in the same cases, without
   * modifying anything. There must be no concurrent writer.
   *
   * @return the last position, or 0 if there is no journal yet
   */
  public static long findEnd(
      ReadableDisk disk, JournalIdentity identity, JournalExpectation expectation)
      throws IOException {
    return JournalOpener.findEnd(disk, identity, expectation);
  }

  /**
   * Appends a vote. Performs I/O only if the group buffer or the segment is full.
   *
   * @param order holds the complete signed order at {@code orderOffset}
   * @return the vote's position
   * @throws IllegalArgumentException if the order is malformed; nothing is appended
   * @throws JournalFailedException on a current or earlier disk error
   */
  public long appendVote(OrderKind kind, DirectBuffer order, int orderOffset) {
    orderDigest.compute(kind, order, orderOffset, digest, 0);
    return appendVote(kind, order, orderOffset, digest);
  }

  /**
   * Appends a vote whose order digest is already known.
   *
   * @param knownDigest holds the order's {@link OrderDigest} at offset 0; not verified
   */
  @Override
  public long appendVote(
      OrderKind kind, DirectBuffer order, int orderOffset, DirectBuffer knownDigest) {
    if (!VoteLayout.isOrder(kind, order, orderOffset)) {
      throw new IllegalArgumentException("not an order of kind " + kind);
    }
    requireNotFailed();
    try {
      int payloadBytes = VoteLayout.bytes(kind);
      GroupCommitBuffer group = segments.group(JournalFormat.RECORD_BYTES + payloadBytes, position);
      VoteLayout.put(kind, order, orderOffset, group.buffer(), group.payloadIndex());
      compressor.addVote(kind, knownDigest, group.nextOffset() + JournalFormat.RECORD_BYTES);
      return finishRecord(group, ChangeKind.VOTE, payloadBytes, knownDigest);
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /**
   * Appends an execution. Performs I/O only if the group buffer or the segment is full.
   *
   * @param certificate holds the encoded certificate, including its header, at {@code
   *     certificateOffset}
   * @return the execution's position
   * @throws IllegalArgumentException if the certificate is malformed or longer than 65534 bytes;
   *     nothing is appended
   * @throws JournalFailedException on a current or earlier disk error
   */
  public long appendExecution(DirectBuffer certificate, int certificateOffset, int length) {
    OrderKind kind = requireCertificate(certificate, certificateOffset, length);
    int order = certificateOffset + CertificateLayout.orderOffset(kind);
    orderDigest.compute(kind, certificate, order, digest, 0);
    return append(kind, certificate, certificateOffset, length, digest, ShardPostings.NONE);
  }

  /**
   * Appends an execution whose order digest is already known.
   *
   * @param knownDigest holds the {@link OrderDigest} of the certificate's order at offset 0; not
   *     verified
   */
  public long appendExecution(
      DirectBuffer certificate, int certificateOffset, int length, DirectBuffer knownDigest) {
    return appendExecution(certificate, certificateOffset, length, knownDigest, ShardPostings.NONE);
  }

  /** Appends an execution with its postings for other shards. */
  @Override
  public long appendExecution(
      DirectBuffer certificate,
      int certificateOffset,
      int length,
      DirectBuffer knownDigest,
      ShardPostings postings) {
    OrderKind kind = requireCertificate(certificate, certificateOffset, length);
    return append(kind, certificate, certificateOffset, length, knownDigest, postings);
  }

  /**
   * Appends the execution of a batched transfer. Readers get the ordinary certificate.
   *
   * @throws IllegalArgumentException if the certificate is malformed; nothing is appended
   */
  @Override
  public long appendBatchedExecution(
      DirectBuffer certificate, DirectBuffer knownDigest, ShardPostings postings) {
    int recordBytes =
        JournalFormat.executionBytesMax(requireBatched(certificate)) + postingsBytes(postings);
    requireNotFailed();
    try {
      GroupCommitBuffer group = segments.group(recordBytes, position);
      int payloadBytes =
          compressor.packBatched(
              certificate,
              knownDigest,
              group.buffer(),
              group.payloadIndex(),
              group.nextOffset() + JournalFormat.RECORD_BYTES);
      return finishRecord(
          group, ChangeKind.EXECUTION, appendPostings(group, payloadBytes, postings), knownDigest);
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /** Returns the length of the ordinary certificate. */
  private static int requireBatched(DirectBuffer certificate) {
    int length = BatchedCertificate.expandedBytes(certificate);
    if (length < 0 || length > JournalFormat.CERTIFICATE_BYTES_MAX) {
      throw new IllegalArgumentException("malformed or oversized batched certificate");
    }
    return length;
  }

  private static OrderKind requireCertificate(DirectBuffer certificate, int offset, int length) {
    OrderKind kind = CertificateLayout.orderKind(certificate, offset, length);
    if (kind == OrderKind.NONE || length > JournalFormat.CERTIFICATE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "malformed or oversized certificate of " + length + " bytes");
    }
    return kind;
  }

  private long append(
      OrderKind kind,
      DirectBuffer certificate,
      int certificateOffset,
      int length,
      DirectBuffer knownDigest,
      ShardPostings postings) {
    int trailerBytes = postingsBytes(postings);
    requireNotFailed();
    try {
      GroupCommitBuffer group =
          segments.group(JournalFormat.executionBytesMax(length) + trailerBytes, position);
      int payloadBytes =
          compressor.pack(
              certificate,
              certificateOffset,
              length,
              kind,
              knownDigest,
              group.buffer(),
              group.payloadIndex(),
              group.nextOffset() + JournalFormat.RECORD_BYTES);
      return finishRecord(
          group, ChangeKind.EXECUTION, appendPostings(group, payloadBytes, postings), knownDigest);
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /**
   * Appends a withdrawal's settlement receipt. Performs I/O only if the group buffer or the segment
   * is full.
   *
   * @param receipt holds the block of a SETTLEMENT message at {@code receiptOffset}
   * @param knownDigest holds its {@link SettlementDigest} at offset 0; not verified
   * @return the settlement's position
   * @throws JournalFailedException on a current or earlier disk error
   */
  public long appendSettlement(DirectBuffer receipt, int receiptOffset, DirectBuffer knownDigest) {
    return appendSettlement(receipt, receiptOffset, knownDigest, ShardPostings.NONE);
  }

  /** Appends a settlement receipt with its postings for other shards. */
  @Override
  public long appendSettlement(
      DirectBuffer receipt, int receiptOffset, DirectBuffer knownDigest, ShardPostings postings) {
    int trailerBytes = postingsBytes(postings);
    requireNotFailed();
    try {
      int payloadBytes = JournalFormat.SETTLEMENT_BYTES;
      GroupCommitBuffer group =
          segments.group(JournalFormat.RECORD_BYTES + payloadBytes + trailerBytes, position);
      int payload = group.payloadIndex();
      group.buffer().putBytes(payload, receipt, receiptOffset, payloadBytes);
      group.buffer().putLong(payload + SettlementDecoder.requestIdEncodingOffset(), 0);
      return finishRecord(
          group, ChangeKind.SETTLEMENT, appendPostings(group, payloadBytes, postings), knownDigest);
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /**
   * Appends a credit from another shard. Performs I/O only if the group buffer or the segment is
   * full.
   *
   * @return the credit's position in this journal
   * @throws IllegalArgumentException if the credit is for another shard; nothing is appended
   * @throws JournalFailedException on a current or earlier disk error
   */
  @Override
  public long appendCredit(ShardCredit credit) {
    if (credit.destination() != identity.shard() || credit.source() >= identity.shards()) {
      throw new IllegalArgumentException("the credit is not for " + identity);
    }
    int certificateBytes =
        credit.isBatched() ? requireBatched(credit.certificate()) : credit.certificateLength();
    requireNotFailed();
    int orderBytes = credit.hasCertificate() ? TransferOrder.BYTES : 0;
    creditDigest.compute(
        credit.source(),
        credit.position(),
        credit.postings(),
        credit.buffer(),
        credit.orderOffset(),
        orderBytes,
        digest);
    try {
      int recordBytes =
          JournalFormat.executionBytesMax(certificateBytes) + JournalFormat.TRAILER_BYTES_MAX;
      GroupCommitBuffer group = segments.group(recordBytes, position);
      int payloadBytes = credit.hasCertificate() ? packCertificate(credit, group) : 0;
      int source = group.payloadIndex() + payloadBytes;
      group.buffer().putByte(source, (byte) credit.source());
      group.buffer().putLong(source + 1, credit.position(), JournalFormat.ORDER);
      payloadBytes += JournalFormat.CREDIT_SOURCE_BYTES;
      return finishRecord(
          group, ChangeKind.CREDIT, appendPostings(group, payloadBytes, credit.postings()), digest);
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  private int packCertificate(ShardCredit credit, GroupCommitBuffer group) {
    DirectBuffer certificate = credit.certificate();
    int payloadOffset = group.nextOffset() + JournalFormat.RECORD_BYTES;
    return credit.isBatched()
        ? compressor.packBatched(
            certificate, null, group.buffer(), group.payloadIndex(), payloadOffset)
        : compressor.pack(
            certificate,
            0,
            certificate.capacity(),
            OrderKind.TRANSFER,
            null,
            group.buffer(),
            group.payloadIndex(),
            payloadOffset);
  }

  /** Returns the number of bytes that {@link #appendPostings} adds. */
  private int postingsBytes(ShardPostings postings) {
    if (identity.isSharded()) {
      return postings.length() + 1;
    }
    if (postings.count() > 0) {
      throw new IllegalArgumentException("the journal of an unsharded authority has no postings");
    }
    return 0;
  }

  /** Ends a payload with its postings if this is a shard, and returns the payload's new length. */
  private int appendPostings(GroupCommitBuffer group, int payloadBytes, ShardPostings postings) {
    if (!identity.isSharded()) {
      return payloadBytes;
    }
    int length = payloadBytes + postings.write(group.buffer(), group.payloadIndex() + payloadBytes);
    group.buffer().putByte(group.payloadIndex() + length, (byte) postings.count());
    return length + 1;
  }

  private long finishRecord(
      GroupCommitBuffer group, ChangeKind kind, int payloadBytes, DirectBuffer knownDigest) {
    position++;
    offset = group.nextOffset();
    group.add(kind.record(), position, payloadBytes);
    tree.append(kind, position, knownDigest, 0);
    return position;
  }

  /**
   * Performs a group commit: {@link #write()}, {@link #force()} and {@link #forceMark()}.
   *
   * @throws JournalFailedException on a current or earlier disk error
   */
  public void commit() {
    write();
    force();
    forceMark();
  }

  /**
   * Writes the appended changes, for the next {@link #force()}.
   *
   * @throws JournalFailedException on a current or earlier disk error
   */
  public void write() {
    requireNotFailed();
    try {
      segments.write(position);
      if (isRotationRequested && segments.canRotate()) {
        segments.rotate(position);
        isRotationRequested = false;
      }
      writtenBytes = segments.writtenBytes();
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /**
   * Fsyncs everything written before the call, subject to the {@link JournalSync} mode. With {@link
   * JournalSync#INTERVAL}, also call it when idle, so that the last changes do not wait for new
   * changes. Call it from one thread at a time.
   *
   * @throws JournalFailedException on a current or earlier disk error
   */
  public void force() {
    requireNotFailed();
    try {
      if (isFsyncDue()) {
        segments.force();
      }
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /**
   * Advances the {@link DurableMark} to the last fsynced change, which makes the changes up to it
   * {@linkplain #durablePosition durable}. Thread-safe.
   *
   * @throws JournalFailedException on a current or earlier disk error
   */
  public void forceMark() {
    requireNotFailed();
    try {
      advanceMark();
    } catch (IOException | RuntimeException e) {
      throw fail(e);
    }
  }

  /**
   * Keeps a mark from now on, and closes it with the journal. Only a journal whose end can be
   * restored from elsewhere, such as a Raft log, may do without one.
   */
  public void maintainMark(Disk folder) throws IOException {
    mark = DurableMark.open(folder, segments.durablePosition());
  }

  private void advanceMark() throws IOException {
    DurableMark current = mark;
    if (current != null) {
      current.advance(segments.durablePosition());
    }
  }

  private boolean isFsyncDue() {
    return switch (sync) {
      case COMMIT -> true;
      case NONE -> false;
      case INTERVAL -> {
        long now = environment.nanoClock().getAsLong();
        boolean isDue = now - lastFsyncNanos >= INTERVAL_NANOS;
        lastFsyncNanos = isDue ? now : lastFsyncNanos;
        yield isDue;
      }
    };
  }

  /**
   * Requests a switch to a new segment, so that all earlier changes can be copied or archived. The
   * switch happens at the first commit at which the next segment is allocated; on a full disk, the
   * current segment stays in use. An empty segment is not rotated.
   */
  public void rotate() {
    isRotationRequested = true;
  }

  /** Returns the position of the last appended change, or 0 if there is none. */
  @Override
  public long position() {
    return position;
  }

  /** Returns the last position on which a response may depend. Thread-safe. */
  public long durablePosition() {
    DurableMark current = mark;
    return current == null ? fsyncedPosition() : current.position();
  }

  /** Returns the last fsynced position, which the mark may not cover yet. Thread-safe. */
  public long fsyncedPosition() {
    return segments.durablePosition();
  }

  /** Returns the number of record bytes written since the journal was opened. Thread-safe. */
  public long writtenBytes() {
    return writtenBytes;
  }

  /** Returns the byte offset of the last appended change in its segment, for indexing. */
  public long offset() {
    return offset;
  }

  /** Returns the first position of the segment that holds the last appended change. */
  public long segment() {
    return segments.firstPosition();
  }

  /**
   * Returns the preallocated bytes left in this segment, plus the next segment if it is allocated.
   * A value below one segment indicates a full disk.
   */
  public long freeBytes() {
    return segments.freeBytes();
  }

  /**
   * Returns whether space is guaranteed for another change after a position, which may be ahead of
   * the last append. Check this before changing the ledger. Thread-safe.
   */
  public boolean hasSpaceAfter(long lastPosition) {
    return segments.hasSpaceAfter(lastPosition);
  }

  /**
   * Returns whether space is guaranteed for a vote. On a full disk, votes are refused first, so
   * that orders already voted for can still be executed. Thread-safe.
   */
  public boolean hasSpaceForVotesAfter(long lastPosition) {
    return segments.allocationFailure() == null && segments.hasReserveAfter(lastPosition);
  }

  /**
   * Returns why the next segment could not be allocated, such as a full disk, or null. Until
   * allocation succeeds, the rest of the current segment is reserved for executions. Thread-safe.
   */
  public @Nullable IOException allocationFailure() {
    return segments.allocationFailure();
  }

  /** Retries a failed allocation of the next segment in the background. */
  public void retryAllocation() {
    segments.retry();
  }

  /** Returns the Merkle tree over all appended changes. */
  public JournalMerkleTree tree() {
    return tree;
  }

  /** Returns the result of recovery when the journal was opened. */
  public JournalRecoveryResult recovery() {
    return recovery;
  }

  /**
   * Returns whether a disk error has failed the journal, which prevents further appends and
   * commits. Thread-safe.
   */
  public boolean isBroken() {
    return failure != null;
  }

  private void requireNotFailed() {
    Throwable cause = failure;
    if (cause != null) {
      throw new JournalFailedException(cause);
    }
  }

  private JournalFailedException fail(Exception cause) {
    failure = cause;
    return new JournalFailedException(cause);
  }

  /**
   * Commits, fsyncs regardless of the {@link JournalSync} mode, and closes the files. A failed
   * journal is only closed.
   */
  @Override
  public void close() throws IOException {
    try (DurableMark _ = mark) {
      if (!isBroken()) {
        segments.write(position);
        segments.force();
        advanceMark();
      }
    } finally {
      failure = failure == null ? new IOException("closed") : failure;
      segments.close();
    }
  }
}
