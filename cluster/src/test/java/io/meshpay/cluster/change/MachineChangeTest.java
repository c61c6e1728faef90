package io.meshpay.cluster.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.epoch.Membership;
import io.meshpay.cluster.change.TestCluster.Next;
import io.meshpay.cluster.change.TestCluster.Node;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Shape;
import io.meshpay.core.change.member.ApprovalFiles;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.testing.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Adds and removes machines, which stop and restart between any two steps. */
@Tag("slow")
final class MachineChangeTest {
  private final Random random = Seed.random();

  /** By epoch, the layout, shard count and key with which any machine has opened it. */
  private final Map<Long, String> opened = new HashMap<>();

  @TempDir private Path root;

  @SuppressWarnings("NullAway.Init") // Each test begins with start().
  private TestCluster cluster;

  private Node start() throws Exception {
    cluster = new TestCluster(Files.createTempDirectory(root, "cluster"));
    opened.clear();
    for (Node node : cluster.nodes) {
      open(node);
    }
    return cluster.nodes.getFirst();
  }

  private static Path clusterFile(Node node) {
    return Objects.requireNonNull(node.config.cluster()).file();
  }

  private static List<String> names(List<Node> nodes) {
    return nodes.stream().map(each -> each.self.name()).toList();
  }

  private static ShapeChange change(
      List<Node> added, List<Node> removed, @Nullable Integer replicas) {
    return new ShapeChange(names(added), names(removed), null, replicas);
  }

  /** Opens a machine. Two sets of groups in one epoch could vote twice with its key. */
  private void open(Node node) throws Exception {
    Membership membership = node.open();
    if (!IdleAssembly.isNeeded(node.config, membership)) {
      ClusterFile file = MachineConfig.read(node.config).cluster();
      assertTrue(file.lists(node.self.id()), node.toString());
      String shape = file.layout() + "; " + node.shards() + "; " + membership.key();
      assertEquals(opened.computeIfAbsent(membership.committee().epoch(), _ -> shape), shape);
    }
  }

  private void step(Node node) throws Exception {
    node.sync().round();
    if (node.sync().epochs().next() != null) {
      open(node);
    }
  }

  private void settle() throws Exception {
    for (int round = 0; round < 6; round++) {
      for (Node node : cluster.nodes.stream().filter(Node::isRunning).toList()) {
        step(node);
      }
    }
  }

  /** Runs, stops and restarts random machines. */
  private void disturb(List<Node> nodes) throws Exception {
    for (int count = random.nextInt(12); count > 0; count--) {
      Node node = nodes.get(random.nextInt(nodes.size()));
      if (!node.isRunning()) {
        open(node);
      } else if (random.nextInt(3) == 0) {
        node.stop();
      } else {
        step(node);
      }
    }
  }

  private void heal(List<Node> nodes) throws Exception {
    for (Node node : nodes) {
      if (!node.isRunning()) {
        open(node);
      }
    }
    settle();
  }

  /** Seals the published approval, and stores the next epoch on the primary, as a change does. */
  private Committee apply(Committee base, ChangePlan plan) throws Exception {
    Node primary = Objects.requireNonNull(cluster.primary);
    Approval approval = ApprovalFiles.find(cluster.replicated(base.epoch()), plan);
    assertNotNull(approval, "the approval is not published");
    Next next =
        TestCluster.seal(
            base,
            primary.keys.load(base.members().getFirst().key()),
            Objects.requireNonNull(approval.nextKey()));
    Shape shape =
        Objects.requireNonNull(primary.sync().offers().chosenBy(next.committee())).shape();
    primary.sync().epochs().install(next.committee(), shape, next.opening(), next.state(), null);
    return next.committee();
  }

  private void assertRuns(Committee committee, List<Node> members, List<Node> removed)
      throws Exception {
    for (Node node : members) {
      Membership membership = node.open();
      assertFalse(IdleAssembly.isNeeded(node.config, membership), node.toString());
      assertEquals(committee.members().getFirst().key(), membership.key(), node.toString());
      assertEquals(List.of(node.config.key()), node.keyFiles());
      List<Machine> machines = members.stream().map(each -> each.self).toList();
      assertEquals(machines, ClusterFile.read(clusterFile(node)).machines());
      assertEquals(
          machines.stream().map(Machine::client).toList(), membership.committee().machines(0));
    }
    for (Node node : removed) {
      assertTrue(
          Objects.requireNonNull(MachineEpochs.stored(node.config, node.open())).isRemoved(),
          node.toString());
      assertEquals(List.of(), node.keyFiles());
    }
  }

  @Test
  void everyChangeOfMachinesCompletesWithOneShapePerEpoch() throws Exception {
    for (int round = 0; round < 2 * Seed.ROUNDS; round++) {
      var _ = start();
      cluster.finalizeUpgrade();
      Committee committee = cluster.genesis;
      List<Node> members = new ArrayList<>(cluster.nodes);
      for (int epoch = 0; epoch < 3; epoch++) {
        committee = changeAtRandom(committee, members);
      }
    }
  }

  private Committee changeAtRandom(Committee base, List<Node> members) throws Exception {
    Node source = members.get(random.nextInt(members.size()));
    cluster.primary = members.get(random.nextInt(members.size()));
    List<Node> added = new ArrayList<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      added.add(cluster.add(source, "host-" + cluster.nodes.size()));
    }
    List<Node> removed = new ArrayList<>(members);
    Collections.shuffle(removed, random);
    removed =
        removed.subList(
            0, random.nextInt(Math.min(members.size(), members.size() + added.size() - 1) + 1));
    members.removeAll(removed);
    members.addAll(added);
    int replicas = members.size() < 3 || random.nextInt(4) == 0 ? 1 : 3;
    ChangePlan plan = TestCluster.plan(base, 1);
    var _ = source.approve(change(added, removed, replicas), plan);
    disturb(cluster.nodes);
    heal(cluster.nodes);
    disturb(cluster.nodes);
    heal(List.of(cluster.primary));
    Committee next = apply(base, plan);
    open(cluster.primary);
    disturb(cluster.nodes);
    heal(cluster.nodes);
    assertRuns(
        next, members, cluster.nodes.stream().filter(each -> !members.contains(each)).toList());
    return next;
  }

  @Test
  void aNewMachineThatNeverStartsHoldsBackOnlyAShardThatNeedsIt() throws Exception {
    Node first = start();
    cluster.finalizeUpgrade();
    Node absent = cluster.add(first, "absent");
    ChangePlan unreplicated = TestCluster.plan(cluster.genesis, 1);
    var _ = first.approve(change(List.of(absent), List.of(), 1), unreplicated);
    settle();
    assertNull(ApprovalFiles.find(cluster.replicated(cluster.genesis.epoch()), unreplicated));

    ChangePlan replicated = TestCluster.plan(cluster.genesis, 2);
    var _ = first.approve(change(List.of(absent), List.of(), 3), replicated);
    settle();
    assertEquals("", first.sync().obstacle());
    cluster.nodes.get(2).stop();
    settle();
    assertEquals(
        "its next epoch needs machines that are not ready: c, machine-1", first.sync().obstacle());
    Committee next = apply(cluster.genesis, replicated);
    heal(cluster.nodes);
    assertRuns(next, cluster.nodes, List.of());
  }

  @Test
  void aSupersededDirectoryOfTheSameMachineNeverRuns() throws Exception {
    Node first = start();
    cluster.finalizeUpgrade();
    Node earlier = cluster.add(first, "twice");
    Node later = cluster.add(first, "twice");
    assertEquals(earlier.self.name(), later.self.name());
    ChangePlan plan = TestCluster.plan(cluster.genesis, 1);
    var _ = first.approve(change(List.of(later), List.of(), null), plan);
    heal(cluster.nodes);
    Committee next = apply(cluster.genesis, plan);
    settle();
    assertRuns(
        next,
        cluster.nodes.stream().filter(each -> !each.equals(earlier)).toList(),
        List.of(earlier));

    Files.writeString(clusterFile(earlier), Files.readString(clusterFile(later)));
    assertRefused(
        "another machine named",
        () -> MachineConfig.read(earlier.config).readIdentity(earlier.config.data()));
  }

  @Test
  void aLostListOfMachinesIsNotTakenForTheFirstOne() throws Exception {
    Node first = start();
    cluster.finalizeUpgrade();
    ChangePlan plan = TestCluster.plan(cluster.genesis, 1);
    var _ = first.approve(change(List.of(cluster.add(first, "fourth")), List.of(), null), plan);
    heal(cluster.nodes);
    assertEquals(4, Objects.requireNonNull(ClusterApproval.approved(first.config, plan)).shards());
    Committee next = apply(cluster.genesis, plan);
    settle();
    Files.delete(first.sync().epochs().filesOf(next.epoch()).resolve(ClusterFile.NAME));
    assertRefused("cluster.toml is missing", () -> first.approve(TestCluster.plan(next, 2), null));
  }

  @Test
  void aRefusedChangeLeavesNoApproval() throws Exception {
    Node first = start();
    ChangePlan plan = TestCluster.plan(cluster.genesis, 1);
    List<Node> last = List.of(cluster.nodes.getLast());
    assertRefused("meshpay cluster finalize", () -> cluster.add(first, "early"));
    assertRefused(
        "meshpay cluster finalize", () -> first.approve(change(List.of(), last, 1), plan));
    cluster.finalizeUpgrade();
    assertRefused("must be from 3", () -> first.approve(change(List.of(), last, null), plan));
    assertRefused(
        "prepared here are: none", () -> first.approve(change(last, List.of(), null), plan));
    assertRefused("is already in the cluster", () -> cluster.add(first, "b"));
    ChangePlan atLast =
        new ChangePlan(
            plan.committeeId(),
            plan.epoch(),
            2,
            plan.coordinator(),
            List.of(new ChangePlan.Member("authority-1", new Endpoint("c", 7400), 1, null)),
            plan.gateways(),
            plan.retired(),
            plan.tokens());
    assertRefused(
        "whose machine would be removed", () -> first.approve(change(List.of(), last, 1), atLast));
    assertEquals(List.of(), first.sync().epochs().changeFiles().list());
    assertEquals(List.of(first.config.key()), first.keyFiles());
  }

  private static void assertRefused(String reason, Executable command) {
    String message = String.valueOf(assertThrows(OperatorException.class, command).getMessage());
    assertTrue(message.contains(reason), message);
  }
}
