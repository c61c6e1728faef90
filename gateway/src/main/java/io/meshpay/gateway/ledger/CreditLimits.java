package io.meshpay.gateway.ledger;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates credits before they are booked, so that the ledger never contains one that cannot be
 * paid.
 */
public final class CreditLimits {
  /** Half of what a gateway can issue of a token, in smallest units. */
  private static final long TOTAL_MAX = Long.MAX_VALUE / 2;

  /**
   * The other half can absorb a billion credits of up to this size, so they skip the check of the
   * total.
   */
  private static final long UNCHECKED_MAX = 1L << 32;

  private static final String TOO_LARGE =
      "the amount is too large: the credits of a token must not exceed %d smallest units in total"
          .formatted(TOTAL_MAX);

  private CreditLimits() {}

  /** Returns why a credit must not be booked, or null if it may. */
  public static @Nullable String violation(Committee committee, Credit credit) {
    if (committee.issuers().stream().map(Address::format).anyMatch(credit.account()::equals)) {
      return "the address belongs to a gateway, which cannot be credited; use the payer's address";
    }
    return credit.amount() > TOTAL_MAX ? TOO_LARGE : null;
  }

  /** Returns the credits that are checked against the limit of the total. */
  public static List<Credit> large(List<Credit> credits) {
    return credits.stream().filter(each -> each.amount() > UNCHECKED_MAX).toList();
  }

  /** Refuses a new credit that would take the total of its token past the limit. */
  static void requireWithinTotalLimit(Connection connection, Credit credit) throws SQLException {
    if (credit.amount() <= UNCHECKED_MAX) {
      return;
    }
    BigInteger booked =
        Sql.query(
                connection,
                "SELECT " + JdbcLedgerTotals.sum("amount") + " FROM credit WHERE token = ?",
                row -> JdbcLedgerTotals.readSum(row, "amount"),
                credit.token())
            .getFirst();
    if (booked.compareTo(BigInteger.valueOf(TOTAL_MAX - credit.amount())) > 0) {
      throw new CreditRefusedException(TOO_LARGE + "; nothing was booked");
    }
  }
}
