package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.treehead.ShardTreeHead;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.treehead.TreeHeadJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the audit and the backup on a machine with two shards, whose journals are forged. */
@Tag("slow")
final class AuditShardsTest {
  private static final int SHARDS = 2;
  private static final DirectBuffer NO_BYTES = new UnsafeBuffer(new byte[0]);

  @TempDir Path temporary;
  private AuthorityFixture folder;
  private AuditFixture audit;
  private ShardMap map;
  private int source;
  private int destination;
  private PublicKey payee;

  /** A payer's vote and execution, which are positions 2n + 1 and 2n + 2 of the source. */
  private record Payment(TransferOrder order, DirectBuffer certificate, ShardPostings postings) {
    long position() {
      return 2 * order.sequenceNumber() + 2;
    }
  }

  @BeforeEach
  void create() throws IOException {
    folder = new AuthorityFixture(temporary);
    audit = new AuditFixture(folder);
    map = ShardMap.of(folder.committee, SHARDS);
    source = map.shardOf(folder.payer.publicKey());
    destination = 1 - source;
    payee =
        IntStream.range(10, 99)
            .mapToObj(number -> TestCommittee.key(number).publicKey())
            .filter(key -> map.shardOf(key) == destination)
            .findFirst()
            .orElseThrow();
  }

  private Payment payment(long number, long amount) {
    return payment(number, amount, amount);
  }

  private Payment payment(long number, long amount, long posted) {
    TransferOrder order = folder.members.order(folder.payer, payee, amount, number);
    ShardPostings postings = new ShardPostings();
    postings.add(
        destination, 2 * number, new UnsafeBuffer(payee.toBytes()), 0, TestCommittee.USD, posted);
    return new Payment(
        order, new UnsafeBuffer(folder.members.certificate(order, 0).toBytes()), postings);
  }

  private ShardCredit creditOf(Payment payment) {
    return credit(payment.position(), payment.postings(), payment.certificate());
  }

  private ShardCredit credit(long position, ShardPostings postings, DirectBuffer certificate) {
    ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    int length =
        ShardCredit.write(
            source, position, destination, postings, certificate, certificate.capacity(), bytes, 0);
    return new ShardCredit().wrap(bytes, 0, length);
  }

  /** Writes a replica with payments or credits, without checking any rule. */
  private Path write(Path data, int shard, Object... changes) throws Exception {
    Path replica = Files.createDirectories(data.resolve("shards/" + shard));
    Files.writeString(data.resolve("journal"), "cluster");
    try (DataDirectory directory = DataDirectory.open(replica, folder.owner());
        Journal journal =
            Journal.open(
                new JournalEnvironment(directory.journal(), () -> 0, () -> 42, Runnable::run),
                audit.identity().ofShard(Shard.of(map, shard)),
                new JournalSettings(1 << 17, 1 << 17, JournalSync.COMMIT),
                0)) {
      for (Object change : changes) {
        if (change instanceof Payment payment) {
          journal.appendVote(OrderKind.TRANSFER, new UnsafeBuffer(payment.order().toBytes()), 0);
          journal.appendExecution(
              payment.certificate(),
              0,
              payment.certificate().capacity(),
              new UnsafeBuffer(payment.order().digest().toBytes()),
              payment.postings());
        } else {
          journal.appendCredit((ShardCredit) change);
        }
        journal.commit();
      }
      directory.markers().markVoting();
    }
    return replica;
  }

  private Outcome run(String command, List<Path> data, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of(command, "--committee", folder.config.committee().toString()));
    data.forEach(each -> arguments.addAll(List.of("--data", each.toString())));
    arguments.addAll(List.of(more));
    return AuditFixture.runPlain(arguments.toArray(String[]::new));
  }

  private JsonNode verify(int exitCode, Path... data) {
    Outcome outcome = run("verify", List.of(data), "--json");
    assertEquals(exitCode, outcome.exitCode(), outcome.toString());
    return JsonTrees.parse(outcome.out());
  }

  private void assertViolation(int shard, long position, String message) {
    JsonNode json = verify(1, audit.data());
    assertTrue(json.path("message").asString().contains(message), json.toString());
    assertEquals(Long.toString(position), json.path("position").asString());
    assertTrue(json.path("file").asString().startsWith("shards/" + shard + "/"), json.toString());
  }

  private void writeOneCreditedAndOneInFlight() throws Exception {
    write(audit.data(), source, payment(0, 10), payment(1, 7));
    write(audit.data(), destination, creditOf(payment(0, 10)));
  }

  @Test
  void conservesMoneyWithCreditInFlightInDataAndBackup() throws Exception {
    writeOneCreditedAndOneInFlight();
    JsonNode json = verify(0, audit.data());
    assertTrue(json.path("complete").booleanValue());
    assertEquals("1", json.path("credits").asString());
    assertEquals("1", json.path("creditsInFlight").asString());
    assertFalse(json.has("stateDigest"));
    JsonNode dollars = json.path("totals").path(0);
    assertEquals("998", dollars.path("units").asString());
    assertEquals("7", dollars.path("unitsInFlight").asString());
    Outcome text = run("verify", List.of(audit.data()));
    assertTrue(text.out().contains("9.98 USD in all accounts, plus 0.07 in flight"), text.out());

    Path backup = temporary.resolve("backup");
    for (int round = 0; round < 2; round++) {
      assertEquals(5, DataBackup.update(audit.data(), backup, folder.committee).journalPosition());
    }
    assertTrue(DataDirectory.isBackup(backup.resolve("shards/0")));
    assertTrue(DataDirectory.isBackup(backup.resolve("shards/1")));
    assertEquals(json, verify(0, backup));
  }

  @Test
  void backupOfAnotherMachineIsRefusedWithoutAdviceToRestore() throws Exception {
    Path first = temporary.resolve("a");
    Path second = temporary.resolve("b");
    Path backup = temporary.resolve("backup");
    write(first, source, payment(0, 10), payment(1, 7));
    write(second, source, payment(0, 10));
    assertEquals(4, DataBackup.update(first, backup, folder.committee).journalPosition());
    IOException refusal =
        assertThrows(IOException.class, () -> DataBackup.update(second, backup, folder.committee));
    String message = String.valueOf(refusal.getMessage());
    assertTrue(message.endsWith("start a new backup"), message);
    assertFalse(message.contains("restore"), message);
    assertEquals(4, DataBackup.update(first, backup, folder.committee).journalPosition());
  }

  @Test
  void combinesReplicasOfSeveralMachinesAndSaysWhatIsMissing() throws Exception {
    Path behind = write(temporary.resolve("a"), source, payment(0, 10));
    Path ahead = write(temporary.resolve("b"), source, payment(0, 10), payment(1, 7));
    Path credited =
        write(
            temporary.resolve("c"), destination, creditOf(payment(0, 10)), creditOf(payment(1, 7)));
    JsonNode alone = verify(0, credited);
    assertFalse(alone.path("complete").booleanValue());
    assertEquals(JsonTrees.array().add("" + source), alone.path("missingShards"));
    JsonNode partly = verify(0, behind, credited);
    assertFalse(partly.path("complete").booleanValue());
    assertEquals("1", partly.path("creditsUnmatched").asString());
    JsonNode all = verify(0, behind, ahead, temporary.resolve("c"));
    assertTrue(all.path("complete").booleanValue());
    assertEquals("2", all.path("credits").asString());
    assertTrue(all.path("stateDigest").isString());

    Path diverged = write(temporary.resolve("d"), source, payment(0, 11));
    assertTrue(verify(1, ahead, diverged).path("message").asString().contains("have diverged"));
  }

  @Test
  void detectsCreditOfAnotherPaymentThanItsDebit() throws Exception {
    write(audit.data(), source, payment(0, 10));
    write(audit.data(), destination, creditOf(payment(0, 11)));
    assertViolation(destination, 1, "does not match the change at position 2 of shard " + source);
  }

  @Test
  void detectsCreditWithoutDebit() throws Exception {
    write(audit.data(), source, payment(0, 10));
    write(audit.data(), destination, credit(1, payment(0, 10).postings(), NO_BYTES));
    assertViolation(destination, 1, "does not match the change at position 1");
  }

  @Test
  void detectsRepeatedCredit() throws Exception {
    write(audit.data(), source, payment(0, 10));
    write(audit.data(), destination, creditOf(payment(0, 10)), creditOf(payment(0, 10)));
    assertViolation(destination, 2, "it is not the next credit");
  }

  @Test
  void detectsSkippedCredit() throws Exception {
    write(audit.data(), source, payment(0, 10), payment(1, 7));
    write(audit.data(), destination, creditOf(payment(1, 7)));
    assertViolation(destination, 1, "it is not the next credit");
  }

  @Test
  void detectsDebitThatPostsMoreThanItsOrder() throws Exception {
    write(audit.data(), source, payment(0, 10, 500));
    assertViolation(source, 2, "its postings for other shards do not follow from it");
  }

  @Test
  void detectsOverdraftToAnotherShard() throws Exception {
    write(audit.data(), source, payment(0, AuthorityFixture.OPENING + 1));
    assertViolation(source, 1, "the payer has only 1000");
  }

  private String saveHead(int shard, int signedShard) throws IOException {
    JsonNode report = verify(0, audit.data()).path("shards").path(shard);
    TreeHead head =
        new TreeHead(
            Long.parseLong(report.path("journalPosition").asString()),
            1,
            Digest.fromHex(report.path("treeRoot").asString()));
    ShardTreeHead signed =
        ShardTreeHead.sign(folder.authorityKey, folder.committee, signedShard, SHARDS, head);
    return Files.writeString(
            temporary.resolve("head-" + shard + "-" + signedShard),
            TreeHeadJson.writeWithShard(signed))
        .toString();
  }

  @Test
  void comparesEachHeadWithItsOwnShard() throws Exception {
    writeOneCreditedAndOneInFlight();
    List<Path> data = List.of(audit.data());
    assertEquals(
        0, run("verify", data, "--head", saveHead(0, 0), "--head", saveHead(1, 1)).exitCode());
    assertEquals(1, run("verify", data, "--head", saveHead(0, 1)).exitCode());
    Outcome absent =
        run("verify", List.of(audit.data().resolve("shards/0")), "--head", saveHead(1, 1));
    assertEquals(2, absent.exitCode());
    assertTrue(absent.err().contains("for shard 1 of 2, whose journal is not in the data"));
  }

  @Test
  void exportsEachPaymentOnceAndProvesItsDebit() throws Exception {
    writeOneCreditedAndOneInFlight();
    List<Path> data = List.of(audit.data());
    assertEquals(
        List.of(source + ":2", source + ":4"),
        run("export", data, "--format", "jsonl")
            .out()
            .lines()
            .map(JsonTrees::parse)
            .map(line -> line.path("shard").asString() + ":" + line.path("position").asString())
            .toList());
    assertTrue(
        run("export", List.of(audit.data().resolve("shards/0")), "--format", "csv")
            .err()
            .contains("there is no copy of shards [1]"));
    assertTrue(run("prove", data, "--position", "1").err().contains("specify --shard"));
    assertTrue(
        run("prove", data, "--position", "1", "--shard", "" + destination)
            .err()
            .contains("--shard " + source + " --position 2"));

    String head = saveHead(source, source);
    Path proof = temporary.resolve("proof.json");
    Files.writeString(proof, run("prove", data, "--position", "2", "--head", head).out());
    Outcome checked = run("verify-proof", List.of(), "--proof", proof.toString(), "--head", head);
    assertEquals(0, checked.exitCode(), checked.toString());
    assertTrue(checked.out().contains("the journal of shard " + source), checked.out());
  }
}
