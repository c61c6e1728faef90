package io.meshpay.load.hostile;

import io.meshpay.load.corpus.ConflictingOrders;
import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.load.target.RequestOutbox;
import io.meshpay.load.target.RequestWriter;
import io.meshpay.load.target.ResponseValidator;
import io.meshpay.load.target.SideTraffic;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.ConfirmationResponseDecoder;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.sbe.TransferRequestEncoder;
import io.meshpay.protocol.sbe.TransferResponseDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Sends hostile messages alongside one load thread's payments, in the configured proportions, and
 * checks the responses. The messages cannot harm an honest payment at a correct authority. A replay
 * is identical to the original, and a conflicting order is sent only after the authority has voted
 * for the honest order.
 */
public final class HostileMessageSender implements SideTraffic {
  private static final int SLOTS = 1 << 14;
  private static final int ORDER_BITS = 42;
  private static final int PREFIX_BYTES = Integer.BYTES;
  private static final int FRAME_REQUEST_ID_OFFSET = PREFIX_BYTES + Layout.HEADER_BYTES;
  private static final int FRAME_ORDER_OFFSET =
      PREFIX_BYTES + Layout.HEADER_BYTES + TransferRequestEncoder.orderEncodingOffset();
  private static final int CODE_OFFSET = Layout.HEADER_BYTES + ErrorDecoder.codeEncodingOffset();

  /** A header, a request id, and the start of a truncated order. */
  private static final int GARBAGE_BYTES = Layout.HEADER_BYTES + 2 * Long.BYTES;

  private static final int BAD_SIGNATURE = AttackKind.BAD_SIGNATURE.ordinal();
  private static final int DOUBLE_SPEND = AttackKind.DOUBLE_SPEND.ordinal();
  private static final int REPLAY = AttackKind.REPLAY.ordinal();
  private static final int STALE = AttackKind.STALE.ordinal();
  private static final int GARBAGE = AttackKind.GARBAGE.ordinal();

  private final RequestOutbox outbox;
  private final RequestWriter writer;
  private final CorpusCursor cursor;
  private final @Nullable ConflictingOrders conflictingOrders;
  private final AttackCounters counts;
  private final double[] shares = new double[AttackKind.values().length];
  private final double[] owed = new double[AttackKind.values().length];
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final TransferRequestEncoder request = new TransferRequestEncoder();

  // Indexed by slot.
  private final long[] orders = new long[SLOTS];
  private final int[] kinds = new int[SLOTS];
  private final int[] free = new int[SLOTS];
  private int freeCount = SLOTS;
  private int nextConnection;

  /**
   * Owed separately from replayed orders, because a batch sends many orders before a certificate.
   */
  private double owedCertificates;

  /**
   * @param conflictingOrders the orders for double spends; null for none
   * @param outbox the connections reserved for hostile messages
   */
  public HostileMessageSender(
      HostileTrafficMix hostility,
      Corpus corpus,
      @Nullable ConflictingOrders conflictingOrders,
      AttackCounters counts,
      RequestOutbox outbox) {
    this.conflictingOrders = conflictingOrders;
    this.counts = counts;
    this.outbox = outbox;
    writer = new RequestWriter(corpus.header().epoch(), corpus.header().votes());
    cursor = new CorpusCursor(corpus);
    for (AttackKind attack : AttackKind.values()) {
      shares[attack.ordinal()] = hostility.share(attack);
    }
    shares[REPLAY] /= 2; // The other half replays certificates.
    for (int i = 0; i < SLOTS; i++) {
      free[i] = i;
      orders[i] = -1;
    }
  }

  @Override
  public void onOrderSent(long order, CorpusCursor payment) {
    for (int kind = 0; kind < owed.length; kind++) {
      owed[kind] += shares[kind];
    }
    while (isOwed(BAD_SIGNATURE)) {
      MutableDirectBuffer frame = putOrder(BAD_SIGNATURE, order, payment);
      int at = FRAME_ORDER_OFFSET + TransferOrder.SIGNATURE_OFFSET;
      frame.putByte(at, (byte) (frame.getByte(at) ^ 1));
    }
    while (isOwed(GARBAGE)) {
      putGarbage(order);
    }
    while (isOwed(REPLAY)) {
      putOrder(REPLAY, order, payment);
    }
  }

  @Override
  public void onCertified(long order, DirectBuffer frame, int bytes, CorpusCursor payment) {
    owedCertificates += shares[REPLAY];
    while (owedCertificates >= 1 && freeCount > 0) {
      owedCertificates--;
      MutableDirectBuffer copy = outbox.reserve(connection(), bytes);
      copy.putBytes(0, frame, 0, bytes);
      copy.putLong(FRAME_REQUEST_ID_OFFSET, open(REPLAY, order), ByteOrder.LITTLE_ENDIAN);
    }
    byte[] second = conflictingOrders == null ? null : conflictingOrders.of(order);
    if (second != null && freeCount > 0) {
      MutableDirectBuffer other = putOrder(DOUBLE_SPEND, order, payment);
      other.putBytes(FRAME_ORDER_OFFSET, second);
    }
  }

  @Override
  public void onAcknowledged(long order, CorpusCursor payment) {
    while (isOwed(STALE)) {
      putOrder(STALE, order, payment);
    }
  }

  private boolean isOwed(int kind) {
    if (owed[kind] < 1 || freeCount == 0) {
      return false;
    }
    owed[kind]--;
    return true;
  }

  private MutableDirectBuffer putOrder(int kind, long order, CorpusCursor payment) {
    MutableDirectBuffer frame = outbox.reserve(connection(), RequestWriter.ORDER_FRAME_BYTES);
    writer.putOrder(frame, open(kind, order), payment);
    return frame;
  }

  private void putGarbage(long order) {
    MutableDirectBuffer frame = outbox.reserve(connection(), PREFIX_BYTES + GARBAGE_BYTES);
    frame.putInt(0, GARBAGE_BYTES, ByteOrder.LITTLE_ENDIAN);
    header
        .wrap(frame, PREFIX_BYTES)
        .blockLength(request.sbeBlockLength())
        .templateId(request.sbeTemplateId())
        .schemaId(request.sbeSchemaId())
        .version(request.sbeSchemaVersion());
    frame.putLong(FRAME_REQUEST_ID_OFFSET, open(GARBAGE, order), ByteOrder.LITTLE_ENDIAN);
    frame.putLong(FRAME_REQUEST_ID_OFFSET + Long.BYTES, order * 31);
  }

  private int connection() {
    nextConnection = (nextConnection + 1) % outbox.connections();
    return nextConnection;
  }

  private long open(int kind, long order) {
    int slot = free[--freeCount];
    kinds[slot] = kind;
    orders[slot] = order;
    counts.countSent(kind);
    return ((long) slot << ORDER_BITS) | order;
  }

  @Override
  public void onResponse(DirectBuffer response, int length) {
    if (length < ResponseValidator.REQUEST_ID_OFFSET + Long.BYTES) {
      counts.countWrong(GARBAGE);
      return;
    }
    long id = response.getLong(ResponseValidator.REQUEST_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
    int slot = (int) (id >>> ORDER_BITS);
    long order = id & ((1L << ORDER_BITS) - 1);
    if (slot >= SLOTS || orders[slot] != order) {
      counts.countWrong(GARBAGE);
      return;
    }
    int kind = kinds[slot];
    orders[slot] = -1;
    free[freeCount++] = slot;
    int template = Layout.template(response, 0, length);
    if (template == ErrorDecoder.TEMPLATE_ID) {
      classifyError(kind, Layout.unsignedShort(response, CODE_OFFSET));
    } else if (kind == REPLAY && isSigned(template) && isCorrect(response, length, order)) {
      counts.countRight(kind);
    } else {
      counts.countWrong(kind);
    }
  }

  private static boolean isSigned(int template) {
    return template == TransferResponseDecoder.TEMPLATE_ID
        || template == ConfirmationResponseDecoder.TEMPLATE_ID;
  }

  private boolean isCorrect(DirectBuffer response, int length, long order) {
    cursor.moveTo(order);
    return ResponseValidator.isValid(response, 0, length, cursor);
  }

  private void classifyError(int kind, int code) {
    if (code == ErrorCode.OVERLOADED.number()) {
      counts.countBusy(kind);
    } else if (isExpected(kind, code)) {
      counts.countRight(kind);
    } else {
      counts.countWrong(kind);
    }
  }

  private static boolean isExpected(int kind, int code) {
    ErrorCode received = ErrorCode.ofNumber(code);
    return switch (AttackKind.values()[kind]) {
      case BAD_SIGNATURE -> received == ErrorCode.BAD_SIGNATURE;
      case GARBAGE -> received == ErrorCode.MALFORMED;
      // The first order may have been executed in the meantime.
      case DOUBLE_SPEND ->
          received == ErrorCode.CONFLICTING_ORDER || received == ErrorCode.SEQUENCE_ALREADY_USED;
      case REPLAY, STALE -> received == ErrorCode.SEQUENCE_ALREADY_USED;
    };
  }

  @Override
  public boolean isWaiting() {
    return freeCount < SLOTS;
  }
}
