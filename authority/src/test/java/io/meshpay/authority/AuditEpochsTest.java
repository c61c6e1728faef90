package io.meshpay.authority;

import static io.meshpay.authority.ChangingCommittee.PAYEE;
import static io.meshpay.authority.ChangingCommittee.PAYER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Audits a real authority's three epochs. In epoch 1 it executes a payment and votes for a second,
 * which is carried. In epoch 2 it executes that one, and a thaw of two transfers with one receipt.
 */
@Tag("slow")
class AuditEpochsTest {
  @TempDir static Path shared;
  private static Path original;
  private static Committee genesis;

  @TempDir Path copy;
  private Path data;

  @BeforeAll
  static void runThreeEpochs() throws Exception {
    try (ChangingCommittee committee = new ChangingCommittee(shared, 1)) {
      ChangingCommittee.Machine machine = committee.machine(0);
      original = machine.folder;
      genesis = committee.genesis;
      machine.start();
      machine.await(AuthorityState.VOTING, 1);
      committee.pay(10, machine);
      vote(machine, committee.nextOrder(20));

      committee.rotate(machine);
      committee.pay(20, machine);
      TransferOrder voted = committee.nextOrder(30).order();
      vote(machine, new TransferRequest(1, 2, voted));
      ThawOrder thaw =
          ThawOrder.sign(
              PAYER, genesis.signingContext(), List.of(voted, committee.nextOrder(40).order()));
      SignedLeaf acknowledgement =
          confirm(
              machine, new ThawCertificate(2, thaw, vote(machine, new ThawRequest(1, 2, thaw))));
      ThawCertificate proof = new ThawCertificate(2, thaw, List.of(acknowledgement));
      List<SignedLeaf> receipt = vote(machine, new ThawReceiptRequest(1, 0, proof));
      confirm(machine, new TransferCertificate(2, thaw.orders().getFirst(), receipt));

      committee.rotate(machine);
    }
    Files.writeString(original.resolve("first.json"), CommitteeJson.write(genesis));
  }

  private static List<SignedLeaf> vote(ChangingCommittee.Machine machine, Message.Request request)
      throws Exception {
    return List.of(assertInstanceOf(TransferResponse.class, machine.ask(request)).vote());
  }

  private static SignedLeaf confirm(ChangingCommittee.Machine machine, Certificate certificate)
      throws Exception {
    Message answer = machine.ask(new ConfirmationRequest(2, certificate));
    return assertInstanceOf(ConfirmationResponse.class, answer).acknowledgement();
  }

  @BeforeEach
  void copyData() throws IOException {
    data = copy.resolve("data");
    ChangingCommittee.copy(original.resolve("data"), data);
  }

  /** Uses the genesis committee's file, from which the audit follows the directory's links. */
  private Outcome audit(String command, String... more) {
    String committee = original.resolve("first.json").toString();
    return AuditFixture.runPlain(
        Stream.concat(
                Stream.of(command, "--data", data.toString(), "--committee", committee),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private static void assertOutcome(int exitCode, String text, Outcome outcome) {
    assertEquals(exitCode, outcome.exitCode(), outcome.toString());
    assertTrue((outcome.out() + outcome.err()).contains(text), outcome.toString());
  }

  @Test
  void verifiesEveryEpochAgainstTheNextOpening() {
    Outcome outcome = audit("verify", "--json");

    assertOutcome(0, "sound", outcome);
    JsonNode epochs = JsonTrees.parse(outcome.out()).path("epochs");
    assertEquals(
        List.of("1 0 1 1 equal", "2 1 3 1 equal", "3 0 0 0 open"),
        IntStream.range(0, epochs.size())
            .mapToObj(index ->
                Stream.of("epoch", "carried", "executions", "heads", "ending")
                    .map(field -> epochs.path(index).path(field).asString())
                    .collect(Collectors.joining(" ")))
            .toList());
    assertOutcome(
        0, "sound: the journal of authority-1 in epoch 2,", audit("verify", "--epoch", "2"));
    assertOutcome(2, "no journal of epoch 4, only of [1, 2, 3]", audit("verify", "--epoch", "4"));
  }

  @Test
  void findsAnAlteredOpeningOrState() throws IOException {
    for (String name : List.of("epochs/3/state", "epochs/2/opening")) {
      byte[] bytes = Files.readAllBytes(data.resolve(name));
      bytes[20] ^= 1;
      Files.write(data.resolve(name), bytes);

      assertOutcome(1, "damage at position 0, " + name, audit("verify"));
    }
  }

  @Test
  void findsACertifiedPaymentThatTheOpeningHasLost() throws Exception {
    SigningKey voter = TestCommittee.of(1).memberKey(0);
    TransferOrder lost =
        TransferOrder.sign(
            PAYER, genesis.signingContext(), new UUID(0, 0), PAYEE, TestCommittee.USD, 21, 1, 0);
    SignedLeaf vote = TestCommittee.vote(voter, genesis.signingContext(), 0, lost.digest());
    byte[] certificate = new TransferCertificate(1, lost, List.of(vote)).toBytes();
    try (Journal journal =
        Journal.open(
            new JournalEnvironment(
                FileDisk.open(data.resolve("journal")), () -> 0, () -> 42, Runnable::run),
            new JournalIdentity(1, genesis.id(), voter.publicKey()),
            new JournalSettings(1 << 20, 1 << 17, JournalSync.COMMIT),
            0)) {
      journal.appendExecution(new UnsafeBuffer(certificate), 0, certificate.length);
      journal.commit();
    }

    assertOutcome(1, "neither includes nor carries this certified order", audit("verify"));
  }

  @Test
  void exportsEachPaymentOnce() {
    Outcome outcome = audit("export", "--format", "jsonl");

    assertEquals("", outcome.err());
    assertEquals(
        List.of("1 transfer 0.10", "2 thaw 0.30", "2 thaw 0.40", "2 transfer 0.20"),
        outcome
            .out()
            .lines()
            .map(JsonTrees::parse)
            .map(row ->
                row.path("epoch").asString()
                    + " "
                    + row.path("kind").asString()
                    + " "
                    + row.path("amount").asString())
            .sorted()
            .toList());
  }

  @Test
  void provesAThawAgainstTheSealedOpening() throws IOException {
    String opening = data.resolve("epochs/3/opening").toString();
    Path proof = copy.resolve("proof.json");
    Files.writeString(proof, audit("prove", "--position", "4", "--opening", opening).out());

    Outcome valid = verifyProof(proof, opening, "committee.json");

    assertOutcome(0, "valid: EXECUTION of thaw", valid);
    assertOutcome(0, "amount  0.40 USD", valid);
    String earlier = data.resolve("epochs/2/opening").toString();
    assertOutcome(1, "leads to no tree head", verifyProof(proof, earlier, "committee.json"));
    assertOutcome(2, "not the opening of any epoch", verifyProof(proof, opening, "first.json"));
  }

  private static Outcome verifyProof(Path proof, String opening, String committee) {
    return AuditFixture.runPlain(
        "verify-proof",
        "--proof",
        proof.toString(),
        "--opening",
        opening,
        "--committee",
        original.resolve(committee).toString());
  }
}
