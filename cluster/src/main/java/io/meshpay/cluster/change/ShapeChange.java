package io.meshpay.cluster.change;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.cluster.config.Machine;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.cluster.config.Shape;
import io.meshpay.cluster.config.ShardCapacity;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.ShardMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What an operator wants to change about a cluster with the next epoch.
 *
 * @param added the names of {@link PreparedMachines}
 * @param shards null for one per machine if the number of machines changes, otherwise unchanged
 * @param replicas null to keep the count
 */
public record ShapeChange(
    List<String> added,
    List<String> removed,
    @Nullable Integer shards,
    @Nullable Integer replicas) {

  public boolean isEmpty() {
    return shards == null && !altersMachines();
  }

  private boolean altersMachines() {
    return !added.isEmpty() || !removed.isEmpty() || replicas != null;
  }

  /** Refuses what release 1.2.0 could not read after a rollback. */
  public static void requireFinalized(AuthorityConfig config) throws OperatorException {
    if (!new FormatLevelFile(config.data()).read().allows(FormatLevel.V1_3)) {
      throw OperatorException.refused(
          ("the machines and replicas of %s cannot change yet, because release 1.2.0 could not run"
                  + " the result. Upgrade every machine, then run `meshpay cluster finalize`")
              .formatted(config.name()));
    }
  }

  /** Returns the shape of the epoch that a plan ends. */
  public static Shape current(MachineConfig machine, ChangePlan plan)
      throws OperatorException, IOException {
    Path folder = EpochStore.read(machine.authority()).directories().folder(plan.epoch());
    if (!ClusterLayout.hasShards(folder)) {
      throw OperatorException.configuration(
          "%s does not run epoch %d. Approve the plan on a machine that `meshpay cluster status` shows as voting"
              .formatted(machine.self().name(), plan.epoch()));
    }
    return machine.shape(folder);
  }

  /**
   * Returns the shape of the epoch that a plan starts. It changes nothing.
   *
   * @throws OperatorException if the cluster could not run in that shape
   */
  public Shape resolve(MachineConfig machine, ChangePlan plan)
      throws OperatorException, IOException {
    Shape current = current(machine, plan);
    ClusterFile next = altersMachines() ? nextCluster(machine, plan) : machine.cluster();
    int machines = next.machines().size();
    int count =
        Objects.requireNonNullElse(
            shards, machines == machine.cluster().machines().size() ? current.shards() : machines);
    if (count < 1 || count > ShardMap.SHARDS_MAX) {
      throw OperatorException.configuration(
          "the shard count must be from 1 to %d, but is %d".formatted(ShardMap.SHARDS_MAX, count));
    }
    ShardCapacity.require(machine.authority(), count);
    return new Shape(count, next.equals(machine.cluster()) ? current.cluster() : next);
  }

  private ClusterFile nextCluster(MachineConfig machine, ChangePlan plan)
      throws OperatorException, IOException {
    requireFinalized(machine.authority());
    ClusterFile current = machine.cluster();
    List<Machine> machines = new ArrayList<>(current.machines());
    for (String name : new LinkedHashSet<>(removed)) {
      machines.remove(find(name, current.machines(), "the cluster's machines are"));
    }
    List<Machine> prepared = new PreparedMachines(machine.authority()).list();
    for (String name : new LinkedHashSet<>(added)) {
      machines.add(
          find(
              name,
              prepared,
              "approve the plan on the machine on which you ran `meshpay cluster add` in this epoch. The machines prepared here are"));
    }
    ClusterFile next;
    try {
      next = current.with(machines, Objects.requireNonNullElse(replicas, current.replicas()));
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration("in the next epoch, " + e.getMessage());
    }
    requireEndpoint(plan, current, next);
    return next;
  }

  private static Machine find(String name, List<Machine> machines, String advice)
      throws OperatorException {
    List<String> names = machines.stream().map(Machine::name).toList();
    if (!names.contains(name)) {
      throw OperatorException.configuration(
          "there is no machine named %s; %s: %s"
              .formatted(name, advice, names.isEmpty() ? "none" : String.join(", ", names)));
    }
    return machines.get(names.indexOf(name));
  }

  /** The endpoint is the one address that every client learns from the change. */
  private static void requireEndpoint(ChangePlan plan, ClusterFile current, ClusterFile next)
      throws OperatorException {
    for (ChangePlan.Member member : plan.members()) {
      if (member.name().equals(current.member())
          && current.clients().contains(member.endpoint())
          && !next.clients().contains(member.endpoint())) {
        throw OperatorException.configuration(
            ("the plan gives %s the endpoint %s, whose machine would be removed. Set its \"endpoint\""
                    + " to %s in the committee file from which the plan is made, and make a new plan")
                .formatted(member.name(), member.endpoint(), next.clients().getFirst()));
      }
    }
  }
}
