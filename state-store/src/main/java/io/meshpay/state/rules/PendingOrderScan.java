package io.meshpay.state.rules;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Restores the pending orders of the store entries that it visits. */
final class PendingOrderScan implements AccountStore.Visitor {
  private final Consumer<Order> visitor;
  private final UnsafeBuffer order = new UnsafeBuffer(new byte[PendingOrderStorage.BYTES_MAX]);

  /** A withdrawal needs a second entry, which cannot be loaded during the scan. */
  private final List<UnsafeBuffer> withdrawing = new ArrayList<>();

  PendingOrderScan(Consumer<Order> visitor) {
    this.visitor = visitor;
  }

  @Override
  public void entry(DirectBuffer account, int offset, int slot, AccountRecord head) {
    if (slot != AccountStore.HEAD_SLOT || !head.hasPending()) {
      return;
    }
    if (head.pendingKind() == OrderKind.TRANSFER) {
      PendingOrderStorage.restore(account, offset, head, order, 0);
      visitor.accept(TransferOrder.read(order, 0));
    } else {
      withdrawing.add(new UnsafeBuffer(PublicKey.read(account, offset).toBytes()));
    }
  }

  /** Visits the pending withdrawals. Call this after the scan. */
  void finish(AccountStore store) {
    AccountRecord head = new AccountRecord();
    for (UnsafeBuffer account : withdrawing) {
      if (store.load(account, 0, AccountStore.HEAD_SLOT, head)) {
        visitor.accept(PendingOrderStorage.read(store, account, head));
      }
    }
  }
}
