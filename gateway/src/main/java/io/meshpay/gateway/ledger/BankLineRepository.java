package io.meshpay.gateway.ledger;

import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BankLine.References;
import io.meshpay.node.file.FormatLevel;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores and loads the lines, balances and bookings of all imported bank statements in the ledger
 * database. Long results are read in pages.
 */
public final class BankLineRepository {
  private static final int PAGE_ROWS = 1_000;

  /**
   * An import whose lines are not all stored yet. They are the newest rows, and are hidden.
   *
   * @param files identifies its files; empty while its lines are being deleted
   */
  public record UnfinishedImport(String files, int stored, int total) {}

  /**
   * What the state of the entries is derived from, at one moment.
   *
   * @param counters change with every booking, undoing, bank order, recovered credit and payout
   *     entry
   */
  public record Stamp(long lastLine, List<Long> counters, long lastCredit, long lastPosting) {}

  private static final String COLUMNS =
      """
      ordinal, report, format, kind, direction, account, booking_day, currency, amount,
      entry_amount, subject, party_name, party_account, entry_reference, transaction_reference,
      end_to_end_id, transaction_id, uetr, legacy_id\
      """;

  /** The booked balances with which a statement begins and ends. */
  public record Balances(
      String report,
      String account,
      String currency,
      LocalDate openingDay,
      BigDecimal opening,
      LocalDate closingDay,
      BigDecimal closing) {
    public boolean continues(Balances earlier) {
      return opening.compareTo(earlier.closing) == 0 && !openingDay.isBefore(earlier.closingDay);
    }

    public boolean liesInside(Balances other) {
      return openingDay.isAfter(other.openingDay) && closingDay.isBefore(other.closingDay);
    }
  }

  private final TransactionRunner transactions;
  private final boolean allowsLevel2;
  private final boolean allowsLevel3;

  public BankLineRepository(PrimaryLedger ledger) throws LedgerException {
    transactions = ledger.transactions();
    FormatLevel level = LedgerSchema.levelOf(transactions.read(LedgerSchema::version));
    allowsLevel2 = level.allows(FormatLevel.V1_2);
    allowsLevel3 = level.allows(FormatLevel.V1_3);
  }

  /** Whether the ledger can store an unfinished import, and a split. */
  public boolean allowsLevel3() {
    return allowsLevel3;
  }

  /** Whether the ledger can store ordinary debits, details, balances and bookings. */
  public boolean allowsLevel2() {
    return allowsLevel2;
  }

  /** Stores the lines that are not stored yet, as far as the format level allows. */
  public void add(List<BankLine> lines) throws LedgerException {
    for (BankLine line : lines) {
      List<Object> values = new ArrayList<>(texts(line));
      values.addFirst(line.ordinal());
      if (allowsLevel2) {
        values.add(Objects.requireNonNull(line.details()).text());
        values.add(line.isReversal() ? 1 : 0);
      } else if (line.kind() == Kind.DEBIT) {
        continue;
      }
      insert(
          "bank_line (" + COLUMNS + (allowsLevel2 ? ", remittance, is_reversal)" : ")"),
          values.toArray());
    }
  }

  /** Like {@link #add}, and returns whether any was new. */
  public boolean addBalances(List<Balances> balances) throws LedgerException {
    int added = 0;
    for (Balances each : allowsLevel2 ? balances : List.<Balances>of()) {
      added +=
          insert(
              "bank_balance",
              each.report(),
              each.account(),
              each.currency(),
              each.openingDay().toString(),
              each.opening().toPlainString(),
              each.closingDay().toString(),
              each.closing().toPlainString());
    }
    return added > 0;
  }

  public @Nullable UnfinishedImport unfinished() throws LedgerException {
    String sql = "SELECT files, stored_lines, total_lines FROM bank_import";
    return allowsLevel3
        ? transactions.first(
            sql, row -> new UnfinishedImport(row.getString(1), row.getInt(2), row.getInt(3)))
        : null;
  }

  /** Records an import's progress. The first call hides all lines that are stored after it. */
  public void setUnfinished(UnfinishedImport progress) throws LedgerException {
    transactions.update(
        """
        INSERT INTO bank_import VALUES (1, ?, (SELECT COALESCE(MAX(id), 0) FROM bank_line), ?, ?)
        ON CONFLICT (id) DO UPDATE SET files = excluded.files, stored_lines = excluded.stored_lines\
        """,
        progress.files(),
        progress.stored(),
        progress.total());
  }

  /** Makes the lines of the unfinished import visible. */
  public void finishImport() throws LedgerException {
    transactions.update("DELETE FROM bank_import");
  }

  /** Deletes some lines of the unfinished import, and the import itself with the last of them. */
  public void discard(UnfinishedImport unfinished, int linesMax) throws LedgerException {
    int deleted =
        transactions.update(
            "DELETE FROM bank_line WHERE id IN (SELECT id FROM bank_line WHERE id > (SELECT after_line FROM bank_import) ORDER BY id LIMIT ?)",
            linesMax);
    setUnfinished(new UnfinishedImport("", unfinished.stored() - deleted, unfinished.total()));
    if (deleted < linesMax) {
      finishImport();
    }
  }

  /** Returns the id of the newest visible line, or 0. */
  public long lastLine() throws LedgerException {
    return transactions.number(
        allowsLevel3
            ? "SELECT COALESCE((SELECT after_line FROM bank_import), (SELECT MAX(id) FROM bank_line))"
            : "SELECT MAX(id) FROM bank_line");
  }

  /** Take it before the reads that it stands for. */
  public Stamp stamp() throws LedgerException {
    List<Long> counters = new ArrayList<>();
    if (allowsLevel2) {
      counters.add(transactions.number("SELECT MAX(id) FROM bank_booking"));
      counters.add(transactions.number("SELECT COUNT(*) FROM bank_booking WHERE is_undone = 0"));
    }
    counters.add(transactions.number("SELECT COUNT(*) FROM bank_order"));
    counters.add(transactions.number("SELECT COUNT(*) FROM recovered_credit"));
    counters.add(
        transactions.number(
            "SELECT COUNT(*) FROM payout_entry WHERE entry_key NOT IN ('marked', 'linked')"));
    return new Stamp(
        lastLine(),
        counters,
        transactions.number("SELECT MAX(id) FROM credit"),
        transactions.number("SELECT MAX(id) FROM journal"));
  }

  /**
   * Whether nothing that concerns the entries has changed since a stamp. Call it in a transaction.
   *
   * @param isRelevant selects the keys of the credits that count as a change
   */
  public boolean isCurrent(Stamp stamp, Predicate<String> isRelevant) throws LedgerException {
    Stamp now = stamp();
    String newKeys = "SELECT request_id FROM credit WHERE id > ?";
    return now.lastLine() == stamp.lastLine()
        && now.counters().equals(stamp.counters())
        && !transactions.exists(
            "SELECT 1 FROM journal WHERE id > ? AND kind = 'TO_BANK'", stamp.lastPosting())
        && transactions.query(newKeys, row -> row.getString(1), stamp.lastCredit()).stream()
            .noneMatch(isRelevant);
  }

  /** Reads the rows of a query that ends with a condition, in the order of their ids. */
  static <T> List<T> paged(
      TransactionRunner transactions, String select, Sql.RowMapper<T> mapper, Object parameter)
      throws LedgerException {
    List<T> all = new ArrayList<>();
    for (long after = 0; ; ) {
      List<Map.Entry<Long, T>> page =
          transactions.query(
              select + " AND id > ? ORDER BY id LIMIT " + PAGE_ROWS,
              row -> Map.entry(row.getLong("id"), mapper.map(row)),
              parameter,
              after);
      page.forEach(each -> all.add(each.getValue()));
      if (page.size() < PAGE_ROWS) {
        return all;
      }
      after = page.getLast().getKey();
    }
  }

  private int insert(String table, Object... values) throws LedgerException {
    String marks = "?" + ", ?".repeat(values.length - 1);
    return transactions.update(
        "INSERT INTO %s VALUES (%s) ON CONFLICT DO NOTHING".formatted(table, marks), values);
  }

  public List<Balances> balances(String currency) throws LedgerException {
    String sql = "SELECT * FROM bank_balance WHERE currency = ? ORDER BY report";
    return allowsLevel2
        ? transactions.query(sql, BankLineRepository::balancesOf, currency)
        : List.of();
  }

  private static Balances balancesOf(ResultSet row) throws SQLException {
    return new Balances(
        row.getString("report"),
        row.getString("account"),
        row.getString("currency"),
        LocalDate.parse(row.getString("opening_day")),
        new BigDecimal(row.getString("opening")),
        LocalDate.parse(row.getString("closing_day")),
        new BigDecimal(row.getString("closing")));
  }

  /** Returns all bookings, the undone ones included, oldest first. */
  public List<BankBooking> bookings() throws LedgerException {
    String sql = "SELECT * FROM bank_booking WHERE id <= ?";
    return allowsLevel2
        ? paged(transactions, sql, BankLineRepository::booking, Long.MAX_VALUE)
        : List.of();
  }

  private static BankBooking booking(ResultSet row) throws SQLException {
    return new BankBooking(
        row.getLong("id"),
        row.getString("line"),
        new BankBooking.Decision(
            BankBooking.Choice.valueOf(row.getString("choice")),
            row.getString("subject"),
            row.getLong("charge"),
            row.getString("caller")),
        row.getString("link"),
        row.getLong("booked_millis"),
        row.getInt("is_undone") == 1);
  }

  public void addBooking(BankLine line, BankBooking.Decision decision, String link, long atMillis)
      throws LedgerException {
    transactions.update(
        "INSERT INTO bank_booking (line, choice, subject, link, charge, caller, booked_millis, is_undone) VALUES (?, ?, ?, ?, ?, ?, ?, 0)",
        line.key(),
        decision.choice().name(),
        decision.subject(),
        link,
        decision.chargeUnits(),
        decision.caller(),
        atMillis);
  }

  public void markUndone(BankBooking booking) throws LedgerException {
    transactions.update("UPDATE bank_booking SET is_undone = 1 WHERE id = ?", booking.number());
  }

  /** Returns the bank deposits that were recorded without a statement. Only those have a digest. */
  public List<Posting> recordedDeposits() throws LedgerException {
    return transactions.query(
        "SELECT * FROM journal WHERE debit = ? AND kind = 'TO_BANK' AND order_digest IS NOT NULL ORDER BY id",
        Journal::posting,
        Channel.BANK.account());
  }

  /** Returns the keys with a prefix whose credits are not posted to the bank account. */
  public List<String> creditsOutsideBank(String keyPrefix) throws LedgerException {
    return paged(
        transactions,
        "SELECT request_id, id FROM credit WHERE request_id LIKE ? AND channel <> 'BANK'",
        row -> row.getString(1),
        keyPrefix + "%");
  }

  private static List<String> texts(BankLine line) {
    References references = line.references();
    return List.of(
        line.report(),
        line.format().name(),
        line.kind().name(),
        line.isCredit() ? "CRDT" : "DBIT",
        line.account(),
        Objects.toString(line.day(), ""),
        line.currency(),
        line.amount().toPlainString(),
        line.entryAmount().toPlainString(),
        line.subject(),
        line.partyName(),
        line.partyAccount(),
        references.entry(),
        references.transaction(),
        references.endToEndId(),
        references.transactionId(),
        references.uetr(),
        line.legacyId());
  }

  /**
   * The visible lines in the order in which they were stored; none is inserted in between later.
   */
  public List<BankLine> all() throws LedgerException {
    Map<Object, Object> seen = new HashMap<>();
    String sql = "SELECT * FROM bank_line WHERE id <= ?";
    return paged(transactions, sql, row -> line(row, seen), lastLine());
  }

  /** Most lines repeat these values, whose copies would take a third of their memory. */
  @SuppressWarnings("unchecked") // Equal values have one type.
  private static <T> T shared(T value, Map<Object, Object> seen) {
    return (T) seen.computeIfAbsent(value, each -> each);
  }

  private BankLine line(ResultSet row, Map<Object, Object> seen) throws SQLException {
    String text = allowsLevel2 ? row.getString("remittance") : null;
    String day = row.getString("booking_day");
    return new BankLine(
        shared(row.getString("report"), seen),
        row.getInt("ordinal"),
        Format.valueOf(row.getString("format")),
        Kind.valueOf(row.getString("kind")),
        row.getString("direction").equals("CRDT"),
        shared(row.getString("account"), seen),
        day.isEmpty() ? null : shared(LocalDate.parse(day), seen),
        shared(row.getString("currency"), seen),
        shared(new BigDecimal(row.getString("amount")).stripTrailingZeros(), seen),
        shared(new BigDecimal(row.getString("entry_amount")).stripTrailingZeros(), seen),
        shared(row.getString("subject"), seen),
        row.getString("party_name"),
        row.getString("party_account"),
        new References(
            row.getString("entry_reference"),
            row.getString("transaction_reference"),
            row.getString("end_to_end_id"),
            row.getString("transaction_id"),
            row.getString("uetr")),
        row.getString("legacy_id"),
        text == null ? null : new BankLine.Details(text, row.getInt("is_reversal") == 1));
  }

  /** The credits whose idempotency keys begin with a prefix, which must contain no wildcard. */
  public List<CreditBooking> credits(String keyPrefix) throws LedgerException {
    String sql = "SELECT * FROM credit WHERE request_id LIKE ?";
    return paged(transactions, sql, PrimaryLedger::booking, keyPrefix + "%");
  }
}
