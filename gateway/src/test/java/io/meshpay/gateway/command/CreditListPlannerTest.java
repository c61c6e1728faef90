package io.meshpay.gateway.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.gateway.list.DerivedWallets;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.gateway.list.WalletDirectory;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.value.Digest;
import io.meshpay.testing.TestCommittee;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that an already credited list is recognized by its contents, even if it is renamed or
 * reordered.
 */
@Tag("slow")
final class CreditListPlannerTest {
  private static final Token EUR = new Token(1, "EUR", 0);
  private static final String A = Address.format(TestCommittee.key(1).publicKey());
  private static final String B = Address.format(TestCommittee.key(2).publicKey());

  @TempDir private Path folder;
  private PrimaryLedger ledger;
  private String wallets = "wallets";
  private @Nullable String confirmation;
  private @Nullable String sheet;
  private ListDifference difference = new ListDifference("", List.of(), false);

  @BeforeEach
  void open() throws Exception {
    ledger = LedgerTemplate.openFile(folder.resolve("gateway.books"), () -> 1);
  }

  @AfterEach
  void close() {
    ledger.close();
  }

  /** Books a list whose lines are separated by spaces, and returns the amounts that were new. */
  private List<Long> credit(String file, @Nullable String batch, String text) throws Exception {
    return plan(file, batch, text).call();
  }

  /** Plans a list, and returns the step that books it. */
  private Callable<List<Long>> plan(String file, @Nullable String batch, String text)
      throws Exception {
    CreditInputOptions options = new CreditInputOptions();
    options.file = Path.of(file);
    options.batch = batch;
    options.sheet = sheet;
    options.confirmation = confirmation;
    options.newWallets = folder.resolve(wallets);
    CreditList list =
        CreditList.read(text.replace(' ', '\n').replace("@A", A).replace("@B", B), EUR);
    assertEquals(List.of(), list.problems());
    CreditListPlanner planner = new CreditListPlanner(ledger, options, derived());
    List<Credit> credits =
        planner.plan(list, false, each -> difference = each).stream()
            .map(PlannedCredit::credit)
            .toList();
    return () ->
        planner.book(credits).stream()
            .filter(CreditBooking::isNew)
            .map(each -> each.credit().amount())
            .toList();
  }

  private DerivedWallets derived() {
    return new DerivedWallets(
        ledger, salt -> Digest.newSha256().digest(salt.getBytes(StandardCharsets.UTF_8)));
  }

  private void assertRefused(String file, String text, String advice) throws Exception {
    List<BookedCredit> before = ledger.after(0, 100);
    String message =
        assertThrows(CommandFailure.class, () -> credit(file, null, text)).getMessage();
    assertTrue(String.valueOf(message).contains(advice), message);
    assertEquals(before, ledger.after(0, 100));
  }

  /** Replaces the ledger with one that knows only the mesh's payments of these credits. */
  private void restore(List<BookedCredit> paid) throws Exception {
    ledger.close();
    ledger = LedgerTemplate.openFile(folder.resolve("restored.books"), () -> 1);
    for (BookedCredit each : paid) {
      Credit credit = each.credit();
      MeshPayment payment =
          new MeshPayment(
              B,
              each.id(),
              CreditOrderId.of(credit.requestId()),
              credit.account(),
              credit.token(),
              credit.amount(),
              1,
              "receipt");
      new RecoveryRepository(ledger).adopt(List.of(payment));
    }
  }

  @Test
  void linesThatMovedBeforeARestoreRepeatNothing() throws Exception {
    credit("a.csv", null, "name,address,amount ,@A,10 ,@A,20 ,@A,30 Anna,,5 Anna,,6");
    restore(ledger.after(0, 100).stream().filter(each -> each.credit().amount() != 20).toList());
    String edited = "name,address,amount Anna,,7 Anna,,6 Anna,,5 ,@A,40 ,@A,30 ,@A,20 ,@A,10";
    assertEquals(List.of(7L, 40L, 20L), credit("a.csv", "a.csv", edited));
    assertEquals(List.of(), credit("a.csv", null, edited));
  }

  @Test
  void anotherSheetOfACreditedWorkbookNeedsItsBatch() throws Exception {
    credit("a.xlsx", null, "name,amount Anna,5");
    sheet = "May";
    assertRefused("a.xlsx", "name,amount Anne,6", "continue it with --batch \"a.xlsx\"");
    assertEquals(List.of(6L), credit("a.xlsx", "a.xlsx[May]", "name,amount Anne,6"));
    assertEquals(List.of(7L), credit("a.xlsx", null, "name,amount Anne,6 Ben,7"));
  }

  @Test
  void aCopyUnderAnotherNameIsRefusedUntilItsBatchIsNamed() throws Exception {
    String list = "id,address,amount T1,@A,20 T2,@B,30";
    assertEquals(List.of(20L, 30L), credit("a.csv", null, list));
    assertRefused("a (1).csv", list, "--batch \"a.csv\"");
    assertRefused("b.csv", "address,amount @B,30", "--batch \"a.csv\"");
    assertEquals(List.of(), credit("a (1).csv", "a.csv", list));
    assertEquals(List.of(20L, 30L), credit("tuesday.csv", "tuesday.csv", list));
    assertEquals(List.of(), credit("tuesday.csv", null, list));
  }

  @Test
  void aGrownCopyCreditsOnlyItsNewLines() throws Exception {
    credit("a.csv", null, "id,name,amount 1,Anna,5 2,Bert,6");
    String grown = "id,name,amount 1,Anna,5 2,Bert,6 3,Cara,7 4,Dirk,8 5,Eve,9";
    assertRefused("b.csv", grown, "2 of the 5 lines");
    assertEquals(List.of(7L, 8L, 9L), credit("b.csv", "a.csv", grown));
  }

  @Test
  void aDifferentListWithOneRegularVisitorIsNewMoney() throws Exception {
    credit("monday.csv", null, "name,amount Anna,5 Bert,6 Cara,7");
    assertEquals(
        List.of(5L, 8L, 9L), credit("tuesday.csv", null, "name,amount Anna,5 Dirk,8 Eve,9"));
  }

  @Test
  void anInsertedRemovedOrMovedLineRepeatsNothing() throws Exception {
    credit("a.csv", null, "address,amount @A,20");
    assertEquals(List.of(50L), credit("a.csv", null, "address,amount @A,50 @A,20"));
    assertEquals(List.of(), credit("a.csv", null, "address,amount @A,50"));
    assertEquals(List.of(70L), credit("a.csv", null, "address,amount @A,70 @A,50 @A,20"));
    assertEquals(List.of(20L), credit("a.csv", null, "address,amount @A,20 @A,20 @A,70 @A,50"));
  }

  @Test
  void addingAnIdOrAddressColumnRepeatsNothing() throws Exception {
    credit("a.csv", null, "name,amount Anna,5 Bert,6");
    assertEquals(List.of(), credit("a.csv", null, "id,name,amount 1,Anna,5 2,Bert,6"));
    assertEquals(List.of(), credit("a.csv", null, "name,address,amount Anna,@A,5 Bert,@B,6"));
  }

  @Test
  void anotherCaseOrUnicodeFormOfANameRepeatsNothing() throws Exception {
    credit("a.csv", null, "name,amount Zo\u00eb,5 Bert,6");
    assertEquals(List.of(), credit("a.csv", null, "name,amount Zoe\u0308,5 BERT,6"));
  }

  @Test
  void aListThatASpreadsheetHasSavedAgainRepeatsNothing() throws Exception {
    credit("a.csv", null, "id,name,amount 007,Anna,5 8,Bert,6 ,O'Neil-Li,9");
    String saved = "id,name,amount 7,Anna,5 8.0,Bert,6 ,O’Neil–Li,9";
    assertEquals(List.of(), credit("a.csv", null, saved));
    assertEquals(List.of(5L), credit("a.csv", null, saved + " 007,Anna,5"));
  }

  @Test
  void aRespelledIdIsNotCreditedAgainWithAnotherAmountOrAfterARestore() throws Exception {
    credit("a.csv", null, "id,name,amount 007,Anna,5 1.10,Bert,6");
    assertEquals(List.of(), credit("a.csv", null, "id,name,amount 7,Anna,8 1.1,Bert,6"));
    restore(ledger.after(0, 100));
    assertEquals(List.of(9L), credit("a.csv", null, "id,name,amount 7,Anna,5 1.1,Bert,6 8,Cara,9"));
  }

  @Test
  void aNumberIsTheSameWithoutTheZerosThatAWorkbookDropsOrAdds() throws Exception {
    credit("a", null, "id,name,amount 1.10,Anna,5 ,0001.101,6 ,2.50,9");
    assertEquals(List.of(), credit("a", null, "id,name,amount 1.1,Anna,5 ,1.101,6 ,2.5,9"));
    assertEquals(
        List.of(5L), credit("a", null, "id,name,amount 1.1,Anna,5 1.10,Anna,5 ,1.101,6 ,2.5,9"));
  }

  @Test
  void ofTwoImportsAtOnceTheSecondIsRefusedIfItCouldRepeatTheFirst() throws Exception {
    String list = "id,name,amount 007,Anna,5 8,Bert,7";
    var respelled = plan("a", null, list.replace("007", "7"));
    var renamed = plan("b", null, list);
    var same = plan("a", null, list);
    var newMoney = plan("b", "b", list);
    var others = plan("a", null, "id,name,amount 9,Cara,5");
    credit("a", null, list);
    List<BookedCredit> before = ledger.after(0, 100);
    assertThrows(CommandFailure.class, respelled::call);
    assertThrows(CommandFailure.class, renamed::call);
    assertEquals(List.of(), same.call());
    assertEquals(List.of(), credit("a", null, list.replace("007", "7")));
    assertEquals(before, ledger.after(0, 100));
    assertEquals(List.of(5L), others.call());
    assertEquals(List.of(5L, 7L), newMoney.call());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"1010|1,010", "2000|2.000", "1009|1,009", "+4917012345|4917012345", "007|7.00"})
  void aRespelledNumberKeepsItsCreditAndWallet(String id, String respelled) throws Exception {
    credit("a", null, "id;name;amount " + id + ";Anna;5");
    String saved = "id;name;amount " + respelled + ";Anna;5";
    assertEquals(List.of(), credit("a", null, saved));
    assertRefused("b", saved + " 21;Bert;4 22;Cara;3", "--batch \"a\"");
    restore(ledger.after(0, 100));
    assertEquals(List.of(), credit("a", null, saved));
    assertEquals(List.of(5L), credit("b", "b", saved));
    assertEquals(1, Set.copyOf(accounts()).size());
  }

  @ParameterizedTest
  @CsvSource({
    "123456789012,1.23457E+11,Anna",
    "1.10,01.Okt,Anna",
    "3-1,03-Jan,Anna",
    "1.10,46296,Anna",
    "6035123456789012,6035123456789010,Anna",
    "1.2.27,01.02.2027,Anna",
    "3-4-27,2027-04-03,Anna",
    "5/6/27,06/05/2027,Anna",
    "1.2.27,2.1.27,Anna",
    "06035123456789123,6035123456789120,Anna",
    "6035123456789237,6035123456789240,Anna",
    "73928e03,73928000,Anna",
    "HH-007,7,Anna",
    "MAR-01,03/01/27,Anna",
    "Mar-01,Mar-27,Anna",
    "Okt-01,Okt-27,Anna",
    "June-01,June-27,Anna",
    "2027-01-01,01Jan2027,Anna",
    "7,HH-007,Anna",
    "123456789012,123457000000,Anna",
    "01/02/27,02/01/27,Anna",
    "007,7,Anne"
  })
  void aLineThatMayBeAReformattedCreditIsRefused(String id, String saved, String name)
      throws Exception {
    String credited = "id,name,amount " + id + ",Anna,5";
    credit("a", null, credited);
    assertRefused("a", "id,name,amount " + saved + "," + name + ",5", "--confirm 1-new-1-missing-");
    assertEquals(List.of(5L), credit("a", null, credited + " " + saved + "," + name + ",5"));
  }

  @ParameterizedTest
  @CsvSource({
    "9,10",
    "2026-12-31,2027-01-01",
    "6035123456789012,6035123456789013",
    "27,2027",
    "1.2.27,1.3.27",
    "12345678,1234abcd",
    "A-9,B.10",
    "order-99,order-100",
    "0b6f1c1e-7a52-4d0c-9d3e-2f6a8c4b1e07,5c1d9e20-33ab-4f6e-8a41-7d0e6b2c9f58"
  })
  void aFileThatHoldsOnlyNewIdsIsNewMoney(String id, String next) throws Exception {
    credit("a", null, "id,name,amount " + id + ",Anna,5");
    assertEquals(List.of(5L), credit("a", null, "id,name,amount " + next + ",Anna,5"));
  }

  @Test
  void aConfirmationCoversOneDifference() throws Exception {
    credit("a", null, "id,name,amount 1,Anna,5 2,Bert,6 3,Cara,7");
    String edited = "id,name,amount 1,Anna,5 2,Bert,8 4,Dirk,9";
    assertRefused("a", edited, "--confirm 1-new-1-missing-");
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    difference.print(new Output(out, out, false), EUR, Output.object());
    assertEquals(
        List.of(
            "Compared with earlier credits: 1 new, 1 already paid, 1 changed, 1 missing.",
            "  new: Dirk (4), 9",
            "  changed: Bert (2), 8",
            "  missing: Cara (3), 7"),
        text.toString().lines().toList());

    confirmation = difference.code();
    assertRefused("a", edited.replace("Dirk,9", "Dirk,90"), "another difference");
    assertRefused("a", edited.replace("Dirk", "Dora"), "another difference");
    assertEquals(List.of(9L), credit("a", null, "id,name,amount 4,Dirk,9 2,Bert,8 1,Anna,5"));
    assertEquals(List.of(), credit("a", null, edited));
    assertEquals(List.of(4L), credit("a", null, edited + " 5,Eve,4"), "it has only grown");
    assertRefused("a", edited + " 6,Finn,3", "another difference");
    assertRefused("a", edited + " 5,Eve,4 X,Cara,7", "another difference");
  }

  @Test
  void aListHasNotOnlyGrownIfALaterVersionHasPaidOtherLines() throws Exception {
    credit("a", null, "name,amount Anna,5 Bert,6");
    assertEquals(List.of(7L), credit("a", null, "name,amount Jörg,7"));
    assertRefused("a", "name,amount Anna,5 Bert,6 Joerg,7", "--confirm 1-new-1-missing-");
    assertEquals(List.of(8L), credit("a", null, "name,amount Anna,5 Bert,6 Jörg,7 Dirk,8"));
  }

  @Test
  void oneBatchTakesSeveralFilesAndSingleCredits() throws Exception {
    String crew = "id,name,amount 1,Anna,5 2,Bert,5";
    String guests = "id,name,amount 3,Cara,5 4,Anna,6";
    credit("crew", "all", crew);
    var _ = ledger.book(List.of(new Credit("all: slip", A, "EUR", 5, "")), Channel.OTHER);
    assertEquals(List.of(5L, 6L), credit("guests", "all", guests));
    assertEquals(List.of(5L), credit("crew", "all", crew + " 5,Dirk,5"));
    assertEquals(List.of(5L), credit("guests", "all", guests + " 6,Eve,5"));
  }

  @ParameterizedTest
  @CsvSource({"Zoë,Zo?", "Zoë,ZoÃ«", "Анна,????", "Анна,Àííà", "MAR-01,03/01/27", "HH-007,7"})
  void aListWhoseNamesHaveAllChangedIsKnownUnderAnyName(String name, String saved)
      throws Exception {
    credit("a", null, "name,amount " + name + ",5");
    assertRefused("a", "name,amount " + saved + ",5", "--confirm");
    assertRefused("b", "name,amount " + saved + ",5", "--batch \"a\"");
  }

  @ParameterizedTest
  @CsvSource({"Zoë,Zo?", "12E4,120000", "Jörg,Joerg"})
  void aRespelledLineIsKnownInAnotherFileThatHasGrown(String name, String saved) throws Exception {
    credit("crew", "guests", "name,amount Anna,4 " + name + ",5");
    credit("guests", null, "name,amount Cara,7");
    assertRefused("guests", "name,amount Cara,7 " + saved + ",5", "--confirm 1-new-2-missing-");
  }

  @Test
  void otherNamesAreOtherPeopleUnlessAllAmountsRecur() throws Exception {
    credit("a", null, "name,amount Анна,5 1001,5 Zoë,5");
    assertEquals(3, credit("a", null, "name,amount Иван,5 1002,5 René,5").size());
    assertEquals(3, credit("b", null, "name,amount Олег,5 1003,5 Jörg,6").size());
    assertRefused("b", "name,amount Oleg,5 Guest,5 Joerg,6", "--confirm 3-new-3-missing-");
  }

  @Test
  void anIdThatCollapsesIntoAnotherIsReportedAndPaysNothing() throws Exception {
    credit("a", null, "id,name,amount 12E4,Anna,5 120000,Bert,6");
    assertRefused("a", "id,name,amount 120000,Anna,5 3,Cara,7", "--confirm 1-new-1-missing-");
    assertRefused("a", "id,name,amount 4,Anna,5 120000,Bert,6", "--confirm 1-new-1-missing-");
  }

  @Test
  void anIdThatChangedBeforeARestoreIsNotPaidAgain() throws Exception {
    credit("a", null, "id,name,amount 1,Anna,5 12E4,Bert,5");
    restore(ledger.after(0, 100));
    assertRefused("a", "id,name,amount 1,Anna,5 120000,Bert,5", "--confirm 1-new-1-missing-");
    assertRefused("a", "id,name,amount 1,Zoe,5 12E4,Bert,5 3,Anna,5", "--confirm");
    assertEquals(List.of(5L), credit("a", null, "id,name,amount 1,Anna,5 12E4,Bert,5 3,Cara,5"));
  }

  @Test
  void theWalletsThatARefusedImportHasLeftDoNotHideACopy() throws Exception {
    String list = "id,name,amount 1,Anna,5 2,Bert,7";
    var first = plan("a", null, list);
    wallets = "other";
    var second = plan("b", null, list);
    assertEquals(List.of(5L, 7L), first.call());
    assertThrows(CommandFailure.class, second::call);
    assertRefused("b", list, "--batch \"a\"");
  }

  @Test
  void anotherIdIsNotAdvisedForALineThatDiffersOnlyInItsWallet() {
    Credit booked = new Credit("a: 1", A, "EUR", 5, "Anna");
    assertTrue(
        CreditSummary.listAdvice(new Credit("a: 1", B, "EUR", 5, "Anna"), booked)
            .startsWith("it needs no second credit"));
    assertTrue(
        CreditSummary.listAdvice(new Credit("a: 1", B, "EUR", 5, "Bert"), booked)
            .contains("another id"));
  }

  @Test
  void aSumOfPaidLinesNeedsAConfirmation() throws Exception {
    // Version 1.1.0 booked a list without recording it.
    var _ =
        ledger.book(
            List.of(
                new Credit("a: 1", A, "EUR", 5, "Anna"), new Credit("a: 2", B, "EUR", 6, "Bert")));
    String list = "id,name,amount 1,Anna,5 2,Bert,6 3,Crew,11 4,Dirk,8";
    assertRefused("a", list, "Delete line 4 if it is a total");
    confirmation = difference.code();
    assertEquals(List.of(11L, 8L), credit("a", null, list));
    confirmation = null;
    assertRefused("a", list + " 5,Eve,19", "Delete line 6");
    assertEquals(List.of(19L, 1L), credit("a", null, list + " 5,Eve,19 6,Finn,1"));
    assertEquals(List.of(), credit("a", null, list));
    assertEquals(4, credit("b", "b", list).size());
  }

  @Test
  void twoThousandIsNotTwo() throws Exception {
    credit("a", null, "id;name;amount 2;Guest;10");
    assertRefused("a", "id;name;amount 2,000;Guest;10", "--confirm 1-new-1-missing-");
    assertEquals(List.of(15L), credit("b", null, "id;name;amount 2,000;Guest;15"));
    assertEquals(2, Set.copyOf(accounts()).size());
  }

  @Test
  void aNumberAsANameIsTheSameWithoutItsLeadingZeros() throws Exception {
    credit("a", null, "name,amount 001,5 002,7");
    assertEquals(List.of(), credit("a", null, "name,amount 1,5 2,7"));
  }

  @Test
  void aWalletWhosePrivateKeyIsDamagedGetsNoCredit() throws Exception {
    credit("a", null, "name,amount Anna,5");
    Path file = new WalletDirectory(folder.resolve(wallets), derived()).file("Anna");
    String text = Files.readString(file);
    Matcher key = Pattern.compile("\"value\" *: *\".{8}").matcher(text);
    assertTrue(key.find());
    StringBuilder damaged = new StringBuilder(text);
    damaged.setCharAt(key.end(), text.charAt(key.end()) == 'A' ? 'B' : 'A');
    Files.writeString(file, damaged);
    assertThrows(WalletException.class, () -> credit("b", "b", "name,amount Anna,7"));
    assertEquals(1, accounts().size());
  }

  @Test
  void aLaterBatchFindsTheWalletOfARespelledId() throws Exception {
    credit("a", null, "id,name,amount 007,Anna,5 8,Bert,7 3.1,Cara,20 9,Dirk,1 09,Dirk,3");
    List<String> first = accounts();
    credit("b", "b", "id,name,amount 7,Anna,5 8.0,Bert,7 3.10,Cara,20 009,Dirk,1 07,Anna,3");
    List<String> second = accounts().subList(5, 10);
    assertEquals(first.subList(0, 2), second.subList(0, 2));
    // Another member of a household, an ambiguous id, and a namesake whose wallet is taken.
    assertEquals(8, Set.copyOf(accounts()).size());
    assertEquals(List.of(), credit("b", "b", "id,name,amount 07,Anna,3 7,Anna,5"));
    credit("c", "c", "id,name,amount 7,Anna,2 07,Anna,4");
    assertEquals(List.of(second.getFirst(), second.getLast()), accounts().subList(10, 12));
  }

  private List<String> accounts() throws Exception {
    return ledger.after(0, 100).stream().map(each -> each.credit().account()).toList();
  }

  @Test
  void anIdStoredInItsLegacyFormKeepsItsKeyAndWallet() throws Exception {
    credit("a.xlsx", null, "id,name,amount 0001.101,Anna,5 0001.102,Bert,6 3,Cara,20");
    List<BookedCredit> paid = ledger.after(0, 100);
    String list = "id,name,amount 1.101,Anna,5 1.102,Bert,7 3,Cara,20";
    assertEquals(List.of(), credit("a.xlsx", null, list));
    assertRefused("b.csv", "id,name,amount 1.101,Anna,5 4,Dirk,8 5,Eve,9", "--batch \"a.xlsx\"");

    assertEquals(List.of(5L), credit("b.csv", "next", "id,name,amount 1.101,Anna,5"));
    Credit next = ledger.after(0, 100).getLast().credit();
    assertEquals("next: 1.101", next.requestId());
    assertEquals(paid.getFirst().credit().account(), next.account());

    assertEquals(List.of(), credit("b.csv", "next", "id,name,amount 1.101,Anna,5"));
    assertEquals(List.of(5L), credit("b.csv", "third", "id,name,amount 1.101,Anna,5"));
    assertEquals(next.account(), ledger.after(0, 100).getLast().credit().account());

    restore(paid);
    assertRefused("c.csv", list, "recovered from the mesh");
    assertEquals(List.of(), credit("a.xlsx", null, list));
  }

  @Test
  void idsRenumberedSinceARecoveredListAreRefused() throws Exception {
    new RecoveryRepository(ledger)
        .adopt(List.of(new MeshPayment(B, 0, CreditOrderId.of("a.csv: 1"), A, "EUR", 20, 1, "r")));
    String grown = "id,address,amount 1,@A,50 2,@A,20";
    List<BookedCredit> before = ledger.after(0, 100);
    assertThrows(CommandFailure.class, () -> credit("a.csv", "a.csv", grown));
    assertEquals(before, ledger.after(0, 100));
    assertEquals(List.of(), credit("a.csv", null, "id,address,amount 1,@A,20"));
    assertEquals(List.of(50L), credit("a.csv", null, "id,address,amount 2,@A,50 1,@A,20"));
  }

  @Test
  void renumberedIdsAreRefused() throws Exception {
    credit("a.csv", null, "id,name,amount 1,Anna,5 2,Bert,6");
    assertRefused("a.csv", "id,name,amount 1,Zoe,4 2,Anna,5 3,Bert,6", "under the id 1");
    assertEquals(List.of(5L), credit("a.csv", null, "id,name,amount 1,Anna,5 2,Bert,6 3,Anna,5"));
  }

  @Test
  void lostWalletsReturnToTheirOwnersAndDoNotPay() throws Exception {
    credit("a.csv", null, "name,amount Anna,5");
    StagedDirectory.deleteTree(folder.resolve(wallets));
    credit("b.csv", null, "name,amount Anna,6");
    wallets = "other";
    credit("c.csv", null, "name,amount Anna,7");
    StagedDirectory.deleteTree(folder.resolve(wallets));
    assertEquals(List.of(), credit("c.csv", null, "name,amount Anna,7"));

    Path found = folder.resolve("found");
    assertEquals(3, derived().recover(found));

    List<String> addresses = new ArrayList<>();
    for (String each :
        List.of("/replaced-1" + folder + "/wallets", folder + "/wallets", folder + "/other")) {
      try (Stream<Path> files = Files.list(Path.of(found + each));
          DiskWalletStorage storage =
              new DiskWalletStorage(
                  files
                      .filter(file -> file.toString().endsWith(".wallet"))
                      .findFirst()
                      .orElseThrow())) {
        assertTrue(Wallet.view(storage).isExported());
        addresses.add(Address.format(Wallet.view(storage).account()));
      }
    }
    assertEquals(3, Set.copyOf(addresses).size());
    assertEquals(accounts(), addresses);
    assertThrows(FileAlreadyExistsException.class, () -> derived().recover(found));

    wallets = found + "" + folder + "/other";
    assertEquals(List.of(8L), credit("d.csv", null, "name,amount Anna,8"));
    assertEquals(addresses.getLast(), ledger.after(0, 100).getLast().credit().account());
  }
}
