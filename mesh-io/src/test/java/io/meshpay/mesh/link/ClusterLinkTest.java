package io.meshpay.mesh.link;

import static io.meshpay.protocol.message.ShardMapResponse.NO_LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.Futures;
import io.meshpay.mesh.link.ClusterConnector.Routing;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.meshpay.testing.UnsignedBatches;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Drives a cluster link against three model machines. The test advances the link's ticks. */
final class ClusterLinkTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final int SHARED_PORT = 4;

  private final Context context = VERTX.getOrCreateContext();
  private final List<Machine> machines = Stream.generate(Machine::new).limit(4).toList();
  private final Committee committee =
      TestCommittee.atPorts(SHARED_PORT, 1, 1, 1)
          .committee()
          .withMachines(
              0, IntStream.of(1, 2, 3).mapToObj(port -> new Endpoint("127.0.0.1", port)).toList());
  private final Owner owner = new Owner();
  private final List<Integer> batchRecipients = new CopyOnWriteArrayList<>();

  /** A machine that answers with its own index in the detail of an error. */
  private static final class Machine {
    final List<ModelLink> links = new CopyOnWriteArrayList<>();
    final AtomicInteger frames = new AtomicInteger();
    volatile List<Integer> leaders = List.of(0, 1, 2);
    volatile ErrorCode answer = ErrorCode.UNKNOWN_ACCOUNT;
    volatile boolean isDown;
    volatile boolean isPaused;
  }

  private final class ModelLink implements CloseableLink {
    private final Machine machine;
    private final FrameReceiver client;

    ModelLink(Machine machine, FrameReceiver client) {
      this.machine = machine;
      this.client = client;
      machine.links.add(this);
    }

    @Override
    public int messageBytesMax() {
      return 1_400;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      machine.frames.incrementAndGet();
      if (BatchShape.check(buffer, offset, length) >= 0) {
        batchRecipients.add(machines.indexOf(machine));
        return;
      }
      Message.Request request = (Message.Request) decode(buffer, offset, length);
      byte[] response =
          MessageCodec.encode(
              request instanceof ShardMapRequest
                  ? new ShardMapResponse(request.requestId(), 1, machine.leaders)
                  : new ErrorMessage(
                      request.requestId(),
                      machine.answer,
                      request.templateId(),
                      machines.indexOf(machine)));
      if (!machine.isPaused) {
        context.runOnContext(
            _ -> client.onFrame(this, new UnsafeBuffer(response), 0, response.length));
      }
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}

    @Override
    public Future<Void> close() {
      if (machine.links.remove(this)) {
        context.runOnContext(_ -> client.onClosed(this));
      }
      return Future.succeededFuture();
    }
  }

  private final class ModelConnector implements LinkConnector {
    @Override
    public Future<CloseableLink> connectTcp(
        int node, InetSocketAddress address, FrameReceiver receiver) {
      Machine machine = machines.get(address.getPort() - 1);
      return machine.isDown
          ? Future.failedFuture(new ConnectException("refused"))
          : Future.succeededFuture(new ModelLink(machine, receiver));
    }

    @Override
    public Future<CloseableLink> connectUdp(
        int node, InetSocketAddress address, FrameReceiver receiver) {
      return connectTcp(node, address, receiver);
    }
  }

  private static final class Owner implements FrameReceiver {
    final Queue<Message> responses = new ConcurrentLinkedQueue<>();
    final AtomicInteger closed = new AtomicInteger();

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      responses.add(decode(buffer, offset, length));
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {}

    @Override
    public void onClosed(Link link) {
      closed.incrementAndGet();
    }
  }

  @AfterAll
  static void closeVertx() {
    Futures.result(VERTX.close());
  }

  private static Message decode(DirectBuffer buffer, int offset, int length) {
    try {
      return MessageCodec.decode(buffer, offset, length);
    } catch (MalformedMessageException e) {
      throw new AssertionError(e);
    }
  }

  private Future<CloseableLink> connect(int node, Routing routing, boolean isTcp) {
    LinkConnector connector =
        new ClusterConnector(new ModelConnector(), committee, routing, context, Seed.random());
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), SHARED_PORT);
    return isTcp
        ? connector.connectTcp(node, address, owner)
        : connector.connectUdp(node, address, owner);
  }

  private ClusterLink open(Routing routing, boolean isTcp) {
    return (ClusterLink) Futures.result(connect(0, routing, isTcp));
  }

  /** Runs a task on the event loop, and then the responses that it has caused. */
  private void onLoop(Runnable task) {
    CompletableFuture.runAsync(task, step -> context.runOnContext(_ -> step.run()))
        .thenRunAsync(() -> {}, step -> context.runOnContext(_ -> step.run()))
        .join();
  }

  /** Sends a request for an account of a shard; returns the machine that answered, or -1. */
  private long ask(ClusterLink link, int shard) {
    byte[] key = new byte[PublicKey.BYTES];
    key[0] = (byte) shard;
    byte[] request = MessageCodec.encode(new AccountInfoRequest(7, PublicKey.of(key)));
    onLoop(() -> link.send(new UnsafeBuffer(request), 0, request.length));
    Message response = owner.responses.poll();
    return response == null ? -1 : assertInstanceOf(ErrorMessage.class, response).detail();
  }

  private void awaitRoute(ClusterLink link, int shard, int machine) {
    Await.until(() -> {
      onLoop(link::tick);
      return ask(link, shard) == machine;
    });
  }

  private ClusterLink openToAllLeaders(boolean isTcp) {
    ClusterLink link = open(Routing.BY_ACCOUNT, isTcp);
    IntStream.range(0, 3).forEach(shard -> awaitRoute(link, shard, shard));
    return link;
  }

  private void elect(Integer... leaders) {
    machines.forEach(machine -> machine.leaders = List.of(leaders));
  }

  @Test
  void framesGoToTheirLeadersAndFollowAHandover() {
    ClusterLink link = openToAllLeaders(true);
    assertEquals(List.of(0L, 1L, 2L), List.of(ask(link, 0), ask(link, 1), ask(link, 2)));
    elect(0, 2, 2);
    awaitRoute(link, 1, 2);
    assertEquals(0, owner.closed.get());
    Futures.result(link.close());
    assertEquals(1, owner.closed.get());
    machines.forEach(machine -> assertEquals(List.of(), machine.links));
  }

  @Test
  void batchGoesToTheLeaderOfItsFirstPayerOrElseToThePrimary() {
    ClusterLink link = openToAllLeaders(true);
    List<byte[]> batches =
        List.of(
            UnsignedBatches.transfers(1, 2, 1),
            UnsignedBatches.confirmation(2, 1, 2),
            UnsignedBatches.transfers(3),
            UnsignedBatches.confirmation(4, 1));
    onLoop(() -> batches.forEach(batch -> link.send(new UnsafeBuffer(batch), 0, batch.length)));
    assertEquals(List.of(2, 1, 0, 0), batchRecipients);
  }

  @Test
  void peersSendEverythingToThePrimary() {
    elect(2, 0, 1);
    ClusterLink link = open(Routing.TO_PRIMARY, true);
    awaitRoute(link, 0, 2);
    assertEquals(List.of(2L, 2L), List.of(ask(link, 1), ask(link, 2)));
  }

  @Test
  void pausedMachineIsAvoidedAndItsOpenRequestsCloseTheLink() {
    ClusterLink link = openToAllLeaders(true);
    elect(0, 2, 2);
    machines.get(1).isPaused = true;
    awaitRoute(link, 1, 2);
    Await.until(() -> {
      onLoop(link::tick);
      return owner.closed.get() == 1;
    });
  }

  @Test
  void machineThatIsCutOffFromItsClusterIsLeft() {
    ClusterLink link = openToAllLeaders(true);
    elect(0, 2, 2);
    machines.get(1).leaders = List.of(NO_LEADER, NO_LEADER, NO_LEADER);
    machines.get(1).answer = ErrorCode.OVERLOADED;
    awaitRoute(link, 1, 2);
    assertEquals(0, ask(link, 0));
  }

  @Test
  void lossOfAnIdleConnectionIsNotReported() {
    ClusterLink link = openToAllLeaders(true);
    machines.get(1).isDown = true;
    onLoop(() -> machines.get(1).links.forEach(ModelLink::close));
    assertEquals(0, ask(link, 1));
    assertEquals(0, owner.closed.get());
  }

  @Test
  void datagramLinkOutlivesAllMachines() {
    ClusterLink link = openToAllLeaders(false);
    machines.forEach(machine -> machine.isPaused = true);
    IntStream.range(0, 3).forEach(shard -> assertEquals(-1, ask(link, shard)));
    IntStream.range(0, 2 * MachineLiveness.DEAD_TICKS).forEach(_ -> onLoop(link::tick));
    machines.forEach(machine -> machine.isPaused = false);
    awaitRoute(link, 1, 1);
    assertEquals(0, owner.closed.get());
  }

  @Test
  void idleLinkSendsNothing() {
    ClusterLink link = openToAllLeaders(true);
    onLoop(link::tick);
    int sent = machines.stream().mapToInt(machine -> machine.frames.get()).sum();
    IntStream.range(0, 100).forEach(_ -> onLoop(link::tick));
    assertEquals(sent, machines.stream().mapToInt(machine -> machine.frames.get()).sum());
  }

  @Test
  void memberEndpointIsTheLastResort() {
    machines.subList(0, 3).forEach(machine -> machine.isDown = true);
    assertEquals(3, ask(open(Routing.BY_ACCOUNT, true), 1));
    machines.get(3).isDown = true;
    Future<CloseableLink> refused = connect(0, Routing.BY_ACCOUNT, true);
    Await.until(refused::isComplete);
    assertInstanceOf(ConnectException.class, refused.cause());
  }

  @Test
  void leaderOutsideTheListIsIgnored() {
    elect(200, 3, 200);
    machines.get(3).isDown = true;
    ClusterLink link = open(Routing.BY_ACCOUNT, true);
    IntStream.range(0, 3).forEach(shard -> assertNotEquals(-1, ask(link, shard)));
  }

  @Test
  void memberWithoutMachinesGetsAnOrdinaryLink() {
    assertInstanceOf(ModelLink.class, Futures.result(connect(1, Routing.BY_ACCOUNT, true)));
    assertEquals(0, machines.get(3).frames.get());
  }
}
