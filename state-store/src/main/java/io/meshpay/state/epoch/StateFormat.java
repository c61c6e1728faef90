package io.meshpay.state.epoch;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountState;
import io.meshpay.state.rules.EndedWithdrawal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The encoding of an {@link EpochState}. Fixed-size integers are little-endian. A varint is an
 * unsigned LEB128 number in its shortest form; a signed varint is zigzag-encoded first.
 *
 * <ol>
 *   <li>Header: {@code MPSTATE} and the version 1 (8 bytes), then the numbers of accounts, ended
 *       withdrawals and carried orders (4 bytes each).
 *   <li>Each account: key (32), next sequence number (varint), and twice the number of balances,
 *       plus 1 if a withdrawal is open (varint). Each balance is its token (varint), its low 64
 *       bits (signed varint), and its high 64 bits XOR the sign extension of the low bits (varint).
 *       An open withdrawal is its sequence number, token and amount (varints) and its digest (32).
 *   <li>Each ended withdrawal: the receipt's block with request id 0 (163), token (4), amount (8),
 *       and 1 if it is contested, otherwise 0 (1).
 *   <li>Each carried order: its kind (1) and its signed bytes.
 * </ol>
 *
 * <p>Readers throw {@link IllegalArgumentException} or {@link BufferUnderflowException} for bytes
 * that no writer produces, so every state has exactly one encoding.
 */
final class StateFormat {
  /** {@code MPSTATE} and the version. */
  static final long MAGIC = 0x0145_5441_5453_504dL;

  static final int ENDED_COUNT_OFFSET = Long.BYTES + Integer.BYTES;
  static final int HEADER_BYTES = Long.BYTES + 3 * Integer.BYTES;
  static final int ACCOUNT_BYTES_MIN = PublicKey.BYTES + 2;
  static final int ENDED_BYTES = Settlement.BLOCK_BYTES + Integer.BYTES + Long.BYTES + 1;

  /** An upper bound for the length of any one item. */
  static final int ITEM_BYTES_MAX = 128 + 32 * Committee.TOKENS_MAX;

  private StateFormat() {}

  static ByteBuffer at(byte[] bytes, int offset) {
    return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).position(offset);
  }

  static void putAccount(ByteBuffer into, AccountState account) {
    AccountState.OpenWithdrawal open = account.withdrawal();
    into.put(account.account().toBytes());
    putVarint(into, account.nextSequenceNumber());
    putVarint(into, 2L * account.balances().size() + (open == null ? 0 : 1));
    for (AccountState.Balance balance : account.balances()) {
      long sign = balance.low() >> 63;
      putVarint(into, balance.token());
      putVarint(into, (balance.low() << 1) ^ sign);
      putVarint(into, balance.high() ^ sign);
    }
    if (open != null) {
      putVarint(into, open.sequenceNumber());
      putVarint(into, open.token());
      putVarint(into, open.amount());
      into.put(open.orderDigest().toBytes());
    }
  }

  static AccountState readAccount(ByteBuffer from) {
    PublicKey account = PublicKey.of(read(from, PublicKey.BYTES));
    long next = readVarint(from, 0, Long.MAX_VALUE);
    int shape = (int) readVarint(from, 0, 2 * Committee.TOKENS_MAX + 1);
    List<AccountState.Balance> balances = new ArrayList<>(shape / 2);
    long token = 0;
    for (int i = 0; i < shape / 2; i++) {
      token = readVarint(from, token + 1, Integer.MAX_VALUE);
      long zigzag = readVarint(from);
      long sign = -(zigzag & 1);
      long low = (zigzag >>> 1) ^ sign;
      long high = readVarint(from) ^ sign;
      require((high | low) != 0, "it lists a zero balance");
      balances.add(new AccountState.Balance((int) token, high, low));
    }
    return new AccountState(account, next, balances, shape % 2 == 0 ? null : readOpen(from, next));
  }

  private static AccountState.OpenWithdrawal readOpen(ByteBuffer from, long next) {
    return new AccountState.OpenWithdrawal(
        readVarint(from, 0, next - 1),
        (int) readVarint(from, 1, Integer.MAX_VALUE),
        readVarint(from, 1, Long.MAX_VALUE),
        Digest.of(read(from, Digest.BYTES)));
  }

  static void putEnded(ByteBuffer into, EndedWithdrawal ended) {
    into.put(ended.receipt().withRequestId(0).block());
    into.putInt(ended.token()).putLong(ended.amount()).put((byte) (ended.contested() ? 1 : 0));
  }

  static EndedWithdrawal readEnded(ByteBuffer from) {
    Settlement receipt =
        Settlement.readBlock(new UnsafeBuffer(read(from, Settlement.BLOCK_BYTES)), 0);
    int token = from.getInt();
    long amount = from.getLong();
    byte contested = from.get();
    require(
        receipt.requestId() == 0
            && receipt.sequenceNumber() >= 0
            && receipt.gateway() < Committee.GATEWAYS_MAX
            && token > 0
            && amount > 0
            && (contested == 0 || contested == 1),
        "an ended withdrawal has a field out of range");
    return new EndedWithdrawal(receipt, token, amount, contested == 1);
  }

  static void putOrder(ByteBuffer into, Order order) {
    into.put((byte) order.kind().value()).put(order.toBytes());
  }

  static Order readOrder(ByteBuffer from) {
    OrderKind kind = OrderKind.get(from.get());
    require(
        kind == OrderKind.TRANSFER || kind == OrderKind.WITHDRAWAL,
        "a carried order is neither a transfer nor a withdrawal");
    return Order.read(kind, new UnsafeBuffer(read(from, Order.bytes(kind))), 0);
  }

  private static void putVarint(ByteBuffer into, long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      into.put((byte) (rest | 0x80));
    }
    into.put((byte) rest);
  }

  private static long readVarint(ByteBuffer from, long min, long max) {
    long value = readVarint(from);
    require(value >= min && value <= max, "an account has a field out of range");
    return value;
  }

  static long readVarint(ByteBuffer from) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      int next = from.get() & 0xff;
      require((next != 0 || shift == 0) && (shift < 63 || next == 1), "a varint is too long");
      value |= (long) (next & 0x7f) << shift;
      if (next < 0x80) {
        return value;
      }
    }
  }

  private static byte[] read(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
