package io.meshpay.state.epoch;

import io.meshpay.state.rules.AccountState;
import io.meshpay.state.rules.CanonicalOrder;
import io.meshpay.state.rules.EndedWithdrawal;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** A k-way merge of the states that the shards of an authority export. */
final class StateMerge {
  private record Cursor<T>(EpochState state, int index, T item) {}

  private StateMerge() {}

  static byte[] encode(List<EpochState> shards) {
    StateWriter writer = new StateWriter();
    merge(
        shards,
        EpochState::accounts,
        EpochState::accountAt,
        Comparator.comparing(AccountState::account, CanonicalOrder.ACCOUNTS),
        writer::account);
    merge(
        shards,
        EpochState::endedCount,
        EpochState::endedAt,
        Comparator.comparing(EndedWithdrawal::receipt, CanonicalOrder.RECEIPTS),
        writer::ended);
    shards.stream()
        .flatMap(shard -> shard.carried().stream())
        .sorted(CanonicalOrder.ORDERS)
        .forEach(writer::carried);
    return writer.toBytes();
  }

  private static <T> void merge(
      List<EpochState> shards,
      ToIntFunction<EpochState> size,
      BiFunction<EpochState, Integer, T> itemAt,
      Comparator<T> order,
      Consumer<T> sink) {
    PriorityQueue<Cursor<T>> heads = new PriorityQueue<>(Comparator.comparing(Cursor::item, order));
    for (EpochState shard : shards) {
      if (size.applyAsInt(shard) > 0) {
        heads.add(new Cursor<>(shard, 0, itemAt.apply(shard, 0)));
      }
    }
    while (!heads.isEmpty()) {
      Cursor<T> head = heads.remove();
      sink.accept(head.item());
      int next = head.index() + 1;
      if (next < size.applyAsInt(head.state())) {
        heads.add(new Cursor<>(head.state(), next, itemAt.apply(head.state(), next)));
      }
    }
  }
}
