package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.file.FormatLevel;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class FileLedgerTest extends PrimaryLedgerContract {
  @TempDir private Path folder;

  @Override
  PrimaryLedger open() throws Exception {
    return LedgerDatabase.openFile(folder.resolve("desk.books"), nowMillis::get);
  }

  @Override
  public void backUp(Path file) throws Exception {
    LedgerBackup.ofFile(folder.resolve("desk.books"), file);
  }

  @Override
  public PrimaryLedger openRestored(Path backup) throws Exception {
    Path file = folder.resolve("restored.books");
    var _ = LedgerBackup.restoreFile(backup, file, RollbackMarker.beside(folder.resolve("w")));
    return LedgerDatabase.openFile(file, nowMillis::get);
  }

  @Test
  void ledgerFilesAreOwnerOnly() throws Exception {
    try (var files = Files.list(folder)) {
      for (Path file : files.toList()) {
        assertEquals(
            "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"12, 20", "21, 22", "22, 22", "23, 24", "24, 24"})
  void anOlderLedgerAndItsBackupStayReadableByTheirRelease(int written, int kept) throws Exception {
    assertEquals(FormatLevel.LATEST, LedgerSchema.levelOf(ledger()));
    Path old = folder.resolve("old.books");
    LedgerDatabase.createFile(old, written).close();

    try (PrimaryLedger restored = openRestored(old)) {
      assertEquals(kept, restored.transactions().read(LedgerSchema::version));
    }
  }

  @Test
  void aFileWithADamagedIdempotencyKeyIsNeitherRestoredNorBackedUp() throws Exception {
    var _ = ledger().book(List.of(new Credit("slip-1", "mp1guest", "USD", 500, "")));
    Path file = folder.resolve("backup");
    backUp(file);
    byte[] bytes = Files.readAllBytes(file);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("slip-1")] ^= 1;
    Files.write(file, bytes);

    String refusal = assertThrows(LedgerException.class, () -> openRestored(file)).toString();
    assertTrue(refusal.contains("is damaged"), refusal);
    assertFalse(Files.exists(folder.resolve("restored.books")));
    assertThrows(LedgerException.class, () -> LedgerBackup.ofFile(file, folder.resolve("copy")));
  }

  @Test
  void rejectsSchemaOfNewerVersion() throws Exception {
    Path file = folder.resolve("desk.books");
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement()) {
      statement.execute(
          """
          INSERT INTO flyway_schema_history SELECT installed_rank + 1, '99', 'later', type,
            'V99__later.sql', checksum, installed_by, installed_on, execution_time, success
          FROM flyway_schema_history ORDER BY installed_rank DESC LIMIT 1\
          """);
    }
    LedgerException failure = assertThrows(LedgerException.class, this::open);
    assertTrue(
        String.valueOf(failure.getMessage())
            .endsWith("was written by a newer MeshPay version; upgrade MeshPay"));
  }

  /**
   * The ledger was written by the first version. Flyway also fails if that version's migration was
   * changed.
   */
  @Test
  void migratesVersionOneLedgerWithoutLoss() throws Exception {
    String gateway = "mp1f8p26mvke9ncxk5z0jeps9tnwr5xsw08uhfcy6eh942n35ae25ssm52pn9";
    Path file = folder.resolve("old.books");
    try (InputStream script =
            Objects.requireNonNull(getClass().getResourceAsStream("books-version-1.sql"));
        Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(new String(script.readAllBytes(), StandardCharsets.UTF_8));
    }
    PrimaryLedger ledger = LedgerDatabase.openFile(file, nowMillis::get);
    try {
      BookedCredit paid = Objects.requireNonNull(ledger.find("visitors.csv: Müller 0"));
      assertTrue(String.valueOf(paid.receipt()).startsWith("meshpay-receipt:1:tAAU"));
      OwedCredit owed = ledger.owed(gateway, 10).getFirst();
      assertEquals("Müller 1", owed.credit().name());
      assertEquals(1, owed.number());
      Turnover sum = ledger.turnover(0, Long.MAX_VALUE).getFirst();
      assertEquals(BigInteger.valueOf(1_150), sum.owed());
      assertEquals(BigInteger.valueOf(1_050), ledger.turnoverOf(gateway).getFirst().issued());
    } finally {
      ledger.close();
    }
  }

  @Test
  void detectsManuallyEditedPosting() throws Exception {
    Path file = folder.resolve("desk.books");
    PrimaryLedger ledger = open();
    try {
      ledger.book(List.of(new Credit("a", "mp1anna", "USD", 1_000, "Anna")));
      long id = ledger.owed("mp1desk", 1).getFirst().id();
      ledger.assign(id, "mp1desk", 0);
      ledger.paid(id, "receipt");
      assertEquals(BigInteger.ZERO, ledger.closings(0, Long.MAX_VALUE).getFirst().unexplained());
    } finally {
      ledger.close();
    }
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        Statement statement = connection.createStatement()) {
      statement.executeUpdate("UPDATE journal SET amount = 900 WHERE kind = 'ISSUE'");
    }
    PrimaryLedger changed = open();
    try {
      PeriodClosing day = changed.closings(0, Long.MAX_VALUE).getFirst();
      assertEquals(BigInteger.valueOf(-100), day.unexplained());
    } finally {
      changed.close();
    }
  }

  @Test
  void rejectsFileThatIsNotALedger() throws Exception {
    Path file = folder.resolve("letter.txt");
    Files.writeString(file, "Dear Anna, ".repeat(1_000));
    LedgerException failure =
        assertThrows(LedgerException.class, () -> LedgerDatabase.openFile(file, nowMillis::get));
    assertEquals(
        "the ledger database " + file + " cannot be opened",
        String.valueOf(failure.getMessage()).replaceFirst(": .*", ""));
    assertEquals("Dear Anna, ".repeat(1_000), Files.readString(file));
  }
}
