package io.meshpay.authority.change;

import static io.meshpay.core.change.TestNetwork.ALICE;
import static io.meshpay.core.change.TestNetwork.BOB;
import static io.meshpay.core.change.TestNetwork.CAROL;
import static io.meshpay.core.change.TestNetwork.COORDINATOR;
import static io.meshpay.core.change.TestNetwork.GATEWAY;
import static io.meshpay.core.change.TestNetwork.assertContains;
import static io.meshpay.testing.TestCommittee.USD;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeFailedException;
import io.meshpay.authority.change.coordinator.ChangeListener;
import io.meshpay.authority.change.coordinator.ChangeOutcome;
import io.meshpay.authority.change.coordinator.ChangeStep;
import io.meshpay.authority.change.coordinator.CommitteeStatus;
import io.meshpay.authority.change.coordinator.Preflight;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.TestNetwork;
import io.meshpay.core.change.TestNode;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.MemberHealth.Sync;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.message.MemberStatus;
import io.meshpay.core.change.message.Refusal;
import io.meshpay.core.change.opening.Report;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.state.epoch.Amendment;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.EndedWithdrawal;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole changes, from the approvals to the start of the next epoch. */
class ChangeCoordinatorTest {
  private final TestNetwork network = new TestNetwork(1, 1, 1, 1);
  private final TestCommittee genesis = network.genesis;

  private TransferOrder pay(Signer payer, long amount, long number, int... executors) {
    TransferOrder order = genesis.order(payer, CAROL.publicKey(), amount, number);
    for (int index : executors) {
      network.node(index).execute(genesis.certificate(order, 0, 1, 2));
    }
    return order;
  }

  private ChangePlan approvedRotation() throws Exception {
    ChangePlan plan = network.rotation(genesis.committee(), 1);
    network.approve(plan, 0, 1, 2, 3);
    return plan;
  }

  /** Checks that these nodes run the next epoch from one state, and returns that state. */
  private static EpochState started(TestNetwork network, ChangeOutcome outcome, int... indexes) {
    network.run(10_000_000);
    for (int index : indexes) {
      TestNode node = network.node(index);
      assertEquals(outcome.next().id(), node.committee.id());
      assertEquals(MemberPhase.VOTING, node.participant.phase());
      assertEquals(outcome.opening().stateHash(), requireNonNull(node.openingState).hash());
    }
    assertEquals(outcome.next().genesisDigest(), outcome.opening().digest());
    return requireNonNull(network.node(indexes[0]).openingState);
  }

  private static ChangeCoordinator coordinator(TestNetwork on, Committee known, ChangePlan plan)
      throws InvalidChangeException {
    on.dropReplies();
    return new ChangeCoordinator(
        known,
        plan,
        on,
        on.verifier,
        on.random,
        (step, detail) -> on.progress.add(step + " " + detail));
  }

  private static ChangeOutcome apply(TestNetwork on, ChangePlan plan) throws Exception {
    return coordinator(on, on.genesis.committee(), plan).apply(COORDINATOR, Duration.ofMinutes(2));
  }

  @Test
  void replacesADeadMemberAndKeepsEveryPayment() throws Exception {
    network.node(3).isUp = false;
    for (int number = 0; number < 5; number++) {
      pay(ALICE, 10, number, 0);
    }
    pay(BOB, 7, 0, 1);
    pay(GATEWAY, 1000, 0, 2);
    ChangePlan plan = network.replacing(3, 1);
    network.approve(plan, 0, 1, 2);

    ChangeOutcome outcome = apply(network, plan);

    EpochState state = started(network, outcome, 0, 1, 2, 4);
    assertTrue(outcome.isOwnPlan());
    assertEquals(List.of(), outcome.notStarted());
    assertEquals(
        List.of(), network.progress.stream().filter(line -> line.contains("warning")).toList());
    assertEquals(1057, state.balance(CAROL.publicKey(), USD).longValueExact());
    assertEquals(
        List.of(true, true, true, false, false),
        network.nodes.stream().map(node -> node.isHistoryComplete).toList());

    network.node(3).isUp = true;
    network.run(5_000_000);
    assertEquals(MemberPhase.RETIRED, network.node(3).participant.phase());
    assertFalse(network.node(3).isHistoryComplete);
  }

  @Test
  void levelsAMinoritySoThatItsHistoryIsComplete() throws Exception {
    pay(ALICE, 10, 0, 0, 1, 2);

    started(network, apply(network, approvedRotation()), 0, 1, 2, 3);

    assertTrue(network.nodes.stream().allMatch(node -> node.isHistoryComplete));
  }

  @Test
  void carriesWhatMayHaveACertificateThroughTwoChanges() throws Exception {
    TransferOrder first = pay(ALICE, 10, 0);
    TransferOrder second = pay(ALICE, 20, 0);
    TransferOrder firstDeposit = pay(GATEWAY, 30, 0);
    TransferOrder withOneVote = pay(BOB, 5, 0);
    for (int index = 0; index < 4; index++) {
      assertTrue(network.node(index).vote(index < 2 ? first : second));
      assertTrue(network.node(index).vote(index < 3 ? firstDeposit : withOneVote));
    }

    ChangeOutcome outcome = apply(network, approvedRotation());

    started(network, outcome, 0, 1, 2, 3);
    assertEquals(Set.of(first, second, firstDeposit), Set.copyOf(outcome.opening().carried()));
    assertEquals(List.of(firstDeposit), outcome.opening().loneOrders());

    ChangePlan again = network.rotation(outcome.next(), 1);
    network.approve(again, 0, 1, 2, 3);
    ChangeOutcome later =
        coordinator(network, outcome.next(), again).apply(COORDINATOR, Duration.ofMinutes(1));

    started(network, later, 0, 1, 2, 3);
    assertEquals(outcome.opening().carried(), later.opening().carried());
    assertEquals(3, network.node(0).disk.list().size());
    assertTrue(network.node(0).disk.list().stream().allMatch(name -> name.startsWith("2-blob-")));
  }

  @Test
  void reconcilesDifferentReceiptsOfOneWithdrawal() throws Exception {
    WithdrawalCertificate contradicted =
        genesis.certificate(genesis.withdrawal(ALICE, 10, 0), 0, 1, 2);
    WithdrawalCertificate voidedTwice =
        genesis.certificate(genesis.withdrawal(BOB, 10, 0), 0, 1, 2);
    for (int index = 0; index < 2; index++) {
      TestNode node = network.node(index);
      node.execute(contradicted);
      node.settle(receipt(index == 0 ? Outcome.SETTLED : Outcome.VOIDED, contradicted, 1));
      node.execute(voidedTwice);
      node.settle(receipt(Outcome.VOIDED, voidedTwice, index));
    }
    ChangePlan plan = approvedRotation();

    EpochState state = started(network, apply(network, plan), 0, 1, 2, 3);

    assertEquals(100, state.balance(ALICE.publicKey(), USD).longValueExact());
    assertTrue(requireNonNull(state.ended(ALICE.publicKey(), 0)).contested());
    assertFalse(requireNonNull(state.ended(BOB.publicKey(), 0)).contested());
  }

  @Test
  void keepsAConflictThatOnlyOneNecessaryMemberHasSeen() throws Exception {
    WithdrawalCertificate withdrawal =
        genesis.certificate(genesis.withdrawal(ALICE, 10, 0), 0, 1, 2);
    for (TestNode node : network.nodes) {
      node.execute(withdrawal);
      node.settle(receipt(Outcome.VOIDED, withdrawal, 1));
    }
    network.node(0).settle(receipt(Outcome.SETTLED, withdrawal, 1));
    network.node(3).isUp = false;
    ChangePlan plan = network.replacing(3, 1);
    network.approve(plan, 0, 1, 2);

    EpochState state = started(network, apply(network, plan), 0, 1, 2, 4);

    assertTrue(requireNonNull(state.ended(ALICE.publicKey(), 0)).contested());
  }

  @Test
  void restoresAReceiptThatOnlyOneMemberHasStored() throws Exception {
    WithdrawalCertificate withdrawal =
        genesis.certificate(genesis.withdrawal(ALICE, 10, 0), 0, 1, 2);
    Settlement receipt = receipt(Outcome.VOIDED, withdrawal, 1);
    // A transfer to oneself spends the number like a voided withdrawal, and leaves no receipt.
    Certificate toSelf =
        genesis.certificate(genesis.order(ALICE, ALICE.publicKey(), 1, 0), 0, 1, 2);
    network.nodes.forEach(node -> node.execute(toSelf));
    network.node(0).exported =
        state -> state.amended(List.of(new Amendment(receipt, false, USD, 10)));
    network.node(3).isUp = false;
    ChangePlan plan = network.replacing(3, 1);
    network.approve(plan, 0, 1, 2);

    EpochState state = started(network, apply(network, plan), 0, 1, 2, 4);

    assertEquals(new EndedWithdrawal(receipt, USD, 10, false), state.ended(ALICE.publicKey(), 0));
  }

  private Settlement receipt(Outcome outcome, WithdrawalCertificate withdrawal, long micros) {
    return Settlement.sign(GATEWAY, genesis.context(), 0, outcome, withdrawal, micros);
  }

  @Test
  void explainsWhyItWillNotBeginAndStopsNobody() throws Exception {
    ChangePlan plan = network.replacing(3, 1);
    network.approve(plan, 0, 1);
    network.node(1).sync = Sync.HISTORY_GAP;
    network.node(2).isUp = false;
    network.node(4).isUp = false;

    Preflight preflight = coordinator(network, genesis.committee(), plan).dryRun();

    assertEquals(3, preflight.problems().size());
    assertContains(
        preflight.problems().get(0), "no approval was obtained from authority-3 (no answer)");
    assertContains(preflight.problems().get(1), "authority-2: it lacks history");
    assertContains(preflight.problems().get(2), "authority-4: no answer");
    ChangeFailedException refusal =
        assertThrows(ChangeFailedException.class, () -> apply(network, plan));
    assertEquals(ChangeFailedException.Reason.NOT_READY, refusal.reason());
    preflight.problems().forEach(each -> assertContains(FailureText.describe(refusal), each));
    assertTrue(network.nodes.stream().noneMatch(node -> node.isLedgerStopped));
  }

  @Test
  void doesNotStopIfTheQuorumNeedsAMemberWithAHistoryGap() throws Exception {
    ChangePlan plan = network.replacing(3, 1);
    network.approve(plan, 0, 1, 2);
    network.node(3).isUp = false;
    network.node(1).sync = Sync.HISTORY_GAP;

    assertFails(plan, ChangeFailedException.Reason.NOT_READY);
    assertTrue(network.nodes.stream().noneMatch(node -> node.isLedgerStopped));

    network.node(1).sync = Sync.CATCHING_UP;
    Preflight preflight = coordinator(network, genesis.committee(), plan).dryRun();
    assertTrue(preflight.isReady());
    assertContains(preflight.warnings().getFirst(), "authority-2 is still catching up");
  }

  @Test
  void refusesAPlanThatALaterOneHasSuperseded() throws Exception {
    ChangePlan plan = approvedRotation();
    network.approve(network.rotation(genesis.committee(), 5), 0, 1);

    assertFails(plan, ChangeFailedException.Reason.NOT_READY);

    CommitteeStatus status = status();
    assertEquals(6, status.nextSerial());
    assertFalse(status.isChanging());
  }

  private void assertFails(ChangePlan plan, ChangeFailedException.Reason reason) {
    assertEquals(
        reason, assertThrows(ChangeFailedException.class, () -> apply(network, plan)).reason());
  }

  private CommitteeStatus status() throws InterruptedException {
    return ChangeCoordinator.status(genesis.committee(), null, network, network.verifier);
  }

  @Test
  void namesTheMembersItWaitsForAndContinuesWhenRepeated() throws Exception {
    ChangePlan plan = approvedRotation();
    for (int index = 2; index < 4; index++) {
      TestNode node = network.node(index);
      node.tamper = (_, response) -> node.isLedgerStopped ? null : response;
    }

    assertContains(
        assertThrows(ChangeFailedException.class, () -> apply(network, plan)).getMessage(),
        "authority-3: no answer; authority-4: no answer");
    assertContains(status().summary(), "A change is in progress");
    assertContains(status().members().getFirst().describe(), "stopped by plan 1");

    // The approval of the member that stays silent now comes from the others' mandate.
    network.node(2).tamper = (_, response) -> response;
    network.node(3).tamper = (_, _) -> null;
    ChangeOutcome outcome = apply(network, plan);

    assertEquals(List.of("authority-4"), outcome.notStarted());
    started(network, outcome, 0, 1, 2, 3);
    assertEquals(outcome.next().id(), status().newest().id());
    assertEquals(outcome.opening().digest(), apply(network, plan).opening().digest());
  }

  @Test
  void aLaterPlanCompletesTheSuccessorThatMembersHaveSealed() throws Exception {
    ChangePlan first = approvedRotation();
    for (TestNode node : network.nodes) {
      node.tamper =
          (_, response) -> node.participant.phase() == MemberPhase.LOCKED ? null : response;
    }
    assertFails(first, ChangeFailedException.Reason.TIMED_OUT);
    network.nodes.forEach(node -> node.tamper = (_, response) -> response);
    ChangePlan second = network.replacing(3, 2);
    network.approve(second, 0, 1, 2);

    ChangeOutcome outcome = apply(network, second);

    assertFalse(outcome.isOwnPlan());
    assertTrue(first.isFulfilledBy(outcome.next()));
    started(network, outcome, 0, 1, 2, 3);
  }

  /** Returns an approved plan that replaces the last two members with nodes 4 and 5. */
  private ChangePlan approvedDoubleReplacement() throws Exception {
    ChangePlan one = network.replacing(2, 1);
    List<ChangePlan.Member> members = new ArrayList<>(one.members());
    members.set(3, network.replacing(3, 1).members().get(3));
    ChangePlan plan =
        new ChangePlan(
            one.committeeId(),
            one.epoch(),
            1,
            one.coordinator(),
            members,
            one.gateways(),
            one.retired(),
            one.tokens());
    network.approve(plan, 0, 1, 2);
    return plan;
  }

  private void setNewMembersUp(boolean isUp) {
    network.node(4).isUp = isUp;
    network.node(5).isUp = isUp;
  }

  private ChangeOutcome apply(ChangePlan plan, ChangeListener listener) throws Exception {
    return new ChangeCoordinator(
            genesis.committee(), plan, network, network.verifier, network.random, listener)
        .apply(COORDINATOR, Duration.ofMinutes(1));
  }

  private void interruptAt(ChangePlan plan, ChangeStep last) {
    assertThrows(
        CancellationException.class,
        () ->
            apply(
                plan,
                (step, _) -> {
                  if (step == last) {
                    throw new CancellationException();
                  }
                }));
    network.run(1_000_000);
  }

  private List<MemberPhase> phases() {
    return network.nodes.stream().limit(4).map(node -> node.participant.phase()).toList();
  }

  private void assertANewPlanFinishesTheChange() throws Exception {
    ChangePlan rescue = network.rotation(genesis.committee(), 2);
    network.approve(rescue, 0, 1, 2, 3);
    ChangeOutcome outcome = apply(network, rescue);
    assertTrue(outcome.isOwnPlan());
    assertEquals(
        10, started(network, outcome, 0, 1, 2, 3).balance(CAROL.publicKey(), USD).longValueExact());
  }

  @ParameterizedTest
  @EnumSource(names = {"RECONCILING", "OPENING", "SEALING"})
  void refusesToResumeWithoutTheNextQuorum(ChangeStep interrupted) throws Exception {
    pay(ALICE, 10, 0, 0, 1, 2);
    ChangePlan plan = approvedDoubleReplacement();
    interruptAt(plan, interrupted);
    setNewMembersUp(false);

    Preflight preflight = coordinator(network, genesis.committee(), plan).dryRun();
    assertContains(preflight.problems().getFirst(), "apply a new plan without them");
    assertFails(plan, ChangeFailedException.Reason.NOT_READY);
    assertEquals(Collections.nCopies(4, MemberPhase.STOPPED), phases());
    assertANewPlanFinishesTheChange();
  }

  @Test
  void doesNotSealIfTheNextQuorumIsLostWhileItRuns() throws Exception {
    pay(ALICE, 10, 0, 0, 1, 2);
    ChangePlan plan = approvedDoubleReplacement();

    ChangeFailedException failure =
        assertThrows(
            ChangeFailedException.class,
            () -> apply(plan, (step, _) -> setNewMembersUp(step == ChangeStep.CHECKING)));

    assertContains(failure.getMessage(), "authority-3: no answer; authority-4: no answer");
    assertEquals(Collections.nCopies(4, MemberPhase.STOPPED), phases());
    assertANewPlanFinishesTheChange();
  }

  /** Applies a plan whose seal reaches only the first members. */
  private void sealAt(ChangePlan plan, int members) {
    assertThrows(
        ChangeFailedException.class,
        () ->
            apply(
                plan,
                (step, _) ->
                    IntStream.range(members, 4)
                        .forEach(index -> network.node(index).isUp = step != ChangeStep.SEALING)));
    network.run(1_000_000);
    network.nodes.forEach(node -> node.isUp = true);
    assertEquals(members, Collections.frequency(phases(), MemberPhase.LOCKED));
  }

  @Test
  void abandonsALostCommitteeThatTooFewHaveSealed() throws Exception {
    pay(ALICE, 10, 0, 0, 1, 2);
    sealAt(approvedDoubleReplacement(), 1);
    setNewMembersUp(false);

    assertANewPlanFinishesTheChange();
  }

  @Test
  void keepsEveryMemberInItsEpochUntilTheSealedCommitteeCanStart() throws Exception {
    ChangePlan plan = approvedDoubleReplacement();
    sealAt(plan, 2);
    setNewMembersUp(false);
    assertFails(plan, ChangeFailedException.Reason.NOT_READY);
    ChangePlan later = network.rotation(genesis.committee(), 2);
    network.approve(later, 0, 1, 2, 3);

    assertContains(
        assertThrows(ChangeFailedException.class, () -> apply(network, later)).getMessage(),
        "so start its members");
    assertEquals(2, Collections.frequency(phases(), MemberPhase.LOCKED));
    assertEquals(2, Collections.frequency(phases(), MemberPhase.STOPPED));

    setNewMembersUp(true);
    ChangeOutcome outcome = apply(network, later);
    assertTrue(plan.isFulfilledBy(outcome.next()));
    started(network, outcome, 0, 1, 4, 5);
  }

  @Test
  @Tag("slow")
  void survivesInterruptionsRestartsAndLoss() throws Exception {
    SplittableRandom random = Seed.splittable();
    for (int run = 0; run < 12 * Seed.ROUNDS; run++) {
      TestNetwork faulty = new TestNetwork(random, 2, 1, 1, 1, 2);
      TransferOrder hidden = faulty.genesis.order(ALICE, CAROL.publicKey(), 10, 0);
      IntStream.of(0, 1, 4).forEach(index -> assertTrue(faulty.node(index).vote(hidden)));
      TransferOrder paid = faulty.genesis.order(BOB, CAROL.publicKey(), 10, 0);
      faulty.node(0).execute(faulty.genesis.certificate(paid, 0, 1, 4));
      IntStream.of(1, 4).forEach(index -> assertTrue(faulty.node(index).vote(paid)));
      ChangePlan plan = faulty.replacing(3, 1);
      faulty.approve(plan, 0, 1, 2, 4);
      faulty.loss = random.nextDouble(0.1);
      for (int crash = 0; crash < 3; crash++) {
        faulty.requestsLeft = random.nextInt(5, 100);
        TestNode victim = faulty.node(random.nextInt(faulty.nodes.size()));
        faulty.after(random.nextLong(500_000), victim::restart);
        try {
          var _ = apply(faulty, plan);
        } catch (InterruptedException expected) {
          faulty.run(random.nextLong(1_000_000));
        }
      }
      faulty.requestsLeft = Long.MAX_VALUE;

      ChangeOutcome outcome = apply(faulty, plan);

      faulty.loss = 0;
      EpochState state = started(faulty, outcome, 0, 1, 2, 4, 5);
      assertTrue(outcome.opening().carried().contains(hidden));
      assertEquals(
          state.nextSequenceNumber(BOB.publicKey()) == 0,
          outcome.opening().carried().contains(paid));
    }
  }

  enum Lie {
    SILENT_AFTER_STOP,
    WRONG_BLOBS,
    NO_BLOBS,
    SLOW_BLOBS,
    HUGE_REPORT,
    MADE_UP_CERTIFICATES,
    BAD_SIGNATURES,
    FAKE_LOCK,
    FAKE_PROMISE,
    FAKE_LINK,
    ALWAYS_BUSY
  }

  @ParameterizedTest
  @EnumSource(Lie.class)
  void completesDespiteAByzantineMember(Lie lie) throws Exception {
    pay(ALICE, 10, 0, 0);
    pay(BOB, 10, 0, 1);
    TestNode liar = network.node(3);
    if (lie == Lie.MADE_UP_CERTIFICATES) {
      liar.execute(genesis.certificate(pay(GATEWAY, 1000, 0), 3));
    }
    ChangePlan plan = network.replacing(3, 1);
    network.approve(plan, 0, 1, 2);
    liar.tamper =
        (request, response) -> {
          if (!(response instanceof ChangeResponse change)) {
            return lie == Lie.FAKE_LINK
                ? new LinkResponse(request.requestId(), 2, 100, 0, new byte[100])
                : response;
          }
          Answer answer = lie(lie, plan, parse(change), liar.isLedgerStopped);
          return answer == null ? null : new ChangeResponse(change.requestId(), answer.toBytes());
        };
    long startMicros = network.nowMicros();

    ChangeOutcome outcome = apply(network, plan);

    assertTrue(network.nowMicros() - startMicros < 6_000_000);
    EpochState state = started(network, outcome, 0, 1, 2, 4);
    assertEquals(20, state.balance(CAROL.publicKey(), USD).longValueExact());
  }

  private static Answer parse(ChangeResponse response) {
    try {
      return Answer.parse(response.payload());
    } catch (InvalidChangeException e) {
      throw new AssertionError(e);
    }
  }

  private @Nullable Answer lie(Lie lie, ChangePlan plan, Answer truth, boolean isStopped) {
    Signer key = genesis.memberKey(3);
    BlobId huge = new BlobId(plan.digest(), 1 << 30);
    Answer.BlobChunk chunk = truth instanceof Answer.BlobChunk each ? each : null;
    return switch (lie) {
      case SILENT_AFTER_STOP -> isStopped ? null : truth;
      case WRONG_BLOBS ->
          chunk == null ? truth : new Answer.BlobChunk(new byte[chunk.data().length]);
      case NO_BLOBS -> chunk == null ? truth : null;
      case SLOW_BLOBS -> chunk == null || network.random.nextInt(4) == 0 ? truth : null;
      case HUGE_REPORT ->
          truth instanceof Answer.Reported(Report report)
              ? new Answer.Reported(
                  Report.sign(key, genesis.committee(), huge, huge, report.head()))
              : truth;
      case BAD_SIGNATURES ->
          truth instanceof Answer.Signed ? new Answer.Signed(key.sign(new byte[1])) : truth;
      case FAKE_LOCK ->
          truth instanceof Answer.Promised ? new Answer.Promised(BlobId.of(new byte[9])) : truth;
      case FAKE_PROMISE ->
          isStopped
              ? new Answer.Refused(
                  Refusal.SUPERSEDED,
                  "",
                  SignedBallot.sign(
                      key, genesis.committee(), new Ballot(plan.id(), Long.MAX_VALUE)))
              : truth;
      case ALWAYS_BUSY -> truth instanceof Answer.Reported ? new Answer.Busy() : truth;
      case FAKE_LINK ->
          truth instanceof MemberStatus s
              ? new MemberStatus(
                  s.phase(), s.epoch(), 2, s.key(), s.health(), Long.MAX_VALUE, null, null, null)
              : truth;
      case MADE_UP_CERTIFICATES -> truth;
    };
  }
}
