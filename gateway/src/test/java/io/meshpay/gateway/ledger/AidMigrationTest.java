package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AidMigrationTest {
  @Test
  void earlierAidCreditsGetTheirPeriodAndRecipient(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("desk.books");
    String url = "jdbc:sqlite:" + file;
    String pseudonym = "0123456789abcdef".repeat(2);
    Flyway.configure()
        .dataSource(url, "", "")
        .locations("classpath:io/meshpay/gateway/ledger/migration")
        .placeholders(Map.of("identity", "INTEGER PRIMARY KEY"))
        .target("12")
        .load()
        .migrate();
    try (Connection connection = DriverManager.getConnection(url)) {
      for (String prefix : List.of("aid:2027-01-winter:", "AID:2027-01:", "aid: 2027-01:")) {
        Sql.update(
            connection,
            "INSERT INTO credit (request_id, account, token, amount, name, booked_millis) VALUES (?, 'mp1anna', 'USD', 1, '', 0)",
            prefix + pseudonym);
      }
    }

    try (PrimaryLedger ledger = LedgerDatabase.openFile(file, () -> 0)) {
      assertEquals(
          List.of("1 2027-01-winter " + pseudonym),
          ledger
              .transactions()
              .query(
                  "SELECT credit_id || ' ' || aid_period || ' ' || pseudonym FROM aid_credit",
                  row -> row.getString(1)));
    }
  }
}
