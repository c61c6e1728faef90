package io.meshpay.testing;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * Runs a temporary PostgreSQL server for tests, from the system's packages, on the loopback
 * interface.
 */
public final class PostgresProcess implements AutoCloseable {
  /** The superuser, which needs no password. */
  public static final String USER = "postgres";

  private static final Path PACKAGES = Path.of("/usr/lib/postgresql");

  private final Path directory;
  private final int port;
  private final List<String> command;
  private Process process;
  private int databases;

  private PostgresProcess(Path directory, int port, List<String> command) throws IOException {
    this.directory = directory;
    this.port = port;
    this.command = command;
    process = start(command, directory);
  }

  /** Returns the directory of the PostgreSQL binaries, or null if PostgreSQL is not installed. */
  private static @Nullable Path binDirectory() throws IOException {
    if (!Files.isDirectory(PACKAGES)) {
      return null;
    }
    try (Stream<Path> versions = Files.list(PACKAGES)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.exists(bin.resolve("initdb")))
          .max(Path::compareTo)
          .orElse(null);
    }
  }

  /**
   * Starts a server in a new temporary directory. Skips the test if PostgreSQL is not installed.
   */
  public static PostgresProcess start(int port) throws Exception {
    Path binDirectory = binDirectory();
    if (binDirectory == null) {
      throw new TestAbortedException("PostgreSQL is not installed: apt-get install postgresql");
    }
    Path directory = Files.createTempDirectory("meshpay-postgres");
    boolean isRoot = System.getProperty("user.name").equals("root");
    if (isRoot) { // PostgreSQL refuses to run as root.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
      run(List.of("chown", USER, directory.toString()), directory);
    }
    Path data = directory.resolve("data");
    run(
        asUser(
            isRoot, binDirectory.resolve("initdb"), "-U", USER, "-A", "trust", "--no-sync", data),
        directory);
    List<String> command =
        asUser(
            isRoot,
            binDirectory.resolve("postgres"),
            "-D",
            data,
            "-p",
            port,
            "-k",
            directory,
            "-h",
            "127.0.0.1");
    PostgresProcess server = new PostgresProcess(directory, port, command);
    server.await();
    return server;
  }

  private static List<String> asUser(boolean isRoot, Object... command) {
    List<String> words = new ArrayList<>();
    if (isRoot) {
      words.addAll(List.of("setpriv", "--reuid", USER, "--regid", USER, "--clear-groups"));
    }
    for (Object word : command) {
      words.add(word.toString());
    }
    return words;
  }

  private static Process start(List<String> command, Path directory) throws IOException {
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(Redirect.appendTo(Path.of(directory + ".log").toFile()))
        .start();
  }

  private static void run(List<String> command, Path directory) throws Exception {
    if (start(command, directory).waitFor() != 0) {
      throw new IOException(command + ": " + Files.readString(Path.of(directory + ".log")));
    }
  }

  private void await() throws Exception {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      try (Connection _ = connect(USER)) {
        return;
      } catch (SQLException e) {
        if (!process.isAlive() || System.nanoTime() - deadlineNanos > 0) {
          throw e;
        }
        process.waitFor(50, TimeUnit.MILLISECONDS);
      }
    }
  }

  /** Stops the server and disconnects its clients, which is a fast shutdown (postgres(1)). */
  public void stop() throws Exception {
    run(List.of("kill", "-INT", String.valueOf(process.pid())), directory);
    process.waitFor();
  }

  /** Starts a stopped server again, on the same port and data. */
  public void restart() throws Exception {
    process = start(command, directory);
    await();
  }

  private Connection connect(String database) throws SQLException {
    return DriverManager.getConnection(url(database), USER, "");
  }

  private String url(String database) {
    return "jdbc:postgresql://127.0.0.1:" + port + "/" + database;
  }

  /** Creates a database and returns its URL. */
  public String newDatabase() throws SQLException {
    return createDatabase("");
  }

  /** Copies the database at a URL, to which nobody may be connected, and returns the copy's URL. */
  public String copyDatabase(String url) throws SQLException {
    return createDatabase(" TEMPLATE " + url.substring(url.lastIndexOf('/') + 1));
  }

  private String createDatabase(String options) throws SQLException {
    String name = "books" + ++databases;
    try (Connection connection = connect(USER);
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE DATABASE " + name + options);
    }
    return url(name);
  }

  /** Loads a dump into a new database with {@code pg_restore}, and returns its URL. */
  public String restore(Path dump) throws Exception {
    String url = newDatabase();
    String database = "--dbname=" + url.substring("jdbc:".length());
    run(
        List.of("pg_restore", "--single-transaction", "-U", USER, database, dump.toString()),
        directory);
    return url;
  }

  @Override
  public void close() throws IOException {
    process.destroy(); // On SIGTERM the server waits for its clients, but none are left.
    process.onExit().join();
    Files.deleteIfExists(Path.of(directory + ".log"));
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList().reversed()) {
        Files.delete(file);
      }
    }
  }
}
