package io.meshpay.state.recovery;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.journal.format.BatchedCertificate;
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
 *
 * <p>If the payload is or holds a {@link BatchedCertificate}, the kind has bit 7 set, and a {@link
 * SuffixCompressor} has packed the payload. Release 1.1.0 refuses such a kind. With bit 6 too, the
 * certificate {@linkplain OmittedOrders omits its order}, which release 1.2.0 refuses. Such a batch
 * must be replayed before it is appended to a journal.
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

  private static final int BATCHED = 0x80;
  private static final int ORDER_OMITTED = 0x40;
  private static final int PENDING_EXECUTION =
      ChangeKind.EXECUTION.ordinal() | BATCHED | ORDER_OMITTED;

  /** The number of changes whose accounts a replay prefetches at once. */
  private static final int PREFETCH_CHANGES = 32;

  private final MutableDirectBuffer buffer;
  private final SuffixCompressor packer = new SuffixCompressor();
  private final OmittedOrders omitted = new OmittedOrders();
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
          || kindNumber(change) >= KINDS.length) {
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
    packer.reset();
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
        ChangeKind.VOTE.ordinal(),
        kind,
        put(order, orderOffset, Order.bytes(kind)),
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
        ChangeKind.EXECUTION.ordinal(),
        kind,
        put(certificate, certificateOffset, length),
        knownDigest,
        postings);
  }

  @Override
  public long appendBatchedExecution(
      DirectBuffer certificate, DirectBuffer knownDigest, ShardPostings postings) {
    int length =
        pack(certificate, 0, BatchedCertificate.bytes(BatchedCertificate.signatures(certificate)));
    return add(
        ChangeKind.EXECUTION.ordinal() | BATCHED,
        OrderKind.TRANSFER,
        length,
        knownDigest,
        postings);
  }

  /** Like {@link #appendBatchedExecution}, for the execution of the payer's pending order. */
  public long appendPendingExecution(
      DirectBuffer certificate, DirectBuffer knownDigest, ShardPostings postings) {
    DirectBuffer shortForm = omitted.omit(certificate);
    int length = pack(shortForm, 0, shortForm.capacity());
    return add(PENDING_EXECUTION, OrderKind.TRANSFER, length, knownDigest, postings);
  }

  @Override
  public long appendSettlement(
      DirectBuffer receipt, int receiptOffset, DirectBuffer knownDigest, ShardPostings postings) {
    int length = put(receipt, receiptOffset, JournalFormat.SETTLEMENT_BYTES);
    return add(ChangeKind.SETTLEMENT.ordinal(), OrderKind.NONE, length, knownDigest, postings);
  }

  @Override
  public long appendCredit(ShardCredit credit) {
    int length =
        credit.isBatched()
            ? pack(credit.buffer(), credit.offset(), credit.length())
            : put(credit.buffer(), credit.offset(), credit.length());
    int kind = ChangeKind.CREDIT.ordinal() | (credit.isBatched() ? BATCHED : 0);
    return add(kind, OrderKind.NONE, length, NO_DIGEST, ShardPostings.NONE);
  }

  private int put(DirectBuffer payload, int offset, int length) {
    buffer.putBytes(bytes + PAYLOAD, payload, offset, length);
    return length;
  }

  private int pack(DirectBuffer payload, int offset, int length) {
    return packer.pack(payload, offset, length, buffer, bytes + PAYLOAD);
  }

  /** Completes the change whose payload has been written. */
  private long add(
      int kind, OrderKind orderKind, int length, DirectBuffer digest, ShardPostings postings) {
    buffer.putByte(bytes, (byte) kind);
    buffer.putByte(bytes + ORDER_KIND, (byte) orderKind.value());
    buffer.putInt(bytes + LENGTH, length, ORDER);
    buffer.putBytes(bytes + DIGEST, digest, 0, Digest.BYTES);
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
    if (sink instanceof ChangeBatch other && other.position() == previousPosition()) {
      other.concatenate(this);
      return;
    }
    UnsafeBuffer digest = new UnsafeBuffer();
    for (Cursor change = new Cursor(sink.position()); change.advance(); ) {
      digest.wrap(buffer, change.at + DIGEST, Digest.BYTES);
      DirectBuffer payload = change.wholePayload();
      var _ =
          switch (change.kind()) {
            case VOTE -> sink.appendVote(change.orderKind(), payload, 0, digest);
            case EXECUTION ->
                change.isBatched()
                    ? sink.appendBatchedExecution(payload, digest, change.postings())
                    : sink.appendExecution(
                        payload, 0, payload.capacity(), digest, change.postings());
            case SETTLEMENT -> sink.appendSettlement(payload, 0, digest, change.postings());
            case CREDIT -> sink.appendCredit(change.credit());
          };
    }
  }

  /** Needs no unpacking, because the first packed payload of a batch omits nothing. */
  private void concatenate(ChangeBatch next) {
    buffer.putBytes(bytes, next.buffer, HEADER_BYTES, next.bytes - HEADER_BYTES);
    bytes += next.bytes - HEADER_BYTES;
    buffer.putInt(COUNT, size() + next.size(), ORDER);
    packer.reset();
  }

  /**
   * Replays the changes that the ledger does not have yet.
   *
   * @throws IllegalStateException if the changes do not continue the ledger's state
   */
  public void replay(Ledger ledger) {
    ChangeRestorer restorer = new ChangeRestorer(ledger);
    Cursor change = new Cursor(ledger.journalPosition());
    Cursor ahead = new Cursor(ledger.journalPosition());
    while (change.advance()) {
      if (ahead.position < change.position) {
        prefetch(ahead, ledger, restorer);
      }
      if (change.omitsOrder()) {
        omitted.readFrom(ledger, change.payload, change.omittedIndex, size());
      }
      if (change.kind() == ChangeKind.CREDIT) {
        ledger.credits().restore(change.credit());
      } else {
        restorer.restore(
            change.kind(),
            change.orderKind(),
            change.wholePayload(),
            change.orderOffset(),
            change.postings());
      }
    }
  }

  private static void prefetch(Cursor ahead, Ledger ledger, ChangeRestorer restorer) {
    for (int i = 0; i < PREFETCH_CHANGES && ahead.advance(); i++) {
      if (ahead.kind() == ChangeKind.CREDIT) {
        ledger.credits().prefetch(ahead.credit().postings());
      } else if (ahead.omitsOrder()) {
        ledger.prefetchPayer(ahead.payload);
      } else if (ahead.orderKind() == OrderKind.TRANSFER) {
        restorer.prefetch(ahead.payload, ahead.orderOffset());
      }
    }
  }

  /** Visits each credit with its position. The credit is valid only during the call. */
  public void forEachCredit(ObjLongConsumer<ShardCredit> visitor) {
    for (Cursor change = new Cursor(previousPosition()); change.advance(); ) {
      if (change.kind() == ChangeKind.CREDIT) {
        visitor.accept(change.credit(), change.position);
      }
    }
  }

  private int postingCount(int change) {
    return Byte.toUnsignedInt(buffer.getByte(change + POSTING_COUNT));
  }

  private int kindNumber(int change) {
    int kind = Byte.toUnsignedInt(buffer.getByte(change));
    return kind == PENDING_EXECUTION ? ChangeKind.EXECUTION.ordinal() : kind & (BATCHED - 1);
  }

  private int length(int change) {
    return buffer.getInt(change + LENGTH, ORDER);
  }

  private int next(int change) {
    return change + PAYLOAD + length(change) + postingCount(change) * ShardPostings.POSTING_BYTES;
  }

  /** Reads the changes in order, which their compression requires. */
  private final class Cursor {
    private final SuffixCompressor unpacker = new SuffixCompressor();
    private final UnsafeBuffer stored = new UnsafeBuffer();
    private final ShardPostings postings = new ShardPostings();
    private final ShardCredit credit = new ShardCredit();
    private DirectBuffer payload = stored;
    private long position = previousPosition();
    private int at;
    private int end = HEADER_BYTES;
    private int omittedIndex = -1;

    /** Starts before the first change after a position. */
    Cursor(long after) {
      if (after < position) {
        throw new IllegalStateException(
            "the changes follow position %d, but the replica is at %d".formatted(position, after));
      }
      while (position < after && end < bytes) {
        var _ = advance();
      }
    }

    boolean advance() {
      if (end == bytes) {
        return false;
      }
      at = end;
      end = next(at);
      position++;
      omittedIndex += omitsOrder() ? 1 : 0;
      stored.wrap(buffer, at + PAYLOAD, length(at));
      payload = isBatched() ? unpacker.unpack(stored, 0, stored.capacity()) : stored;
      return true;
    }

    boolean omitsOrder() {
      return (buffer.getByte(at) & ORDER_OMITTED) != 0;
    }

    DirectBuffer wholePayload() {
      return omitsOrder() ? omitted.restore(payload, omittedIndex) : payload;
    }

    boolean isBatched() {
      return (buffer.getByte(at) & BATCHED) != 0;
    }

    ChangeKind kind() {
      return KINDS[kindNumber(at)];
    }

    OrderKind orderKind() {
      return OrderKind.get(buffer.getByte(at + ORDER_KIND));
    }

    int orderOffset() {
      return kind() == ChangeKind.EXECUTION && !isBatched()
          ? CertificateLayout.orderOffset(orderKind())
          : 0;
    }

    ShardCredit credit() {
      return credit.wrap(payload, 0, payload.capacity());
    }

    ShardPostings postings() {
      if (postingCount(at) == 0) {
        return ShardPostings.NONE;
      }
      if (!postings.read(buffer, at + PAYLOAD + length(at), bytes, postingCount(at))) {
        throw new IllegalArgumentException("malformed postings in a batch of changes");
      }
      return postings;
    }
  }
}
