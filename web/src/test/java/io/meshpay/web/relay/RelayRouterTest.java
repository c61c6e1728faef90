package io.meshpay.web.relay;

import static io.meshpay.web.relay.RouterRig.COMMITTEE;
import static io.meshpay.web.relay.RouterRig.GATEWAY;
import static io.meshpay.web.relay.RouterRig.NODES;
import static io.meshpay.web.relay.RouterRig.account;
import static io.meshpay.web.relay.RouterRig.answer;
import static io.meshpay.web.relay.RouterRig.query;
import static io.meshpay.web.relay.RouterRig.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.PayoutRequest;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.meshpay.web.relay.RouterRig.Received;
import io.meshpay.web.relay.RouterRig.TestPhone;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RelayRouterTest {
  private static final long SEED = Seed.printed();

  private final RouterRig rig = new RouterRig(RelayLimits.DEFAULT, SEED);
  private final TestPhone phone = rig.phone();

  @Test
  void routesResponsesByNodeAndRequestId() {
    TestPhone other = rig.phone();
    phone.request(0, query(7, 100));
    other.request(GATEWAY, query(7, 200));
    rig.roundTrip();

    assertEquals(List.of(query(7, 100)), rig.nodes.get(0).received);
    assertEquals(List.of(new Received(0, answer(7, 100))), phone.take());
    assertEquals(List.of(new Received(GATEWAY, answer(7, 200))), other.take());
    assertEquals(0, rig.router.status().requestsInFlight());
  }

  @Test
  void reservesARequestIdUntilItsResponseEvenIfThePhoneLeaves() {
    TestPhone other = rig.phone();
    phone.request(0, query(7, 100));
    other.request(0, query(7, 100));
    assertEquals(refusal(query(7, 100), ErrorCode.OVERLOADED), other.takeOne());
    phone.leave();
    other.request(0, query(7, 200));
    assertEquals(refusal(query(7, 200), ErrorCode.OVERLOADED), other.takeOne());

    rig.roundTrip();
    assertEquals(List.of(), other.take());
    assertEquals(1, rig.forwarded());
    assertEquals(2, rig.count("refused", "reason", "id_in_use"));
  }

  @Test
  void forwardsAResentRequestOnlyAfterItsResponse() {
    phone.request(0, query(7, 1));
    phone.request(0, query(7, 1));
    rig.roundTrip();
    assertEquals(answer(7, 1), phone.takeOne());
    assertEquals(1, rig.forwarded());

    phone.request(0, query(7, 1));
    assertEquals(2, rig.forwarded());
  }

  @Test
  void refusesWhatANodeDoesNotServeToPhones() {
    VoidRequest voiding =
        new VoidRequest(
            1,
            VoidRequest.UNSIGNED,
            COMMITTEE.certificate(COMMITTEE.withdrawal(TestCommittee.key(1), 5, 0), 0, 1, 2));
    assertUnsupported(0, voiding);
    assertUnsupported(0, new ExecutionsRequest(2, 1));
    assertUnsupported(GATEWAY, new AccountInfoRequest(3, account(1)));
    assertUnsupported(GATEWAY, new ArrivalRequest(4, account(1), 0, 1_000));
    assertUnsupported(NODES, query(5, 0));
    assertUnsupported(0xFF, query(6, 0));
    assertEquals(0, rig.forwarded());
    assertEquals(6, rig.count("refused", "reason", "unsupported"));

    phone.request(GATEWAY, voiding);
    assertEquals(List.of(voiding), rig.nodes.get(GATEWAY).received);
  }

  private void assertUnsupported(int node, Message.Request request) {
    phone.request(node, request);
    assertEquals(
        List.of(new Received(node, refusal(request, ErrorCode.UNSUPPORTED))), phone.take());
  }

  @Test
  void refusesMalformedAndOversizedFrames() {
    byte[] frame = RelayFrame.of(1, query(7, 1));
    phone.sendFrame(Arrays.copyOf(frame, frame.length + 1));
    assertEquals(refusal(query(7, 1), ErrorCode.MALFORMED), phone.takeOne());
    phone.sendFrame(Arrays.copyOf(frame, 5));
    assertEquals(new ErrorMessage(0, ErrorCode.MALFORMED, 0, 0), phone.takeOne());
    assertNull(phone.closedFor);

    phone.sendFrame(Arrays.copyOf(frame, rig.router.frameBytesMax() + 1));
    TestPhone other = rig.phone();
    other.sendFrame(new byte[1]);
    assertEquals(CloseReason.OVERSIZED, phone.closedFor);
    assertEquals(CloseReason.MALFORMED, other.closedFor);
    assertEquals(0, rig.forwarded());
    assertEquals(2, rig.count("refused", "reason", "malformed"));
    assertEquals(1, rig.count("closed", "reason", "oversized"));
  }

  @Test
  void allowsOnlyAPayoutRequestToExceedTheLongestMessage() {
    PayoutRequest payout =
        new PayoutRequest(
            1,
            new byte[PayoutDetails.SEALED_BYTES],
            COMMITTEE.certificate(COMMITTEE.withdrawal(TestCommittee.key(1), 5, 0), 0, 1, 2));
    int longest = rig.router.frameBytesMax();
    phone.sendFrame(Arrays.copyOf(RelayFrame.of(GATEWAY, payout), longest));
    assertEquals(refusal(payout, ErrorCode.MALFORMED), phone.takeOne());
    assertNull(phone.closedFor);
    phone.sendFrame(
        Arrays.copyOf(RelayFrame.of(0, query(7, 1)), longest - PayoutDetails.SEALED_BYTES + 1));
    assertEquals(CloseReason.OVERSIZED, phone.closedFor);
  }

  @Test
  void dropsMalformedAndUnrequestedResponses() {
    phone.request(0, query(7, 1));
    byte[] response = MessageCodec.encode(answer(7, 1));
    rig.router.onResponse(0, Arrays.copyOf(response, response.length - 1));
    rig.router.onResponse(1, response);
    assertEquals(List.of(), phone.take());

    rig.router.onResponse(0, response);
    rig.router.onResponse(0, response);
    assertEquals(answer(7, 1), phone.takeOne());
    assertEquals(3, rig.count("responses.dropped"));
  }

  @Test
  void aFrozenAuthorityDelaysNoOtherAndLosesItsConnection() {
    rig.nodes.get(0).isFrozen = true;
    int inFlightMax = RelayLimits.DEFAULT.requestsInFlightMax();
    for (int id = 0; id <= inFlightMax; id++) {
      phone.request(0, query(id, 0));
    }
    assertEquals(refusal(query(inFlightMax, 0), ErrorCode.OVERLOADED), phone.takeOne());
    phone.request(1, query(0, 5));
    rig.roundTrip();
    assertEquals(answer(0, 5), phone.takeOne());

    rig.advance(Upstream.RESPONSE_MILLIS_MAX + 1_000);
    assertEquals(List.of(1, 0, 0, 0, 0), rig.nodes.stream().map(node -> node.resets).toList());
    assertEquals(0, rig.router.status().requestsInFlight());
    assertEquals(List.of(), phone.take());
  }

  @Test
  void dropsRequestsForAnUnreachableNodeAndReportsTheQuorum() {
    rig.disconnect(0);
    phone.request(0, query(1, 0));
    assertEquals(List.of(), phone.take());
    assertEquals(0, rig.forwarded());
    assertEquals(1, rig.count("requests.dropped"));
    assertTrue(rig.router.status().hasQuorum());

    rig.router.onExcluded(1);
    assertEquals(
        new RelayStatus(
            RouterRig.COMMITTEE.committee(),
            1,
            0,
            0,
            List.of(false, true, true, true, true),
            false,
            true),
        rig.router.status());
  }

  @Test
  void aNewPhoneOvertakesTheBacklogOfOthersAndHistoryDelaysNoPayment() {
    long id = 0;
    for (TestPhone busy : Stream.generate(rig::phone).limit(10).toList()) {
      for (int i = 0; i < RelayLimits.DEFAULT.requestsInFlightMax(); i++) {
        busy.request(0, history(id++));
      }
    }
    phone.request(0, history(-1));
    phone.request(0, query(-2, 0));
    List<Message.Request> received = rig.nodes.get(0).received;
    assertEquals(Lane.HISTORY.window() + 1, received.size());
    assertEquals(query(-2, 0), received.getLast());

    rig.roundTrip();
    assertTrue(received.contains(history(-1)), "ten rounds of backlog were ahead of it");
  }

  private static HistoryRequest history(long requestId) {
    return new HistoryRequest(requestId, account(1), HistoryRoles.BOTH, 0, 1);
  }

  @Test
  void limitsTheRateOfAPhoneAndDisconnectsAFlood() {
    for (int id = 0; id < 200; id++) {
      phone.request(id % NODES, query(id, 0));
    }
    phone.request(0, query(200, 0));
    assertEquals(refusal(query(200, 0), ErrorCode.OVERLOADED), phone.takeOne());
    assertEquals(200, rig.forwarded());

    rig.advance(100);
    for (int id = 0; id < 2_000; id++) {
      phone.request(0, query(id, 0));
    }
    assertEquals(210, rig.forwarded());
    assertEquals(CloseReason.FLOOD, phone.closedFor);
  }

  @Test
  void disconnectsAPhoneThatDoesNotRead() {
    phone.isReading = false;
    int responseBytes = RelayFrame.of(0, answer(0, 0)).length;
    for (int id = 0; id <= PhoneTable.UNREAD_BYTES_MAX / responseBytes; id++) {
      assertNull(phone.closedFor);
      phone.request(0, query(id, 0));
      rig.advance(100);
    }
    assertEquals(CloseReason.SLOW_READER, phone.closedFor);
  }

  @Test
  void disconnectsOnlyThePhoneThatIgnoresPings() {
    TestPhone gone = rig.phone();
    gone.answersPings = false;
    rig.advance(PhoneTable.SILENCE_MILLIS_MAX + 1_000);
    assertEquals(CloseReason.SILENT, gone.closedFor);
    assertNull(phone.closedFor);
    assertEquals(1, rig.router.status().phones());
  }

  @Test
  void aFullTableAdmitsANewSourceAtTheExpenseOfTheLargest() {
    RouterRig small = new RouterRig(new RelayLimits(4, 3, 1, 1), SEED);
    List<TestPhone> crowd = Stream.generate(() -> small.phone("crowd")).limit(4).toList();
    assertFalse(crowd.getLast().isAdmitted());
    assertTrue(small.phone("second").isAdmitted());
    assertNull(crowd.getFirst().closedFor);

    assertTrue(small.phone("third").isAdmitted());
    assertEquals(CloseReason.EVICTED, crowd.getFirst().closedFor);
    assertFalse(small.phone("crowd").isAdmitted());
    assertEquals(4, small.router.status().phones());
    assertEquals(2, small.count("connections.refused"));
  }
}
