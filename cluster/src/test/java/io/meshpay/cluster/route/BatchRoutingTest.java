package io.meshpay.cluster.route;

import static io.meshpay.testing.UnsignedBatches.confirmation;
import static io.meshpay.testing.UnsignedBatches.transfers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.route.ModelCluster.Machine;
import io.meshpay.cluster.route.RouterCounters.Event;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.pipeline.admission.FrameRouter;
import io.meshpay.pipeline.request.BatchResponseWriter;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.sbe.BatchResponseDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests where batches go, and how they count against windows and a {@link SourceQuota}. */
final class BatchRoutingTest {
  private static final int RING_SLOTS = 256;

  private final ModelCluster cluster = new ModelCluster();
  private final Machine entry = cluster.machines.get(1);
  private final Machine other = cluster.machines.get(2);
  private final Client client = new Client("192.0.2.1");
  private final Deque<Admitted> admitted = new ArrayDeque<>();
  private int ringDepth;
  private int pipelineWeightMin = FrameRouter.BATCH_WEIGHT_MIN;

  /** A request in a leader's ring. */
  private record Admitted(int shard, Link link, long id, int ordersMax, int weight) {
    void answer() {
      BatchResponseWriter response = new BatchResponseWriter();
      var _ = response.begin(id, ordersMax, BatchResponseWriter.NO_SIGNATURE, 0);
      response.send(link);
      link.flush();
      link.completed(weight);
    }
  }

  /** A connection that records a batch response as its ordersMax, and an error with its detail. */
  private static final class Client implements Link {
    final List<String> responses = new ArrayList<>();
    final InetAddress address;
    int window = 1_024;
    int inFlight;

    Client(String address) {
      this.address = InetAddress.ofLiteral(address);
    }

    void request(Machine machine, byte[] frame) {
      UnsafeBuffer shifted = new UnsafeBuffer(new byte[3 + frame.length]);
      shifted.putBytes(3, frame);
      inFlight++;
      machine.router.onFrame(this, shifted, 3, frame.length);
    }

    @Override
    public int messageBytesMax() {
      return BatchShape.requestBytesMax(4);
    }

    @Override
    public Object source() {
      return address;
    }

    @Override
    public int weightMax() {
      return window;
    }

    @Override
    public void countAs(int frames) {
      inFlight += frames - 1;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      if (BatchShape.check(buffer, offset, length) == BatchResponseDecoder.TEMPLATE_ID) {
        var response =
            new BatchResponseDecoder()
                .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        responses.add("up to " + response.ordersMax());
      } else {
        ErrorMessage error = (ErrorMessage) ModelCluster.decode(buffer, offset, length);
        responses.add(error.code() + " " + error.detail());
      }
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {
      inFlight -= frames;
      assertTrue(inFlight >= 0);
    }
  }

  @BeforeEach
  void connect() throws ProtocolException {
    for (Machine machine : cluster.machines) {
      FrameReceiver ring =
          new FrameReceiver() {
            @Override
            public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
              int weight = 1;
              if (BatchRouting.isRequest(buffer, offset, length)) {
                weight = Math.max(pipelineWeightMin, BatchShape.size(buffer, offset));
                link.countAs(weight);
              }
              long id = Refusals.requestId(buffer, offset);
              admitted.add(
                  new Admitted(machine.self(), link, id, Math.min(64, link.weightMax()), weight));
            }

            @Override
            public void onUnframed(Link link, long claimedBytes) {}
          };
      SourceQuota quota =
          new SourceQuota(ring, () -> ringDepth, RING_SLOTS, machine.router.counters());
      machine.router.attach(machine.self(), new ShardReceivers(quota, ring, ring));
    }
    cluster.deliver();
  }

  private static byte[] batch(long id, int shard, int orders) {
    return transfers(id, IntStream.range(0, orders).map(i -> shard + 3 * i).toArray());
  }

  private void request(byte[] frame) throws ProtocolException {
    client.request(entry, frame);
    cluster.deliver();
  }

  private void answerAll() throws ProtocolException {
    while (!admitted.isEmpty()) {
      admitted.remove().answer();
    }
    cluster.deliver();
  }

  private void assertFinishedWith(String... responses) {
    assertEquals(List.of(responses), client.responses);
    assertEquals(0, client.inFlight);
    assertTrue(admitted.isEmpty(), "a refused batch reaches no pipeline");
  }

  @Test
  void batchGoesToItsPayersLeaderAndCountsAsItsOrders() throws ProtocolException {
    request(batch(1, 1, 64));
    request(batch(2, 2, 64));
    client.window = 40;
    request(confirmation(3, 0, 1, 2));
    assertEquals(List.of(1, 2, 0), admitted.stream().map(Admitted::shard).toList());
    assertEquals(64 + 64 + 16, client.inFlight);

    answerAll();

    assertFinishedWith("up to 64", "up to 40", "up to 64");
  }

  @Test
  void anyMachineAnswersProbesAndUnroutableBatches() throws ProtocolException {
    request(transfers(1));
    request(transfers(2, 2, 2, 1));
    request(confirmation(3, 2));
    request(Arrays.copyOf(batch(4, 2, 2), 300));
    client.window = 20;
    request(transfers(5));
    request(batch(6, 2, 21));
    client.window = 15;
    request(transfers(7));
    assertFinishedWith(
        "up to 64",
        "UNSUPPORTED 3",
        "MISSING_PREDECESSOR 0",
        "MALFORMED 0",
        "up to 20",
        "UNSUPPORTED 0",
        "UNSUPPORTED 0");
    assertEquals(0, entry.router.counters().count(Event.FORWARDED));
  }

  @Test
  void theOnlyShardTakesAnyBatch() {
    for (byte[] frame : List.of(transfers(1, 1, 2), confirmation(2, 1))) {
      assertEquals(
          0, BatchRouting.route(ShardMap.SINGLE, 64, new UnsafeBuffer(frame), 0, frame.length));
    }
  }

  @Test
  void batchIsDeclinedUntilBothMachinesAreFinalized() throws ProtocolException {
    entry.batchOrdersMax = 0;
    other.batchOrdersMax = 0;
    request(transfers(1));
    request(transfers(2, 1, 2));
    client.request(entry, batch(3, 2, 40));
    assertTrue(cluster.pipe(1, 2).requests.messages.isEmpty(), "the leader may run release 1.1.0");
    entry.batchOrdersMax = 64;
    request(batch(4, 2, 40));
    assertFinishedWith("UNSUPPORTED 0", "UNSUPPORTED 0", "UNSUPPORTED 0", "UNSUPPORTED 0");

    other.batchOrdersMax = 64;
    request(batch(5, 2, 40));
    assertEquals(5, admitted.remove().id());
  }

  @Test
  void batchThatCannotReachItsLeaderIsRefused() throws ProtocolException {
    cluster.pipe(1, 2).requests.backlogBytes = Envelope.CLIENT_QUEUE_BYTES_MAX;
    request(batch(1, 2, 40));
    entry.leaders[2] = 0;
    request(batch(2, 2, 40));
    entry.leaders[2] = Shards.NO_LEADER;
    request(batch(3, 2, 40));
    assertFinishedWith("OVERLOADED 0", "OVERLOADED 0", "OVERLOADED 0");
  }

  @Test
  void closedLinkCompletesItsBatchOnce() throws ProtocolException {
    request(batch(1, 2, 40));
    entry.router.onClosed(client);
    answerAll();
    assertFinishedWith();
  }

  @Test
  void truncatedBatchClosesTheStream() {
    client.request(entry, batch(1, 2, 40));
    Deque<byte[]> messages = cluster.pipe(1, 2).requests.messages;
    messages.add(Arrays.copyOf(messages.removeLast(), 30));
    assertThrows(ProtocolException.class, cluster::deliver);
    cluster.pipe(1, 2).cut();
    assertFinishedWith("OVERLOADED 0");
  }

  @Test
  void everyBatchIsAnsweredAndCompletedOnceDespiteFailuresAndDamage() throws ProtocolException {
    Random random = Seed.random();
    int requests = 0;
    for (int step = 0; step < 3_000 * Seed.ROUNDS; step++) {
      switch (random.nextInt(10)) {
        case 0, 1 -> cluster.deliver();
        case 2 -> cluster.pipe(1, 2 * random.nextInt(2)).cut();
        case 3 -> answerAll();
        case 4 -> {
          entry.leaders[2] = random.nextBoolean() ? 2 : random.nextInt(-1, 2);
          other.batchOrdersMax = 32 * random.nextInt(3);
          pipelineWeightMin = 1 + random.nextInt(FrameRouter.BATCH_WEIGHT_MIN);
          ringDepth = random.nextInt(RING_SLOTS);
        }
        case 5 -> {
          byte[] frame = confirmation(requests++, 2, 0, 1);
          frame[random.nextInt(16, frame.length)] = (byte) random.nextInt();
          client.request(entry, frame);
        }
        default -> client.request(entry, batch(requests++, random.nextInt(3), random.nextInt(66)));
      }
    }
    cluster.deliver();
    answerAll();
    assertEquals(0, client.inFlight);
    assertEquals(requests, client.responses.size());
  }

  private boolean admitsQuery(Client sender) throws ProtocolException {
    int before = admitted.size();
    PublicKey account = PublicKey.of(new byte[PublicKey.BYTES]);
    sender.request(entry, MessageCodec.encode(new AccountInfoRequest(9, account)));
    cluster.deliver();
    return admitted.size() > before;
  }

  @Test
  void oneSourceCannotFillARingThroughSeveralMachines() throws ProtocolException {
    Machine leader = cluster.machines.getFirst();
    Client direct = new Client("192.0.2.1");
    direct.request(leader, batch(1, 0, RING_SLOTS / 4));
    request(batch(2, 0, RING_SLOTS / 4));
    ringDepth = RING_SLOTS * 3 / 4 - 1;
    assertTrue(admitsQuery(client));

    ringDepth++;

    assertFalse(admitsQuery(client));
    assertEquals(List.of("OVERLOADED 0"), client.responses);
    assertEquals(1, leader.router.counters().count(Event.QUEUE_FULL));
    assertTrue(admitsQuery(new Client("192.0.2.2")));
    PublicKey account = PublicKey.of(new byte[PublicKey.BYTES]);
    direct.request(leader, MessageCodec.encode(new ArrivalRequest(3, account, 1, 20)));
    assertSame(direct, admitted.getLast().link(), "a long poll takes no slot");
    answerAll();
    assertTrue(admitsQuery(client));
  }

  @Test
  void windowGrowsWithTheShardsThatAMachineLeads() {
    assertEquals(1_024, SourceQuota.framesPerConnection(new Placement(3, 1, 3), 4_096));
    assertEquals(2_048, SourceQuota.framesPerConnection(new Placement(3, 1, 3), 8_192));
    assertEquals(2_048, SourceQuota.framesPerConnection(new Placement(3, 1, 3), 65_536));
    assertEquals(3_072, SourceQuota.framesPerConnection(new Placement(3, 8, 3), 4_096));
    assertEquals(8_192, SourceQuota.framesPerConnection(new Placement(1, 64, 1), 4_096));
  }
}
