package io.meshpay.authority.status;

import io.meshpay.pipeline.apply.SigningTime;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when this machine's clock is probably wrong, for example after a board without a
 * battery-backed clock reboots. Payments do not depend on the clock, but log timestamps and signed
 * tree heads do.
 *
 * <p>The clock is compared with the timestamps of incoming orders, which payers have just signed
 * using their own clocks. The majority of the last {@value #PAYERS_MAX} payers decides, so one
 * payer with a wrong timestamp matters only if no other payer has been seen. Before the first
 * payment, the clock is compared with the time of the last journal write.
 */
public final class ClockSkewMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(ClockSkewMonitor.class);

  /** The check interval. A payer's timestamp may be this old when it is read. */
  public static final long PERIOD_MILLIS = 1_000;

  private static final int PAYERS_MAX = 15;

  /**
   * No real payment predates this. An earlier timestamp comes from an unset clock or from a load
   * test, whose orders are dated 2026-01-01.
   */
  private static final long EARLIEST_MICROS = micros(Instant.parse("2026-01-02T00:00:00Z"));

  /** Later timestamps are implausible and are ignored. */
  private static final long LATEST_MICROS = micros(Instant.parse("2200-01-01T00:00:00Z"));

  /** A clock that runs normally never jumps by this much. */
  private static final long JUMP_MICROS = TimeUnit.SECONDS.toMicros(10);

  private final LongSupplier clockMicros;
  private final LongSupplier nanoClock;
  private final long startNanos;
  private final long toleranceMicros;
  private final long writtenMicros;
  private final Supplier<@Nullable SigningTime> signingTimes;

  /**
   * This authority's start time according to each payer's clock, most recent payer last. These
   * values stay valid when the local clock is corrected.
   */
  private final Map<PublicKey, Long> payers = new LinkedHashMap<>();

  /** This authority's start time according to the local clock's current setting. */
  private long startMicros;

  private ClockState finding = ClockState.NONE;

  private enum ClockState {
    NONE,
    NEVER_SET,
    PAYERS_DIFFER,
    WENT_BACK
  }

  /**
   * @param clockMicros the clock to check, in microseconds since the Unix epoch
   * @param nanoClock a monotonic clock, in nanoseconds
   * @param toleranceMicros the allowed clock skew
   * @param writtenMicros the time of the last journal write before this start, or 0 if none
   * @param signingTimes supplies the next payer's timestamp, or null if there is none
   */
  public ClockSkewMonitor(
      LongSupplier clockMicros,
      LongSupplier nanoClock,
      long toleranceMicros,
      long writtenMicros,
      Supplier<@Nullable SigningTime> signingTimes) {
    this.clockMicros = clockMicros;
    this.nanoClock = nanoClock;
    startNanos = nanoClock.getAsLong();
    this.toleranceMicros = toleranceMicros + TimeUnit.MILLISECONDS.toMicros(PERIOD_MILLIS);
    this.writtenMicros = writtenMicros;
    this.signingTimes = signingTimes;
    startMicros = clockMicros.getAsLong();
  }

  /** Returns the latest modification time of the files in a directory, or 0 if there are none. */
  public static long writtenMicros(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      long latest = 0;
      for (Path file : files.toList()) {
        latest = Math.max(latest, Files.getLastModifiedTime(file).to(TimeUnit.MICROSECONDS));
      }
      return latest;
    } catch (IOException e) {
      return 0; // Usually a first start. Other components report any real error.
    }
  }

  /** Returns this machine's time in microseconds since the Unix epoch. */
  long nowMicros() {
    return clockMicros.getAsLong();
  }

  /**
   * Checks the clock and logs any change in the result.
   *
   * @return a human-readable reason why the clock may be wrong, or null
   */
  public synchronized @Nullable String check() {
    long now = clockMicros.getAsLong();
    detectJump(now);
    SigningTime signed = signingTimes.get();
    if (signed != null && isPlausible(signed.timestampMicros())) {
      payers.remove(signed.payer());
      payers.put(signed.payer(), signed.timestampMicros() - elapsedMicros());
      if (payers.size() > PAYERS_MAX) {
        payers.remove(payers.keySet().iterator().next());
      }
    }
    return evaluate(now);
  }

  private static boolean isPlausible(long micros) {
    return micros >= EARLIEST_MICROS && micros < LATEST_MICROS;
  }

  /** Returns the monotonic time since startup. */
  private long elapsedMicros() {
    return TimeUnit.NANOSECONDS.toMicros(nanoClock.getAsLong() - startNanos);
  }

  private void detectJump(long now) {
    long start = now - elapsedMicros();
    long jump = start - startMicros;
    startMicros = start;
    if (Math.abs(jump) > JUMP_MICROS) {
      LOG.info(
          "this machine's clock was set {} by {}, or the machine was suspended: earlier"
              + " log timestamps use the previous setting",
          jump > 0 ? "forward" : "back",
          formatDuration(jump));
    }
  }

  private @Nullable String evaluate(long now) {
    String warning = null;
    ClockState found = ClockState.NONE;
    Long difference = payersAhead();
    if (!isPlausible(now)) {
      found = ClockState.NEVER_SET;
      warning = "the system time is " + time(now) + ", which suggests that the clock was never set";
    } else if (difference != null) {
      found = ClockState.PAYERS_DIFFER;
      warning =
          "the system time is %s, but %s %s %s it"
              .formatted(
                  time(now),
                  payers.size() == 1
                      ? "the last payer's clock is"
                      : "the clocks of most of the last " + payers.size() + " payers are",
                  formatDuration(difference),
                  difference > 0 ? "ahead of" : "behind");
    } else if (payers.isEmpty() && writtenMicros > now + toleranceMicros) {
      found = ClockState.WENT_BACK;
      warning =
          "the system time is %s, but the journal was last written at %s"
              .formatted(time(now), time(writtenMicros));
    }
    if (found != finding && warning != null) {
      LOG.warn("this machine's clock may be wrong: {}. Payments do not depend on it", warning);
    } else if (found != finding) {
      LOG.info("this machine's clock appears to be correct again");
    }
    finding = found;
    return warning;
  }

  /**
   * Returns how far most payers' clocks are ahead (negative: behind), or null if most are within
   * the tolerance.
   */
  private @Nullable Long payersAhead() {
    List<Long> sorted = payers.values().stream().sorted().toList();
    if (sorted.isEmpty()) {
      return null;
    }
    // A majority exceeds a limit exactly if the median does. Of two medians, use the one closer to
    // the local clock.
    long low = sorted.get((sorted.size() - 1) / 2) - startMicros;
    long high = sorted.get(sorted.size() / 2) - startMicros;
    if (low > toleranceMicros) {
      return low;
    }
    return high < -toleranceMicros ? high : null;
  }

  private static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }

  private static Instant time(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS).truncatedTo(ChronoUnit.SECONDS);
  }

  /** Formats a duration, such as {@code 27 hours}. */
  private static String formatDuration(long micros) {
    double seconds = Math.abs(micros) / 1e6;
    if (seconds < 180) {
      return Math.round(seconds) + " seconds";
    }
    if (seconds < 3 * 3600) {
      return Math.round(seconds / 60) + " minutes";
    }
    return seconds < 3 * 86_400
        ? Math.round(seconds / 3600) + " hours"
        : Math.round(seconds / 86_400) + " days";
  }
}
