package io.meshpay.gateway.ledger;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores bank payment orders together with their documents. */
public final class BankOrderRepository {
  /** A payment order, without its document. */
  public record BankOrder(
      String id, long createdMillis, String createdBy, int payments, long units) {}

  /** Rolls a transaction back without counting as a failure of the database. */
  private static final class ChangedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final TransactionRunner transactions;

  public BankOrderRepository(PrimaryLedger ledger) {
    transactions = ledger.transactions();
  }

  /**
   * Stores an order and puts its withdrawals into it, atomically.
   *
   * @param key the request's idempotency key
   * @param withdrawals each with the reference that it must still have, and the recipient that the
   *     document pays
   * @throws LedgerException also if one of them has been paid or ordered meanwhile
   */
  public void add(String key, BankOrder order, List<BookedWithdrawal> withdrawals, String document)
      throws LedgerException {
    try {
      insert(key, order, withdrawals, document);
    } catch (ChangedException e) {
      throw new LedgerException(
          "no bank order was made, because one of its withdrawals has just changed; try again", e);
    }
  }

  private void insert(
      String key, BankOrder order, List<BookedWithdrawal> withdrawals, String document)
      throws LedgerException {
    String claim =
        "UPDATE withdrawal SET reference = ?, recipient = ?"
            + " WHERE id = ? AND COALESCE(reference, '') = ? AND "
            + JdbcWithdrawalRepository.PAYABLE;
    var _ =
        transactions.commit(
            connection -> {
              for (BookedWithdrawal each : withdrawals) {
                String to = each.withdrawal().recipient();
                if (Sql.update(connection, claim, order.id(), to, each.id(), each.reference())
                    == 0) {
                  throw new ChangedException();
                }
              }
              return Sql.update(
                  connection,
                  """
                  INSERT INTO bank_order
                    (id, request_key, created_millis, created_by, payments, units, document)
                  VALUES (?, ?, ?, ?, ?, ?, ?)""",
                  order.id(),
                  key,
                  order.createdMillis(),
                  order.createdBy(),
                  order.payments(),
                  order.units(),
                  document);
            });
  }

  /** Takes the payable withdrawals out of an order that the bank has rejected. */
  public void release(BankOrder order) throws LedgerException {
    transactions.update(
        "UPDATE withdrawal SET reference = '' WHERE reference = ? AND "
            + JdbcWithdrawalRepository.PAYABLE,
        order.id());
  }

  public @Nullable BankOrder find(String id) throws LedgerException {
    return select("WHERE id = ?", id).stream().findFirst().orElse(null);
  }

  public @Nullable BankOrder findByKey(String key) throws LedgerException {
    return select("WHERE request_key = ?", key).stream().findFirst().orElse(null);
  }

  /** Returns the latest orders, newest first. */
  public List<BankOrder> newest(int ordersMax) throws LedgerException {
    return select("ORDER BY created_millis DESC, id DESC LIMIT ?", ordersMax);
  }

  public String document(BankOrder order) throws LedgerException {
    return transactions
        .query("SELECT document FROM bank_order WHERE id = ?", row -> row.getString(1), order.id())
        .getFirst();
  }

  private List<BankOrder> select(String clause, Object parameter) throws LedgerException {
    return transactions.query(
        "SELECT id, created_millis, created_by, payments, units FROM bank_order " + clause,
        row ->
            new BankOrder(
                row.getString(1), row.getLong(2), row.getString(3), row.getInt(4), row.getLong(5)),
        parameter);
  }
}
