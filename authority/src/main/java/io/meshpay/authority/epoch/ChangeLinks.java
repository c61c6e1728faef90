package io.meshpay.authority.epoch;

import io.meshpay.core.change.net.AuthoritySender;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.fair.Limit;
import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The TCP connections over which an authority or a coordinator sends the requests of a committee
 * change to members of any epoch. A connection is opened by the first request and dropped when it
 * fails or is idle; the sender repeats lost requests. Thread-safe.
 */
public final class ChangeLinks implements AuthoritySender {
  /** Requests to one peer that may wait for its connection. */
  private static final int WAITING_MAX = 128;

  private static final long IDLE_MILLIS = TimeUnit.SECONDS.toMillis(10);

  private final NodeConnector connector;
  private final Context context;
  private final Committee committee;
  private final MeshDiscovery discovery;
  private final AtomicInteger guesses = new AtomicInteger();

  /** The connection attempts to each member that is a cluster, by its index. */
  private final Map<Integer, Integer> attempts = new ConcurrentHashMap<>();

  private final BiConsumer<AuthorityMember, Message.Response> onResponse;
  private final Map<AuthorityMember, Connection> connections = new HashMap<>();
  private final long idleTimer;
  private boolean isClosed;

  /**
   * @param security has the committee that {@code discovery} was created for
   * @param interfaceName the configured network interface, or null
   * @param discovery resolves the addresses of members on a mesh; the caller starts and closes it
   * @param onResponse called on the network's first event loop
   */
  public ChangeLinks(
      MeshNetwork network,
      MeshSecurity security,
      @Nullable String interfaceName,
      MeshDiscovery discovery,
      BiConsumer<AuthorityMember, Message.Response> onResponse) {
    committee = security.committee();
    context = network.loops().getFirst();
    connector =
        new NodeConnector(
            network.confinedTo(context),
            MeshLimits.of(committee),
            security.forInterface(interfaceName));
    this.discovery = discovery;
    this.onResponse = onResponse;
    idleTimer =
        context.owner().setPeriodic(IDLE_MILLIS, _ -> context.runOnContext(_ -> dropIdle()));
  }

  @Override
  public void send(AuthorityMember to, Message.Request request) {
    byte[] bytes = MessageCodec.encode(request);
    context.runOnContext(_ -> {
      if (!isClosed) {
        connections.computeIfAbsent(to, Connection::new).send(bytes);
      }
    });
  }

  /** Returns a member's address, or null if it is unknown. */
  private @Nullable Endpoint address(AuthorityMember peer) {
    List<AuthorityMember> members = committee.members();
    for (int index = 0; index < members.size(); index++) {
      AuthorityMember known = members.get(index);
      boolean isSameMachine =
          known.key().equals(peer.key())
              || (known.name().equals(peer.name()) && peer.endpoint().isAnywhere());
      List<Endpoint> machines = committee.machines(index);
      if (!machines.isEmpty()
          && known.name().equals(peer.name())
          && (known.endpoint().equals(peer.endpoint()) || machines.contains(peer.endpoint()))) {
        // Every machine of a cluster forwards requests, so each attempt tries the next one.
        // The endpoint comes last, in case the list is outdated.
        List<Endpoint> all =
            Stream.concat(machines.stream(), Stream.of(peer.endpoint())).distinct().toList();
        int attempt = attempts.merge(index, 1, Integer::sum) - 1;
        return all.get(Math.floorMod(attempt, all.size()));
      }
      Endpoint found = isSameMachine ? discovery.find(index, peer.endpoint()) : null;
      if (found != null) {
        return found;
      }
    }
    if (!peer.endpoint().isAnywhere()) {
      return peer.endpoint();
    }
    // Announcements of a later epoch cannot be attributed, so each node is tried in turn.
    List<Endpoint> later = List.copyOf(discovery.laterEpochEndpoints());
    return later.isEmpty()
        ? null
        : later.get(Math.floorMod(guesses.getAndIncrement(), later.size()));
  }

  private boolean isCluster(AuthorityMember peer) {
    int index = committee.indexOf(peer.key());
    return index >= 0 && !committee.machines(index).isEmpty();
  }

  private void dropIdle() {
    for (Connection connection : List.copyOf(connections.values())) {
      // A cluster's machine that hangs must not keep its other machines from being tried.
      if (!connection.wasUsed || (connection.isSilent && isCluster(connection.peer))) {
        connection.drop();
      }
      connection.wasUsed = false;
      connection.isSilent = true;
    }
  }

  /** Drops all connections, without waiting. */
  public void close() {
    context.owner().cancelTimer(idleTimer);
    context.runOnContext(_ -> {
      isClosed = true;
      List.copyOf(connections.values()).forEach(Connection::drop);
    });
  }

  private final class Connection implements AuthorityLink.ResponseEvents {
    private final AuthorityMember peer;
    private final AuthorityLink link;
    private final List<byte[]> waiting = new ArrayList<>();
    private boolean wasUsed;
    private boolean isSilent;

    Connection(AuthorityMember peer) {
      this.peer = peer;
      // All responses are self-authenticating, so the peer's epoch and key do not matter.
      link =
          new AuthorityLink(
              MeshSecurity.ANY_NODE,
              () -> address(peer),
              false,
              connector,
              new SplittableRandom(),
              context,
              this);
      link.open();
    }

    void send(byte[] request) {
      wasUsed = true;
      if (link.isReachable()) {
        link.send(new UnsafeBuffer(request), request.length, true);
        link.flush();
      } else if (waiting.size() < WAITING_MAX) {
        waiting.add(request);
      } else {
        Limit.CHANGE_MESSAGES.reached();
      }
    }

    void drop() {
      connections.remove(peer, this);
      var _ = link.abandon();
    }

    @Override
    public void onConnected(int node) {
      List<byte[]> requests = List.copyOf(waiting);
      waiting.clear();
      requests.forEach(this::send);
    }

    @Override
    public void onResponse(int node, Message.Response response) {
      isSilent = false;
      onResponse.accept(peer, response);
    }

    @Override
    public void onMalformed(int node) {
      drop();
    }

    @Override
    public void onDisconnected(int node) {
      drop();
    }

    @Override
    public void onUnreachable(int node) {
      drop();
    }
  }
}
