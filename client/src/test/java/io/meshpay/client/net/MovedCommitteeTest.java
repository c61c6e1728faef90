package io.meshpay.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.ChangingNetwork.Node;
import io.meshpay.client.net.ChangingNetwork.Payment;
import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.TestCommittee;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a change of all endpoints over real sockets, with a mesh key. */
@Tag("slow")
final class MovedCommitteeTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final int MEMBERS = 4;

  private final MeshKeys keys = MeshKeys.generate();

  /** The old members, followed by the new ones. */
  private final Map<Integer, FrameReceiver> servers = new ConcurrentHashMap<>();

  private record Server(Node node) implements FrameReceiver {
    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      try {
        Message.Request request = (Message.Request) MessageCodec.decode(buffer, offset, length);
        byte[] frame = MessageCodec.encode(Objects.requireNonNull(node.answer(request)));
        link.send(Buffers.of(frame), 0, frame.length);
        link.flush();
        link.completed(1);
      } catch (MalformedMessageException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {}
  }

  private int listen(MeshNetwork network, int server) {
    FrameReceiver receiver =
        new FrameReceiver() {
          @Override
          public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            Objects.requireNonNull(servers.get(server)).onFrame(link, buffer, offset, length);
          }

          @Override
          public void onUnframed(Link link, long claimedBytes) {}
        };
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return network.listenTcp(address, receiver, MeshLimits.DEFAULT).await().port();
  }

  @Test
  void aPaymentFollowsTheLinkFromRetiredMembersToTheNewOnes() throws Exception {
    try (ClientLoops serving = ClientLoops.open(ClientOptions.ofThisMachine(), 1)) {
      MeshNetwork network = serving.loops().getFirst().network();
      int[] ports = IntStream.range(0, 2 * MEMBERS).map(i -> listen(network, i)).toArray();
      TestCommittee first = TestCommittee.atPorts(Arrays.copyOf(ports, MEMBERS));
      TestCommittee second = first.next();
      Committee old = first.committee();
      List<AuthorityMember> moved =
          second.movedTo(Arrays.copyOfRange(ports, MEMBERS, 2 * MEMBERS)).committee().members();
      Committee draft = old.successor(old.id(), moved, List.of(), Set.of(), old.tokens());
      Committee next =
          old.chain().extend(first.link(draft, 0, 1, 2), SignatureVerifiers.ready()).current();
      MeshSecurity security = MeshSecurity.of(next, keys);
      for (int i = 0; i < MEMBERS; i++) {
        Node retired = request -> LinkResponse.of(next.chain(), (LinkRequest) request);
        servers.put(i, security.serveAnonymously(new Server(retired)));
        FakeAuthority member = new FakeAuthority(second, i).fund(ALICE.publicKey(), 100);
        servers.put(
            MEMBERS + i, security.serve(i, second.memberKey(i), new Server(member::answer)));
      }

      ClientOptions options = ClientOptions.ofThisMachine().withMeshKeys(keys);
      try (CommitteeClient client = CommitteeClient.open(old, options)) {
        Payment payment = new Payment();
        client.pay(
            first.order(ALICE, TestCommittee.key(2).publicKey(), 30, 0),
            Evidence.NONE,
            FlowSettings.DEFAULT.withDeadlineMicros(30_000_000),
            payment);
        client.whenDelivered().get(40, TimeUnit.SECONDS);

        assertEquals(
            next.epoch(),
            assertInstanceOf(PaymentOutcome.Confirmed.class, payment.outcome())
                .certificate()
                .epoch());
        assertEquals(next, client.committee());
      }
      assertEquals(next, NewestCommittee.fetch(old, options, 30_000));
    }
  }
}
