package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.testing.Await;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests restarting an authority on existing data. */
@Tag("system")
final class RestartTest extends RestartTestBase {
  private static final JournalConfig SNAPSHOTS_OFTEN =
      new JournalConfig("commit", false, 1 << 20, 1, 1 << 30);

  @Test
  void resumesAfterCleanStop() throws Exception {
    Authority first = folder.start();
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    String digest = stateDigest(first);
    assertTrue(first.stop());
    assertTrue(Files.exists(folder.config.data().resolve("clean-stop.toml")));

    Authority second = folder.start();
    assertFalse(Files.exists(folder.config.data().resolve("clean-stop.toml")));
    assertEquals(digest, stateDigest(second));
    assertResumes(second, unconfirmed);
    assertTrue(second.stop());
  }

  @Test
  void recoversFromSnapshotTakenWhileRunning() throws Exception {
    Authority first = AuthorityFixture.start(folder.with(SNAPSHOTS_OFTEN));
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    String digest = stateDigest(first);
    awaitSnapshot(first);
    assertTrue(first.stop());
    Files.delete(folder.config.data().resolve("clean-stop.toml"));

    Authority second = folder.start();
    assertEquals(digest, stateDigest(second));
    assertResumes(second, unconfirmed);
    assertTrue(second.stop());
  }

  /** Waits for the snapshot of all three changes, which closes the first segment. */
  private void awaitSnapshot(Authority authority) {
    Path snapshot = folder.config.data().resolve("snapshots/00000000000000000003.snapshot");
    while (!Files.exists(snapshot)) {
      assertEquals(AuthorityState.VOTING, authority.state());
      Await.park();
    }
  }

  /** After a crash, only the preceding segment shows that another one existed. */
  @Test
  void servesReadsOnlyWhenLastSegmentIsMissing() throws Exception {
    Authority first = AuthorityFixture.start(folder.with(SNAPSHOTS_OFTEN));
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    awaitSnapshot(first);
    assertTrue(first.stop());
    Files.delete(folder.config.data().resolve("clean-stop.toml"));
    Path last = folder.config.data().resolve("journal/00000000000000000004.journal");
    Path aside = temporary.resolve("aside");
    Files.move(last, aside);
    assertRefused("00000000000000000004.journal at byte 0: the file is missing");
    assertRefused("00000000000000000004.journal at byte 0: the file is missing");

    Map<String, ByteBuffer> before = DirectoryContents.of(folder.config.data());
    Authority reads = startToRead();
    assertEquals(AuthorityState.RECOVERING, reads.state());
    assertTrue(reads.stop());
    assertEquals(before, DirectoryContents.of(folder.config.data()));
    assertRefused("00000000000000000004.journal at byte 0: the file is missing");
    Files.move(aside, last);
    assertNextStartResumes(unconfirmed);
  }

  @Test
  void rejectsUsedDataWithoutJournal() throws Exception {
    assertTrue(folder.start().stop());
    Path journal = folder.config.data().resolve("journal");
    Path aside = temporary.resolve("aside");
    Files.move(journal, aside);
    assertRefused("its journal is missing: restore it");
    assertFalse(Files.exists(journal), "nothing is in the way");
    Files.move(aside, journal);
    assertTrue(folder.start().stop());
  }

  /** A preallocated spare segment does not count as a journal. */
  @Test
  void rejectsUsedDataWithoutSegments() throws Exception {
    var _ = payAndStop();
    Path journal = folder.config.data().resolve("journal");
    Path segment = journal.resolve("00000000000000000001.journal");
    Path aside = temporary.resolve("aside");
    Files.move(segment, aside);
    Files.write(journal.resolve("spare"), new byte[1 << 20]);
    Files.delete(folder.config.data().resolve("clean-stop.toml"));
    assertRefused("its journal is missing: restore it");
    Files.move(aside, segment);
    assertTrue(folder.start().stop());
  }

  @Test
  void followsSymlinkedSegment() throws Exception {
    TransferCertificate unconfirmed = payAndStop();
    Files.delete(folder.config.data().resolve("clean-stop.toml"));
    Path segment = folder.config.data().resolve("journal/00000000000000000001.journal");
    Path elsewhere = temporary.resolve("elsewhere");
    Files.move(segment, elsewhere);
    Files.createSymbolicLink(segment, elsewhere);
    assertNextStartResumes(unconfirmed);
    Files.delete(elsewhere);
    assertThrows(OperatorException.class, folder::start);
  }

  /** Happens when a backup started before the first vote is restored over the directory. */
  @Test
  void rejectsAndPreservesUsedDataMarkedAsNew() throws Exception {
    TransferCertificate unconfirmed = payAndStop();
    Files.delete(folder.config.data().resolve("clean-stop.toml"));
    Path mark = Files.writeString(folder.config.data().resolve("new"), "new");
    assertRefused(
        "contains votes, but also the file \"new\", which marks a directory without votes");
    Files.delete(mark);
    assertNextStartResumes(unconfirmed);
  }

  /** Corruption must not hide existing votes. */
  @Test
  void preservesUsedDataMarkedAsNewEvenIfJournalIsCorrupt() throws Exception {
    JournalConfig often = new JournalConfig("commit", false, 1 << 20, 1, 1 << 30);
    Authority first = AuthorityFixture.start(folder.with(often));
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    Path data = folder.config.data();
    awaitSnapshot(first);
    assertTrue(first.stop());
    Files.delete(data.resolve("clean-stop.toml"));
    Files.delete(data.resolve("snapshots/00000000000000000003.snapshot"));
    Path last = data.resolve("journal/00000000000000000004.journal");
    assertTrue(Files.exists(last));
    byte[] bytes = Files.readAllBytes(last);
    bytes[100] ^= 1;
    Files.write(last, bytes);
    Path mark = Files.writeString(data.resolve("new"), "new");
    assertRefused(
        "contains votes, but also the file \"new\", which marks a directory without votes");

    Files.delete(mark);
    bytes[100] ^= 1;
    Files.write(last, bytes);
    assertNextStartResumes(unconfirmed);
  }

  @Test
  void rejectsCorruptJournalWithLocationAndRemedy() throws Exception {
    var _ = payAndStop();
    Path segment = folder.config.data().resolve("journal/00000000000000000001.journal");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[4096 + 200] ^= 1;
    Files.write(segment, bytes);
    assertRefused("the journal is damaged: 00000000000000000001.journal at byte 4");
    assertRefused("restore that file from a backup that reaches position 3.");
    Files.delete(folder.config.data().resolve("clean-stop.toml"));
    Files.delete(segment);
    Files.createFile(segment);
    assertRefused("restore that file from a backup taken after the last vote.");
  }

  /** The files are those that a power failure leaves, because both slots were fsynced. */
  @Test
  void markTellsACorruptLastCommitFromATornWrite() throws Exception {
    Path data = folder.config.data();
    AuthorityConfig config = folder.config;
    Authority first = AuthorityFixture.start(config);
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    byte[] mark = Files.readAllBytes(data.resolve("durable"));
    assertTrue(first.stop());
    ByteBuffer slots = ByteBuffer.wrap(mark).order(ByteOrder.LITTLE_ENDIAN);
    assertEquals(Set.of(2L, 3L), Set.of(slots.getLong(0), slots.getLong(4096)));
    mark[slots.getLong(0) == 2 ? 0 : 4096] ^= 1; // The next commit has torn the older slot.
    Files.write(data.resolve("durable"), mark);
    Files.delete(data.resolve("clean-stop.toml"));
    Path segment = data.resolve("journal/00000000000000000001.journal");
    byte[] bytes = Files.readAllBytes(segment);
    int last = IntStream.range(0, bytes.length).filter(i -> bytes[i] != 0).max().orElseThrow();

    bytes[last] ^= 1;
    Files.write(segment, bytes);
    assertRefused("no valid record 3, but 3 records were durable");

    bytes[last] ^= 1;
    bytes[last + 100] = 1;
    Files.write(segment, bytes);
    Authority second = AuthorityFixture.start(config);
    assertResumes(second, unconfirmed);
    assertTrue(second.stop());
  }

  private Authority startToRead() throws Exception {
    return Authority.start(folder.config, null, true, () -> AuthorityFixture.NOW_MICROS);
  }

  private void assertRefused(String part) {
    OperatorException thrown = assertThrows(OperatorException.class, folder::start);
    String message = String.valueOf(thrown.getMessage());
    assertTrue(message.contains(part), message);
    assertEquals(1, message.lines().count(), message);
    assertTrue(thrown.isConfiguration(), "starting again doesn't help");
  }

  @Test
  void readOnlyServesReadsAndRefusesVotes() throws Exception {
    Authority first = folder.start();
    TransferCertificate unconfirmed = executeOneAndCertifyAnother(first);
    String digest = stateDigest(first);
    assertTrue(first.stop());

    Map<String, ByteBuffer> before = DirectoryContents.of(folder.config.data());
    Authority second = startToRead();
    assertEquals(AuthorityState.RECOVERING, second.state());
    try (TestClient client = TestClient.tcp(second);
        HttpProbe http = new HttpProbe(second.httpPort())) {
      TestPayments payments = new TestPayments(folder, client);
      assertNotVoting(client, payments.request(PAYEE, 1, 1));
      assertNotVoting(client, new TransferRequest(77, 1, unconfirmed.order()));
      assertNotVoting(client, new ConfirmationRequest(78, unconfirmed));
      assertEquals(BigInteger.valueOf(700), payments.balance(folder.payer.publicKey()));
      assertEquals(unconfirmed.order(), payments.read(folder.payer.publicKey()).pendingOrder());

      var ready = http.get("/ready");
      assertEquals(503, ready.statusCode());
      JsonNode body = JsonTrees.parse(ready.body());
      assertFalse(body.path("ready").booleanValue());
      assertTrue(body.path("reason").asString().contains("--read-only"), body.toString());
      assertEquals(200, http.get("/health").statusCode());
      JsonNode status = http.json("/status");
      assertEquals("RECOVERING", status.path("state").asString());
      assertEquals(digest, status.path("stateDigest").asString());
      assertTrue(http.get("/metrics").body().contains("meshpay_state{state=\"recovering\"} 1.0"));
    }
    assertTrue(second.stop());
    assertEquals(before, DirectoryContents.of(folder.config.data()));
    Authority third = folder.start();
    assertResumes(third, unconfirmed);
    assertTrue(third.stop());
  }

  private static void assertNotVoting(TestClient client, Message request) throws Exception {
    assertEquals(ErrorCode.NOT_VOTING, client.ask(ErrorMessage.class, request).code());
  }

  @Test
  void restartsFromGenesisAfterAbortedFirstStart() throws Exception {
    DataIdentity identity = folder.owner();
    try (DataDirectory data = DataDirectory.open(folder.config.data(), identity)) {
      Files.writeString(data.accounts(), "half a map");
      assertTrue(data.journal().list().isEmpty());
    }
    Authority authority = folder.start();
    assertEquals(AuthorityState.VOTING, authority.state());
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 300, 0)));
      assertEquals(BigInteger.valueOf(300), payments.balance(PAYEE));
    }
    assertTrue(authority.stop());
  }

  @Test
  void readOnlyStartWithoutDataCreatesNothing() throws Exception {
    OperatorException thrown = assertThrows(OperatorException.class, this::startToRead);
    assertTrue(String.valueOf(thrown.getMessage()).endsWith("data has nothing to read"));
    assertFalse(Files.exists(folder.config.data()));
    Authority second = folder.start();
    assertResumes(second, executeOneAndCertifyAnother(second));
    assertTrue(second.stop());
  }

  @Test
  void rejectsSecondAuthorityOnSameData() throws Exception {
    Authority first = folder.start();
    OperatorException thrown = assertThrows(OperatorException.class, folder::start);
    assertTrue(String.valueOf(thrown.getMessage()).contains("is in use by process"));
    assertFalse(thrown.isConfiguration());
    try (TestClient client = TestClient.tcp(first)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.certify(payments.request(PAYEE, 300, 0));
    }
    assertTrue(first.stop());
  }

  /** A second process could otherwise vote for another order with the same sequence number. */
  @Test
  void stopsWhenLockFileIsRemoved() throws Exception {
    Authority authority = folder.start();
    Files.delete(folder.config.data().resolve("in-use"));
    Await.until(() -> authority.state() != AuthorityState.VOTING);
    assertFalse(authority.stop());
    assertEquals(AuthorityState.FAILED, authority.state());
    assertFalse(Files.exists(folder.config.data().resolve("clean-stop.toml")));
    assertTrue(folder.start().stop());
  }
}
