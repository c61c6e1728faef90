package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.TreasurerScenario;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.testing.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the ledger contract tests against PostgreSQL. CI installs it; the tests are skipped where it
 * is missing.
 */
@Tag("system")
final class PostgresLedgerTest extends PrimaryLedgerContract {
  private static @Nullable PostgresServer server;
  private String url = "";

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.start();
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.close();
    }
  }

  private static PostgresServer server() {
    return Objects.requireNonNull(server);
  }

  @BeforeEach
  @Override
  void setUp() throws Exception {
    url = server().newLedger();
    super.setUp();
  }

  @Override
  PrimaryLedger open() throws Exception {
    return server().open(url, nowMillis::get);
  }

  @Override
  public void backUp(Path file) throws Exception {
    LedgerBackup.ofServer(url, "postgres", null, file);
  }

  @Override
  public PrimaryLedger openRestored(Path backup) throws Exception {
    String empty = server().newDatabase();
    Process restore =
        new ProcessBuilder(
                "pg_restore",
                "--single-transaction",
                "--username=postgres",
                "--dbname=" + empty.substring("jdbc:".length()),
                backup.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(restore.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, restore.waitFor(), output);
    return server().open(empty, nowMillis::get);
  }

  private static String setting(PrimaryLedger ledger, String name) throws LedgerException {
    return ledger
        .transactions()
        .commit(connection -> Sql.query(connection, "SHOW " + name, row -> row.getString(1)))
        .getFirst();
  }

  @Test
  void overridesServerSettingsForDurabilityAndLockTimeouts() throws Exception {
    String options = url + "?options=-c%20synchronous_commit%3D";
    try (PrimaryLedger off = server().open(options + "off", () -> 0);
        PrimaryLedger stricter = server().open(options + "remote_apply", () -> 0)) {
      assertEquals("on", setting(off, "synchronous_commit"));
      assertEquals("remote_apply", setting(stricter, "synchronous_commit"));
      assertEquals("15s", setting(off, "idle_in_transaction_session_timeout"));
      assertEquals("20s", setting(off, "lock_timeout"));
    }
  }

  @Test
  void aSharedLedgerIsFinalizedOnlyWhileNoGatewayUsesIt() throws Exception {
    String shared = server().newDatabase();
    LedgerDatabase.openServer(shared, "postgres", null, () -> 0, null, FormatLevel.OLDEST).close();
    try (PrimaryLedger other = server().open(shared, () -> 0)) {
      assertFalse(LedgerDatabase.finalizeServer(shared, "postgres", null));
      assertEquals(20, other.transactions().read(LedgerSchema::version));
    }

    Await.until(
        () -> assertDoesNotThrow(() -> LedgerDatabase.finalizeServer(shared, "postgres", null)));

    try (PrimaryLedger other = server().open(shared, () -> 0)) {
      assertEquals(FormatLevel.LATEST, LedgerSchema.levelOf(other));
    }
  }

  @Test
  void aDryRunNeedsNoLock() throws Exception {
    try (Connection other = DriverManager.getConnection(url, "postgres", "")) {
      other.setAutoCommit(false);
      Sql.update(other, "LOCK TABLE credit IN EXCLUSIVE MODE");
      assertTrue(ledger().preview(List.of(FIRST)).getFirst().isNew());
    }
  }

  @Test
  void connectionErrorOmitsPassword() {
    LedgerException failure =
        assertThrows(
            LedgerException.class,
            () ->
                LedgerDatabase.openServer(
                    "jdbc:postgresql://127.0.0.1:1/books?password=secret", "x", "y", () -> 0));
    String message = String.valueOf(failure.getMessage());
    assertTrue(message.contains("127.0.0.1:1/books cannot be opened"), message);
    assertTrue(!message.contains("secret"), message);
  }

  @Test
  void aTreasurerReconcilesTheLedgerWithTheBank() throws Exception {
    new TreasurerScenario(ledger()).run();
  }
}
