package io.meshpay.load.target;

import io.meshpay.load.corpus.AccountDistribution;
import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusPlan;
import io.meshpay.load.corpus.CorpusWriter;
import io.meshpay.load.corpus.SeededKeys;
import io.meshpay.load.corpus.TestAccountKeys;
import io.meshpay.load.corpus.TestCorpus;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSchedule;
import io.meshpay.load.machine.ProcessSnapshot;
import io.meshpay.load.machine.ProcessUsage;
import java.io.BufferedReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures the load generator's own overhead per payment, against a {@link StubAuthority} in a
 * separate process. Run it manually with the arguments {@code [rate or 0] [connections] [in flight]
 * [seconds]}.
 */
final class GeneratorOverheadBenchmark {
  private static final int ACCOUNTS = 10_000;

  private GeneratorOverheadBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    double rate = Double.parseDouble(arguments[0]);
    int connections = Integer.parseInt(arguments[1]);
    int inFlight = Integer.parseInt(arguments[2]);
    double seconds = Double.parseDouble(arguments[3]);
    Path file = Path.of(System.getProperty("java.io.tmpdir"), "generator-cost.corpus");
    SeededKeys keys = new SeededKeys(1);
    TestAccountKeys accounts = TestAccountKeys.of(keys, ACCOUNTS, TestCorpus.SILENT);
    ThrowawayCommittee throwaway = new ThrowawayCommittee(keys, accounts, 4, 1_000_000_000);
    if (!Files.exists(file)) {
      try (CorpusWriter writer =
          CorpusWriter.create(
              file,
              throwaway.committee(1),
              1,
              accounts,
              throwaway.voters(),
              new CorpusPlan(
                  new AccountDistribution.Uniform(), new AccountDistribution.Uniform(), 0, 1),
              1,
              TestCorpus.SILENT)) {
        long begin = System.nanoTime();
        writer.extendTo(2_000_000);
        System.out.printf("signed 2 M in %.1f s%n", (System.nanoTime() - begin) / 1e9);
      }
    }
    Process stub =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "@" + Path.of(System.getProperty("meshpay.root"), ".mvn/meshpay.jvmargs"),
                    "-XX:+UseSerialGC",
                    "-cp",
                    System.getProperty("java.class.path"),
                    StubAuthority.class.getName()))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader out = stub.inputReader(StandardCharsets.UTF_8);
        Corpus corpus = Corpus.open(file, throwaway.committee(1));
        SampledSignatureVerifier samples =
            new SampledSignatureVerifier(throwaway.committee(1), 0)) {
      int port = Integer.parseInt(String.valueOf(out.readLine()));
      InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      try (LoadThreads threads =
          LoadThreads.open(
              LoadTransport.valueOf(System.getProperty("transport", "IO_URING")),
              List.of(address),
              /* security= */ null,
              1,
              connections,
              0,
              samples,
              System::nanoTime)) {
        AccountProgress accountProgress = new AccountProgress(ACCOUNTS, 1);
        LoadModel model =
            rate > 0
                ? new LoadModel.Open(LoadSchedule.constant(rate), 65_536, 100_000)
                : new LoadModel.Closed(inFlight);
        for (double phaseSeconds : new double[] {3, 3, seconds}) {
          ProcessSnapshot before = ProcessSnapshot.read(ProcessHandle.current());
          ProcessSnapshot theirsBefore = ProcessSnapshot.read(stub.toHandle());
          long allocated = allocated();
          LoadPhaseResult done =
              threads.run(
                  corpus,
                  accountProgress,
                  model,
                  outbox -> SideTraffic.NONE,
                  (long) (phaseSeconds * 1e9),
                  (reading, unitsInFlight) -> {});
          ProcessUsage used = ProcessSnapshot.read(ProcessHandle.current()).since(before);
          ProcessUsage theirs = ProcessSnapshot.read(stub.toHandle()).since(theirsBefore);
          System.out.printf(
              "%,.0f/s; %.2f µs, %.3f switches, %.1f bytes allocated a payment; stub %.2f µs;"
                  + " p50 %.2f p99 %.2f p99.9 %.2f ms, late %d, failures %s%s%n",
              done.paymentsPerSecond(),
              used.cpuMicros() / (double) done.payments(),
              (used.voluntarySwitches() + used.involuntarySwitches()) / (double) done.payments(),
              (allocated() - allocated) / (double) done.payments(),
              theirs.cpuMicros() / (double) done.payments(),
              done.reading().total(0).getValueAtPercentile(50) / 1e3,
              done.reading().total(0).getValueAtPercentile(99) / 1e3,
              done.reading().total(0).getValueAtPercentile(99.9) / 1e3,
              done.reading().late(),
              LoadOutcomeCodes.failures(done.reading().recorders()),
              done.isExhausted() ? ", ran out" : "");
        }
      }
    } finally {
      stub.destroyForcibly();
    }
  }

  private static long allocated() {
    return java.lang.management.ManagementFactory.getThreadMXBean()
            instanceof com.sun.management.ThreadMXBean threads
        ? threads.getTotalThreadAllocatedBytes()
        : 0;
  }
}
