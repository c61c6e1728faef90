package io.meshpay.state.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.journal.RecordPool.Change;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalMerkleTree;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.journal.write.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A reference model of the journal: a list of changes kept alongside the real journal. */
final class JournalModel {
  private final List<Change> changes = new ArrayList<>();
  private long durable;

  /** Returns the model of an existing, fully durable journal. */
  static JournalModel of(ReadableDisk disk, long lastPosition) throws IOException {
    JournalModel model = new JournalModel();
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      reader.forEach(1, lastPosition, record -> model.changes.add(change(record)));
    }
    model.durable = lastPosition;
    return model;
  }

  private static Change change(JournalRecord record) throws IOException {
    Digest digest =
        record.kind() == ChangeKind.SETTLEMENT
            ? Settlement.readBlock(record.settlement(), 0).digest()
            : Order.read(record.orderKind(), record.order(), 0).digest();
    return RecordPool.change(record.kind(), record.orderKind(), content(record), digest);
  }

  /** Returns the record's payload in the form of {@link Change#content}. */
  static byte[] content(JournalRecord record) throws IOException {
    DirectBuffer content =
        switch (record.kind()) {
          case VOTE -> record.order();
          case EXECUTION -> record.certificate();
          case SETTLEMENT -> record.settlement();
          case CREDIT -> throw new AssertionError("an unsharded journal has no credits");
        };
    byte[] bytes = new byte[content.capacity()];
    content.getBytes(0, bytes);
    return bytes;
  }

  void append(Journal journal, Change change) {
    if (changes.size() % 2 == 0) {
      change.appendTo(journal);
    } else {
      change.appendKnownTo(journal);
    }
    changes.add(change);
    assertEquals(changes.size(), journal.position());
  }

  /** Appends a change that the journal may or may not accept before it fails. */
  void appendToBreaking(Journal journal, Change change) {
    changes.add(change);
    change.appendTo(journal);
  }

  void commit(Journal journal) {
    journal.commit();
    sawDurable(journal);
  }

  void sawDurable(Journal journal) {
    durable = Math.max(durable, journal.durablePosition());
  }

  long durable() {
    return durable;
  }

  int size() {
    return changes.size();
  }

  /** Asserts that recovery kept every durable change, and possibly a prefix of the others. */
  void assertRecovered(Journal journal, Disk disk, SplittableRandom random) throws IOException {
    long last = journal.recovery().lastPosition();
    assertTrue(
        durable <= last && last <= changes.size(),
        () -> durable + " durable, " + last + " found, " + changes.size() + " appended");
    changes.subList((int) last, changes.size()).clear();
    durable = last;
    assertEquals(last, journal.position());
    assertEquals(last, journal.durablePosition());
    assertReadable(disk, 1 + random.nextInt((int) last + 1), last);
    assertEquals(tree().root(), journal.tree().root());
  }

  /** Asserts that every record in a range reads back as it was appended. */
  void assertReadable(ReadableDisk disk, long from, long to) throws IOException {
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      long[] count = {0};
      reader.forEach(
          from,
          to,
          record -> {
            assertEquals(from + count[0], record.position());
            assertIsChange(record);
            count[0]++;
          });
      assertEquals(Math.max(0, to - from + 1), count[0]);
    }
  }

  void assertIsChange(JournalRecord record) throws IOException {
    Change change = changes.get((int) record.position() - 1);
    assertEquals(change.kind(), record.kind());
    assertEquals(change.orderKind(), record.orderKind());
    assertArrayEquals(change.bytes(), content(record));
  }

  private JournalMerkleTree tree() {
    JournalMerkleTree tree = new JournalMerkleTree();
    UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);
    for (Change change : changes) {
      change.orderDigest().copyTo(digest, 0);
      tree.append(change.kind(), tree.size() + 1, digest, 0);
    }
    return tree;
  }
}
