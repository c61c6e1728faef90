package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class GeneratorGroupTest {
  private static final Map<String, String> TERMS = Map.of("wallet directory", "a");

  @AutoClose private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Progress progress =
      new Progress(new PrintWriter(new StringWriter()), false, System::nanoTime);
  private final Endpoint rendezvous = new Endpoint("127.0.0.1", FreePorts.onLoopback(1).getFirst());

  GeneratorGroupTest() throws IOException {}

  private Future<GeneratorGroup> join(
      int number, int count, Map<String, String> terms, int seconds) {
    return threads.submit(() ->
        GeneratorGroup.join(
            new GeneratorGroup.Member(number, count, rendezvous, seconds), terms, progress));
  }

  private static void assertFails(String reason, Future<?> future) {
    Throwable cause = assertThrows(ExecutionException.class, future::get).getCause();
    String message = String.valueOf(assertInstanceOf(CommandFailure.class, cause).getMessage());
    assertTrue(message.contains(reason), message);
  }

  private static String run(GeneratorGroup group) {
    return Objects.requireNonNull(group.share(List.of())).run();
  }

  @Test
  void nobodyPassesUntilAllHaveArrived() throws Exception {
    Future<GeneratorGroup> joiningThird = join(3, 3, TERMS, 60);
    Future<GeneratorGroup> joiningFirst = join(1, 3, TERMS, 60);
    try (GeneratorGroup second = join(2, 3, TERMS, 60).get();
        GeneratorGroup first = joiningFirst.get();
        GeneratorGroup third = joiningThird.get()) {
      assertEquals(List.of(run(first), run(first)), List.of(run(second), run(third)));
      for (boolean vote : new boolean[] {true, false}) {
        Future<Boolean> one = threads.submit(() -> first.any(false));
        Future<Boolean> two = threads.submit(() -> second.any(false));
        assertThrows(TimeoutException.class, () -> two.get(200, TimeUnit.MILLISECONDS));
        assertFalse(one.isDone());
        assertEquals(vote, third.any(vote));
        assertEquals(List.of(vote, vote), List.of(one.get(), two.get()));
      }
    }
  }

  @Test
  void refusedGeneratorsLeaveTheGroupIntact() throws Exception {
    Future<GeneratorGroup> joiningFirst = join(1, 3, TERMS, 60);
    assertFails(
        "the wallet directory of generator 2 differs",
        join(2, 3, Map.of("wallet directory", "b"), 60));
    assertFails("the number of generators of generator 2 differs", join(2, 2, TERMS, 60));
    new Socket(rendezvous.host(), rendezvous.port()).close(); // As a TCP health check does.

    CompletionService<GeneratorGroup> twins = new ExecutorCompletionService<>(threads);
    for (int i = 0; i < 2; i++) {
      var _ = twins.submit(() -> join(2, 3, TERMS, 60).get());
    }
    Throwable refused = assertThrows(ExecutionException.class, () -> twins.take().get());
    assertTrue(String.valueOf(refused.getMessage()).contains("generator 2 has already joined"));

    try (GeneratorGroup third = join(3, 3, TERMS, 60).get();
        GeneratorGroup second = twins.take().get();
        GeneratorGroup first = joiningFirst.get()) {
      assertEquals(List.of(run(first), run(first)), List.of(run(second), run(third)));
    }
  }

  @Test
  void generatorThatLeavesEndsTheRun() throws Exception {
    Future<GeneratorGroup> joiningFirst = join(1, 2, TERMS, 60);
    join(2, 2, TERMS, 60).get().close();
    try (GeneratorGroup first = joiningFirst.get()) {
      assertFails("generator 2 has left", threads.submit(() -> first.any(false)));
    }
  }

  @Test
  void waitingIsBounded() {
    assertFails("generator 2 was not ready", join(1, 2, TERMS, 1));
    assertFails("generator 1 was not ready", join(2, 2, TERMS, 1));
  }
}
