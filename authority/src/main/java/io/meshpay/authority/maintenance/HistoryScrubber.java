package io.meshpay.authority.maintenance;

import io.meshpay.authority.archive.FallbackDisk;
import io.meshpay.authority.data.ArchiveIdentity;
import io.meshpay.authority.data.ArchiveMount;
import io.meshpay.authority.data.ArchiveUnavailableException;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.history.EarlierEpochs;
import io.meshpay.authority.history.StoredJournal;
import io.meshpay.pipeline.metrics.SingleWriterCounter;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.format.SegmentPageCache;
import io.meshpay.state.journal.read.JournalEnd;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs the files that no longer change: a ledger's snapshots and archive, and the journals,
 * archives and opening states of earlier epochs. A pass finds each part intact, damaged or
 * <i>unchecked</i>, such as an archive that is not mounted. No part hides another.
 *
 * <p>It does not share the thread of the {@link JournalScrubber}, because a pass can take days and
 * must not delay the check of the records that recovery needs.
 */
public final class HistoryScrubber {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryScrubber.class);

  /** 20 MB/s, like the journal's scrubber. */
  private static final long NANOS_PER_BYTE = 50;

  private static final long CLOSE_MILLIS_MAX = 200;

  @FunctionalInterface
  private interface Check {
    void run() throws IOException;
  }

  private final Path folder;
  private final @Nullable Path archive;
  private final JournalIdentity identity;
  private final SnapshotStore snapshots;
  private final @Nullable EarlierEpochs earlier;
  private final Thread thread;

  private final SingleWriterCounter passes = new SingleWriterCounter();
  private volatile List<String> damages = List.of();
  private volatile List<String> unchecked = List.of();
  private volatile boolean isClosing;

  // The rest belongs to the scrubber's thread.
  private final DescriptorProbe descriptors = new DescriptorProbe();
  private final List<String> passUnchecked = new ArrayList<>();
  private final List<String> passDamages = new ArrayList<>();
  private @Nullable SegmentPageCache pages;

  /**
   * @param folder the ledger's directory
   * @param archive the ledger's archive, or null
   * @param earlier null if another replica of this machine scrubs the earlier epochs
   */
  public HistoryScrubber(
      String name,
      Path folder,
      @Nullable Path archive,
      JournalIdentity identity,
      SnapshotStore snapshots,
      @Nullable EarlierEpochs earlier) {
    this.folder = folder;
    this.archive = archive;
    this.identity = identity;
    this.snapshots = snapshots;
    this.earlier = earlier;
    thread = Thread.ofPlatform().daemon().name(name + "-scrub").unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  long passes() {
    return passes.get();
  }

  /** Returns the first damage that was found, until a whole pass finds none. */
  @Nullable String corruption() {
    return damages.stream().findFirst().orElse(null);
  }

  /** Returns the number of parts that the last pass could not check. */
  int uncheckedParts() {
    return unchecked.size();
  }

  private void run() {
    try {
      while (!isClosing) {
        long beginNanos = System.nanoTime();
        runPass();
        TimeUnit.NANOSECONDS.sleep(JournalScrubber.restNanos(System.nanoTime() - beginNanos));
      }
    } catch (InterruptedException closing) {
      // Interrupted by close().
    }
  }

  void runPass() {
    passDamages.clear();
    passUnchecked.clear();
    check("the snapshots in " + folder, this::readSnapshots);
    check("the archive " + archive, this::readArchive);
    if (earlier != null) {
      for (long index = earlier.count(); index > 0; index--) {
        checkEpochBefore(earlier, index);
      }
    }
    if (isClosing) {
      return;
    }
    if (!passUnchecked.isEmpty() && !passUnchecked.equals(unchecked)) {
      LOG.warn("not checked for corruption: {}", String.join("; ", passUnchecked));
    }
    unchecked = List.copyOf(passUnchecked);
    // The damaged part may be one that this pass could not read.
    if (!passDamages.isEmpty() || passUnchecked.isEmpty()) {
      damages = List.copyOf(passDamages);
    }
    passes.add(1);
  }

  private void checkEpochBefore(EarlierEpochs epochs, long index) {
    long epoch = identity.epoch() - epochs.count() + index;
    check("the opening of epoch " + epoch, () -> epochs.verifyOpening(index));
    List<StoredJournal> journals = new ArrayList<>();
    check("the history of epoch " + (epoch - 1), () -> journals.addAll(epochs.journals(index - 1)));
    for (StoredJournal journal : journals) {
      check(
          "the history of epoch %d in %s".formatted(epoch - 1, journal.folder()),
          () -> read(journal));
    }
  }

  /** Repeats a check that fails, because files may be archived, pruned or unmounted during it. */
  private void check(String part, Check check) {
    for (int attempt = 1; !isClosing; attempt++) {
      try {
        check.run();
        return;
      } catch (IOException e) {
        if (e instanceof ArchiveUnavailableException || descriptors.explains(e)) {
          passUnchecked.add(part + ": " + FailureText.describe(e));
          return;
        }
        if (attempt == JournalScrubber.READ_ERRORS_MAX && !isClosing) {
          report("damage in " + part + ": " + FailureText.describe(e));
          return;
        }
      } catch (RuntimeException | Error e) {
        passUnchecked.add(part + ": " + FailureText.describe(e));
        return;
      }
    }
  }

  private void report(String damage) {
    passDamages.add(damage);
    if (!damages.contains(damage)) {
      LOG.error(
          "{}. Payments continue; see docs/reference/alerts.md#meshpayjournaldamaged", damage);
      damages = Stream.concat(damages.stream(), Stream.of(damage)).toList();
    }
  }

  private void readSnapshots() throws IOException {
    for (long position : snapshots.positions()) {
      snapshots.verify(position, bytes -> LockSupport.parkNanos(bytes * NANOS_PER_BYTE));
    }
  }

  /** Reads up to the journal's first segment, so that a gap between the two is found too. */
  private void readArchive() throws IOException {
    ReadableDisk archived = mounted(archive, folder);
    if (archived != null) {
      long end = JournalReader.segmentAfter(segments(folder), 0).orElse(1) - 1;
      try (JournalReader reader = open(folder, archived, identity)) {
        readUpTo(reader, end);
      }
    }
  }

  private void read(StoredJournal journal) throws IOException {
    ReadableDisk archived = mounted(journal.archive(), journal.folder());
    try (JournalReader reader = open(journal.folder(), archived, journal.identity())) {
      JournalEnd end = reader.findEnd(journal.knownEnd());
      if (end.lacksNext()) {
        throw new JournalCorruptException(
            SegmentName.of(end.position() + 1), 0, "the file is missing");
      }
      readUpTo(reader, end.position());
    }
  }

  /** Returns null for an absent archive, which is unchecked if the ledger has used one. */
  private @Nullable ReadableDisk mounted(@Nullable Path wanted, Path ledger) throws IOException {
    if (wanted == null) {
      return null;
    }
    try {
      Disk mounted = ArchiveMount.foreground(wanted).disk();
      if (ArchiveIdentity.existsIn(mounted)) {
        return new UncachedDisk(mounted);
      }
    } catch (IOException absent) {
      LOG.debug("cannot open archive {}", wanted, absent);
    }
    String absence = "the archive " + wanted + " is not mounted, or hangs";
    if (ArchiveIdentity.existsIn(FileDisk.forInspection(ledger))
        && !passUnchecked.contains(absence)) {
      passUnchecked.add(absence);
    }
    return null;
  }

  private static ReadableDisk segments(Path ledger) throws IOException {
    return new UncachedDisk(FileDisk.existing(ledger.resolve(DataDirectory.JOURNAL)));
  }

  private JournalReader open(Path ledger, @Nullable ReadableDisk archived, JournalIdentity owner)
      throws IOException {
    // Most authorities have nothing to read, and only a garbage collection frees this memory.
    pages = pages == null ? new SegmentPageCache() : pages;
    return JournalReader.open(
        archived == null ? segments(ledger) : new FallbackDisk(segments(ledger), archived),
        owner,
        pages);
  }

  private static void readUpTo(JournalReader reader, long end) throws IOException {
    long first = reader.firstPosition();
    long beginNanos = System.nanoTime();
    reader.forEach(
        first,
        end,
        record ->
            JournalScrubber.throttle(record.position() - first, beginNanos, System::nanoTime));
  }

  /** Waits only briefly, because the thread changes nothing, and an archive's mount may hang. */
  void close() throws InterruptedException {
    isClosing = true;
    thread.interrupt(); // The interrupt also aborts a read in progress.
    thread.join(CLOSE_MILLIS_MAX);
  }
}
