package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Who is paid for the withdrawals of a site's stalls. A corrected IBAN thereby also repairs a
 * payout that is not ordered yet, or that the bank has returned.
 */
public record Payees(TransactionRunner transactions) {
  /**
   * A stall's payee.
   *
   * @param channel the safe or the bank
   * @param isSuspended whether it must not be paid by bank at the moment, because it may be
   *     replaced
   */
  public record Payee(String stall, Channel channel, String recipient, boolean isSuspended) {}

  public void set(String account, Payee payee) throws LedgerException {
    transactions.update(
        """
        INSERT INTO payee VALUES (?, ?, ?, ?, ?) ON CONFLICT (account) DO UPDATE
        SET stall = excluded.stall, channel = excluded.channel, recipient = excluded.recipient, is_suspended = excluded.is_suspended\
        """,
        account,
        payee.stall(),
        payee.channel().name(),
        payee.recipient(),
        payee.isSuspended() ? 1 : 0);
  }

  /** Returns the payee of an account; null unless that is a stall's. */
  public @Nullable Payee of(String account) throws LedgerException {
    return transactions.read(connection -> of(connection, account)).orElse(null);
  }

  static Optional<Payee> of(Connection connection, String account) throws SQLException {
    return Sql.query(connection, "SELECT * FROM payee WHERE account = ?", Payees::payee, account)
        .stream()
        .findAny();
  }

  /** Returns the payees by the addresses of their stalls. */
  public Map<String, Payee> all() throws LedgerException {
    return transactions.queryMap(
        "SELECT account, stall, channel, recipient, is_suspended FROM payee", Payees::payee);
  }

  private static Payee payee(ResultSet row) throws SQLException {
    return new Payee(
        row.getString("stall"),
        Channel.valueOf(row.getString("channel")),
        row.getString("recipient"),
        row.getInt("is_suspended") == 1);
  }
}
