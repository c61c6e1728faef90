package io.meshpay.gateway.ledger;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Stores bank payment orders together with their documents. */
public final class BankOrderRepository {
  /** A payment order, without its document. */
  public record BankOrder(
      String id, long createdMillis, String createdBy, int payments, long units) {}

  private static final Pattern IBAN = Pattern.compile("<IBAN>(\\w+)<");

  private final TransactionRunner transactions;

  public BankOrderRepository(PrimaryLedger ledger) {
    transactions = ledger.transactions();
  }

  /** Stores an order under its request's idempotency key. */
  public void add(String key, BankOrder order, String document) throws LedgerException {
    transactions.update(
        """
        INSERT INTO bank_order (id, request_key, created_millis, created_by, payments, units, document, position)
        VALUES (?, ?, ?, ?, ?, ?, ?, (SELECT COALESCE(MAX(position), 0) + 1 FROM bank_order))\
        """,
        order.id(),
        key,
        order.createdMillis(),
        order.createdBy(),
        order.payments(),
        order.units(),
        document);
  }

  public @Nullable BankOrder find(String id) throws LedgerException {
    return select("WHERE id = ?", id).stream().findFirst().orElse(null);
  }

  public @Nullable BankOrder findByKey(String key) throws LedgerException {
    return select("WHERE request_key = ?", key).stream().findFirst().orElse(null);
  }

  /** Returns the latest orders, newest first. */
  public List<BankOrder> newest(int ordersMax) throws LedgerException {
    return select("ORDER BY position DESC, created_millis DESC, id DESC LIMIT ?", ordersMax);
  }

  /** Returns the IBAN that each order debits, which is the first one in its document. */
  public Map<String, String> debtorAccounts() throws LedgerException {
    Map<String, String> accounts = new HashMap<>();
    transactions
        .query(
            "SELECT id, SUBSTR(document, 1, 8000) FROM bank_order",
            row -> Map.entry(row.getString(1), IBAN.matcher(row.getString(2))))
        .stream()
        .filter(each -> each.getValue().find())
        .forEach(each -> accounts.put(each.getKey(), each.getValue().group(1)));
    return accounts;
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
