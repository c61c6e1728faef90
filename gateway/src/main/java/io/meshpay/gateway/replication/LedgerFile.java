package io.meshpay.gateway.replication;

import io.meshpay.command.file.PrivateFiles;
import io.meshpay.gateway.ledger.LedgerBackup;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SiteFileTable;
import io.meshpay.gateway.ledger.Sql;
import io.meshpay.gateway.ledger.StatementCachingDriver;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * A replicated ledger in a SQLite file, and the installed files that the log keeps with it.
 *
 * @param writerFile has the installation's id, and is in no backup
 * @param siteFiles the files of the stalls and logins, by their names in the ledger. A ledger that
 *     is fetched from the log brings its own versions, because the machine's may be older
 */
public record LedgerFile(Path file, Path writerFile, Map<String, Path> siteFiles)
    implements LedgerDisk {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerFile.class);

  /** Returns the file with the id of the installation that has this wallet. */
  public static Path writerFileBeside(Path wallet) {
    Path real = DurableFiles.target(wallet);
    return real.resolveSibling(
        String.valueOf(real.getFileName()).replace(".wallet", "") + ".writer-id");
  }

  /**
   * Returns the file that marks a desk machine as replaced. Its units then keep it off the site's
   * networks, because its replacement has the same addresses.
   */
  public static Path replacedMarkerBeside(Path wallet) {
    return writerFileBeside(wallet).resolveSibling("gateway.replaced-desk");
  }

  /** See https://www.sqlite.org/rescode.html; the driver reports the primary result code. */
  static boolean isCorruption(SQLException failure) {
    return failure.getErrorCode() == SQLiteErrorCode.SQLITE_CORRUPT.code
        || failure.getErrorCode() == SQLiteErrorCode.SQLITE_NOTADB.code;
  }

  private Connection connect() throws SQLException {
    return StatementCachingDriver.connectUncached(file);
  }

  private LedgerException unreadable(SQLException cause) {
    return new LedgerException(
        "cannot read the ledger " + file + ": " + FailureText.describe(cause), cause);
  }

  @Override
  public @Nullable PrimaryLedger openIfIntact() throws IOException, LedgerException {
    if (!Files.exists(file)) {
      return null;
    }
    try (Connection connection = connect()) {
      if (!LedgerBackup.isIntact(connection)) {
        return null;
      }
    } catch (SQLException e) {
      if (isCorruption(e)) {
        return null;
      }
      throw unreadable(e);
    }
    return LedgerDatabase.openFile(file, System::currentTimeMillis);
  }

  @Override
  public PrimaryLedger openDraft(int schemaVersion) throws IOException, LedgerException {
    for (String suffix : List.of("-wal", "-shm", "")) {
      Files.deleteIfExists(Path.of(DurableFiles.draftOf(file) + suffix));
    }
    PrimaryLedger draft = LedgerDatabase.createFile(DurableFiles.draftOf(file), schemaVersion);
    // A draft is fsynced when it is published, and discarded after any failure. These settings end
    // with its connection (https://www.sqlite.org/pragma.html#pragma_journal_mode).
    var _ = draft.transactions().query("PRAGMA journal_mode = OFF", _ -> true);
    var _ = draft.transactions().read(each -> Sql.update(each, "PRAGMA synchronous = OFF"));
    return draft;
  }

  @Override
  public Path spoolDirectory() {
    return file.toAbsolutePath().resolveSibling("");
  }

  @Override
  public void publishDraft() throws IOException, LedgerException {
    // The files come first, so that no start takes the older ones for a new installation.
    try (PrimaryLedger draft =
        LedgerDatabase.openFile(DurableFiles.draftOf(file), System::currentTimeMillis)) {
      for (Map.Entry<String, Path> each : siteFiles.entrySet()) {
        byte[] logged = logged(draft, each.getKey());
        if (logged != null && !Arrays.equals(logged, installed(each.getValue()))) {
          var _ = PrivateFiles.update(each.getValue(), logged);
          LOG.warn("{} now has the contents that the site used last", each.getValue());
        }
      }
    }
    Path kept = LedgerBackup.replaceFile(DurableFiles.draftOf(file), file);
    if (kept != null) {
      LOG.warn("the replaced ledger is kept as {}", kept);
    }
  }

  /** Stores the installed files that have changed. */
  public void storeSiteFiles(PrimaryLedger ledger) throws IOException, LedgerException {
    for (Map.Entry<String, Path> each : siteFiles.entrySet()) {
      byte[] content = installed(each.getValue());
      if (content != null && !Arrays.equals(content, logged(ledger, each.getKey()))) {
        new SiteFileTable(ledger.transactions()).storeInstalledFile(each.getKey(), content);
      }
    }
  }

  private static byte @Nullable [] installed(Path path) throws IOException {
    return Files.exists(path) ? Files.readAllBytes(path) : null;
  }

  private static byte @Nullable [] logged(PrimaryLedger ledger, String name)
      throws LedgerException {
    return new SiteFileTable(ledger.transactions()).installedFile(name).orElse(null);
  }

  /** A reader sees one snapshot and blocks no writer (https://www.sqlite.org/isolation.html). */
  @Override
  public <T> T readConsistently(TransactionRunner.Work<T> work) throws LedgerException {
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      return work.run(connection);
    } catch (SQLException e) {
      throw unreadable(e);
    }
  }

  @Override
  public long writer() throws IOException {
    return readWriter(writerFile);
  }

  /** Returns 0 if the file is missing, and an id that no log has if it is damaged. */
  public static long readWriter(Path writerFile) throws IOException {
    if (!Files.exists(writerFile)) {
      return 0;
    }
    String text = Files.readString(writerFile, StandardCharsets.ISO_8859_1).strip();
    return text.matches("[0-9a-f]{16}") ? HexFormat.fromHexDigitsToLong(text) : -1;
  }

  @Override
  public void storeWriter(long id) throws IOException {
    var _ =
        PrivateFiles.update(
            writerFile,
            (HexFormat.of().toHexDigits(id) + "\n").getBytes(StandardCharsets.US_ASCII));
  }
}
