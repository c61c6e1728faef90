package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import org.junit.jupiter.api.Test;

final class TransactionRunnerTest {
  @Test
  void readsSucceedAsSoonAsAReaderIsFreeAgain() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl("jdbc:sqlite::memory:");
      pool.setMaximumPoolSize(1);
      pool.setConnectionTimeout(250);
      TransactionRunner runner = new TransactionRunner(pool, pool, null, () -> {});
      try (Connection _ = pool.getConnection()) {
        assertThrows(LedgerException.class, () -> runner.number("SELECT 7"));
      }
      assertEquals(7, runner.number("SELECT 7"));
    }
  }
}
