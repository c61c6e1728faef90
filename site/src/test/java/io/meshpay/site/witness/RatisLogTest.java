package io.meshpay.site.witness;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogPosition;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.site.witness.WitnessGroup.Member;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four witnesses on Apache Ratis, with real files and TLS, in one process. */
@Tag("system")
final class RatisLogTest extends LedgerLogContract {
  private static final long GENERATION = 100;

  @TempDir private Path data;
  private WitnessGroup group;
  private WitnessClient client;
  private final Map<Integer, LogWitness> running = new HashMap<>();
  private LogPosition tail = new LogPosition(1, 1);

  @BeforeEach
  void startThree() throws IOException {
    int port = FreePorts.consecutiveOnLoopback(8);
    group =
        new WitnessGroup(
            UUID.randomUUID(),
            IntStream.range(0, 4)
                .mapToObj(
                    i ->
                        new Member(
                            "m" + i,
                            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port + 2 * i),
                            new InetSocketAddress(
                                InetAddress.ofLiteral("127.0.0.1"), port + 2 * i + 1)))
                .toList(),
            PinnedTls.derive(new byte[] {1}),
            1_000);
    // The gateway derives its own certificate, as every machine does.
    client =
        new WitnessClient(
            new WitnessGroup(group.id(), group.members(), PinnedTls.derive(new byte[] {1}), 0));
    for (int i = 0; i < 3; i++) {
      start(i);
    }
  }

  @AfterEach
  void stopAll() throws IOException {
    for (int each : List.copyOf(running.keySet())) {
      stop(each);
    }
  }

  private void start(int number) throws IOException {
    running.put(number, new LogWitness(data, group, group.members().get(number)));
  }

  private void stop(int number) throws IOException {
    requireNonNull(running.remove(number)).close();
  }

  @Override
  LedgerLog log() {
    return client;
  }

  @Override
  LogState submit(LogCommand command) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return client.submit(command);
      } catch (LogUnavailableException e) {
        if (attempt == 20) {
          throw e;
        }
      }
    }
  }

  private LogState append(int bytes) throws Exception {
    LogPosition next = new LogPosition(tail.change() + 1, 1);
    LogState state = submit(new LogCommand.Append(GENERATION, 0, 0, tail, next, new byte[bytes]));
    tail = next;
    assertEquals(tail, state.tail());
    return state;
  }

  private void awaitCopies(int count) throws Exception {
    Await.until(() -> LedgerCopies.of(client.copies(), tail.change()).current() == count);
  }

  private LogState snapshot() throws Exception {
    LogState start = append(1);
    var _ =
        submit(
            new LogCommand.Snapshot(
                GENERATION, tail.change(), 0, 18, tail.change(), start, new byte[1]));
    return start;
  }

  private Path directory(int number) {
    return data.resolve("ledger-log/m" + number);
  }

  private List<Path> segments(int number) throws IOException {
    try (Stream<Path> files = Files.walk(directory(number))) {
      return files
          .filter(each -> each.getFileName().toString().startsWith("log_"))
          .sorted()
          .toList();
    }
  }

  @Test
  void lateWipedAndDamagedWitnessesRepairThemselves() throws Exception {
    var _ = submit(new LogCommand.Open(0, GENERATION, 1, tail));
    LogState start = snapshot();
    start(3);
    awaitCopies(4);

    stop(0);
    StagedDirectory.deleteTree(directory(0));
    var _ = append(100);
    start(0);
    awaitCopies(4);

    stop(1);
    Path segment = segments(1).getFirst();
    byte[] bytes = Files.readAllBytes(segment);
    bytes[bytes.length / 2] ^= 1;
    Files.write(segment, bytes);
    start(1);
    var _ = append(200);
    awaitCopies(4);
    assertTrue(Files.exists(Path.of(directory(1) + ".discarded")));

    // Only one founder is left, so the others must have the entries, also after a restart.
    stopAll();
    for (int each : List.of(0, 1, 3)) {
      start(each);
    }
    assertEquals(tail, submit(new LogCommand.Read()).tail());
    assertEquals(
        List.of(1, 100, 200),
        client.entriesAfter(start.index()).stream()
            .map(each -> each.command().payload().length)
            .toList());

    stop(3);
    assertThrows(LogUnavailableException.class, () -> client.submit(new LogCommand.Read()));
  }

  @Test
  void snapshotBoundsTheLogAndNewWitnessStartsFromIt() throws Exception {
    var _ = submit(new LogCommand.Open(0, GENERATION, 1, tail));
    start(3);
    var _ = snapshot();
    awaitCopies(4);
    // Ratis keeps 64 MiB in any case.
    for (int i = 0; i < 90; i++) {
      var _ = append(1 << 20);
    }
    var _ = snapshot();
    for (int i = 0; i < 4; i++) {
      int number = i;
      Await.until(
          () ->
              segments(number).stream()
                  .noneMatch(each -> each.getFileName().toString().startsWith("log_0-")));
    }

    stop(2);
    StagedDirectory.deleteTree(directory(2));
    start(2);
    var _ = append(1);
    awaitCopies(4);
    assertEquals(1, segments(2).size());
  }

  @Test
  void refusesClientWithoutTheSitesKey() throws Exception {
    var _ = submit(new LogCommand.Read());
    WitnessClient stranger =
        new WitnessClient(
            new WitnessGroup(group.id(), group.members(), PinnedTls.derive(new byte[] {2}), 0));

    assertThrows(
        LogUnavailableException.class,
        () -> stranger.submit(new LogCommand.Open(0, GENERATION, 1, tail)));
    assertFalse(submit(new LogCommand.Read()).isBegun());
  }
}
