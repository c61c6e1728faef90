package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankBooking.Decision;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.CommitBarrier;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.CreditRefusedException;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StatementImporterTest extends BankFixture {
  private static final int TICKETS = 2 * StatementImporter.STEP_LINES;
  private static final int TOP_UPS = 2 * StatementImporter.STEP_CREDITS + 1;

  /** The lines take two transactions before they are published, and the credits three. */
  private static final int STEPS = 5;

  private static final int EVERY_STEP = -2;

  private int completions;
  private int newCredits;

  private static String longStatement(String... last) {
    String entries =
        IntStream.range(0, TOP_UPS + TICKETS)
            .mapToObj(i -> credit(10, 1, "E" + i, transaction(i < TOP_UPS ? ANNA : "Ticket")))
            .collect(Collectors.joining());
    return statement(10, 0, 11, TOP_UPS + TICKETS, entries, String.join("", last));
  }

  /** Imports as the console does, and lets something happen before one of the transactions. */
  private Reconciliation importWith(String file, int step, Executable event) throws Exception {
    CommitBarrier barrier =
        new CommitBarrier() {
          private int steps;

          @Override
          public void admit() throws LedgerException {
            try {
              if (steps++ == step || step == EVERY_STEP) {
                event.execute();
              }
            } catch (Throwable e) {
              throw new LedgerException("interrupted", e);
            }
          }

          @Override
          public long newestChange(Connection connection) {
            return 0;
          }

          @Override
          public void await(long change) {}
        };
    return BankStatement.read(
            List.of(file.getBytes(StandardCharsets.UTF_8)),
            EncodingChoice.NONE,
            TestBankImporter.COMMITTEE)
        .book(
            ledger.behind(barrier),
            (credits, hasChanges) -> {
              completions += hasChanges ? 1 : 0;
              newCredits += credits.size();
            });
  }

  private Reconciliation importWhole(String file) throws Exception {
    return importWith(file, -1, () -> {});
  }

  private void interrupt(String file, int step) {
    Executable kill =
        () -> {
          throw new InterruptedException();
        };
    assertThrows(LedgerException.class, () -> importWith(file, step, kill));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, STEPS - 1})
  void anInterruptedImportIsVisibleAndCanBeRepeated(int step) throws Exception {
    interrupt(longStatement(), step);
    WaitingList list = bookings().list();
    if (step <= 2) {
      assertEquals(List.of(), list.entries());
      assertBank(Status.INCOMPLETE, 0);
    } else {
      assertEquals(
          TOP_UPS - credited(ANNA),
          list.waiting().stream().filter(each -> each.reason() == WaitReason.INTERRUPTED).count());
    }
    assertEquals(0, completions);
    assertEquals(List.of(), importWhole(longStatement()).warnings());
    importWhole(longStatement());
    assertEquals(1, completions);
    assertEquals(TOP_UPS, credited(ANNA));
    assertEquals(TICKETS, bookings().list().waiting().size());
    assertNull(bookings().list().unfinished());
  }

  @Test
  void anotherImportNeitherSeesNorKeepsAPartOfAFile() throws Exception {
    String reversed = longStatement(debit(11, 1, "X", transaction(ANNA, RETURN)));
    interrupt(reversed, 2);
    Reconciliation other = importWhole(file(54, credit(20, 7, "B", transaction(BEN))));
    assertEquals(1, other.warnings().size());
    assertTrue(other.warnings().getFirst().contains("discarded"));
    assertEquals(List.of(0L, 7L), List.of(credited(ANNA), credited(BEN)));
    assertEquals(1, bookings().list().entries().size());
    importWhole(reversed);
    assertEquals(TOP_UPS - 1, credited(ANNA));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, STEPS - 1})
  void concurrentImportsCreditOnce(int step) throws Exception {
    String copy = longStatement().replace("<MsgId>1", "<MsgId>2");
    importWith(longStatement(), step, () -> importWhole(copy));
    assertEquals(TOP_UPS, credited(ANNA));
    assertEquals(TICKETS, bookings().list().waiting().size());
  }

  @Test
  void anEntryThatIsBookedDuringTheImportIsNotCreditedToo() throws Exception {
    importWith(longStatement(), 3, () -> book("E" + (TOP_UPS - 1), Choice.NOT_OURS, "", 0, true));
    assertEquals(TOP_UPS - 1, credited(ANNA));
  }

  @Test
  void whatAnImportHasLeftIsNotBookedAwayUnasked() throws Exception {
    interrupt(longStatement(), 3);
    String last = "E" + (TOP_UPS - 1);
    Set<String> both = Set.of(id(last), id("E" + TOP_UPS));
    Decision notOurs = new Decision(Choice.NOT_OURS, "", 0, "olga");
    assertRefused("BOOKING_MISMATCH", () -> book(both, notOurs, true));
    assertRefused("NEEDS_CONFIRMATION", () -> book(last, Choice.NOT_OURS));
    assertFalse(bookings().list().mayHideDebits());

    book(last, Choice.TOP_UP, ANNA, 0, false);
    importWhole(longStatement());
    assertEquals(TOP_UPS, credited(ANNA));
  }

  @Test
  void repeatingAnEarlierStatementAbandonsAnUnfinishedImport() throws Exception {
    String right = file(54, credit(20, 7, "B", transaction(BEN)));
    importWhole(right);
    interrupt(longStatement(), 2);
    assertTrue(bookings().list().mayHideDebits());

    assertTrue(importWhole(right).warnings().getFirst().contains("discarded"));
    assertFalse(bookings().list().mayHideDebits());
    assertEquals(1, bookings().list().entries().size());
  }

  @Test
  void topUpsThatTogetherExceedTheLimitLeaveNothingBehind() throws Exception {
    String huge = "%d.00<".formatted(Long.MAX_VALUE / 300);
    String file =
        file(
            54,
            IntStream.rangeClosed(0, 300)
                .mapToObj(i -> credit(10, i % 300 == 0 ? 777 : 1, "E" + i, transaction(ANNA)))
                .map(each -> each.contains("E300") ? each.replace(ANNA, BEN) : each)
                .collect(Collectors.joining())
                .replaceAll(">777[.0]*<", ">" + huge));
    assertThrows(CreditRefusedException.class, () -> importWhole(file));
    assertEquals(List.of(), bookings().list().entries());
  }

  @Test
  void aWithdrawalHasAllItsEntriesOrNone() throws Exception {
    List<String> transfers = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      transfers.add(order(i));
    }
    String file =
        file(
            53,
            transfers.stream()
                .map(each -> debit(10, 25, "D" + each, naming(each)))
                .collect(Collectors.joining()),
            transfers.stream()
                .map(each -> credit(11, 25, "R" + each, naming(each, RETURN)))
                .collect(Collectors.joining()));
    interrupt(file, 1);
    assertEquals(
        Set.of(Payout.State.OPEN, Payout.State.FAILED),
        bookings().transfers().stream()
            .map(BankBookings.Transfer::state)
            .collect(Collectors.toSet()));
    assertTrue(bookings().list().mayHideDebits());
    Set<String> left = Set.of(bookings().list().waiting().getFirst().id());
    assertRefused(
        "BOOKING_MISMATCH", () -> book(left, new Decision(Choice.SPLIT, "20+5", 0, "olga"), true));

    importWhole(file);
    importWhole(file);
    assertEquals(1, completions);
    assertEquals(transfers.size(), orders().next(orders().due()).size());
    assertWaiting();
  }

  @Test
  void anUnfinalizedLedgerNeverHasAPartOfAFile(@TempDir Path folder) throws Exception {
    ledger.close();
    ledger = LedgerDatabase.openFile(folder.resolve("old"), () -> NOW, null, FormatLevel.V1_2);
    interrupt(longStatement(), 1);
    assertEquals(TOP_UPS + TICKETS, bookings().list().entries().size());
  }

  /**
   * Returns how often a top-up of the entry T starts, if something happens after its first list.
   */
  private int attemptsDespite(Executable event) throws Exception {
    Set<String> ids = Set.of(id("T"));
    List<WaitingList> lists = new ArrayList<>();
    bookings()
        .withList(list -> {
          lists.add(list);
          if (lists.size() == 1) {
            assertDoesNotThrow(event);
          }
          return book(list, ids, new Decision(Choice.TOP_UP, ANNA, 0, "olga"), false);
        });
    return lists.size();
  }

  private void creditAtDesk(String id) throws Exception {
    ledger.book(List.of(new Credit(CreditIndex.MANUAL + id, BEN, "USD", 20_00, "")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"booking", "credit", "deposit", "import"})
  void aBookingNoticesWhatHasHappenedSinceItsList(String event) throws Exception {
    read(file(54, credit(10, 20, "T")));
    Executable other =
        switch (event) {
          case "booking" -> () -> book("T", Choice.CHARGE);
          case "credit" -> () -> creditAtDesk("T");
          case "deposit" -> () -> recordDeposit(Channel.SAFE, 20);
          default -> () -> read(file(53, credit(10, 20, "T", transaction(BEN))));
        };
    assertEquals(
        "ENTRY_CHANGED", assertThrows(SiteRefusal.class, () -> attemptsDespite(other)).code());
    assertEquals(0, credited(ANNA));
  }

  @Test
  void theDesksTopUpsDoNotRestartABooking() throws Exception {
    read(file(54, credit(10, 20, "T")));
    assertEquals(1, attemptsDespite(() -> creditAtDesk("unrelated")));
  }

  @Test
  void workThatIsAlwaysOvertakenGivesUp() throws Exception {
    read(file(54, credit(10, 20, "T")));
    book("T", Choice.NOT_OURS);
    List<WaitingList> lists = new ArrayList<>();
    BankBookings.Change<Boolean> overtaken =
        list -> {
          lists.add(list);
          assertDoesNotThrow(() -> recordDeposit(Channel.SAFE, lists.size()));
          bookings().undo(list, list.entries().getFirst().id(), null, "otto");
          return true;
        };

    assertThrows(LedgerException.class, () -> bookings().withList(overtaken));
    assertEquals(5, lists.size());
  }

  @Test
  void theOldestLevelStoresCreditsButNoOrdinaryDebits(@TempDir Path folder) throws Exception {
    ledger.close();
    ledger = LedgerDatabase.openFile(folder.resolve("old"), () -> NOW, null, FormatLevel.V1_1);
    importWhole(file(53, debit(10, 9, "D")));
    assertEquals(0, completions);

    String file = file(53, credit(11, 20, "T", transaction("Ticket")));
    importWhole(file);
    assertEquals("", bookings().list().entries().getFirst().text());
    WaitingList again =
        BankStatement.read(
                List.of(file.getBytes(StandardCharsets.UTF_8)),
                EncodingChoice.NONE,
                TestBankImporter.COMMITTEE)
            .match(ledger, new Reconciliation());
    assertEquals("Ticket", again.entries().getFirst().text());
  }

  @Test
  void anImportThatIsAlwaysOvertakenGivesUp() {
    List<Integer> deposits = new ArrayList<>();
    Executable deposit =
        () -> {
          deposits.add(deposits.size() + 1);
          recordDeposit(Channel.SAFE, deposits.getLast());
        };

    assertThrows(
        LedgerException.class,
        () -> importWith(file(54, credit(10, 20, "T")), EVERY_STEP, deposit));
    assertEquals(5, deposits.size());
  }

  @Test
  void twoImportsOfOneFileDoNotDisturbEachOther() throws Exception {
    String file = longStatement();
    assertEquals(List.of(), importWith(file, 1, () -> importWhole(file)).warnings());
    assertEquals(TOP_UPS, newCredits);
  }

  @Test
  void twoLongImportsDoNotDiscardEachOtherForEver() throws Exception {
    String other = longStatement(credit(11, 7, "B"));
    assertThrows(
        LedgerException.class, () -> importWith(longStatement(), 2, () -> interrupt(other, 4)));

    assertEquals(List.of(), importWhole(other).warnings());
  }

  @Test
  void newLinesAndNewBalancesAreChanges() throws Exception {
    importWhole(file(54, credit(10, 20, "T")));
    importWhole(statement(11, 0, 11, 0));
    assertEquals(2, completions);
  }

  @Test
  void aDryRunStoresNothing() throws Exception {
    byte[] file = longStatement().getBytes(StandardCharsets.UTF_8);
    BankStatement.read(List.of(file), EncodingChoice.NONE, TestBankImporter.COMMITTEE)
        .reconcile(ledger, true);
    assertEquals(List.of(), bookings().list().entries());
  }

  @ParameterizedTest
  @ValueSource(ints = {20_00, 19_00})
  void aTopUpThatARestoreHasRecoveredIsNotNew(int recoveredUnits) throws Exception {
    String file = file(54, credit(10, 20, "T", transaction(ANNA)));
    importWhole(file);
    TransactionRunner sql = ledger.transactions();
    String key = sql.query("SELECT request_id FROM credit", row -> row.getString(1)).getFirst();
    sql.update("UPDATE credit SET request_id = 'recovered', amount = ?", recoveredUnits);
    sql.update(
        "INSERT INTO recovered_credit (credit_id, order_id) SELECT id, ? FROM credit",
        CreditOrderId.of(key).toString());

    List<String> warnings = importWhole(file).warnings();
    assertEquals(
        recoveredUnits == 20_00
            ? List.of()
            : List.of("another credit has the idempotency key " + key),
        warnings);
    assertEquals(1, newCredits);
  }
}
