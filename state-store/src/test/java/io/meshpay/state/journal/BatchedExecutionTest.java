package io.meshpay.state.journal;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.BatchedCertificate;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.rules.AllocationAssertions;
import io.meshpay.state.shard.ShardPostings;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BatchedExecutionTest {
  private SplittableRandom random = Seed.splittable();
  private final SimulatedDisk disk = new SimulatedDisk(random);
  private final List<Certificate> expected = new ArrayList<>();

  private Journal open() throws IOException {
    return Journal.open(
        JournalFixture.environment(disk, 1), JournalFixture.IDENTITY, JournalFixture.SMALL, 0);
  }

  /** Returns the certificates of a batch whose voters have all signed the same tree. */
  private List<Certificate> batch(int size, int voters) {
    List<TransferOrder> orders =
        Stream.generate(() -> JournalFixture.order(random)).limit(size).toList();
    List<Signature> signatures =
        Stream.generate(() -> Signature.of(JournalFixture.bytes(random, Signature.BYTES)))
            .limit(voters)
            .toList();
    List<Certificate> certificates = new ArrayList<>();
    for (Certificate single : JournalFixture.certificates(random, orders, 1)) {
      SignedLeaf leaf = single.votes().getFirst();
      List<SignedLeaf> votes =
          IntStream.range(0, voters)
              .mapToObj(i ->
                  new SignedLeaf(3 * i, leaf.leafIndex(), size, signatures.get(i), leaf.path()))
              .toList();
      certificates.add(
          new TransferCertificate(JournalFixture.EPOCH, (TransferOrder) single.order(), votes));
    }
    return certificates;
  }

  private static UnsafeBuffer batched(Certificate certificate) {
    List<SignedLeaf> votes = certificate.votes();
    UnsafeBuffer buffer = new UnsafeBuffer(new byte[BatchedCertificate.bytes(votes.size())]);
    certificate.order().encode(buffer, 0);
    buffer.putByte(BatchedCertificate.LEAF_INDEX, (byte) votes.getFirst().leafIndex());
    buffer.putByte(BatchedCertificate.LEAF_COUNT, (byte) votes.getFirst().leafCount());
    buffer.putShort(BatchedCertificate.SIGNATURE_COUNT, (short) votes.size(), JournalFormat.ORDER);
    votes.getFirst().path().copyTo(buffer, BatchedCertificate.PATH);
    for (int i = 0; i < votes.size(); i++) {
      buffer.putShort(
          BatchedCertificate.bytes(i), (short) votes.get(i).authority(), JournalFormat.ORDER);
      votes.get(i).rootSignature().copyTo(buffer, BatchedCertificate.bytes(i) + Short.BYTES);
    }
    return buffer;
  }

  private static UnsafeBuffer digest(Certificate certificate) {
    return new UnsafeBuffer(certificate.order().digest().toBytes());
  }

  /** Votes for and executes each order with this probability. */
  private void append(Journal journal, List<Certificate> batch, double share) {
    for (Certificate certificate : batch) {
      if (random.nextDouble() < share) {
        var _ = journal.appendVote(OrderKind.TRANSFER, batched(certificate), 0);
      }
    }
    for (Certificate certificate : batch) {
      if (random.nextDouble() < share) {
        var _ =
            journal.appendBatchedExecution(
                batched(certificate), digest(certificate), ShardPostings.NONE);
        expected.add(certificate);
      }
    }
    journal.commit();
  }

  private static Certificate certificate(JournalRecord record) throws IOException {
    DirectBuffer document = record.certificate();
    Certificate decoded =
        assertDoesNotThrow(() -> Certificate.decode(document, 0, document.capacity()));
    assertEquals(decoded.order(), TransferOrder.read(record.order(), 0));
    return decoded;
  }

  @Test
  void readersGetTheOrdinaryCertificatesAcrossSegmentsAndRestarts() throws IOException {
    long position = 0;
    for (int start = 0; start < 3; start++) {
      try (Journal journal = open()) {
        for (int i = 0; i < 25; i++) {
          append(
              journal,
              batch(1 + random.nextInt(BatchShape.ORDERS_MAX), 1 + random.nextInt(14)),
              random.nextBoolean() ? 1 : 0.7);
        }
        position = journal.position();
      }
    }

    List<Certificate> read = new ArrayList<>();
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      reader.forEach(
          1,
          position,
          record -> {
            if (record.hasCertificate()) {
              read.add(certificate(record));
            }
          });
      assertTrue(reader.endedPosition() > 0, "the journal has several segments");
    }
    assertEquals(expected, read);
  }

  @Test
  void replicatedChangesHaveTheirSignaturesOnceAndResumeAtAnyPosition() throws IOException {
    ChangeBatch changes = new ChangeBatch(0);
    List<byte[]> entries = new ArrayList<>();
    List<Certificate> split = batch(64, 14);
    for (List<Certificate> batch :
        List.of(split.subList(0, 32), batch(1, 14), split.subList(32, 64), batch(39, 3))) {
      for (Certificate certificate : batch) {
        // A task's changes arrive as a batch of their own.
        ChangeBatch sink = expected.size() == 32 ? new ChangeBatch(changes.position()) : changes;
        var _ =
            sink.appendBatchedExecution(
                batched(certificate), digest(certificate), ShardPostings.NONE);
        sink.appendTo(changes);
        expected.add(certificate);
        entries.add(changes.encode(0));
      }
    }
    assertTrue(changes.bytes() < expected.size() * 350, changes.bytes() + " bytes");

    try (Journal journal = open()) {
      entries.forEach(entry -> ChangeBatch.wrap(entry, 0).appendTo(journal));
    }
    List<Certificate> read = new ArrayList<>();
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      reader.forEach(1, expected.size(), record -> read.add(certificate(record)));
    }
    assertEquals(expected, read);
  }

  /** Every later version must be able to read these bytes. */
  @Test
  void segmentMatchesGoldenHash() throws IOException {
    random = new SplittableRandom(7);
    try (Journal journal = open()) {
      append(journal, batch(13, 3), 0.8);
    }

    MessageDigest sha256 = Digest.newSha256();
    try (ReadableFile file = disk.openToRead(SegmentName.of(1))) {
      byte[] segment = new byte[(int) file.length()];
      file.readFully(ByteBuffer.wrap(segment), 0);
      sha256.update(segment);
    }
    assertEquals(
        "b53529ebda85fddaabdd83dec04202d889f4ffe8f4e12071c5fb2c62d93f6589",
        Digest.finish(sha256).toHex());
  }

  @Test
  void batchStoresItsSignaturesOnce() throws IOException {
    try (Journal journal = open()) {
      append(journal, batch(64, 14), 1);

      // A vote record has 184 bytes, and the signatures of one certificate alone have 924.
      assertTrue(journal.writtenBytes() < 64 * 400, journal.writtenBytes() + " bytes");
    }
  }

  @Test
  void damageToSharedBytesNeverYieldsAnotherCertificate() throws IOException {
    long offset;
    try (Journal journal = open()) {
      List<Certificate> batch = batch(5, 3);
      append(journal, batch.subList(0, 4), 1);
      // Separately, because an order that another has evicted from the cache is not shared.
      append(journal, batch.subList(4, 5), 1);
      offset = journal.offset();
    }

    int detected = 0;
    for (long at = JournalFormat.HEADER_BYTES; at < offset; at += 7) {
      long bit = at * Byte.SIZE + random.nextInt(Byte.SIZE);
      disk.flip(SegmentName.of(1), bit);
      try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
        assertEquals(expected.getLast(), certificate(reader.read(10, offset)));
      } catch (JournalCorruptException e) {
        detected++;
      }
      disk.flip(SegmentName.of(1), bit);
    }
    assertTrue(detected >= (TransferOrder.BYTES + 3 * Signature.BYTES) / 7, detected + " detected");
  }

  @Test
  void impossibleLeafIsRefused() throws IOException {
    Certificate certificate = batch(4, 3).getFirst();
    UnsafeBuffer buffer = batched(certificate);
    buffer.putByte(BatchedCertificate.LEAF_INDEX, (byte) 4);
    try (Journal journal = open()) {
      assertThrows(
          IllegalArgumentException.class,
          () -> journal.appendBatchedExecution(buffer, digest(certificate), ShardPostings.NONE));
      assertEquals(0, journal.position());
    }
  }

  @Test
  void appendDoesNotAllocate(@TempDir Path folder) throws IOException {
    List<Certificate> batch = batch(64, 3);
    List<UnsafeBuffer> buffers = batch.stream().map(BatchedExecutionTest::batched).toList();
    List<UnsafeBuffer> digests = batch.stream().map(BatchedExecutionTest::digest).toList();
    JournalSettings settings = new JournalSettings(1 << 25, 1 << 20, JournalSync.NONE);
    try (Journal journal =
        Journal.open(
            JournalFixture.environment(FileDisk.open(folder), 3),
            JournalFixture.IDENTITY,
            settings,
            0)) {
      AllocationAssertions.assertNone(
          10_000,
          i ->
              journal.appendBatchedExecution(
                  buffers.get(i % 64), digests.get(i % 64), ShardPostings.NONE));
    }
  }
}
