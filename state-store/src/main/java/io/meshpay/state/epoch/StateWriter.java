package io.meshpay.state.epoch;

import io.meshpay.protocol.order.Order;
import io.meshpay.state.rules.AccountState;
import io.meshpay.state.rules.EndedWithdrawal;
import io.meshpay.state.rules.StateSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Encodes a ledger's export in the {@link StateFormat}. */
final class StateWriter implements StateSink {
  private final Section accounts = new Section();
  private final Section ended = new Section();
  private final Section carried = new Section();

  @Override
  public void account(AccountState account) {
    StateFormat.putAccount(accounts.nextItem(), account);
  }

  @Override
  public void ended(EndedWithdrawal withdrawal) {
    StateFormat.putEnded(ended.nextItem(), withdrawal);
  }

  @Override
  public void carried(Order order) {
    StateFormat.putOrder(carried.nextItem(), order);
  }

  byte[] toBytes() {
    long length = StateFormat.HEADER_BYTES + accounts.bytes() + ended.bytes() + carried.bytes();
    if (length > EpochState.BYTES_MAX) {
      throw new IllegalStateException(
          "cannot export the state: its %d bytes exceed the limit of %d"
              .formatted(length, EpochState.BYTES_MAX));
    }
    byte[] bytes = new byte[(int) length];
    ByteBuffer into = StateFormat.at(bytes, 0).putLong(StateFormat.MAGIC);
    into.putInt(accounts.items).putInt(ended.items).putInt(carried.items);
    for (Section section : List.of(accounts, ended, carried)) {
      section.chunks.forEach(chunk -> into.put(chunk.duplicate().flip()));
    }
    return bytes;
  }

  /** Items of one kind, in chunks, because a doubling array would triple the peak memory. */
  private static final class Section {
    private static final int CHUNK_BYTES_MIN = 2 * StateFormat.ITEM_BYTES_MAX;
    private static final int CHUNK_BYTES_MAX = 1 << 18;

    final List<ByteBuffer> chunks = new ArrayList<>();
    int items;

    ByteBuffer nextItem() {
      if (chunks.isEmpty() || chunks.getLast().remaining() < StateFormat.ITEM_BYTES_MAX) {
        int capacity = chunks.isEmpty() ? CHUNK_BYTES_MIN : 2 * chunks.getLast().capacity();
        chunks.add(StateFormat.at(new byte[Math.min(capacity, CHUNK_BYTES_MAX)], 0));
      }
      items++;
      return chunks.getLast();
    }

    long bytes() {
      return chunks.stream().mapToLong(ByteBuffer::position).sum();
    }
  }
}
