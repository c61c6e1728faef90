package io.meshpay.state.rules;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.Int128;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * A copy of a store's balances and sequence numbers, sorted by account and token. The rows are
 * off-heap, so the heap holds only 8 bytes per row.
 */
final class SortedBalances implements AutoCloseable {
  private static final int TOKEN_OFFSET = PublicKey.BYTES;
  private static final int NEXT_OFFSET = TOKEN_OFFSET + Long.BYTES;
  private static final int HIGH_OFFSET = NEXT_OFFSET + Long.BYTES;
  private static final int LOW_OFFSET = HIGH_OFFSET + Long.BYTES;
  private static final int ROW_BYTES = LOW_OFFSET + Long.BYTES;

  /** A sort key is the first bits of the account, then this many bits of row number. */
  private static final int ROW_BITS = 31;

  private static final long ROW_MASK = (1L << ROW_BITS) - 1;
  private static final ValueLayout.OfLong KEY_WORD =
      ValueLayout.JAVA_LONG.withOrder(ByteOrder.BIG_ENDIAN);

  private final Arena arena = Arena.ofConfined();
  private final MemorySegment rows;
  private final long[] sortKeys;
  private final Int128 balance = new Int128();
  private int size;

  SortedBalances(long rowsMax) {
    sortKeys = new long[Math.toIntExact(rowsMax)];
    rows = arena.allocate(rowsMax * ROW_BYTES, Long.BYTES);
  }

  /** Adds a head record or a token's record. */
  void add(DirectBuffer account, int offset, AccountRecord record) {
    long row = (long) size * ROW_BYTES;
    for (int at = 0; at < PublicKey.BYTES; at += Long.BYTES) {
      rows.set(KEY_WORD, row + at, account.getLong(offset + at, ByteOrder.BIG_ENDIAN));
    }
    record.readBalance(balance);
    rows.set(KEY_WORD, row + TOKEN_OFFSET, record.token());
    rows.set(KEY_WORD, row + NEXT_OFFSET, record.nextSequenceNumber());
    rows.set(KEY_WORD, row + HIGH_OFFSET, balance.high());
    rows.set(KEY_WORD, row + LOW_OFFSET, balance.low());
    // Flipping the sign bit makes the signed order of the keys the unsigned order of the accounts.
    sortKeys[size] = ((rows.get(KEY_WORD, row) ^ Long.MIN_VALUE) & ~ROW_MASK) | size;
    size++;
  }

  /** Visits the accounts in ascending order, without their withdrawals. */
  void forEachAccount(Consumer<AccountState> visitor) {
    sort();
    for (int index = 0; index < size; ) {
      long first = sortKeys[index];
      long next = 0;
      List<AccountState.Balance> balances = new ArrayList<>(1);
      for (; index < size && compare(first, sortKeys[index], PublicKey.BYTES) == 0; index++) {
        long key = sortKeys[index];
        next = Math.max(next, word(key, NEXT_OFFSET)); // Only the head record has a number.
        long high = word(key, HIGH_OFFSET);
        long low = word(key, LOW_OFFSET);
        if ((high | low) != 0) {
          balances.add(new AccountState.Balance((int) word(key, TOKEN_OFFSET), high, low));
        }
      }
      byte[] account = rows.asSlice(row(first), PublicKey.BYTES).toArray(ValueLayout.JAVA_BYTE);
      visitor.accept(new AccountState(PublicKey.of(account), next, balances, null));
    }
  }

  /** Sorts by the account's first bits, and then each run of equal bits by account and token. */
  private void sort() {
    Arrays.sort(sortKeys, 0, size);
    for (int start = 0; start < size; ) {
      int end = start + 1;
      while (end < size && sortKeys[end] >> ROW_BITS == sortKeys[start] >> ROW_BITS) {
        end++;
      }
      if (end - start > 1) {
        Long[] run = Arrays.stream(sortKeys, start, end).boxed().toArray(Long[]::new);
        Arrays.sort(run, (one, other) -> compare(one, other, NEXT_OFFSET));
        for (int i = 0; i < run.length; i++) {
          sortKeys[start + i] = run[i];
        }
      }
      start = end;
    }
  }

  private int compare(long one, long other, int bytes) {
    for (int at = 0; at < bytes; at += Long.BYTES) {
      int order = Long.compareUnsigned(word(one, at), word(other, at));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }

  private long word(long sortKey, int offset) {
    return rows.get(KEY_WORD, row(sortKey) + offset);
  }

  private static long row(long sortKey) {
    return (sortKey & ROW_MASK) * ROW_BYTES;
  }

  @Override
  public void close() {
    arena.close();
  }
}
