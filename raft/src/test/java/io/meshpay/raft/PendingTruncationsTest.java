package io.meshpay.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PendingTruncationsTest {
  /** The injection point SegmentedRaftLogWorker.RUN_WORKER. */
  private static final String BEFORE_WORKER = "SegmentedRaftLogWorker.runWorker";

  @Test
  void aTruncationCountsUntilTheFirstFlushAfterItHasRun() throws Exception {
    PendingTruncations truncations = new PendingTruncations();
    var first = truncations.onQueued(5);
    var second = truncations.onQueued(7);
    truncations.onFlush();
    first.get();
    assertEquals(4, truncations.trustedIndexMax());
    truncations.onFlush();
    assertEquals(6, truncations.trustedIndexMax());
    second.get();
    truncations.onFlush();
    assertEquals(Long.MAX_VALUE, truncations.trustedIndexMax());
  }

  @Test
  @Tag("slow")
  void aReplacingEntryIsNotDurableWhileItsTruncationIsQueued(@TempDir Path root) throws Exception {
    List<Peer> peers = TestMachine.peers(2);
    RaftGroup group =
        RaftGroup.valueOf(
            RaftGroupId.randomId(),
            peers.stream()
                .map(peer ->
                    RaftPeer.newBuilder().setId(peer.id()).setAddress(peer.address()).build())
                .toList());
    Semaphore worker = new Semaphore(0);
    Path markFile = root.resolve("mark");
    try (HighWaterMark mark = new HighWaterMark(markFile);
        TestMachine machine = new TestMachine(root, peers.getFirst(), peers, TestMachine.TLS)) {
      append(machine.node.addGroup(group, adapter(machine, -1, mark)), 1, 3).get(60, SECONDS);
      machine.node.removeGroup(group.getGroupId());

      ListenerAdapter adapter = adapter(machine, -1, mark);
      CodeInjectionForTesting.put(
          BEFORE_WORKER,
          (_, _, _) -> {
            worker.acquireUninterruptibly();
            return true;
          });
      try {
        RaftServer.Division follower = machine.node.addGroup(group, adapter);
        assertEquals(2, adapter.durableIndex());
        assertEquals(2, HighWaterMark.read(markFile).index());
        var original = append(follower, 2, 2);

        // Ratis acknowledges a repetition at once, and its flush index covers the unwritten entry.
        assertEquals(1, append(follower, 2, 2).get(60, SECONDS).getMatchIndex());
        assertEquals(2, follower.getRaftLog().getFlushIndex());
        assertEquals(0, adapter.durableIndex());
        assertEquals(0, HighWaterMark.read(markFile).index());

        worker.release();
        original.get(60, SECONDS);
        Await.until(() -> adapter.durableIndex() == 1);
      } finally {
        CodeInjectionForTesting.remove(BEFORE_WORKER);
        worker.release();
      }
      assertFalse(machine.conflict.isDone());

      machine.node.removeGroup(group.getGroupId());
      var _ = append(machine.node.addGroup(group, adapter(machine, 1, mark)), 3, 2);
      assertEquals(
          "its leader lacks entry 1, which was committed", machine.conflict.get(60, SECONDS));
    }
  }

  private static ListenerAdapter adapter(
      TestMachine machine, long committedIndex, HighWaterMark mark) {
    return new ListenerAdapter(
        EntryId.termIndex(-1), committedIndex, mark, machine.listener, machine);
  }

  /** Sends a leader's whole log, in which all entries but the first are of the leader's term. */
  private static CompletableFuture<AppendEntriesReplyProto> append(
      RaftServer.Division follower, long term, int entries) throws IOException {
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RaftPeerId.valueOf("m1").toByteString())
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(follower.getGroup().getGroupId().toByteString())))
            .setLeaderTerm(term)
            .setLeaderCommit(-1);
    for (int index = 0; index < entries; index++) {
      request.addEntries(
          LogEntryProto.newBuilder()
              .setTerm(index == 0 ? 1 : term)
              .setIndex(index)
              .setStateMachineLogEntry(
                  StateMachineLogEntryProto.newBuilder()
                      .setClientId(ClientId.randomId().toByteString())));
    }
    return follower.getRaftServer().appendEntriesAsync(request.build());
  }
}
