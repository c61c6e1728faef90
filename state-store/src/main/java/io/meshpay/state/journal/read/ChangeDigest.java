package io.meshpay.state.journal.read;

import io.meshpay.protocol.message.SettlementDigest;
import io.meshpay.protocol.order.OrderDigest;
import io.meshpay.state.journal.format.CreditDigest;
import org.agrona.MutableDirectBuffer;

/**
 * Computes the digest that goes into a journal record's {@code JournalMerkleTree} leaf. For a vote
 * or execution, this is the digest of the order. For a settlement, it is the digest of the receipt
 * that ended the withdrawal. A credit has a {@link CreditDigest}. Allocation-free and not
 * thread-safe.
 */
final class ChangeDigest {
  private final OrderDigest orders = new OrderDigest();
  private final SettlementDigest settlements = new SettlementDigest();
  private final CreditDigest credits = new CreditDigest();

  /** Writes the 32-byte digest at offset 0 of {@code into}. */
  void compute(JournalRecord record, MutableDirectBuffer into) {
    switch (record.kind()) {
      case VOTE, EXECUTION -> orders.compute(record.orderKind(), record.order(), 0, into, 0);
      case SETTLEMENT -> settlements.compute(record.settlement(), 0, into, 0);
      case CREDIT ->
          credits.compute(
              record.source(),
              record.sourcePosition(),
              record.postings(),
              record.order(),
              0,
              record.order().capacity(),
              into);
    }
  }
}
