package io.meshpay.cluster.net;

import io.meshpay.protocol.value.PublicKey;
import org.jspecify.annotations.Nullable;

/**
 * What one side of a connection declares about itself.
 *
 * @param layout describes the machines and replicas; it must be equal on both sides
 * @param machine an index into the cluster's machines, or {@link #COMMAND}
 * @param epoch null if this side takes part in no epoch, and so uses no epoch-bound service
 */
public record Handshake(String clusterId, String layout, int machine, @Nullable Epoch epoch) {
  /** The machine index of a command, which calls machines but serves nothing. */
  public static final int COMMAND = -1;

  /** What two machines must share to work on the same shards. */
  public record Epoch(long number, int shards, PublicKey memberKey) {}

  /** Returns why the two sides may not communicate at all, or null if they may. */
  @Nullable String clusterMismatch(Handshake remote) {
    if (!clusterId.equals(remote.clusterId)) {
      return "it belongs to cluster %s, not to cluster %s; check the addresses in the cluster file"
          .formatted(remote.clusterId, clusterId);
    }
    if (!layout.equals(remote.layout)) {
      return "its layout is \"%s\", but the local one is \"%s\"; use the same cluster file everywhere"
          .formatted(remote.layout, layout);
    }
    return null;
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
