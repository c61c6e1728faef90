package io.meshpay.load.corpus;

import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.order.TransferOrder;
import java.nio.ByteOrder;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Pre-signed double-spend attempts for a load test. For some orders of a corpus, it holds a
 * conflicting order. The conflicting order is validly signed and has the same account and sequence
 * number, but its amount is one unit higher.
 */
public final class ConflictingOrders {
  private final long first;
  private final int period;
  private final byte[][] orders;

  private ConflictingOrders(long first, int period, byte[][] orders) {
    this.first = first;
    this.period = period;
    this.orders = orders;
  }

  /**
   * Signs a conflicting order for every {@code period}-th order starting at {@code from}, in
   * parallel.
   *
   * @param to the end of the range, exclusive
   */
  public static ConflictingOrders sign(
      Corpus corpus,
      TestAccountKeys accounts,
      SigningContext context,
      long from,
      long to,
      int period) {
    long first = Math.ceilDiv(from, (long) period);
    int count = Math.toIntExact(Math.max(0, Math.ceilDiv(to, (long) period) - first));
    byte[][] orders = new byte[count][];
    ThreadLocal<OrderSigner> signers = ThreadLocal.withInitial(() -> new OrderSigner(accounts));
    IntStream.range(0, count)
        .parallel()
        .forEach(i -> {
          CorpusCursor cursor = new CorpusCursor(corpus);
          cursor.moveTo((first + i) * period);
          orders[i] = second(cursor, context, signers.get());
        });
    return new ConflictingOrders(first, period, orders);
  }

  private static byte[] second(CorpusCursor cursor, SigningContext context, OrderSigner signer) {
    UnsafeBuffer order = new UnsafeBuffer(new byte[TransferOrder.BYTES]);
    order.putBytes(0, cursor.buffer(), cursor.orderOffset(), TransferOrder.BYTES);
    long amount = order.getLong(TransferOrder.AMOUNT_OFFSET, ByteOrder.LITTLE_ENDIAN);
    order.putLong(TransferOrder.AMOUNT_OFFSET, amount + 1, ByteOrder.LITTLE_ENDIAN);
    byte[] body = new byte[TransferOrder.SIGNED_BYTES];
    order.getBytes(0, body);
    signer.sign(
        cursor.payer(),
        context.message(Domain.TRANSFER_ORDER, body),
        order.byteArray(),
        TransferOrder.SIGNATURE_OFFSET);
    return order.byteArray();
  }

  /** Returns the order that conflicts with a corpus order; null if there is none. */
  public byte @Nullable [] of(long order) {
    long index = order / period - first;
    return order % period == 0 && index >= 0 && index < orders.length ? orders[(int) index] : null;
  }
}
