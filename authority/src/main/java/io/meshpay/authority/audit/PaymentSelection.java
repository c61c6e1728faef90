package io.meshpay.authority.audit;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the payments for an export, so that each appears once. A thaw pays the transfers that it
 * lists, and their own certificates may come before or after it. An order that a member executed
 * ahead of the next opening is carried, and executed again in the next epoch.
 */
final class PaymentSelection {
  private final @Nullable VerifiedEpochGenesis next;

  /** The transfers that a thaw of this epoch lists, and whether each has been selected. */
  private final Map<Order, Boolean> thawed = new HashMap<>();

  /** Reads the journal once to find the thaws, if the committee allows them. */
  PaymentSelection(AuditedEpoch epoch, JournalReader reader, long end) throws IOException {
    next = epoch.readNextOpening();
    if (epoch.committee().requiresEpochs()) {
      reader.forEach(
          reader.firstPosition(),
          end,
          record -> {
            if (record.kind() == ChangeKind.EXECUTION && record.orderKind() == OrderKind.THAW) {
              ThawOrder.read(record.order(), 0).orders().forEach(each -> thawed.put(each, false));
            }
          });
    }
  }

  /** Returns the payments that the journal's next executed order makes. */
  List<Order> paidBy(Order executed) {
    if (next != null && !next.includes(executed)) {
      return List.of();
    }
    List<Order> paid = new ArrayList<>();
    for (Order order : executed instanceof ThawOrder thaw ? thaw.orders() : List.of(executed)) {
      if (!Objects.requireNonNullElse(thawed.replace(order, true), false)) {
        paid.add(order);
      }
    }
    return List.copyOf(paid);
  }
}
