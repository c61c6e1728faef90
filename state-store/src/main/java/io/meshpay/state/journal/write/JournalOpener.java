package io.meshpay.state.journal.write;

import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.CertificateCompressor;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalMerkleTree;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.read.SegmentList;
import io.meshpay.state.journal.read.SegmentsMissingException;
import io.meshpay.state.journal.read.TailRecovery;
import java.io.IOException;

/**
 * Opens a journal: lists its segments, recovers the last segment, and resumes writing at its end.
 */
final class JournalOpener {
  private final JournalEnvironment environment;
  private final JournalSettings settings;
  private final JournalMerkleTree tree = new JournalMerkleTree();
  private final CertificateCompressor packing;

  private JournalOpener(
      JournalEnvironment environment, JournalIdentity identity, JournalSettings settings) {
    this.environment = environment;
    this.settings = settings;
    packing =
        new CertificateCompressor(identity.epoch(), settings.segmentBytes(), identity.shards());
  }

  static Journal open(
      JournalEnvironment environment,
      JournalIdentity identity,
      JournalSettings settings,
      JournalExpectation expectation)
      throws IOException {
    SegmentList segments = read(environment.disk(), identity, expectation.basePosition());
    JournalOpener opening = new JournalOpener(environment, identity, settings);
    if (segments.size() > 0) {
      return opening.resume(segments, expectation);
    }
    requireNoneDurable(expectation);
    return opening.startSegmentAfter(SegmentHeader.none(identity), 1, 0);
  }

  private static void requireNoneDurable(JournalExpectation expectation)
      throws JournalCorruptException {
    if (expectation.durablePosition() > 0) {
      throw new JournalCorruptException(
          SegmentName.of(1),
          0,
          "there is no journal, but " + expectation.durablePosition() + " records were durable");
    }
  }

  /** See {@link Journal#findEnd}. */
  static long findEnd(ReadableDisk disk, JournalIdentity identity, JournalExpectation expectation)
      throws IOException {
    SegmentList segments = read(disk, identity, expectation.basePosition());
    if (segments.size() == 0) {
      requireNoneDurable(expectation);
      return 0;
    }
    SegmentHeader last = segments.get(segments.size() - 1);
    JournalMerkleTree tree = new JournalMerkleTree();
    try (ReadableFile file = disk.openToRead(last.fileName())) {
      var _ = findTail(file, last, tree, expectation);
      return tree.size();
    }
  }

  /** Finds the end of the last segment, where writing resumes. */
  private static TailRecovery findTail(
      ReadableFile file, SegmentHeader last, JournalMerkleTree tree, JournalExpectation expectation)
      throws IOException {
    TailRecovery tail = new TailRecovery(file, last);
    tail.find(tree, expectation.durablePosition());
    if (tail.isEnded()) {
      throw new JournalCorruptException(
          SegmentName.of(tree.size() + 1),
          0,
          "the file is missing, but " + last.fileName() + " shows that it once existed");
    }
    return tail;
  }

  /** See {@link Journal#openToRead}. */
  static Journal openToRead(
      ReadableDisk written,
      JournalEnvironment scratch,
      JournalIdentity identity,
      JournalSettings settings,
      JournalExpectation expectation)
      throws IOException {
    SegmentList segments = read(written, identity, expectation.basePosition());
    if (segments.size() == 0) {
      throw new JournalCorruptException(SegmentName.of(1), 0, "there is no journal");
    }
    SegmentHeader last = segments.get(segments.size() - 1);
    JournalOpener opening = new JournalOpener(scratch, identity, settings);
    try (ReadableFile file = written.openToRead(last.fileName())) {
      TailRecovery tail = new TailRecovery(file, last);
      tail.find(opening.tree, expectation.durablePosition());
      return opening.startSegmentAfter(last, tail.nextGroup(), 0);
    }
  }

  private static SegmentList read(ReadableDisk disk, JournalIdentity identity, long basePosition)
      throws IOException {
    SegmentList segments = SegmentList.read(disk, identity);
    if (segments.firstPosition() - 1 > basePosition) {
      throw new SegmentsMissingException(
          basePosition + 1,
          segments.firstPosition(),
          basePosition == 0
              ? "there is no snapshot to start from"
              : "the newest snapshot is at position " + basePosition);
    }
    return segments;
  }

  private Journal startSegmentAfter(SegmentHeader last, long nextGroup, long clearedBytes)
      throws IOException {
    SegmentWriter writer = new SegmentWriter(environment, settings, tree, packing, last, nextGroup);
    writer.openNext();
    String file = SegmentName.of(writer.firstPosition());
    return journal(writer, file, JournalFormat.HEADER_BYTES, clearedBytes);
  }

  private Journal resume(SegmentList segments, JournalExpectation expectation) throws IOException {
    SegmentHeader last = segments.get(segments.size() - 1);
    DiskFile file = environment.disk().open(last.fileName());
    try {
      TailRecovery tail = findTail(file, last, tree, expectation);
      tail.repair(file);
      if (tree.size() < last.firstPosition() && segments.size() > 1) {
        endPrevious(segments.get(segments.size() - 2), tree.size(), expectation.basePosition());
      }
      SegmentWriter writer =
          new SegmentWriter(environment, settings, tree, packing, last, tail.nextGroup());
      writer.resume(file, tail.endOffset());
      return journal(writer, last.fileName(), tail.endOffset(), tail.tornBytes());
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /**
   * Writes the END record of the previous segment if a crash interrupted the rotation. Without it,
   * deletion of the last segment would go undetected.
   *
   * @param lastPosition the last position in the previous segment
   */
  private void endPrevious(SegmentHeader previous, long lastPosition, long basePosition)
      throws IOException {
    try (DiskFile file = environment.disk().open(previous.fileName())) {
      TailRecovery tail = new TailRecovery(file, previous);
      tail.find(new JournalMerkleTree(), lastPosition);
      tail.repair(file);
      if (!tail.isEnded()) {
        GroupCommitBuffer.writeEnd(file, previous.salt(), tail.endOffset(), lastPosition);
        file.force();
      }
    } catch (JournalCorruptException e) {
      if (lastPosition > basePosition) {
        throw e;
      }
      // Recovery does not need this segment; a later reader will report the corruption.
    }
  }

  private Journal journal(SegmentWriter writer, String file, long offset, long clearedBytes) {
    JournalRecoveryResult recovery =
        new JournalRecoveryResult(tree.size(), file, offset, clearedBytes);
    return new Journal(writer, tree, packing, settings.sync(), environment, recovery);
  }
}
