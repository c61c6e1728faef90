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
import java.util.List;
import java.util.Objects;

/**
 * Stores and loads the lines, balances and bookings of all imported bank statements in the ledger
 * database.
 */
public final class BankLineRepository {
  private static final String COLUMNS =
      """
      ordinal, report, format, kind, direction, account, booking_day, currency, amount,
      entry_amount, subject, party_name, party_account, entry_reference, transaction_reference,
      end_to_end_id, transaction_id, uetr, legacy_id""";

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

  public BankLineRepository(PrimaryLedger ledger) throws LedgerException {
    transactions = ledger.transactions();
    allowsLevel2 =
        LedgerSchema.levelOf(transactions.read(LedgerSchema::version)).allows(FormatLevel.V1_2);
  }

  /** Whether the ledger can store ordinary debits, details, balances and bookings. */
  public boolean allowsLevel2() {
    return allowsLevel2;
  }

  /** Stores what is not stored yet, as far as the format level allows. Call it in a transaction. */
  public void add(List<BankLine> lines, List<Balances> balances) throws LedgerException {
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
    for (Balances each : allowsLevel2 ? balances : List.<Balances>of()) {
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
  }

  private void insert(String table, Object... values) throws LedgerException {
    String marks = "?" + ", ?".repeat(values.length - 1);
    transactions.update(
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
    String sql = "SELECT * FROM bank_booking ORDER BY id";
    return allowsLevel2 ? transactions.query(sql, BankLineRepository::booking) : List.of();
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
    return transactions.query(
        "SELECT request_id FROM credit WHERE request_id LIKE ? AND channel <> 'BANK'",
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

  /** All lines in the order in which they were stored; no line is inserted in between later. */
  public List<BankLine> all() throws LedgerException {
    return transactions.query("SELECT * FROM bank_line ORDER BY id", this::line);
  }

  private BankLine line(ResultSet row) throws SQLException {
    String text = allowsLevel2 ? row.getString("remittance") : null;
    String day = row.getString("booking_day");
    return new BankLine(
        row.getString("report"),
        row.getInt("ordinal"),
        Format.valueOf(row.getString("format")),
        Kind.valueOf(row.getString("kind")),
        row.getString("direction").equals("CRDT"),
        row.getString("account"),
        day.isEmpty() ? null : LocalDate.parse(day),
        row.getString("currency"),
        new BigDecimal(row.getString("amount")).stripTrailingZeros(),
        new BigDecimal(row.getString("entry_amount")).stripTrailingZeros(),
        row.getString("subject"),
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
    String sql = "SELECT * FROM credit WHERE request_id LIKE ? ORDER BY id";
    return transactions.query(sql, PrimaryLedger::booking, keyPrefix + "%");
  }
}
