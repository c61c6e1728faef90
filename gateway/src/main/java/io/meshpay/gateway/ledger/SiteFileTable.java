package io.meshpay.gateway.ledger;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The table {@code site_file}. It takes no new kinds of row; see docs/spec/formats.md. */
public record SiteFileTable(TransactionRunner transactions) {
  private static final String LIST_WITH_HASH =
      " FROM site_file WHERE (SUBSTR(path, 1, LENGTH(?)) = ? AND content = ?)";

  /** The kinds of row, each with the start of its paths. */
  enum Kind {
    INSTALLED_FILE(""),
    CREDIT_IDS("settings/credit-ids"),
    CREDIT_REPEAT("credit-repeats/"),
    CREDIT_LIST("credit-lists/");

    final String prefix;

    Kind(String prefix) {
      this.prefix = prefix;
    }

    private String path(String key) {
      return prefix + (this == CREDIT_REPEAT || this == CREDIT_LIST ? CreditOrderId.of(key) : key);
    }
  }

  /** Returns an installed file, by its path in the machine's bundle. */
  public Optional<byte[]> installedFile(String name) throws LedgerException {
    return transactions.read(connection -> get(connection, Kind.INSTALLED_FILE, name));
  }

  public void storeInstalledFile(String name, byte[] content) throws LedgerException {
    var _ = transactions.commit(connection -> put(connection, Kind.INSTALLED_FILE, name, content));
  }

  /** Returns the setting {@link CreditIds}, as the number of the newest credit with a shared id. */
  static Optional<Long> creditIds(Connection connection) throws SQLException {
    return get(connection, Kind.CREDIT_IDS, "")
        .map(each -> Long.valueOf(new String(each, US_ASCII)));
  }

  static int storeCreditIds(Connection connection, long newestShared) throws SQLException {
    return put(connection, Kind.CREDIT_IDS, "", ascii(newestShared));
  }

  /** Removes the setting from a new ledger that is about to get all rows of another. */
  public void clearCreditIds() throws LedgerException {
    transactions.update("DELETE FROM site_file WHERE path = ?", Kind.CREDIT_IDS.path(""));
  }

  /** Records that a key stands for a credit of the other route, so that it can book no other. */
  static void recordRepeat(Connection connection, String key, long credit) throws SQLException {
    var _ = put(connection, Kind.CREDIT_REPEAT, key, ascii(credit));
  }

  static boolean isRecordedRepeat(Connection connection, String key) throws SQLException {
    return get(connection, Kind.CREDIT_REPEAT, key).isPresent();
  }

  /** Returns whether these are exactly the keys of a list that has not grown since it last paid. */
  public boolean hasList(List<String> keys) throws LedgerException {
    String prefix = Kind.CREDIT_LIST.prefix;
    return transactions.exists("SELECT 1" + LIST_WITH_HASH, prefix, prefix, hash(keys.stream()));
  }

  /**
   * Remembers which credits a list holds. A batch may also hold other files, single credits and
   * lines whose removal was confirmed, so its credits alone do not show that a list has only grown.
   * The row replaces the list's earlier version, which has the same source or exactly its credited
   * lines. Losing it costs only a confirmation. Call this in the transaction that books the list.
   *
   * @param source identifies the batch, the file and the sheet
   */
  public void recordList(String source, List<CreditBooking> list) throws LedgerException {
    if (list.stream().anyMatch(CreditBooking::isNew)) {
      String prefix = Kind.CREDIT_LIST.prefix;
      String path = Kind.CREDIT_LIST.path(source);
      byte[] earlier = hash(keys(list.stream().filter(each -> !each.isNew())));
      transactions.update(
          "DELETE" + LIST_WITH_HASH + " OR path = ?", prefix, prefix, earlier, path);
      transactions.update(
          "INSERT INTO site_file VALUES (?, ?) ON CONFLICT DO NOTHING",
          path,
          hash(keys(list.stream())));
    }
  }

  private static Stream<String> keys(Stream<CreditBooking> list) {
    return list.map(each -> each.credit().requestId());
  }

  private static byte[] hash(Stream<String> keys) {
    return ascii(CreditOrderId.of(keys.sorted().collect(Collectors.joining("\n"))));
  }

  private static byte[] ascii(Object value) {
    return value.toString().getBytes(US_ASCII);
  }

  private static Optional<byte[]> get(Connection connection, Kind kind, String key)
      throws SQLException {
    String sql = "SELECT content FROM site_file WHERE path = ?";
    return Sql.query(connection, sql, row -> row.getBytes(1), kind.path(key)).stream().findFirst();
  }

  private static int put(Connection connection, Kind kind, String key, byte[] content)
      throws SQLException {
    String sql =
        "INSERT INTO site_file VALUES (?, ?) ON CONFLICT (path) DO UPDATE SET content = excluded.content";
    return Sql.update(connection, sql, kind.path(key), content);
  }
}
