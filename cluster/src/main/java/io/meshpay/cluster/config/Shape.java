package io.meshpay.cluster.config;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.ShardMap;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The size of a cluster in one epoch. An approval fixes it for the next epoch, and each machine
 * stores it in the epoch's folder before it opens that epoch.
 *
 * @param cluster the epoch's machines and replica count, or null if they are still those with which
 *     the cluster was created. Only null can be written before format level 3
 */
public record Shape(int shards, @Nullable ClusterFile cluster) {
  /** Set in the encoded shard count if a cluster file follows. */
  private static final int HAS_CLUSTER = 0x80;

  public Shape {
    FieldReader.require(
        shards >= 1 && shards <= ShardMap.SHARDS_MAX, "the shard count is out of range");
  }

  /** Returns whether a machine takes part in the epoch. */
  public boolean includes(Machine machine) {
    return cluster == null ? !machine.isAdded() : cluster.lists(machine.id());
  }

  /** Returns the epoch's cluster file, given that of a machine in the previous epoch. */
  public ClusterFile clusterAfter(ClusterFile previous) {
    return cluster == null ? previous : cluster;
  }

  /** Returns whether both place the same replicas on the same machines, at whatever addresses. */
  public boolean isSameAs(Shape other) {
    return toString().equals(other.toString());
  }

  @Override
  public String toString() {
    return "a shard count of " + shards + (cluster == null ? "" : " (" + cluster.layout() + ")");
  }

  public static Shape read(FieldReader in) {
    int first = in.u8();
    if ((first & HAS_CLUSTER) == 0) {
      return new Shape(first, null);
    }
    try {
      String toml = new String(in.bytes(), StandardCharsets.UTF_8);
      return new Shape(first - HAS_CLUSTER, ClusterFile.parse(toml, "its cluster file"));
    } catch (OperatorException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  public FieldWriter write(FieldWriter out) {
    return cluster == null ? out.u8(shards) : out.u8(shards | HAS_CLUSTER).text(cluster.toToml());
  }
}
