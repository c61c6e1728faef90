package io.meshpay.cluster.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.admin.RunClaim.Verdict;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.machine.PeerMonitor.Report;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.value.Digest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
  private static final MachineStatus STATUS =
      new MachineStatus("", "", "", 1, Digest.of(new byte[Digest.BYTES]), 1, "", "", List.of());
  private static final Report UP = new Report(STATUS, Verdict.ACCEPTED, "", false);
  private static final Report DOWN = new Report(null, Verdict.ACCEPTED, "it is down", false);
  private static final Report DIFFERENT = new Report(null, Verdict.ACCEPTED, "it differs", true);

  private static Admission admission(int machines, int replicas, Map<Integer, Report> reports) {
    return new Admission(
        List.of("a", "b", "c", "d").subList(0, machines),
        0,
        new Placement(machines, 1, replicas),
        reports::get);
  }

  @Test
  void needsAResultFromEveryMachineAndOneReplicaThatAccepts() throws Exception {
    assertNotNull(admission(3, 3, Map.of(1, UP)).obstacle());
    assertNotNull(admission(3, 3, Map.of(1, DOWN, 2, DOWN)).obstacle());
    assertNotNull(admission(4, 3, Map.of(1, DOWN, 2, DOWN, 3, UP)).obstacle());
    assertNull(admission(3, 3, Map.of(1, UP, 2, DOWN)).obstacle());
    assertNull(admission(2, 1, Map.of(1, DOWN)).obstacle());
    assertNull(admission(1, 1, Map.of()).obstacle());
  }

  @Test
  void refusesOnlyTheMachineThatDiffersFromAMajority() throws Exception {
    assertNull(admission(3, 3, Map.of(1, UP, 2, DIFFERENT)).obstacle());
    assertEquals(
        "it is waiting for the other machines: it differs",
        admission(3, 3, Map.of(1, DOWN, 2, DIFFERENT)).obstacle());
    Admission outvoted = admission(3, 3, Map.of(1, DIFFERENT, 2, DIFFERENT));
    assertTrue(assertThrows(OperatorException.class, outvoted::obstacle).isConfiguration());
  }

  @Test
  void foundersMustStartAtTheSamePosition() {
    ReplicaStatus own = replica(ReplicaRole.STARTING, 7);
    assertNull(with(replica(ReplicaRole.STARTING, 7)).founderConflict(own));
    assertNull(with(replica(ReplicaRole.FOLLOWER, 9)).founderConflict(own));
    assertNotNull(with(replica(ReplicaRole.STARTING, 0)).founderConflict(own));
  }

  private static ReplicaStatus replica(ReplicaRole role, long position) {
    return new ReplicaStatus(0, role, -1, 0, position, List.of(), "");
  }

  private static Admission with(ReplicaStatus other) {
    MachineStatus status =
        new MachineStatus("", "", "", 1, STATUS.committeeId(), 1, "", "", List.of(other));
    return admission(3, 3, Map.of(1, new Report(status, Verdict.ACCEPTED, "", false), 2, DOWN));
  }

  @Test
  void oneWitnessOfNewerDataIsEnough() {
    Report witness = new Report(null, Verdict.OLDER_COPY, "it is in another epoch", false);
    assertNull(admission(3, 3, Map.of(1, UP, 2, DOWN)).rejection());
    assertEquals(
        "is empty, restored or copied: a has run on newer data, according to c",
        admission(3, 3, Map.of(1, UP, 2, witness)).rejection());
  }
}
