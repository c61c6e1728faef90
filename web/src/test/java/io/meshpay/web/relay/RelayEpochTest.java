package io.meshpay.web.relay;

import static io.meshpay.web.relay.RouterRig.GATEWAY;
import static io.meshpay.web.relay.RouterRig.account;
import static io.meshpay.web.relay.RouterRig.answer;
import static io.meshpay.web.relay.RouterRig.query;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.web.relay.RouterRig.Received;
import io.meshpay.web.relay.RouterRig.TestPhone;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The router during a change that removes an authority, so that node 3 becomes the gateway. */
final class RelayEpochTest {
  private static final int NEW_GATEWAY = GATEWAY - 1;

  private final RouterRig rig = new RouterRig(RelayLimits.DEFAULT, 1);
  private final TestPhone phone = rig.phone();
  private final CommitteeLink link;
  private final Committee next;

  RelayEpochTest() throws InvalidLinkException {
    Committee genesis = RouterRig.COMMITTEE.committee();
    List<AuthorityMember> members = RouterRig.COMMITTEE.next().committee().members();
    Committee draft =
        genesis.successor(
            genesis.id(),
            members.subList(0, NEW_GATEWAY),
            genesis.gateways(),
            Set.of(),
            genesis.tokens());
    link = RouterRig.COMMITTEE.link(draft, 0, 1, 2);
    next = genesis.chain().extend(link, SignatureVerifiers.best()).current();
  }

  private void change() {
    rig.router.switchTo(next);
    for (int node = 0; node <= NEW_GATEWAY; node++) {
      rig.router.onConnected(node);
    }
  }

  private static Received wrongEpoch(int address, Message.Request request, long epoch) {
    return new Received(
        address,
        new ErrorMessage(request.requestId(), ErrorCode.WRONG_EPOCH, request.templateId(), epoch));
  }

  @Test
  void forwardsOnlyRequestsOfItsOwnEpoch() {
    int address = RelayFrame.address(next, NEW_GATEWAY);
    phone.request(address, query(1, 0));
    change();
    phone.request(NEW_GATEWAY, query(2, 0));
    assertEquals(
        List.of(wrongEpoch(address, query(1, 0), 1), wrongEpoch(NEW_GATEWAY, query(2, 0), 2)),
        phone.take());
    assertEquals(0, rig.forwarded());

    phone.request(address, query(3, 7));
    rig.roundTrip();
    assertEquals(List.of(new Received(address, answer(3, 7))), phone.take());
    assertEquals(List.of(query(3, 7)), rig.nodes.get(NEW_GATEWAY).received);
  }

  @Test
  void endsOpenRequestsAndKeepsThePhone() {
    ArrivalRequest poll = new ArrivalRequest(1, account(1), 1, 30_000);
    phone.request(0, poll);
    phone.request(GATEWAY, query(2, 0));
    change();
    rig.advance(60_000);
    assertEquals(List.of(wrongEpoch(0, poll, 2)), phone.take());
    assertNull(phone.closedFor);
    assertEquals(
        new RelayStatus(next, 1, 0, 0, List.of(true, true, true, true), true, false),
        rig.router.status());
  }

  @Test
  void answersLinkRequestsItself() {
    phone.request(0, new LinkRequest(1, 1, 0));
    assertEquals(0, ((LinkResponse) phone.takeOne()).totalBytes());
    assertEquals(1, rig.changesSuspected);

    change();
    phone.request(0, new LinkRequest(2, 1, 0));
    assertArrayEquals(link.toBytes(), ((LinkResponse) phone.takeOne()).chunk());
    assertEquals(1, rig.changesSuspected);
    assertEquals(0, rig.forwarded());
  }

  @Test
  void relaysUnfreezingButNoChangeCommand() {
    ConflictRequest conflicts = new ConflictRequest(1, account(1));
    ChangeRequest command = new ChangeRequest(2, new byte[1]);
    phone.request(0, conflicts);
    phone.request(0, command);
    assertEquals(RouterRig.refusal(command, ErrorCode.UNSUPPORTED), phone.takeOne());
    assertEquals(List.of(conflicts), rig.nodes.getFirst().received);
  }
}
