package io.meshpay.site.desk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.desk.DeskRefusal.Code;
import io.meshpay.site.desk.Operation.Kind;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class DeskTest {
  private static final String VISITOR = TestNode.address(1);
  private static final String CASH = Secrets.cashRecipient("00".repeat(16));
  private static final Cashier ANNA = new Cashier("anna", TestNode.USD, 10_000, "a");
  private static final Cashier BEN = new Cashier("ben", TestNode.USD, 10_000, "b");
  private static final CardHolder SCANNED = holder(FakeCard.CODE, "", "");

  @TempDir private Path directory;
  private TestNode node;
  private FakeGateway gateway;
  private GatewayClient client;
  private Desk desk;
  private Committee committee = TestNode.COMMITTEE;
  private @Nullable String balanceCap;
  private int keys;

  @BeforeEach
  void open() throws Exception {
    node = new TestNode(directory);
    gateway = node.gateway;
    client = GatewayClient.open(new WebConfig.Gateway(gateway.origin(), node.tokenFile(), null));
    desk = deskIn(directory);
  }

  @AfterEach
  void close() throws Exception {
    desk.close();
    client.close();
    node.close();
  }

  @Test
  void aTopUpIsCreditedOnceAndNamesItsCashier() throws Exception {
    Operation topUp = topUp(ANNA, 1_250);
    assertFalse(desk.topUp(ANNA, topUp).isRepeat());
    assertTrue(desk.topUp(ANNA, topUp).isRepeat());
    assertRefused(
        Code.KEY_REUSED,
        () ->
            desk.topUp(
                BEN,
                new Operation(Kind.TOP_UP, topUp.key(), "ben", VISITOR, TestNode.USD, 1_250, 0)));
    assertEquals(1, gateway.credits.size());
    assertEquals("cashier anna", gateway.credits.getFirst().path("name").asString());
    assertEquals("12.50", gateway.credits.getFirst().path("amount").asString());
  }

  @Test
  void theLimitSurvivesClosingAndRestartAndSlidesAfter24Hours() throws Exception {
    desk.topUp(ANNA, topUp(ANNA, 6_000));
    node.clockMillis.addAndGet(LedgerFollower.WINDOW_MILLIS - 1);
    desk.closeShift(ANNA, closing(ANNA));
    restart(journal());
    assertRefused(Code.LIMIT_EXCEEDED, () -> desk.topUp(ANNA, topUp(ANNA, 4_001)));
    desk.topUp(ANNA, topUp(ANNA, 4_000));
    assertEquals(10_000, desk.standing(BEN).remaining());
    node.clockMillis.incrementAndGet();
    assertEquals(6_000, desk.standing(ANNA).remaining());
  }

  @Test
  void concurrentTopUpsCannotExceedTheLimitTogether() throws Exception {
    List<Callable<Desk.Completed>> calls = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      Operation topUp = topUp(ANNA, 3_000);
      calls.add(() -> desk.topUp(ANNA, topUp));
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertEquals(12, threads.invokeAll(calls).size());
    }
    assertEquals(3, gateway.credits.size());
  }

  @Test
  void anUnresolvedTopUpHoldsItsShareOfTheLimitAndKeepsTheShiftOpen() throws Exception {
    Operation topUp = topUp(ANNA, 7_000);
    gateway.refusesPosts = true;
    assertThrows(GatewayException.class, () -> desk.topUp(ANNA, topUp));
    gateway.refusesPosts = false;
    node.clockMillis.addAndGet(2 * LedgerFollower.WINDOW_MILLIS);
    assertEquals(3_000, desk.standing(ANNA).remaining());
    assertRefused(Code.SHIFT_UNRESOLVED, () -> desk.closeShift(ANNA, closing(ANNA)));

    desk.topUp(ANNA, topUp);
    Operation closing = closing(ANNA);
    desk.closeShift(ANNA, closing);
    desk.topUp(ANNA, topUp(ANNA, 100));
    assertTrue(desk.closeShift(ANNA, closing).isRepeat());
    assertEquals(BigInteger.valueOf(7_000), desk.shiftClosedBy(ANNA, closing).total(Kind.TOP_UP));
    assertEquals(BigInteger.valueOf(100), desk.standing(ANNA).shift().total(Kind.TOP_UP));
  }

  @Test
  void aLostJournalNeitherResetsTheLimitNorRefusesARetry() throws Exception {
    for (int i = 0; i < GatewayClient.PAGE_ENTRIES_MAX + 5; i++) {
      gateway.book(
          Output.object()
              .put("id", "bank " + i)
              .put("name", "")
              .put("token", "USD")
              .put("amount", "1.00"));
    }
    Operation topUp = topUp(ANNA, 9_000);
    desk.topUp(ANNA, topUp);
    restart(new byte[0]);
    assertEquals(9_000, desk.standing(ANNA).unjournaled().getFirst().amount());
    assertRefused(Code.LIMIT_EXCEEDED, () -> desk.topUp(ANNA, topUp(ANNA, 1_001)));
    assertTrue(desk.topUp(ANNA, topUp).isRepeat());
    assertEquals(1_000, desk.standing(ANNA).remaining());
  }

  @Test
  void twoNodesShareTheLimitAndPayAWithdrawalOnce() throws Exception {
    gateway.withdraw(VISITOR, 3, CASH, "payable");
    try (Desk other = deskIn(Files.createDirectory(directory.resolve("other")))) {
      other.topUp(ANNA, topUp(ANNA, 9_000));
      assertRefused(Code.LIMIT_EXCEEDED, () -> desk.topUp(ANNA, topUp(ANNA, 1_001)));

      Operation slower = cashOut(ANNA, 3);
      gateway.refusesPosts = true;
      assertThrows(GatewayException.class, () -> desk.cashOut(slower, CASH));
      gateway.refusesPosts = false;
      other.cashOut(cashOut(BEN, 3), CASH);
      assertEquals(
          Code.NOT_PAYABLE,
          assertThrows(DeskRefusal.class, () -> desk.cashOut(slower, CASH)).code());
      assertEquals(List.of(), desk.standing(ANNA).shift().entries());
      assertTrue(
          gateway.withdrawals.getFirst().path("reference").asString().endsWith("cashier ben"));
    }
  }

  @Test
  void onlyAPayableCashWithdrawalOutsideBankOrdersIsHandedOut() throws Exception {
    gateway.withdraw(VISITOR, 0, "DE02120300000000202051", "payable");
    gateway.withdraw(VISITOR, 1, CASH, "payable").put("order", "MP-1");
    gateway.withdraw(VISITOR, 2, CASH, "payable").put("token", "BEANS").put("amount", "500");
    gateway.withdraw(VISITOR, 3, CASH, "payable").put("amount", "4.00");
    gateway.withdraw(TestNode.address(2), 4, CASH, "payable");
    for (String status : List.of("pending", "held", "contradicted", "paid", "voided")) {
      gateway.withdraw(VISITOR, gateway.withdrawals.size(), CASH, status);
    }
    for (int i = 0; i <= gateway.withdrawals.size(); i++) {
      Operation cashOut = cashOut(ANNA, i);
      assertRefused(Code.NOT_PAYABLE, () -> desk.cashOut(cashOut, CASH));
    }
  }

  @Test
  void onlyThePickupSecretCollectsAWithdrawal() throws Exception {
    assertEquals("cash:374708fff7719dd5979ec875d56cd228", CASH);
    gateway.withdraw(VISITOR, 0, CASH, "payable");
    gateway.withdraw(VISITOR, 1, "cash", "payable");
    for (String wrong : List.of("", Secrets.cashRecipient(CASH.substring("cash:".length())))) {
      assertEquals(List.of(), desk.cashWithdrawals(ANNA, VISITOR, wrong));
      assertRefused(Code.NOT_PAYABLE, () -> desk.cashOut(cashOut(ANNA, 0), wrong));
      assertRefused(Code.NOT_PAYABLE, () -> desk.cashOut(cashOut(ANNA, 1), wrong));
    }
    Operation cashOut = cashOut(ANNA, 0);
    gateway.losesResponse = () -> true;
    assertThrows(GatewayException.class, () -> desk.cashOut(cashOut, CASH));
    gateway.losesResponse = () -> false;
    assertTrue(
        desk.cashOut(cashOut, "").isRepeat(), "another phone finishes it without the secret");
    List<Desk.CashWithdrawal> paid =
        List.of(new Desk.CashWithdrawal(0, 500, "paid", "anna", node.clockMillis.get()));
    assertEquals(paid, desk.cashWithdrawals(BEN, VISITOR, CASH));
    restart(new byte[0]);
    assertEquals(
        paid, desk.cashWithdrawals(BEN, VISITOR, CASH), "the ledger also names the cashier");
  }

  @Test
  void aTopUpIsListedUntilItArrivesAcrossShiftsAndRestarts() throws Exception {
    desk.topUp(ANNA, topUp(ANNA, 100));
    gateway.paysCredits = false;
    JournalEntry waiting = desk.topUp(ANNA, topUp(ANNA, 200)).entry();
    desk.closeShift(ANNA, closing(ANNA));
    node.clockMillis.addAndGet(2 * LedgerFollower.WINDOW_MILLIS);
    restart(journal());
    assertEquals(List.of(waiting), desk.notArrived(ANNA, 20));
    assertEquals(List.of(), desk.notArrived(BEN, 20));

    gateway.credits.getLast().put("status", "paid_out");
    assertEquals(List.of(), desk.notArrived(ANNA, 20));
  }

  @Test
  void replayReportsACashOutThatTheLedgerShowsAsPaidBySomeoneElse() throws Exception {
    gateway.withdraw(VISITOR, 3, CASH, "payable");
    desk.cashOut(cashOut(ANNA, 3), CASH);
    assertEquals(ExitCode.DONE, node.run(new CashierCommand(), "replay").exitCode());

    gateway.withdrawals.getFirst().put("reference", "treasurer");
    TestNode.Run replay = node.run(new CashierCommand(), "replay");
    assertEquals(ExitCode.REFUSED, replay.exitCode());
    String problem = replay.json().path("problems").path(0).asString();
    assertTrue(problem.contains("paid twice") && problem.contains("'treasurer'"), problem);
  }

  @Test
  void aRestoredLedgerGetsItsTopUpsBackAndNoSecondCashOut() throws Exception {
    desk.topUp(ANNA, topUp(ANNA, 2_000));
    gateway.withdraw(VISITOR, 3, CASH, "payable");
    desk.cashOut(cashOut(ANNA, 3), CASH);
    assertEquals(8_000, desk.standing(ANNA).remaining());

    gateway.credits.clear();
    gateway.book(
        Output.object()
            .put("id", "desk:elsewhere")
            .put("name", "cashier anna")
            .put("token", "USD")
            .put("amount", "10.00"));
    gateway.withdrawals.clear();
    gateway.withdraw(VISITOR, 4, CASH, "payable");
    gateway.withdraw(VISITOR, 3, CASH, "payable");
    assertEquals(7_000, desk.standing(ANNA).remaining());
    assertRefused(Code.NOT_PAYABLE, () -> desk.cashOut(cashOut(BEN, 3), CASH));
    desk.cashOut(cashOut(BEN, 4), CASH);

    gateway.withdrawals.get(1).put("status", "held");
    BigInteger expected = desk.standing(ANNA).shift().expected();
    assertEquals(BigInteger.valueOf(1_500), expected);
    assertEquals(1, desk.missingInLedger().size());

    for (int run = 0; run < 2; run++) {
      TestNode.Run replay = node.run(new CashierCommand(), "replay");
      assertEquals(ExitCode.DONE, replay.exitCode());
      assertEquals(1 - run, replay.json().path("cashOuts").asInt());
      assertTrue(gateway.withdrawals.get(1).path("reference").asString().endsWith("cashier anna"));
      assertEquals(2, gateway.credits.size());
    }
    assertEquals(List.of(), desk.missingInLedger());
    assertEquals(expected, desk.standing(ANNA).shift().expected());
  }

  @Test
  void aRecoveredCreditCountsAsMissingOnlyUntilItHasItsIdAgain() throws Exception {
    Operation topUp = topUp(ANNA, 2_000);
    desk.topUp(ANNA, topUp);
    desk.topUp(ANNA, topUp(ANNA, 100));
    gateway.credits.getFirst().put("id", "recovered: gateway-1/0");
    restart(journal());
    assertEquals(topUp, desk.missingInLedger().getFirst().operation());
    gateway.credits.getFirst().put("id", topUp.ledgerId());
    assertEquals(List.of(), desk.missingInLedger());
  }

  @Test
  void replayReportsACashOutThatABankOrderContains() throws Exception {
    gateway.withdraw(VISITOR, 3, CASH, "payable");
    desk.cashOut(cashOut(ANNA, 3), CASH);
    gateway.withdrawals.clear();
    assertTrue(desk.replay().problems().getFirst().contains("--payer " + VISITOR));
    gateway.withdraw(VISITOR, 3, CASH, "payable").put("order", "MP-1");
    assertTrue(desk.replay().problems().getFirst().contains("paid twice"));
  }

  @Test
  void theCapCountsPaidBookedAndUnresolvedTopUpsOfAllCashiers() throws Exception {
    capBalancesAt("50.00");
    desk.topUp(ANNA, topUp(ANNA, 1_000));
    gateway.paysCredits = false;
    desk.topUp(BEN, topUp(BEN, 1_000));
    Operation neverBooked = topUp(ANNA, 1_000);
    gateway.refusesPosts = true;
    assertThrows(GatewayException.class, () -> desk.topUp(ANNA, neverBooked));
    gateway.refusesPosts = false;
    gateway.losesResponse = () -> true;
    assertThrows(GatewayException.class, () -> desk.topUp(ANNA, topUp(ANNA, 1_000)));
    gateway.losesResponse = () -> false;

    assertRefused(Code.CAP_EXCEEDED, () -> desk.topUp(BEN, topUp(BEN, 1_001)));
    Operation last = topUp(BEN, 1_000);
    desk.topUp(BEN, last);
    desk.topUp(ANNA, neverBooked);
    restart(new byte[0]);
    assertTrue(desk.topUp(BEN, last).isRepeat(), "a retry is not refused because of itself");
    assertEquals(5, gateway.credits.size());
  }

  @Test
  void twoCashiersAtOnceCannotPassTheCap() throws Exception {
    capBalancesAt("50");
    gateway.paysCredits = false;
    List<Callable<Desk.Completed>> calls = new ArrayList<>();
    for (Cashier cashier : List.of(ANNA, BEN, ANNA, BEN, ANNA, BEN)) {
      Operation topUp = topUp(cashier, 2_000);
      calls.add(() -> desk.topUp(cashier, topUp));
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertEquals(6, threads.invokeAll(calls).size());
    }
    assertEquals(2, gateway.credits.size());
  }

  @Test
  void withoutABalanceACappedDeskBooksNothing() throws Exception {
    capBalancesAt("50");
    gateway.hasSite = false;
    assertThrows(GatewayException.class, () -> desk.topUp(ANNA, topUp(ANNA, 100)));
    assertEquals(List.of(), desk.entries());
    assertEquals(List.of(), gateway.credits);
  }

  @Test
  void afterSalesHaveEndedTheDeskFinishesTopUpsAndPaysOut() throws Exception {
    gateway.hasSite = true;
    Operation started = topUp(ANNA, 100);
    gateway.refusesPosts = true;
    assertThrows(GatewayException.class, () -> desk.topUp(ANNA, started));
    gateway.refusesPosts = false;
    gateway.hasSalesEnded = true;
    assertRefused(Code.SALES_ENDED, () -> desk.topUp(ANNA, topUp(ANNA, 100)));
    desk.topUp(ANNA, started);
    gateway.withdraw(VISITOR, 0, CASH, "payable");
    desk.cashOut(cashOut(ANNA, 0), CASH);
    assertEquals(BigInteger.valueOf(-400), desk.standing(ANNA).shift().expected());
  }

  @Test
  void aCorrectionNeedsTheVisitorsWithdrawalForThatTopUpAndCountsOnce() throws Exception {
    Operation topUp = topUp(ANNA, 1_200);
    Operation other = topUp(ANNA, 1_000);
    desk.topUp(ANNA, topUp);
    desk.topUp(ANNA, other);
    assertRefused(
        Code.NOT_PAYABLE, () -> desk.correct(correction(ANNA, topUp, 0), CardHolder.NONE));
    String recipient = Secrets.correctionRecipient(topUp.key());
    for (int number = 0; number < 3; number++) {
      gateway.withdraw(VISITOR, number, recipient, "payable");
    }
    gateway.withdraw(VISITOR, 3, CASH, "payable");
    gateway.withdraw(VISITOR, 4, recipient, "pending");
    assertRefused(
        Code.NOT_PAYABLE, () -> desk.correct(correction(ANNA, topUp, 3), CardHolder.NONE));
    assertRefused(
        Code.NOT_PAYABLE, () -> desk.correct(correction(ANNA, topUp, 4), CardHolder.NONE));
    assertRefused(
        Code.NOT_PAYABLE, () -> desk.correct(correction(ANNA, other, 0), CardHolder.NONE));
    assertRefused(Code.NOT_PAYABLE, () -> desk.cashOut(cashOut(ANNA, 0), ""));
    assertRefused(
        Code.NOT_CORRECTABLE, () -> desk.correct(correction(BEN, topUp, 0), CardHolder.NONE));
    assertRefused(
        Code.NOT_CORRECTABLE,
        () -> desk.correct(correction(ANNA, topUp(ANNA, 500), 0), CardHolder.NONE));

    Operation correction = correction(ANNA, topUp, 0);
    gateway.losesResponse = () -> true;
    assertThrows(GatewayException.class, () -> desk.correct(correction, CardHolder.NONE));
    gateway.losesResponse = () -> false;
    restart(journal());
    assertRefused(Code.SHIFT_UNRESOLVED, () -> desk.closeShift(ANNA, closing(ANNA)));
    assertTrue(desk.correct(correction, CardHolder.NONE).isRepeat());
    assertTrue(desk.correct(correction, CardHolder.NONE).isRepeat());
    assertRefused(
        Code.NOT_PAYABLE, () -> desk.correct(correction(ANNA, topUp, 0), CardHolder.NONE));
    assertEquals(
        correction.ledgerReference(), gateway.withdrawals.getFirst().path("reference").asString());
    assertEquals(BigInteger.valueOf(1_700), desk.standing(ANNA).shift().expected());
    assertEquals(8_300, desk.standing(ANNA).remaining());

    desk.correct(correction(ANNA, topUp, 1), CardHolder.NONE);
    assertRefused(
        Code.NOT_CORRECTABLE, () -> desk.correct(correction(ANNA, topUp, 2), CardHolder.NONE));
    assertEquals(
        new Desk.PastTopUp(desk.entries().getFirst(), 0, 1_000, null),
        desk.topUpsOf(VISITOR, TestNode.USD, 20).getLast());
  }

  @Test
  void correctingAnOldTopUpDoesNotRaiseTheLimit() throws Exception {
    Operation old = topUp(ANNA, 500);
    desk.topUp(ANNA, old);
    node.clockMillis.addAndGet(LedgerFollower.WINDOW_MILLIS);
    desk.topUp(ANNA, topUp(ANNA, 1_000));
    gateway.withdraw(VISITOR, 0, Secrets.correctionRecipient(old.key()), "payable");
    desk.correct(correction(ANNA, old, 0), CardHolder.NONE);
    assertEquals(9_000, desk.standing(ANNA).remaining());
  }

  @Test
  void lostResponsesAndCrashesAtAnyByteMoveMoneyOnce() throws Exception {
    SplittableRandom random = Seed.splittable();
    SplittableRandom losses = random.split();
    gateway.losesResponse = losses::nextBoolean;
    int rounds = 12;
    for (int i = 0; i < rounds; i++) {
      gateway.withdraw(VISITOR, i, CASH, "payable");
      for (Operation operation : List.of(topUp(ANNA, 100), cashOut(ANNA, i))) {
        int durableBytes = journal().length;
        var _ = attempt(operation);
        restart(Arrays.copyOf(journal(), random.nextInt(durableBytes, journal().length + 1)));
        while (!attempt(operation)) {
          assertEquals(1, desk.standing(ANNA).shift().unresolved().size());
        }
      }
    }
    assertEquals(rounds, gateway.credits.size());
    Shift shift = desk.standing(ANNA).shift();
    assertEquals(BigInteger.valueOf(100L * rounds), shift.total(Kind.TOP_UP));
    assertEquals(BigInteger.valueOf(500L * rounds), shift.total(Kind.CASH_OUT));
  }

  @Test
  void nothingIsSentOnceTheJournalHasBeenMovedAway() throws Exception {
    Files.move(directory.resolve(DeskJournal.FILE), directory.resolve("aside"));
    assertThrows(IOException.class, () -> desk.topUp(ANNA, topUp(ANNA, 100)));
    assertEquals(List.of(), gateway.credits);
  }

  @Test
  void aCorruptJournalIsRefusedAndLeftAsItIs() throws Exception {
    desk.topUp(ANNA, topUp(ANNA, 100));
    desk.close();
    byte[] intact = journal();
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 300; round++) {
      byte[] corrupt = intact.clone();
      // Without the last line feed, the last line would count as torn.
      corrupt[random.nextInt(corrupt.length - 1)] ^= (byte) random.nextInt(1, 256);
      Files.write(directory.resolve(DeskJournal.FILE), corrupt);
      assertThrows(OperatorException.class, () -> deskIn(directory));
      assertArrayEquals(corrupt, journal());
    }
  }

  private boolean attempt(Operation operation) throws Exception {
    try {
      var _ =
          operation.kind() == Kind.TOP_UP
              ? desk.topUp(ANNA, operation)
              : desk.cashOut(operation, CASH);
      return true;
    } catch (GatewayException _) {
      return false;
    }
  }

  @Test
  void theJournalOutlivesACommitteeChange() throws Exception {
    Operation topUp = topUp(ANNA, 1_250);
    assertFalse(desk.topUp(ANNA, topUp).isRepeat());
    committee =
        TestCommittee.of(1).withGateways(TestCommittee.key(9).publicKey()).next().committee();
    restart(journal());
    assertTrue(desk.topUp(ANNA, topUp).isRepeat());
    assertEquals(1, gateway.credits.size());
  }

  /** Also asserts that the journal and the ledger are unchanged. */
  @Test
  void aCardIsCashedOutOnceWhicheverResponseIsLostAndAfterARestore() throws Exception {
    // The three requests are the check of the holder, the withdrawal and the claim.
    for (int lost = 0; lost < 3; lost++) {
      Operation cashOut = cardCashOut(ANNA, lost);
      AtomicInteger requestsLeft = new AtomicInteger(lost);
      gateway.losesResponse = () -> requestsLeft.getAndDecrement() == 0;
      assertThrows(GatewayException.class, () -> payOut(desk, cashOut, SCANNED));
      restart(journal());
      payOut(desk, cashOut, lost == 0 ? SCANNED : CardHolder.NONE);
      assertTrue(payOut(desk, cashOut, CardHolder.NONE).isRepeat());
    }
    assertEquals(3, gateway.withdrawals.size());
    assertEquals(BigInteger.valueOf(-1_500), desk.standing(ANNA).shift().expected());

    gateway.withdrawals.forEach(each -> each.put("status", "payable").remove("reference"));
    assertEquals(Code.NOT_PAYABLE, refusal(() -> payOut(desk, cardCashOut(BEN, 1), SCANNED)));
    assertEquals(3, node.run(new CashierCommand(), "replay").json().path("cashOuts").asInt());
  }

  @Test
  void ofTwoCashiersWhoHaveScannedACardOnePaysEvenIfItIsBlockedMeanwhile() throws Exception {
    Operation slower = cardCashOut(ANNA, 0);
    gateway.card.withdrawalStatus = "pending";
    assertThrows(GatewayException.class, () -> payOut(desk, slower, SCANNED));
    gateway.withdrawals.getFirst().put("status", "payable");
    gateway.card.isBlocked = true;
    try (Desk other = deskIn(Files.createDirectory(directory.resolve("other")))) {
      payOut(other, cardCashOut(BEN, 0), holder("", "", FakeCard.STUB_CODE));
    }
    assertEquals(Code.NOT_PAYABLE, refusal(() -> payOut(desk, slower, SCANNED)));
    assertEquals(1, gateway.withdrawals.size());
    assertEquals(List.of(), desk.standing(ANNA).shift().entries());
  }

  @Test
  void aCashOutThatTheGatewayDidNotSignEndsForGood() throws Exception {
    Operation cashOut = cardCashOut(ANNA, 0);
    gateway.card.hasQuorum = false;
    assertEquals(Code.NOT_SIGNED, refusal(() -> payOut(desk, cashOut, SCANNED)));
    gateway.card.hasQuorum = true;
    assertRefused(Code.NOT_PAYABLE, () -> payOut(desk, cashOut, SCANNED));
    assertEquals(List.of(), gateway.withdrawals);
    assertEquals(List.of(), desk.standing(ANNA).shift().entries());
  }

  @Test
  void aSaleSinceTheScanRefusesACardsCashOut() throws Exception {
    gateway.card.nextSequenceNumber.set(1);
    assertEquals(Code.NOT_PAYABLE, refusal(() -> payOut(desk, cardCashOut(ANNA, 0), SCANNED)));
    assertEquals(List.of(), gateway.withdrawals);
    assertEquals(List.of(), desk.standing(ANNA).shift().entries());
  }

  @Test
  void anyoneCanBlockACardButOnlyItsHolderCanDoMore() throws Exception {
    gateway.card.pin = "2468";
    CardHolder serialOnly = holder("", "2468", "");
    CardHolder withPin = holder(FakeCard.CODE, "2468", "");
    Operation cashOut = cardCashOut(ANNA, 0);
    assertRefused(Code.HOLDER_UNPROVEN, () -> payOut(desk, cashOut, SCANNED));
    assertRefused(Code.HOLDER_UNPROVEN, () -> payOut(desk, cashOut, serialOnly));
    assertRefused(Code.WRONG_PIN, () -> payOut(desk, cashOut, holder(FakeCard.CODE, "1", "")));
    assertRefused(Code.WRONG_STUB_CODE, () -> payOut(desk, cashOut, holder("", "", "1")));
    assertRefused(
        Code.HOLDER_UNPROVEN, () -> payOut(desk, cashOut.onCard("9".repeat(12)), withPin));
    assertRefused(
        Code.UNKNOWN_CARD, () -> payOut(desk, cashOut(ANNA, 0).onCard(FakeCard.SERIAL), withPin));
    assertEquals(List.of(), gateway.withdrawals);

    desk.changeCard(onCard(Kind.CARD_BLOCK, ANNA, 0, 0), serialOnly, "");
    Operation unblock = onCard(Kind.CARD_UNBLOCK, ANNA, 0, 0);
    assertRefused(Code.HOLDER_UNPROVEN, () -> desk.changeCard(unblock, withPin, ""));
    assertRefused(Code.CARD_BLOCKED, () -> desk.topUp(ANNA, onCard(Kind.TOP_UP, ANNA, 100, 0)));
    desk.changeCard(unblock, holder("", "", FakeCard.STUB_CODE), "");
    assertFalse(gateway.card.isBlocked);
  }

  @Test
  void aChangeOfThePinIsRepeatedWithTheOldOneAndLeavesNoSecretInTheJournal() throws Exception {
    gateway.card.pin = "24682468";
    CardHolder holder = holder(FakeCard.CODE, "24682468", "");
    Operation change = onCard(Kind.CARD_PIN, ANNA, 0, 0);
    gateway.losesResponse = () -> gateway.card.pin.equals("13571357");
    assertThrows(GatewayException.class, () -> desk.changeCard(change, holder, "13571357"));
    gateway.losesResponse = () -> false;
    restart(journal());
    assertFalse(desk.changeCard(change, holder, "13571357").isRepeat());
    assertTrue(desk.changeCard(change, holder, "13571357").isRepeat());
    String journal = Files.readString(directory.resolve(DeskJournal.FILE));
    assertFalse(Stream.of(FakeCard.CODE, "24682468", "13571357").anyMatch(journal::contains));
  }

  @Test
  void anInterruptedCorrectionOfACardIsNotPaidOutAsCash() throws Exception {
    Operation topUp = onCard(Kind.TOP_UP, ANNA, 800, 0);
    desk.topUp(ANNA, topUp);
    Operation correction = cardCorrection(topUp, 0);
    gateway.refusesPosts = true;
    assertThrows(GatewayException.class, () -> desk.correct(correction, SCANNED));
    gateway.refusesPosts = false;
    assertEquals(Code.NOT_PAYABLE, refusal(() -> payOut(desk, cardCashOut(BEN, 0), SCANNED)));
    desk.correct(correction, CardHolder.NONE);
    assertRefused(Code.NOT_CORRECTABLE, () -> desk.correct(cardCorrection(topUp, 1), SCANNED));
    assertEquals(1, gateway.withdrawals.size());
    assertEquals(BigInteger.valueOf(300), desk.standing(ANNA).shift().expected());
  }

  private void assertRefused(Code code, Executable request) throws IOException {
    byte[] journal = journal();
    String ledger = gateway.credits + " " + gateway.withdrawals;
    assertEquals(code, assertThrows(DeskRefusal.class, request).code());
    assertArrayEquals(journal, journal());
    assertEquals(ledger, gateway.credits + " " + gateway.withdrawals);
  }

  private static CardHolder holder(String code, String pin, String stubCode) {
    return new CardHolder(code, FakeCard.SERIAL, "", pin, stubCode);
  }

  private static Desk.Completed payOut(Desk at, Operation cashOut, CardHolder holder)
      throws Exception {
    return at.cashOutCard(cashOut, holder, Secrets.CARD_RECIPIENT);
  }

  /** For a refusal that the journal records. */
  private static Code refusal(Executable operation) {
    return assertThrows(DeskRefusal.class, operation).code();
  }

  private Operation onCard(Kind kind, Cashier cashier, long amount, long sequenceNumber) {
    return new Operation(
        kind,
        newKey(),
        cashier.name(),
        FakeCard.ADDRESS,
        TestNode.USD,
        amount,
        sequenceNumber,
        "",
        "",
        null,
        FakeCard.SERIAL);
  }

  private Operation cardCashOut(Cashier cashier, long sequenceNumber) {
    return onCard(Kind.CASH_OUT, cashier, 500, sequenceNumber);
  }

  private Operation cardCorrection(Operation topUp, long sequenceNumber) {
    return correction(ANNA, topUp, sequenceNumber).onCard(FakeCard.SERIAL);
  }

  private Desk deskIn(Path nodeDirectory) throws Exception {
    return new Desk(
        DeskJournal.open(nodeDirectory, committee),
        client,
        new TopUpPolicy(client.connection(), balanceCap, null),
        () -> committee,
        node.clockMillis::get);
  }

  private byte[] journal() throws IOException {
    return Files.readAllBytes(directory.resolve(DeskJournal.FILE));
  }

  private void restart(byte[] journal) throws Exception {
    desk.close();
    Files.write(directory.resolve(DeskJournal.FILE), journal);
    desk = deskIn(directory);
  }

  private Operation topUp(Cashier cashier, long amount) {
    return new Operation(Kind.TOP_UP, newKey(), cashier.name(), VISITOR, TestNode.USD, amount, 0);
  }

  private Operation cashOut(Cashier cashier, long sequenceNumber) {
    return new Operation(
        Kind.CASH_OUT, newKey(), cashier.name(), VISITOR, TestNode.USD, 500, sequenceNumber);
  }

  private Operation correction(Cashier cashier, Operation topUp, long sequenceNumber) {
    return new Operation(
        Kind.CORRECTION,
        newKey(),
        cashier.name(),
        topUp.address(),
        TestNode.USD,
        500,
        sequenceNumber,
        topUp.key(),
        "",
        null,
        "");
  }

  private void capBalancesAt(String amount) throws Exception {
    gateway.hasSite = true;
    balanceCap = amount;
    restart(journal());
  }

  private Operation closing(Cashier cashier) {
    return new Operation(Kind.CLOSE_SHIFT, newKey(), cashier.name(), "", TestNode.USD, 0, 0);
  }

  private String newKey() {
    return "%032x".formatted(++keys);
  }
}
