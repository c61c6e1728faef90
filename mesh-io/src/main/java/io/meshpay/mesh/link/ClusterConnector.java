package io.meshpay.mesh.link;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.transport.FrameReceiver;
import io.netty.util.NetUtil;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Opens a {@link ClusterLink} to each authority for which the committee lists machines, and an
 * ordinary link to every other node. Confined to its owner's event loop, on which the target must
 * also deliver frames; see {@link io.meshpay.mesh.MeshNetwork#confinedTo}.
 */
public final class ClusterConnector implements LinkConnector {
  /** Which machine of a cluster gets a frame. */
  public enum Routing {
    /** The leader of the shard of the frame's account. */
    BY_ACCOUNT,
    /**
     * Always the primary. This suits peers, whose requests get reserved capacity only on the
     * connection that carries their heartbeats.
     */
    TO_PRIMARY
  }

  /** A member chooses its machines' names, and must not be able to occupy all worker threads. */
  private static final int LOOKUPS_MAX = 4;

  private final LinkConnector target;
  private final Committee committee;
  private final Routing routing;
  private final Context context;
  private final RandomGenerator random;

  /** By authority, the machine that the next link tries first. */
  private final Map<Integer, Integer> firstMachines = new HashMap<>();

  /** By authority, the number of unfinished name lookups. */
  private final Map<Integer, Integer> lookups = new HashMap<>();

  /**
   * Creates a connector.
   *
   * @param random spreads the first connections of many clients over the machines
   */
  public ClusterConnector(
      LinkConnector target,
      Committee committee,
      Routing routing,
      Context context,
      RandomGenerator random) {
    this.target = target;
    this.committee = committee;
    this.routing = routing;
    this.context = context;
    this.random = random;
  }

  @Override
  public Future<CloseableLink> connectTcp(
      int node, InetSocketAddress address, FrameReceiver receiver) {
    return isCluster(node)
        ? open(node, true, receiver)
        : target.connectTcp(node, address, receiver);
  }

  @Override
  public Future<CloseableLink> connectUdp(
      int node, InetSocketAddress address, FrameReceiver receiver) {
    return isCluster(node)
        ? open(node, false, receiver)
        : target.connectUdp(node, address, receiver);
  }

  @Override
  public Medium medium(int node) {
    return isCluster(node) ? Medium.SELF_MONITORED : target.medium(node);
  }

  @Override
  public ClusterConnector forCommittee(Committee next) {
    return new ClusterConnector(target.forCommittee(next), next, routing, context, random);
  }

  private boolean isCluster(int node) {
    return committee.member(node) != null && !committee.machines(node).isEmpty();
  }

  private Future<CloseableLink> open(int node, boolean isTcp, FrameReceiver receiver) {
    List<Endpoint> endpoints = new ArrayList<>(committee.machines(node));
    int machines = endpoints.size();
    // The member's own endpoint is the last resort, for a client that cannot reach the machines.
    Endpoint shared = committee.members().get(node).endpoint();
    if (!shared.isAnywhere() && !endpoints.contains(shared)) {
      endpoints.add(shared);
    }
    // Each link starts with another machine, because the previous one may have failed.
    int first =
        firstMachines.compute(
            node, (_, last) -> last == null ? random.nextInt(machines) : (last + 1) % machines);
    ClusterLink.Dialer dialer =
        (machine, connection) ->
            resolve(node, endpoints.get(machine))
                .compose(address ->
                    isTcp
                        ? target.connectTcp(node, address, connection)
                        : target.connectUdp(node, address, connection));
    ShardLeaders leaders = new ShardLeaders(committee, node);
    return new ClusterLink(endpoints.size(), leaders, routing, isTcp, dialer, context, receiver)
        .open(first);
  }

  /** Resolves on a worker thread, because a DNS lookup may block. */
  private Future<InetSocketAddress> resolve(int node, Endpoint endpoint) {
    if (NetUtil.isValidIpV4Address(endpoint.host())
        || NetUtil.isValidIpV6Address(endpoint.host())) {
      return Future.succeededFuture(new InetSocketAddress(endpoint.host(), endpoint.port()));
    }
    if (lookups.getOrDefault(node, 0) >= LOOKUPS_MAX) {
      return Future.failedFuture(new IOException("earlier name lookups have not finished"));
    }
    lookups.merge(node, 1, Integer::sum);
    return context
        .executeBlocking(() -> new InetSocketAddress(endpoint.host(), endpoint.port()), false)
        .andThen(_ -> lookups.merge(node, -1, Integer::sum));
  }
}
