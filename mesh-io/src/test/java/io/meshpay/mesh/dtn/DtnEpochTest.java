package io.meshpay.mesh.dtn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.message.CarriedList;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class DtnEpochTest {
  private final TestCommittee first = TestCommittee.of(1, 1, 1, 1);
  private final TestCommittee third = first.next().next();

  @Test
  void nodeOfAnOldEpochFollowsItsNeighbourAndKeepsItsOrder() throws Exception {
    List<Integer> ports = FreePorts.onLoopback(2);
    TransferOrder order = first.order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 5, 0);
    Queue<TransferOrder> relayed = new ConcurrentLinkedQueue<>();
    try (DtnService payer = open(first, ports.get(0), ports.get(1), _ -> {})) {
      payer.execute(node ->
          node.addVote(node.add(order, DtnService.nowMicros()), first.vote(0, order.digest())));
      Await.until(() -> payer.payments() == 1);
      try (DtnService _ =
          open(third, ports.get(1), ports.get(0), payment -> relayed.add(payment.order()))) {
        Await.until(() -> !relayed.isEmpty());
      }
      assertEquals(third.committee(), payer.committee());
      assertEquals(order, relayed.peek());
    }
  }

  @Test
  void ignoresALinkOfAnotherLedgerAndLimitsDownloads() {
    List<Message> sent = new ArrayList<>();
    DtnLinkExchange<String> links =
        new DtnLinkExchange<>(
            first.committee(), SignatureVerifiers.ready(), (_, message) -> sent.add(message));
    Committee foreign = first.withEpochs().next().committee();
    CarriedList hint = new CarriedList(2, List.of(), List.of(), List.of());

    assertNull(links.onMessage("neighbour", hint, 0));
    assertNull(
        links.onMessage(
            "neighbour", LinkResponse.of(foreign.chain(), (LinkRequest) sent.getFirst()), 1));
    assertNull(links.onMessage("neighbour", hint, 2));
    assertEquals(1, sent.size());
  }

  private static DtnService open(
      TestCommittee committee, int port, int neighbourPort, Consumer<DtnPayment> onChange) {
    return DtnService.openFollowing(
        new DtnService.Dependencies(
            committee.committee(),
            null,
            DtnSignatureCheck.of(committee.certificateCheck()),
            DtnSettings.DEFAULT),
        new DtnSocketConfig(
            null,
            port,
            List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), neighbourPort))),
        onChange);
  }
}
