package io.meshpay.site.accounts.sales.index;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.Sql;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The payments of custodial stalls and their hourly sums, in the ledger database. The index is
 * derived from the authorities' history, so a restored ledger regains the payments that it has
 * lost, though at other positions.
 */
public final class SalesIndex {
  /** A payment and its position, which grows in recording order. */
  public record Entry(long position, StallPayment payment) {}

  /**
   * The sums that the console shows.
   *
   * @param days all business days with a payment
   * @param stalls the selected days, by stall id
   * @param hours the selected days, by the start of the hour
   */
  public record Breakdown(
      NavigableMap<LocalDate, StallTotals> days,
      NavigableMap<String, StallTotals> stalls,
      NavigableMap<Long, StallTotals> hours) {}

  /**
   * How far a stall's history has been read.
   *
   * @param completeMillis every payment that a quorum had executed by then is in the index
   * @param cursors by authority name, the journal position up to which its payments are recorded
   */
  public record Checkpoint(long completeMillis, Map<String, Long> cursors) {}

  private static final String ENTRIES = "SELECT * FROM stall_payment WHERE ";

  private final TransactionRunner transactions;

  public SalesIndex(PrimaryLedger ledger) {
    transactions = ledger.transactions();
  }

  /** Atomically records the payments that are not recorded yet, and returns their number. */
  public int record(List<StallPayment> payments) throws LedgerException {
    return transactions.atomically(() -> {
      int added = 0;
      for (StallPayment payment : payments) {
        if (insert(payment)) {
          addToHour(payment);
          TransferOrder transfer = payment.transfer();
          if (transfer != null) {
            new BasketIndex(transactions).onPayment(payment, transfer);
            if (payment.kind() == StallPayment.Kind.SALE) {
              new RefundQueue(transactions).offer(payment, transfer.orderId());
            }
          }
          added++;
        }
      }
      return added;
    });
  }

  private boolean insert(StallPayment payment) throws LedgerException {
    TransferOrder transfer = payment.transfer();
    return transactions.update(
            """
            INSERT INTO stall_payment (stall, payment_id, kind, units, number, transfer, at_millis,
              business_day, hour_millis, order_id)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING\
            """,
            payment.stall(),
            payment.id(),
            payment.kind().name(),
            payment.units(),
            payment.number(),
            transfer == null ? null : Base64.getEncoder().encodeToString(transfer.toBytes()),
            payment.dated().atMillis(),
            payment.dated().day().toString(),
            payment.dated().hourMillis(),
            transfer == null ? null : transfer.orderId().toString())
        == 1;
  }

  private void addToHour(StallPayment payment) throws LedgerException {
    transactions.update(
        """
        INSERT INTO stall_hour (stall, business_day, hour_millis, kind, payments, units)
        VALUES (?, ?, ?, ?, 1, ?) ON CONFLICT (stall, business_day, hour_millis, kind)
        DO UPDATE SET payments = stall_hour.payments + 1, units = stall_hour.units + excluded.units\
        """,
        payment.stall(),
        payment.dated().day().toString(),
        payment.dated().hourMillis(),
        payment.kind().name(),
        payment.units());
  }

  /** Returns whether the payment is recorded. */
  public boolean has(StallPayment payment) throws LedgerException {
    String query = "SELECT 1 FROM stall_payment WHERE payment_id = ? AND stall = ?";
    return transactions.exists(query, payment.id(), payment.stall());
  }

  /** Returns the stall's payment with this order digest; null if it is not recorded. */
  public @Nullable StallPayment find(String stall, Digest order) throws LedgerException {
    return transactions.first(
        ENTRIES + "payment_id = ? AND stall = ?", SalesIndex::payment, order.toHex(), stall);
  }

  /** Returns a stall's payments of a kind that is rare, such as payouts, in recording order. */
  public List<StallPayment> ofKind(String stall, StallPayment.Kind kind) throws LedgerException {
    return transactions.query(
        ENTRIES + "stall = ? AND kind = ? ORDER BY id", SalesIndex::payment, stall, kind.name());
  }

  /**
   * Returns the payments after a position, in recording order. No payment is later inserted among
   * them.
   *
   * @param day selects a business day; null for all
   */
  public List<Entry> after(long position, @Nullable LocalDate day, int entriesMax)
      throws LedgerException {
    Sql.RowMapper<Entry> entry = row -> new Entry(row.getLong("id"), payment(row));
    String page = "id > ? ORDER BY id LIMIT ?";
    return day == null
        ? transactions.query(ENTRIES + page, entry, position, entriesMax)
        : transactions.query(
            ENTRIES + "business_day = ? AND " + page, entry, day.toString(), position, entriesMax);
  }

  /** Returns the sums of all payments of a stall. */
  public StallTotals totals(String stall) throws LedgerException {
    return days(stall).values().stream().reduce(StallTotals.NONE, StallTotals::plus);
  }

  /** Returns the sums of a stall for each business day on which it has a payment. */
  public NavigableMap<LocalDate, StallTotals> days(String stall) throws LedgerException {
    return transactions.read(
        connection -> sums(connection, "business_day", SalesIndex::day, "stall = ?", stall));
  }

  /**
   * Returns the sums by day, stall and hour.
   *
   * @param day selects a business day; null for all
   */
  public Breakdown breakdown(@Nullable LocalDate day) throws LedgerException {
    String selected = day == null ? "TRUE" : "business_day = '" + day + "'";
    return transactions.read(connection ->
        new Breakdown(
            sums(connection, "business_day", SalesIndex::day, "TRUE"),
            sums(connection, "stall", row -> row.getString("stall"), selected),
            sums(connection, "hour_millis", row -> row.getLong("hour_millis"), selected)));
  }

  private static <K> NavigableMap<K, StallTotals> sums(
      Connection connection,
      String column,
      Sql.RowMapper<K> key,
      String condition,
      Object... parameters)
      throws SQLException {
    String query =
        """
        SELECT %1$s, kind, SUM(payments) AS payments, SUM(units) AS units
        FROM stall_hour WHERE %2$s GROUP BY %1$s, kind\
        """
            .formatted(column, condition);
    NavigableMap<K, StallTotals> sums = new TreeMap<>();
    Sql.query(connection, query, row -> Map.entry(key.map(row), totals(row)), parameters)
        .forEach(each -> sums.merge(each.getKey(), each.getValue(), StallTotals::plus));
    return sums;
  }

  /**
   * Returns how far a stall's history has been read. Without a checkpoint, the index is complete up
   * to the first credit, before which nobody could pay.
   */
  public Checkpoint checkpoint(String stall, long nowMillis) throws LedgerException {
    Map<String, Long> cursors = new HashMap<>();
    transactions
        .query(
            "SELECT authority, journal_position FROM stall_cursor WHERE stall = ?",
            row -> Map.entry(row.getString(1), row.getLong(2)),
            stall)
        .forEach(each -> cursors.put(each.getKey(), each.getValue()));
    long completeMillis =
        transactions.number(
            """
            SELECT COALESCE((SELECT complete_millis FROM stall_checkpoint WHERE stall = ?),
              (SELECT booked_millis FROM credit ORDER BY id LIMIT 1), ?)\
            """,
            stall,
            nowMillis);
    return new Checkpoint(completeMillis, cursors);
  }

  /** Replaces a stall's checkpoint. The payments that it covers must be recorded first. */
  public void save(String stall, Checkpoint checkpoint) throws LedgerException {
    transactions.run(() -> {
      transactions.update("DELETE FROM stall_cursor WHERE stall = ?", stall);
      for (Map.Entry<String, Long> cursor : checkpoint.cursors().entrySet()) {
        transactions.update(
            "INSERT INTO stall_cursor VALUES (?, ?, ?)", stall, cursor.getKey(), cursor.getValue());
      }
      transactions.update(
          """
          INSERT INTO stall_checkpoint VALUES (?, ?)
          ON CONFLICT (stall) DO UPDATE SET complete_millis = excluded.complete_millis\
          """,
          stall,
          checkpoint.completeMillis());
    });
  }

  static StallPayment payment(ResultSet row) throws SQLException {
    String transfer = row.getString("transfer");
    return new StallPayment(
        row.getString("stall"),
        row.getString("payment_id"),
        kind(row),
        row.getLong("units"),
        row.getLong("number"),
        transfer == null ? null : transfer(transfer),
        new StallPayment.Dated(row.getLong("at_millis"), day(row), row.getLong("hour_millis")));
  }

  static TransferOrder transfer(String base64) {
    return TransferOrder.read(Buffers.of(Base64.getDecoder().decode(base64)), 0);
  }

  private static StallTotals totals(ResultSet row) throws SQLException {
    return StallTotals.of(kind(row), row.getLong("payments"), row.getLong("units"));
  }

  private static StallPayment.Kind kind(ResultSet row) throws SQLException {
    return StallPayment.Kind.valueOf(row.getString("kind"));
  }

  private static LocalDate day(ResultSet row) throws SQLException {
    return LocalDate.parse(row.getString("business_day"));
  }
}
