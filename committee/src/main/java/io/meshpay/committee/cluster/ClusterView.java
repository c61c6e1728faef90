package io.meshpay.committee.cluster;

import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.text.SavedText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster, put together from its machines' own reports. Shards are judged in the
 * newest epoch that any machine reports.
 *
 * @param replies one for each machine, in the order of the cluster file
 */
record ClusterView(ClusterFile cluster, List<Reply> replies) {
  /**
   * A follower that lags by more changes is still catching up. The machines answer at slightly
   * different times, so a busy follower always seems to lag a little.
   */
  static final long LAG_CHANGES_MAX = 50_000;

  static final int NO_LEADER = -1;

  private static final String VOTING = "voting";

  /**
   * @param status null if the machine did not answer
   * @param failure why it did not, or why its status is misleading; otherwise empty
   */
  record Reply(@Nullable MachineStatus status, String failure) {}

  /** The verdict of {@code cluster status}. */
  enum Health {
    HEALTHY(ExitCode.DONE),
    DEGRADED(ExitCode.REFUSED),
    UNAVAILABLE(ExitCode.NO_QUORUM);

    final int exitCode;

    Health(int exitCode) {
      this.exitCode = exitCode;
    }
  }

  String name(int machine) {
    return cluster.machines().get(machine).name();
  }

  @Nullable MachineStatus status(int machine) {
    return replies.get(machine).status();
  }

  /** Returns the status of a machine in the newest epoch, or null if none answered. */
  private @Nullable MachineStatus newest() {
    return replies.stream()
        .flatMap(reply -> Stream.ofNullable(reply.status()))
        .max(Comparator.comparingLong(MachineStatus::epoch).thenComparingInt(MachineStatus::shards))
        .orElse(null);
  }

  /** Returns the newest epoch, or -1 if no machine answered. */
  long epoch() {
    MachineStatus newest = newest();
    return newest == null ? -1 : newest.epoch();
  }

  /** Returns the shard count, or 0 if no machine knows it. */
  int shards() {
    MachineStatus newest = newest();
    return newest == null ? 0 : newest.shards();
  }

  List<Integer> machinesOf(int shard) {
    return cluster.placement(shards()).machinesOf(shard);
  }

  @Nullable ReplicaStatus replica(int machine, int shard) {
    MachineStatus status = status(machine);
    return status == null || status.epoch() != epoch() ? null : status.replica(shard);
  }

  /** Returns the machine that leads a shard. A deposed leader may still claim an older term. */
  int leader(int shard) {
    int leader = NO_LEADER;
    long term = -1;
    for (int machine : machinesOf(shard)) {
      ReplicaStatus replica = replica(machine, shard);
      if (replica != null && replica.role() == ReplicaRole.LEADER && replica.term() > term) {
        leader = machine;
        term = replica.term();
      }
    }
    return leader;
  }

  /** Returns the leader's replica, or null if the shard has no leader. */
  @Nullable ReplicaStatus leading(int shard) {
    int leader = leader(shard);
    return leader == NO_LEADER ? null : replica(leader, shard);
  }

  /** Returns how many changes a replica lacks, or 0 if that is unknown. */
  long lag(int machine, int shard) {
    ReplicaStatus leading = leading(shard);
    ReplicaStatus replica = replica(machine, shard);
    return leading == null || replica == null
        ? 0
        : Math.max(0, leading.position() - replica.position());
  }

  /** Returns whether a replica is running as a member of its group, under its current identity. */
  boolean isInService(int machine, int shard) {
    MachineStatus status = status(machine);
    ReplicaStatus replica = replica(machine, shard);
    ReplicaStatus leading = leading(shard);
    return status != null
        && replica != null
        && replica.role().isInService()
        && (leading == null || leading.peers().contains(status.peerId()));
  }

  /**
   * Returns whether a shard has a leader, and a majority in service apart from the machine {@code
   * without}.
   */
  boolean hasMajority(int shard, int without) {
    int leader = leader(shard);
    long inService =
        machinesOf(shard).stream()
            .filter(machine -> machine != without && isInService(machine, shard))
            .count();
    return leader != NO_LEADER && inService >= cluster.placement(shards()).majority();
  }

  /** Returns the shards that cannot commit. */
  List<Integer> unavailableShards() {
    return IntStream.range(0, shards()).filter(shard -> !hasMajority(shard, -1)).boxed().toList();
  }

  /** Returns the shards whose leader is not the one that spreads the load evenly. */
  List<Integer> displacedShards() {
    return IntStream.range(0, shards())
        .filter(shard -> shards() > 1 && leader(shard) != machinesOf(shard).getFirst())
        .boxed()
        .toList();
  }

  /** Returns what is wrong with a machine; empty if nothing is. */
  List<String> problems(int machine) {
    MachineStatus status = status(machine);
    if (status == null || !replies.get(machine).failure().isEmpty()) {
      return List.of(replies.get(machine).failure());
    }
    if (status.epoch() != epoch()) {
      return List.of("it is still in epoch %d, not in epoch %d".formatted(status.epoch(), epoch()));
    }
    List<String> problems = new ArrayList<>();
    for (int shard = 0; shard < shards(); shard++) {
      String problem = machinesOf(shard).contains(machine) ? problem(machine, shard) : null;
      if (problem != null) {
        problems.add("shard " + shard + ": " + problem);
      }
    }
    if (!status.state().equalsIgnoreCase(VOTING)) {
      problems.add(status.reason().isEmpty() ? "it is not voting" : status.reason());
    }
    return List.copyOf(problems);
  }

  private @Nullable String problem(int machine, int shard) {
    ReplicaStatus replica = replica(machine, shard);
    if (replica == null) {
      return "no replica is running";
    }
    if (!replica.role().isInService()) {
      return lowerCase(replica.role())
          + (replica.problem().isEmpty() ? "" : ", " + replica.problem());
    }
    if (!replica.problem().isEmpty()) {
      return replica.problem();
    }
    if (!isInService(machine, shard)) {
      return "the leader does not count this replica as a member";
    }
    if (leader(shard) != NO_LEADER && replica.leader() != leader(shard)) {
      return "it does not follow the leader";
    }
    long lag = lag(machine, shard);
    return lag > LAG_CHANGES_MAX
        ? String.format(Locale.ROOT, "catching up, %,d changes behind", lag)
        : null;
  }

  Health health() {
    if (shards() == 0 || !unavailableShards().isEmpty()) {
      return Health.UNAVAILABLE;
    }
    return IntStream.range(0, replies.size()).allMatch(machine -> problems(machine).isEmpty())
        ? Health.HEALTHY
        : Health.DEGRADED;
  }

  /** Returns one line on what keeps the cluster from being healthy. */
  String progress() {
    for (int machine = 0; machine < replies.size(); machine++) {
      List<String> problems = problems(machine);
      if (!problems.isEmpty()) {
        String more = problems.size() == 1 ? "" : " (and %d more)".formatted(problems.size() - 1);
        return SavedText.printable(name(machine) + ": " + problems.getFirst() + more);
      }
    }
    return "the leaders are changing";
  }

  static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
