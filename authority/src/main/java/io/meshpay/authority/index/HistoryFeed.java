package io.meshpay.authority.index;

import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.DepositOrderDecoder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads executed payments from the journal and adds those that are not yet indexed to the history
 * index. Only the index's writer thread may use this class.
 */
public final class HistoryFeed {
  private static final byte[] RECEIPTS = "MeshPay receipts".getBytes(StandardCharsets.US_ASCII);

  private final HistoryIndex index;
  private long fedPosition;

  /** Loaded on first use. */
  private @Nullable ThawFilter thaws;

  public HistoryFeed(HistoryIndex index) {
    this.index = index;
    fedPosition = index.addedPosition();
  }

  /**
   * Returns the last journal position read. {@link HistoryIndex#addedPosition()} stops at the last
   * execution; resuming there would request votes that the reader has already passed, making it
   * reread the segment from the start.
   */
  public long fedPosition() {
    return fedPosition;
  }

  /**
   * Adds all executions after {@link #fedPosition()}, blocking while the index is full.
   *
   * @param journal pass the same reader each time, to avoid rereading a segment from the start
   * @param lastPosition the last position to read, which must be durable
   * @throws HistoryIndexFailedException if the index accepts no more entries
   * @throws IOException if the journal is corrupt or unreadable
   */
  public void feed(JournalReader journal, long lastPosition) throws IOException {
    ThawFilter filter = thaws == null ? ThawFilter.of(index) : thaws;
    thaws = filter;
    journal.forEach(fedPosition + 1, lastPosition, record -> take(filter, record));
    fedPosition = Math.max(fedPosition, lastPosition);
  }

  private void take(ThawFilter filter, JournalRecord record) throws IOException {
    switch (record.kind()) {
      case VOTE -> {} // Only executed orders are payments.
      case EXECUTION, SETTLEMENT -> addBlocking(filter, record);
      case CREDIT -> {
        addBlocking(filter, record);
      }
    }
  }

  private void addBlocking(ThawFilter filter, JournalRecord record) throws IOException {
    try {
      while (!add(filter, record)) {
        index.awaitCapacity();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted at journal position " + record.position());
    }
  }

  private boolean add(ThawFilter filter, JournalRecord record) throws IOException {
    if (record.kind() == ChangeKind.SETTLEMENT) {
      return addSettlement(index, record);
    }
    if (record.kind() == ChangeKind.CREDIT && !record.hasCertificate()) {
      return index.addThawCredit(
          record.position(), record.offset(), ThawPayees.of(record.postings()));
    }
    DirectBuffer order = record.order();
    if (record.orderKind() == OrderKind.TRANSFER) {
      return addTransfer(filter, record);
    }
    if (record.orderKind() == OrderKind.THAW) {
      long thawed = number(order, ThawOrder.SEQUENCE_NUMBER_OFFSET) - 1;
      filter.add(ThawFilter.fingerprint(order, ThawOrder.PAYER_OFFSET, thawed));
    }
    return add(index, record.position(), record.offset(), record.orderKind(), order, 0);
  }

  /** Indexes a transfer for its payer and its payee, if they belong to this shard. */
  private boolean addTransfer(ThawFilter filter, JournalRecord record) throws IOException {
    DirectBuffer order = record.order();
    long position = record.position();
    long number = number(order, TransferOrder.SEQUENCE_NUMBER_OFFSET);
    if (record.kind() == ChangeKind.CREDIT && record.postings().amount(0) == 0) {
      return index.addThawReceipt(
          position, record.offset(), PublicKey.read(order, TransferOrder.RECIPIENT_OFFSET), number);
    }
    if (record.kind() == ChangeKind.CREDIT) {
      return index.addSide(
          HistoryRole.RECEIVED,
          position,
          record.offset(),
          order,
          TransferOrder.RECIPIENT_OFFSET,
          number);
    }
    if (filter.mayContain(ThawFilter.fingerprint(order, TransferOrder.SENDER_OFFSET, number))) {
      number = sortedNumber(PublicKey.read(order, TransferOrder.SENDER_OFFSET), number);
    }
    if (record.destinations() != 0) {
      return index.addWithoutRecipient(
          position, record.offset(), order, TransferOrder.SENDER_OFFSET, number);
    }
    return index.add(
        position,
        record.offset(),
        order,
        TransferOrder.SENDER_OFFSET,
        order,
        TransferOrder.RECIPIENT_OFFSET,
        number);
  }

  /** Returns the number that keeps the sender's entries sorted if a transfer follows its thaw. */
  private long sortedNumber(PublicKey sender, long number) throws IOException {
    List<IndexEntry> previous = index.newest(sender, RoleFilter.SENT, Long.MAX_VALUE, 1);
    return previous.isEmpty() ? number : Math.max(number, previous.getFirst().sequenceNumber());
  }

  private static boolean addSettlement(HistoryIndex index, JournalRecord record) {
    Settlement receipt = Settlement.readBlock(record.settlement(), 0);
    UnsafeBuffer key = new UnsafeBuffer(receiptsOf(receipt.account()).toBytes());
    return index.addWithoutRecipient(
        record.position(), record.offset(), key, 0, receipt.sequenceNumber());
  }

  /**
   * Returns the index key for an account's withdrawal receipts. They are indexed as if a
   * pseudo-account had sent them, under the withdrawals' sequence numbers. The key is a hash, so
   * nobody can pay from it, and payments to it do not interfere.
   */
  public static PublicKey receiptsOf(PublicKey account) {
    UnsafeBuffer named = new UnsafeBuffer(new byte[RECEIPTS.length + PublicKey.BYTES]);
    named.putBytes(0, RECEIPTS);
    account.copyTo(named, RECEIPTS.length);
    return PublicKey.of(new MerkleHasher().leaf(named, 0, named.capacity()).toBytes());
  }

  /**
   * Adds one executed order, extracting the arguments of {@link HistoryIndex#add} from it.
   *
   * @param kind the kind of order, not {@link OrderKind#NONE}
   * @param order holds the order at {@code orderOffset}
   * @return as {@link HistoryIndex#add}
   */
  public static boolean add(
      HistoryIndex index,
      long position,
      long segmentOffset,
      OrderKind kind,
      DirectBuffer order,
      int orderOffset) {
    return switch (kind) {
      case TRANSFER ->
          index.add(
              position,
              segmentOffset,
              order,
              orderOffset + TransferOrderDecoder.senderEncodingOffset(),
              order,
              orderOffset + TransferOrderDecoder.recipientEncodingOffset(),
              number(order, orderOffset + TransferOrderDecoder.sequenceNumberEncodingOffset()));
      case THAW ->
          index.addThaw(
              position,
              segmentOffset,
              order,
              orderOffset + ThawOrder.PAYER_OFFSET,
              number(order, orderOffset + ThawOrder.SEQUENCE_NUMBER_OFFSET),
              ThawPayees.of(order, orderOffset));
      case DEPOSIT ->
          index.add(
              position,
              segmentOffset,
              order,
              orderOffset + DepositOrderDecoder.issuerEncodingOffset(),
              order,
              orderOffset + DepositOrderDecoder.recipientEncodingOffset(),
              number(order, orderOffset + DepositOrderDecoder.sequenceNumberEncodingOffset()));
      case WITHDRAWAL ->
          index.addWithoutRecipient(
              position,
              segmentOffset,
              order,
              orderOffset + WithdrawalOrderDecoder.senderEncodingOffset(),
              number(order, orderOffset + WithdrawalOrderDecoder.sequenceNumberEncodingOffset()));
      case NONE, NULL_VAL -> throw new IllegalArgumentException("invalid order kind: " + kind);
    };
  }

  private static long number(DirectBuffer order, int offset) {
    return order.getLong(offset, ByteOrder.LITTLE_ENDIAN);
  }
}
