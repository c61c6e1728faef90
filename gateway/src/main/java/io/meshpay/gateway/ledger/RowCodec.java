package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the rows of a SQLite ledger into text, and back. A line is {@code U TABLE [VALUES]} for a
 * row that exists, and {@code D TABLE [KEY]} for one that was deleted. The values are a JSON array
 * in the order of the columns, with bytes in hexadecimal. SQLite does all the encoding, so that
 * triggers can capture the changes of any process.
 */
public final class RowCodec {
  /** Why a process cannot change a replicated ledger that another one has migrated. */
  public static final String MIGRATED =
      "a newer MeshPay has migrated the ledger. Start the gateway again, which sends it to the log";

  private static final String TRIGGER_PREFIX = "capture_";
  private static final String REFUSING_SUFFIX = "_refused";

  /** The tables that describe one copy of the ledger, and not the site. */
  private static final Set<String> LOCAL_TABLES =
      Set.of("flyway_schema_history", "ledger_log", "ledger_change");

  private static final Map<Integer, RowCodec> BY_VERSION = new ConcurrentHashMap<>();

  private record Column(String name, boolean isBinary, boolean isKey) {
    String encoded(String row) {
      return (isBinary ? "iif(%1$s IS NULL, NULL, hex(%1$s))" : "%s").formatted(row + "." + name);
    }

    String decoded(int index) {
      return (isBinary ? "unhex(?1 ->> %s)" : "?1 ->> %s").formatted(index);
    }
  }

  private record Table(
      String name, List<Column> columns, List<Column> key, String upsert, String delete) {
    static Table of(String name, List<Column> columns) {
      List<Column> key = columns.stream().filter(Column::isKey).toList();
      if (key.isEmpty()) {
        throw new IllegalStateException(
            "the table " + name + " needs a primary key to be replicated");
      }
      // Assigning a key, or replacing the row, would make SQLite scan the tables that refer to it.
      String assignments =
          join(
              columns.stream().filter(each -> !each.isKey()).toList(),
              each -> each.name() + " = excluded." + each.name());
      return new Table(
          name,
          columns,
          key,
          "INSERT INTO %s VALUES (%s) ON CONFLICT (%s) DO %s"
              .formatted(
                  name,
                  decoded(columns),
                  join(key, Column::name),
                  assignments.isEmpty() ? "NOTHING" : "UPDATE SET " + assignments),
          "DELETE FROM %s WHERE (%s) = (%s)"
              .formatted(name, join(key, Column::name), decoded(key)));
    }

    private static String decoded(List<Column> columns) {
      return join(columns, each -> each.decoded(columns.indexOf(each)));
    }

    String existing(String row) {
      return "'U %s ' || json_array(%s)".formatted(name, join(columns, each -> each.encoded(row)));
    }

    String deleted(String row) {
      return "'D %s ' || json_array(%s)".formatted(name, join(key, each -> each.encoded(row)));
    }
  }

  /** In the order of their creation, in which each follows those that it refers to. */
  private final Map<String, Table> tables = new LinkedHashMap<>();

  private final int schemaVersion;

  private RowCodec(Connection connection, int schemaVersion) throws SQLException {
    this.schemaVersion = schemaVersion;
    for (String name : tableNames(connection)) {
      if (!LOCAL_TABLES.contains(name)) {
        List<Column> columns =
            Sql.query(
                connection,
                "SELECT name, type = 'BYTEA', pk > 0 FROM pragma_table_info(?) ORDER BY cid",
                row -> new Column(row.getString(1), row.getBoolean(2), row.getBoolean(3)),
                name);
        tables.put(name, Table.of(name, columns));
      }
    }
  }

  private static List<String> tableNames(Connection connection) throws SQLException {
    return Sql.query(
        connection,
        "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite%' ORDER BY rowid",
        row -> row.getString(1));
  }

  /** Returns the codec for a ledger's schema. */
  public static RowCodec of(Connection connection) throws SQLException {
    int version = LedgerSchema.version(connection);
    RowCodec codec = BY_VERSION.get(version);
    if (codec == null) {
      codec = new RowCodec(connection, version);
      BY_VERSION.put(version, codec);
    }
    return codec;
  }

  private static String join(List<Column> columns, Function<Column, String> text) {
    return columns.stream().map(text).collect(Collectors.joining(", "));
  }

  /** Returns the version of the schema, without which a line means nothing. */
  public int schemaVersion() {
    return schemaVersion;
  }

  /** Returns false if another process has migrated the ledger since this codec was made for it. */
  public boolean fits(Connection connection) throws SQLException {
    return of(connection).schemaVersion == schemaVersion;
  }

  private void requireFit(Connection connection) throws SQLException {
    if (!fits(connection)) {
      throw new SQLException(MIGRATED);
    }
  }

  /** Makes every change a row of {@code ledger_change} while the ledger has a generation. */
  public void createTriggers(Connection connection) throws SQLException {
    requireFit(connection);
    if (triggers(connection).stream().anyMatch(each -> !each.endsWith(REFUSING_SUFFIX))) {
      return;
    }
    dropTriggers(connection);
    for (Table each : tables.values()) {
      String hasNewKey =
          " WHERE (%s) <> (%s)"
              .formatted(
                  join(each.key(), key -> "OLD." + key.name()),
                  join(each.key(), key -> "NEW." + key.name()));
      createTrigger(connection, each, "INSERT", each.existing("NEW"));
      createTrigger(
          connection, each, "UPDATE", each.deleted("OLD") + hasNewKey, each.existing("NEW"));
      createTrigger(connection, each, "DELETE", each.deleted("OLD"));
    }
  }

  private static void createTrigger(
      Connection connection, Table table, String event, String... lines) throws SQLException {
    String body =
        Stream.of(lines)
            .map(each ->
                "INSERT INTO ledger_change (tag, changed_row) SELECT random(), " + each + ";")
            .collect(Collectors.joining());
    createTriggerWithBody(connection, table.name(), event, "", body);
  }

  private static void createTriggerWithBody(
      Connection connection, String table, String event, String suffix, String body)
      throws SQLException {
    Sql.update(
        connection,
        "CREATE TRIGGER %1$s%2$s_%3$s%4$s AFTER %3$s ON %2$s WHEN EXISTS (SELECT 1 FROM ledger_log) BEGIN %5$s END"
            .formatted(TRIGGER_PREFIX, table, event, suffix, body));
  }

  /**
   * Makes every change of a replicated ledger fail until {@link #createTriggers}, also in processes
   * that are already running (https://www.sqlite.org/lang_createtrigger.html#the_raise_function).
   */
  static void refuseChanges(Connection connection) throws SQLException {
    List<String> names = tableNames(connection);
    if (!names.contains("ledger_log")
        || Sql.query(connection, "SELECT 1 FROM ledger_log", _ -> true).isEmpty()) {
      return;
    }
    for (String name : names.stream().filter(each -> !LOCAL_TABLES.contains(each)).toList()) {
      for (String event : List.of("INSERT", "UPDATE", "DELETE")) {
        createTriggerWithBody(
            connection, name, event, REFUSING_SUFFIX, "SELECT RAISE(ABORT, '" + MIGRATED + "');");
      }
    }
  }

  /** A migration is not replicated, because every copy of the ledger runs it itself. */
  static void dropTriggers(Connection connection) throws SQLException {
    for (String each : triggers(connection)) {
      Sql.update(connection, "DROP TRIGGER " + each);
    }
  }

  private static List<String> triggers(Connection connection) throws SQLException {
    return Sql.query(
        connection,
        "SELECT name FROM sqlite_schema WHERE type = 'trigger' AND name GLOB ?",
        row -> row.getString(1),
        TRIGGER_PREFIX + "*");
  }

  /** Passes on a line for every row. The connection must be in a transaction. */
  public void dump(Connection connection, Consumer<String> lines) throws SQLException {
    requireFit(connection);
    for (Table each : tables.values()) {
      try (PreparedStatement statement =
              connection.prepareStatement(
                  "SELECT %s FROM %s".formatted(each.existing(each.name()), each.name()));
          ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          lines.accept(rows.getString(1));
        }
      }
    }
  }

  /** Writes or deletes the row of a line. An empty line changes nothing. */
  public void apply(Connection connection, String line) throws SQLException {
    if (line.isEmpty()) {
      return;
    }
    String[] fields = line.split(" ", 3);
    Table table = tables.get(fields[1]);
    if (table == null) {
      throw new SQLException(
          "version " + schemaVersion + " of the ledger has no table " + fields[1]);
    }
    Sql.update(connection, fields[0].equals("D") ? table.delete() : table.upsert(), fields[2]);
  }
}
