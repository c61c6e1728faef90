package io.meshpay.gateway.replication;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.RowCodec;
import io.meshpay.gateway.ledger.Sql;
import io.meshpay.gateway.ledger.TransactionRunner;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The tables {@code ledger_log} and {@code ledger_change}: which generation a ledger belongs to,
 * and its latest changes. A change is deleted only when the log has a later one.
 */
record ChangeTable(TransactionRunner ledger) {
  record Change(LogPosition position, String line) {}

  /** Returns 0 if the ledger is not replicated. */
  long generation() throws LedgerException {
    return ledger.read(each -> number(each, "SELECT COALESCE(MAX(generation), 0) FROM ledger_log"));
  }

  static long newest(Connection connection) throws SQLException {
    return number(connection, "SELECT COALESCE(MAX(id), 0) FROM ledger_change");
  }

  private static long number(Connection connection, String sql) throws SQLException {
    return Sql.query(connection, sql, row -> row.getLong(1)).getFirst();
  }

  long newest() throws LedgerException {
    return ledger.read(ChangeTable::newest);
  }

  /** Returns a change that the log has acknowledged, or 0. */
  long oldest() throws LedgerException {
    return ledger.read(each -> number(each, "SELECT COALESCE(MIN(id), 0) FROM ledger_change"));
  }

  /** Returns whether this position is one of the ledger's latest changes. */
  boolean has(LogPosition position) throws LedgerException {
    return !ledger
        .query(
            "SELECT 1 FROM ledger_change WHERE id = ? AND tag = ?",
            _ -> true,
            position.change(),
            position.tag())
        .isEmpty();
  }

  /** Returns a change and all later ones. If it has been deleted, the oldest one comes first. */
  List<Change> from(long change) throws LedgerException {
    return ledger.query(
        "SELECT id, tag, changed_row FROM ledger_change WHERE id >= ? ORDER BY id",
        row -> new Change(new LogPosition(row.getLong(1), row.getLong(2)), row.getString(3)),
        change);
  }

  static void deleteBefore(Connection connection, long change) throws SQLException {
    Sql.update(connection, "DELETE FROM ledger_change WHERE id < ?", change);
  }

  /** Captures every later change of a row, while the ledger has a generation. */
  void createTriggers(RowCodec rows) throws LedgerException {
    var _ =
        ledger.commit(connection -> {
          rows.createTriggers(connection);
          return true;
        });
  }

  /** Declares that the ledger is in the state of this position. */
  void startAt(LogPosition position) throws LedgerException {
    ledger.update("INSERT INTO ledger_change VALUES (?, ?, '')", position.change(), position.tag());
  }

  /** Adds a change of no row, which no copy of the ledger has. */
  void touch() throws LedgerException {
    ledger.update(
        "INSERT INTO ledger_change (tag, changed_row) SELECT random(), '' FROM ledger_log");
  }

  /** Records the log and the generation in which the ledger is written. */
  void enter(LogState opened) throws LedgerException {
    ledger.update(
        "INSERT INTO ledger_log VALUES (1, ?, ?) ON CONFLICT (id) DO UPDATE SET generation = excluded.generation, origin = excluded.origin",
        opened.generation(),
        opened.origin());
  }

  /** Returns whether this same log has acknowledged changes that it no longer has. */
  boolean isAheadOf(LogState log) throws LedgerException {
    return oldest() > log.tail().change()
        && !ledger
            .query("SELECT 1 FROM ledger_log WHERE origin = ?", _ -> true, log.origin())
            .isEmpty();
  }

  /** Makes the ledger one that is not replicated. */
  void clear() throws LedgerException {
    var _ =
        ledger.atomically(() ->
            ledger.update("DELETE FROM ledger_log") + ledger.update("DELETE FROM ledger_change"));
  }
}
