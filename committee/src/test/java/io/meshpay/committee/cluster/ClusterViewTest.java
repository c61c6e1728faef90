package io.meshpay.committee.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.Machine;
import io.meshpay.committee.cluster.ClusterHandoverCommand.Move;
import io.meshpay.committee.cluster.ClusterView.Health;
import io.meshpay.committee.cluster.ClusterView.Reply;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.Digest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ClusterViewTest {
  private static final Reply DOWN = new Reply(null, "connection refused");
  private static final List<String> PEERS = List.of("a", "b", "c");
  private static final Reply A = reply("a", 1, ReplicaRole.LEADER, 0, 2, 100_000);
  private static final Reply B = reply("b", 1, ReplicaRole.FOLLOWER, 0, 2, 99_990);
  private static final Reply C = reply("c", 1, ReplicaRole.FOLLOWER, 0, 2, 100_000);

  private static Reply reply(
      String peerId, long epoch, ReplicaRole role, int leader, long term, long position) {
    ReplicaStatus replica = new ReplicaStatus(0, role, leader, term, position, PEERS, "");
    Digest committee = Digest.fromHex("00".repeat(32));
    return new Reply(
        new MachineStatus(
            peerId, peerId, "1.0", epoch, committee, 1, "VOTING", "", List.of(replica)),
        "");
  }

  private static ClusterView view(Reply... replies) {
    List<Machine> machines =
        PEERS.stream()
            .map(name ->
                new Machine(
                    PEERS.indexOf(name),
                    name,
                    new Endpoint(name, 1),
                    new Endpoint(name, 2),
                    new Endpoint(name, 3)))
            .toList();
    return new ClusterView(
        new ClusterFile(new UUID(0, 1), "authority-1", 3, 700, machines), List.of(replies));
  }

  @Test
  void needsEveryReplicaToBeHealthyAndAMajorityToBeAvailable() {
    assertEquals(Health.HEALTHY, view(A, B, C).health());
    assertEquals(Health.DEGRADED, view(A, B, DOWN).health());
    assertEquals(Health.UNAVAILABLE, view(A, DOWN, DOWN).health());
    assertEquals(Health.UNAVAILABLE, view(DOWN, B, C).health());
    assertEquals(Health.UNAVAILABLE, view(DOWN, DOWN, DOWN).health());
  }

  @Test
  void isDegradedWhileAReplicaLagsJoinsOrIsInAnOlderEpoch() {
    for (Reply third :
        List.of(
            reply("c", 1, ReplicaRole.FOLLOWER, 0, 2, 7),
            reply("c", 0, ReplicaRole.FOLLOWER, 0, 2, 100_000),
            reply("c", 1, ReplicaRole.COPYING, 0, 2, 100_000),
            reply("c-0123456789abcdef", 1, ReplicaRole.FOLLOWER, 0, 2, 100_000))) {
      assertEquals(Health.DEGRADED, view(A, B, third).health(), third.toString());
    }
  }

  @Test
  void isDegradedByAMachineWhoseHealthyStatusMisleads() {
    ClusterView view = view(A, B, new Reply(C.status(), "it was rolled back"));
    assertEquals(Health.DEGRADED, view.health());
    assertEquals(List.of("it was rolled back"), view.problems(2));
  }

  @Test
  void doesNotBelieveADeposedLeader() {
    ClusterView view = view(A, B, reply("c", 1, ReplicaRole.LEADER, 2, 1, 100_000));
    assertEquals(0, view.leader(0));
    assertEquals(Health.DEGRADED, view.health());
  }

  @Test
  void replacesOnlyAStoppedMachineWhoseShardsHaveAMajority() throws CommandFailure {
    ClusterReplaceCommand.requireReplaceable(view(A, B, DOWN), 2);
    assertEquals(ExitCode.REFUSED, refusalToReplaceThird(view(A, B, C)));
    assertEquals(ExitCode.NO_QUORUM, refusalToReplaceThird(view(A, DOWN, DOWN)));
    assertEquals(ExitCode.NO_QUORUM, refusalToReplaceThird(view(DOWN, DOWN, DOWN)));
    Reply copying = reply("b", 1, ReplicaRole.COPYING, 0, 2, 0);
    assertEquals(ExitCode.NO_QUORUM, refusalToReplaceThird(view(A, copying, DOWN)));
  }

  private static int refusalToReplaceThird(ClusterView view) {
    return assertThrows(
            CommandFailure.class, () -> ClusterReplaceCommand.requireReplaceable(view, 2))
        .exitCode();
  }

  @Test
  void endsAHandoverThatAnotherOneHasOvertaken() throws CommandFailure {
    Move toB = new Move(0, 0, 2, 1);
    assertFalse(toB.hasEnded(view(A, B, C)));
    assertFalse(toB.hasEnded(view(DOWN, B, C)));
    assertFalse(toB.hasEnded(view(DOWN, DOWN, DOWN)));
    assertEquals(ExitCode.NO_QUORUM, failureOf(toB, view(DOWN, B, C)).exitCode());

    Reply a = reply("a", 1, ReplicaRole.FOLLOWER, 1, 3, 100_000);
    ClusterView done = view(a, reply("b", 1, ReplicaRole.LEADER, 1, 3, 100_000), C);
    ClusterHandoverCommand.requireDone(done, List.of(toB));

    ClusterView overtaken = view(a, B, reply("c", 1, ReplicaRole.LEADER, 2, 4, 100_000));
    assertTrue(toB.hasEnded(overtaken));
    CommandFailure failure = failureOf(toB, overtaken);
    assertEquals(ExitCode.REFUSED, failure.exitCode());
    assertTrue(String.valueOf(failure.getMessage()).contains("made c its leader"));
  }

  private static CommandFailure failureOf(Move move, ClusterView view) {
    return assertThrows(
        CommandFailure.class, () -> ClusterHandoverCommand.requireDone(view, List.of(move)));
  }

  @Test
  void saysWhatToDoWhenUnavailable() {
    assertEquals(
        "Unavailable: no machine of authority-1 is both reachable and in service. Check the problems"
            + " above and the machines' logs.",
        new ClusterStatusReport(view(DOWN, DOWN, DOWN)).lines().getLast());
    assertEquals(
        "Unavailable: these shards of authority-1 have no leader or no majority: 0. Start or"
            + " reconnect their machines; if data is lost, see docs/clusters/operate.md#two-of-three-replicas-lost.",
        new ClusterStatusReport(view(DOWN, DOWN, C)).lines().getLast());
  }

  @Test
  void reportsTablesAndJson() {
    ClusterStatusReport report = new ClusterStatusReport(view(A, B, DOWN));
    assertEquals(
        """
        machine  address  state        version
        a        a:1      voting       1.0
        b        b:1      voting       1.0
        c        c:1      unreachable  -

        shard  leader   term    position  followers
            0  a           2      100000  b (lag 10), c (down)

        c: connection refused
        Degraded: every shard of authority-1 has a leader. Do not stop another machine.\
        """,
        String.join("\n", report.lines()));
    assertEquals("degraded", report.json().path("status").asString());
    assertEquals("a", report.json().at("/shards/0/leader").asString());
    assertEquals("99990", report.json().at("/shards/0/replicas/1/position").asString());
    assertEquals("connection refused", report.json().at("/machines/2/problems/0").asString());
  }
}
