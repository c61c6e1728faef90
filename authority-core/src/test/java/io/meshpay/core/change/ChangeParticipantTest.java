package io.meshpay.core.change;

import static io.meshpay.core.change.TestNetwork.ALICE;
import static io.meshpay.core.change.TestNetwork.BOB;
import static io.meshpay.core.change.TestNetwork.CAROL;
import static io.meshpay.core.change.TestNetwork.COORDINATOR;
import static io.meshpay.core.change.TestNetwork.assertContains;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.core.change.ballot.Accept;
import io.meshpay.core.change.ballot.AcceptQuorum;
import io.meshpay.core.change.ballot.Ballot;
import io.meshpay.core.change.ballot.SignedBallot;
import io.meshpay.core.change.ballot.Successor;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.ChangeSignatures;
import io.meshpay.core.change.member.ChangeParticipant;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.message.CommandChunk;
import io.meshpay.core.change.message.MemberPhase;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.message.Refusal;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.core.change.opening.PendingList;
import io.meshpay.core.change.opening.Report;
import io.meshpay.core.change.opening.ReportQuorum;
import io.meshpay.core.change.plan.Approval;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.change.plan.ChangePlanJson;
import io.meshpay.core.change.plan.Mandate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.epoch.Amendment;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rules of a member, against a coordinator that does not follow the protocol. */
class ChangeParticipantTest {
  private final TestNetwork network = new TestNetwork(1, 1, 1, 1);
  private final Committee base = network.genesis.committee();
  private final ChangeSignatures signatures = new ChangeSignatures(base, network.verifier);
  private final ChangePlan plan = network.rotation(base, 1);
  private final Mandate mandate = network.approve(plan, 0, 1, 2, 3);
  private final EpochState state = EpochState.export(network.node(0).ledger);
  private long sequence = CommandChunk.STOP;

  ChangeParticipantTest() throws InvalidChangeException, IOException {}

  private Ballot ballot(long attempt) {
    return new Ballot(plan.id(), attempt);
  }

  private Answer send(int index, Signer key, Ballot ballot, long number, Command command)
      throws InvalidChangeException {
    byte[] bytes = command.toBytes();
    Answer answer;
    int chunk = 0;
    do {
      int part = Math.min(chunk++, CommandChunk.count(bytes.length) - 1);
      answer =
          network.node(index).ask(CommandChunk.sign(key, base, ballot, index, number, bytes, part));
      network.run(5_000);
    } while (answer instanceof Answer.Incomplete || answer instanceof Answer.Busy);
    return answer;
  }

  private Answer send(int index, long attempt, Command command) throws InvalidChangeException {
    return send(index, COORDINATOR, ballot(attempt), ++sequence, command);
  }

  private Answer stop(int index, long attempt, Mandate shown) throws InvalidChangeException {
    var _ = network.node(index).ask(new Query.Authorize(mandate.approvals()));
    Command stop = new Command.Stop(SignedBallot.sign(COORDINATOR, base, ballot(attempt)), shown);
    return send(index, COORDINATOR, ballot(attempt), CommandChunk.STOP, stop);
  }

  private void stopAll(long attempt) throws InvalidChangeException {
    for (int index = 0; index < 4; index++) {
      assertInstanceOf(Answer.Promised.class, stop(index, attempt, mandate));
    }
  }

  private ReportQuorum.Entry report(int index, EpochState reported, Order... pending) {
    PendingList list = new PendingList(List.of(pending));
    return new ReportQuorum.Entry(
        Report.sign(
            network.genesis.memberKey(index),
            base,
            BlobId.of(reported.bytes()),
            BlobId.of(list.toBytes()),
            new TreeHead(0, 0, base.id())),
        list);
  }

  private ReportQuorum reports(int... indexes) {
    return new ReportQuorum(IntStream.of(indexes).mapToObj(each -> report(each, state)).toList());
  }

  private AcceptQuorum accepted(long attempt, ReportQuorum reports, int... indexes)
      throws InvalidChangeException {
    List<Accept> accepts = new ArrayList<>();
    for (int index : indexes) {
      Answer answer = send(index, attempt, new Command.Propose(reports));
      accepts.add(new Accept(index, ((Answer.Signed) answer).signature()));
    }
    Digest opening = Opening.derive(signatures, reports, state).digest();
    return new AcceptQuorum(
        ballot(attempt), Successor.of(mandate.successor(base, opening)), accepts);
  }

  private interface Request {
    Answer send() throws InvalidChangeException;
  }

  /** Checks that member 0 refuses, and that it writes nothing and stays in its phase. */
  private void assertRefused(Refusal reason, String detail, Request request)
      throws InvalidChangeException {
    TestNode node = network.node(0);
    List<?> before =
        List.of(node.disk.operations(), node.participant.phase(), node.isLedgerStopped);

    Answer.Refused refused = (Answer.Refused) request.send();

    assertEquals(reason, refused.reason());
    assertContains(refused.detail(), detail);
    assertEquals(
        before, List.of(node.disk.operations(), node.participant.phase(), node.isLedgerStopped));
  }

  @Test
  void stopsOnlyForTheCoordinatorOfAMandate() throws Exception {
    List<Approval> approvals = mandate.approvals();
    Command stop = new Command.Stop(SignedBallot.sign(COORDINATOR, base, ballot(1)), mandate);
    Approval forged = new Approval(plan.id(), 3, null, approvals.getFirst().signature());
    TestNode node = network.node(0);

    var _ = node.ask(new Query.Authorize(approvals.subList(0, 1)));
    assertRefused(Refusal.INVALID, "forged", () -> node.ask(new Query.Authorize(List.of(forged))));
    assertRefused(
        Refusal.UNAUTHORIZED, "approvals", () -> send(0, COORDINATOR, ballot(1), 1, stop));
    assertRefused(
        Refusal.UNAUTHORIZED,
        "not promised",
        () -> send(0, 1, new Command.Reconcile(List.of(), List.of())));
    assertRefused(
        Refusal.INVALID, "quorum", () -> stop(0, 2, new Mandate(plan, approvals.subList(0, 2))));
    assertRefused(
        Refusal.INVALID,
        "authority-4 stays",
        () -> stop(0, 3, new Mandate(plan, approvals.subList(0, 3))));
    List<Approval> withForged = Stream.concat(approvals.stream(), Stream.of(forged)).toList();
    assertRefused(Refusal.INVALID, "forged", () -> stop(0, 4, new Mandate(plan, withForged)));
    assertRefused(Refusal.INVALID, "not signed", () -> send(0, ALICE, ballot(1), 1, stop));
    CommandChunk forAnother =
        CommandChunk.sign(COORDINATOR, base, ballot(1), 1, 1, stop.toBytes(), 0);
    assertRefused(Refusal.INVALID, "not signed", () -> node.ask(forAnother));
    assertEquals(0, node.exports);

    assertEquals(new Answer.Promised(null), stop(0, 1, mandate));
    node.restart();
    assertTrue(node.isLedgerStopped);
    assertTrue(ChangeParticipant.isStopped(node.disk, base));
  }

  @Test
  void promisesNothingThatIsNotDurable() throws Exception {
    network.node(0).disk.fill();

    assertEquals(Refusal.FAILED, ((Answer.Refused) stop(0, 1, mandate)).reason());
    assertEquals(MemberPhase.VOTING, network.node(0).participant.phase());

    network.node(0).disk.limit(Long.MAX_VALUE);
    assertInstanceOf(Answer.Promised.class, stop(0, 1, mandate));
  }

  @Test
  void doesNotStartWithADamagedStopRecord() throws Exception {
    stopAll(1);
    network.node(0).disk.flip("1-ballot", 640);

    assertContains(
        assertThrows(UncheckedIOException.class, network.node(0)::restart).getMessage(),
        "1-ballot is damaged");
  }

  @Test
  void executesNoCommandTwice() throws Exception {
    stopAll(1);
    TransferOrder order = network.genesis.order(ALICE, CAROL.publicKey(), 1, 0);
    Message.Request missing =
        new ConfirmationRequest(0, network.genesis.certificate(order, 0, 1, 2));
    Command reconcile = new Command.Reconcile(List.of(missing), List.of());

    Answer first = send(0, COORDINATOR, ballot(1), 5, reconcile);

    assertEquals(first, send(0, COORDINATOR, ballot(1), 5, reconcile));
    assertRefused(
        Refusal.SUPERSEDED, "later command", () -> send(0, COORDINATOR, ballot(1), 4, reconcile));
    assertEquals(1, network.node(0).exports);
  }

  @Test
  void refusesAmendmentsThatNoGatewaySignedOrThatHaveAnUnknownToken() throws Exception {
    stopAll(1);
    WithdrawalCertificate withdrawal =
        network.genesis.certificate(network.genesis.withdrawal(BOB, 1, 0), 0, 1, 2);
    Function<Signer, Command> reconcile =
        key -> {
          Settlement receipt =
              Settlement.sign(key, base.signingContext(), 0, Outcome.VOIDED, withdrawal, 1);
          return new Command.Reconcile(List.of(), List.of(new Amendment(receipt, false, 77, 1)));
        };

    assertRefused(Refusal.INVALID, "no gateway", () -> send(0, 1, reconcile.apply(BOB)));
    assertRefused(Refusal.INVALID, "token", () -> send(0, 1, reconcile.apply(TestNetwork.GATEWAY)));
  }

  @Test
  void signsNothingAfterLosingData() throws Exception {
    stopAll(1);
    AcceptQuorum quorum = accepted(1, reports(1, 2, 3), 1, 2, 3);
    network.node(0).hasLostData = true;

    assertRefused(
        Refusal.INVALID,
        "lost data",
        () -> send(0, 1, new Command.Reconcile(List.of(), List.of())));
    assertRefused(
        Refusal.INVALID, "lost data", () -> send(0, 1, new Command.Propose(reports(1, 2, 3))));
    assertRefused(Refusal.INVALID, "lost data", () -> send(0, 1, new Command.Seal(quorum)));
  }

  @Test
  void acceptsOnlyTheGenuineReportsOfAQuorumWithOneState() throws Exception {
    stopAll(1);
    TransferOrder order = network.genesis.order(ALICE, CAROL.publicKey(), 1, 0);
    network.node(3).execute(network.genesis.certificate(order, 0, 1, 2));
    ReportQuorum.Entry genuine = report(3, state, order);
    Report signed = genuine.report();
    Report forged =
        new Report(3, signed.state(), signed.pending(), signed.head(), order.signature());

    assertRefused(
        Refusal.INVALID, "quorum", () -> send(0, 1, new Command.Propose(reports(1, 2, 2))));
    assertRefused(
        Refusal.INVALID,
        "different states",
        () -> proposeWith(report(3, EpochState.export(network.node(3).ledger))));
    assertRefused(
        Refusal.INVALID,
        "forged",
        () -> proposeWith(new ReportQuorum.Entry(forged, genuine.pending())));
    assertRefused(
        Refusal.INVALID,
        "does not match",
        () -> proposeWith(new ReportQuorum.Entry(signed, new PendingList(List.of()))));
  }

  private Answer proposeWith(ReportQuorum.Entry third) throws InvalidChangeException {
    ReportQuorum reports = new ReportQuorum(List.of(report(1, state), report(2, state), third));
    return send(0, 1, new Command.Propose(reports));
  }

  @Test
  void dropsReportedOrdersThatNoHonestMemberVotedFor() {
    TransferOrder hidden = network.genesis.order(ALICE, CAROL.publicKey(), 100, 0);
    TransferOrder uncovered = network.genesis.order(BOB, CAROL.publicKey(), 101, 0);
    TransferOrder early = network.genesis.order(BOB, CAROL.publicKey(), 1, 1);
    TransferOrder forged =
        network.genesis.order(BOB, CAROL.publicKey(), 1, 0).withSignature(hidden.signature());
    ReportQuorum reports =
        new ReportQuorum(
            List.of(
                report(0, state, hidden, uncovered),
                report(1, state, early),
                report(2, state, forged)));

    assertEquals(List.of(hidden), Opening.derive(signatures, reports, state).carried());
  }

  @Test
  void acceptsOneSuccessorPerBallotAcrossRestarts() throws Exception {
    stopAll(1);
    AcceptQuorum tooFew = accepted(1, reports(0, 1, 2), 0, 1);
    network.node(0).restart();

    assertRefused(
        Refusal.INVALID,
        "another successor",
        () -> send(0, 1, new Command.Propose(reports(1, 2, 3))));
    assertRefused(Refusal.INVALID, "quorum", () -> send(0, 1, new Command.Seal(tooFew)));
    assertRefused(Refusal.INVALID, "quorum", () -> send(0, 1, new Command.Resume(tooFew)));
  }

  @Test
  void aLockYieldsOnlyToTheAcceptsOfAHigherBallot() throws Exception {
    stopAll(1);
    AcceptQuorum earlier = accepted(1, reports(1, 2, 3), 1, 2, 3);
    stopAll(2);
    assertRefused(Refusal.SUPERSEDED, "higher ballot", () -> send(0, 1, new Command.Seal(earlier)));
    assertRefused(Refusal.INVALID, "promised ballot", () -> send(0, 2, new Command.Seal(earlier)));
    AcceptQuorum locked = accepted(2, reports(0, 1, 2), 0, 1, 2);
    assertInstanceOf(Answer.Signed.class, send(0, 2, new Command.Seal(locked)));
    network.node(0).restart();

    stopAll(3);
    assertEquals(new Answer.Promised(BlobId.of(locked.toBytes())), stop(0, 3, mandate));
    assertRefused(
        Refusal.LOCKED, "sealed", () -> send(0, 3, new Command.Propose(reports(1, 2, 3))));
    assertRefused(Refusal.LOCKED, "sealed", () -> send(0, 3, new Command.Resume(earlier)));

    AcceptQuorum higher = accepted(3, reports(1, 2, 3), 1, 2, 3);
    stopAll(4);
    assertInstanceOf(Answer.Signed.class, send(0, 4, new Command.Resume(higher)));
  }

  @Test
  void allMembersStartWhenOneGetsTheLinkFromASupersededCoordinator() throws Exception {
    stopAll(1);
    AcceptQuorum quorum = accepted(1, reports(0, 1, 2), 0, 1, 2);
    List<CommitteeLink.Seal> seals = new ArrayList<>();
    for (int index = 0; index < 3; index++) {
      Answer answer = send(index, 1, new Command.Seal(quorum));
      seals.add(new CommitteeLink.Seal(index, ((Answer.Signed) answer).signature()));
    }
    Committee draft = quorum.successor().draft(base);
    Command tooFew =
        new Command.Start(CommitteeLink.of(draft, ballot(1).digest(), seals.subList(0, 2)));
    Command start = new Command.Start(CommitteeLink.of(draft, ballot(1).digest(), seals));
    stopAll(2);

    assertRefused(
        Refusal.INVALID,
        "quorum",
        () -> send(0, COORDINATOR, ballot(0), CommandChunk.START, tooFew));
    assertEquals(new Answer.Done(), send(0, COORDINATOR, ballot(1), CommandChunk.START, start));
    network.run(3_000_000);

    network.nodes.forEach(
        node -> assertEquals(draft.genesisDigest(), requireNonNull(node.opening).digest()));
    assertRefused(
        Refusal.INVALID,
        "another epoch",
        () -> network.node(0).ask(new Query.Authorize(mandate.approvals())));
  }

  @Test
  void alteredDocumentsAreRefusedOrParseToThemselves() throws Exception {
    stopAll(1);
    SplittableRandom random = Seed.splittable();
    TransferOrder order = network.genesis.order(ALICE, CAROL.publicKey(), 1, 0);
    WithdrawalOrder withdrawal = network.genesis.withdrawal(BOB, 1, 0);
    ReportQuorum reports =
        new ReportQuorum(
            List.of(report(0, state, order, withdrawal), report(1, state), report(2, state)));
    AcceptQuorum quorum = accepted(1, reports, 0, 1, 2);
    SignedBallot ballot = SignedBallot.sign(COORDINATOR, base, ballot(1));
    WithdrawalCertificate certificate = network.genesis.certificate(withdrawal, 0, 1, 2);
    Settlement receipt =
        Settlement.sign(
            TestNetwork.GATEWAY, base.signingContext(), 0, Outcome.VOIDED, certificate, 1);
    for (Command command :
        List.of(
            new Command.Stop(ballot, mandate),
            new Command.Reconcile(
                List.of(new ConfirmationRequest(0, certificate), receipt),
                List.of(new Amendment(receipt, true))),
            new Command.Propose(reports),
            new Command.Seal(quorum),
            new Command.Start(network.genesis.link(quorum.successor().draft(base), 0, 1, 2)))) {
      fuzz(random, command.toBytes(), bytes -> Command.parse(bytes).toBytes());
    }
    for (Query query :
        List.of(
            new Query.Status(plan.digest()),
            new Query.Blob(plan.digest(), 3),
            new Query.Wake(2),
            new Query.Authorize(mandate.approvals()),
            CommandChunk.sign(COORDINATOR, base, ballot(1), 0, 2, new byte[2000], 0))) {
      assertTrue(query.toBytes().length <= ChangeRequest.PAYLOAD_BYTES_MAX);
      fuzz(random, query.toBytes(), bytes -> Query.parse(bytes).toBytes());
    }
    for (Answer answer :
        List.of(
            network.node(0).ask(new Query.Status(plan.digest())),
            new Answer.BlobChunk(new byte[Answer.BlobChunk.DATA_BYTES]),
            new Answer.Reported(reports.entries().getFirst().report()),
            new Answer.Refused(Refusal.SUPERSEDED, "€".repeat(2000), ballot))) {
      assertTrue(answer.toBytes().length <= ChangeRequest.PAYLOAD_BYTES_MAX);
      fuzz(random, answer.toBytes(), bytes -> Answer.parse(bytes).toBytes());
    }
    Opening opening = Opening.derive(signatures, reports, state);
    fuzz(
        random,
        opening.toBytes(),
        bytes -> {
          Opening parsed = Opening.parse(bytes);
          assertEquals(
              Arrays.equals(bytes, opening.toBytes()), parsed.digest().equals(opening.digest()));
          return parsed.toBytes();
        });
    fuzz(
        random,
        ChangePlanJson.write(network.replacing(3, 2)).strip().getBytes(StandardCharsets.UTF_8),
        bytes -> {
          ChangePlan parsed = ChangePlanJson.parse(new String(bytes, StandardCharsets.UTF_8));
          parsed.validate(base);
          return ChangePlanJson.write(parsed).strip().getBytes(StandardCharsets.UTF_8);
        });
  }

  private interface Codec {
    byte[] roundTrip(byte[] bytes) throws InvalidChangeException;
  }

  /** Any exception other than {@link InvalidChangeException} fails the test. */
  private static void fuzz(SplittableRandom random, byte[] valid, Codec codec)
      throws InvalidChangeException {
    assertArrayEquals(valid, codec.roundTrip(valid));
    for (int round = 0; round < 100 * Seed.ROUNDS; round++) {
      byte[] truncated = Arrays.copyOf(valid, random.nextInt(valid.length));
      assertThrows(InvalidChangeException.class, () -> codec.roundTrip(truncated));
      byte[] altered = valid.clone();
      altered[random.nextInt(valid.length)] = (byte) random.nextInt(256);
      byte[] normalized;
      try {
        normalized = codec.roundTrip(altered);
      } catch (InvalidChangeException refused) {
        continue;
      }
      assertArrayEquals(normalized, codec.roundTrip(normalized));
    }
  }
}
