package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.callback.BaseCallback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;
import org.jspecify.annotations.Nullable;

/**
 * The ledger's setting for a request whose id, account and amount equal those of a credit from the
 * other route. The routes are {@code gateway credit --id} and {@code POST /credits}. With another
 * account or amount, the request is always a new credit.
 *
 * <p>A repeat stays a repeat: separate ids apply only to credits that were booked since they were
 * last chosen. The row therefore has the number of the newest credit before that.
 *
 * <p>The setting is in the ledger, so that all gateways and commands agree on it, and backups and
 * the site's log have it. It is a row of {@link SiteFileTable}, which 1.1.0 replicates and
 * otherwise ignores.
 */
public enum CreditIds {
  /** The request is a new credit, as in 1.0.0. */
  SEPARATE,

  /** The request is a repeat, as in 1.1.0. A ledger of that version has no row. */
  SHARED;

  private static final long ALL_CREDITS = Long.MAX_VALUE;

  /** What {@code gateway credit} puts before its {@code --id}, and the HTTP API does not. */
  private static final String COMMAND_PREFIX = "desk: ";

  /** Returns the key that the same id has on the other route. */
  public static String otherRouteKey(String key) {
    return key.startsWith(COMMAND_PREFIX)
        ? key.substring(COMMAND_PREFIX.length())
        : COMMAND_PREFIX + key;
  }

  /**
   * Returns the equal credit that the other route booked first under this id; null if there is
   * none.
   */
  public static @Nullable BookedCredit earlierCredit(PrimaryLedger ledger, Credit request)
      throws LedgerException {
    BookedCredit other = ledger.find(otherRouteKey(request.requestId()));
    if (other == null
        || other.credit().requestId().equals(request.requestId())
        || !other.credit().paysSameAs(request)) {
      return null;
    }
    BookedCredit own = ledger.find(request.requestId());
    return own == null || other.id() <= own.id() ? other : null;
  }

  public static CreditIds of(PrimaryLedger ledger) throws LedgerException {
    return ledger.transactions().read(CreditIds::newestSharedCredit) == ALL_CREDITS
        ? SHARED
        : SEPARATE;
  }

  /** Returns the number up to which credits share their ids with the other route. */
  static long newestSharedCredit(Connection connection) throws SQLException {
    return SiteFileTable.creditIds(connection).orElse(ALL_CREDITS);
  }

  public void storeIn(PrimaryLedger ledger) throws LedgerException {
    var _ = ledger.transactions().commit(this::write);
  }

  private int write(Connection connection) throws SQLException {
    long newest = Sql.queryLong(connection, "SELECT COALESCE(MAX(id), 0) FROM credit");
    return SiteFileTable.storeCreditIds(
        connection,
        this == SHARED ? ALL_CREDITS : Math.min(newest, newestSharedCredit(connection)));
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Stores {@link #SEPARATE} in the transaction of the migration that creates the table. Only
   * ledgers that 1.1.0 has never opened still need that migration.
   */
  static final class InitialValue extends BaseCallback {
    private static final String MIGRATION = "18";

    @Override
    public boolean supports(Event event, Context context) {
      return event == Event.AFTER_EACH_MIGRATE;
    }

    @Override
    public void handle(Event event, Context context) {
      try {
        if (context.getMigrationInfo().getVersion().getVersion().equals(MIGRATION)) {
          var _ = SiteFileTable.storeCreditIds(context.getConnection(), 0);
        }
      } catch (SQLException e) {
        throw new FlywayException(e);
      }
    }
  }
}
