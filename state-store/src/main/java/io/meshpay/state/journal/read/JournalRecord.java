package io.meshpay.state.journal.read;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.state.journal.format.CertificateDecompressor;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.RecordCursor;
import io.meshpay.state.journal.format.RecordKind;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.format.VoteLayout;
import java.io.IOException;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A reusable view of one journal change. The record and its buffers are valid only until the reader
 * is used again.
 */
public final class JournalRecord {
  private final CertificateDecompressor unpacking;
  private final UnsafeBuffer orderBytes = new UnsafeBuffer(new byte[ThawOrder.BYTES]);
  private final UnsafeBuffer order = new UnsafeBuffer(orderBytes, 0, 0);
  private final UnsafeBuffer certificate = new UnsafeBuffer(orderBytes, 0, 0);
  private final UnsafeBuffer settlement = new UnsafeBuffer(orderBytes, 0, 0);

  private ChangeKind kind = ChangeKind.VOTE;
  private OrderKind orderKind = OrderKind.NONE;
  private @Nullable SegmentHeader header;
  private long segment;
  private long position;
  private long offset;
  private DirectBuffer bytes = orderBytes;
  private int length;

  JournalRecord(CertificateDecompressor unpacking) {
    this.unpacking = unpacking;
  }

  /** Loads the record at the cursor. */
  void set(RecordKind newKind, long newPosition, RecordCursor cursor) throws IOException {
    kind =
        switch (newKind) {
          case VOTE -> ChangeKind.VOTE;
          case EXECUTION -> ChangeKind.EXECUTION;
          case SETTLEMENT -> ChangeKind.SETTLEMENT;
          case GROUP, END -> throw new IllegalArgumentException(newKind + " is not a state change");
        };
    header = cursor.header();
    segment = cursor.header().firstPosition();
    position = newPosition;
    offset = cursor.offset();
    bytes = cursor.record();
    length = cursor.length();
    orderKind = readOrder(cursor.header().version());
    if (kind == ChangeKind.SETTLEMENT ? !isSettlement() : orderKind == OrderKind.NONE) {
      throw damaged("malformed payload");
    }
    order.wrap(orderBytes, 0, Order.bytes(orderKind));
  }

  private boolean isSettlement() {
    int outcome = JournalFormat.RECORD_BYTES + SettlementDecoder.outcomeEncodingOffset();
    return length == JournalFormat.RECORD_BYTES + JournalFormat.SETTLEMENT_BYTES
        && (bytes.getByte(outcome) == Outcome.SETTLED.value()
            || bytes.getByte(outcome) == Outcome.VOIDED.value());
  }

  private OrderKind readOrder(int version) throws IOException {
    return switch (kind) {
      case VOTE -> readVote(version);
      case EXECUTION -> unpacking.readOrder(bytes, length, offset, orderBytes);
      case SETTLEMENT -> OrderKind.NONE;
    };
  }

  private OrderKind readVote(int version) {
    int payload = JournalFormat.RECORD_BYTES;
    OrderKind voted = VoteLayout.orderKind(version, bytes, payload, length - payload);
    orderBytes.putBytes(0, bytes, payload + VoteLayout.orderOffset(version), Order.bytes(voted));
    return voted;
  }

  /** Returns the kind of change. */
  public ChangeKind kind() {
    return kind;
  }

  /** Returns the change's ordinal since genesis, starting at 1. */
  public long position() {
    return position;
  }

  /** Returns the first position of the record's segment. */
  public long segment() {
    return segment;
  }

  /** Returns the name of the segment file. */
  public String file() {
    return SegmentName.of(segment);
  }

  SegmentHeader header() {
    return Objects.requireNonNull(header);
  }

  /** Returns the record's byte offset in its segment. */
  public long offset() {
    return offset;
  }

  /** Returns the kind of order that was voted for or executed, or NONE for a settlement. */
  public OrderKind orderKind() {
    return orderKind;
  }

  /** Returns the complete signed order, which fills the buffer. */
  public DirectBuffer order() {
    return order;
  }

  /**
   * Returns the receipt that ended a withdrawal: the block of a SETTLEMENT message, which fills the
   * buffer.
   *
   * @throws IllegalStateException if this record is not a settlement
   */
  public DirectBuffer settlement() {
    if (kind != ChangeKind.SETTLEMENT) {
      throw new IllegalStateException("expected a settlement record, but found " + kind);
    }
    settlement.wrap(bytes, JournalFormat.RECORD_BYTES, JournalFormat.SETTLEMENT_BYTES);
    return settlement;
  }

  /**
   * Returns the executed certificate exactly as appended, including its header; it fills the
   * buffer.
   *
   * @throws IllegalStateException if this record is not an execution
   * @throws JournalCorruptException if the certificate cannot be reconstructed
   */
  public DirectBuffer certificate() throws IOException {
    if (kind != ChangeKind.EXECUTION) {
      throw new IllegalStateException(kind + " has no certificate");
    }
    int certificateLength = unpacking.unpack(bytes, length, offset);
    if (certificateLength == CertificateDecompressor.BAD) {
      throw damaged("the certificate is corrupt");
    }
    certificate.wrap(unpacking.document(), 0, certificateLength);
    return certificate;
  }

  private JournalCorruptException damaged(String what) {
    return new JournalCorruptException(
        SegmentName.of(segment), offset, "record " + position + ": " + what);
  }
}
