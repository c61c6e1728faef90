package io.meshpay.gateway.ledger;

import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BankLine.References;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;

/** Stores and loads the lines of all imported bank statements in the ledger database. */
public final class BankLineRepository {
  private static final String COLUMNS =
      """
      ordinal, report, format, kind, direction, account, booking_day, currency, amount,
      entry_amount, subject, party_name, party_account, entry_reference, transaction_reference,
      end_to_end_id, transaction_id, uetr, legacy_id""";

  private static final String INSERT =
      """
      INSERT INTO bank_line (%s) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      ON CONFLICT (report, ordinal) DO NOTHING"""
          .formatted(COLUMNS);

  private final TransactionRunner transactions;

  public BankLineRepository(PrimaryLedger ledger) {
    transactions = ledger.transactions();
  }

  /** Stores the lines that are not stored yet, in one transaction. */
  public void add(List<BankLine> lines) throws LedgerException {
    var _ =
        transactions.commit(
            connection -> {
              try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
                for (BankLine line : lines) {
                  int column = 1;
                  insert.setInt(column++, line.ordinal());
                  for (String text : texts(line)) {
                    insert.setString(column++, text);
                  }
                  insert.addBatch();
                }
                return insert.executeBatch();
              }
            });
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
    return transactions.read(
        connection ->
            Sql.query(
                connection,
                "SELECT " + COLUMNS + " FROM bank_line ORDER BY id",
                BankLineRepository::line));
  }

  private static BankLine line(ResultSet row) throws SQLException {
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
        row.getString("legacy_id"));
  }

  /** The credits whose idempotency keys begin with a prefix, which must contain no wildcard. */
  public List<CreditBooking> credits(String keyPrefix) throws LedgerException {
    return transactions.read(
        connection ->
            Sql.query(
                connection,
                """
                  SELECT request_id, account, token, amount, name, booked_millis
                  FROM credit WHERE request_id LIKE ? ORDER BY id""",
                JdbcLedger::booking,
                keyPrefix + "%"));
  }
}
