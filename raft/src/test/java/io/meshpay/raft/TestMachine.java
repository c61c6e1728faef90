package io.meshpay.raft;

import static io.meshpay.raft.testing.RecordingListener.entry;

import io.meshpay.mesh.FreePorts;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.raft.testing.RecordingListener;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;

/** A Raft server on the loopback interface with one shard, small segments and a short log. */
final class TestMachine implements ReplicaOwner, AutoCloseable {
  static final PinnedTls TLS = PinnedTls.create();
  static final int SEGMENT_BYTES = 64 << 10;

  private static final long ELECTION_TIMEOUT_MILLIS = 550;
  private static final long MAINTENANCE_MILLIS = 20;
  private static final LogRetention RETENTION = new LogRetention(SEGMENT_BYTES, 4 * SEGMENT_BYTES);

  final Peer peer;
  final RaftNode node;
  final RaftReplica replica;
  final CompletableFuture<Void> tooFarBehind = new CompletableFuture<>();
  final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  final CompletableFuture<String> conflict = new CompletableFuture<>();
  final AtomicInteger failedProposals = new AtomicInteger();
  final AtomicInteger checkpointsSaved = new AtomicInteger();
  volatile RecordingListener listener = new RecordingListener();

  /** While set, the stored checkpoint follows the deliveries. */
  volatile boolean checkpointing;

  volatile long checkpointIndex = -1;
  volatile boolean isCopied;
  volatile int appliedAfterCheckpoint;
  volatile boolean diskFull;

  private final Path directory;

  TestMachine(Path root, Peer peer, List<Peer> founders, PinnedTls tls) throws IOException {
    this.peer = peer;
    directory = root.resolve(peer.id());
    int port = Integer.parseInt(peer.address().split(":")[1]);
    RaftProperties properties =
        RatisProperties.of(
            InetSocketAddress.createUnresolved("127.0.0.1", port), ELECTION_TIMEOUT_MILLIS);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(SEGMENT_BYTES));
    node =
        RaftNode.start(
            directory, peer.id(), properties, tls, "test", RETENTION, MAINTENANCE_MILLIS);
    replica = node.replica(0, founders);
  }

  static List<Peer> peers(int count) throws IOException {
    List<Peer> peers = new ArrayList<>();
    for (int port : FreePorts.onLoopback(count)) {
      peers.add(new Peer("m" + peers.size(), "127.0.0.1:" + port));
    }
    return peers;
  }

  static TestMachine awaitLeader(List<TestMachine> machines) {
    while (true) {
      for (TestMachine machine : machines) {
        if (machine.listener.isLeading()) {
          return machine;
        }
      }
      Await.until(() -> machines.stream().anyMatch(machine -> machine.listener.isLeading()));
    }
  }

  /** Closes machines in parallel, because each takes a second. */
  static void closeAll(List<TestMachine> machines) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Boolean>> closed = new ArrayList<>();
      for (TestMachine machine : machines) {
        closed.add(
            threads.submit(() -> {
              machine.close();
              return true;
            }));
      }
      for (Future<Boolean> each : closed) {
        each.get();
      }
    }
  }

  /** Starts the replica at the stored checkpoint, with a new listener. */
  void start() throws IOException {
    listener = new RecordingListener();
    start(listener);
  }

  void start(ReplicatedLog.Listener target) throws IOException {
    replica.start(expectation(), target, this);
  }

  private record Countdown(long index, int entries) implements DryRun.Incomplete {
    static DryRun of(long index, int entries) {
      return entries == 0 ? new DryRun.Complete(index) : new Countdown(index, entries);
    }

    @Override
    public DryRun after(long next, byte[] entry) {
      return of(next, entries - 1);
    }

    @Override
    public String shortfall() {
      return "lacks " + entries + " of the applied entries";
    }
  }

  LogExpectation expectation() {
    return new LogExpectation(
        Countdown.of(checkpointIndex, appliedAfterCheckpoint), isCopied, false);
  }

  GroupFiles groupFiles() {
    return GroupFiles.of(directory, "test", 0);
  }

  RaftServer.Division division() throws IOException {
    return node.division(RaftGroupId.valueOf(groupFiles().group()));
  }

  void propose(int number, int length) {
    replica.propose(entry(number, length), failedProposals::incrementAndGet);
  }

  /** Commits entries one by one. */
  void commit(int first, int last, int length) {
    for (int number = first; number <= last; number++) {
      propose(number, length);
      awaitEntry(number);
    }
  }

  void awaitEntry(int number) {
    Await.until(() -> listener.numbers().contains(number), () -> replica.status().toString());
  }

  /** Breaks this machine's streams to another one. */
  void disconnect(TestMachine other) {
    node.disconnect(other.peer.id());
  }

  long lastIndex() {
    return listener.entries().getLast().index();
  }

  /** Returns the log files whose names start with the prefix. */
  List<Path> files(String prefix) throws IOException {
    try (Stream<Path> groups = Files.list(directory);
        Stream<Path> files = Files.list(groups.findFirst().orElseThrow().resolve("current"))) {
      return files.filter(file -> file.toFile().getName().startsWith(prefix)).sorted().toList();
    }
  }

  void awaitPurge() throws IOException {
    Await.until(() -> files("log_0-").isEmpty());
  }

  @Override
  public long saveCheckpoint() throws IOException {
    if (diskFull) {
      throw new IOException("disk full");
    }
    if (checkpointing && !listener.entries().isEmpty()) {
      checkpointIndex = lastIndex();
    }
    checkpointsSaved.incrementAndGet();
    return checkpointIndex;
  }

  @Override
  public void onTooFarBehind() {
    tooFarBehind.complete(null);
  }

  @Override
  public void onConflict(String evidence) {
    conflict.complete(evidence);
  }

  @Override
  public void onFailure(Throwable cause) {
    failure.complete(cause);
  }

  @Override
  public void close() throws IOException {
    node.close();
  }
}
