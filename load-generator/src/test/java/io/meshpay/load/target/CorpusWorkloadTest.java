package io.meshpay.load.target;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.corpus.AccountDistribution;
import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.corpus.TestCorpus;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSchedule;
import io.meshpay.load.target.StubAuthority.Fault;
import io.meshpay.load.target.StubAuthority.Fault.Kind;
import io.meshpay.load.target.StubAuthority.ResponseDelay;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the corpus workload over real connections, against a stub authority with injected faults.
 */
@Tag("slow")
final class CorpusWorkloadTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final LoadModel TEN = new LoadModel.Closed(10);

  @TempDir private Path folder;

  /** The result of one test run. */
  private record RunResult(LoadPhaseResult phase, AccountProgress accountProgress) {
    Map<String, Long> failures() {
      return LoadOutcomeCodes.failures(phase.reading().recorders());
    }

    long failures(String outcome) {
      return failures().getOrDefault(outcome, 0L);
    }
  }

  private RunResult run(Fault fault, LoadModel model, int threads, CorpusPlan plan, long orders)
      throws Exception {
    TestCorpus made = TestCorpus.write(folder.resolve("c"), 1, orders, plan);
    try (StubAuthority stub = new StubAuthority(fault);
        Corpus corpus = Corpus.open(made.file(), made.committee());
        SampledSignatureVerifier samples = new SampledSignatureVerifier(made.committee(), 0);
        LoadThreads loops =
            LoadThreads.open(
                LoadTransport.best(),
                List.of(stub.address()),
                /* security= */ null,
                threads,
                4,
                0,
                samples,
                System::nanoTime)) {
      AccountProgress accountProgress = new AccountProgress(TestCorpus.ACCOUNTS, threads);
      LoadPhaseResult phase =
          loops.run(
              corpus,
              accountProgress,
              model,
              outbox -> SideTraffic.NONE,
              30 * SECOND,
              (reading, underWay) -> {});
      return new RunResult(phase, accountProgress);
    }
  }

  private static Fault once(long number, Kind kind) {
    return (context, answer) -> answer == number ? kind : Kind.RIGHT;
  }

  @Test
  void everyOrderIsPaidOnceUntilThereAreNoMore() throws Exception {
    RunResult result = run(Fault.NONE, TEN, 1, TestCorpus.UNIFORM, 1_024);
    assertEquals(Map.of(), result.failures());
    assertTrue(result.phase().isExhausted());
    assertEquals(1_024, result.phase().reading().done());
    assertEquals(1_024, result.accountProgress().acknowledged());
    assertEquals(1_024, result.phase().reading().total(CorpusWorkload.ORDER_ROUND).getTotalCount());
    assertEquals(1_024, result.phase().reading().total(0).getTotalCount());
  }

  /** Pays 1,024 orders at two machines, of which the second leads the only shard. */
  private long[] requestsPerMachine(Fault ofLeader) throws Exception {
    TestCorpus made = TestCorpus.write(folder.resolve("c"), 1, 1_024, TestCorpus.UNIFORM);
    Map<Long, Long> numbers = new ConcurrentHashMap<>();
    try (StubAuthority follower = new StubAuthority(Fault.NONE, ResponseDelay.FULL, numbers);
        StubAuthority leader = new StubAuthority(ofLeader, ResponseDelay.FULL, numbers);
        Corpus corpus = Corpus.open(made.file(), made.committee());
        SampledSignatureVerifier samples = new SampledSignatureVerifier(made.committee(), 0)) {
      List<Endpoint> machines = new ArrayList<>();
      for (StubAuthority stub : List.of(follower, leader)) {
        stub.leaders = List.of(1);
        machines.add(
            new Endpoint(stub.address().getAddress().getHostAddress(), stub.address().getPort()));
      }
      Committee committee = made.committee().withMachines(0, machines);
      try (LoadThreads loops =
          LoadThreads.open(
              LoadTransport.best(),
              committee,
              /* security= */ null,
              0,
              1,
              1,
              0,
              samples,
              System::nanoTime)) {
        assertEquals(2, loops.connections());
        AccountProgress progress = new AccountProgress(TestCorpus.ACCOUNTS, 1);
        LoadPhaseResult phase =
            loops.run(corpus, progress, TEN, _ -> SideTraffic.NONE, 30 * SECOND, (_, _) -> {});
        assertEquals(Map.of(), new RunResult(phase, progress).failures());
        assertEquals(1_024, progress.acknowledged());
      }
      return new long[] {follower.requests.get(), leader.requests.get()};
    }
  }

  @Test
  void paymentsGoToTheLeaderOfACluster() throws Exception {
    // Only the first payments can start before the map has arrived.
    assertTrue(requestsPerMachine(Fault.NONE)[0] < 200);
  }

  @Test
  void paymentsSurviveTheLossOfAMachine() throws Exception {
    assertTrue(requestsPerMachine(once(500, Kind.CLOSE))[0] > 1_000);
  }

  @Test
  void threadsShareTheAccounts() throws Exception {
    RunResult result = run(Fault.NONE, TEN, 3, TestCorpus.UNIFORM, 1_024);
    assertEquals(Map.of(), result.failures());
    assertEquals(1_024, result.accountProgress().acknowledged());
  }

  @Test
  void chainedPaymentsRunInOrder() throws Exception {
    CorpusPlan plan =
        new CorpusPlan(new AccountDistribution.Uniform(), new AccountDistribution.Uniform(), 4, 1);
    RunResult result = run(Fault.NONE, TEN, 1, plan, 1_024);
    assertEquals(Map.of(), result.failures());
    assertEquals(1_024, result.accountProgress().acknowledged());
  }

  @Test
  void paymentsOfHotPayerAreSerialized() throws Exception {
    CorpusPlan plan =
        new CorpusPlan(
            new AccountDistribution.Hot(1, 0.9), new AccountDistribution.Uniform(), 0, 1);
    RunResult result = run(Fault.NONE, TEN, 1, plan, 512);
    assertEquals(Map.of(), result.failures());
    assertEquals(512, result.accountProgress().acknowledged());
  }

  @Test
  void openLoopStartsOnlyDuePayments() throws Exception {
    TestCorpus made = TestCorpus.write(folder.resolve("o"), 1, 1_024, TestCorpus.UNIFORM);
    try (StubAuthority stub = new StubAuthority(Fault.NONE);
        Corpus corpus = Corpus.open(made.file(), made.committee());
        SampledSignatureVerifier samples = new SampledSignatureVerifier(made.committee(), 0);
        LoadThreads loops =
            LoadThreads.open(
                LoadTransport.NIO,
                List.of(stub.address()),
                /* security= */ null,
                2,
                2,
                0,
                samples,
                System::nanoTime)) {
      AccountProgress accountProgress = new AccountProgress(TestCorpus.ACCOUNTS, 2);
      LoadModel model = new LoadModel.Open(LoadSchedule.constant(1_000), 100, 1_000);
      LoadPhaseResult phase =
          loops.run(
              corpus,
              accountProgress,
              model,
              outbox -> SideTraffic.NONE,
              SECOND / 2,
              (reading, underWay) -> {});
      assertEquals(500, phase.reading().started());
      assertEquals(500, accountProgress.acknowledged());
      assertFalse(phase.isExhausted());
    }
  }

  @Test
  void retriesAfterOverloaded() throws Exception {
    Fault fault = (context, answer) -> answer % 7 == 0 ? Kind.OVERLOADED : Kind.RIGHT;
    RunResult result = run(fault, TEN, 1, TestCorpus.UNIFORM, 256);
    assertEquals(Map.of(), result.failures());
    assertEquals(256, result.accountProgress().acknowledged());
    assertTrue(result.phase().reading().outcomes(LoadOutcomeCodes.REPEATED) > 20);
  }

  @Test
  void certificateExecutedMeanwhileCountsAsPaid() throws Exception {
    Fault fault = (context, answer) -> answer % 7 == 0 ? Kind.EXECUTED_UNSEEN : Kind.RIGHT;
    RunResult result = run(fault, TEN, 1, TestCorpus.UNIFORM, 256);
    assertEquals(Map.of(), result.failures());
    assertEquals(256, result.accountProgress().acknowledged());
    assertTrue(result.phase().reading().outcomes(LoadOutcomeCodes.REPEATED) > 20);
  }

  @Test
  void aRefusalIsCountedByItsCodeAndStopsTheAccount() throws Exception {
    RunResult result = run(once(21, Kind.BAD_SIGNATURE_CODE), TEN, 1, TestCorpus.UNIFORM, 1_024);
    assertEquals(4, result.failures("BAD_SIGNATURE"), "one on each connection");
    assertTrue(result.failures("ACCOUNT_STOPPED") > 0);
    long failed = result.failures().values().stream().mapToLong(Long::longValue).sum();
    assertEquals(1_024 - failed, result.accountProgress().acknowledged());
  }

  @Test
  void responseForAnotherOrderCountsAsWrong() throws Exception {
    RunResult result = run(once(8, Kind.OTHER_ORDER), TEN, 1, TestCorpus.UNIFORM, 1_024);
    assertEquals(4, result.failures("WRONG_ANSWER"));
  }

  @Test
  void lostConnectionFailsItsPaymentsInFlight() throws Exception {
    RunResult result = run(once(30, Kind.CLOSE), TEN, 1, TestCorpus.UNIFORM, 1_024);
    assertTrue(result.failures("CONNECTION_LOST") >= 4, result.failures().toString());
    long failed = result.failures().values().stream().mapToLong(Long::longValue).sum();
    assertEquals(1_024 - failed, result.accountProgress().acknowledged());
  }
}
