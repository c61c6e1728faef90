package io.meshpay.authority.peer;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Four authorities whose pipelines vote for everything, and execute what verifies. */
final class ChainsTest {
  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final TransferOrder order =
      committee.order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 5, 0);
  private final Set<Integer> unheard = new HashSet<>();
  private final Set<Integer> deafToDatagrams = new HashSet<>();
  private final List<Integer> voted = new ArrayList<>();
  private final List<Integer> executed = new ArrayList<>();
  private final List<Message.Response> answers = new ArrayList<>();
  private final List<Member> members = IntStream.range(0, 4).mapToObj(Member::new).toList();
  private int requests;
  private long nowMicros;

  private final class Member implements Chains.Own, Chains.Surroundings {
    final int index;
    final Chains chains;

    Member(int index) {
      this.index = index;
      chains =
          new Chains(committee.committee(), index, this, other -> !unheard.contains(other), this);
    }

    @Override
    public void vote(long epoch, TransferOrder asked, Consumer<Message.Response> answer) {
      voted.add(index);
      answer.accept(new TransferResponse(0, asked.digest(), committee.vote(index, asked.digest())));
    }

    @Override
    public void execute(Certificate certificate, Consumer<Message.Response> answer) {
      answer.accept(confirm(0, certificate));
    }

    Message.Response confirm(long requestId, Certificate certificate) {
      if (committee.certificateCheck().check(certificate) instanceof Verdict.Refused refused) {
        return new ErrorMessage(requestId, refused.code(), 0, refused.detail());
      }
      executed.add(index);
      return new ConfirmationResponse(
          requestId, order.digest(), committee.acknowledgement(index, order.digest()));
    }

    @Override
    public void sendDatagram(int authority, Message message) {
      if (!deafToDatagrams.contains(authority)) {
        send(authority, message);
      }
    }

    @Override
    public void send(int authority, Message message) {
      requests++;
      Member other = members.get(authority);
      if (message instanceof ConfirmationRequest brought) {
        chains.onAnswer(authority, other.confirm(brought.requestId(), brought.certificate()));
      } else {
        other.chains.onRequest(
            (ChainRequest) message, answer -> chains.onAnswer(authority, answer));
      }
    }

    @Override
    public long nowMicros() {
      return nowMicros;
    }
  }

  private void pay(int first, SignedLeaf... votes) {
    members
        .get(first)
        .chains
        .onRequest(new ChainRequest(7, 1, order, List.of(votes)), answers::add);
  }

  private void waitLong() {
    nowMicros += Chains.ANSWER_MICROS_MAX;
    members.forEach(member -> member.chains.onTime());
  }

  private void assertRefused(ErrorCode code) {
    assertEquals(code, assertInstanceOf(ErrorMessage.class, answers.removeFirst()).code());
    assertEquals(List.of(), answers);
    assertEquals(List.of(), executed);
  }

  @Test
  void threeVoteAndAllFourExecuteByThreeRequestsAmongThem() {
    pay(2);
    waitLong();
    ChainResponse answer = assertInstanceOf(ChainResponse.class, answers.getFirst());
    assertEquals(List.of(2, 3, 0), answer.votes().stream().map(SignedLeaf::authority).toList());
    assertEquals(
        List.of(2, 3, 0), answer.acknowledgements().stream().map(SignedLeaf::authority).toList());
    assertEquals(Set.of(0, 1, 2, 3), Set.copyOf(executed));
    assertEquals(3, requests);
  }

  @Test
  void whoIsNotHeardIsPassedOver() {
    unheard.add(1);
    pay(0);
    assertEquals(List.of(3, 2, 0), executed);
  }

  @Test
  void nobodyVotesWhereTooFewAreHeard() {
    unheard.addAll(List.of(1, 2));
    pay(0);
    assertRefused(ErrorCode.PARTITIONED);
    assertEquals(List.of(), voted);
  }

  @Test
  void aChainThatBreaksIsAnsweredOnceAndForgotten() {
    deafToDatagrams.add(2);
    pay(0);
    assertEquals(List.of(), answers);
    waitLong();
    assertRefused(ErrorCode.PARTITIONED);
    assertTrue(members.stream().allMatch(member -> member.chains.wakeAtMicros() == Peer.NEVER));
  }

  @Test
  void aCertificateThatIsLostGoesByTheConnection() {
    deafToDatagrams.add(3);
    pay(0);
    assertEquals(List.of(2, 1, 0), executed);
    waitLong();
    assertEquals(List.of(2, 1, 0, 3), executed);
  }

  @Test
  void votesThatAreMadeUpExecuteNothing() {
    SignedLeaf real = committee.vote(1, order.digest());
    pay(0, real, real);
    assertRefused(ErrorCode.VOTES_OUT_OF_ORDER);
    pay(0, new SignedLeaf(4, 0, 1, real.rootSignature(), List.of()));
    assertRefused(ErrorCode.UNKNOWN_AUTHORITY);
    assertEquals(List.of(), voted);
    pay(0, real, committee.acknowledgement(2, order.digest()));
    assertRefused(ErrorCode.BAD_VOTE);
    assertEquals(0, requests);
  }

  @Test
  void onlySoManyAreUnderWayAndNoAnswerOutgrowsItsLink() {
    List<Consumer<Message.Response>> open = new ArrayList<>();
    ChainMessages door = new ChainMessages((_, answer) -> open.add(answer), Runnable::run);
    byte[] request = MessageCodec.encode(new ChainRequest(7, 1, order, List.of()));
    for (int i = 0; i <= ChainMessages.UNDER_WAY_MAX; i++) {
      door.onMessage(new NarrowLink(), new UnsafeBuffer(request), 0, request.length);
    }
    assertRefused(ErrorCode.OVERLOADED);
    open.getFirst()
        .accept(new ChainResponse(7, committee.certificate(order, 0, 1, 2).votes(), List.of()));
    assertRefused(ErrorCode.MESSAGE_TOO_LARGE);
    door.onMessage(new NarrowLink(), new UnsafeBuffer(request), 0, request.length);
    assertEquals(ChainMessages.UNDER_WAY_MAX + 1, open.size());
  }

  private final class NarrowLink implements Link {
    @Override
    public int messageBytesMax() {
      return 200;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      answers.add(
          (Message.Response) assertDoesNotThrow(() -> MessageCodec.decode(buffer, offset, length)));
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}
  }
}
