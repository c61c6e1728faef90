package io.meshpay.load.target;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.corpus.AccountDistribution;
import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.corpus.CorpusWriter;
import io.meshpay.load.corpus.SeededKeys;
import io.meshpay.load.corpus.TestAccountKeys;
import io.meshpay.load.corpus.TestCorpus;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadEngine;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadRecorder;
import io.meshpay.load.engine.LoadSchedule;
import io.meshpay.load.engine.UnbatchedCause;
import io.meshpay.load.target.ScriptedAuthority.Kind;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.order.TransferOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the corpus workload with batches, against an in-memory authority and a manual clock. */
@Tag("slow")
final class BlockBatcherTest {
  /** Gives a block with a repeated payer, and none with more than two busy payers. */
  private static final long SEED = 2;

  private static final int ACCOUNTS = 10_000;
  private static final int BLOCK = CorpusCursor.LEAF_COUNT;
  private static final int BLOCKS = 8;
  private static final int IN_FLIGHT = 4 * BLOCK;
  private static final int ORDERS = BLOCKS * BLOCK;
  private static final long STEP_NANOS = 20_000;
  private static final long IDLE_STEP_NANOS = 1_000_000;
  private static final SeededKeys KEYS = new SeededKeys(SEED);
  private static final ThrowawayCommittee THROWAWAY =
      new ThrowawayCommittee(KEYS, TestAccountKeys.of(KEYS, ACCOUNTS, TestCorpus.SILENT), 4, 1_000);
  private static final Committee COMMITTEE = THROWAWAY.committee(1);

  @TempDir private static Path folder;
  private static Corpus corpus;

  /** The payers of each block. */
  private static final List<Set<Integer>> payers = new ArrayList<>();

  private final ScriptedAuthority target = new ScriptedAuthority(THROWAWAY, COMMITTEE);
  private final BatchSupport support = new BatchSupport(target);
  private final AccountProgress progress = new AccountProgress(ACCOUNTS, 1);
  private final LoadRecorder recorder = new LoadRecorder(CorpusWorkload.ROUNDS);
  private SampledSignatureVerifier samples = new SampledSignatureVerifier(COMMITTEE, 0);
  private SideTraffic sideTraffic = SideTraffic.NONE;
  private long nowNanos;

  @BeforeAll
  static void signOrders() throws Exception {
    Path file = folder.resolve("c");
    try (CorpusWriter writer = TestCorpus.writer(file, THROWAWAY, TestCorpus.UNIFORM, SEED)) {
      writer.extendTo(ORDERS);
    }
    corpus = Corpus.open(file, COMMITTEE);
    CorpusCursor cursor = new CorpusCursor(corpus);
    for (int order = 0; order < ORDERS; order++) {
      if (order % BLOCK == 0) {
        payers.add(new HashSet<>());
      }
      cursor.moveTo(order);
      payers.getLast().add(cursor.payer());
    }
  }

  @AfterAll
  static void close() {
    corpus.close();
  }

  private CorpusWorkload workload(int inFlight) throws Exception {
    return workload(corpus, new LoadModel.Closed(inFlight), 1);
  }

  /** Creates the first thread's workload, whose probes have been answered. */
  private CorpusWorkload workload(Corpus orders, LoadModel model, int threads) throws Exception {
    CorpusWorkload workload =
        new CorpusWorkload(
            orders,
            progress,
            new CorpusWorkload.Share(0, threads),
            model.inFlightMax(),
            target,
            support,
            samples,
            sideTraffic,
            recorder,
            work -> new LoadEngine(model, work, recorder, 0, LoadEngine.NEVER));
    workload.onHousekeeping(nowNanos);
    while (answerNext(workload)) {
      assertEquals(0, recorder.started());
    }
    return workload;
  }

  private boolean answerNext(CorpusWorkload workload) throws Exception {
    return target.answerNext((connection, response) -> {
      if (!support.onResponse(connection, response, response.capacity())) {
        workload.onResponse(response, 0, response.capacity(), nowNanos);
      }
    });
  }

  private void finish(CorpusWorkload workload) throws Exception {
    for (int step = 0; !workload.engine().isOver(nowNanos); step++) {
      assertTrue(step < 100 * ORDERS, "a payment is stuck");
      var _ = workload.retry(nowNanos);
      var _ = workload.pump(nowNanos);
      nowNanos += STEP_NANOS;
      if (!answerNext(workload)) {
        nowNanos += IDLE_STEP_NANOS;
      }
      workload.onHousekeeping(nowNanos);
    }
    workload.countAcknowledged();
    assertEquals(target.executions, progress.acknowledged());
    long failed = failures().values().stream().mapToLong(Long::longValue).sum();
    assertEquals(recorder.started(), progress.acknowledged() + failed);
  }

  private void payAll() throws Exception {
    finish(workload(IN_FLIGHT));
    assertEquals(Map.of(), failures());
    assertEquals(ORDERS, target.executions);
  }

  private Map<String, Long> failures() {
    return LoadOutcomeCodes.failures(List.of(recorder));
  }

  /** Returns the number of orders in blocks without a repeated payer. */
  private static long batchable() {
    return BLOCK * payers.stream().filter(block -> block.size() == BLOCK).count();
  }

  @Test
  void blocksWaitForBusyPayersAndOnlyRepeatedPayersPreventBatches() throws Exception {
    assertTrue(batchable() < ORDERS, "a block has a payer twice");
    assertTrue(
        IntStream.range(1, BLOCKS)
            .anyMatch(i ->
                payers.get(i).size() == BLOCK
                    && !Collections.disjoint(payers.get(i), payers.get(i - 1))),
        "a block has a payer of its predecessor");
    payAll();
    assertEquals(batchable(), recorder.batched());
    assertEquals(ORDERS - batchable(), target.received(Kind.TRANSFER));
    assertEquals(0, target.received(Kind.BATCH_CONFIRMATION_WITH_ORDERS));
    LoadAggregator reading = new LoadAggregator(List.of(recorder), CorpusWorkload.ROUNDS);
    reading.sample();
    for (int round = 0; round < CorpusWorkload.ROUNDS; round++) {
      assertEquals(ORDERS, reading.total(round).getTotalCount());
    }
    double rounds =
        reading.total(CorpusWorkload.ORDER_ROUND).getMean()
            + reading.total(CorpusWorkload.CONFIRMATION_ROUND).getMean();
    assertTrue(reading.total(0).getMean() > 1.01 * rounds, "the latency includes the wait");
  }

  @Test
  void fewPaymentsInFlightGoSingly() throws Exception {
    finish(workload(BLOCK - 1));
    assertEquals(0, target.received(Kind.PROBE));
    assertEquals(ORDERS, target.received(Kind.CONFIRMATION));
  }

  @Test
  void incompleteBatchGoesSinglyAtTheEnd() throws Exception {
    int inFlight = IN_FLIGHT + 10;
    assertEquals(BLOCK, payers.get(inFlight / BLOCK).size());
    CorpusWorkload workload = workload(inFlight);
    var _ = workload.pump(nowNanos);
    workload.engine().stop(nowNanos);
    finish(workload);
    assertEquals(inFlight, target.executions);
  }

  /** The first block of an open loop goes singly, because the rate is not known yet. */
  @ParameterizedTest
  @CsvSource({
    "0, 1, 1, 512,",
    "0, 2, 8, 256,",
    "0, 2, 1, 0, PAYERS",
    "20000, 1, 1, 448, LOW_LOAD",
    "20000, 2, 2, 192, LOW_LOAD",
    "500, 8, 8, 0, LOW_LOAD"
  })
  void idlePayersAreBatchedInEveryMode(
      int perSecond,
      int threads,
      int signedForThreads,
      int batched,
      UnbatchedCause cause,
      @TempDir Path own)
      throws Exception {
    CorpusPlan plan =
        new CorpusPlan(
            new AccountDistribution.UniformIdle(signedForThreads),
            new AccountDistribution.Uniform(),
            0,
            1);
    try (CorpusWriter writer = TestCorpus.writer(own.resolve("c"), THROWAWAY, plan, SEED)) {
      writer.extendTo(ORDERS);
    }
    LoadModel model =
        perSecond == 0
            ? new LoadModel.Closed(IN_FLIGHT)
            : new LoadModel.Open(LoadSchedule.constant(perSecond), ORDERS, 1);
    try (Corpus orders = Corpus.open(own.resolve("c"), COMMITTEE)) {
      finish(workload(orders, model, threads));
    }
    LoadAggregator reading = new LoadAggregator(List.of(recorder), CorpusWorkload.ROUNDS);
    reading.sample();
    assertEquals(Map.of(), failures());
    assertEquals(batched, reading.batched());
    assertEquals(cause, reading.mainUnbatchedCause());
    if (perSecond > 0 && batched > 0) {
      assertTrue(
          reading.total(0).getMaxValue() >= (BLOCK - 1) * 1_000_000L / perSecond,
          "the first payment of a batch waits for the last");
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 8, 0,", "3, 3, 0, 8,", "2, 8, 0, 8,", "4, 2, 0, 0, SHARDS"})
  void blocksOfOneShardGoToItsLeader(
      int shards,
      int signedForShards,
      int withoutOrders,
      int withOrders,
      UnbatchedCause cause,
      @TempDir Path own)
      throws Exception {
    target.cluster = ShardMap.of(COMMITTEE, shards);
    CorpusPlan plan =
        new CorpusPlan(
            new AccountDistribution.UniformIdle(1),
            new AccountDistribution.Uniform(),
            0,
            1,
            signedForShards);
    try (CorpusWriter writer = TestCorpus.writer(own.resolve("c"), THROWAWAY, plan, SEED)) {
      writer.extendTo(ORDERS);
    }
    try (Corpus orders = Corpus.open(own.resolve("c"), COMMITTEE)) {
      finish(workload(orders, new LoadModel.Closed(IN_FLIGHT), 1));
    }

    assertEquals(ORDERS, target.executions);
    assertEquals(withoutOrders, target.received(Kind.BATCH_CONFIRMATION));
    assertEquals(withOrders, target.received(Kind.BATCH_CONFIRMATION_WITH_ORDERS));
    assertEquals(
        cause, new LoadAggregator(List.of(recorder), CorpusWorkload.ROUNDS).mainUnbatchedCause());
  }

  @Test
  void batchesSurviveAFailover() throws Exception {
    target.cluster = ShardMap.SINGLE;
    CorpusWorkload workload = workload(IN_FLIGHT);
    var _ = workload.pump(nowNanos);
    target.lost.add(0);
    target.errors.put(Kind.BATCH_CONFIRMATION, ErrorCode.NOT_VOTING);
    workload.onConnectionLost(0, nowNanos);
    finish(workload);

    assertEquals(ORDERS, target.executions);
    assertTrue(recorder.batched() > 0);
    assertEquals(target.connections(), target.received(Kind.PROBE), "no batch counts as declined");
  }

  @Test
  void closedLoopWaitsForTheSlotsThatCompleteABlock() throws Exception {
    CorpusWorkload workload = workload(BLOCK + 36);
    var _ = workload.pump(nowNanos);
    nowNanos += CorpusWorkload.TIMEOUT_NANOS / 10;
    finish(workload);
    assertEquals(batchable(), recorder.batched());
  }

  @Test
  void responsesAfterTheirTimeoutAreNoSecondFailure() throws Exception {
    CorpusWorkload workload = workload(IN_FLIGHT);
    var _ = workload.pump(nowNanos);
    nowNanos += CorpusWorkload.TIMEOUT_NANOS + 1;
    workload.onHousekeeping(nowNanos);
    finish(workload);
    assertEquals(Set.of("TIMEOUT", "ACCOUNT_STOPPED"), failures().keySet());
  }

  @Test
  void refusedProbeIsNotRepeated() throws Exception {
    target.lost.add(1);
    target.errors.put(Kind.PROBE, ErrorCode.MALFORMED);
    CorpusWorkload workload = workload(IN_FLIGHT);
    target.lost.clear();
    finish(workload);
    assertEquals(1, target.received(Kind.PROBE));
    assertEquals(ORDERS, target.received(Kind.CONFIRMATION));
  }

  @Test
  void batchesStartOnceTheLimitFitsABlock() throws Exception {
    target.ordersMax = BLOCK - 1;
    CorpusWorkload workload = workload(IN_FLIGHT);
    assertFalse(support.isAnyAccepting());
    target.ordersMax = BLOCK;
    finish(workload);
    assertTrue(target.received(Kind.TRANSFER) >= IN_FLIGHT);
    assertTrue(recorder.batched() > 0);
  }

  @Test
  void ordersAreSentAgainAfterMissingPredecessor() throws Exception {
    target.errors.put(Kind.BATCH_CONFIRMATION, ErrorCode.MISSING_PREDECESSOR);
    payAll();
    assertEquals(1, target.received(Kind.BATCH_CONFIRMATION_WITH_ORDERS));
    assertEquals(0, recorder.outcomes(LoadOutcomeCodes.REPEATED));
  }

  @Test
  void ordersAreSentAgainOnlyOnce() throws Exception {
    target.errors.put(Kind.BATCH_CONFIRMATION, ErrorCode.MISSING_PREDECESSOR);
    target.errors.put(Kind.BATCH_CONFIRMATION_WITH_ORDERS, ErrorCode.MISSING_PREDECESSOR);
    payAll();
    assertEquals(1, target.received(Kind.BATCH_CONFIRMATION_WITH_ORDERS));
  }

  @ParameterizedTest
  @EnumSource(names = {"BATCH_TRANSFER", "BATCH_CONFIRMATION"})
  void declinedBatchContinuesSingly(Kind kind) throws Exception {
    target.errors.put(kind, ErrorCode.UNSUPPORTED);
    payAll();
    assertEquals(0, recorder.outcomes(LoadOutcomeCodes.REPEATED));
    assertEquals(target.connections() + 1, target.received(Kind.PROBE));
  }

  @ParameterizedTest
  @EnumSource(names = {"BATCH_TRANSFER", "BATCH_CONFIRMATION"})
  void overloadedBatchIsRetriedSingly(Kind kind) throws Exception {
    target.errors.put(kind, ErrorCode.OVERLOADED);
    payAll();
    assertEquals(BLOCK, recorder.outcomes(LoadOutcomeCodes.REPEATED));
  }

  @ParameterizedTest
  @EnumSource(names = {"BATCH_TRANSFER", "BATCH_CONFIRMATION"})
  void overloadedOrderIsRetriedAlone(Kind kind) throws Exception {
    target.refusals.put(kind, ErrorCode.OVERLOADED);
    payAll();
    assertEquals(1, recorder.outcomes(LoadOutcomeCodes.REPEATED));
    assertEquals(ORDERS - recorder.batched(), target.received(Kind.CONFIRMATION));
  }

  @ParameterizedTest
  @EnumSource(names = {"BATCH_TRANSFER", "BATCH_CONFIRMATION"})
  void refusedOrderFailsAlone(Kind kind) throws Exception {
    target.refusals.put(kind, ErrorCode.BAD_SIGNATURE);
    finish(workload(IN_FLIGHT));
    assertEquals(1, failures().get("BAD_SIGNATURE"));
    assertEquals(ORDERS - 1 - failures().getOrDefault("ACCOUNT_STOPPED", 0L), target.executions);
  }

  @Test
  void unansweredBatchesTimeOutAndStopTheirAccounts() throws Exception {
    CorpusWorkload workload = workload(IN_FLIGHT);
    var _ = workload.pump(nowNanos);
    target.dropRequests();
    finish(workload);
    assertEquals(Set.of("TIMEOUT", "ACCOUNT_STOPPED"), failures().keySet());
    assertTrue(payers.getFirst().stream().allMatch(progress::isStopped));
  }

  @Test
  void lostConnectionFailsItsBatches() throws Exception {
    CorpusWorkload workload = workload(IN_FLIGHT);
    var _ = workload.pump(nowNanos);
    target.lost.add(0);
    workload.onConnectionLost(0, nowNanos);
    assertTrue(recorder.outcomes(LoadOutcomeCodes.CONNECTION_LOST) >= BLOCK);
    finish(workload);
    assertEquals(0, recorder.outcomes(LoadOutcomeCodes.TIMEOUT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void batchResponsesAreSampled(boolean isForged) throws Exception {
    samples = new SampledSignatureVerifier(COMMITTEE, BLOCK);
    target.isForgingAcknowledgements = isForged;
    target.refusals.put(Kind.BATCH_CONFIRMATION, ErrorCode.OVERLOADED);
    payAll();
    samples.start();
    samples.finish();
    assertEquals(2 * BLOCKS, samples.good() + samples.bad());
    assertTrue(isForged ? samples.bad() >= recorder.batched() / BLOCK : samples.bad() == 0);
  }

  @Test
  void sideTrafficSeesEachStepOnceWithAValidCertificate() throws Exception {
    Observer observer = new Observer();
    sideTraffic = observer;
    target.refusals.put(Kind.BATCH_TRANSFER, ErrorCode.OVERLOADED);
    payAll();
    assertTrue(recorder.batched() > 0);
    for (int order = 0; order < ORDERS; order++) {
      assertEquals(List.of("sent", "certified", "acknowledged"), observer.steps.get((long) order));
    }
  }

  private static final class Observer implements SideTraffic {
    final Map<Long, List<String>> steps = new HashMap<>();
    private final CertificateCheck check =
        new CertificateCheck(COMMITTEE, SignatureVerifiers.best());

    private void add(long order, String step, CorpusCursor payment) {
      assertEquals(order % BLOCK, payment.leafIndex());
      steps.computeIfAbsent(order, _ -> new ArrayList<>()).add(step);
    }

    @Override
    public void onOrderSent(long order, CorpusCursor payment) {
      add(order, "sent", payment);
    }

    @Override
    public void onCertified(long order, DirectBuffer frame, int bytes, CorpusCursor payment) {
      add(order, "certified", payment);
      Certificate certificate =
          ((ConfirmationRequest)
                  assertDoesNotThrow(
                      () -> MessageCodec.decode(frame, Integer.BYTES, bytes - Integer.BYTES)))
              .certificate();
      assertEquals(
          TransferOrder.read(payment.buffer(), payment.orderOffset()), certificate.order());
      assertTrue(check.check(certificate).isValid());
    }

    @Override
    public void onAcknowledged(long order, CorpusCursor payment) {
      add(order, "acknowledged", payment);
    }

    @Override
    public void onResponse(DirectBuffer response, int length) {}

    @Override
    public boolean isWaiting() {
      return false;
    }
  }
}
