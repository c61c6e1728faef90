package io.meshpay.cluster.member;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.order.TransferOrder;
import java.util.List;

/**
 * The instructions that the primary sends to every machine once per heartbeat interval.
 *
 * @param isWithdrawing whether the shards may vote for withdrawals
 * @param isInformed whether the peers' evidence of data loss has been checked, and shows no loss
 * @param unavailableShards the shards that the primary could not read
 * @param preferred the orders to vote for where a payer has signed several
 */
record Directive(
    CommitteeView view,
    boolean isWithdrawing,
    boolean isInformed,
    boolean hasHeardOfLaterEpoch,
    List<Integer> unavailableShards,
    List<TransferOrder> preferred) {
  void write(FieldWriter out) {
    out.u8(view.contact().ordinal());
    for (List<String> names :
        List.of(view.unheard(), view.unreachable(), view.rolledBack(), view.historyGap())) {
      out.list(names, (name, each) -> each.text(name));
    }
    out.i64(view.certificatesFetched())
        .flag(isWithdrawing)
        .flag(isInformed)
        .flag(hasHeardOfLaterEpoch)
        .list(unavailableShards, (shard, each) -> each.u8(shard))
        .list(preferred, (order, each) -> each.order(order));
  }

  static Directive read(FieldReader in) {
    return new Directive(
        new CommitteeView(
            in.oneOf(ContactState.values()), names(in), names(in), names(in), names(in), in.i64()),
        in.flag(),
        in.flag(),
        in.flag(),
        in.list(ShardMap.SHARDS_MAX, FieldReader::u8),
        in.list(LedgerCall.ITEMS_MAX, each -> LedgerCall.as(TransferOrder.class, each.order())));
  }

  private static List<String> names(FieldReader in) {
    return in.list(LedgerCall.ITEMS_MAX, FieldReader::text);
  }
}
