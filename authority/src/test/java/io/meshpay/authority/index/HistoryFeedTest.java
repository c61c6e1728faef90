package io.meshpay.authority.index;

import static io.meshpay.authority.index.HistoryReferenceModel.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.DepositOrderEncoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.WithdrawalOrderEncoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.disk.DiskFaults;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the history index together with a real journal. */
final class HistoryFeedTest {
  private static final int ACCOUNTS = 5;
  private static final Signature SIGNATURE = Signature.of(new byte[Signature.BYTES]);

  private final SplittableRandom random = Seed.splittable();
  private final SimulatedDisk journalDisk = new SimulatedDisk(random.split());
  private final SimulatedDisk disk = new SimulatedDisk(random.split());
  private final HistoryReferenceModel history = new HistoryReferenceModel();

  private HistoryIndex open() throws IOException {
    return HistoryIndex.open(
        disk, HistoryIndexTest.IDENTITY, history.lastPosition(), Runnable::run, 30);
  }

  private Journal journal() throws IOException {
    return Journal.open(
        new JournalEnvironment(journalDisk, () -> 0, random::nextLong, Runnable::run),
        HistoryIndexTest.IDENTITY,
        new JournalSettings(
            JournalSettings.SEGMENT_BYTES_MIN, JournalSettings.GROUP_BYTES_MIN, JournalSync.COMMIT),
        history.lastPosition());
  }

  /** Executes one more payment, sometimes after a vote. */
  private void pay(Journal journal) {
    PublicKey sender = account(random.nextInt(ACCOUNTS));
    PublicKey recipient = account(random.nextInt(ACCOUNTS));
    boolean isVoted = random.nextBoolean();
    HistoryReferenceModel.Payment payment = history.pay(sender, recipient, isVoted ? 1 : 0);
    TransferOrder order =
        new TransferOrder(
            new UUID(0, payment.position()),
            sender,
            recipient,
            1,
            1,
            payment.sequenceNumber(),
            0,
            SIGNATURE);
    if (isVoted) {
      journal.appendVote(order.kind(), new UnsafeBuffer(order.toBytes()), 0);
      journal.commit();
    }
    long position = appendExecution(journal, order);
    assertEquals(payment.position(), position);
    history.payments.set(
        history.payments.size() - 1,
        new HistoryReferenceModel.Payment(
            position, journal.offset(), sender, recipient, payment.sequenceNumber()));
    journal.commit();
  }

  private static long appendExecution(Journal journal, TransferOrder order) {
    SignedLeaf vote = new SignedLeaf(0, 0, 1, SIGNATURE, List.of());
    byte[] certificate =
        new TransferCertificate(HistoryIndexTest.IDENTITY.epoch(), order, List.of(vote)).toBytes();
    return journal.appendExecution(new UnsafeBuffer(certificate), 0, certificate.length);
  }

  private void feed(HistoryIndex index, Journal journal) throws IOException {
    try (JournalReader reader = JournalReader.open(journalDisk, HistoryIndexTest.IDENTITY)) {
      new HistoryFeed(index).feed(reader, journal.durablePosition());
    }
  }

  private void assertLeadsBack(HistoryIndex index) throws IOException {
    int seen = 0;
    try (JournalReader reader = JournalReader.open(journalDisk, HistoryIndexTest.IDENTITY)) {
      for (int i = 0; i < ACCOUNTS; i++) {
        for (IndexEntry entry : index.sent(account(i), 0, HistoryIndex.PAGE_ENTRIES_MAX)) {
          TransferOrder order =
              TransferOrder.read(reader.read(entry.position(), entry.offset()).order(), 0);
          assertEquals(account(i), order.sender());
          assertEquals(entry.sequenceNumber(), order.sequenceNumber());
          seen++;
        }
      }
    }
    assertEquals(history.payments.size(), seen);
  }

  @Test
  void indexEntriesPointToJournalRecords() throws Exception {
    try (Journal journal = journal()) {
      HistoryIndex index = open();
      for (int i = 0; i < 2000; i++) {
        pay(journal);
        if (random.nextInt(100) == 0) {
          feed(index, journal);
          assertEquals(history.lastPosition(), index.addedPosition());
          HistoryModelTest.ask(random, index, history, ACCOUNTS);
          index.close();
          index = open();
        }
      }
      feed(index, journal);
      assertLeadsBack(index);
      index.close();
    }
  }

  /** This must also hold when the last change is a vote, which is not indexed. */
  @Tag("system")
  @Test
  void tailingReadsJournalOnlyOnce() throws Exception {
    JournalSettings oneSegment =
        new JournalSettings(1 << 22, JournalSettings.GROUP_BYTES_MIN, JournalSync.COMMIT);
    JournalEnvironment environment =
        new JournalEnvironment(journalDisk, () -> 0, random::nextLong, Runnable::run);
    DiskFaults counter = new DiskFaults();
    try (Journal journal = Journal.open(environment, HistoryIndexTest.IDENTITY, oneSegment, 0);
        HistoryIndex index = open();
        JournalReader reader =
            JournalReader.open(counter.wrap(journalDisk), HistoryIndexTest.IDENTITY)) {
      HistoryFeed feed = new HistoryFeed(index);
      int feeds = 3_000;
      for (int i = 0; i < feeds; i++) {
        TransferOrder order =
            new TransferOrder(new UUID(0, i), account(0), account(1), 1, 1, i, 0, SIGNATURE);
        journal.appendVote(order.kind(), new UnsafeBuffer(order.toBytes()), 0);
        journal.commit();
        feed.feed(reader, journal.durablePosition());
        assertEquals(journal.durablePosition(), feed.fedPosition());
        appendExecution(journal, order);
        journal.commit();
      }
      // Cached pages may be stale, so each call rereads the last page.
      long bytesRead = counter.bytesRead.get();
      assertTrue(bytesRead < feeds * 3L * 32 * 1024, bytesRead + " bytes were read");
    }
  }

  @Test
  void depositIsIndexedAsSentByIssuer() throws Exception {
    UnsafeBuffer order = new UnsafeBuffer(new byte[300]);
    new DepositOrderEncoder()
        .wrap(order, 5)
        .putIssuer(account(1).toBytes(), 0, PublicKey.BYTES)
        .putRecipient(account(2).toBytes(), 0, PublicKey.BYTES)
        .sequenceNumber(77);
    try (HistoryIndex index = open()) {
      assertTrue(HistoryFeed.add(index, 8, 64, OrderKind.DEPOSIT, order, 5));
      assertEquals(
          List.of(new IndexEntry(HistoryRole.SENT, 77, 8, 64)), index.sent(account(1), 0, 9));
      assertEquals(
          List.of(new IndexEntry(HistoryRole.RECEIVED, 77, 8, 64)),
          index.newest(account(2), RoleFilter.BOTH, Long.MAX_VALUE, 9));
    }
  }

  @Test
  void withdrawalHasNoRecipientEntry() throws Exception {
    UnsafeBuffer order = new UnsafeBuffer(new byte[300]);
    new WithdrawalOrderEncoder()
        .wrap(order, 5)
        .putSender(account(1).toBytes(), 0, PublicKey.BYTES)
        .sequenceNumber(77);
    try (HistoryIndex index = open()) {
      assertTrue(HistoryFeed.add(index, 8, 64, OrderKind.WITHDRAWAL, order, 5));
      assertEquals(
          List.of(new IndexEntry(HistoryRole.SENT, 77, 8, 64)),
          index.newest(account(1), RoleFilter.BOTH, Long.MAX_VALUE, 9));
      index.flush();
      assertEquals(8, index.indexedPosition());
      assertEquals(1, index.newest(account(1), RoleFilter.BOTH, Long.MAX_VALUE, 9).size());
    }
  }
}
