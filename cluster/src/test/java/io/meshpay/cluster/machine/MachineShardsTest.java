package io.meshpay.cluster.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.admin.RunClaim;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MachineShardsTest {
  private static final Committee COMMITTEE = TestCommittee.of(1).committee();

  @TempDir Path data;

  private static MachineStatus machine(ReplicaRole role, long position) {
    return machine(role, position, "");
  }

  private static MachineStatus machine(ReplicaRole role, long position, String problem) {
    ReplicaStatus replica = new ReplicaStatus(0, role, -1, 1, position, List.of(), problem);
    return new MachineStatus(
        "", "", "", COMMITTEE.epoch(), COMMITTEE.id(), 1, "", "", List.of(replica));
  }

  /** Returns the machines from which the first of three copies, given the others that respond. */
  private List<Integer> copySources(Map<Integer, MachineStatus> running) throws Exception {
    PeerMonitor peers = poll(RunLog.read(data, 0, ""), RunLog.read(data, 1, ""), running);
    return new MachineShards(ShardMap.of(COMMITTEE, 1), new Placement(3, 1, 3), 0, peers)
        .copySources(0);
  }

  private static PeerMonitor poll(RunLog own, RunLog witness, Map<Integer, MachineStatus> running) {
    MachineCalls calls =
        new MachineCalls() {
          @Override
          public void serve(Service service, Handler handler) {
            throw new UnsupportedOperationException();
          }

          @Override
          public CompletableFuture<byte[]> call(
              int machine, Service service, byte[] request, long timeoutMillis) {
            MachineStatus status = running.get(machine);
            return status == null
                ? CompletableFuture.failedFuture(new IOException("it is down"))
                : PeerMonitor.handler(witness, () -> status).handle(request);
          }
        };
    PeerMonitor peers = new PeerMonitor(List.of("a", "b", "c"), 0, COMMITTEE, 1, calls, own);
    peers.poll().join();
    return peers;
  }

  @Test
  void aPollTellsAReplacementTheGenerationOfItsPredecessor() throws Exception {
    RunLog witness = RunLog.read(data, 1, "");
    var _ = witness.judge(new RunClaim(0, "aa", 70, 1, 5, 9));
    RunLog own = RunLog.read(data, 0, "bb");
    var _ = poll(own, witness, Map.of(1, machine(ReplicaRole.LEADER, 0)));
    own.store(true, 0);
    assertEquals(71, own.claim().generation());
  }

  /** The only other replica cannot lead until this one has caught up, so waiting would not end. */
  @Test
  void aShardWithoutALeaderIsCopiedFromTheFollowerThatIsFurthestAhead() throws Exception {
    MachineStatus ahead = machine(ReplicaRole.FOLLOWER, 9);
    assertEquals(List.of(2), copySources(Map.of(2, ahead)));
    assertEquals(List.of(2, 1), copySources(Map.of(1, machine(ReplicaRole.FOLLOWER, 8), 2, ahead)));
    assertEquals(List.of(1, 2), copySources(Map.of(1, machine(ReplicaRole.LEADER, 8), 2, ahead)));
    assertEquals(List.of(), copySources(Map.of(1, machine(ReplicaRole.FAILED, 9))));
  }

  @Test
  void aDamagedLeaderIsTheLastSource() throws Exception {
    MachineStatus damaged = machine(ReplicaRole.LEADER, 9, "its journal is damaged");
    assertEquals(
        List.of(2, 1), copySources(Map.of(1, damaged, 2, machine(ReplicaRole.FOLLOWER, 8))));
  }
}
