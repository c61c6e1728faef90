package io.meshpay.load.target;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.load.corpus.TestCorpus;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseMonitor;
import io.meshpay.load.engine.LoadSchedule;
import io.meshpay.protocol.order.TransferOrder;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the generator's latency measurement over real connections, against a stub authority with
 * known response delays and one stall. No percentile may be below the true wait, or above it by
 * more than 1 % plus the machine's own overhead. That overhead is measured at the authority,
 * because each vote is immediately followed by a confirmation.
 *
 * <p>Both sides share a slowed clock, which keeps the machine's overhead small.
 */
@Tag("system")
final class KnownDelaysTest {
  private static final int SLOWNESS = 5;
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int PAYMENTS = 300;
  private static final int PER_SECOND = 200;

  /** So low that some payments cannot be sent during the stall. */
  private static final int IN_FLIGHT_MAX = 30;

  private static final long STALL_FROM = 600 * MILLI;
  private static final long STALL_TO = 900 * MILLI;
  private static final double EXACT_TO = 0.01;
  private static final long UNKNOWN = Long.MIN_VALUE;

  @TempDir private Path folder;

  private final Map<Request, Held> held = new ConcurrentHashMap<>();
  private final AtomicLong begin = new AtomicLong(UNKNOWN);

  /**
   * Identifies a request.
   *
   * @param payer the first bytes of the payer's key
   */
  private record Request(long payer, long number, boolean isOrder) {}

  /** When a request arrived and when its response was due, relative to the start of the load. */
  private record Held(long arrived, long leaves) {}

  /** The first reading of a run determines its start time. */
  private long clock() {
    long now = System.nanoTime() / SLOWNESS;
    begin.compareAndSet(UNKNOWN, now + LoadPhaseMonitor.START_DELAY_NANOS);
    return now;
  }

  /** Log-normal, about 10 to 150 ms, and longer during the stall. */
  private long holdNanos(long payer, long number, boolean isOrder) {
    SplittableRandom random = new SplittableRandom(payer ^ (2 * number + (isOrder ? 1 : 0)));
    long delay = (long) (40 * MILLI * Math.exp(0.5 * random.nextGaussian()));
    long arrived = clock() - begin.get();
    long leaves = arrived + delay;
    leaves = leaves >= STALL_FROM && leaves < STALL_TO ? STALL_TO : leaves;
    held.put(new Request(payer, number, isOrder), new Held(arrived, leaves));
    return SLOWNESS * (leaves - arrived);
  }

  @Test
  void reportedLatencyMatchesActualWait() throws Exception {
    TestCorpus made = TestCorpus.write(folder.resolve("c"), 1, 1_024, TestCorpus.UNIFORM);
    try (StubAuthority stub = new StubAuthority(StubAuthority.Fault.NONE, this::holdNanos);
        Corpus corpus = Corpus.open(made.file(), made.committee());
        SampledSignatureVerifier samples = new SampledSignatureVerifier(made.committee(), 0);
        LoadThreads loops =
            LoadThreads.open(
                LoadTransport.best(),
                List.of(stub.address()),
                /* security= */ null,
                1,
                4,
                0,
                samples,
                this::clock)) {
      begin.set(UNKNOWN);
      LoadAggregator reading =
          loops
              .run(
                  corpus,
                  new AccountProgress(TestCorpus.ACCOUNTS, 1),
                  new LoadModel.Open(LoadSchedule.constant(PER_SECOND), IN_FLIGHT_MAX, PAYMENTS),
                  outbox -> SideTraffic.NONE,
                  PAYMENTS * TimeUnit.SECONDS.toNanos(1) / PER_SECOND,
                  (soFar, underWay) -> {})
              .reading();
      assertReported(corpus, reading);
    }
  }

  private void assertReported(Corpus corpus, LoadAggregator reading) {
    long[] order = new long[PAYMENTS];
    long[] confirmation = new long[PAYMENTS];
    long[] payment = new long[PAYMENTS];
    long machine = 0;
    CorpusCursor cursor = new CorpusCursor(corpus);
    for (int k = 0; k < PAYMENTS; k++) {
      cursor.moveTo(k);
      Held vote = held(cursor, true);
      Held acknowledgement = held(cursor, false);
      order[k] = vote.leaves() - vote.arrived();
      confirmation[k] = acknowledgement.leaves() - acknowledgement.arrived();
      payment[k] = acknowledgement.leaves() - k * TimeUnit.SECONDS.toNanos(1) / PER_SECOND;
      machine = Math.max(machine, acknowledgement.arrived() - vote.leaves());
    }
    assertPercentiles("order", order, reading.total(CorpusWorkload.ORDER_ROUND), machine);
    assertPercentiles(
        "confirmation", confirmation, reading.total(CorpusWorkload.CONFIRMATION_ROUND), machine);
    assertPercentiles("payment", payment, reading.total(0), machine);
    // The scenario must include waits that coordinated omission would hide.
    long stalled = Arrays.stream(payment).filter(wait -> wait > 300 * MILLI).count();
    assertTrue(stalled > PAYMENTS / 20, stalled + " waited for the stall");
  }

  private Held held(CorpusCursor cursor, boolean isOrder) {
    int at = cursor.orderOffset();
    long payer = cursor.buffer().getLong(at + TransferOrder.SENDER_OFFSET);
    long number =
        cursor.buffer().getLong(at + TransferOrder.SEQUENCE_NUMBER_OFFSET, ByteOrder.LITTLE_ENDIAN);
    return Objects.requireNonNull(held.get(new Request(payer, number, isOrder)));
  }

  private static void assertPercentiles(
      String what, long[] waitedNanos, Histogram reported, long machineNanos) {
    assertEquals(PAYMENTS, reported.getTotalCount(), what);
    Arrays.sort(waitedNanos);
    for (double percentile : new double[] {10, 50, 90, 99, 100}) {
      double waited = waitedNanos[(int) Math.ceil(percentile / 100 * PAYMENTS) - 1];
      double told = 1e3 * reported.getValueAtPercentile(percentile);
      String text =
          "%s p%s: %.0f ns reported of %.0f, and up to %d of the machine"
              .formatted(what, percentile, told, waited, machineNanos);
      assertTrue(told >= waited * (1 - EXACT_TO), text);
      assertTrue(told <= waited * (1 + EXACT_TO) + 2 * machineNanos, text);
    }
  }
}
