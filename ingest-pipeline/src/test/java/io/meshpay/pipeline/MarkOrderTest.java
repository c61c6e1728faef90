package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.write.DurableMark;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which responses are sent before the journal's mark is fsynced, and which wait for it. */
final class MarkOrderTest {
  private static final SigningKey PAYER = TestCommittee.key(0);
  private static final SigningKey GATEWAY = TestCommittee.key(9);

  private final SplittableRandom random = Seed.splittable();
  private TestCommittee committee;
  private SteppedAuthority authority;
  private SimulatedDisk marks;
  private int sentBeforeMark;

  @BeforeEach
  void start() throws IOException {
    start(1, 1, 1, 1);
  }

  private void start(long... powers) throws IOException {
    committee = TestCommittee.of(powers).withGateways(GATEWAY.publicKey());
    authority = new SteppedAuthority(committee, List.of(), random.split());
    marks = new SimulatedDisk(random.split());
    authority.journal.maintainMark(marks);
    marks.duringForce(() -> sentBeforeMark = authority.link().waiting());
  }

  @Test
  void voteWaitsButTheAcknowledgementOfItsCertificateDoesNot() throws Exception {
    assertWaits(vote(order(0, 1)));

    authority.receive(confirmation(order(0, 1)));

    assertEquals(1, commit(1));
  }

  @Test
  void certificateOfAnOrderThatIsNotPendingWaits() throws Exception {
    assertWaits(confirmation(order(0, 1)));
    assertWaits(vote(order(1, 1)));
    assertWaits(confirmation(order(1, 2)));
  }

  @Test
  void acknowledgementWaitsWithAnyOtherResponseInItsBatch() throws Exception {
    assertWaits(vote(order(0, 1)));
    assertWaits(confirmation(order(0, 1)), vote(order(1, 1)));
    assertWaits(confirmation(order(1, 1)), new AccountInfoRequest(1, PAYER.publicKey()));
    assertWaits(vote(order(2, 1)), confirmation(order(2, 1)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acknowledgementToAntiEntropyOrACoordinatorWaits(boolean isCatchUp) throws Exception {
    assertWaits(vote(order(0, 1)));
    Pipeline pipeline = authority.pipeline;

    authority.receive(
        isCatchUp ? pipeline.catchUpReceiver() : pipeline.coordinatorReceiver(),
        confirmation(order(0, 1)));

    assertEquals(0, commit(1));
  }

  @Test
  void everyStepOfAWithdrawalWaits() throws Exception {
    authority.pipeline.setWithdrawing(true);
    WithdrawalOrder order = committee.withdrawal(PAYER, 400, 0);
    WithdrawalCertificate certificate = committee.certificate(order, 1, 2, 3);

    assertWaits(new WithdrawalRequest(1, 1, order));
    assertWaits(new ConfirmationRequest(1, certificate));
    assertWaits(Settlement.sign(GATEWAY, committee.context(), 0, Outcome.SETTLED, certificate, 7));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "1 1 1", "2 1 1 1"})
  void authorityWhoseFaultIsNotToleratedAlwaysWaits(String powers) throws Exception {
    start(Stream.of(powers.split(" ")).mapToLong(Long::parseLong).toArray());

    assertWaits(vote(order(0, 1)));
    assertWaits(confirmation(order(0, 1)));
  }

  @Test
  void certificateThatIsNotFsyncedIsNotAcknowledged() throws Exception {
    assertWaits(vote(order(0, 1)));
    authority.disk.duringForce(() -> {
      throw new IllegalStateException("injected: the fsync failed");
    });

    authority.receive(confirmation(order(0, 1)));
    authority.finish();

    ErrorMessage refusal = assertInstanceOf(ErrorMessage.class, authority.link().take());
    assertEquals(ErrorCode.NOT_VOTING, refusal.code());
  }

  @Test
  void failureOfAPostponedMarkStopsVoting() throws Exception {
    assertWaits(vote(order(0, 1)));
    marks.failAfter(0);

    authority.receive(confirmation(order(0, 1)));
    authority.finish();
    authority.journal.awaitPostponedMark();

    assertInstanceOf(ConfirmationResponse.class, authority.link().take());
    assertFalse(authority.pipeline.isVoting());
    assertEquals(1, authority.pipeline.durablePosition());
  }

  private void assertWaits(Message... batch) throws Exception {
    Stream.of(batch).forEach(authority::receive);
    assertEquals(0, commit(batch.length), "responses before the mark");
  }

  /** Commits the received requests, and returns how many responses preceded the mark's fsync. */
  private int commit(int requests) throws Exception {
    long before = DurableMark.read(marks);
    authority.finish();
    for (int i = 0; i < requests; i++) {
      Message response = authority.link().take();
      assertFalse(response instanceof ErrorMessage, response::toString);
    }
    assertTrue(authority.journal.position() > before);
    assertEquals(authority.journal.position(), DurableMark.read(marks));
    return sentBeforeMark;
  }

  private TransferOrder order(long number, long amount) {
    return committee.order(PAYER, TestCommittee.key(1).publicKey(), amount, number);
  }

  private static TransferRequest vote(TransferOrder order) {
    return new TransferRequest(1, 1, order);
  }

  private ConfirmationRequest confirmation(TransferOrder order) {
    int[] voters = IntStream.range(0, committee.size()).toArray();
    return new ConfirmationRequest(1, committee.certificate(order, voters));
  }
}
