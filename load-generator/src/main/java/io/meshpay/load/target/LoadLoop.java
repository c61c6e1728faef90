package io.meshpay.load.target;

import io.meshpay.load.engine.LoadEngine;
import io.meshpay.load.engine.PhaseTimer;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One load generator thread and its connections. Each event loop iteration first processes
 * everything that was read, then starts the payments that are due, and finally sends all output
 * with one write per connection.
 */
final class LoadLoop implements RequestOutbox, AutoCloseable {

  /** How long to wait for the last responses to side traffic. */
  private static final long SIDE_TRAFFIC_DRAIN_NANOS = 5_000_000_000L;

  private static final int CONNECT_MILLIS = 10_000;

  /** Allows for the retries of a rate-limited handshake. */
  private static final int HANDSHAKE_MILLIS = 30_000;

  /** The maximum number of concurrent connects or closes, below any usual listen backlog. */
  private static final int CONNECTS_AT_ONCE = 64;

  private static final long CLOSE_MILLIS = 1_000;

  private static final int OUT_BYTES_HIGH = 64 << 20;

  private final EventLoopGroup group;
  private final EventLoop eventLoop;
  private final LongSupplier nanoClock;
  private final PhaseTimer timer;
  private final List<LoadConnection> connections = new CopyOnWriteArrayList<>();
  private final int sideConnections;
  private final List<LoadConnection> withOutput = new ArrayList<>();
  private final Runnable turn = this::turn;

  private @Nullable ClusterRoutes routes;
  private @Nullable BatchSupport batchSupport;
  private @Nullable CorpusWorkload payments;
  private SideTraffic sideTraffic = SideTraffic.NONE;
  private boolean isTurnWanted;
  private long nowNanos;
  private long housekeepingNanos;
  private long sideTrafficDeadlineNanos = LoadEngine.NEVER;

  private LoadLoop(EventLoopGroup group, int sideConnections, LongSupplier nanoClock) {
    this.group = group;
    this.sideConnections = sideConnections;
    this.nanoClock = nanoClock;
    eventLoop = group.next();
    timer = new PhaseTimer(eventLoop, turn);
  }

  /**
   * Starts a thread and connects it to the target.
   *
   * @param targets the machines, to which the connections lead in turn
   * @param sideConnections extra connections for side traffic
   */
  static LoadLoop open(
      LoadTransport transport,
      List<InetSocketAddress> targets,
      @Nullable MeshSecurity security,
      int connections,
      int sideConnections,
      int number,
      LongSupplier nanoClock)
      throws IOException, InterruptedException {
    EventLoopGroup group =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("load-" + number, true), transport.handlers());
    LoadLoop loop = new LoadLoop(group, sideConnections, nanoClock);
    boolean isOpen = false;
    try {
      loop.connect(transport, targets, security, connections + sideConnections);
      isOpen = true;
      return loop;
    } finally {
      if (!isOpen) {
        loop.close();
      }
    }
  }

  private void connect(
      LoadTransport transport,
      List<InetSocketAddress> targets,
      @Nullable MeshSecurity security,
      int count)
      throws IOException, InterruptedException {
    Bootstrap bootstrap =
        new Bootstrap()
            .group(eventLoop)
            .channel(transport.channel())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .option(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(OUT_BYTES_HIGH / 2, OUT_BYTES_HIGH))
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    LoadConnection connection =
                        new LoadConnection(LoadLoop.this, connections.size(), channel, security);
                    connections.add(connection);
                    channel.pipeline().addLast(connection);
                  }
                });
    for (int from = 0; from < count; from += CONNECTS_AT_ONCE) {
      List<ChannelFuture> connecting = new ArrayList<>();
      for (int i = from; i < Math.min(count, from + CONNECTS_AT_ONCE); i++) {
        connecting.add(bootstrap.connect(targets.get(i % targets.size())));
      }
      for (int i = 0; i < connecting.size(); i++) {
        ChannelFuture future = connecting.get(i).await();
        if (!future.isSuccess()) {
          InetSocketAddress target = targets.get((from + i) % targets.size());
          throw new IOException("cannot connect to " + target, future.cause());
        }
        ChannelFuture ready = connections.get(from + i).ready();
        if (!ready.await(HANDSHAKE_MILLIS) || !ready.isSuccess()) {
          throw new IOException(
              "cannot start an encrypted session with " + future.channel().remoteAddress(),
              ready.cause());
        }
      }
    }
  }

  /** Sends each payment to the leader of its shard from now on. */
  void routeWithin(Committee committee, int authority) {
    eventLoop.execute(() -> {
      routes = new ClusterRoutes(this, committee, authority);
      routes.refresh();
      turn();
    });
  }

  /** Returns what is known about batches on the connections. Call it between load phases. */
  BatchSupport batchSupport() {
    if (batchSupport == null) {
      batchSupport = new BatchSupport(this);
    }
    return batchSupport;
  }

  /** Runs a load phase; the future completes when nothing is in flight any more. */
  CompletableFuture<@Nullable Void> run(CorpusWorkload workload, SideTraffic hook) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    eventLoop.execute(() -> {
      payments = workload;
      sideTraffic = hook;
      sideTrafficDeadlineNanos = LoadEngine.NEVER;
      timer.begin(done);
    });
    return done;
  }

  /** Runs a task on the thread, followed by a turn. */
  void execute(Runnable task) {
    eventLoop.execute(() -> {
      task.run();
      turn();
    });
  }

  /** Takes one timestamp for all responses of a read. */
  void beginRead() {
    nowNanos = nanoClock.getAsLong();
  }

  void onResponse(int connection, DirectBuffer response, int length) {
    if (routes != null && routes.onResponse(connection, response, length)) {
      return;
    }
    if (connection >= connections()) {
      sideTraffic.onResponse(response, length);
      return;
    }
    boolean isProbe = batchSupport != null && batchSupport.onResponse(connection, response, length);
    if (!isProbe && payments != null) {
      payments.onResponse(response, 0, length, nowNanos);
    }
  }

  /** Tasks run after all pending reads, so one turn serves all connections. */
  void wantTurn() {
    if (!isTurnWanted) {
      isTurnWanted = true;
      eventLoop.execute(turn);
    }
  }

  private void turn() {
    isTurnWanted = false;
    CorpusWorkload current = payments;
    if (current != null) {
      try {
        drive(current, nanoClock.getAsLong());
      } catch (RuntimeException bug) {
        onFailure(bug);
      }
    }
    for (int i = 0; i < withOutput.size(); i++) {
      withOutput.get(i).flush();
    }
    withOutput.clear();
  }

  private void drive(CorpusWorkload current, long now) {
    current.countAcknowledged();
    long next = Math.min(current.retry(now), current.pump(now));
    if (now - housekeepingNanos > PhaseTimer.HOUSEKEEPING_NANOS) {
      housekeepingNanos = now;
      current.onHousekeeping(now);
      if (routes != null) {
        routes.refresh();
      }
    }
    if (current.engine().isOver(now) && isSideTrafficDone(current.engine(), now)) {
      current.onPhaseEnded();
      end(null);
      return;
    }
    timer.wakeAt(next, now);
  }

  private boolean isSideTrafficDone(LoadEngine engine, long now) {
    if (!sideTraffic.isWaiting() || engine.isAbandoned()) {
      return true;
    }
    sideTrafficDeadlineNanos = Math.min(sideTrafficDeadlineNanos, now + SIDE_TRAFFIC_DRAIN_NANOS);
    return now >= sideTrafficDeadlineNanos;
  }

  /** Returns the connections for side traffic. */
  RequestOutbox sideTrafficOutbox() {
    return new RequestOutbox() {
      @Override
      public int connections() {
        return sideConnections;
      }

      @Override
      public boolean isLost(int connection) {
        return LoadLoop.this.isLost(LoadLoop.this.connections() + connection);
      }

      @Override
      public MutableDirectBuffer reserve(int connection, int bytes) {
        return LoadLoop.this.reserve(LoadLoop.this.connections() + connection, bytes);
      }
    };
  }

  private void end(@Nullable Throwable failure) {
    payments = null;
    timer.end(failure);
  }

  /** Aborts the run after a bug in the generator or an invalid frame. */
  void onFailure(Throwable failure) {
    end(failure);
  }

  void onConnectionLost(int connection) {
    if (payments != null) {
      payments.onConnectionLost(connection, nanoClock.getAsLong());
      wantTurn();
    }
  }

  void hasOutput(LoadConnection connection) {
    withOutput.add(connection);
  }

  @Override
  public int connections() {
    return connections.size() - sideConnections;
  }

  @Override
  public int connectionFor(int proposed, DirectBuffer account, int offset) {
    return routes == null ? proposed : routes.connectionFor(proposed, account, offset);
  }

  @Override
  public ShardMap shardMap() {
    return routes == null ? ShardMap.SINGLE : routes.shardMap();
  }

  @Override
  public boolean failsOver() {
    return routes != null;
  }

  @Override
  public boolean isLost(int connection) {
    return connections.get(connection).isLost();
  }

  @Override
  public MutableDirectBuffer reserve(int connection, int bytes) {
    return connections.get(connection).reserve(bytes);
  }

  @Override
  public void close() {
    // Closes in small groups, because each close produces several events and the kernel's event
    // queue is bounded.
    for (int from = 0; from < connections.size(); from += CONNECTS_AT_ONCE) {
      connections.subList(from, Math.min(connections.size(), from + CONNECTS_AT_ONCE)).stream()
          .map(LoadConnection::close)
          .toList()
          .forEach(closing -> closing.awaitUninterruptibly(CLOSE_MILLIS));
    }
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
