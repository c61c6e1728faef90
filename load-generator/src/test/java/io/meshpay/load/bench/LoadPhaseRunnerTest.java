package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadRecorder;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.hostile.HostileConnectionPlan;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.report.AttackTotals;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.LoadTotals;
import io.meshpay.load.report.Threshold;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.value.PublicKey;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how many orders are signed, against a target that takes no time. */
@Tag("slow")
final class LoadPhaseRunnerTest {
  private static final long SECONDS = 40;

  private final StringWriter notes = new StringWriter();
  private final Interruption interruption = new Interruption();

  private LoadPhaseResult run(FakeTarget target) throws Exception {
    return run(target, SECONDS);
  }

  private LoadPhaseResult run(FakeTarget target, long seconds) throws Exception {
    return run(target, new LoadSpec.Closed(8), seconds, false).stretch();
  }

  private LoadPhaseRunner.Measurement run(
      FakeTarget target, LoadSpec load, long seconds, boolean untilSteady) throws Exception {
    LoadPlan plan =
        new LoadPlan(
            load,
            (double) seconds,
            10,
            untilSteady ? LoadPlan.SteadyWarmUp.DEFAULT : null,
            1,
            HostileConnectionPlan.NONE,
            null,
            null,
            List.of());
    Progress progress = new Progress(new PrintWriter(notes, true), false, System::nanoTime);
    return new LoadPhaseRunner(
            plan, target, GeneratorGroup.ALONE, new LoadStatistics(), interruption, progress)
        .run();
  }

  @Test
  void steadyTargetGetsNoExtraOrders() throws Exception {
    FakeTarget target = new FakeTarget(1_000, 1_200, 1_300);
    assertEquals(1_300 * SECONDS, run(target).payments());
    assertEquals(8_000 + 2 * 42_000, target.signed);
    assertEquals(1, target.measurements);
  }

  @Test
  void longRunGetsLessHeadroom() throws Exception {
    FakeTarget target = new FakeTarget(1_000, 1_100, 1_300);
    assertEquals(1_300 * 600, run(target, 600).payments());
    assertEquals(8_000 + 2 * 62_000 + 1_300 * 540, target.signed);
    assertEquals(1, target.measurements);
  }

  @Test
  void runInCorrectsSlowWarmUpOfALongRun() throws Exception {
    FakeTarget target = new FakeTarget(1_000, 1_200, 1_600);
    assertEquals(1_600 * 600, run(target, 600).payments());
    assertEquals(1, target.measurements);
  }

  @Test
  void runInCorrectsSlowWarmUpBeforeTheMeasurement() throws Exception {
    FakeTarget target = new FakeTarget(500, 1_900, 2_200);
    assertEquals(2_200 * SECONDS, run(target).payments());
    assertEquals(1, target.measurements);
  }

  @Test
  void repeatsMeasurementWhoseOrdersRanOut() throws Exception {
    FakeTarget target = new FakeTarget(500, 500, 9_000);
    assertEquals(9_000 * SECONDS, run(target).payments());
    assertEquals(2, target.measurements);
    assertTrue(notes.toString().contains("measuring again"), notes.toString());
  }

  @Test
  void repetitionDoesNotHideAStall() throws Exception {
    FakeTarget target = new FakeTarget(500, 500, 9_000);
    target.stallNanos = 25_000_000_000L;
    LoadPhaseRunner.Measurement measured = run(target, new LoadSpec.Closed(8), SECONDS, false);
    LoadTotals last = LoadPhaseRunner.totals(measured.stretch());
    List<Threshold> thresholds = List.of(Threshold.parse("max<15s"), Threshold.parse("rate>8000"));
    assertTrue(last.check(thresholds).getFirst().isMet(), "the repetition has no stall");

    List<Threshold.Verdict> verdicts = last.check(thresholds, measured.discarded());
    assertFalse(verdicts.getFirst().isMet());
    assertEquals(25e6, verdicts.getFirst().value(), 25e4);
    assertTrue(verdicts.getLast().isMet());
  }

  @Test
  void keepsMeasurementWithFailures() throws Exception {
    FakeTarget target = new FakeTarget(500, 500, 9_000);
    target.isFailing = true;
    assertTrue(run(target).isExhausted());
    assertEquals(1, target.measurements);
  }

  @Test
  void keepsPartialResultIfMoreOrdersDoNotFit() throws Exception {
    FakeTarget target = new FakeTarget(500, 500, 9_000);
    target.ordersMax = 100_000;
    assertTrue(run(target).isExhausted());
    assertTrue(notes.toString().contains("Cannot sign more orders: full"), notes.toString());
  }

  @Test
  void refusesBeforeSigningIfOrdersDoNotFit() {
    FakeTarget target = new FakeTarget(500, 500, 500);
    target.ordersMax = 50_000;
    assertThrows(CommandFailure.class, () -> run(target));
    assertEquals(0, target.signed);
  }

  @Test
  void warmUpEndsWhenTheRateIsSteadyOrAtItsLimit() throws Exception {
    FakeTarget target = new FakeTarget(1_000, 1_000, 1_000);
    assertEquals(
        new LoadResult.WarmUp(15, true, 0, 0),
        run(target, new LoadSpec.Closed(8), 1, true).warmUp());
    target.growth = 1.1;
    assertEquals(
        new LoadResult.WarmUp(120, false, 0, 0),
        run(target, new LoadSpec.Closed(8), 1, true).warmUp());
  }

  @Test
  void rampThatIsInterruptedBetweenStepsKeepsTheFinishedOnes() throws Exception {
    FakeTarget target = new FakeTarget(1_000, 1, 1);
    target.onSigning =
        () -> {
          if (target.measurements == 2) {
            interruption.request();
            throw new IllegalStateException("the files have been deleted");
          }
        };
    LoadSpec ramp = new LoadSpec.Ramping(Threshold.ofSlo("p99=1s"), 1, 8);
    assertEquals(2, run(target, ramp, 1, false).steps().size());
    assertFalse(Thread.interrupted(), "the report must be writable");
  }

  @Test
  void committeeRefusalNamesTheHeapToSet() throws Exception {
    CommitteeLoadTarget.requireHeap(1_000_000, 1L << 30);
    CommandFailure refusal =
        assertThrows(
            CommandFailure.class, () -> CommitteeLoadTarget.requireHeap(60_000_000, 1L << 30));
    assertTrue(String.valueOf(refusal.getMessage()).contains("MESHPAY_OPTS=-Xmx28g"));
  }

  @Test
  void onlyRunsOfTenSecondsMeasureOpenSsl() {
    LoadSpec load = new LoadSpec.Closed(8);
    assertTrue(
        new LoadPlan(load, 10, 0, null, 1, HostileConnectionPlan.NONE, null, null, List.of())
            .measuresOpenSsl());
    assertFalse(
        new LoadPlan(load, 9, 60, null, 1, HostileConnectionPlan.NONE, null, null, List.of())
            .measuresOpenSsl());
  }

  /** Has one rate in the warm-up, one in a run-in and one in a measurement. */
  private static final class FakeTarget implements LoadTarget {
    private final long warmUpRate;
    private final long runInRate;
    private final long measuredRate;
    private boolean isWarm;
    private long used;
    long signed;
    int measurements;
    long ordersMax = Long.MAX_VALUE;
    boolean isFailing;

    /** The latency of one payment in each phase whose orders run out. */
    long stallNanos;

    double growth = 1;
    Runnable onSigning = () -> {};
    private int warmUps;

    FakeTarget(long warmUpRate, long runInRate, long measuredRate) {
      this.warmUpRate = warmUpRate;
      this.runInRate = runInRate;
      this.measuredRate = measuredRate;
    }

    private LoadPhaseResult pay(long rate, long nanos) {
      long wanted = Math.round(rate * (nanos / 1e9));
      long paid = Math.min(wanted, signed - used);
      used += paid;
      LoadRecorder recorder = new LoadRecorder(3);
      if (isFailing) {
        recorder.count(LoadOutcomeCodes.NO_QUORUM);
      }
      recorder.record(0, paid < wanted ? stallNanos : 0);
      LoadAggregator reading = new LoadAggregator(List.of(recorder), 3);
      reading.sample();
      return new LoadPhaseResult(reading, paid * 1_000_000_000L / rate, paid, paid < wanted);
    }

    @Override
    public double expectedPaymentsPerSecond() {
      return 1_000;
    }

    @Override
    public void requireSpace(OrderBudget budget) throws CommandFailure {
      if (budget.orders() > ordersMax) {
        throw CommandFailure.failed("full");
      }
    }

    @Override
    public void prepare(long payments) {
      onSigning.run();
      signed = Math.max(signed, used + payments);
    }

    @Override
    public void awaitIdle() {
      isWarm = true;
    }

    @Override
    public boolean canPrepare() {
      return true;
    }

    @Override
    public LoadPhaseResult warmUp(LoadModel model, long nanos, LoadSampleListener watch) {
      return pay(
          Math.round((isWarm ? runInRate : warmUpRate) * Math.pow(growth, warmUps++)), nanos);
    }

    @Override
    public MeasuredPhase prepareMeasurement(long payments) {
      return (model, nanos, watch) -> {
        measurements++;
        return pay(measuredRate, nanos);
      };
    }

    @Override
    public PublicKey account() {
      return PublicKey.of(new byte[PublicKey.BYTES]);
    }

    @Override
    public List<InetSocketAddress> addresses() {
      return List.of();
    }

    @Override
    public @Nullable MeshSecurity security() {
      return null;
    }

    @Override
    public List<TargetProcess> processes() {
      return List.of();
    }

    @Override
    public SequencedMap<String, AttackTotals> hostile() {
      return new LinkedHashMap<>();
    }

    @Override
    public double failureShareMax() {
      return 0;
    }
  }
}
