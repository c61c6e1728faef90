package io.meshpay.gateway.ledger;

import io.meshpay.gateway.ledger.SaleItem.Kind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Splits the payments in the {@link SalesIndex} into items. A basket is only a till's word, so it
 * adds no money: it replaces one certified payment of exactly its total with its lines, whichever
 * of the two is recorded first. The items therefore always add up to the sales less the refunds.
 */
public final class BasketIndex {
  /** A till's older baskets that nobody has paid are deleted. */
  public static final int UNPAID_PER_TILL_MAX = 1_000;

  private record Paid(String paymentId, StallPayment.Kind kind, String day) {}

  private final TransactionRunner transactions;

  public BasketIndex(TransactionRunner transactions) {
    this.transactions = transactions;
  }

  /**
   * Records a basket. It replaces an unpaid one with this order id, and never a paid one.
   *
   * @param orderId of the sale, or of the payout if the total is negative
   */
  public void report(String stall, String terminal, UUID orderId, List<SaleItem> items)
      throws LedgerException {
    var _ =
        transactions.commit(
            connection -> {
              Sql.update(
                  connection,
                  """
                  INSERT INTO basket (stall, order_id, terminal, items) VALUES (?, ?, ?, ?)
                  ON CONFLICT (order_id, stall) DO UPDATE SET items = excluded.items
                  WHERE basket.payment_id IS NULL""",
                  stall,
                  orderId.toString(),
                  terminal,
                  encode(items));
              match(connection, stall, orderId);
              return Sql.update(
                  connection,
                  """
                  DELETE FROM basket WHERE terminal = ? AND payment_id IS NULL AND id <= (
                    SELECT id FROM basket WHERE terminal = ? AND payment_id IS NULL
                    ORDER BY id DESC LIMIT 1 OFFSET ?)""",
                  terminal,
                  terminal,
                  UNPAID_PER_TILL_MAX);
            });
  }

  /** Counts the unpaid basket with this order id, if the index now has its payment. */
  static void match(Connection connection, String stall, UUID orderId) throws SQLException {
    String order = orderId.toString();
    for (List<SaleItem> items :
        Sql.query(
            connection,
            "SELECT items FROM basket WHERE order_id = ? AND stall = ? AND payment_id IS NULL",
            row -> decode(row.getString(1)),
            order,
            stall)) {
      long totalUnits = SaleItem.totalUnits(items);
      Paid paid = payment(connection, stall, order, totalUnits);
      if (paid == null) {
        return;
      }
      Sql.update(
          connection,
          "UPDATE basket SET payment_id = ? WHERE order_id = ? AND stall = ?",
          paid.paymentId(),
          order,
          stall);
      for (SaleItem item : items) {
        add(connection, stall, paid.day(), item);
      }
      add(
          connection,
          stall,
          paid.day(),
          totalUnits > 0
              ? new SaleItem(Kind.UNITEMISED, "", 0, -1, -totalUnits)
              : new SaleItem(Kind.RETURNED_DEPOSIT, "", 0, 0, -totalUnits));
    }
  }

  private static @Nullable Paid payment(
      Connection connection, String stall, String order, long totalUnits) throws SQLException {
    StallPayment.Kind kind =
        totalUnits > 0 ? StallPayment.Kind.SALE : StallPayment.Kind.DEPOSIT_RETURN;
    // With the kind in the condition, SQLite could choose the index that has all of a stall's
    // sales.
    return Sql.query(
            connection,
            "SELECT * FROM stall_payment WHERE order_id = ? AND stall = ? AND units = ?",
            row ->
                new Paid(
                    row.getString("payment_id"),
                    StallPayment.Kind.valueOf(row.getString("kind")),
                    row.getString("business_day")),
            order,
            stall,
            Math.abs(totalUnits))
        .stream()
        .filter(each -> each.kind() == kind)
        .findFirst()
        .orElse(null);
  }

  private static void add(Connection connection, String stall, String day, SaleItem item)
      throws SQLException {
    Sql.update(
        connection,
        """
        INSERT INTO stall_item VALUES (?, ?, ?, ?, ?, ?, ?)
        ON CONFLICT (stall, business_day, kind, name, price_units) DO UPDATE
        SET quantity = stall_item.quantity + excluded.quantity, units = stall_item.units + excluded.units""",
        stall,
        day,
        item.kind().name(),
        item.name(),
        item.priceUnits(),
        item.quantity(),
        item.units());
  }

  /**
   * Returns each stall's sums by kind, name and price. One statement reads the baskets' sums and
   * the payments' sums, so they are of the same moment.
   *
   * @param stall null for all
   * @param day selects a business day; null for all
   */
  public Map<String, List<SaleItem>> sums(@Nullable String stall, @Nullable LocalDate day)
      throws LedgerException {
    String selected =
        (stall == null ? "TRUE" : "stall = ?")
            + (day == null ? "" : " AND business_day = '" + day + "'");
    String query =
        """
        SELECT stall, kind, name, price_units, SUM(quantity) AS quantity, SUM(units) AS units FROM (
          SELECT stall, kind, name, price_units, quantity, units FROM stall_item WHERE %1$s
          UNION ALL
          SELECT stall,
            CASE kind WHEN 'SALE' THEN 'UNITEMISED' WHEN 'REFUND' THEN 'REFUND' ELSE 'RETURNED_DEPOSIT' END,
            '', 0,
            CASE kind WHEN 'DEPOSIT_RETURN' THEN 0 ELSE payments END,
            CASE kind WHEN 'SALE' THEN units ELSE -units END
          FROM stall_hour WHERE %1$s AND kind IN ('SALE', 'REFUND', 'DEPOSIT_RETURN')
        ) AS item
        GROUP BY stall, kind, name, price_units HAVING SUM(quantity) <> 0 OR SUM(units) <> 0
        ORDER BY stall, kind, name, price_units"""
            .formatted(selected);
    Object[] parameters = stall == null ? new Object[0] : new Object[] {stall, stall};
    Map<String, List<SaleItem>> sums = new LinkedHashMap<>();
    transactions
        .query(query, row -> Map.entry(row.getString("stall"), item(row)), parameters)
        .forEach(
            each ->
                sums.computeIfAbsent(each.getKey(), _ -> new ArrayList<>()).add(each.getValue()));
    return sums;
  }

  /** Like {@link #sums}, for one stall. */
  public List<SaleItem> of(String stall, @Nullable LocalDate day) throws LedgerException {
    return sums(stall, day).getOrDefault(stall, List.of());
  }

  private static SaleItem item(ResultSet row) throws SQLException {
    return new SaleItem(
        Kind.valueOf(row.getString("kind")),
        row.getString("name"),
        row.getLong("price_units"),
        row.getLong("quantity"),
        row.getLong("units"));
  }

  /** One line for each item, with tabs between its fields. */
  private static String encode(List<SaleItem> items) {
    return items.stream()
        .map(
            each ->
                "%s\t%s\t%s\t%s\t%s"
                    .formatted(
                        each.kind(), each.name(), each.priceUnits(), each.quantity(), each.units()))
        .collect(Collectors.joining("\n"));
  }

  private static List<SaleItem> decode(String text) {
    return text.lines()
        .map(line -> line.split("\t", -1))
        .map(
            fields ->
                new SaleItem(
                    Kind.valueOf(fields[0]),
                    fields[1],
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Long.parseLong(fields[4])))
        .toList();
  }
}
