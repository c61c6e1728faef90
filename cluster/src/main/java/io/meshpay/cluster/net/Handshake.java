package io.meshpay.cluster.net;

import io.meshpay.protocol.value.PublicKey;
import org.jspecify.annotations.Nullable;

/**
 * What one side of a connection declares about itself.
 *
 * @param layout describes the machines and replicas, or is {@link #ANY_LAYOUT}
 * @param machine an index into the cluster's machines, or {@link #COMMAND}
 * @param machineId the id of that machine, which does not depend on the layout
 * @param epoch null if this side takes part in no epoch, and so uses no epoch-bound service
 */
public record Handshake(
    String clusterId, String layout, int machine, int machineId, @Nullable Epoch epoch) {
  /** The machine index of a command, which calls machines but serves nothing. */
  public static final int COMMAND = -1;

  /** The layout of a command that exchanges no indexes with the machines. */
  public static final String ANY_LAYOUT = "";

  /** What two machines must share to work on the same shards. */
  public record Epoch(long number, int shards, PublicKey memberKey) {}

  /** Returns why the two sides may not communicate at all, or null if they may. */
  @Nullable String clusterMismatch(Handshake remote) {
    if (!clusterId.equals(remote.clusterId)) {
      return "it belongs to cluster %s, not to cluster %s; check the addresses in the cluster file"
          .formatted(remote.clusterId, clusterId);
    }
    if (needsLayoutOf(remote) && !layout.equals(remote.layout)) {
      return "its layout is \"%s\", but the local one is \"%s\"; %s"
          .formatted(
              remote.layout,
              layout,
              machine == COMMAND
                  ? "run the command on a machine that votes in the current epoch"
                  : "use the same cluster file everywhere");
    }
    return null;
  }

  /** The machines change with the epoch, and those of different epochs exchange only ids. */
  private boolean needsLayoutOf(Handshake remote) {
    if (machine == COMMAND || remote.machine == COMMAND) {
      return !layout.equals(ANY_LAYOUT) && !remote.layout.equals(ANY_LAYOUT);
    }
    return epoch != null && remote.epoch != null && epoch.number == remote.epoch.number;
  }

  /** Returns why the two sides may not use epoch-bound services, or null if they may. */
  @Nullable String epochMismatch(Handshake remote) {
    Epoch theirs = remote.epoch;
    if (epoch == null || theirs == null) {
      return (epoch == null ? "this process" : "it") + " does not take part in an epoch";
    }
    if (epoch.number != theirs.number) {
      return ("it is in epoch %d, but this machine is in epoch %d; if no committee change is in"
              + " progress, check the committee files")
          .formatted(theirs.number, epoch.number);
    }
    if (epoch.shards != theirs.shards) {
      return "its shard count is %d, but the local one is %d; use the same cluster file everywhere"
          .formatted(theirs.shards, epoch.shards);
    }
    if (!epoch.memberKey.equals(theirs.memberKey)) {
      return "its member key is %s, but the local one is %s; all machines need the same key file"
          .formatted(theirs.memberKey.toHex(), epoch.memberKey.toHex());
    }
    return null;
  }
}
