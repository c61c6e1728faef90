package io.meshpay.gateway.ledger;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

/**
 * The files or databases in which gateways have used a ledger. A copied file or a restored dump has
 * these rows too, but is none of them.
 */
public record LedgerLocations(PrimaryLedger ledger) {
  /** In the ledger of an earlier release, only the first gateway's claim names a location. */
  private static final String RECORDED =
      "SELECT id FROM rollback_marker WHERE id LIKE 'at:%' UNION SELECT storage FROM withdrawal_claim";

  /** Records that a gateway uses the ledger where it is now. */
  public void recordCurrent() throws LedgerException {
    String sql = "INSERT INTO rollback_marker VALUES (?, 0) ON CONFLICT DO NOTHING";
    var _ =
        ledger
            .transactions()
            .commit(connection -> Sql.update(connection, sql, current(connection)));
  }

  /** Returns whether the ledger names locations, and the current one is not among them. */
  public boolean isCopy() throws LedgerException {
    return ledger
        .transactions()
        .read(connection -> {
          List<String> recorded = Sql.query(connection, RECORDED, row -> row.getString(1));
          return !recorded.isEmpty()
              && !recorded.contains(current(connection))
              && !WithdrawalClaim.isValid(connection);
        });
  }

  /** The identity is hashed to fit the column. */
  private static String current(Connection connection) throws SQLException {
    byte[] identity = WithdrawalClaim.storage(connection).getBytes(StandardCharsets.UTF_8);
    return "at:" + UUID.nameUUIDFromBytes(identity).toString().replace("-", "");
  }
}
