package io.meshpay.mesh.link;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.vertx.core.Context;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the chain of committees for a long-running service. It polls the nodes over its own TCP
 * connections every few seconds, and reports each verified successor. If it finds a fork, it logs
 * an error and stops. Thread-safe.
 */
public final class CommitteeWatcher implements AutoCloseable {
  static final long IDLE_POLL_MILLIS = TimeUnit.SECONDS.toMillis(5);
  static final long FAST_POLL_MILLIS = 200;

  /** How long polling stays fast after the start, a change or a call of {@link #pollNow}. */
  static final long FAST_PERIOD_MICROS = TimeUnit.SECONDS.toMicros(3);

  private static final long NO_TIMER = -1;
  private static final Logger LOG = LoggerFactory.getLogger(CommitteeWatcher.class);

  private final MeshNetwork network;
  private final Context context;
  private final @Nullable MeshKeys meshKeys;
  private final @Nullable String interfaceName;
  private final Consumer<Committee> onChange;
  private final RandomGenerator random = new SplittableRandom();
  private final CompletableFuture<Committee> synced = new CompletableFuture<>();
  private volatile Committee committee;
  private volatile long fastUntilMicros = nowMicros();
  private volatile boolean isClosed;

  // Owned by the event loop.
  private @Nullable Epoch epoch;
  private long timer = NO_TIMER;

  private CommitteeWatcher(
      Committee committee,
      MeshNetwork network,
      @Nullable MeshKeys meshKeys,
      @Nullable String interfaceName,
      Consumer<Committee> onChange) {
    this.committee = committee;
    context = network.loops().getFirst();
    this.network = network.confinedTo(context);
    this.meshKeys = meshKeys;
    this.interfaceName = interfaceName;
    this.onChange = onChange;
  }

  /**
   * Starts to watch.
   *
   * @param meshKeys null if the mesh has no key
   * @param interfaceName the interface for discovery; null for none
   * @param onChange called with each successor, on the network's first event loop
   */
  public static CommitteeWatcher start(
      Committee committee,
      MeshNetwork network,
      @Nullable MeshKeys meshKeys,
      @Nullable String interfaceName,
      Consumer<Committee> onChange) {
    CommitteeWatcher watcher =
        new CommitteeWatcher(committee, network, meshKeys, interfaceName, onChange);
    watcher.execute(watcher::enterEpoch);
    return watcher;
  }

  /** Returns the newest verified committee. */
  public Committee committee() {
    return committee;
  }

  /**
   * Returns a future that completes when a quorum of a committee has first reported that it has no
   * successor. It fails with an {@link InvalidLinkException} if the chain has forked before that.
   */
  public CompletableFuture<Committee> synced() {
    return synced.copy();
  }

  /** Polls rapidly for a few seconds, because a response suggests a change. Cheap to repeat. */
  public void pollNow() {
    long now = nowMicros();
    boolean wasFast = now < fastUntilMicros;
    fastUntilMicros = now + FAST_PERIOD_MICROS;
    if (!wasFast) {
      execute(this::poll);
    }
  }

  private void enterEpoch() {
    if (!isClosed) {
      epoch = new Epoch(committee);
      poll();
    }
  }

  private void poll() {
    Epoch current = epoch;
    if (current == null || isClosed) {
      return;
    }
    long now = nowMicros();
    current.poller.pollAll(now);
    boolean isFast = now < fastUntilMicros || current.poller.decideAtMicros() != Long.MAX_VALUE;
    pollIn(isFast ? FAST_POLL_MILLIS : IDLE_POLL_MILLIS);
    advance(current);
  }

  private void pollIn(long millis) {
    var _ = context.owner().cancelTimer(timer);
    timer = context.owner().setTimer(millis, _ -> execute(this::poll));
  }

  private void advance(Epoch current) {
    Committee next = current.poller.successor(nowMicros());
    if (next != null) {
      leaveEpoch();
      committee = next;
      fastUntilMicros = nowMicros() + FAST_PERIOD_MICROS;
      enterEpoch();
      if (epoch != null) {
        epoch.discovery.inheritLaterEpochNodes(current.discovery);
        epoch.addLaterEpochNodes();
      }
      onChange.accept(next);
    } else if (current.poller.isNewest()) {
      synced.complete(committee);
    }
  }

  private void leaveEpoch() {
    var _ = context.owner().cancelTimer(timer);
    Epoch ended = epoch;
    epoch = null;
    if (ended != null) {
      ended.isEnded = true;
      ended.discovery.close();
      var _ = ended.links.close();
    }
  }

  private void execute(Runnable task) {
    try {
      context.runOnContext(_ -> task.run());
    } catch (RejectedExecutionException closed) {
      LOG.debug("the event loop has stopped", closed);
    }
  }

  private static long nowMicros() {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
  }

  /** Stops polling, and closes the connections in the background. */
  @Override
  public void close() {
    isClosed = true;
    execute(this::leaveEpoch);
  }

  /** The connections to one committee. */
  private final class Epoch implements AuthorityLink.ResponseEvents {
    private final MeshDiscovery discovery;
    private final CommitteeLinks links;
    private final LinkPoller poller;
    private boolean isEnded;

    Epoch(Committee nodes) {
      MeshSecurity security = MeshSecurity.of(nodes, meshKeys);
      LinkConnector connector =
          new NodeConnector(network, MeshLimits.DEFAULT, security.forInterface(interfaceName));
      discovery = MeshDiscovery.of(security, interfaceName);
      LinkConnector failover =
          new ClusterConnector(
              connector.toAnyNode(), nodes, ClusterConnector.Routing.TO_PRIMARY, context, random);
      links = new CommitteeLinks(nodes, discovery, false, _ -> failover, random, context, this);
      links.openAuthorities();
      poller = new LinkPoller(nodes, SignatureVerifiers.ready(), random.nextLong(), this::send);
      discovery.onLaterEpoch(() -> execute(this::addLaterEpochNodes));
      discovery.start(null, node -> execute(() -> links.onAddressChanged(node)));
    }

    private void addLaterEpochNodes() {
      if (!isEnded) {
        links.addLaterEpochNodes(poller::addSource);
        poll();
      }
    }

    private void send(int node, LinkRequest request) {
      if (nowMicros() < fastUntilMicros) {
        links.reconnectNow(node);
      }
      byte[] frame = MessageCodec.encode(request);
      links.send(node, Buffers.of(frame), frame.length, true);
    }

    @Override
    public void onResponse(int node, Message.Response response) {
      execute(() -> handle(node, response)); // Frames may arrive on another event loop.
    }

    private void handle(int node, Message.Response response) {
      if (isEnded || isClosed) {
        return;
      }
      try {
        boolean hadLink = poller.decideAtMicros() != Long.MAX_VALUE;
        poller.onResponse(node, response, nowMicros());
        if (!hadLink && poller.decideAtMicros() != Long.MAX_VALUE) {
          pollIn(TimeUnit.MICROSECONDS.toMillis(LinkPoller.FORK_CHECK_MICROS));
        }
        advance(this);
      } catch (InvalidLinkException fork) {
        LOG.error("no longer following committee changes: {}", fork.getMessage());
        synced.completeExceptionally(fork);
        close();
      }
    }

    @Override
    public void onConnected(int node) {
      poller.onReachable(node, nowMicros());
    }
  }
}
