package io.meshpay.gateway.ledger;

import io.meshpay.node.file.FormatLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.flywaydb.core.api.MigrationVersion;

/**
 * Derives a ledger's format level from its schema version. The level is thereby the same for all
 * gateways that share the ledger, and is in its backups and in its witnesses' log.
 *
 * <p>Opening a ledger applies only the migrations of its own level. Finalizing commits with the
 * first migration of the next level, so the next opening completes it after a crash.
 */
public final class LedgerSchema {
  private LedgerSchema() {}

  private static int lastVersion(FormatLevel level) {
    return switch (level) {
      case V1_1 -> 20;
      case V1_2 -> 22;
      case V1_3 -> 24;
      case V1_4 -> Integer.MAX_VALUE;
    };
  }

  /** Returns the level to which a schema version belongs. */
  public static FormatLevel levelOf(int version) {
    return Stream.of(FormatLevel.values())
        .filter(each -> version <= lastVersion(each))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the level of a ledger, which does not change while it is open. */
  public static FormatLevel levelOf(PrimaryLedger ledger) throws LedgerException {
    // The schema is not replicated row by row, so this need not wait for the log. It must join an
    // open transaction, though, which holds the writing connection to a ledger file.
    TransactionRunner own = ledger.transactions();
    TransactionRunner reader = own.isInTransaction() ? own : own.behind(CommitBarrier.NONE);
    return levelOf(reader.read(LedgerSchema::version));
  }

  /** Returns the level of a ledger's backup file, and leaves the file as it is. */
  public static FormatLevel levelOf(Path backup) throws IOException {
    try (Connection connection = StatementCachingDriver.connectUncached(backup)) {
      return levelOf(version(connection));
    } catch (SQLException e) {
      throw new IOException("cannot read " + backup + " as a ledger: " + e.getMessage(), e);
    }
  }

  static int version(Connection connection) throws SQLException {
    String sql = "SELECT MAX(CAST(version AS INTEGER)) FROM flyway_schema_history";
    return (int) Sql.queryLong(connection, sql);
  }

  static MigrationVersion target(FormatLevel level) {
    return level.isFinalized()
        ? MigrationVersion.LATEST
        : MigrationVersion.fromVersion(Integer.toString(lastVersion(level)));
  }
}
