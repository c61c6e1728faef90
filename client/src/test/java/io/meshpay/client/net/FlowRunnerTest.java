package io.meshpay.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.testing.ListEvidence;
import io.meshpay.client.testing.VirtualNetwork;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class FlowRunnerTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final SigningKey BOB = TestCommittee.key(2);

  /** The settings of the load generator. */
  private static final FlowSettings LONG_DELIVERY =
      FlowSettings.DEFAULT
          .withRetryMicros(TimeUnit.SECONDS.toMicros(2), TimeUnit.SECONDS.toMicros(8))
          .withDeliveryMicros(TimeUnit.SECONDS.toMicros(30));

  /** Records every callback. */
  private static class RecordingListener
      implements PaymentListener, QueryListener, ArrivalListener {
    final List<Object> all = new ArrayList<>();

    @Override
    public void onOutcome(PaymentOutcome outcome) {
      all.add(outcome);
    }

    @Override
    public void onOutcome(QueryOutcome outcome) {
      all.add(outcome);
    }

    @Override
    public boolean onArrival(int authority) {
      return true;
    }

    @Override
    public void onFailed(Exception cause) {
      all.add(cause);
    }

    @Override
    public void onEnded() {
      all.add("ended");
    }
  }

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final VirtualNetwork network = new VirtualNetwork(committee, new SplittableRandom(1), 0);
  private final FlowRunner runner = network.runner();

  @BeforeEach
  void fund() {
    network.authorities().forEach(authority -> authority.fund(ALICE.publicKey(), 100));
  }

  private void pay(PaymentListener listener) {
    runner.pay(
        committee.order(ALICE, BOB.publicKey(), 10, 0),
        new ListEvidence(),
        FlowSettings.DEFAULT,
        listener);
  }

  @Test
  void reportsNextWakeTime() {
    assertEquals(Flow.NEVER, runner.wakeAtMicros());
    RecordingListener heard = new RecordingListener();
    runner.query(ALICE.publicKey(), FlowSettings.DEFAULT, heard);
    assertEquals(FlowSettings.DEFAULT.retryMicros(), runner.wakeAtMicros());
    network.settle();
    assertInstanceOf(QueryOutcome.Answered.class, heard.all.getFirst());
    assertEquals("ended", heard.all.getLast());
    assertEquals(Flow.NEVER, runner.wakeAtMicros());
    assertTrue(network.nowMicros() < FlowSettings.DEFAULT.retryMicros(), "nothing was repeated");
  }

  @Test
  void rejectsFlowsAfterClose() {
    RecordingListener waiting = new RecordingListener();
    pay(waiting);
    runner.close();
    assertInstanceOf(RejectedExecutionException.class, waiting.all.getFirst());
    int sent = network.trace().size();
    RecordingListener late = new RecordingListener();
    pay(late);
    assertInstanceOf(RejectedExecutionException.class, late.all.getFirst());
    assertEquals("ended", late.all.getLast());
    assertEquals(sent, network.trace().size());
    assertEquals(0, runner.size());
  }

  /** As when the heap is exhausted, or a simulated process is killed. */
  @Test
  void neverSendsCertificateIfPersistingItThrows() {
    RecordingListener heard =
        new RecordingListener() {
          @Override
          public void onCertified(Certificate certificate) {
            throw new OutOfMemoryError("simulated");
          }
        };
    pay(heard);
    assertThrows(OutOfMemoryError.class, network::settle);
    assertEquals(0, runner.size());
    network.settle();
    assertFalse(
        network.authorities().stream()
            .flatMap(authority -> authority.requests().stream())
            .anyMatch(ConfirmationRequest.class::isInstance));
    assertEquals(List.of(), heard.all);
  }

  /** Makes one payment from each of the given number of accounts. */
  private void payFromMany(int first, int payers) {
    for (int i = first; i < first + payers; i++) {
      SigningKey payer = TestCommittee.key(i);
      network.authorities().forEach(authority -> authority.fund(payer.publicKey(), 10));
      runner.pay(
          committee.order(payer, BOB.publicKey(), 10, 0),
          new ListEvidence(),
          FlowSettings.DEFAULT,
          new RecordingListener());
    }
  }

  private void letPass(int millis) {
    network.await(new CompletableFuture<>(), millis);
  }

  private long askedOf(int authority) {
    String asked = " " + authority + " ";
    return network.trace().stream().filter(sent -> sent.contains(asked)).count();
  }

  @Test
  void retryBudgetLimitsRetriesToUnavailableAuthority() {
    network.setUnreachable(3, true);
    payFromMany(1_000, 200);
    network.settle();
    long seconds = TimeUnit.MICROSECONDS.toSeconds(network.nowMicros()) + 1;
    long repeated = askedOf(3) - 2 * 200; // each order and certificate once
    assertTrue(repeated > 0, "it is still asked");
    assertTrue(
        repeated <= RetryBudget.INITIAL_RETRIES + seconds * RetryBudget.RETRIES_PER_SECOND,
        repeated + " repeats");
  }

  @Test
  void boundsBackgroundDeliveriesToUnavailableAuthority() {
    Certificate certificate =
        committee.certificate(committee.order(ALICE, BOB.publicKey(), 10, 0), 0, 1, 2);
    for (int authority = 0; authority < 4; authority++) {
      network.setUnreachable(authority, true);
    }
    RecordingListener till = new RecordingListener();
    runner.watch(BOB.publicKey(), FlowSettings.DEFAULT, till);
    List<RecordingListener> heard =
        Stream.generate(RecordingListener::new).limit(FlowRunner.DELIVERIES_MAX + 9).toList();
    heard.forEach(
        each -> runner.deliver(certificate, new ListEvidence(), FlowSettings.DEFAULT, each));
    assertEquals(1 + heard.size(), runner.size(), "none is ended that somebody waits for");
    letPass((int) TimeUnit.MICROSECONDS.toMillis(FlowSettings.DEFAULT.deadlineMicros()) + 1);

    pay(new RecordingListener());

    assertEquals(1 + FlowRunner.DELIVERIES_MAX, runner.size());
    assertEquals(List.of(), till.all);
    assertEquals(10, heard.stream().filter(each -> each.all.contains("ended")).count());
    assertTrue(
        heard.stream().allMatch(each -> each.all.getFirst() instanceof PaymentOutcome.Certified));
  }

  /** A rolling restart, as seen through a web node: no reconnection is reported. */
  @Test
  void paymentDoesNotWaitForBackoffOfItsPredecessors() {
    network.setUnreachable(3, true);
    for (int number = 0; number < 2; number++) {
      runner.pay(
          committee.order(ALICE, BOB.publicKey(), 10, number),
          new ListEvidence(),
          LONG_DELIVERY,
          new RecordingListener());
      letPass(300);
    }
    letPass(6_400); // Both deliveries have been retried twice, and are next due after 14 s.
    network.setUnreachable(3, false);
    network.setUnreachable(2, true);

    RecordingListener heard = new RecordingListener();
    runner.pay(
        committee.order(ALICE, BOB.publicKey(), 10, 2), new ListEvidence(), LONG_DELIVERY, heard);
    letPass(1_000);

    assertEquals(3, network.authorities().get(3).next(ALICE.publicKey()));
    assertInstanceOf(PaymentOutcome.Confirmed.class, heard.all.getFirst());
  }

  /**
   * Authority 3 has missed a payment whose certificate the client does not hold, so it refuses the
   * following deliveries until anti-entropy has fetched that certificate, and possibly more.
   */
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "2, 2"})
  void paymentDoesNotWaitForBackoffOfRefusedPredecessors(int refused, int fetched) {
    ConfirmationRequest missed = confirmation(0);
    network.authorities().subList(0, 3).forEach(authority -> authority.answer(missed));
    for (int number = 1; number <= refused; number++) {
      payAndKeep(number, new ListEvidence());
      letPass(300);
    }
    letPass(8_000); // The oldest delivery has been refused eight times, and is next due after 12 s.
    for (int number = 0; number < fetched; number++) {
      network.authorities().get(3).answer(confirmation(number));
    }
    network.setUnreachable(2, true);

    RecordingListener heard = payAndKeep(refused + 1, new ListEvidence());
    letPass(1_000);

    assertEquals(refused + 2, network.authorities().get(3).next(ALICE.publicKey()));
    assertInstanceOf(PaymentOutcome.Confirmed.class, heard.all.getFirst());
  }

  private ConfirmationRequest confirmation(int number) {
    return new ConfirmationRequest(
        9, committee.certificate(committee.order(ALICE, BOB.publicKey(), 1, number), 0, 1, 2));
  }

  /** With 20 missed payments, the deliveries of the oldest have already ended. */
  @ParameterizedTest
  @ValueSource(ints = {8, 20})
  void sendsEachMissedCertificateOnceToAuthorityThatQuorumNeeds(int missed) {
    ListEvidence evidence = new ListEvidence();
    network.setUnreachable(3, true);
    for (int number = 0; number < missed; number++) {
      payAndKeep(number, evidence);
      letPass(2_400);
    }
    network.setUnreachable(3, false);
    network.setUnreachable(2, true);

    RecordingListener heard = payAndKeep(missed, evidence);
    network.settle();

    assertInstanceOf(PaymentOutcome.Confirmed.class, heard.all.getFirst());
    assertEquals(
        LongStream.rangeClosed(0, missed).boxed().toList(),
        network.authorities().get(3).requests().stream()
            .filter(ConfirmationRequest.class::isInstance)
            .map(request -> ((ConfirmationRequest) request).certificate().order().sequenceNumber())
            .toList());
  }

  private RecordingListener payAndKeep(int number, ListEvidence evidence) {
    RecordingListener heard =
        new RecordingListener() {
          @Override
          public void onCertified(Certificate certificate) {
            evidence.sent(certificate);
          }
        };
    runner.pay(committee.order(ALICE, BOB.publicKey(), 1, number), evidence, LONG_DELIVERY, heard);
    return heard;
  }

  @Test
  void resendsSuppressedRetriesWhenAuthorityReturns() {
    network.setUnreachable(3, true);
    payFromMany(1_000, 200);
    letPass(3_000);
    assertEquals(200, runner.size(), "all are still to be delivered");
    network.setUnreachable(3, false);
    payFromMany(2_000, 1);
    letPass(500);
    assertEquals(0, runner.size());
  }
}
