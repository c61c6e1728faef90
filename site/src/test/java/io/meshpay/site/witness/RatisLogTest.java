package io.meshpay.site.witness;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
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
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Four witnesses on Apache Ratis, with real files and TLS, in one process. */
@Tag("system")
final class RatisLogTest extends LedgerLogContract {
  private static final long GENERATION = 100;

  @TempDir private Path data;
  private final UUID id = UUID.randomUUID();
  private int port;
  private WitnessGroup group;
  private WitnessClient client;
  private final Map<Integer, LogWitness> running = new HashMap<>();
  private LogPosition tail = new LogPosition(1, 1);

  @BeforeEach
  void startThree() throws IOException {
    port = FreePorts.consecutiveOnLoopback(12);
    group = groupOf(0, 1, 2, 3);
    client = new WitnessClient(groupOf(0, 1, 2, 3));
    for (int i = 0; i < 3; i++) {
      start(i);
    }
  }

  /** Returns what a bundle says. Each call derives its own certificate, as every machine does. */
  private WitnessGroup groupOf(int... numbers) {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    return new WitnessGroup(
        id,
        IntStream.of(numbers)
            .mapToObj(i ->
                new Member(
                    "m" + i,
                    new InetSocketAddress(loopback, port + 2 * i),
                    new InetSocketAddress(loopback, port + 2 * i + 1)))
            .toList(),
        PinnedTls.derive(new byte[] {1}),
        1_000,
        () -> 3);
  }

  @AfterEach
  void stopAll() throws IOException {
    for (int each : List.copyOf(running.keySet())) {
      stop(each);
    }
  }

  private void start(int number) throws IOException {
    running.put(number, new LogWitness(data, group, requireNonNull(group.member("m" + number))));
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

  private List<Path> segments(int number) {
    return filesIn(directory(number).toFile())
        .filter(each -> each.getName().startsWith("log_"))
        .map(File::toPath)
        .sorted()
        .toList();
  }

  /** Unlike {@link Files#walk}, this tolerates a file that Ratis renames meanwhile. */
  private static Stream<File> filesIn(File parent) {
    File[] children = parent.listFiles();
    return children == null
        ? Stream.of(parent)
        : Stream.of(children).flatMap(RatisLogTest::filesIn);
  }

  @Test
  void lateWipedAndDamagedWitnessesRepairThemselves() throws Exception {
    var _ = submit(new LogCommand.Open(0, GENERATION, 1, tail));
    var _ = snapshot();
    start(3);
    awaitCopies(4);
    for (Member each : group.members()) {
      Await.until(() -> {
        Member leader = group.member(leader());
        return leader != null && relays(each, leader);
      });
    }
    LogState start = snapshot();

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

    assertBusyLeaderStepsDownWithoutMajority();
    assertThrows(LogUnavailableException.class, () -> client.submit(new LogCommand.Read()));
  }

  /** The requests come faster than Ratis's timeout, but stay below the limit of connections. */
  private void assertBusyLeaderStepsDownWithoutMajority() throws Exception {
    Member leader = requireNonNullElse(group.member(leader()), group.members().getFirst());
    stop(leader.machine().equals("m3") ? 1 : 3);
    try (ExecutorService callers = Executors.newCachedThreadPool();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
      var _ =
          timer.scheduleWithFixedDelay(
              () -> {
                var _ = callers.submit(() -> client.ask(leader, readRequest(), 500));
              },
              0,
              700,
              TimeUnit.MILLISECONDS);
      Await.until(() -> {
        WitnessStatus status = client.statuses().get(leader);
        return status != null && !status.isLeader();
      });
    }
  }

  private static byte[] readRequest() throws IOException {
    return WitnessConnection.encode(
        WitnessConnection.SUBMIT, out -> out.write(new LogCommand.Read().toBytes()));
  }

  private void awaitMembers(String... machines) throws Exception {
    Await.until(() ->
        client.statuses().values().stream()
            .anyMatch(each ->
                each.members().stream()
                    .map(WitnessGroup::machineOf)
                    .toList()
                    .equals(List.of(machines))));
  }

  private String leader() throws Exception {
    var _ = append(1);
    return client.statuses().entrySet().stream()
        .filter(each -> each.getValue().isLeader())
        .map(each -> each.getKey().machine())
        .findFirst()
        .orElse("");
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void theGroupFollowsTheLeadersBundleAndIsNotFoundedAgain() throws Exception {
    var _ = submit(new LogCommand.Open(0, GENERATION, 1, tail));
    var _ = snapshot();
    start(3);
    awaitCopies(4);

    // Two roles move, and m2 and m3 keep their old bundles.
    WitnessGroup old = group;
    stopAll();
    group = groupOf(0, 1, 4, 5);
    for (int each : List.of(0, 1, 4)) {
      start(each);
    }
    WitnessGroup latest = group;
    client = new WitnessClient(groupOf(0, 1, 2, 3, 4, 5));
    for (String leader = "m2"; !leader.matches("m[014]"); leader = leader()) {
      for (int each : List.of(2, 3)) {
        if (running.containsKey(each)) {
          stop(each);
        }
        group = old;
        start(each);
      }
    }
    awaitMembers("m0", "m1", "m2", "m3", "m4");
    // This client's bundle has no possible leader, but it is referred to one.
    WitnessClient outdated = new WitnessClient(groupOf(4));
    Await.until(() -> outdated.copies().getFirst().problem().isEmpty());
    assertEquals(tail, outdated.submit(new LogCommand.Read()).tail());

    group = latest;
    start(5);
    awaitMembers("m0", "m1", "m4", "m5");
    var _ = append(1);
    awaitCopies(4);

    // With m0 wiped, a majority of the old bundle has no copy.
    for (int each : List.of(2, 3)) {
      Await.until(() -> Files.exists(Path.of(directory(each) + ".discarded")));
    }
    stopAll();
    group = old;
    for (int each : List.of(0, 2, 3)) {
      StagedDirectory.deleteTree(directory(each));
      start(each);
    }
    assertThrows(LogUnavailableException.class, () -> client.submit(new LogCommand.Read()));
    assertFalse(Stream.of(0, 2, 3).map(this::directory).anyMatch(Files::exists));

    group = latest;
    for (int each : List.of(1, 4, 5)) {
      start(each);
    }
    assertEquals(tail, submit(new LogCommand.Read()).tail());
  }

  @Test
  void snapshotBoundsTheLogAndNewWitnessStartsFromIt() throws Exception {
    var _ = submit(new LogCommand.Open(0, GENERATION, 1, tail));
    start(3);
    var _ = snapshot();
    awaitCopies(4);
    // A witness keeps 1 MiB in any case.
    for (int i = 0; i < 4; i++) {
      var _ = append(1 << 20);
    }
    var _ = snapshot();
    for (int i = 0; i < 4; i++) {
      int number = i;
      Await.until(() ->
          segments(number).stream()
              .noneMatch(each -> each.getFileName().toString().startsWith("log_0-")));
    }

    stop(2);
    StagedDirectory.deleteTree(directory(2));
    start(2);
    var _ = append(1);
    awaitCopies(4);

    // Every election starts a segment, so their size shows that no entry before the snapshot came.
    long bytes = segments(2).stream().mapToLong(each -> each.toFile().length()).sum();
    assertTrue(bytes < 1 << 20, bytes + " bytes");

    // One copy is not a founder's, and the returning witness needs a checkpoint.
    restartWithout(0, 1, 2);
  }

  @ParameterizedTest
  @CsvSource({"0,1,2", "0,2,3", "0,3,1", "1,2,0", "1,3,2", "2,3,1"})
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void anyTwoCopiesRestartTheLog(int first, int second, int lagging) throws Exception {
    var _ = submit(new LogCommand.Open(0, GENERATION, 1, tail));
    start(3);
    var _ = snapshot();
    awaitCopies(4);
    restartWithout(first, second, lagging);
    restartWithout(second, lagging, first);
  }

  /** Destroys two of the three copies of an entry. One of their machines stays off at first. */
  private void restartWithout(int first, int second, int lagging) throws Exception {
    Await.until(() ->
        requireNonNull(ReplicaRecord.read(directory(lagging).resolve("replica")))
            .checkpoint()
            .isBegun());
    stop(lagging);
    LogState committed = append(77);
    for (int each : List.of(first, second)) {
      stop(each);
      StagedDirectory.deleteTree(directory(each));
    }
    // The last leader can still answer as one, which makes an empty witness choose a new id.
    new ReplicaRecord("m" + first + ".unadmitted", false, false, LogState.EMPTY, false)
        .write(directory(first).resolve("replica"));
    start(lagging);
    start(first);

    LogState restarted = submit(new LogCommand.Read());
    assertEquals(List.of(GENERATION, tail), List.of(restarted.generation(), restarted.tail()));
    assertEquals(
        77, client.entriesAfter(committed.base().index()).getLast().command().payload().length);

    start(second);
    var _ = append(1);
    awaitCopies(4);
    Await.until(
        () -> filesIn(data.toFile()).noneMatch(each -> each.getName().endsWith(".restart")));
  }

  private boolean relays(Member witness, Member leader) throws IOException {
    try {
      return LogState.read(
              client.send(new LeaderSearch.Route(witness, leader), readRequest(), 60_000))
          .tail()
          .equals(tail);
    } catch (LeaderSearch.DeclinedException _) {
      return false;
    }
  }

  @Test
  void refusesClientWithoutTheSitesKey() throws Exception {
    var _ = submit(new LogCommand.Read());
    WitnessClient stranger =
        new WitnessClient(
            new WitnessGroup(
                group.id(), group.members(), PinnedTls.derive(new byte[] {2}), 0, () -> 3));

    assertThrows(
        LogUnavailableException.class,
        () -> stranger.submit(new LogCommand.Open(0, GENERATION, 1, tail)));
    assertFalse(submit(new LogCommand.Read()).isBegun());
  }
}
