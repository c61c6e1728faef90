package io.meshpay.web.relay;

import static io.meshpay.web.relay.RouterRig.COMMITTEE;
import static io.meshpay.web.relay.RouterRig.account;
import static io.meshpay.web.relay.RouterRig.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.meshpay.web.relay.RouterRig.TestPhone;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArrivalHubTest {
  private static final long SEED = Seed.printed();
  private static final int WAIT_MILLIS = 30_000;

  private final RouterRig rig = new RouterRig(RelayLimits.DEFAULT, SEED);
  private final ModelNode authority = rig.nodes.getFirst();
  private final TestPhone phone = rig.phone();

  private static ArrivalRequest poll(long requestId, int account, long firstPosition) {
    return new ArrivalRequest(requestId, account(account), firstPosition, WAIT_MILLIS);
  }

  /** Connects phones that watch the accounts from 1,000 on, more than the hub may long-poll. */
  private List<TestPhone> crowd(int size) {
    List<TestPhone> crowd = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      crowd.add(rig.phone("one access point"));
      crowd.getLast().request(0, poll(1, 1_000 + i, 0));
      if (i % 50 == 0) {
        rig.roundTrip();
      }
    }
    rig.roundTrip();
    return crowd;
  }

  @Test
  void phonesThatWatchOneAccountShareOneLongPoll() {
    List<TestPhone> tills = Stream.generate(rig::phone).limit(300).toList();
    tills.forEach(till -> till.request(0, poll(5, 1, 0)));
    assertEquals(1, rig.forwarded());

    long position = authority.credit(account(1));
    rig.roundTrip();
    tills.forEach(
        till -> assertEquals(new ArrivalResponse(5, position, position + 1), till.takeOne()));
    assertEquals(0, rig.router.status().longPolls());
  }

  @Test
  void positionOfOneShardDoesNotHidePaymentsInAnotherWhateverTheCommitteeFileSays() {
    phone.request(0, poll(1, 1, 0));
    authority.creditAt(account(1), 900);
    rig.roundTrip();
    assertEquals(new ArrivalResponse(1, 900, 901), phone.takeOne());

    phone.request(0, poll(2, 2, 0));
    authority.creditAt(account(2), 5);
    rig.roundTrip();
    assertEquals(new ArrivalResponse(2, 5, 6), phone.takeOne());
  }

  @Test
  void aRelayedPaymentIsReportedWithoutWaitingForARefresh() {
    TestPhone payee = crowd(5_000).getLast();
    phone.request(
        0,
        new ConfirmationRequest(
            9,
            COMMITTEE.certificate(
                COMMITTEE.order(TestCommittee.key(1), account(5_999), 1, 0), 0, 1, 2)));
    rig.roundTrip();
    rig.roundTrip();
    assertEquals(new ArrivalResponse(1, 1, 2), payee.takeOne());
    assertEquals(4_999, rig.router.status().longPolls());
  }

  @Test
  void refreshesFindOtherPaymentsAtABoundedRate() {
    List<TestPhone> crowd = crowd(1_000);
    long before = rig.forwarded();
    rig.advance(5_000);
    assertTrue(rig.forwarded() - before <= 5 * ArrivalHub.REFRESHES_PER_SECOND + 50);

    for (int i = 0; i < crowd.size(); i++) {
      authority.credit(account(1_000 + i));
    }
    rig.advance(10_000);
    for (int i = 0; i < crowd.size(); i++) {
      assertEquals(new ArrivalResponse(1, i + 1, i + 2), crowd.get(i).takeOne());
    }
  }

  @Test
  void aFrequentPayeeGetsALongPollInACrowd() {
    crowd(500);
    long next = 1;
    for (int sale = 0; sale < 3; sale++) {
      phone.request(0, poll(sale, 1, next));
      authority.credit(account(1));
      rig.advance(5_000);
      next = ((ArrivalResponse) phone.takeOne()).nextPosition();
    }
    phone.request(0, poll(3, 1, next));
    rig.roundTrip();

    authority.credit(account(1));
    rig.roundTrip();
    assertEquals(new ArrivalResponse(3, 4, 5), phone.takeOne());
  }

  @Test
  void aPaymentBetweenTwoPollsIsNotMissed() {
    phone.request(0, poll(1, 1, 0));
    rig.advance(WAIT_MILLIS);
    ArrivalResponse timeout = (ArrivalResponse) phone.takeOne();
    assertEquals(0, timeout.position());

    long position = authority.credit(account(1));
    rig.advance(60_000);
    phone.request(0, poll(2, 1, timeout.nextPosition()));
    rig.roundTrip();
    assertEquals(new ArrivalResponse(2, position, position + 1), phone.takeOne());

    phone.request(0, poll(3, 1, 0));
    rig.advance(1_000);
    assertEquals(List.of(), phone.take());
  }

  @Test
  void aPollSurvivesAReconnectionButNeverTimesOutForAnUnreachableAuthority() {
    phone.request(0, poll(1, 1, 0));
    rig.disconnect(0);
    authority.credit(account(1));
    rig.router.onConnected(0);
    rig.advance(2_000);
    assertEquals(new ArrivalResponse(1, 1, 2), phone.takeOne());

    rig.disconnect(0);
    phone.request(0, poll(2, 1, 2));
    rig.advance(WAIT_MILLIS + 1_000);
    assertEquals(List.of(), phone.take());
    assertEquals(0, rig.router.status().longPolls());
  }

  @Test
  void fallsBackToRefreshesIfTheAuthorityHasNoRoomForLongPolls() {
    authority.longPollError = ErrorCode.OVERLOADED;
    phone.request(0, poll(1, 1, 0));
    rig.advance(3_000);
    authority.credit(account(1));
    rig.advance(2_000);
    assertEquals(new ArrivalResponse(1, 1, 2), phone.takeOne());
    assertEquals(1, rig.count("sent", "lane", "long_poll"));
  }

  @Test
  void passesOnOtherErrors() {
    authority.longPollError = ErrorCode.NOT_VOTING;
    phone.request(0, poll(1, 1, 0));
    rig.roundTrip();
    assertEquals(refusal(poll(1, 1, 0), ErrorCode.NOT_VOTING), phone.takeOne());
  }

  @Test
  void limitsThePollsOfAPhoneAndReleasesThemWhenItLeaves() {
    int pollsMax = ArrivalHub.POLLS_PER_PHONE_MAX;
    for (int i = 0; i <= pollsMax; i++) {
      phone.request(0, poll(i, i, 0));
    }
    assertEquals(refusal(poll(pollsMax, 0, 0), ErrorCode.OVERLOADED), phone.takeOne());
    phone.request(0, poll(0, 0, 0));
    assertEquals(List.of(), phone.take(), "a resent poll takes no further slot");
    assertEquals(pollsMax, rig.router.status().longPolls());

    phone.leave();
    rig.advance(60_000);
    assertEquals(0, rig.router.status().longPolls());
    assertEquals(pollsMax, rig.forwarded());
  }
}
