package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;

/** The table of the payments and returns that bank statements show for withdrawals. */
final class JdbcBankEntries {
  private static final String RETURN = "return";

  private JdbcBankEntries() {}

  static List<BankEntry> of(Connection connection, long withdrawal) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            """
            SELECT kind, entry_key, reference, booking_day FROM withdrawal_bank_entry
            WHERE withdrawal_id = ? ORDER BY id""")) {
      select.setLong(1, withdrawal);
      List<BankEntry> entries = new ArrayList<>();
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          entries.add(
              new BankEntry(
                  rows.getString("kind").equals(RETURN),
                  rows.getString("entry_key"),
                  rows.getString("reference"),
                  LocalDate.parse(rows.getString("booking_day"))));
        }
      }
      return entries;
    }
  }

  static void add(Connection connection, long withdrawal, BankEntry entry) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            """
            INSERT INTO withdrawal_bank_entry (withdrawal_id, kind, entry_key, reference, booking_day)
            VALUES (?, ?, ?, ?, ?)""")) {
      insert.setLong(1, withdrawal);
      insert.setString(2, entry.isReturn() ? RETURN : "payment");
      insert.setString(3, entry.key());
      insert.setString(4, entry.reference());
      insert.setString(5, entry.bookingDay().toString());
      insert.executeUpdate();
    }
  }
}
