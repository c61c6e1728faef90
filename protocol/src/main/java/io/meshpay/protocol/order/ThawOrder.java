package io.meshpay.protocol.order;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.ThawOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Unfreezes an account whose payer has signed conflicting transfers under one sequence number n.
 * The thaw has number n+1 and pays every listed transfer, because any of them may have a
 * certificate. It has no id or timestamp, so two devices that list the same transfers sign the same
 * bytes.
 *
 * <p>Layout (793 bytes, of which the SHA-256 of the first 729 is signed): payer 32, sequenceNumber
 * i64, orderCount u8, four slots of 172 bytes (unused slots are zero), signature 64.
 *
 * @param orders 1 to {@link #ORDERS_MAX} distinct transfers of the payer with number n, in
 *     ascending order of their encodings, compared as unsigned bytes
 * @param mergesDuplicates whether transfers with one order id, recipient and token are paid once.
 *     It is the top bit of orderCount, so that versions that would pay them all reject the thaw
 */
public record ThawOrder(
    PublicKey payer,
    long sequenceNumber,
    List<TransferOrder> orders,
    boolean mergesDuplicates,
    Signature signature)
    implements Order {
  /** Length in bytes. */
  public static final int BYTES = ThawOrderDecoder.ENCODED_LENGTH;

  /** The number of leading bytes that the signature covers. */
  public static final int SIGNED_BYTES = BYTES - Signature.BYTES;

  /** The maximum number of listed transfers. */
  public static final int ORDERS_MAX = 4;

  public static final int PAYER_OFFSET = ThawOrderDecoder.payerEncodingOffset();
  public static final int SEQUENCE_NUMBER_OFFSET = ThawOrderDecoder.sequenceNumberEncodingOffset();
  public static final int ORDER_COUNT_OFFSET = ThawOrderDecoder.orderCountEncodingOffset();
  public static final int ORDERS_OFFSET = ThawOrderDecoder.ordersEncodingOffset();
  public static final int SIGNATURE_OFFSET = ThawOrderDecoder.signatureEncodingOffset();

  private static final int MERGES_DUPLICATES = 0x80;

  private static final Comparator<TransferOrder> CANONICAL =
      Comparator.comparing(TransferOrder::toBytes, Arrays::compareUnsigned);

  /** Rejects a thaw that {@link #isWellFormed} would reject in encoded form. */
  public ThawOrder {
    orders = List.copyOf(orders);
    checkCount(orders.size());
    for (int i = 0; i < orders.size(); i++) {
      TransferOrder order = orders.get(i);
      if (sequenceNumber < 1
          || order.sequenceNumber() != sequenceNumber - 1
          || !order.sender().equals(payer)) {
        throw new IllegalArgumentException(
            "a thaw lists only transfers of its payer under the preceding sequence number");
      }
      if (i > 0 && CANONICAL.compare(orders.get(i - 1), order) >= 0) {
        throw new IllegalArgumentException("the transfers of a thaw must be distinct and sorted");
      }
    }
  }

  /** Creates a thaw that pays every listed transfer, even duplicates. */
  public ThawOrder(
      PublicKey payer, long sequenceNumber, List<TransferOrder> orders, Signature signature) {
    this(payer, sequenceNumber, orders, false, signature);
  }

  /**
   * Creates the thaw for conflicting transfers and signs it with the payer's key. It pays even
   * duplicates of one payment; wallets use {@link #signMerged}.
   *
   * @param orders the transfers, in any order; duplicates are dropped
   */
  public static ThawOrder sign(
      Signer payer, SigningContext context, Collection<TransferOrder> orders) {
    return sign(payer, context, orders, false);
  }

  /** Like {@link #sign}, but pays duplicates once. Without duplicates, the bytes are the same. */
  public static ThawOrder signMerged(
      Signer payer, SigningContext context, Collection<TransferOrder> orders) {
    List<TransferOrder> distinct = orders.stream().distinct().toList();
    return sign(payer, context, distinct, merge(distinct).size() < distinct.size());
  }

  private static ThawOrder sign(
      Signer payer,
      SigningContext context,
      Collection<TransferOrder> orders,
      boolean mergesDuplicates) {
    List<TransferOrder> sorted = orders.stream().distinct().sorted(CANONICAL).toList();
    checkCount(sorted.size());
    ThawOrder unsigned =
        new ThawOrder(
            payer.publicKey(),
            sorted.getFirst().sequenceNumber() + 1,
            sorted,
            mergesDuplicates,
            OrderSigning.NONE);
    return unsigned.withSignature(OrderSigning.sign(unsigned, payer, context));
  }

  private static void checkCount(int count) {
    if (count < 1 || count > ORDERS_MAX) {
      throw new IllegalArgumentException(
          "a thaw lists 1 to " + ORDERS_MAX + " transfers, not " + count);
    }
  }

  /** Returns the number of transfers that the encoded thaw at {@code offset} lists. */
  public static int orderCount(DirectBuffer buffer, int offset) {
    return buffer.getByte(offset + ORDER_COUNT_OFFSET) & (MERGES_DUPLICATES - 1);
  }

  /** Returns the position of a listed transfer in the encoded thaw at {@code offset}. */
  public static int orderOffset(int offset, int index) {
    return offset + ORDERS_OFFSET + index * TransferOrder.BYTES;
  }

  /**
   * Returns whether the {@link #BYTES} bytes at {@code offset} are a canonically encoded thaw. Does
   * not allocate.
   */
  public static boolean isWellFormed(DirectBuffer buffer, int offset) {
    int count = orderCount(buffer, offset);
    long number = buffer.getLong(offset + SEQUENCE_NUMBER_OFFSET, ByteOrder.LITTLE_ENDIAN);
    if (count < 1 || count > ORDERS_MAX || number < 1) {
      return false;
    }
    for (int i = 0; i < count; i++) {
      int order = orderOffset(offset, i);
      long listedNumber =
          buffer.getLong(order + TransferOrder.SEQUENCE_NUMBER_OFFSET, ByteOrder.LITTLE_ENDIAN);
      if (listedNumber != number - 1
          || compare(
                  buffer,
                  order + TransferOrder.SENDER_OFFSET,
                  offset + PAYER_OFFSET,
                  PublicKey.BYTES)
              != 0
          || (i > 0
              && compare(buffer, order - TransferOrder.BYTES, order, TransferOrder.BYTES) >= 0)) {
        return false;
      }
    }
    for (int i = orderOffset(offset, count); i < offset + SIGNATURE_OFFSET; i++) {
      if (buffer.getByte(i) != 0) {
        return false;
      }
    }
    return true;
  }

  private static int compare(DirectBuffer buffer, int first, int second, int length) {
    for (int i = 0; i < length; i++) {
      int difference = Byte.compareUnsigned(buffer.getByte(first + i), buffer.getByte(second + i));
      if (difference != 0) {
        return difference;
      }
    }
    return 0;
  }

  /**
   * Decodes {@link #BYTES} bytes at {@code offset}.
   *
   * @throws IllegalArgumentException if the bytes fail {@link #isWellFormed}
   */
  public static ThawOrder read(DirectBuffer buffer, int offset) {
    if (!isWellFormed(buffer, offset)) {
      throw new IllegalArgumentException("malformed thaw: invalid list of transfers");
    }
    TransferOrder[] orders = new TransferOrder[orderCount(buffer, offset)];
    Arrays.setAll(orders, i -> TransferOrder.read(buffer, orderOffset(offset, i)));
    return new ThawOrder(
        PublicKey.read(buffer, offset + PAYER_OFFSET),
        buffer.getLong(offset + SEQUENCE_NUMBER_OFFSET, ByteOrder.LITTLE_ENDIAN),
        List.of(orders),
        (buffer.getByte(offset + ORDER_COUNT_OFFSET) & MERGES_DUPLICATES) != 0,
        Signature.read(buffer, offset + SIGNATURE_OFFSET));
  }

  /** Returns a copy of this order with another signature. */
  public ThawOrder withSignature(Signature other) {
    return new ThawOrder(payer, sequenceNumber, orders, mergesDuplicates, other);
  }

  /** Returns the sequence number of the listed transfers, one less than the thaw's own. */
  public long thawedSequenceNumber() {
    return sequenceNumber - 1;
  }

  /** Returns whether two orders are signatures of one payment, perhaps with different amounts. */
  public static boolean areDuplicates(Order first, Order second) {
    return first instanceof TransferOrder one
        && second instanceof TransferOrder other
        && one.sender().equals(other.sender())
        && one.sequenceNumber() == other.sequenceNumber()
        && one.orderId().equals(other.orderId())
        && one.recipient().equals(other.recipient())
        && one.token() == other.token();
  }

  /** Keeps only the largest of any duplicates, which covers whichever of them has a certificate. */
  public static List<TransferOrder> merge(List<TransferOrder> orders) {
    return orders.stream().filter(each -> each.equals(largestDuplicate(orders, each))).toList();
  }

  private static TransferOrder largestDuplicate(List<TransferOrder> orders, TransferOrder order) {
    return orders.stream()
        .filter(each -> areDuplicates(each, order))
        .max(Comparator.comparingLong(TransferOrder::amount).thenComparing(CANONICAL.reversed()))
        .orElseThrow();
  }

  /** Returns the listed transfers whose amounts this thaw moves. */
  public List<TransferOrder> payments() {
    return mergesDuplicates ? merge(orders) : orders;
  }

  /** Returns the one of {@link #payments} that pays a listed transfer. */
  public TransferOrder paymentFor(TransferOrder listed) {
    return mergesDuplicates ? largestDuplicate(orders, listed) : listed;
  }

  /**
   * Returns whether the order shares its payment with another listed transfer. It then gets no
   * receipt: the other may have a certificate, and a payee would accept both.
   */
  public boolean isMerged(Order listed) {
    return mergesDuplicates
        && orders.stream().filter(each -> areDuplicates(each, listed)).count() > 1;
  }

  /** Returns whether this thaw pays the order. */
  public boolean lists(Order order) {
    return order instanceof TransferOrder transfer && orders.contains(transfer);
  }

  /**
   * Returns the SHA-256 of the first {@link #SIGNED_BYTES} bytes, which are too long for the batch
   * verifiers.
   */
  @Override
  public byte[] signedBody() {
    return Digest.newSha256().digest(Arrays.copyOf(toBytes(), SIGNED_BYTES));
  }

  @Override
  public OrderKind kind() {
    return OrderKind.THAW;
  }

  /** Returns the first 16 bytes of the digest, because a thaw has no id of its own. */
  @Override
  public UUID orderId() {
    return OrderIdCodec.read(Buffers.of(digest().toBytes()), 0);
  }

  /** Returns 0; each listed transfer has its own token. */
  @Override
  public int token() {
    return 0;
  }

  /** Returns 0; each listed transfer has its own amount. */
  @Override
  public long amount() {
    return 0;
  }

  /** Returns the latest timestamp of the listed transfers. */
  @Override
  public long timestampMicros() {
    return orders.stream().mapToLong(TransferOrder::timestampMicros).max().orElseThrow();
  }

  @Override
  public void encode(MutableDirectBuffer buffer, int offset) {
    payer.copyTo(buffer, offset + PAYER_OFFSET);
    buffer.putLong(offset + SEQUENCE_NUMBER_OFFSET, sequenceNumber, ByteOrder.LITTLE_ENDIAN);
    buffer.putByte(
        offset + ORDER_COUNT_OFFSET,
        (byte) (orders.size() | (mergesDuplicates ? MERGES_DUPLICATES : 0)));
    buffer.setMemory(offset + ORDERS_OFFSET, ORDERS_MAX * TransferOrder.BYTES, (byte) 0);
    for (int i = 0; i < orders.size(); i++) {
      orders.get(i).encode(buffer, orderOffset(offset, i));
    }
    signature.copyTo(buffer, offset + SIGNATURE_OFFSET);
  }
}
