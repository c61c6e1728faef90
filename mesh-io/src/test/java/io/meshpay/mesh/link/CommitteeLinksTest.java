package io.meshpay.mesh.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.Futures;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the pool with links that have no sockets. */
final class CommitteeLinksTest implements LinkConnector {
  private static final TestCommittee COMMITTEE = TestCommittee.atPorts(7001, 7002, 7003, 7004);

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final List<FakeLink> opened = new CopyOnWriteArrayList<>();
  private final List<Integer> senders = new CopyOnWriteArrayList<>();
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile int downNode = -1;
  private final CommitteeLinks pool =
      new CommitteeLinks(
          COMMITTEE.committee(),
          MeshDiscovery.of(MeshSecurity.of(COMMITTEE.committee(), null), null),
          false,
          _ -> this,
          new EndlessBackoff(),
          context,
          new AuthorityLink.Events() {
            @Override
            public void onFrame(int node, DirectBuffer buffer, int offset, int length) {
              senders.add(node);
            }

            @Override
            public void onUnreachable(int node) {
              refusals.incrementAndGet();
            }
          });

  /** Makes every backoff but the shortest outlast the test. */
  private static final class EndlessBackoff implements RandomGenerator {
    @Override
    public long nextLong(long origin, long bound) {
      return origin < AuthorityLink.RECONNECT_MILLIS_MIN ? 1 : TimeUnit.DAYS.toMillis(1);
    }

    @Override
    public long nextLong() {
      throw new AssertionError("the jitter is bounded");
    }
  }

  private static final class FakeLink implements CloseableLink {
    final int port;
    final FrameReceiver receiver;
    final List<String> calls = new CopyOnWriteArrayList<>();

    volatile byte[] lastSent = new byte[0];

    FakeLink(int port, FrameReceiver receiver) {
      this.port = port;
      this.receiver = receiver;
    }

    void deliver() {
      receiver.onFrame(this, Buffers.of(new byte[16]), 0, 16);
    }

    @Override
    public int messageBytesMax() {
      return 100;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      calls.add("send");
      lastSent = new byte[length];
      buffer.getBytes(offset, lastSent);
    }

    @Override
    public void flush() {
      calls.add("flush");
    }

    @Override
    public void completed(int frames) {}

    @Override
    public Future<Void> close() {
      calls.add("close");
      return Future.succeededFuture();
    }
  }

  @Override
  public Future<CloseableLink> connectTcp(
      int node, InetSocketAddress address, FrameReceiver receiver) {
    if (node == downNode) {
      return Future.failedFuture("connection refused");
    }
    FakeLink link = new FakeLink(address.getPort(), receiver);
    opened.add(link);
    return Future.succeededFuture(link);
  }

  @Override
  public Future<CloseableLink> connectUdp(
      int node, InetSocketAddress address, FrameReceiver receiver) {
    throw new AssertionError("the pool does not use datagrams");
  }

  @AfterEach
  void close() {
    Futures.result(vertx.close());
  }

  private <T> T onLoop(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, each -> context.runOnContext(_ -> each.run()))
        .join();
  }

  private void run(Runnable task) {
    CompletableFuture.runAsync(task, each -> context.runOnContext(_ -> each.run())).join();
  }

  private FakeLink connect(int node) {
    Await.until(() -> onLoop(() -> Objects.requireNonNull(pool.open(node)).isReachable()));
    return opened.getLast();
  }

  @Test
  void sendsTheMessagesOfOneIterationWithOneFlush() {
    FakeLink link = connect(1);
    run(() -> {
      pool.send(1, Buffers.of(new byte[8]), 8, true);
      pool.send(1, Buffers.of(new byte[8]), 8, true);
    });
    Await.until(() -> link.calls.contains("flush"));
    assertEquals(List.of("send", "send", "flush"), link.calls);
  }

  @Test
  void asksForAClustersMachinesUntilItHasTheListOfItsEpoch() throws Exception {
    TestCommittee second = COMMITTEE.next();
    // The list needs several chunks.
    List<Endpoint> machines =
        IntStream.range(0, 100)
            .mapToObj(i -> new Endpoint("machine-" + i + ".example", 1))
            .toList();
    List<List<Endpoint>> dialed = new CopyOnWriteArrayList<>();
    List<MachineList> learned = new CopyOnWriteArrayList<>();
    CommitteeLinks links =
        new CommitteeLinks(
            second.committee(),
            pool.discovery(),
            false,
            newest -> {
              dialed.add(newest.machines(0));
              return this;
            },
            new EndlessBackoff(),
            context,
            (node, _, _, _) -> senders.add(node));
    links.learnMachines(learned::add);
    run(() -> links.open(0));
    Await.until(() -> !opened.isEmpty());
    FakeLink link = opened.getFirst();

    for (TestCommittee epoch : List.of(COMMITTEE, second)) {
      assertEquals(List.of(), learned);
      byte[] signed =
          MachineList.sign(epoch.committee().withMachines(0, machines), 0, epoch.memberKey(0));
      for (int offset = 0; offset < signed.length; offset += LinkResponse.CHUNK_BYTES_MAX) {
        Await.until(() -> link.calls.contains("flush"));
        link.calls.clear();
        LinkRequest request =
            (LinkRequest) MessageCodec.decode(Buffers.of(link.lastSent), 0, link.lastSent.length);
        byte[] chunk = MessageCodec.encode(MachineList.respond(signed, 2, request));
        run(() -> link.receiver.onFrame(link, Buffers.of(chunk), 0, chunk.length));
      }
    }

    Await.until(() -> opened.size() == 2);
    assertEquals(List.of(new MachineList(second.committee().id(), 0, machines)), learned);
    assertEquals(List.of(List.of(), machines), dialed);
    assertEquals(List.of(), senders);
    Committee third = second.next().committee();
    assertEquals(machines, onLoop(() -> links.withLearnedMachines(third)).machines(0));
  }

  @Test
  void aDroppedLinkDeliversNothing() {
    FakeLink dropped = connect(1);
    assertTrue(onLoop(() -> pool.drop(1)));
    assertFalse(onLoop(() -> pool.drop(1)));
    FakeLink replacement = connect(1);
    run(dropped::deliver);
    assertEquals(List.of(), senders);
    run(replacement::deliver);
    assertEquals(List.of(1), senders);
    assertEquals(List.of("close"), dropped.calls);
  }

  @Test
  void reconnectsOnlyOpenLinksWhoseMemberHasMoved() {
    FakeLink staying = connect(0);
    FakeLink moving = connect(1);
    run(() -> pool.moveTo(COMMITTEE.movedTo(7001, 7012, 7013, 7004).committee()));
    Await.until(() -> opened.size() == 3);
    assertEquals(7012, opened.getLast().port);
    assertEquals(List.of(), staying.calls);
    assertEquals(List.of("close"), moving.calls);
    run(() -> assertNull(pool.link(2)));
  }

  /** Takes a node down, and waits until its link is in a long backoff. */
  private void backOffFrom(int node) {
    downNode = node;
    run(() -> pool.open(node));
    Await.until(() -> refusals.get() == 2);
  }

  /** Drops a connection, and waits until it has been replaced. */
  private void interrupt(int node) {
    int port = COMMITTEE.committee().members().get(node).endpoint().port();
    FakeLink link = opened.stream().filter(each -> each.port == port).toList().getLast();
    run(() -> link.receiver.onClosed(link));
    connect(node);
  }

  /** A rolling restart: the next quorum needs the authority that was restarted before. */
  @Test
  void losingAConnectionShortensTheBackoffOfOtherLinks() {
    connect(0);
    backOffFrom(1);
    downNode = -1;
    interrupt(0);
    Await.until(() -> opened.stream().anyMatch(link -> link.port == 7002));
  }

  @Test
  void aFlappingConnectionShortensEachBackoffOnlyOnce() {
    connect(0);
    backOffFrom(1);
    interrupt(0);
    Await.until(() -> refusals.get() == 3);
    for (int i = 0; i < 10; i++) {
      interrupt(0);
    }
    assertEquals(3, refusals.get());
  }

  @Test
  void aStoppedPoolOpensNoLink() {
    run(pool::stop);
    run(() -> assertNull(pool.open(0)));
  }
}
