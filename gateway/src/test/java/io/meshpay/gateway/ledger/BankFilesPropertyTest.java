package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.CamtFixtures;
import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.bank.TestBankImporter;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads a random bank's files in random order, with repeats, overlaps, kills and restores. Credits
 * never exceed the money received, they equal it in the end, and a payout is owed only if it came
 * back.
 */
@Tag("slow")
final class BankFilesPropertyTest {
  private static final int DAYS = 4;
  private static final List<String> PEOPLE =
      List.of(TestBankImporter.address(1), TestBankImporter.address(2));

  @FunctionalInterface
  private interface Ledgers {
    PrimaryLedger create() throws Exception;
  }

  private final SplittableRandom random = Seed.splittable();
  private int ledgers;

  @Test
  void invariantsHoldInSqlite(@TempDir Path folder) throws Exception {
    for (int round = 0; round < Seed.rounds(4, 10); round++) {
      run(() -> LedgerTemplate.openFile(folder.resolve("ledger" + ledgers++), () -> 0));
    }
  }

  @Tag("system")
  @Test
  void invariantsHoldInPostgresql() throws Exception {
    try (PostgresServer server = PostgresServer.start()) {
      for (int round = 0; round < Seed.rounds(1, 2); round++) {
        run(() -> server.open(server.newDatabase(), () -> 0));
      }
    }
  }

  /** A bank that restarts its references every day and writes them differently in each format. */
  private final class Bank {
    final List<String> files = new ArrayList<>();
    final long[] received = new long[PEOPLE.size()];
    final WithdrawalRecord withdrawal =
        new WithdrawalRecord(
            PEOPLE.getFirst(), 0, "USD", 700, "IBAN", false, "gateway", "signed", "r");
    private final int[] styles = random.ints(3, 0, 4).toArray();
    boolean isPaid;

    Bank() {
      String name =
          CamtFixtures.endToEndId(
              PayoutEndToEndId.of(new BookedWithdrawal(1, withdrawal, 0, null, "")));
      List<String> month = new ArrayList<>();
      for (int day = 1; day <= DAYS; day++) {
        List<String> statement = new ArrayList<>();
        List<String> intraday = new ArrayList<>();
        for (int number = random.nextInt(6); number >= 0; number--) {
          int person = random.nextInt(PEOPLE.size());
          int amount = 10 * random.nextInt(1, 3);
          String text = PEOPLE.get(person);
          if (number == 0) {
            // The payout and its return alternate.
            for (int type = 52; type <= 54; type++) {
              String entry = entry(type, day, 7, number, "", name);
              add(
                  type,
                  isPaid ? CamtFixtures.reversed(entry) : entry.replace("CRDT", "DBIT"),
                  statement,
                  intraday);
            }
            isPaid = !isPaid;
          } else if (random.nextInt(5) == 0) {
            statement.add(entry(53, day, 99, number, text, ""));
            statement.add(
                CamtFixtures.reversed(
                    CamtFixtures.debit(day, 99, "R" + number, CamtFixtures.transaction(text))));
          } else {
            received[person] += amount;
            for (int type = 52; type <= 54; type++) {
              add(type, entry(type, day, amount, number, text, ""), statement, intraday);
            }
          }
        }
        files.add(CamtFixtures.file(53, statement.toArray(String[]::new)));
        month.addAll(statement);
        files.add(CamtFixtures.file(53, month.toArray(String[]::new)));
        if (random.nextInt(3) == 0) {
          break;
        }
      }
    }

    private void add(int type, String entry, List<String> statement, List<String> intraday) {
      switch (type) {
        case 52 -> {
          intraday.add(entry);
          files.add(CamtFixtures.file(52, intraday.toArray(String[]::new)));
        }
        case 53 -> statement.add(entry);
        default ->
            files.add(CamtFixtures.file(54, entry).replace("<MsgId>1", "<MsgId>" + files.size()));
      }
    }

    private String entry(int type, int day, int amount, int number, String text, String more) {
      int style = styles[type - 52];
      String ofEntry = style == 0 ? "N" + number : style == 1 ? type + "-" + number : "";
      String ofTransaction = style == 2 ? CamtFixtures.bankReference("N" + number) : "";
      return CamtFixtures.credit(
          day, amount, ofEntry, CamtFixtures.transaction(text, ofTransaction, more));
    }
  }

  private void run(Ledgers source) throws Exception {
    Bank bank = new Bank();
    try (PrimaryLedger lost = source.create();
        PrimaryLedger restored = source.create()) {
      read(new TestBankImporter(lost), bank, bank.files.size() / 2);
      // A restore keeps the keys of the credits and loses the record of the files.
      restored.book(lost.after(0, Integer.MAX_VALUE).stream().map(BookedCredit::credit).toList());
      TestBankImporter desk = new TestBankImporter(restored);
      read(desk, bank, bank.files.size());
      assertEquals("", desk.problems(bank.files.getLast()));
      for (int person = 0; person < PEOPLE.size(); person++) {
        assertEquals(bank.received[person], desk.credited(PEOPLE.get(person)));
      }
      assertEquals(bank.isPaid, restored.withdrawals().payable(1).isEmpty());
    }
  }

  private void read(TestBankImporter desk, Bank bank, int files) throws Exception {
    WithdrawalRepository withdrawals = desk.ledger().withdrawals();
    withdrawals.markAcknowledged(withdrawals.recordOutcome(bank.withdrawal).id());
    List<String> shuffled = new ArrayList<>(bank.files);
    Collections.shuffle(shuffled, random);
    for (String file : shuffled.subList(0, files)) {
      if (random.nextInt(4) == 0) {
        var _ = desk.reconcile(false, file);
      } else {
        var _ = desk.read(file, bank.files.get(random.nextInt(bank.files.size())));
      }
      for (int person = 0; person < PEOPLE.size(); person++) {
        assertTrue(desk.credited(PEOPLE.get(person)) <= bank.received[person]);
      }
    }
  }
}
