package io.meshpay.authority.peer.equivocation;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Asynchronous access to this authority's pending votes for equivocation detection. Callbacks
 * behave as in {@code LocalState}.
 */
public interface LocalVotes {
  /**
   * The result of scanning one partition of the accounts.
   *
   * @param pending orders that were voted for but not yet executed, most of them very recent
   * @param conflicts verified pairs of conflicting orders received since the last scan
   */
  record Scan(List<Order> pending, List<Equivocation.Pair> conflicts) {}

  /** Scans the next partition of the accounts. */
  void scan(Consumer<Scan> use);

  /** Reads the next sequence number of each account, or −1 for an unknown account. */
  void nextSequenceNumbers(List<PublicKey> accounts, Consumer<List<Long>> use);

  /** Selects the conflicts that an executed thaw has resolved. */
  void thawed(List<Equivocation.Pair> conflicts, Consumer<List<Equivocation.Pair>> use);

  /** Makes the authority vote only for these orders at their sequence numbers. */
  void prefer(Collection<TransferOrder> orders);
}
