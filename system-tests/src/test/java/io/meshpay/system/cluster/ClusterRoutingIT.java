package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.committee.local.AccountReader;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.vertx.core.Vertx;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks the paths of encrypted clients through a real cluster of three machines and shards. */
@Isolated("its many threads starve other tests, and slow responses turn batches into retries")
class ClusterRoutingIT {
  private static final int SHARDS = 3;
  private static final int ACCOUNTS = 4;

  @TempDir Path folder;

  @Test
  void anyMachineServesAnyClientAndCurrentClientsFailOver() throws Exception {
    // One wallet funds more batch payers than its quota would allow.
    TestSite site =
        TestSite.committee(folder)
            .wallets(ACCOUNTS)
            .set("accountsMax", 10_000)
            .set("accountQuotas", false)
            .create();
    MeshKeys keys = MeshKeys.generate();
    Files.writeString(site.files().meshKey(), keys.toText());
    for (Server member : site.authorities()) {
      Path committee = member.settings().committee();
      Files.writeString(MeshKeyFile.beside(committee), keys.toText());
    }
    site.convertToCluster(1, new ClusterShape(3, SHARDS, 3));
    MeshVertx mesh = MeshVertx.open(Vertx.builder(), TransportChoice.parse("auto"), null);
    MeshNetwork network = new MeshNetwork(mesh, 1);
    try (site;
        PaymentRing ring = new PaymentRing(site, ACCOUNTS)) {
      for (Endpoint machine : site.committee().machines(0)) {
        checkClientOfOneMachine(network, site.committee(), keys, machine);
      }
      ring.payRound();
      Committee committee = site.committee();
      ClientOptions options = ClientOptions.ofThisMachine().withMeshKeys(keys);
      BatchPayers payers = new BatchPayers(committee, SHARDS);
      try (CommitteeClient forwarded =
          CommitteeClient.open(committee.withMachines(0, List.of()), options)) {
        payers.fund(ring, forwarded);
        payUntilAllIsBatched(site, payers, forwarded);
      }
      try (CommitteeClient direct = CommitteeClient.open(committee, options)) {
        payUntilAllIsBatched(site, payers, direct);
        // The first machine has the member's endpoint, so only the list of machines can help.
        site.machine(1).crash();
        ring.payRound();
        payUntilAllIsBatched(site, payers, direct);
      }
      site.awaitEqualReplicas(SHARDS);
      assertDoesNotThrow(
              () -> new AccountReader(committee, keys, 0), "bench reaches the other machines")
          .close();
    } finally {
      network.close().await();
      mesh.close().await();
    }
  }

  /**
   * Pays until every shard has decided both the votes and the executions of a round in batches. A
   * client first has to learn that the cluster accepts batches, and then its shard count.
   */
  private static void payUntilAllIsBatched(
      TestSite site, BatchPayers payers, CommitteeClient client) throws Exception {
    Set<Integer> unbatched = new HashSet<>(IntStream.range(0, SHARDS).boxed().toList());
    var _ =
        Poll.until(
            () -> {
              double[] before =
                  IntStream.range(0, SHARDS).mapToDouble(shard -> batched(site, shard)).toArray();
              payers.payRound(client);
              unbatched.removeIf(
                  shard -> batched(site, shard) - before[shard] >= 2.0 * payers.size() / SHARDS);
              return unbatched;
            },
            Set::isEmpty);
  }

  /** A replica has no such metric while it reopens after an election. */
  private static double batched(TestSite site, int shard) {
    String series = "meshpay_orders_batched_total{shard=\"" + shard + "\"} ";
    return site.machines(1).stream()
        .filter(Server::isStarted)
        .flatMap(machine -> machine.get("/metrics").body().lines())
        .filter(line -> line.startsWith(series))
        .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
        .sum();
  }

  /** Acts as a released client, which knows one endpoint and nothing of shards. */
  private static void checkClientOfOneMachine(
      MeshNetwork network, Committee committee, MeshKeys keys, Endpoint machine) throws Exception {
    NodeConnector connector =
        new NodeConnector(
            network,
            MeshLimits.DEFAULT,
            MeshSecurity.of(committee.withMachines(0, List.of()), keys));
    InetSocketAddress address = new InetSocketAddress(machine.host(), machine.port());
    Responses responses = new Responses();
    Link tcp = connector.connectTcp(0, address, responses).await();
    Link udp = connector.connectUdp(0, address, responses).await();
    for (int shard = 0; shard < SHARDS; shard++) {
      byte[] key = new byte[PublicKey.BYTES];
      key[0] = (byte) shard;
      PublicKey account = PublicKey.of(key);
      assertInstanceOf(
          AccountInfoResponse.class, responses.ask(tcp, new AccountInfoRequest(1, account)));
      assertInstanceOf(
          AccountInfoResponse.class, responses.ask(udp, new AccountInfoRequest(2, account)));
      ArrivalRequest poll = new ArrivalRequest(3, account, 1, 20);
      assertInstanceOf(ArrivalResponse.class, responses.ask(tcp, poll));
      assertEquals(
          new ErrorMessage(3, ErrorCode.MESSAGE_TOO_LARGE, poll.templateId(), 0),
          responses.ask(udp, poll));
    }
    assertInstanceOf(ExecutionsResponse.class, responses.ask(tcp, new ExecutionsRequest(4, 1)));
    assertInstanceOf(LinkResponse.class, responses.ask(tcp, new LinkRequest(5, 1, 0)));
    // Only the change service itself finds the payload malformed.
    Message change = responses.ask(tcp, new ChangeRequest(6, new byte[] {-1}));
    assertTrue(
        !(change instanceof ErrorMessage error) || error.code() == ErrorCode.MALFORMED,
        change::toString);
    Message map = responses.ask(tcp, new ShardMapRequest(7));
    assertEquals(SHARDS, assertInstanceOf(ShardMapResponse.class, map).leaders().size());
  }

  private static final class Responses implements FrameReceiver {
    private final Queue<byte[]> received = new ConcurrentLinkedQueue<>();

    /** Sends a request, and repeats it while the answer asks for that. */
    Message ask(Link link, Message.Request request) throws Exception {
      byte[] bytes = MessageCodec.encode(request);
      return Poll.until(
          () -> {
            link.send(new UnsafeBuffer(bytes), 0, bytes.length);
            link.flush();
            Await.until(() -> !received.isEmpty(), request::toString);
            byte[] response = received.remove();
            return MessageCodec.decode(new UnsafeBuffer(response), 0, response.length);
          },
          answer ->
              !(answer instanceof ErrorMessage error
                  && Set.of(ErrorCode.OVERLOADED, ErrorCode.NOT_VOTING).contains(error.code())));
    }

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      byte[] bytes = new byte[length];
      buffer.getBytes(offset, bytes);
      received.add(bytes);
      link.completed(1);
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {}
  }
}
