package io.meshpay.gateway.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerBackup;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RowCodec;
import io.meshpay.gateway.ledger.SiteFileTable;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.testing.Seed;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ledger files that are lost, copied and replaced, with the model of the log. */
@Tag("slow")
final class LogWriterTest {
  private static final String ODD_TEXT =
      "a 'quote', \"two\",\na line, a \0 and \u2028 \ud83c\udf7a";

  @TempDir private Path folder;
  private final InMemoryLog log = new InMemoryLog();
  private final List<PrimaryLedger> opened = new ArrayList<>();
  private Runnable whileWaiting = () -> {};
  private LedgerLog served = log;
  private LogPresence presence = LogPresence.POSSIBLE;

  private class ForwardingLog implements LedgerLog {
    @Override
    public LogState submit(LogCommand command) throws IOException {
      return log.submit(command);
    }

    @Override
    public List<Entry> entriesAfter(long index) throws IOException {
      return log.entriesAfter(index);
    }

    @Override
    public List<Copy> copies() {
      return log.copies();
    }
  }

  @AfterEach
  void closeLedgers() {
    opened.forEach(PrimaryLedger::close);
  }

  private LedgerFile disk(String machine) {
    Path directory = folder.resolve(machine);
    var _ = directory.toFile().mkdir();
    return new LedgerFile(
        directory.resolve("gateway.books"),
        directory.resolve("gateway.writer-id"),
        Map.of("plan", directory.resolve("plan")));
  }

  private LogWriter writer(String machine) {
    return new LogWriter(
        disk(machine),
        new LogAccess(
            served,
            () -> presence,
            new PayloadCipher(new byte[32]),
            (_, _) -> whileWaiting.run(),
            System::nanoTime,
            new SecureRandom()));
  }

  private PrimaryLedger open(String machine) throws Exception {
    opened.add(LedgerDatabase.openFile(disk(machine).file(), () -> 1));
    return opened.getLast();
  }

  private ReplicatedLedger start(String machine) throws Exception {
    var _ = writer(machine).start();
    ReplicatedLedger ledger = new ReplicatedLedger(writer(machine), open(machine));
    ledger.runRound();
    return ledger;
  }

  private void copy(String from, String to) throws Exception {
    LedgerBackup.ofFile(disk(from).file(), disk(to).file());
    Files.copy(disk(from).writerFile(), disk(to).writerFile());
  }

  private static void book(PrimaryLedger ledger, String id, int count) throws LedgerException {
    var _ =
        ledger.book(
            IntStream.range(0, count)
                .mapToObj(i -> new Credit(id + i, "account", "EUR", 1 + i, ""))
                .toList(),
            Channel.BANK);
  }

  private List<String> rows(String machine) throws Exception {
    List<String> rows = new ArrayList<>();
    var _ =
        disk(machine)
            .readConsistently(connection -> {
              RowCodec.of(connection).dump(connection, rows::add);
              return rows;
            });
    return rows.stream().sorted().toList();
  }

  private static void assertRefused(WriterRefusal reason, Executable action) {
    assertEquals(reason, assertThrows(WriterRefusal.RefusedException.class, action).reason());
  }

  @Test
  void spareGetsEveryRowAndTheSiteFiles() throws Exception {
    book(open("desk"), "before the log", 1_500);
    ReplicatedLedger desk = start("desk");
    TransactionRunner sql = desk.ledger().transactions();
    book(desk.ledger(), "one long transaction", 1_500);
    sql.update("INSERT INTO request VALUES ('odd', 'x', ?, NULL, '')", ODD_TEXT);
    sql.update(
        "INSERT INTO held_import VALUES ('old', '12', NULL, NULL, NULL), ('gone', '', ?, NULL, NULL)",
        (Object) new byte[0]);
    sql.update(
        "UPDATE held_import SET account = 'new', history = ? WHERE account = 'old'",
        (Object) new byte[] {0, -1});
    sql.update("DELETE FROM held_import WHERE account = 'gone'");
    sql.update("INSERT INTO rollback_marker VALUES ('large', ?)", Long.MAX_VALUE);
    Files.writeString(folder.resolve("desk/plan"), "the new IBAN");
    disk("desk").storeSiteFiles(desk.ledger());
    new SiteFileTable(desk.ledger().transactions()).clearCreditIds(); // As in a ledger of 1.1.0.
    Files.writeString(disk("spare").siteFiles().get("plan"), "the old IBAN");

    assertTrue(writer("spare").takeOver());

    assertEquals(rows("desk"), rows("spare"));
    assertEquals(
        List.of(ODD_TEXT),
        open("spare").transactions().query("SELECT caller FROM request", row -> row.getString(1)));
    assertEquals("the new IBAN", Files.readString(folder.resolve("spare/plan")));
  }

  @Test
  void snapshotMayBeginInTheMiddleOfAnAppend() throws Exception {
    CountDownLatch hasStarted = new CountDownLatch(1);
    AtomicReference<ReplicatedLedger> desk = new AtomicReference<>();
    FutureTask<Boolean> snapshot =
        new FutureTask<>(() -> {
          requireNonNull(desk.get()).snapshot();
          return true;
        });
    served =
        new ForwardingLog() {
          @Override
          public LogState submit(LogCommand command) throws IOException {
            if (command instanceof LogCommand.Append append && append.parts() > 0) {
              Thread.ofPlatform().start(snapshot);
              assertDoesNotThrow(() -> hasStarted.await());
            }
            LogState state = super.submit(command);
            if (command instanceof LogCommand.Read && desk.get() != null) {
              hasStarted.countDown();
            }
            return state;
          }
        };
    desk.set(start("desk"));
    book(requireNonNull(desk.get()).ledger(), "one long transaction", 1_500);
    assertTrue(snapshot.get());

    assertTrue(writer("spare").takeOver());
    assertEquals(rows("desk"), rows("spare"));
  }

  @Test
  void silentWitnessesStopEveryMachineUnlessTheLogIsAbsent() throws Exception {
    book(open("backup"), "before the log", 1);
    List<String> before = rows("backup");
    var _ = start("desk");
    served =
        new ForwardingLog() {
          @Override
          public LogState submit(LogCommand command) throws IOException {
            throw new LogUnavailableException("no answer");
          }

          @Override
          public List<Copy> copies() {
            return List.of(new Copy("north", null, "does not answer"));
          }
        };

    for (String machine : List.of("bundle", "backup")) {
      assertThrows(LogUnavailableException.class, () -> writer(machine).takeOver());
      assertThrows(LogUnavailableException.class, () -> writer(machine).start());
      assertEquals(0, disk(machine).writer());
    }
    assertThrows(LogUnavailableException.class, () -> writer("backup").join(open("backup")));
    assertFalse(Files.exists(disk("bundle").file()));
    assertEquals(before, rows("backup"));

    presence = LogPresence.ABSENT;
    assertFalse(writer("bundle").start());
    assertFalse(writer("backup").takeOver());
    assertThrows(LogUnavailableException.class, () -> writer("desk").start());
    assertThrows(LogUnavailableException.class, () -> writer("desk").takeOver());
  }

  @Test
  void transfersResumeAfterEachFailedPiece() throws Exception {
    List<Integer> sentParts = new ArrayList<>();
    Set<Long> failedPages = new HashSet<>();
    served =
        new ForwardingLog() {
          @Override
          public LogState submit(LogCommand command) throws IOException {
            if (command instanceof LogCommand.Snapshot && log.state().isComplete()) {
              throw new IOException("the second snapshot is abandoned");
            }
            LogState state = super.submit(command);
            if (command instanceof LogCommand.Part part && !state.isComplete()) {
              sentParts.add(part.number());
              if (sentParts.size() % 2 == 1) {
                throw new LogUnavailableException("the reply is lost");
              }
            }
            return state;
          }

          @Override
          public List<Entry> entriesAfter(long index) throws IOException {
            if (failedPages.add(index)) {
              throw new LogUnavailableException("the page is lost");
            }
            return super.entriesAfter(index);
          }
        };
    // Each row is a part, and together they exceed what a spool keeps on the heap.
    TransactionRunner sql = open("desk").transactions();
    for (int i = 0; i < 12; i++) {
      sql.update("INSERT INTO site_file VALUES (?, randomblob(100000))", "file " + i);
    }
    ReplicatedLedger desk = start("desk");
    assertTrue(sentParts.size() >= 22);
    assertEquals(IntStream.range(0, sentParts.size()).mapToObj(i -> i / 2).toList(), sentParts);
    assertThrows(IOException.class, desk::snapshot);
    book(desk.ledger(), "one long transaction", 1_500);

    assertTrue(writer("spare").takeOver());
    assertEquals(rows("desk"), rows("spare"));
  }

  @Test
  void manyShortEntriesCauseASnapshot() throws Exception {
    ReplicatedLedger desk = start("desk");
    for (int i = 0; i < 100_000; i++) {
      var _ = log.submit(new LogCommand.Read());
    }
    book(desk.ledger(), "paid", 1);

    desk.runRound();

    assertTrue(log.state().entriesSinceBase() < 10);
  }

  @Test
  void logHasNoReadableRow() throws Exception {
    book(start("desk").ledger(), "DE02120300000000202051", 1);

    List<LedgerLog.Entry> entries = log.entriesAfter(log.state().base().index());
    assertFalse(entries.isEmpty());
    entries.forEach(
        each -> assertFalse(new String(each.command().toBytes(), ISO_8859_1).contains("DE0212")));
  }

  @Test
  void replacedMachineChangesNothing() throws Exception {
    ReplicatedLedger desk = start("desk");
    assertTrue(writer("spare").takeOver());
    LogPosition tail = log.state().tail();
    assertThrows(LedgerException.class, desk.ledger().transactions().beginReads()::run);

    assertThrows(LedgerException.class, () -> book(desk.ledger(), "late", 1));
    assertThrows(LedgerException.class, () -> desk.ledger().find("late0"));
    assertRefused(WriterRefusal.SUPERSEDED, desk::runRound);
    assertRefused(WriterRefusal.REPLACED, () -> writer("desk").start());
    assertRefused(WriterRefusal.REPLACED, () -> writer("desk").join(open("desk")));
    assertRefused(WriterRefusal.REPLACED, () -> writer("desk").close(open("desk")));
    assertRefused(WriterRefusal.REPLACED, () -> writer("bundle").start());
    assertEquals(tail, log.state().tail());
    assertNull(start("spare").ledger().find("late0"));
  }

  @Test
  void imageCatchesUpOnlyWhenTheOriginalIsSilent() throws Exception {
    ReplicatedLedger desk = start("desk");
    copy("desk", "image");
    book(desk.ledger(), "paid", 40);
    assertRefused(WriterRefusal.OUTDATED, () -> writer("image").join(open("image")));
    opened.getLast().close();

    whileWaiting = () -> assertDoesNotThrow(() -> book(desk.ledger(), "meanwhile", 1));
    assertRefused(WriterRefusal.COPY_RUNNING, () -> writer("image").start());

    whileWaiting = () -> {};
    assertTrue(writer("image").start());
    assertEquals(rows("desk"), rows("image"));
    assertThrows(LedgerException.class, () -> book(desk.ledger(), "late", 1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4_096, 40_960})
  void corruptLedgerRepairsItself(int offset) throws Exception {
    ReplicatedLedger desk = start("desk");
    book(desk.ledger(), "paid", 3);
    List<String> before = rows("desk");
    desk.ledger().close();
    byte[] bytes = Files.readAllBytes(disk("desk").file());
    Arrays.fill(bytes, offset, offset + 100, (byte) 0x55);
    Files.write(disk("desk").file(), bytes);

    assertTrue(writer("desk").start());

    assertEquals(before, rows("desk"));
  }

  @Test
  void commandSendsItsOwnChanges() throws Exception {
    ReplicatedLedger desk = start("desk");
    PrimaryLedger plain = open("desk");
    PrimaryLedger command = plain.behind(writer("desk").join(plain));
    for (int i = 0; i < 4; i++) {
      book(desk.ledger(), i + " gateway ", 20);
      book(command, i + " command ", 20);
    }

    assertTrue(writer("spare").takeOver());
    assertEquals(rows("desk"), rows("spare"));
  }

  @Test
  void commandIsReplicatedBeforeAGatewayStartsOnAFetchedLedger() throws Exception {
    var _ = start("desk");
    assertTrue(writer("spare").takeOver());
    PrimaryLedger plain = open("spare");

    book(plain.behind(writer("spare").join(plain)), "by a command", 1);

    assertTrue(writer("third").takeOver());
    assertEquals(rows("spare"), rows("third"));
  }

  @Test
  void rolledBackLogReplacesNoLedger() throws Exception {
    InMemoryLog image = new InMemoryLog();
    served =
        new ForwardingLog() {
          @Override
          public LogState submit(LogCommand command) throws IOException {
            if (!image.state().isComplete()) {
              var _ = image.submit(command);
            }
            return super.submit(command);
          }
        };
    ReplicatedLedger desk = start("desk");
    book(desk.ledger(), "confirmed", 100);
    book(desk.ledger(), "later", 1);
    List<String> before = rows("desk");
    long generation = image.state().generation();
    served = image;

    assertRefused(WriterRefusal.LOG_LOST, () -> writer("desk").start());
    assertRefused(WriterRefusal.LOG_LOST, () -> writer("desk").takeOver());
    assertEquals(before, rows("desk"));
    assertEquals(generation, image.state().generation());
  }

  @Test
  void logThatHasLostChangesReplacesNoLedger() throws Exception {
    ReplicatedLedger desk = start("desk");
    book(desk.ledger(), "paid", 1);
    List<String> before = rows("desk");
    copy("desk", "image");
    open("image")
        .transactions()
        .update("DELETE FROM ledger_change WHERE id < (SELECT MAX(id) FROM ledger_change)");
    opened.getLast().close();
    served = new InMemoryLog();

    assertRefused(WriterRefusal.LOG_LOST, () -> writer("desk").start());
    assertFalse(writer("desk").takeOver());
    assertEquals(before, rows("desk"));

    LogWriter.detach(open("desk"));
    var _ = start("desk");
    assertTrue(writer("spare").takeOver());
    assertEquals(before, rows("spare"));
    // Its changes have higher numbers than the new log's, but belong to the lost one.
    assertTrue(writer("image").takeOver());
    assertEquals(before, rows("image"));
  }

  @Test
  void closedLogLetsNoMachinePay() throws Exception {
    ReplicatedLedger desk = start("desk");
    writer("desk").close(open("desk"));
    writer("desk").close(open("desk"));

    assertThrows(LedgerException.class, () -> book(desk.ledger(), "late", 1));
    assertRefused(WriterRefusal.CLOSED, () -> writer("desk").start());
    assertRefused(WriterRefusal.CLOSED, () -> writer("spare").takeOver());
    assertFalse(Files.exists(disk("spare").file()));
  }

  @Test
  void copyOfAClosedLogHasTheLedgerButLetsNoDeskPay() throws Exception {
    ReplicatedLedger desk = start("desk");
    for (int i = 0; i < 70; i++) {
      book(desk.ledger(), i + " paid ", 1);
    }
    Path copy = folder.resolve("closed.log");
    ClosedLog.save(log, copy);
    assertFalse(Files.exists(copy));
    writer("desk").close(open("desk"));
    ClosedLog.save(log, copy);

    writer("host").rebuildFrom(copy);

    assertEquals(rows("desk"), rows("host"));
    assertRefused(WriterRefusal.CLOSED, () -> writer("host").start());
    assertRefused(WriterRefusal.CLOSED, () -> writer("host").join(open("host")));
    byte[] bytes = Files.readAllBytes(copy);
    Files.write(copy, Arrays.copyOf(bytes, bytes.length - 1));
    assertThrows(IOException.class, () -> writer("other").rebuildFrom(copy));
    assertFalse(Files.exists(disk("other").file()));
  }

  @Test
  void alteredOrShortenedLogIsRefused() throws Exception {
    ReplicatedLedger desk = start("desk");
    book(desk.ledger(), "first", 1);
    long hidden = log.state().index();
    book(desk.ledger(), "second", 1);

    for (boolean isHidden : List.of(true, false)) {
      served =
          new ForwardingLog() {

            @Override
            public List<Entry> entriesAfter(long index) throws IOException {
              List<Entry> entries = log.entriesAfter(index);
              entries.stream()
                  .filter(each -> !isHidden && each.index() == hidden)
                  .forEach(each -> each.command().payload()[20] ^= 1);
              return entries.stream().filter(each -> !isHidden || each.index() != hidden).toList();
            }
          };
      assertThrows(IOException.class, () -> writer("spare").takeOver());
      assertFalse(Files.exists(disk("spare").file()));
    }
  }

  @Test
  void migrationRemovesTheTriggersOfTheOldSchema() throws Exception {
    String count = "SELECT COUNT(*) FROM sqlite_schema WHERE name GLOB 'capture_*'";
    try (PrimaryLedger old = LedgerDatabase.createFile(disk("desk").file(), 17)) {
      old.transactions()
          .update(
              "CREATE TRIGGER capture_credit_INSERT AFTER INSERT ON credit BEGIN SELECT 1; END");
    }

    assertEquals(List.of(0), open("desk").transactions().query(count, row -> row.getInt(1)));
  }

  @Test
  void randomBytesAreACommandOrAreRefused() throws IOException {
    SplittableRandom random = new SplittableRandom(Seed.printed());
    for (int i = 0; i < 10_000; i++) {
      byte[] bytes = new byte[1 + random.nextInt(200)];
      random.nextBytes(bytes);
      bytes[0] = (byte) "ROPASC?".charAt(random.nextInt(7));
      LogCommand command;
      try {
        command = LogCommand.read(new DataInputStream(new ByteArrayInputStream(bytes)));
      } catch (IOException _) {
        continue;
      }
      assertArrayEquals(
          command.toBytes(),
          LogCommand.read(new DataInputStream(new ByteArrayInputStream(command.toBytes())))
              .toBytes());
    }
  }

  @Test
  void migrationUnderARunningGatewayStopsItsChanges() throws Exception {
    opened.add(LedgerDatabase.createFile(disk("desk").file(), 18));
    ReplicatedLedger older = new ReplicatedLedger(writer("desk"), opened.getLast());
    older.runRound();
    book(older.ledger(), "before", 1);

    PrimaryLedger command = open("desk");

    List<String> before = rows("desk");
    assertThrows(LedgerException.class, () -> book(older.ledger(), "unlogged", 1));
    assertThrows(LedgerException.class, () -> book(command, "unlogged", 1));
    assertThrows(LedgerException.class, older::snapshot);
    assertRefused(WriterRefusal.MIGRATED, older::runRound);
    assertEquals(before, rows("desk"));

    book(start("desk").ledger(), "after", 1);
    assertTrue(writer("spare").takeOver());
    assertEquals(rows("desk"), rows("spare"));
  }

  @Test
  void secondRestoreTakesOverAgain() throws Exception {
    start("desk").ledger().close();
    assertTrue(writer("desk").takeOver());
    assertTrue(writer("spare").takeOver());
    ReplicatedLedger spare = start("spare");
    book(spare.ledger(), "at the spare", 1);
    assertRefused(WriterRefusal.REPLACED, () -> writer("desk").start());

    assertTrue(writer("desk").takeOver());

    assertEquals(rows("spare"), rows("desk"));
    assertThrows(LedgerException.class, () -> book(spare.ledger(), "late", 1));
    assertRefused(WriterRefusal.REPLACED, () -> writer("spare").start());
    assertNull(start("desk").ledger().find("late0"));
  }
}
