package io.meshpay.cluster.machine;

import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.admin.RunClaim.Verdict;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.machine.PeerMonitor.Report;
import io.meshpay.node.run.OperatorException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the other machines' reports whether this machine may take part in Raft. Every
 * machine must have responded or failed to, and each local shard needs another replica that accepts
 * this machine's data. That adds no delay, because a group cannot commit without a second replica.
 */
record Admission(
    List<String> machines, int self, Placement placement, IntFunction<@Nullable Report> reports) {
  /** Returns the evidence that this machine's data is outdated, or null. It can arrive late. */
  @Nullable String rejection() {
    for (int machine = 0; machine < machines.size(); machine++) {
      Report report = reports.apply(machine);
      if (report != null && report.verdict() != Verdict.ACCEPTED) {
        String evidence =
            report.verdict() == Verdict.REPLACED
                ? "is from before " + machines.get(self) + " was replaced"
                : "is empty, restored or copied: " + machines.get(self) + " has run on newer data";
        return evidence + ", according to " + machines.get(machine);
      }
    }
    return null;
  }

  /**
   * Returns why a group must not be founded with a replica that has never started, or null. All
   * founders must begin at the same position, and none can tell which one is right.
   */
  @Nullable String founderConflict(ReplicaStatus own) {
    for (int machine : placement.machinesOf(own.shard())) {
      Report report = reports.apply(machine);
      MachineStatus status = report == null ? null : report.status();
      ReplicaStatus other = status == null ? null : status.replica(own.shard());
      if (other != null
          && other.role() == ReplicaRole.STARTING
          && other.position() != own.position()) {
        return ("shard %d starts at position %d here, but at %d on %s. If this persists, stop the"
                + " machine that lacks data, and use `meshpay cluster replace` for it")
            .formatted(own.shard(), own.position(), other.position(), machines.get(machine));
      }
    }
    return null;
  }

  /**
   * Returns what this machine is waiting for, or null if it may start unless it has a {@link
   * #rejection}.
   *
   * @throws OperatorException if it never may
   */
  @Nullable String obstacle() throws OperatorException {
    List<String> problems = new ArrayList<>();
    List<String> mismatches = new ArrayList<>();
    boolean[] accepts = new boolean[machines.size()];
    boolean isComplete = true;
    for (int machine = 0; machine < machines.size(); machine++) {
      Report report = reports.apply(machine);
      if (report == null) {
        isComplete &= machine == self;
      } else if (report.status() != null) {
        accepts[machine] = true;
      } else {
        (report.isMismatch() ? mismatches : problems).add(report.problem());
      }
    }
    // A machine that disagrees with only a few others may be the one with the correct
    // configuration.
    if (mismatches.size() > machines.size() / 2) {
      throw OperatorException.configuration(
          "%s does not match the rest of its cluster: %s"
              .formatted(machines.get(self), mismatches.getFirst()));
    }
    boolean isWitnessed =
        placement.replicas() == 1
            || placement.shardsOf(self).stream()
                .allMatch(shard -> placement.machinesOf(shard).stream().anyMatch(m -> accepts[m]));
    if (isComplete && isWitnessed) {
      return null;
    }
    problems.addAll(0, mismatches);
    return "it is waiting for the other machines"
        + (problems.isEmpty() ? "" : ": " + problems.getFirst());
  }
}
