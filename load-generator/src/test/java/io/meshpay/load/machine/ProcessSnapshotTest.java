package io.meshpay.load.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.machine.ProcessSnapshot.Counters;
import io.meshpay.testing.Await;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class ProcessSnapshotTest {
  @Test
  void threadsThatEndDoNotReduceTheUsageOfTheOthers() {
    ProcessSnapshot before =
        new ProcessSnapshot(
            9_000_000,
            1,
            Map.of(
                "stays", new Counters(10, 100, 10),
                "ends", new Counters(500, 90_000, 9_000),
                "ends while it is read", new Counters(50, 800, 80)));
    ProcessSnapshot after =
        new ProcessSnapshot(
            10_000_000,
            2,
            Map.of(
                "stays", new Counters(12, 130, 14),
                "ends while it is read", new Counters(0, 0, 0),
                "starts", new Counters(1, 5, 1)));
    assertEquals(new ProcessUsage(1_000_000, 30_000, 35, 5, 2), after.since(before));
    assertEquals(3, after.since(before).compilerPercent());
  }

  @Test
  void aRemoteProcessThatRestartsStaysRemote() {
    assertEquals(
        new ProcessUsage(0, 0, 0, 0, -1),
        ProcessSnapshot.ofRemote(5).since(ProcessSnapshot.ofRemote(1_000)));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void findsTheCompilersOfARealJvm() {
    ProcessUsage used =
        ProcessSnapshot.read(ProcessHandle.current()).since(new ProcessSnapshot(0, 0, Map.of()));
    assertTrue(used.compilerMicros() > 0 && used.compilerPercent() < 100, used.toString());
    assertTrue(used.voluntarySwitches() > 0 && used.residentBytes() > 0, used.toString());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void readsARealThreadUntilItEnds() throws InterruptedException {
    Semaphore end = new Semaphore(0);
    // Linux cuts this name within a character.
    Thread thread = Thread.ofPlatform().name("ä".repeat(8)).start(end::acquireUninterruptibly);
    Await.until(() -> thread.getState() == Thread.State.WAITING);
    ProcessSnapshot before = ProcessSnapshot.read(ProcessHandle.current());
    end.release();
    thread.join();
    Await.until(() ->
        !ProcessSnapshot.read(ProcessHandle.current())
            .threads()
            .keySet()
            .containsAll(before.threads().keySet()));
    ProcessUsage used = ProcessSnapshot.read(ProcessHandle.current()).since(before);
    assertTrue(used.voluntarySwitches() >= 0 && used.involuntarySwitches() >= 0, used.toString());
  }
}
