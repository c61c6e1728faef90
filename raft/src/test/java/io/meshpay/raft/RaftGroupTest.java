package io.meshpay.raft;

import static io.meshpay.raft.TestMachine.SEGMENT_BYTES;
import static io.meshpay.raft.TestMachine.awaitLeader;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.tls.PinnedTls;
import io.meshpay.raft.RaftStatus.PeerStatus;
import io.meshpay.raft.RaftStatus.Role;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handover, catch-up and replacement in a group of three. */
@Tag("system")
final class RaftGroupTest {
  private static final int LARGE_BYTES = SEGMENT_BYTES * 3 / 4;

  /** The injection points RaftServerImpl.APPEND_ENTRIES and LOG_SYNC. */
  private static final String BEFORE_APPEND = "RaftServerImpl.appendEntries";

  private static final String BEFORE_REPLY = BEFORE_APPEND + ".logComplete";

  @TempDir Path root;
  private final List<TestMachine> machines = new ArrayList<>();
  private List<Peer> founders;
  private TestMachine leader;
  private TestMachine second;
  private TestMachine third;

  @BeforeEach
  void startGroup() throws IOException {
    founders = TestMachine.peers(3);
    for (Peer peer : founders) {
      add(peer, TestMachine.TLS).start();
    }
    leader = awaitLeader(machines);
    second = machines.get((machines.indexOf(leader) + 1) % 3);
    third = machines.get((machines.indexOf(leader) + 2) % 3);
    leader.commit(1, 1, 8);
    second.awaitEntry(1);
    third.awaitEntry(1);
  }

  @AfterEach
  void close() throws Exception {
    TestMachine.closeAll(machines);
  }

  private TestMachine add(Peer peer, PinnedTls tls) throws IOException {
    machines.add(new TestMachine(root, peer, founders, tls));
    return machines.getLast();
  }

  @Test
  void handoverToAStoppedPeerFailsWithAPlainReason() throws Exception {
    second.replica.stop();

    ExecutionException failure =
        assertThrows(
            ExecutionException.class,
            () -> leader.replica.transferLeadership(second.peer.id()).get(60, SECONDS));

    String message = String.valueOf(failure.getMessage());
    assertTrue(message.endsWith(second.peer.id() + ": it was not elected within 5 s"), message);
  }

  @Test
  void theTimersOfEarlierHandoversDoNotFailLaterOnes() throws Exception {
    // In the last second, the timers of the first second's handovers fire.
    long endNanos =
        System.nanoTime() + MILLISECONDS.toNanos(LeadershipTransfer.DURATION_MILLIS_MAX + 1_000);
    for (int turn = 0; System.nanoTime() - endNanos < 0; turn++) {
      TestMachine from = turn % 2 == 0 ? leader : second;
      TestMachine to = turn % 2 == 0 ? second : leader;
      from.replica.transferLeadership(to.peer.id()).get(60, SECONDS);
      Await.until(to.listener::isLeading);
      assertFalse(from.listener.isLeading());
    }
  }

  @Test
  void theStatusCanBeReadDuringHandovers() throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> readers = new ArrayList<>();
      for (TestMachine each : List.of(leader, second, leader, second)) {
        readers.add(
            threads.submit(() -> {
              while (!isDone.get()) {
                assertEquals(3, each.replica.status().peers().size());
              }
            }));
      }
      int handovers = 0;
      try {
        for (int turn = 0; turn < 40; turn++) {
          TestMachine from = awaitLeader(machines);
          TestMachine to = from.equals(leader) ? second : leader;
          // The readers can delay a handover until it fails, which does no harm here.
          handovers +=
              from.replica
                  .transferLeadership(to.peer.id())
                  .handle((_, failure) -> failure == null ? 1 : 0)
                  .get(60, SECONDS);
        }
      } finally {
        isDone.set(true);
      }
      for (Future<?> reader : readers) {
        reader.get();
      }
      assertTrue(handovers > 0, "no leader stepped down");
    }
  }

  @Test
  void leadershipMovesToTheNamedPeer() throws Exception {
    ExecutionException refusal =
        assertThrows(
            ExecutionException.class,
            () -> third.replica.transferLeadership(second.peer.id()).get());
    String message = String.valueOf(refusal.getMessage());
    assertTrue(message.endsWith(": this machine is not the leader"), message);
    assertThrows(ExecutionException.class, () -> leader.replica.transferLeadership("nobody").get());
    assertTrue(leader.listener.isLeading());

    leader.replica.transferLeadership(second.peer.id()).get(60, SECONDS);
    Await.until(second.listener::isLeading);
    assertFalse(leader.listener.isLeading());
    second.commit(2, 2, 8);
    third.awaitEntry(2);
    assertEquals(Optional.of(second.peer.id()), third.replica.leader());
    assertEquals(Role.LEADER, second.replica.status().role());
    assertEquals(Role.FOLLOWER, leader.replica.status().role());
    Await.until(() -> second.replica.status().peers().stream().allMatch(p -> p.lagEntries() == 0));
  }

  @Test
  void followersAppendWhileTheCommonPoolIsBlocked() {
    int workers = ForkJoinPool.getCommonPoolParallelism();
    Semaphore release = new Semaphore(0);
    try {
      for (int i = 0; i < workers; i++) {
        ForkJoinPool.commonPool().execute(release::acquireUninterruptibly);
      }
      Await.until(() -> release.getQueueLength() == workers);
      leader.commit(2, 3, 8);
      third.awaitEntry(3);
      assertEquals(List.of(1, 2, 3), third.listener.numbers());
    } finally {
      release.release(workers);
    }
  }

  @Test
  void anEntryCommitsAlthoughItsOnlyAcknowledgementIsLost() throws Exception {
    third.replica.stop();
    long term = leader.replica.status().term();
    AtomicReference<@Nullable Thread> appender = findAppender();
    CompletableFuture<Void> lost = new CompletableFuture<>();
    CodeInjectionForTesting.put(
        BEFORE_REPLY,
        (_, _, _) -> {
          if (Thread.currentThread().equals(appender.get()) && !lost.isDone()) {
            leader.disconnect(second);
            Await.until(Context.current()::isCancelled);
            lost.complete(null);
          }
          return true;
        });
    try {
      leader.commit(2, 2, 8);
      lost.get(60, SECONDS);
    } finally {
      CodeInjectionForTesting.remove(BEFORE_APPEND);
      CodeInjectionForTesting.remove(BEFORE_REPLY);
    }
    assertEquals(term, leader.replica.status().term());
  }

  @Test
  void aFollowerThatVotesDuringAnAppendDoesNotAcknowledgeIt() throws Exception {
    third.replica.stop();
    RaftServer.Division follower = second.division();
    long term = leader.replica.status().term();
    long nextIndex = follower.getRaftLog().getNextIndex();
    RequestVoteRequestProto candidacy =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(RaftPeerId.valueOf(third.peer.id()).toByteString())
                    .setRaftGroupId(
                        RaftGroupIdProto.newBuilder()
                            .setId(follower.getGroup().getGroupId().toByteString())))
            .setCandidateTerm(term + 1)
            .setCandidateLastEntry(TermIndex.valueOf(term, nextIndex).toProto())
            .build();
    AtomicReference<@Nullable Thread> appender = findAppender();
    CompletableFuture<Boolean> vote = new CompletableFuture<>();
    CodeInjectionForTesting.put(
        BEFORE_REPLY,
        (_, _, _) ->
            Thread.currentThread().equals(appender.get())
                && !vote.isDone()
                && vote.complete(
                    JavaUtils.callAsUnchecked(() -> follower.getRaftServer().requestVote(candidacy))
                        .getServerReply()
                        .getSuccess()));
    try {
      leader.propose(2, 8);
      assertTrue(vote.get(60, SECONDS));
      Await.until(() -> leader.failedProposals.get() > 0 || leader.listener.numbers().contains(2));
    } finally {
      CodeInjectionForTesting.remove(BEFORE_APPEND);
      CodeInjectionForTesting.remove(BEFORE_REPLY);
    }
    assertEquals(1, leader.failedProposals.get(), "the deposed leader has committed the entry");
  }

  /** Records the thread on which a follower next appends entries. */
  private static AtomicReference<@Nullable Thread> findAppender() {
    AtomicReference<@Nullable Thread> appender = new AtomicReference<>();
    CodeInjectionForTesting.put(
        BEFORE_APPEND,
        (_, _, arguments) ->
            arguments[1] instanceof AppendEntriesRequestProto request
                && request.getEntriesCount() > 0
                && appender.compareAndSet(null, Thread.currentThread()));
    return appender;
  }

  @Test
  void theGroupCommitsAfterAHandoverHasFailedAtOnce() throws Exception {
    // As in the middle of LeaderStateImpl.restart, the leader has no appender for the follower.
    Object role = call(leader.division(), "getRole");
    Object leadership = call(role, "getLeaderStateNonNull");
    Method remove =
        leadership.getClass().getDeclaredMethod("stopAndRemoveSenders", Predicate.class);
    remove.setAccessible(true);
    Predicate<LogAppender> isSecond =
        appender -> appender.getFollowerId().toString().equals(second.peer.id());
    remove.invoke(leadership, isSecond);
    long term = leader.replica.status().term();

    String refusal =
        assertThrows(
                ExecutionException.class,
                () -> leader.replica.transferLeadership(second.peer.id()).get(60, SECONDS))
            .toString();
    assertTrue(refusal.endsWith("has stepped down"), refusal);

    Await.until(() -> leader.replica.status().term() > term);
    awaitLeader(machines).commit(2, 2, 8);
  }

  private static Object call(Object target, String name) throws ReflectiveOperationException {
    Method method = target.getClass().getDeclaredMethod(name);
    method.setAccessible(true);
    return Objects.requireNonNull(method.invoke(target));
  }

  @Test
  void aReplicaBehindThePurgedLogContinuesFromACopy() throws Exception {
    third.replica.stop();
    leader.checkpointing = true;
    leader.commit(2, 12, LARGE_BYTES);
    leader.awaitPurge();
    assertTrue(peerStatus(leader, third).lagEntries() >= 11);

    third.start();
    third.tooFarBehind.get(60, SECONDS);
    third.replica.stop();
    third.checkpointIndex = leader.lastIndex();
    third.isCopied = true;
    leader.commit(13, 13, 8);
    third.start();

    second.replica.stop();
    leader.commit(14, 14, 8);
    third.awaitEntry(14);
    assertEquals(List.of(13, 14), third.listener.numbers());
  }

  /** Stops the third replica and the leader. The second's log starts right after the third's. */
  private void leaveTheThirdJustBeforeTheSecondsLog() throws IOException {
    // One follower at a time, because a leader without a majority steps down.
    restartFromACopy(second);
    Await.until(() -> second.replica.leader().isPresent());
    third.replica.stop();
    second.checkpointing = true;
    leader.commit(2, 2, 8);
    Await.until(() -> second.checkpointIndex == leader.lastIndex());
    leader.replica.stop();
  }

  @Test
  void aReplicaWhoseCheckpointIsJustBeforeTheLeadersLogNeedsNoCopy() throws Exception {
    leaveTheThirdJustBeforeTheSecondsLog();
    third.checkpointIndex = third.lastIndex();
    third.start();

    awaitLeader(List.of(second, third)).commit(3, 3, 8);
    third.awaitEntry(3);
    assertEquals(List.of(2, 3), third.listener.numbers());
    assertFalse(third.tooFarBehind.isDone());
  }

  @Test
  void aReplicaThatEndsJustBeforeTheLeadersLogContinuesFromACopy() throws Exception {
    leaveTheThirdJustBeforeTheSecondsLog();
    third.appliedAfterCheckpoint = 1;
    third.start();
    third.tooFarBehind.get(60, SECONDS);
    third.replica.stop();
    third.checkpointIndex = second.checkpointIndex;
    third.appliedAfterCheckpoint = 0;
    third.isCopied = true;
    third.start();

    awaitLeader(List.of(second, third)).commit(3, 3, 8);
    third.awaitEntry(3);
    assertEquals(List.of(3), third.listener.numbers());
  }

  @Test
  void aJoiningReplicaAtTheLeadersCheckpointNeedsNoFurtherCopy() throws Exception {
    restartFromACopy(second);
    leader.commit(2, 2, 8);
    second.awaitEntry(2);
    leader.replica.transferLeadership(second.peer.id()).get(60, SECONDS);
    Await.until(second.listener::isLeading);
    third.close();
    TestMachine replacement = add(new Peer("new", third.peer.address()), TestMachine.TLS);
    replacement.checkpointIndex = second.checkpointIndex;
    replacement.isCopied = true;
    replacement.start();

    second.replica.replacePeer(third.peer.id(), replacement.peer).get(60, SECONDS);
    replacement.awaitEntry(2);
    assertFalse(replacement.tooFarBehind.isDone());
  }

  /** Makes a replica's log start after the last entry that it has now. */
  private static void restartFromACopy(TestMachine machine) throws IOException {
    machine.replica.stop();
    machine.checkpointIndex = machine.lastIndex();
    machine.isCopied = true;
    for (Path segment : machine.files("log_")) {
      Files.delete(segment);
    }
    machine.start();
  }

  @Test
  void aReplacementAtTheSameAddressCountsOnlyOnceItIsAMember() throws Exception {
    third.close();
    TestMachine replacement = add(new Peer("new", third.peer.address()), TestMachine.TLS);
    replacement.checkpointIndex = leader.lastIndex();
    replacement.isCopied = true;
    replacement.start();
    leader.commit(2, 2, 8);
    awaitIgnored(replacement, Role.JOINING);

    leader.replica.replacePeer(third.peer.id(), replacement.peer).get(60, SECONDS);
    leader.replica.replacePeer(third.peer.id(), replacement.peer).get(60, SECONDS);
    assertThrows(
        ExecutionException.class,
        () -> leader.replica.replacePeer(second.peer.id(), replacement.peer).get());
    replacement.awaitEntry(2);
    assertFalse(replacement.tooFarBehind.isDone());

    // The others can commit the new members before it has stored them. It would then restart as a
    // joining replica, which does not vote (RaftServerImpl.start).
    long joinedIndex = leader.replica.status().commitIndex();
    Await.until(() -> replacement.replica.status().commitIndex() >= joinedIndex);

    // It remembers its membership, and a majority now depends on it.
    replacement.replica.stop();
    replacement.start();
    leader.replica.stop();
    awaitLeader(List.of(second, replacement)).commit(3, 3, 8);
    replacement.awaitEntry(3);
    assertEquals(List.of(2, 3), replacement.listener.numbers());
    assertEquals(
        List.of(leader.peer.id(), second.peer.id(), "new").stream().sorted().toList(),
        replacement.replica.status().peers().stream().map(PeerStatus::id).toList());
  }

  @Test
  void aMachineWithAnotherCertificateGetsNothing() throws Exception {
    third.close();
    TestMachine stranger = add(third.peer, PinnedTls.create());
    stranger.start();
    leader.commit(2, 2, 8);
    awaitIgnored(stranger, Role.CANDIDATE);
    assertTrue(leader.listener.isLeading());
  }

  /**
   * Checks that the machine at the third address hears nothing during several of the leader's
   * retries.
   */
  private void awaitIgnored(TestMachine machine, Role role) {
    long untilMillis = peerStatus(leader, third).silentMillis() + 800;
    Await.until(() -> {
      assertEquals(Optional.empty(), machine.replica.leader());
      return peerStatus(leader, third).silentMillis() > untilMillis
          && machine.replica.status().role() == role;
    });
    assertEquals(List.of(), machine.listener.numbers());
  }

  private static PeerStatus peerStatus(TestMachine observer, TestMachine machine) {
    return observer.replica.status().peers().stream()
        .filter(peer -> peer.id().equals(machine.peer.id()))
        .findFirst()
        .orElseThrow();
  }
}
