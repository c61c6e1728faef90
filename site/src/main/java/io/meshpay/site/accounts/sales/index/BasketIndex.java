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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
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

  /** What the stall keeps of a sale's payments, and what their refunds name, by order id. */
  private record Refunds(long keptUnits, SortedMap<UUID, NamedItems> named) {
    List<NamedItems> namedExcept(@Nullable UUID refundId) {
      return named.entrySet().stream()
          .filter(each -> !each.getKey().equals(refundId))
          .map(Map.Entry::getValue)
          .toList();
    }

    RefundedItems of(Paid basket) {
      return new RefundedItems(basket.items(), List.copyOf(named.values()), keptUnits);
    }
  }

  /**
   * Records a basket. It replaces an unpaid one with this order id, and never a paid one.
   *
   * @param orderId of the sale, or of the payout if the total is negative
   */
  public void report(String stall, String terminal, UUID orderId, List<SaleItem> items)
      throws LedgerException {
    transactions.run(() -> {
      transactions.update(
          """
          INSERT INTO basket (stall, order_id, terminal, items) VALUES (?, ?, ?, ?)
          ON CONFLICT (order_id, stall) DO UPDATE SET items = excluded.items
          WHERE basket.payment_id IS NULL\
          """,
          stall,
          orderId.toString(),
          terminal,
          encode(items));
      StallPayment paid = match(stall, orderId);
      if (paid != null) {
        follow(stall, orderId, paid.dated().day().toString(), null);
      }
      transactions.update(
          """
          DELETE FROM basket WHERE terminal = ? AND payment_id IS NULL AND id <= (
            SELECT id FROM basket WHERE terminal = ? AND payment_id IS NULL
            ORDER BY id DESC LIMIT 1 OFFSET ?)\
          """,
          terminal,
          terminal,
          UNPAID_PER_TILL_MAX);
    });
  }

  /** Returns whether a basket with a tip was reported for a sale, whether paid or not. */
  public boolean hasTip(String stall, UUID orderId) throws LedgerException {
    return transactions
        .query(
            "SELECT items FROM basket WHERE order_id = ? AND stall = ?",
            row -> SaleItem.unitsOf(decode(row.getString(1)), Kind.TIP) > 0,
            orderId.toString(),
            stall)
        .contains(true);
  }

  /** Counts a payment that the index has just recorded, if it concerns a basket. */
  void onPayment(StallPayment payment, TransferOrder order) throws LedgerException {
    String day = payment.dated().day().toString();
    if (payment.kind() != StallPayment.Kind.REFUND) {
      var _ = match(payment.stall(), order.orderId());
      follow(payment.stall(), order.orderId(), day, null);
      return;
    }
    for (UUID sale :
        transactions.query(
            "SELECT order_id FROM stall_payment WHERE refund_group = ? AND stall = ?",
            row -> UUID.fromString(row.getString(1)),
            RefundId.group(order.orderId()).toString(),
            payment.stall())) {
      follow(payment.stall(), sale, day, order.orderId());
    }
  }

  /** Counts the items that were named after their refund. Call it in the same transaction. */
  public void onItemsNamed(String stall, UUID sale, UUID refundId) throws LedgerException {
    for (String day :
        transactions.query(
            "SELECT business_day FROM stall_payment WHERE order_id = ? AND stall = ? LIMIT 1",
            row -> row.getString(1),
            refundId.toString(),
            stall)) {
      follow(stall, sale, day, refundId);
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

  private List<Paid> paid(String stall, UUID orderId) throws LedgerException {
    return transactions.query(
        "SELECT * FROM basket WHERE order_id = ? AND stall = ? AND payment_id IS NOT NULL",
        row ->
            new Paid(
                row.getString("payment_id"),
                decode(row.getString("items")),
                row.getLong("refunded_units")),
        orderId.toString(),
        stall);
  }

  /** Returns the basket of a sale's payment with its refunds; null if the payment has none. */
  public @Nullable RefundedItems find(String stall, UUID orderId, long paidUnits)
      throws LedgerException {
    for (Paid basket : paid(stall, orderId)) {
      if (paidUnits > 0 && SaleItem.totalUnits(basket.items()) == paidUnits) {
        return refunds(stall, payments(stall, orderId, paidUnits)).of(basket);
      }
    }
    return null;
  }

  /**
   * Brings the sums of a paid basket up to date with its refunds, on a business day.
   *
   * @param newRefund the order id of the refund that the sums still lack, or lack the items of
   */
  private void follow(String stall, UUID orderId, String day, @Nullable UUID newRefund)
      throws LedgerException {
    String order = orderId.toString();
    for (Paid basket : paid(stall, orderId)) {
      long totalUnits = SaleItem.totalUnits(basket.items());
      List<StallPayment> sales = totalUnits > 0 ? payments(stall, orderId, totalUnits) : List.of();
      markRefundGroups(sales);
      Refunds refunds = refunds(stall, sales);
      RefundedItems now = refunds.of(basket);
      List<SaleItem> counted =
          new RefundedItems(
                  basket.items(),
                  refunds.namedExcept(newRefund),
                  totalUnits - basket.refundedUnits())
              .corrections();
      if (!counted.equals(now.corrections())) {
        for (SaleItem each : counted) {
          add(stall, day, each.negated());
        }
        for (SaleItem each : now.corrections()) {
          add(stall, day, each);
        }
      }
      List<SaleItem> kept = now.kept();
      transactions.update(
          "UPDATE basket SET refunded_units = ? WHERE order_id = ? AND stall = ?",
          now.refundedUnits(),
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

  private void markRefundGroups(List<StallPayment> sales) throws LedgerException {
    for (StallPayment each : sales) {
      transactions.update(
          "UPDATE stall_payment SET refund_group = ? WHERE payment_id = ? AND stall = ? AND refund_group IS NULL",
          RefundId.group(Objects.requireNonNull(each.transfer())).toString(),
          each.id(),
          each.stall());
    }
  }

  private Refunds refunds(String stall, List<StallPayment> sales) throws LedgerException {
    long keptUnits = 0;
    SortedMap<UUID, NamedItems> named = new TreeMap<>();
    for (StallPayment payment : sales) {
      TransferOrder order = Objects.requireNonNull(payment.transfer());
      keptUnits += payment.units();
      for (StallPayment refund :
          transactions.query(
              "SELECT * FROM stall_payment WHERE order_id BETWEEN ? AND ?",
              SalesIndex::payment,
              RefundId.of(order, 1).toString(),
              RefundId.of(order, RefundId.NUMBER_MAX).toString())) {
        if (refund.kind() == StallPayment.Kind.REFUND && refund.stall().equals(stall)) {
          keptUnits -= refund.units();
          UUID refundId = Objects.requireNonNull(refund.transfer()).orderId();
          List<NamedItems> entries = NamedItems.entries(transactions, refundId);
          if (!entries.isEmpty() && entries.getLast().totalUnits() == refund.units()) {
            named.put(refundId, entries.getLast());
          }
        }
      }
    }
    return new Refunds(keptUnits, named);
  }

  /** Takes the refunds off the baskets that an earlier version has counted. */
  public void followEarlierRefunds() throws LedgerException {
    record Sale(String stall, UUID orderId, String day) {}
    List<Sale> sales =
        transactions.query(
            """
            SELECT basket.stall, basket.order_id, business_day FROM basket
            JOIN stall_payment ON stall_payment.payment_id = basket.payment_id AND stall_payment.stall = basket.stall
            WHERE refunded_units IS NULL\
            """,
            row -> new Sale(row.getString(1), UUID.fromString(row.getString(2)), row.getString(3)));
    for (List<Sale> part :
        sales.stream().gather(Gatherers.windowFixed(BASKETS_PER_COMMIT)).toList()) {
      transactions.run(() -> {
        for (Sale each : part) {
          follow(each.stall(), each.orderId(), each.day(), null);
        }
      });
    }
  }

  private void add(String stall, String day, SaleItem item) throws LedgerException {
    transactions.update(
        """
        INSERT INTO stall_item VALUES (?, ?, ?, ?, ?, ?, ?)
        ON CONFLICT (stall, business_day, kind, name, price_units) DO UPDATE
        SET quantity = stall_item.quantity + excluded.quantity, units = stall_item.units + excluded.units\
        """,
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
        ORDER BY stall, kind, name, price_units\
        """
            .formatted(selected);
    Object[] parameters = stall == null ? new Object[0] : new Object[] {stall, stall};
    Map<String, List<SaleItem>> sums = new LinkedHashMap<>();
    transactions
        .query(query, row -> Map.entry(row.getString("stall"), item(row)), parameters)
        .forEach(each ->
            sums.computeIfAbsent(each.getKey(), _ -> new ArrayList<>()).add(each.getValue()));
    return sums;
  }

  /** Returns the deposits of which all stalls together have taken more than they have paid back. */
  public List<Long> outstandingDeposits() throws LedgerException {
    return transactions.query(
        """
        SELECT price_units FROM stall_item WHERE kind IN ('DEPOSIT', 'RETURNED_DEPOSIT') AND price_units > 0
        GROUP BY price_units HAVING SUM(units) > 0\
        """,
        row -> row.getLong(1));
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
        .map(each ->
            "%s\t%s\t%s\t%s\t%s"
                .formatted(
                    each.kind(), each.name(), each.priceUnits(), each.quantity(), each.units()))
        .collect(Collectors.joining("\n"));
  }

  private static List<SaleItem> decode(String text) {
    return text.lines()
        .map(line -> line.split("\t", -1))
        .map(fields ->
            new SaleItem(
                Kind.valueOf(fields[0]),
                fields[1],
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                Long.parseLong(fields[4])))
        .toList();
  }
}
