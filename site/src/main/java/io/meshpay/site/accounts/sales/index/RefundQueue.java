package io.meshpay.site.accounts.sales.index;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.order.TransferOrder;
import java.util.List;
import java.util.UUID;

/**
 * The cancelled sales, and the payments that a stall may have to return. A payment enters the queue
 * in the transaction that adds it to the {@link SalesIndex}, and so enters it again after a
 * restore.
 */
public record RefundQueue(TransactionRunner transactions) {
  /** A till's older cancellations are deleted. */
  public static final int CANCELLED_PER_TILL_MAX = 10_000;

  /** Why a payment is in the queue. The ledger stores these names. */
  public enum Reason {
    /** Its sale had been cancelled. */
    CANCELLED,
    /** An earlier payment has the same {@link SaleId} and amount. */
    DUPLICATE
  }

  /**
   * A payment in the queue.
   *
   * @param position its position in the sales index
   * @param units what the stall has received
   */
  public record Entry(long position, TransferOrder payment, long units, Reason reason) {}

  // With the kind in the condition, SQLite could choose the index that has all of a stall's sales.
  private static final String OF_SALE = " FROM stall_payment WHERE order_id = ? AND stall = ?";

  /** Returns whether the sale's cancellation is recorded. */
  public boolean isCancelled(String stall, UUID sale) throws LedgerException {
    String query = "SELECT 1 FROM cancelled_sale WHERE order_id = ? AND stall = ?";
    return transactions.exists(query, sale.toString(), stall);
  }

  /** Cancels a sale unless the index has a payment for it. Returns whether it is cancelled. */
  public boolean cancel(String stall, String terminal, UUID sale) throws LedgerException {
    return transactions.atomically(() -> {
      String order = sale.toString();
      if (transactions.exists("SELECT 1" + OF_SALE + " LIMIT 1", order, stall)) {
        return isCancelled(stall, sale);
      }
      transactions.update(
          "INSERT INTO cancelled_sale (stall, order_id, terminal) VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
          stall,
          order,
          terminal);
      transactions.update(
          """
          DELETE FROM cancelled_sale WHERE terminal = ? AND id <= (
            SELECT id FROM cancelled_sale WHERE terminal = ? ORDER BY id DESC LIMIT 1 OFFSET ?)\
          """,
          terminal,
          terminal,
          CANCELLED_PER_TILL_MAX);
      return true;
    });
  }

  /** Adds a payment that the index has just recorded, if it may have to be returned. */
  void offer(StallPayment payment, UUID sale) throws LedgerException {
    boolean isCancelled = isCancelled(payment.stall(), sale);
    if (isCancelled || isDuplicate(payment, sale)) {
      transactions.update(
          "INSERT INTO refund_queue SELECT id, stall, ? FROM stall_payment WHERE payment_id = ? AND stall = ?",
          (isCancelled ? Reason.CANCELLED : Reason.DUPLICATE).name(),
          payment.id(),
          payment.stall());
    }
  }

  private boolean isDuplicate(StallPayment payment, UUID sale) throws LedgerException {
    String query = "SELECT 1" + OF_SALE + " AND units = ? LIMIT 2";
    return SaleId.isSaleOf(sale, payment.units())
        && transactions
                .query(query, _ -> true, sale.toString(), payment.stall(), payment.units())
                .size()
            > 1;
  }

  /** Returns the ids of the stalls that have a payment in the queue. */
  public List<String> stalls() throws LedgerException {
    return transactions.query(
        "SELECT DISTINCT stall FROM refund_queue ORDER BY stall", row -> row.getString(1));
  }

  /** Returns a stall's oldest entries. */
  public List<Entry> of(String stall, int entriesMax) throws LedgerException {
    return transactions.query(
        """
        SELECT * FROM refund_queue JOIN stall_payment ON id = payment_position
        WHERE refund_queue.stall = ? ORDER BY payment_position LIMIT ?\
        """,
        row ->
            new Entry(
                row.getLong("id"),
                SalesIndex.transfer(row.getString("transfer")),
                row.getLong("units"),
                Reason.valueOf(row.getString("reason"))),
        stall,
        entriesMax);
  }

  /** Returns the payments with the same order id and amount that were recorded before an entry. */
  public List<TransferOrder> before(String stall, Entry entry) throws LedgerException {
    return transactions.query(
        "SELECT transfer" + OF_SALE + " AND units = ? AND id < ?",
        row -> SalesIndex.transfer(row.getString(1)),
        entry.payment().orderId().toString(),
        stall,
        entry.units(),
        entry.position());
  }

  public void remove(Entry entry) throws LedgerException {
    transactions.update("DELETE FROM refund_queue WHERE payment_position = ?", entry.position());
  }
}
