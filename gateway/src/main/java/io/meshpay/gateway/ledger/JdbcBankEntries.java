package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.List;

/** The table of the payments and returns that bank statements show for withdrawals. */
final class JdbcBankEntries {
  private static final String RETURN = "return";

  private JdbcBankEntries() {}

  static List<BankEntry> of(Connection connection, long withdrawal) throws SQLException {
    return Sql.query(
        connection,
        """
        SELECT kind, entry_key, reference, booking_day FROM withdrawal_bank_entry
        WHERE withdrawal_id = ? ORDER BY id""",
        row ->
            new BankEntry(
                row.getString("kind").equals(RETURN),
                row.getString("entry_key"),
                row.getString("reference"),
                LocalDate.parse(row.getString("booking_day"))),
        withdrawal);
  }

  static void add(Connection connection, long withdrawal, BankEntry entry) throws SQLException {
    Sql.update(
        connection,
        """
        INSERT INTO withdrawal_bank_entry (withdrawal_id, kind, entry_key, reference, booking_day)
        VALUES (?, ?, ?, ?, ?)""",
        withdrawal,
        entry.isReturn() ? RETURN : "payment",
        entry.key(),
        entry.reference(),
        entry.bookingDay().toString());
  }
}
