package io.meshpay.committee.cluster;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.cluster.admin.AdminRequest;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay cluster handover}: moves the leadership of shards without an election timeout. */
@Command(
    name = "handover",
    description = {
      "Move the leadership of shards to other machines, for example before maintenance.",
      "",
      "By default, the machine of --config hands over every shard that it leads. A leader first"
          + " completes the requests that it has accepted."
    },
    footer = {
      "",
      "Exit codes: 0 success, 1 refused, 2 usage error, 3 a shard has no leader or a machine is"
          + " unreachable."
    })
final class ClusterHandoverCommand extends ClusterSubcommand {
  /** How long the new leaders may take to serve, after the old ones have confirmed. */
  private static final long TAKEOVER_SECONDS = 30;

  @Mixin MachineOption machine;

  @Option(
      names = "--from",
      paramLabel = "MACHINE",
      description = "Hand over the shards that this machine leads.")
  @Nullable String from;

  @Option(
      names = "--shard",
      paramLabel = "N",
      description = "Hand over only this shard, whichever machine leads it.")
  @Nullable Integer onlyShard;

  @Option(
      names = "--to",
      paramLabel = "MACHINE",
      description = "The machine that takes over. Default: any follower that is in service.")
  @Nullable String to;

  @Option(
      names = "--balance",
      description = "Instead, return every shard to its preferred leader, to spread the load.")
  boolean isBalancing;

  /**
   * One shard's change of leader; the target may be any machine.
   *
   * @param term the term in which the source leads
   */
  record Move(int shard, int source, long term, int target) {
    /** Returns whether a later term has a leader, so that waiting longer changes nothing. */
    boolean hasEnded(ClusterView view) {
      ReplicaStatus leading = shard < view.shards() ? view.leading(shard) : null;
      return isDone(view) || (leading != null && leading.term() > term);
    }

    boolean isDone(ClusterView view) {
      int leader = shard < view.shards() ? view.leader(shard) : ClusterView.NO_LEADER;
      return target == AdminRequest.Handover.ANY_MACHINE
          ? leader != ClusterView.NO_LEADER && leader != source
          : leader == target;
    }
  }

  @Override
  protected int run(Output output)
      throws CommandFailure, OperatorException, IOException, InterruptedException {
    if (isBalancing && (from != null || to != null || onlyShard != null)) {
      throw CommandFailure.usage("--balance cannot be combined with --from, --to or --shard");
    }
    if (from != null && onlyShard != null) {
      throw CommandFailure.usage("use either --from or --shard");
    }
    MachineConfig config = machine.read();
    ClusterFile cluster = config.cluster();
    int source = from == null ? config.index() : MachineOption.indexOf(cluster, "--from", from);
    int target =
        to == null ? AdminRequest.Handover.ANY_MACHINE : MachineOption.indexOf(cluster, "--to", to);
    if (cluster.replicas() == 1) {
      throw CommandFailure.refused(
          "REFUSED", "each shard has only one replica, so no other machine can lead it");
    }
    try (ClusterConnection connection = new ClusterConnection(config)) {
      List<Move> moves = plan(connection.survey(), source, target);
      for (Move move : moves) {
        var _ =
            connection.command(
                move.source(), new AdminRequest.Handover(move.shard(), move.target()));
      }
      ClusterView view =
          connection.await(
              each -> moves.stream().allMatch(move -> move.hasEnded(each)),
              TAKEOVER_SECONDS,
              progress());
      requireDone(view, moves);
      if (!isBalancing) {
        suspendClaims(connection, view, source, target);
      }
      report(view, moves, source, output);
      return ExitCode.DONE;
    }
  }

  /** Tells preferred leaders that were not leading to leave their shards where they are now. */
  private void suspendClaims(
      ClusterConnection connection, ClusterView view, int source, int target) {
    for (int shard = 0; shard < view.shards(); shard++) {
      int preferred = view.machinesOf(shard).getFirst();
      if ((onlyShard == null ? preferred == source : shard == onlyShard)
          && preferred != view.leader(shard)
          && view.status(preferred) != null) {
        try {
          var _ = connection.command(preferred, new AdminRequest.Handover(shard, target));
        } catch (CommandFailure _) {
          // A follower refuses the handover, but remembers it.
        }
      }
    }
  }

  static void requireDone(ClusterView view, List<Move> moves) throws CommandFailure {
    for (Move move : moves) {
      if (!move.hasEnded(view)) {
        throw CommandFailure.noQuorum(
            "the new leader of shard %d is not serving after %d s; see `meshpay cluster status`"
                .formatted(move.shard(), TAKEOVER_SECONDS));
      }
      if (!move.isDone(view)) {
        throw CommandFailure.refused(
            "REFUSED",
            ("shard %d was handed over, but another handover or an election has since made %s its"
                    + " leader. Repeat the command if you still need it")
                .formatted(move.shard(), view.name(view.leader(move.shard()))));
      }
    }
  }

  /** Returns the necessary moves, and refuses all of them if one is impossible. */
  private List<Move> plan(ClusterView view, int source, int target) throws CommandFailure {
    if (view.shards() == 0) {
      throw CommandFailure.noQuorum("no machine is reachable and in service; " + view.progress());
    }
    if (onlyShard != null) {
      requireRange("--shard", onlyShard, 0, view.shards() - 1);
    }
    List<Move> moves = new ArrayList<>();
    for (int shard = 0; shard < view.shards(); shard++) {
      int leader = view.leader(shard);
      boolean isConcerned =
          onlyShard != null
              ? shard == onlyShard
              : isBalancing || view.machinesOf(shard).contains(source);
      if (isConcerned && !view.hasMajority(shard, -1)) {
        throw CommandFailure.noQuorum(
            ("shard %d has no leader or no majority. An election may be in progress, so repeat the"
                    + " command; if it fails again, see `meshpay cluster status`")
                .formatted(shard));
      }
      int wanted = isBalancing ? view.machinesOf(shard).getFirst() : target;
      if (isConcerned
          && leader != wanted
          && (onlyShard != null || isBalancing || leader == source)) {
        requireCandidate(view, shard, wanted);
        long term = Objects.requireNonNull(view.leading(shard)).term();
        moves.add(new Move(shard, leader, term, wanted));
      }
    }
    return moves;
  }

  private static void requireCandidate(ClusterView view, int shard, int target)
      throws CommandFailure {
    if (target != AdminRequest.Handover.ANY_MACHINE && !view.isInService(target, shard)) {
      throw CommandFailure.refused(
          "REFUSED",
          "%s has no replica of shard %d in service, so nothing was handed over; see `meshpay cluster status`"
              .formatted(view.name(target), shard));
    }
  }

  private void report(ClusterView view, List<Move> moves, int source, Output output) {
    ObjectNode json = Output.object().put("status", "done");
    ArrayNode list = json.putArray("handovers");
    List<String> lines = new ArrayList<>();
    for (Move move : moves) {
      String former = view.name(move.source());
      String leader = view.name(view.leader(move.shard()));
      list.addObject().put("shard", move.shard()).put("from", former).put("to", leader);
      lines.add("Shard %d: %s has handed over to %s.".formatted(move.shard(), former, leader));
    }
    if (moves.isEmpty()) {
      lines.add("No shard needs to be handed over.");
      if (onlyShard == null
          && !isBalancing
          && IntStream.range(0, view.shards()).noneMatch(shard -> view.leader(shard) == source)) {
        lines.add(
            "%s leads none. To move another machine's shards, use --from or --shard."
                .formatted(view.name(source)));
      }
    }
    output.result(json, lines);
  }
}
