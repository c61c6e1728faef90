package io.meshpay.protocol.committee;

import io.meshpay.protocol.value.PublicKey;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * A list of opening balances that takes 44 bytes for each, a fifth of what objects take. Balances
 * are encoded as {@link Genesis#digest} hashes them, in chunks so that growing copies nothing. The
 * {@link List} interface is read-only.
 */
@SuppressWarnings("ByteBufferBackingArray") // All chunks come from ByteBuffer.allocate.
final class PackedBalances extends AbstractList<OpeningBalance> implements RandomAccess {
  private static final int TOKEN_OFFSET = PublicKey.BYTES;
  private static final int AMOUNT_OFFSET = TOKEN_OFFSET + Integer.BYTES;
  private static final int ENTRY_BYTES = AMOUNT_OFFSET + Long.BYTES;
  private static final int CHUNK_ENTRIES = 256;

  private final List<ByteBuffer> chunks = new ArrayList<>();
  private int size;

  static PackedBalances copyOf(List<OpeningBalance> balances) {
    PackedBalances copy = new PackedBalances();
    balances.forEach(copy::append);
    return copy;
  }

  void append(OpeningBalance balance) {
    if (size % CHUNK_ENTRIES == 0) {
      chunks.add(ByteBuffer.allocate(CHUNK_ENTRIES * ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN));
    }
    chunks
        .getLast()
        .put(balance.account().toBytes())
        .putInt(balance.token())
        .putLong(balance.amount());
    size++;
  }

  @Override
  public OpeningBalance get(int index) {
    ByteBuffer chunk = chunk(Objects.checkIndex(index, size));
    int at = offset(index);
    return new OpeningBalance(
        PublicKey.of(Arrays.copyOfRange(chunk.array(), at, at + PublicKey.BYTES)),
        chunk.getInt(at + TOKEN_OFFSET),
        chunk.getLong(at + AMOUNT_OFFSET));
  }

  @Override
  public int size() {
    return size;
  }

  /** Returns the balances in canonical order: this list if it is sorted, and otherwise a copy. */
  PackedBalances sorted() {
    int index = 1;
    while (index < size && compare(index - 1, index) <= 0) {
      index++;
    }
    if (index >= size) {
      return this;
    }
    Integer[] order = new Integer[size];
    Arrays.setAll(order, each -> each);
    Arrays.sort(order, this::compare);
    PackedBalances sorted = new PackedBalances();
    for (int each : order) {
      sorted.append(get(each));
    }
    return sorted;
  }

  /** Compares two balances by account (bytes compared as unsigned), then by token id. */
  int compare(int first, int second) {
    ByteBuffer left = chunk(first);
    ByteBuffer right = chunk(second);
    int leftAt = offset(first);
    int rightAt = offset(second);
    int accounts =
        Arrays.compareUnsigned(
            left.array(),
            leftAt,
            leftAt + PublicKey.BYTES,
            right.array(),
            rightAt,
            rightAt + PublicKey.BYTES);
    return accounts != 0
        ? accounts
        : Integer.compare(left.getInt(leftAt + TOKEN_OFFSET), right.getInt(rightAt + TOKEN_OFFSET));
  }

  /** Adds the encodings of all balances to a digest. */
  void update(MessageDigest digest) {
    chunks.forEach(chunk -> digest.update(chunk.array(), 0, chunk.position()));
  }

  private ByteBuffer chunk(int index) {
    return chunks.get(index / CHUNK_ENTRIES);
  }

  private static int offset(int index) {
    return index % CHUNK_ENTRIES * ENTRY_BYTES;
  }
}
