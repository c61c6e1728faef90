package io.meshpay.cluster.change;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.core.change.opening.PendingList;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.epoch.MalformedStateException;
import java.util.List;

/** The encoding of one shard's export. */
final class ShardExport {
  private ShardExport() {}

  static byte[] encode(ChangeLedger.Export export) {
    return new FieldWriter()
        .raw(export.head().toBytes())
        .raw(new PendingList(export.pending()).toBytes())
        .bytes(export.state().bytes())
        .toBytes();
  }

  static ChangeLedger.Export parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(
        bytes,
        "export of a shard",
        in -> {
          TreeHead head = ShardHeads.readHead(in);
          List<Order> pending = PendingList.read(in).orders();
          try {
            return new ChangeLedger.Export(EpochState.parse(in.bytes()), pending, head);
          } catch (MalformedStateException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
          }
        });
  }
}
