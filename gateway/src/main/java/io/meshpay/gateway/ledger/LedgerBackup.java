package io.meshpay.gateway.ledger;

import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URLDecoder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates consistent backups of a ledger database that is in use, and restores a ledger file from a
 * backup.
 */
public final class LedgerBackup {
  /** Parameters of a JDBC URL that libpq also has (PostgreSQL manual, "Environment Variables"). */
  private static final Map<String, String> LIBPQ_VARIABLES =
      Map.of(
          "user", "PGUSER",
          "password", "PGPASSWORD",
          "sslmode", "PGSSLMODE",
          "sslrootcert", "PGSSLROOTCERT",
          "sslcert", "PGSSLCERT",
          "sslkey", "PGSSLKEY");

  @FunctionalInterface
  private interface Copier {
    void copyTo(Path temporary) throws IOException, LedgerException;
  }

  private LedgerBackup() {}

  /** Copies a ledger file, with the transactions in its write-ahead log, to a new file. */
  public static void ofFile(Path ledger, Path backup) throws IOException, LedgerException {
    create(backup, temporary -> snapshot(ledger, temporary));
  }

  /** Dumps a PostgreSQL ledger to a new file, in the format that {@code pg_restore} reads. */
  public static void ofServer(
      String url, @Nullable String user, @Nullable String password, Path backup)
      throws IOException, LedgerException {
    create(
        backup, temporary -> dump(LedgerDatabase.withVerifiedTls(url), user, password, temporary));
  }

  /** Reads whose ledger a backup file is, without changing it. */
  public static LedgerOwner ownerOf(Path backup) throws IOException, LedgerException {
    try (Connection connection = connect(backup)) {
      return LedgerOwner.read(connection);
    } catch (SQLException e) {
      throw new LedgerException(
          "cannot read " + backup + " as a ledger: " + FailureText.describe(e), e);
    }
  }

  /** SQLite would create a missing file. */
  private static Connection connect(Path file) throws IOException, SQLException {
    if (!Files.isRegularFile(file)) {
      throw new NoSuchFileException(file.toString());
    }
    return StatementCachingDriver.connectUncached(file);
  }

  /**
   * Replaces a ledger file with a backup. The ledger must not be open.
   *
   * @param marker is invalidated once the backup is known to be usable
   * @return where the replaced ledger is kept; null if there was none
   */
  public static @Nullable Path restoreFile(Path backup, Path ledger, RollbackMarker marker)
      throws IOException, LedgerException {
    Path temporary = temporaryFileBeside(ledger);
    try {
      snapshot(backup, temporary);
      LedgerDatabase.openFile(temporary, System::currentTimeMillis)
          .close(); // Refuses newer schemas.
      marker.invalidate();
      return replaceFile(temporary, ledger);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /**
   * Replaces a ledger file with another one in its directory. Neither may be open.
   *
   * @return where the replaced ledger is kept; null if there was none
   */
  public static @Nullable Path replaceFile(Path next, Path ledger) throws IOException {
    Path kept = Path.of(ledger + ".replaced-" + System.currentTimeMillis());
    // A write-ahead log that stayed behind would be applied to the new file.
    for (String suffix : List.of("-wal", "-shm", "")) {
      if (Files.exists(Path.of(ledger + suffix))) {
        Files.move(Path.of(ledger + suffix), Path.of(kept + suffix));
      }
    }
    publish(next, ledger);
    return Files.exists(kept) ? kept : null;
  }

  private static void create(Path backup, Copier copier) throws IOException, LedgerException {
    if (Files.exists(backup, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(backup.toString());
    }
    Path temporary = temporaryFileBeside(backup);
    try {
      copier.copyTo(temporary);
      publish(temporary, backup);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** An empty file that only its owner can read. */
  static Path temporaryFileBeside(Path file) throws IOException {
    return Files.createTempFile(
        file.toAbsolutePath().getParent(), file.getFileName() + ".", DurableFiles.DRAFT_SUFFIX);
  }

  private static void publish(Path temporary, Path target) throws IOException {
    try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Files.move(temporary, target);
    DurableFiles.forceFolderOf(target);
  }

  /** See https://www.sqlite.org/lang_vacuum.html#vacuuminto; the target must be empty. */
  private static void snapshot(Path source, Path target) throws IOException, LedgerException {
    try (Connection connection = connect(source)) {
      var _ = Sql.query(connection, "SELECT 1 FROM credit LIMIT 1", _ -> true);
      // VACUUM would copy a damaged index of idempotency keys, and their credits could be repeated.
      if (!isIntact(connection)) {
        throw new LedgerException(
            source + " is damaged, so it was not copied. Restore an earlier backup", null);
      }
      Sql.update(connection, "VACUUM INTO ?", target.toString());
    } catch (SQLException e) {
      throw new LedgerException(
          "cannot copy " + source + " as a ledger: " + FailureText.describe(e), e);
    }
  }

  /** Returns whether a ledger file's structure is valid, and its indexes agree with its rows. */
  public static boolean isIntact(Connection connection) throws SQLException {
    return Sql.query(connection, "PRAGMA integrity_check(1)", row -> row.getString(1))
        .equals(List.of("ok"));
  }

  private static void dump(
      String url, @Nullable String user, @Nullable String password, Path target)
      throws IOException, LedgerException {
    String[] parts = url.substring("jdbc:".length()).split("\\?", 2);
    // Without slashes, a JDBC URL names a database on localhost.
    String database = parts[0].replaceFirst("^postgresql:(?!//)", "postgresql://localhost/");
    ProcessBuilder command =
        new ProcessBuilder(
                "pg_dump",
                "--format=custom",
                "--no-password",
                "--file=" + target,
                "--dbname=" + database)
            .redirectErrorStream(true);
    Map<String, String> environment = command.environment();
    if (user != null) {
      environment.put("PGUSER", user);
    }
    if (password != null) {
      environment.put("PGPASSWORD", password);
    }
    for (String parameter : parts.length == 1 ? List.<String>of() : List.of(parts[1].split("&"))) {
      String[] pair = parameter.split("=", 2);
      String variable = LIBPQ_VARIABLES.get(pair[0]);
      if (variable != null && pair.length == 2) {
        environment.put(variable, URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
      } else if (parameter.equals("ssl") || parameter.equals("ssl=true")) {
        environment.putIfAbsent("PGSSLMODE", "verify-full"); // As the JDBC driver does.
      }
    }
    run(command);
  }

  private static void run(ProcessBuilder command) throws IOException, LedgerException {
    Process process;
    try {
      process = command.start();
    } catch (IOException e) {
      throw new LedgerException(
          "cannot start pg_dump; install the PostgreSQL client tools and put them on the PATH", e);
    }
    try {
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new LedgerException("no backup was written: " + output.strip(), null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the backup was interrupted");
    } finally {
      process.destroy();
    }
  }
}
