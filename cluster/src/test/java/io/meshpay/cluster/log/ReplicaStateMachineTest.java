package io.meshpay.cluster.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.log.LogEntry.FileChange;
import io.meshpay.cluster.log.LogEntry.Takeover;
import io.meshpay.pipeline.commit.NotLeaderException;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.rules.Ledger;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The cases that the cluster simulator does not reach. */
final class ReplicaStateMachineTest {
  private final SteppedReplica replica;
  private final ReplicaStateMachine machine;
  private long nextIndex;
  private CompletableFuture<Void> lastDurable = new CompletableFuture<>();

  ReplicaStateMachineTest() throws IOException {
    replica = new SteppedReplica();
    machine = replica.machine;
  }

  private void commit(byte[] entry) {
    lastDurable = machine.onCommitted(nextIndex++, entry);
  }

  private void commitProposal() {
    assertEquals(1, replica.proposals.size(), "proposals in flight");
    commit(replica.proposals.remove());
  }

  private ReplicatedFiles lead() {
    machine.onElected();
    commitProposal();
    return replica.leaderFiles();
  }

  private static byte[] put(long token, String name, String text) {
    return new FileChange(token, name, FileChange.REPLACE, text.getBytes(UTF_8)).encode();
  }

  /** Returns an entry with one vote, by a different payer for each position. */
  private static byte[] voteAfter(long token, int position) {
    TransferOrder order =
        SteppedReplica.COMMITTEE.order(
            TestCommittee.key(position), TestCommittee.key(1000).publicKey(), 5, 0);
    ChangeBatch batch = new ChangeBatch(position);
    var _ =
        batch.appendVote(
            OrderKind.TRANSFER,
            new UnsafeBuffer(order.toBytes()),
            0,
            new UnsafeBuffer(order.digest().toBytes()));
    return new LogEntry.Changes(token, position + 1, batch).encode();
  }

  private String read(String name) throws IOException {
    try (ReadableFile file = replica.files.openToRead(name)) {
      ByteBuffer text = ByteBuffer.allocate(100);
      return new String(text.array(), 0, file.readFully(text, 0), UTF_8);
    }
  }

  private void assertStopped(String reason, Checkpoint before) {
    assertFalse(lastDurable.isDone(), "the log must keep the entry");
    machine.onElected();
    machine.pump();
    assertEquals(1, replica.failures.size());
    String message = String.valueOf(replica.failures.getFirst().getMessage());
    assertTrue(message.contains(reason), message);
    assertEquals(before, machine.checkpoint());
    assertEquals(0, replica.proposals.size());
    assertEquals(Role.FOLLOWER, replica.pipeline.role());
  }

  @Test
  void fileChangesCompleteInOrderAndOnlyOnceTheyAreDurable() throws IOException {
    ReplicatedFiles files = lead();
    List<CompletableFuture<Void>> changes =
        List.of(
            files.put("a", "a long first text".getBytes(UTF_8)),
            files.put("a", "one".getBytes(UTF_8)),
            files.write("a", 2, "ly".getBytes(UTF_8)),
            files.write("b", 0, "gone".getBytes(UTF_8)),
            files.delete("b"));
    for (CompletableFuture<Void> change : changes) {
      commitProposal();
      assertFalse(change.isDone() || lastDurable.isDone());
      assertEquals(nextIndex - 2, machine.checkpoint().index());
      replica.writeFiles();
      assertEquals(CompletableFuture.State.SUCCESS, change.state());
      assertTrue(lastDurable.isDone());
    }
    replica.files.crash();
    assertEquals(List.of("a"), replica.files.list());
    assertEquals("only", read("a"));
  }

  @Test
  void aDeposedLeadersFileChangesFailAndAreSkipped() throws IOException {
    ReplicatedFiles files = lead();
    CompletableFuture<Void> inFlight = files.put("a", new byte[1]);
    CompletableFuture<Void> waiting = files.put("b", new byte[1]);
    commit(new Takeover(7, 0).encode());
    commitProposal();
    replica.writeFiles();
    for (CompletableFuture<Void> change : List.of(inFlight, waiting, files.delete("c"))) {
      assertInstanceOf(NotLeaderException.class, change.exceptionNow());
    }
    assertEquals(List.of(), replica.files.list());
    assertEquals(new Checkpoint(2, 1, 0), machine.checkpoint());
  }

  @Test
  void aNewLeaderWaitsForItsPredecessorsFilesAndVotes() throws IOException {
    commit(new Takeover(7, 0).encode());
    commit(put(0, "a", "inherited"));
    commit(voteAfter(0, 0));
    machine.onElected();
    commitProposal();
    replica.runPipeline();
    assertNull(replica.leadership);
    replica.writeFiles();
    assertTrue(replica.leaderFiles().disk().exists("a"));
    assertEquals(new Checkpoint(3, 3, 1), machine.checkpoint());
  }

  @Test
  void aBacklogThatExceedsTheRingSurvivesTheReplacementOfThePipeline() throws IOException {
    commit(new Takeover(7, 0).encode());
    for (int position = 0; position < SteppedReplica.PAYERS; position++) {
      commit(voteAfter(0, position));
    }
    machine.detach();
    replica.attachEmptyPipeline();
    replica.runPipeline();
    assertTrue(lastDurable.isDone());
    assertEquals(SteppedReplica.PAYERS, replica.pipeline.durablePosition());
    assertEquals(List.of(), replica.failures);
  }

  @Test
  void aFailedFileWriteStopsTheReplica() {
    commit(new Takeover(7, 0).encode());
    commit(put(0, "a", "text"));
    replica.files.fill();
    replica.writeFiles();
    assertStopped("space", new Checkpoint(0, 0, 0));
  }

  @Test
  void anUnknownEntryStopsTheReplicaAndNothingAfterItIsApplied() {
    var _ = lead();
    byte[] unknown = put(0, "a", "text");
    unknown[0] = 99;
    commit(unknown);
    commit(put(0, "a", "text"));
    assertStopped("upgrade this machine", new Checkpoint(0, 0, 0));
    assertEquals(0, replica.fileWrites.size());
    assertNull(replica.leadership);
  }

  @Test
  void aReplicaThatStartedFromAnotherJournalNeverLeads() {
    commit(new Takeover(7, 5).encode());
    commit(voteAfter(0, 5));
    assertStopped("position 0, but its first leader at 5", Checkpoint.initial(0));
  }

  @Test
  void aCopyReplacesTheEntriesUpToItsCheckpoint() throws IOException {
    machine.detach();
    commit(new Takeover(7, 0).encode());
    commit(new Takeover(8, 0).encode());
    assertThrows(IllegalArgumentException.class, () -> machine.reset(new Checkpoint(0, 0, 0)));
    assertEquals(Checkpoint.initial(0), machine.checkpoint());

    machine.reset(new Checkpoint(2, 1, 0));
    assertTrue(lastDurable.isDone());
    replica.attachEmptyPipeline();
    commit(put(1, "copied", "text"));
    commit(put(1, "later", "text"));
    replica.writeFiles();
    assertEquals(List.of("later"), replica.files.list());
    assertEquals(new Checkpoint(3, 1, 0), machine.checkpoint());
  }

  @Test
  void aDeposedLeaderSendsNoResponseFromItsLedger() {
    var _ = lead();
    List<Long> sent = new ArrayList<>();
    CompletableFuture<Long> confirmed = replica.pipeline.readForResponse(_ -> 1L, sent::add);
    replica.runPipeline();
    commitProposal();
    replica.runPipeline();
    assertEquals(1, confirmed.resultNow());

    CompletableFuture<Long> stale = replica.pipeline.readForResponse(_ -> 2L, sent::add);
    replica.runPipeline();
    machine.onDeposed();
    replica.runPipeline();
    assertInstanceOf(NotLeaderException.class, stale.exceptionNow());
    assertEquals(List.of(1L), sent);
  }

  @Test
  void aResignedLeaderFinishesItsWorkAndFollowsUntilItResumes() {
    var _ = lead();
    CompletableFuture<Long> read = replica.pipeline.readAsLeader(Ledger::journalPosition);
    CompletableFuture<Void> resigned = machine.resign();
    assertEquals(Role.FOLLOWER, replica.pipeline.role());
    replica.runPipeline();
    assertFalse(read.isDone() || resigned.isDone());
    while (!replica.proposals.isEmpty()) {
      commitProposal();
      replica.runPipeline();
    }
    assertEquals(0, read.resultNow());
    assertTrue(resigned.isDone());
    machine.pump();
    assertNull(replica.leadership);
    assertEquals(0, replica.proposals.size());

    machine.resume();
    commitProposal();
    assertEquals(Role.LEADER, replica.pipeline.role());
    assertEquals(nextIndex - 1, machine.checkpoint().fencingToken());
  }
}
