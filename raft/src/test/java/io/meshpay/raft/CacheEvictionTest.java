package io.meshpay.raft;

import static io.meshpay.raft.TestMachine.SEGMENT_BYTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.raft.testing.RecordingListener;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
final class CacheEvictionTest {
  private static final String PEER = "evicting";
  private static final int SEGMENTS = 8;

  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplicaStopsWhileAnEvictionIsDue(boolean isClosedUnderTheLock) throws Exception {
    Peer peer = new Peer(PEER, TestMachine.peers(1).getFirst().address());
    try (TestMachine machine = new TestMachine(root, peer, List.of(peer), TestMachine.TLS);
        HighWaterMark mark = new HighWaterMark(root.resolve("mark"))) {
      machine.start();
      Await.until(machine.listener::isLeading);
      machine.commit(1, SEGMENTS, SEGMENT_BYTES * 3 / 4);
      machine.replica.stop();

      RaftGroupId group = RaftGroupId.valueOf(machine.groupFiles().group());
      machine.listener = new RecordingListener();
      var adapter = new ListenerAdapter(EntryId.termIndex(-1), -1, mark, machine.listener, machine);
      var division = machine.node.addGroup(RaftGroup.valueOf(group), adapter);
      machine.awaitEntry(SEGMENTS);
      var log = (SegmentedRaftLog) division.getRaftLog();
      // The entry of the new term must be applied too; see the end of CacheEviction's comment.
      Await.until(division.getInfo()::isLeaderReady);
      Await.until(() -> division.getInfo().getLastAppliedIndex() == log.getNextIndex() - 1);
      Thread eviction = findEvictionThread();
      Await.until(() -> isIn(eviction, "AwaitForSignal"));

      var stop =
          new FutureTask<>(() -> {
            if (isClosedUnderTheLock) {
              // As SegmentedRaftLogWorker.addIOTask does after a failure.
              try (var _ = log.writeLock()) {
                requestEviction(log, eviction);
                division.close();
              }
            }
            machine.node.removeGroup(group);
            return true;
          });
      // The lock is fair, so the stop gets it before the eviction that the cache misses request.
      try (var _ = log.readLock()) {
        Thread stopping = Thread.ofPlatform().daemon().start(stop);
        Await.until(() -> isIn(stopping, "WriteLock"));
        if (!isClosedUnderTheLock) {
          requestEviction(log, eviction);
        }
      }

      stop.get(60, SECONDS);
      assertFalse(division.getInfo().isAlive());
      Await.until(() -> !eviction.isAlive());
    }
  }

  private static void requestEviction(SegmentedRaftLog log, Thread eviction) throws IOException {
    for (int index = 1; index < SEGMENTS; index++) {
      log.get(index);
    }
    Await.until(() -> !eviction.isAlive() || isIn(eviction, "WriteLock"));
  }

  private static Thread findEvictionThread() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(each -> each.getName().matches(PEER + "@.*-cacheEviction-.*"))
        .findAny()
        .orElseThrow();
  }

  private static boolean isIn(Thread thread, String classSuffix) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().endsWith(classSuffix));
  }
}
