package io.meshpay.site.accounts.sales.index;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.site.accounts.sales.index.SaleItem.Kind;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Splits the payments in the {@link SalesIndex} into items. A basket is only a till's word, so it
 * adds no money: it replaces one certified payment of exactly its total with its lines, whichever
 * of the two is recorded first. Refunds then take {@linkplain RefundedItems items} back. The items
 * therefore always add up to the sales less the refunds.
 */
public record BasketIndex(TransactionRunner transactions) {
  /** A till's older baskets that nobody has paid are deleted. */
  public static final int UNPAID_PER_TILL_MAX = 1_000;

  private static final int BASKETS_PER_COMMIT = 500;

  private record Paid(String paymentId, List<SaleItem> items, long refundedUnits) {}

  /**
   * Records a basket. It replaces an unpaid one with this order id, and never a paid one.
   *
   * @param orderId of the sale, or of the payout if the total is negative
   */
  public void report(String stall, String terminal, UUID orderId, List<SaleItem> items)
      throws LedgerException {
    transactions.run(
        () -> {
          transactions.update(
              """
              INSERT INTO basket (stall, order_id, terminal, items) VALUES (?, ?, ?, ?)
              ON CONFLICT (order_id, stall) DO UPDATE SET items = excluded.items
              WHERE basket.payment_id IS NULL""",
              stall,
              orderId.toString(),
              terminal,
              encode(items));
          StallPayment paid = match(stall, orderId);
          if (paid != null) {
            follow(stall, orderId, paid.dated().day().toString());
          }
          transactions.update(
              """
              DELETE FROM basket WHERE terminal = ? AND payment_id IS NULL AND id <= (
                SELECT id FROM basket WHERE terminal = ? AND payment_id IS NULL
                ORDER BY id DESC LIMIT 1 OFFSET ?)""",
              terminal,
              terminal,
              UNPAID_PER_TILL_MAX);
        });
  }

  /** Counts a payment that the index has just recorded, if it concerns a basket. */
  void onPayment(StallPayment payment, TransferOrder order) throws LedgerException {
    String day = payment.dated().day().toString();
    if (payment.kind() != StallPayment.Kind.REFUND) {
      var _ = match(payment.stall(), order.orderId());
      follow(payment.stall(), order.orderId(), day);
      return;
    }
    for (UUID sale :
        transactions.query(
            "SELECT order_id FROM stall_payment WHERE refund_group = ? AND stall = ?",
            row -> UUID.fromString(row.getString(1)),
            RefundId.group(order.orderId()).toString(),
            payment.stall())) {
      follow(payment.stall(), sale, day);
    }
  }

  /**
   * Counts the unpaid basket with this order id, and returns its payment if the index now has it.
   */
  private @Nullable StallPayment match(String stall, UUID orderId) throws LedgerException {
    String order = orderId.toString();
    for (List<SaleItem> items :
        transactions.query(
            "SELECT items FROM basket WHERE order_id = ? AND stall = ? AND payment_id IS NULL",
            row -> decode(row.getString(1)),
            order,
            stall)) {
      long totalUnits = SaleItem.totalUnits(items);
      for (StallPayment paid : payments(stall, orderId, totalUnits)) {
        transactions.update(
            "UPDATE basket SET payment_id = ? WHERE order_id = ? AND stall = ?",
            paid.id(),
            order,
            stall);
        String day = paid.dated().day().toString();
        for (SaleItem item : items) {
          add(stall, day, item);
        }
        add(
            stall,
            day,
            totalUnits > 0
                ? new SaleItem(Kind.UNITEMISED, "", 0, -1, -totalUnits)
                : new SaleItem(Kind.RETURNED_DEPOSIT, "", 0, 0, -totalUnits));
        return paid;
      }
    }
    return null;
  }

  /** Returns the payments that a basket with this total can explain. */
  private List<StallPayment> payments(String stall, UUID orderId, long totalUnits)
      throws LedgerException {
    if (totalUnits == 0) {
      return transactions.query(
          "SELECT * FROM stall_payment WHERE payment_id = ? AND stall = ?",
          SalesIndex::payment,
          StallPayment.offsetId(orderId),
          stall);
    }
    StallPayment.Kind kind =
        totalUnits > 0 ? StallPayment.Kind.SALE : StallPayment.Kind.DEPOSIT_RETURN;
    // With the kind in the condition, SQLite could choose the index that has all of a stall's
    // sales.
    return transactions
        .query(
            "SELECT * FROM stall_payment WHERE order_id = ? AND stall = ? AND units = ?",
            SalesIndex::payment,
            orderId.toString(),
            stall,
            Math.abs(totalUnits))
        .stream()
        .filter(each -> each.kind() == kind)
        .toList();
  }

  /** Brings the sums of a paid basket up to date with its refunds, on a business day. */
  private void follow(String stall, UUID orderId, String day) throws LedgerException {
    String order = orderId.toString();
    for (Paid basket :
        transactions.query(
            "SELECT * FROM basket WHERE order_id = ? AND stall = ? AND payment_id IS NOT NULL",
            row ->
                new Paid(
                    row.getString("payment_id"),
                    decode(row.getString("items")),
                    row.getLong("refunded_units")),
            order,
            stall)) {
      long totalUnits = SaleItem.totalUnits(basket.items());
      long refundedUnits = totalUnits > 0 ? refundedUnits(stall, orderId, totalUnits) : 0;
      List<SaleItem> corrections = RefundedItems.of(basket.items(), refundedUnits);
      if (refundedUnits != basket.refundedUnits()) {
        for (SaleItem each : RefundedItems.of(basket.items(), basket.refundedUnits())) {
          add(stall, day, each.negated());
        }
        for (SaleItem each : corrections) {
          add(stall, day, each);
        }
      }
      List<SaleItem> kept = Stream.concat(basket.items().stream(), corrections.stream()).toList();
      transactions.update(
          "UPDATE basket SET refunded_units = ? WHERE order_id = ? AND stall = ?",
          refundedUnits,
          order,
          stall);
      // What was paid out is a payment of its own, which counts even without its basket.
      transactions.update(
          "UPDATE stall_payment SET deposit_units = ?, tip_units = ? WHERE payment_id = ? AND stall = ?",
          SaleItem.depositUnits(kept) - Math.min(0, totalUnits),
          SaleItem.unitsOf(kept, Kind.TIP),
          basket.paymentId(),
          stall);
    }
  }

  /** Refunds of a sale that was paid twice count only when less than one payment is left. */
  private long refundedUnits(String stall, UUID orderId, long totalUnits) throws LedgerException {
    long keptUnits = 0;
    for (StallPayment payment : payments(stall, orderId, totalUnits)) {
      TransferOrder order = Objects.requireNonNull(payment.transfer());
      transactions.update(
          "UPDATE stall_payment SET refund_group = ? WHERE payment_id = ? AND stall = ? AND refund_group IS NULL",
          RefundId.group(order).toString(),
          payment.id(),
          stall);
      keptUnits += totalUnits;
      for (StallPayment refund :
          transactions.query(
              "SELECT * FROM stall_payment WHERE order_id BETWEEN ? AND ?",
              SalesIndex::payment,
              RefundId.of(order, 1).toString(),
              RefundId.of(order, RefundId.NUMBER_MAX).toString())) {
        keptUnits -=
            refund.kind() == StallPayment.Kind.REFUND && refund.stall().equals(stall)
                ? refund.units()
                : 0;
      }
    }
    return Math.clamp(totalUnits - keptUnits, 0, totalUnits);
  }

  /** Takes the refunds off the baskets that an earlier version has counted. */
  public void followEarlierRefunds() throws LedgerException {
    record Sale(String stall, UUID orderId, String day) {}
    List<Sale> sales =
        transactions.query(
            """
            SELECT basket.stall, basket.order_id, business_day FROM basket
            JOIN stall_payment ON stall_payment.payment_id = basket.payment_id AND stall_payment.stall = basket.stall
            WHERE refunded_units IS NULL""",
            row -> new Sale(row.getString(1), UUID.fromString(row.getString(2)), row.getString(3)));
    for (List<Sale> part :
        sales.stream().gather(Gatherers.windowFixed(BASKETS_PER_COMMIT)).toList()) {
      transactions.run(
          () -> {
            for (Sale each : part) {
              follow(each.stall(), each.orderId(), each.day());
            }
          });
    }
  }

  private void add(String stall, String day, SaleItem item) throws LedgerException {
    transactions.update(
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
