package io.meshpay.authority.maintenance;

import io.meshpay.node.run.RetrySchedule;
import io.meshpay.pipeline.metrics.SingleWriterCounter;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalIdentityException;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.format.SegmentPageCache;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.SegmentsMissingException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs the journal: reads all of it again and again on a throttled background thread, to detect
 * corruption while a good copy may still exist. Neither a start nor a snapshot reads old segments.
 * The reads bypass the page cache, which may hold a good copy of a block that has decayed. It also
 * runs the {@link HistoryScrubber}, and reports for both.
 *
 * <p>The first pass does not precede the first vote, because startup time would then grow with the
 * journal's length. This is safe, because no vote depends on records that a snapshot covers.
 */
public final class JournalScrubber {
  private static final Logger LOG = LoggerFactory.getLogger(JournalScrubber.class);

  /** About 20 MB/s, a small fraction of a core and of a disk's bandwidth. */
  private static final long CHANGES_PER_SECOND = 50_000;

  private static final long CHANGES_PER_PAUSE = 1_000;
  private static final long POLL_MILLIS = 200;

  /** The rest after a pass is this many times its duration, within the two limits below. */
  private static final int REST_FACTOR = 100;

  private static final long REST_NANOS_MIN = TimeUnit.MINUTES.toNanos(1);
  private static final long REST_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

  /** A read error counts as corruption when it has occurred this often without any progress. */
  static final int READ_ERRORS_MAX = 3;

  private final ReadableDisk journal;
  private final JournalIdentity identity;
  private final LongSupplier durablePosition;
  private final boolean keepsAll;
  private final HistoryScrubber history;
  private final LongSupplier nanoClock;
  private final RetrySchedule retry;
  private final Thread thread;

  /** Shared by all passes, because only a garbage collection frees its off-heap memory. */
  private final SegmentPageCache pages = new SegmentPageCache();

  private volatile LongConsumer onDamage = _ -> {};
  private volatile boolean isClosing;
  private volatile long checkedPosition;
  private final SingleWriterCounter passes = new SingleWriterCounter();
  private volatile @Nullable String corruption;

  // The rest belongs to the scrubber's thread.
  private final DescriptorProbe descriptors = new DescriptorProbe();
  private long firstPosition = Long.MAX_VALUE;
  private long nextPosition = 1;
  private long resumedPosition;
  private long passNanos;
  private long restedNanos;
  private int readErrors;
  private @Nullable String passCorruption;

  /**
   * @param name the authority's name
   * @param durablePosition the position at which a pass ends
   * @param keepsAll whether no segment is archived or deleted, so that a missing one is lost
   * @param nanoClock a monotonic clock, in nanoseconds
   */
  public JournalScrubber(
      String name,
      Disk journal,
      JournalIdentity identity,
      LongSupplier durablePosition,
      boolean keepsAll,
      HistoryScrubber history,
      LongSupplier nanoClock) {
    this.journal = new UncachedDisk(journal);
    this.identity = identity;
    this.durablePosition = durablePosition;
    this.keepsAll = keepsAll;
    this.history = history;
    this.nanoClock = nanoClock;
    restedNanos = nanoClock.getAsLong();
    retry = new RetrySchedule(nanoClock);
    thread = Thread.ofPlatform().name(name + "-check").unstarted(this::run);
  }

  /**
   * Sets a listener that each pass calls for each corrupt segment, with a position in that segment.
   */
  public void onDamage(LongConsumer listener) {
    onDamage = listener;
  }

  public void start() {
    thread.start();
    history.start();
  }

  /** Returns the highest position that has been checked. */
  public long checkedPosition() {
    return checkedPosition;
  }

  /** Returns how often both the journal and the other files have been checked. */
  public long passes() {
    return Math.min(passes.get(), history.passes());
  }

  /** Returns the corruption of the journal, or else that of another file, or null. */
  public @Nullable String anyCorruption() {
    String own = corruption;
    return own == null ? history.corruption() : own;
  }

  /** Returns the number of parts of the history that the last pass could not check. */
  public int uncheckedParts() {
    return history.uncheckedParts();
  }

  /**
   * Returns a description and the location of the journal's corruption, or null if there is none.
   * It is null again after a pass that finds none.
   */
  public @Nullable String corruption() {
    return corruption;
  }

  private void run() {
    try {
      while (!isClosing) {
        runIfDue();
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException closing) {
      // Interrupted by close().
    }
  }

  /** Runs a pass, or the rest of one that an error has interrupted. */
  void runIfDue() {
    long beginNanos = nanoClock.getAsLong();
    if (beginNanos - restedNanos < 0 || !retry.isDue()) {
      return;
    }
    long to = durablePosition.getAsLong();
    try {
      do {
        readUntilDamage(to);
      } while (nextPosition <= to && !isClosing);
      endPass(to, passNanos + nanoClock.getAsLong() - beginNanos);
    } catch (IOException | RuntimeException | Error failure) {
      // Causes include segments archived in the meantime, a disk failure and lack of memory.
      passNanos += nanoClock.getAsLong() - beginNanos;
      if (!isClosing) {
        LOG.info(
            "journal check will resume from position {} in {} s after an error: {}",
            nextPosition,
            retry.failed(),
            FailureText.describe(failure));
      }
    }
  }

  /** Advances {@link #nextPosition} beyond {@code to}, or beyond the next corrupt segment. */
  private void readUntilDamage(long to) throws IOException {
    try (JournalReader reader = JournalReader.open(journal, identity, pages)) {
      firstPosition = Math.min(firstPosition, reader.firstPosition());
      if (keepsAll && nextPosition <= firstPosition && firstPosition < reader.firstPosition()) {
        throw new JournalCorruptException(SegmentName.of(firstPosition), 0, "the file was deleted");
      }
      long from = Math.max(nextPosition, reader.firstPosition());
      long beginNanos = nanoClock.getAsLong();
      reader.forEach(
          from,
          to,
          record -> {
            readErrors = 0;
            nextPosition = record.position() + 1;
            checkedPosition = Math.max(checkedPosition, record.position());
            throttle(record.position() - from, beginNanos, nanoClock);
          });
      nextPosition = to + 1;
    } catch (JournalCorruptException damaged) {
      skip(damaged.segment(), to, String.valueOf(damaged.getMessage()));
    } catch (JournalIdentityException foreign) {
      skip(to, to, "the journal is damaged: " + foreign.getMessage());
    } catch (SegmentsMissingException pruned) {
      throw pruned;
    } catch (IOException unreadable) {
      if (isClosing || descriptors.explains(unreadable) || ++readErrors < READ_ERRORS_MAX) {
        throw unreadable;
      }
      skip(
          nextPosition,
          to,
          "the journal is damaged: the segment with position %d cannot be read: %s"
              .formatted(nextPosition, FailureText.describe(unreadable)));
    }
  }

  /** Reports a corrupt segment and continues after it, so that it hides no later damage. */
  private void skip(long position, long to, String damage) throws IOException {
    if (passCorruption == null) {
      passCorruption = damage;
      if (!damage.equals(corruption)) {
        LOG.error(
            "{}. Payments continue. Do not restart before you have followed"
                + " docs/reference/alerts.md#meshpayjournaldamaged",
            damage);
      }
      corruption = damage;
    }
    onDamage.accept(position);
    readErrors = 0;
    long successor = JournalReader.segmentAfter(journal, position).orElse(to + 1);
    // A corrupt header or a gap keeps every reader from opening the journal, which ends the pass.
    nextPosition = successor > resumedPosition ? successor : to + 1;
    resumedPosition = nextPosition;
  }

  private void endPass(long to, long durationNanos) {
    if (passCorruption == null) {
      checkedPosition = Math.max(checkedPosition, to);
      if (passes.get() == 0 || corruption != null) {
        LOG.info(
            "journal check complete: positions {} to {} are valid ({} ms)",
            firstPosition,
            to,
            TimeUnit.NANOSECONDS.toMillis(durationNanos));
      }
      corruption = null;
    }
    restedNanos = nanoClock.getAsLong() + restNanos(durationNanos);
    retry.succeeded();
    firstPosition = keepsAll ? firstPosition : Long.MAX_VALUE;
    nextPosition = 1;
    resumedPosition = 0;
    passNanos = 0;
    passCorruption = null;
    passes.add(1);
  }

  static long restNanos(long passNanos) {
    return Math.clamp(passNanos * REST_FACTOR, REST_NANOS_MIN, REST_NANOS_MAX);
  }

  static void throttle(long changes, long beginNanos, LongSupplier nanoClock) {
    if (changes % CHANGES_PER_PAUSE == 0) {
      long due = beginNanos + TimeUnit.SECONDS.toNanos(changes) / CHANGES_PER_SECOND;
      LockSupport.parkNanos(due - nanoClock.getAsLong());
    }
  }

  /** Stops the thread, waiting at most the given time. */
  public void close(long millisLeft) throws InterruptedException, TimeoutException {
    isClosing = true;
    thread.interrupt(); // The interrupt also aborts a read in progress.
    history.close();
    thread.join(millisLeft);
    if (thread.isAlive()) {
      throw new TimeoutException("the journal check is still running");
    }
  }
}
