package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.CashFlow.Item;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the postings, schema migration and ledger claim for withdrawal payouts, in real databases.
 */
@Tag("slow")
final class PayoutLedgerTest {
  private static final LocalDate DAY = LocalDate.of(2026, 3, 2);

  @TempDir private Path folder;

  @Test
  void payoutsWorkInSqlite() throws Exception {
    Path file = folder.resolve("first.books");
    createVersion12("jdbc:sqlite:" + folder.resolve("event.books"), "", "INTEGER PRIMARY KEY");
    try (PrimaryLedger ledger = LedgerDatabase.openFile(folder.resolve("event.books"), () -> 5)) {
      assertAttempts(ledger);
    }
    createVersion3("jdbc:sqlite:" + file, "", "INTEGER PRIMARY KEY");
    try (PrimaryLedger ledger = LedgerDatabase.openFile(file, () -> 5)) {
      assertPostings(ledger);
      ledger.withdrawals().claim();
    }
    Path link = Files.createSymbolicLink(folder.resolve("link.books"), file);
    Path copy = Files.copy(file, folder.resolve("copy.books"));
    try (PrimaryLedger shared = LedgerDatabase.openFile(link, () -> 5);
        PrimaryLedger copied = LedgerDatabase.openFile(copy, () -> 5)) {
      assertTrue(shared.withdrawals().isClaimed());
      assertFalse(copied.withdrawals().isClaimed());
    }
  }

  @Tag("system")
  @Test
  void payoutsWorkInPostgresqlAsUnprivilegedUser() throws Exception {
    try (PostgresServer started = PostgresServer.start()) {
      String admin = started.newDatabase();
      String server = admin.substring(0, admin.lastIndexOf('/') + 1);
      execute(admin, "postgres", "CREATE USER desk", "CREATE DATABASE first OWNER desk");
      createVersion3(server + "first", "desk", "BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY");
      try (PrimaryLedger ledger = open(server + "first")) {
        assertPostings(ledger);
        ledger.withdrawals().claim();
      }
      execute(admin, "postgres", "CREATE DATABASE event OWNER desk");
      createVersion12(server + "event", "desk", "BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY");
      try (PrimaryLedger ledger = open(server + "event")) {
        assertAttempts(ledger);
      }
      execute(admin, "postgres", "CREATE DATABASE second TEMPLATE first OWNER desk");
      try (PrimaryLedger shared = open(server + "first");
          PrimaryLedger copied = open(server + "second")) {
        assertTrue(shared.withdrawals().isClaimed());
        assertFalse(copied.withdrawals().isClaimed());
      }
    }
  }

  private static PrimaryLedger open(String url) throws LedgerException {
    return LedgerDatabase.openServer(url, "desk", null, () -> 5);
  }

  private static void execute(String url, String user, String... statements) throws Exception {
    try (Connection connection = DriverManager.getConnection(url, user, "")) {
      for (String each : statements) {
        Sql.update(connection, each);
      }
    }
  }

  private static void migrate(String url, String user, String identity, String version) {
    Flyway.configure()
        .dataSource(url, user, "")
        .locations("classpath:io/meshpay/gateway/ledger/migration")
        .placeholders(Map.of("identity", identity))
        .target(version)
        .load()
        .migrate();
  }

  /** A ledger of 1.0.0, in which each amount is another power of two. */
  private static void createVersion12(String url, String user, String identity) throws Exception {
    migrate(url, user, identity, "12");
    execute(
        url,
        user,
        """
        INSERT INTO credit (request_id, account, token, amount, name, booked_millis) VALUES
          ('desk:1', 'a', 'USD', 1000, '', 1), ('bank: 1', 'a', 'USD', 2000, '', 1), ('Bank: 1', 'a', 'USD', 4000, '', 1),
          ('voucher: 1', 'a', 'USD', 8000, '', 1), ('voucher:a', 'a', 'USD', 16000, '', 1)\
        """,
        """
        INSERT INTO withdrawal (account, number, token, amount, recipient, outcome, gateway, certificate, receipt, ended_millis,
          told_millis, paid_millis, reference) VALUES
          ('a', 1, 'USD', 1, 'ordered after a return', 'settled', 'g', 'c', 'r', 1, 2, NULL, 'order 2'),
          ('a', 2, 'USD', 2, 'paid twice', 'settled', 'g', 'c', 'r', 1, 2, 3, 'P1'),
          ('a', 3, 'USD', 4, 'cash after a return', 'settled', 'g', 'c', 'r', 1, 2, 3, 'safe:restored by olga'),
          ('a', 4, 'USD', 8, 'cash:000000000000ab', 'settled', 'g', 'c', 'r', 1, 2, 3, 'desk:1'),
          ('a', 5, 'USD', 16, 'ordered after an early return', 'settled', 'g', 'c', 'r', 1, 2, NULL, 'order 2')\
        """,
        """
        INSERT INTO withdrawal_posting (withdrawal_id, debit, credit, token, amount, posted_millis)
        SELECT id, 'issued', 'payable', token, amount, 1 FROM withdrawal\
        """,
        """
        INSERT INTO withdrawal_bank_entry (withdrawal_id, kind, entry_key, reference, booking_day) VALUES
          (1, 'payment', 'P1', 'P1', ''), (1, 'return', 'R1', 'R1', ''), (2, 'payment', 'P1', 'P1', ''),
          (2, 'payment', 'P2', 'P2', ''), (3, 'return', 'R1', 'R1', ''),
          (5, 'return', 'R1', 'R1', '2026-03-03')\
        """);
  }

  private static void assertAttempts(PrimaryLedger ledger) throws Exception {
    CashFlow flow = CashFlow.read(ledger, "USD");
    assertEquals(
        List.of(992L, 2_000L, 12_000L, 16_000L, 2L, 2L, 4L, 17L),
        Stream.of(
                Item.CASH_IN,
                Item.BANK_IN,
                Item.OTHER_IN,
                Item.VOUCHERS_IN,
                Item.VISITORS_BANK_OUT,
                Item.OVERPAID,
                Item.FROM_SAFE,
                Item.UNPAID)
            .map(flow::units)
            .toList());
    Payouts payouts = ledger.payouts();
    assertEquals("olga", Objects.requireNonNull(payouts.live(3)).payer().caller());

    assertEquals(
        BankEntryResult.KNOWN, payouts.book(1, new BankEntry(true, 1, "R1", List.of("R1"), DAY)));
    assertEquals(
        BankEntryResult.PAID, payouts.book(1, new BankEntry(false, 1, "P2", List.of("P2"), DAY)));
    assertEquals(
        BankEntryResult.RECORDED,
        payouts.book(2, new BankEntry(true, 2, "R2", List.of("R2"), DAY)));
    assertEquals(
        BankEntryResult.RECORDED,
        payouts.book(3, new BankEntry(false, 3, "P1", List.of("P1"), DAY)));

    assertEquals(
        BankEntryResult.RECORDED,
        payouts.book(5, new BankEntry(false, 5, "P1", List.of("P1"), DAY)));
    assertEquals(
        List.of(5L), ledger.withdrawals().unpaid(9).stream().map(BookedWithdrawal::id).toList());
    assertBalances(ledger, 16, -1_997, 0);
  }

  /** A ledger in format 3 with one paid withdrawal of 700. */
  private static void createVersion3(String url, String user, String identity) throws Exception {
    migrate(url, user, identity, "3");
    execute(
        url,
        user,
        """
        INSERT INTO withdrawal (account, number, token, amount, recipient, outcome, gateway,
          certificate, receipt, ended_millis, told_millis, paid_millis, reference)
        VALUES ('mp1anna', 0, 'USD', 700, 'bank', 'settled', 'mp1one', 'c', 'r', 1, 2, 3, 'P1')\
        """,
        """
        INSERT INTO withdrawal_posting (withdrawal_id, debit, credit, token, amount, posted_millis)
        VALUES (1, 'issued', 'payable', 'USD', 700, 1), (1, 'payable', 'received', 'USD', 700, 3)\
        """);
  }

  private static void assertPostings(PrimaryLedger ledger) throws Exception {
    WithdrawalRepository books = ledger.withdrawals();
    assertBalances(ledger, 0, 700, 0);
    for (int reading = 0; reading < 2; reading++) {
      var _ =
          ledger.payouts().book(1, new BankEntry(true, 1, "R1", List.of("R1"), DAY.plusDays(1)));
      var _ = ledger.payouts().book(1, new BankEntry(false, 1, "P1", List.of("P1"), DAY));
      assertBalances(ledger, 700, 0, 0);
      // Earlier versions gave all transfers of a withdrawal one number, so another may have paid
      // it.
      assertEquals(1, ledger.backlog().held().count());
    }

    var _ = ledger.payouts().book(1, new BankEntry(false, 1, "P2", List.of("P2"), DAY.plusDays(2)));
    assertBalances(ledger, 0, 700, 0);

    assertTrue(books.contradicted(1));
    assertEquals(1, ledger.backlog().contradicted().count());
    assertTrue(
        books.resolve(
            1, new WithdrawalRecord("mp1anna", 0, "USD", 700, "bank", true, "mp1two", "c", "v")));
    assertBalances(ledger, 0, 700, -700);
    assertEquals(LedgerBacklog.NONE, ledger.backlog());
    for (PeriodClosing each : ledger.closings(0, 10)) {
      assertEquals(BigInteger.ZERO, each.closing());
    }
    var _ = ledger.payouts().book(1, new BankEntry(true, 1, "R2", List.of("R2"), DAY.plusDays(3)));
    assertBalances(ledger, 0, 0, 0);
  }

  /** Asserts the balance, credits minus debits, of each ledger account. */
  private static void assertBalances(PrimaryLedger ledger, long payable, long received, long loss)
      throws LedgerException {
    assertEquals(
        List.of(payable, received, loss),
        List.of(
            balance(ledger, Posting.PAYOUTS_DUE),
            balance(ledger, Channel.BANK.account()),
            balance(ledger, Posting.OVERPAYMENTS)));
  }

  private static long balance(PrimaryLedger ledger, String account) throws LedgerException {
    return -ledger.journal().balances("USD").getOrDefault(account, 0L);
  }
}
