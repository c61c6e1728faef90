package io.meshpay.state.recovery;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.CertificateLayout;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.write.ChangeSink;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.shard.ShardCredit;
import io.meshpay.state.shard.ShardPostings;
import java.nio.ByteOrder;
import java.util.function.ObjLongConsumer;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Consecutive ledger changes, encoded for replication. Replicas receive decisions rather than
 * requests, because replicas that differ in version or capacity could decide differently. Not
 * thread-safe.
 *
 * <pre>
 * batch:   i64 position before the first change, i32 number of changes, the changes
 * change:  u8 kind, u8 order kind, i32 payload length, digest (32), u8 posting count, payload,
 *          postings
 * </pre>
 *
 * <p>The payload is an order, a certificate, the block of a settlement, or a {@link ShardCredit},
 * whose digest is zero. The {@link ShardPostings} are those for other shards. Integers are
 * little-endian. The bytes come from an authenticated replica, so only their structure is checked.
 */
public final class ChangeBatch implements ChangeSink {
  private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;
  private static final int COUNT = Long.BYTES;
  private static final int HEADER_BYTES = COUNT + Integer.BYTES;
  private static final int ORDER_KIND = 1;
  private static final int LENGTH = 2;
  private static final int DIGEST = LENGTH + Integer.BYTES;
  private static final int POSTING_COUNT = DIGEST + Digest.BYTES;
  private static final int PAYLOAD = POSTING_COUNT + 1;
  private static final DirectBuffer NO_DIGEST = new UnsafeBuffer(new byte[Digest.BYTES]);
  private static final ChangeKind[] KINDS = ChangeKind.values();

  private final MutableDirectBuffer buffer;
  private int bytes;

  /** Creates an empty batch whose first change will follow {@code position}. */
  public ChangeBatch(long position) {
    buffer = new ExpandableArrayBuffer();
    reset(position);
  }

  private ChangeBatch(UnsafeBuffer encoded) {
    buffer = encoded;
    bytes = encoded.capacity();
  }

  /**
   * Wraps the batch that extends from {@code offset} to the end of the array, without copying it.
   *
   * @throws IllegalArgumentException if the bytes are not a batch
   */
  public static ChangeBatch wrap(byte[] encoded, int offset) {
    ChangeBatch batch = new ChangeBatch(new UnsafeBuffer(encoded, offset, encoded.length - offset));
    if (!batch.isWellFormed()) {
      throw new IllegalArgumentException("malformed batch of changes");
    }
    return batch;
  }

  private boolean isWellFormed() {
    if (bytes < HEADER_BYTES || size() < 0 || previousPosition() < 0) {
      return false;
    }
    int change = HEADER_BYTES;
    for (int i = 0; i < size(); i++) {
      int left = bytes - change - PAYLOAD;
      if (left < 0
          || length(change) < 0
          || postingCount(change) > ShardPostings.COUNT_MAX
          || length(change) > left - postingCount(change) * ShardPostings.POSTING_BYTES
          || Byte.toUnsignedInt(buffer.getByte(change)) >= KINDS.length) {
        return false;
      }
      change = next(change);
    }
    return change == bytes;
  }

  /** Empties the batch. Its next change will follow {@code position}. */
  public void reset(long position) {
    buffer.putLong(0, position, ORDER);
    buffer.putInt(COUNT, 0, ORDER);
    bytes = HEADER_BYTES;
  }

  /** Makes room for changes without postings, so that adding them allocates nothing. */
  public void reserve(int changes, int payloadBytes) {
    buffer.checkLimit(bytes + changes * PAYLOAD + payloadBytes);
  }

  /** Returns the position before the first change. */
  public long previousPosition() {
    return buffer.getLong(0, ORDER);
  }

  @Override
  public long position() {
    return previousPosition() + size();
  }

  /** Returns the number of changes. */
  public int size() {
    return buffer.getInt(COUNT, ORDER);
  }

  /** Returns the length of the encoding. */
  public int bytes() {
    return bytes;
  }

  /** Returns the encoding, preceded by {@code headerBytes} bytes for the caller to fill. */
  public byte[] encode(int headerBytes) {
    byte[] encoded = new byte[headerBytes + bytes];
    buffer.getBytes(0, encoded, headerBytes, bytes);
    return encoded;
  }

  @Override
  public long appendVote(
      OrderKind kind, DirectBuffer order, int orderOffset, DirectBuffer knownDigest) {
    return add(
        ChangeKind.VOTE,
        kind,
        order,
        orderOffset,
        Order.bytes(kind),
        knownDigest,
        ShardPostings.NONE);
  }

  @Override
  public long appendExecution(
      DirectBuffer certificate,
      int certificateOffset,
      int length,
      DirectBuffer knownDigest,
      ShardPostings postings) {
    OrderKind kind = CertificateLayout.orderKind(certificate, certificateOffset, length);
    return add(
        ChangeKind.EXECUTION, kind, certificate, certificateOffset, length, knownDigest, postings);
  }

  @Override
  public long appendSettlement(
      DirectBuffer receipt, int receiptOffset, DirectBuffer knownDigest, ShardPostings postings) {
    return add(
        ChangeKind.SETTLEMENT,
        OrderKind.NONE,
        receipt,
        receiptOffset,
        JournalFormat.SETTLEMENT_BYTES,
        knownDigest,
        postings);
  }

  @Override
  public long appendCredit(ShardCredit credit) {
    return add(
        ChangeKind.CREDIT,
        OrderKind.NONE,
        credit.buffer(),
        credit.offset(),
        credit.length(),
        NO_DIGEST,
        ShardPostings.NONE);
  }

  private long add(
      ChangeKind kind,
      OrderKind orderKind,
      DirectBuffer payload,
      int offset,
      int length,
      DirectBuffer digest,
      ShardPostings postings) {
    buffer.putByte(bytes, (byte) kind.ordinal());
    buffer.putByte(bytes + ORDER_KIND, (byte) orderKind.value());
    buffer.putInt(bytes + LENGTH, length, ORDER);
    buffer.putBytes(bytes + DIGEST, digest, 0, Digest.BYTES);
    buffer.putBytes(bytes + PAYLOAD, payload, offset, length);
    buffer.putByte(bytes + POSTING_COUNT, (byte) postings.count());
    bytes += PAYLOAD + length;
    if (postings.count() > 0) {
      bytes += postings.write(buffer, bytes);
    }
    buffer.putInt(COUNT, size() + 1, ORDER);
    return position();
  }

  /**
   * Appends the changes that the sink does not have yet.
   *
   * @throws IllegalStateException if the sink ends before this batch begins
   */
  public void appendTo(ChangeSink sink) {
    UnsafeBuffer digest = new UnsafeBuffer();
    ShardPostings postings = new ShardPostings();
    ShardCredit credit = new ShardCredit();
    for (int change = firstAfter(sink.position()); change < bytes; change = next(change)) {
      digest.wrap(buffer, change + DIGEST, Digest.BYTES);
      int payload = change + PAYLOAD;
      var _ =
          switch (kind(change)) {
            case VOTE -> sink.appendVote(orderKind(change), buffer, payload, digest);
            case EXECUTION ->
                sink.appendExecution(
                    buffer, payload, length(change), digest, read(change, postings));
            case SETTLEMENT ->
                sink.appendSettlement(buffer, payload, digest, read(change, postings));
            case CREDIT -> sink.appendCredit(read(change, credit));
          };
    }
  }

  /**
   * Replays the changes that the ledger does not have yet.
   *
   * @throws IllegalStateException if the changes do not continue the ledger's state
   */
  public void replay(Ledger ledger) {
    ChangeRestorer restorer = new ChangeRestorer(ledger);
    ShardPostings postings = new ShardPostings();
    ShardCredit credit = new ShardCredit();
    for (int change = firstAfter(ledger.journalPosition()); change < bytes; change = next(change)) {
      ChangeKind kind = kind(change);
      if (kind == ChangeKind.CREDIT) {
        ledger.credits().restore(read(change, credit));
        continue;
      }
      OrderKind orderKind = orderKind(change);
      int inPayload = kind == ChangeKind.EXECUTION ? CertificateLayout.orderOffset(orderKind) : 0;
      restorer.restore(
          kind, orderKind, buffer, change + PAYLOAD + inPayload, read(change, postings));
    }
  }

  /** Visits each credit with its position. The credit is valid only during the call. */
  public void forEachCredit(ObjLongConsumer<ShardCredit> visitor) {
    ShardCredit credit = new ShardCredit();
    long position = previousPosition();
    for (int change = HEADER_BYTES; change < bytes; change = next(change)) {
      position++;
      if (kind(change) == ChangeKind.CREDIT) {
        visitor.accept(read(change, credit), position);
      }
    }
  }

  private ShardCredit read(int change, ShardCredit into) {
    return into.wrap(buffer, change + PAYLOAD, change + PAYLOAD + length(change));
  }

  private ShardPostings read(int change, ShardPostings into) {
    int count = postingCount(change);
    if (count == 0) {
      return ShardPostings.NONE;
    }
    if (!into.read(buffer, change + PAYLOAD + length(change), bytes, count)) {
      throw new IllegalArgumentException("malformed postings in a batch of changes");
    }
    return into;
  }

  private int postingCount(int change) {
    return Byte.toUnsignedInt(buffer.getByte(change + POSTING_COUNT));
  }

  /** Returns the offset of the first change after a position. */
  private int firstAfter(long position) {
    if (position < previousPosition()) {
      throw new IllegalStateException(
          "the changes follow position %d, but the replica is at %d"
              .formatted(previousPosition(), position));
    }
    int change = HEADER_BYTES;
    for (long skipped = previousPosition(); skipped < position && change < bytes; skipped++) {
      change = next(change);
    }
    return change;
  }

  private ChangeKind kind(int change) {
    return KINDS[buffer.getByte(change)];
  }

  private OrderKind orderKind(int change) {
    return OrderKind.get(buffer.getByte(change + ORDER_KIND));
  }

  private int length(int change) {
    return buffer.getInt(change + LENGTH, ORDER);
  }

  private int next(int change) {
    return change + PAYLOAD + length(change) + postingCount(change) * ShardPostings.POSTING_BYTES;
  }
}
