package io.meshpay.site.accounts.custody;

import static io.meshpay.client.net.ScriptedFlows.NO_QUORUM;
import static io.meshpay.client.net.ScriptedFlows.refused;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.ScriptedFlows;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.site.accounts.action.LogCopyFile;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlanTest;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.contract.TillRequest.RefundTerms;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the cases of a custodial account that are rare on a network. Each order is a stall's fee,
 * so the journal shows what was booked.
 */
final class OrderDriverTest {
  private static final CustodialKeys KEYS = CustodialKeys.parse(CustodialKeys.generateSecret());
  private static final String STALL = "tea";
  private static final Signer KEY = KEYS.key(CustodialKeys.STALL_PREFIX + STALL);

  @AutoClose private final InMemoryLedger database = new InMemoryLedger(System::currentTimeMillis);
  private final ScriptedFlows mesh = new ScriptedFlows();
  private Custody site;

  @BeforeEach
  void open(@TempDir Path folder) throws Exception {
    mesh.locked = 1; // A locked amount must not count as funds.
    SitePlan plan =
        new SitePlan(
            "Festival",
            "USD",
            ZoneOffset.UTC,
            LocalTime.NOON,
            "Association",
            "",
            KEYS.fingerprint(),
            List.of(SitePlanTest.stall(STALL, StallSettings.named("Tea"), "till")),
            CardLimits.defaults(2),
            /* balanceCapUnits= */ 0,
            DebtorDetails.NONE,
            /* cardTerminal= */ false,
            /* feeOnTips= */ true,
            RefundTerms.NONE);
    site =
        Custody.open(
            new SiteFiles(plan, KEYS, folder, null, new LogCopyFile(folder.resolve("log"))),
            SiteLedger.of(database.open()),
            new ClientCalls(
                mesh,
                FlowSettings.DEFAULT,
                () -> 0,
                Waiting.ASLEEP,
                ClientCalls.ProgressDisplay.NONE),
            ScriptedFlows.GATEWAY.publicKey(),
            () -> {});
  }

  @Test
  void aPaymentTakesOneQueryAndIsNotRepeated() throws Exception {
    Order paid = pay(10);
    assertEquals(1, mesh.queries);
    assertEquals(paid, pay(10));
    assertEquals(List.of(paid), mesh.submitted);
    assertPaid(10);
    assertFalse(isSuspended());
  }

  @Test
  void aRefusalBeforeSigningLeavesNoRow() throws Exception {
    assertRefused("INSUFFICIENT_BALANCE", () -> pay(1_001));
    assertRefused("INVALID_IBAN", () -> withdraw("DE00 1234 5678 9012 3456 78"));
    mesh.acceptsWithdrawals = false;
    assertThrows(CustodialAccount.NotSignedException.class, () -> withdraw("Anna"));
    assertRows();
    assertEquals(List.of(), mesh.submitted);
  }

  @Test
  void anInterruptedOrderIsSentAgainOrFetched() throws Exception {
    Order first = interrupted(10);
    assertRows("0 signed");
    assertPaid(10);
    Order second = interrupted(20);
    mesh.execute(second);
    assertPaid(10, 20);
    assertEquals(List.of(first, first, second), mesh.submitted);
    assertFalse(isSuspended());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCertificateIsKeptUntilItIsExecuted(boolean isExecutedMeanwhile) throws Exception {
    mesh.onOrder = mesh::certify;
    mesh.onCertificate = each -> mesh.certify(each.order());
    assertThrows(IOException.class, () -> pay(10));
    assertBlocked("0 certified");
    if (isExecutedMeanwhile) {
      mesh.next = 1;
    } else {
      mesh.onCertificate = each -> mesh.execute(each.order());
    }
    assertPaid(10);
  }

  @Test
  void laggingAuthoritiesGetTheWholeHistory() throws Exception {
    for (int units = 1; units <= 3; units++) {
      pay(units);
    }
    mesh.hasHistory = false;
    mesh.onOrder =
        order ->
            mesh.lastEvidence.sent(KEY.publicKey(), 0) == null
                ? refused(ErrorCode.SEQUENCE_TOO_HIGH)
                : mesh.execute(order);
    pay(4);
    assertPaid(1, 2, 3, 4);
  }

  @Test
  void aRefusedOrderIsReplacedUnlessThatSplitsTheVotes() throws Exception {
    mesh.pending.add(interrupted(10));
    mesh.onOrder =
        order -> order.amount() == 1 ? mesh.execute(order) : refused(ErrorCode.ACCOUNTS_FULL);
    assertBlocked("0 signed");
    mesh.pending.clear();
    assertRefused("ACCOUNTS_FULL", () -> pay(20));
    assertRows("0 finished", "1 finished");
    assertEquals(0, feeUnits());
    assertFalse(isSuspended());
  }

  @Test
  void aTemporaryRefusalKeepsTheOrder() throws Exception {
    mesh.onOrder = _ -> refused(ErrorCode.TIMESTAMP_IN_FUTURE);
    assertThrows(IOException.class, () -> pay(10));
    assertBlocked("0 signed");
    assertEquals(1, Set.copyOf(mesh.submitted).size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"executed", "leading", "reported"})
  void anOrderYieldsToThatOfASecondLedger(String how) throws Exception {
    Order own = interrupted(10);
    Order rival = foreign(20, 0);
    switch (how) {
      case "executed" -> mesh.execute(rival);
      case "leading" -> mesh.pending.addAll(List.of(rival, own));
      default ->
          mesh.onOrder =
              order ->
                  order.equals(own)
                      ? new PaymentOutcome.Refused(ErrorCode.CONFLICTING_ORDER, 0, rival)
                      : mesh.execute(order);
    }
    assertPaid(20);
    assertRefused("RESTORE_UNCONFIRMED", () -> pay(10));
    assertRows("0 finished");
  }

  @Test
  void nothingIsSignedWhileACertificateIsMissing() throws Exception {
    for (int number = 0; number < 5; number++) {
      mesh.execute(foreign(number + 1, number));
    }
    mesh.hasHistory = false;
    assertBlocked();
    mesh.hasHistory = true;
    assertPaid(1, 2, 3, 4, 5);
    assertTrue(isSuspended());
  }

  @Test
  void anOrderWhoseOutcomeIsUnknownIsKept() throws Exception {
    mesh.execute(interrupted(10));
    mesh.hasHistory = false;
    mesh.onOrder = _ -> refused(ErrorCode.SEQUENCE_ALREADY_USED);
    assertFails("could pay twice");
    assertRows("0 signed");
    assertFalse(isSuspended());
    mesh.next++;
    assertBlocked("0 signed");
    assertTrue(isSuspended());
  }

  @Test
  void aRestoredLedgerAsksAllAuthoritiesUntilItIsConfirmed() throws Exception {
    site.actions().suspectRollback();
    assertPaid();
    site.actions().record("organiser", ActionKind.CONFIRM_RESTORE, "");
    mesh.hidden.add(foreign(20, 0));
    assertPaid(20);
    assertFalse(isSuspended());
    assertFalse(site.accounts().isUnchecked(CustodialKeys.STALL_PREFIX + STALL));
  }

  @Test
  void aThawNeedsFundsAndIsFinalOnlyOnceExecuted() throws Exception {
    Order own = freeze();
    mesh.balance = 29;
    assertBlocked("0 signed");
    mesh.balance = 30;
    mesh.onOrder = mesh::certify;
    assertBlocked("0 signed", "1 signed");
    mesh.onOrder = mesh::execute;
    assertPaid(10, 20);
    assertEquals(
        own, site.accounts().withStall(STALL, account -> account.certificate(own)).order());
  }

  @ParameterizedTest
  @EnumSource(names = {"THAW_INCOMPLETE", "CONFLICTING_ORDER", "SEVERAL_CARRIED"})
  void aThawThatComesTooLateIsDropped(ErrorCode code) throws Exception {
    Order own = freeze();
    interruptedThaw();
    mesh.execute(own);
    mesh.conflicts = new ConflictOutcome.Spent();
    mesh.onOrder = _ -> refused(code);
    assertPaid(10);
    assertRows("0 finished");
  }

  @Test
  void aThawUnderWayIsFinishedInsteadOfANewOne() throws Exception {
    TransferOrder own = interrupted(10);
    ThawOrder thaw = thaw(own, foreign(20, 0));
    mesh.thaws.add(thaw);
    mesh.onOrder =
        order ->
            order.equals(thaw) || mesh.next > 0
                ? mesh.execute(order)
                : refused(ErrorCode.THAW_PENDING);
    assertPaid(10, 20);
  }

  @Test
  void aThawOfAnEarlierEpochPaysOnlyTheLargestDuplicate() throws Exception {
    TransferOrder own = interrupted(10);
    mesh.execute(thaw(own, duplicate(own, 15)));
    mesh.members = mesh.members.next();
    mesh.onCertificate = _ -> NO_QUORUM;
    assertEquals(15, pay(10).amount());
    assertPaid(15);
    assertEquals(List.of(own), mesh.submitted);
  }

  @Test
  void aWithdrawalIsOpenUntilAGatewayHasEndedIt() throws Exception {
    mesh.isGatewayUp = false;
    assertThrows(IOException.class, () -> withdraw("Anna"));
    assertBlocked("0 certified");
    mesh.isGatewayUp = true;
    WithdrawalOrder order = withdraw("Ben");
    assertEquals(List.of("Anna"), mesh.settled.stream().map(PayoutDetails::text).toList());
    assertEquals(mesh.settled.getFirst().commitment(), order.externalRecipient());
    assertTrue(site.accounts().<Boolean>withStall(STALL, account -> account.isSettled(order)));
  }

  @Test
  void anOpenWithdrawalWithoutAHistoryIsCertifiedAgain() throws Exception {
    mesh.onOrder = _ -> NO_QUORUM;
    assertThrows(IOException.class, () -> withdraw("Anna"));
    mesh.next = 1;
    mesh.onOrder = mesh::execute;
    assertEquals(mesh.submitted.getFirst(), withdraw("Anna"));
    assertEquals(1, mesh.settled.size());
  }

  @Test
  void aWithdrawalThatAThawHasCancelledWasNotMade() throws Exception {
    mesh.onOrder = mesh::certify;
    mesh.onCertificate = each -> mesh.certify(each.order());
    assertThrows(IOException.class, () -> withdraw("Anna"));
    mesh.members = mesh.members.next();
    mesh.execute(thaw(foreign(20, 0)));
    mesh.onCertificate = each -> mesh.execute(each.order());
    assertPaid(20);
    assertEquals(List.of(), mesh.settled);
  }

  @Test
  void anIncompleteThawIsReplacedByOneThatListsEveryOrder() throws Exception {
    freeze();
    refuseOnly(interruptedThaw(), ErrorCode.THAW_INCOMPLETE);
    mesh.hidden.add(foreign(30, 0));
    mesh.balance = 59;
    assertBlocked("0 signed", "1 signed");
    mesh.balance = 60;
    assertPaid(10, 20, 30);
  }

  @Test
  void aThawYieldsToOneWithMoreVotes() throws Exception {
    freeze();
    refuseOnly(interruptedThaw(), ErrorCode.THAW_PENDING);
    mesh.thaws.add(thaw(foreign(20, 0)));
    assertPaid(20);
  }

  @Test
  void aRefusedThawYieldsToAWithdrawalThatCanBeCompleted() throws Exception {
    freeze();
    refuseOnly(interruptedThaw(), ErrorCode.THAW_INCOMPLETE);
    mesh.pending.addFirst(foreignWithdrawal(50));
    mesh.isFrozen = false;
    assertEquals(
        List.of(foreignWithdrawal(50)), site.accounts().withStall(STALL, CustodialAccount::sent));
    assertRows("0 finished");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStalledThawIsKeptUntilACommitteeChange(boolean hasVotes) throws Exception {
    freeze();
    mesh.hidden.add(foreign(30, 0));
    ThawOrder thaw = interruptedThaw();
    refuseOnly(thaw, ErrorCode.THAW_INCOMPLETE);
    mesh.hidden.clear();
    if (hasVotes) {
      mesh.thaws.add(thaw);
    }
    long version = database.version();
    assertFails("committee change");
    assertEquals(version, database.version());

    mesh.members = mesh.members.next();
    mesh.thaws.clear();
    mesh.hidden.add(foreign(40, 0));
    assertPaid(10, 20, 40);
  }

  @Test
  void aThawStillPaysTheOthersIfOneOrderWasExecutedAlone() throws Exception {
    freeze();
    interruptedThaw();
    mesh.execute(foreign(20, 0));
    mesh.onOrder = _ -> refused(ErrorCode.INSUFFICIENT_BALANCE);
    assertBlocked("0 signed", "1 signed");
    mesh.onOrder = mesh::execute;
    assertPaid(10, 20);
  }

  @Test
  void severalCarriedOrdersAreThawedButASingleOneIsNot() throws Exception {
    Order own = interrupted(10);
    mesh.onOrder =
        order -> order.equals(own) ? refused(ErrorCode.SEVERAL_CARRIED) : mesh.execute(order);
    assertFails("disagree");
    assertRows("0 signed");
    mesh.hidden.add(foreign(20, 0));
    assertPaid(10, 20);
  }

  @Test
  void noThawIsSignedWithoutKnowingTheConflicts() throws Exception {
    freeze();
    mesh.conflicts = new ConflictOutcome.NoQuorum(0, 3, List.of());
    assertFails("too few authorities");
    mesh.conflicts = new ConflictOutcome.Spent();
    assertBlocked("0 signed");
  }

  @Test
  void aCommitteeWithoutEpochsIsNotAskedForConflictsOrAThaw() throws Exception {
    mesh.members = TestCommittee.of(1, 1, 1, 1).withGateways(ScriptedFlows.GATEWAY.publicKey());
    mesh.conflicts = new ConflictOutcome.NoQuorum(0, 3, List.of());
    restore();
    assertPaid();
    refuseOnly(freeze(), ErrorCode.ACCOUNTS_FULL);
    assertFails("committee change");
    mesh.isFrozen = false;
    assertFails("ACCOUNTS_FULL");
    assertRows("0 signed");
  }

  @Test
  void conflictingWithdrawalsAreCancelledOnlyOnceTheyHaveNoVotes() throws Exception {
    mesh.pending.addAll(List.of(foreignWithdrawal(50), foreignWithdrawal(60)));
    mesh.isFrozen = true;
    assertFails("committee change");
    assertRows();
    mesh.conflicts = new ConflictOutcome.Found(0, mesh.pending, List.of(), Map.of(), 0);
    pay(10);
    assertRows("0 finished", "1 finished", "2 finished");
    assertEquals(10, feeUnits());
  }

  @Test
  void aThawUnderWayIsFinishedDespiteAWithdrawal() throws Exception {
    TransferOrder own = interrupted(10);
    refuseOnly(own, ErrorCode.THAW_PENDING);
    mesh.hidden.add(foreignWithdrawal(50));
    mesh.thaws.add(thaw(own, foreign(20, 0)));
    assertPaid(10, 20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anExecutedThawIsBookedOnlyOnceItIsFinalAndItsPayeesHaveReceipts(boolean isOwnOrder)
      throws Exception {
    TransferOrder first = isOwnOrder ? interrupted(10) : foreign(10, 0);
    if (!isOwnOrder) {
      mesh.pending.addAll(List.of(first, foreign(20, 0)));
      mesh.isFrozen = true;
      interruptedThaw();
    }
    String row = isOwnOrder ? "0 signed" : "1 signed";
    mesh.execute(thaw(first, foreign(20, 0)));
    mesh.onCertificate = each -> mesh.certify(each.order());
    assertBlocked(row);
    mesh.onCertificate = each -> mesh.execute(each.order());
    mesh.onOrder = mesh::certify;
    assertBlocked(row);
    mesh.onOrder = mesh::execute;
    assertPaid(10, 20);
  }

  @Test
  void onlyAThawThatTheLedgerWaitsForGetsReceipts() throws Exception {
    mesh.execute(thaw(foreign(1, 0)));
    restore();
    assertPaid(1);
    Order first = interrupted(10);
    mesh.execute(first);
    assertPaid(1, 10);
    Order second = interrupted(15);
    mesh.execute(second);
    mesh.execute(thaw(foreign(20, 4)));
    assertPaid(1, 10, 15, 20);
    assertEquals(List.of(first, second), mesh.submitted);
  }

  @Test
  void aMergedDuplicateGetsNoReceipt() throws Exception {
    TransferOrder own = interrupted(10);
    mesh.execute(thaw(own, duplicate(own, 15)));
    assertPaid(15);
    assertEquals(List.of(own), mesh.submitted);
  }

  @Test
  void aLaggingQuorumGetsTheLastCertificateBeforeItsBalanceCounts() throws Exception {
    pay(10);
    mesh.next = 0;
    mesh.onCertificate = _ -> refused(ErrorCode.OVERLOADED);
    assertFails("OVERLOADED");
    assertRows("0 finished");
  }

  @Test
  void differingAnswersProveOnlyTheExecutionOfAnEarlierEpoch() throws Exception {
    mesh.onOrder = mesh::certify;
    mesh.onCertificate = each -> mesh.certify(each.order());
    assertBlocked("0 certified");
    mesh.next = 1;
    mesh.isAgreed = false;
    assertBlocked("0 certified");
    mesh.members = mesh.members.next();
    assertPaid(7);
  }

  @Test
  void aPendingOrderProvesThatEarlierNumbersAreUsed() throws Exception {
    mesh.pending.add(foreign(20, 1));
    assertFails("could pay twice");
    assertRows("1 signed");
    assertEquals(List.of(), mesh.submitted);
    assertTrue(isSuspended());
  }

  @Test
  void aVoteForAUsedNumberIsNeitherAdoptedNorSent() throws Exception {
    Order first = pay(10);
    mesh.pending.add(foreign(5, 0));
    Order second = interrupted(20);
    assertPaid(10, 20);
    assertEquals(List.of(first, second, second), mesh.submitted);
    assertFalse(isSuspended());
  }

  @Test
  void aReportedRivalDoesNotDisplaceTheLeadingOrder() throws Exception {
    Order own = interrupted(10);
    mesh.pending.add(foreign(20, 0));
    mesh.onOrder =
        order ->
            order.equals(own)
                ? mesh.execute(order)
                : new PaymentOutcome.Refused(ErrorCode.CONFLICTING_ORDER, 0, own);
    assertBlocked("0 signed");
  }

  @Test
  void aPlaceholderNeedsABalanceAndAQuorumThatHasNotVoted() throws Exception {
    Order own = interrupted(10);
    refuseOnly(own, ErrorCode.INSUFFICIENT_BALANCE);
    mesh.pending.add(own);
    mesh.conflicts = new ConflictOutcome.Found(0, mesh.pending, List.of(), Map.of(own, 1L), 1);
    mesh.balance = 0;
    assertBlocked("0 signed");
    mesh.balance = 1;
    assertRefused("INSUFFICIENT_BALANCE", () -> pay(10));
    assertRows("0 finished");
    assertEquals(0, feeUnits());
  }

  @Test
  void onlyARestoredAccountWaitsForAnAnswerAboutConflicts() throws Exception {
    mesh.conflicts = new ConflictOutcome.Spent();
    assertPaid();
    restore();
    assertBlocked();
    assertTrue(site.accounts().isUnchecked(CustodialKeys.STALL_PREFIX + STALL));
  }

  @Test
  void aCertificateBeyondTheQuorumsStateIsNotBooked() throws Exception {
    mesh.execute(foreign(1, 0));
    mesh.execute(foreign(2, 1));
    mesh.execute(thaw(foreign(3, 2)));
    mesh.next = 2;
    assertPaid(1, 2);
  }

  @Test
  void aHistoryThatRepeatsItselfIsNotReadToItsEnd() throws Exception {
    for (int number = 1; number <= 60; number++) {
      mesh.execute(foreign(1, number));
    }
    Certificate repeated = mesh.certificate(foreign(1, 1));
    mesh.onPage =
        page ->
            new HistoryOutcome.Answered(
                0,
                page.payments().stream()
                    .map(each -> new ExecutedPayment(each.position(), repeated))
                    .toList(),
                page.nextBeforePosition(),
                false);
    assertBlocked();
    assertEquals(4 + 4 * 2, mesh.historyReads, "four first attempts, and two pages of each member");
  }

  @Test
  void theHistoryIsReadOnlyAsFarAsTheLedgerLacksIt() throws Exception {
    for (int units = 1; units <= 6; units++) {
      pay(units);
    }
    mesh.execute(interrupted(10));
    assertPaid(1, 2, 3, 4, 5, 6, 10);
    assertEquals(1, mesh.historyReads);
    mesh.historyReads = 0;
    mesh.next++;
    assertFails("could pay twice");
    assertEquals(4 + 4, mesh.historyReads, "four first attempts, and one page of each member");
  }

  @Test
  void aRefundCarriesItsPaymentForAuthoritiesThatLackIt() throws Exception {
    Certificate sale =
        mesh.certificate(mesh.members.order(TestCommittee.key(20), KEY.publicKey(), 9, 0));
    mesh.onCertificate = _ -> new PaymentOutcome.Confirmed(sale, ScriptedFlows.TIMES);
    site.accounts().withStall(STALL, account -> account.refund(new UUID(1, 1), "till", sale, 9));
    assertEquals(sale, mesh.lastEvidence.received(0));
  }

  @Test
  void aThawWhoseNumberIsUsedIsNotSentAgain() throws Exception {
    Order own = freeze();
    refuseOnly(interruptedThaw(), ErrorCode.SEQUENCE_ALREADY_USED);
    mesh.execute(own);
    mesh.execute(foreign(30, 1));
    assertPaid(10, 30);
  }

  @Test
  void aFinishedWithdrawalIsNotSettledAgain() throws Exception {
    withdraw("Anna");
    mesh.onOrder = mesh::certify;
    pay(10);
    assertEquals(1, mesh.settled.size());
  }

  @Test
  void anotherRefusalCausesNeitherAnExtraAttemptNorTheRivalToBeSent() throws Exception {
    Order own = interrupted(10);
    mesh.onOrder =
        _ -> new PaymentOutcome.Refused(ErrorCode.SEQUENCE_ALREADY_USED, 1, foreign(20, 0));
    assertBlocked("0 signed");
    assertEquals(Collections.nCopies(mesh.queries, own), mesh.submitted);
  }

  private Order pay(long units) throws Exception {
    return site.accounts()
        .withStall(STALL, account -> account.transfer("fee " + units, KEYS.feeAccount(), units));
  }

  private WithdrawalOrder withdraw(String recipient) throws Exception {
    return (WithdrawalOrder)
        site.accounts().withStall(STALL, account -> account.withdraw("payout", 50, recipient));
  }

  /** Returns an order that is committed, and has reached no quorum. */
  private TransferOrder interrupted(long units) {
    mesh.onOrder = _ -> NO_QUORUM;
    assertThrows(IOException.class, () -> pay(units));
    mesh.onOrder = mesh::execute;
    return (TransferOrder) mesh.submitted.getLast();
  }

  /** Returns an order that another ledger has signed. */
  private TransferOrder foreign(long units, long number) {
    return mesh.members.order(KEY, KEYS.feeAccount(), units, number);
  }

  private ThawOrder thaw(TransferOrder... orders) {
    return ThawOrder.signMerged(KEY, mesh.members.context(), List.of(orders));
  }

  /** Splits the votes between a foreign order of 20 and this ledger's of 10, which it returns. */
  private Order freeze() {
    Order own = interrupted(10);
    mesh.pending.addAll(List.of(own, foreign(20, 0)));
    mesh.isFrozen = true;
    return own;
  }

  /** Returns the thaw of a frozen account, which is committed and has reached no quorum. */
  private ThawOrder interruptedThaw() {
    mesh.onOrder = _ -> NO_QUORUM;
    assertFails("too few authorities");
    mesh.onOrder = mesh::execute;
    return (ThawOrder) mesh.submitted.getLast();
  }

  private TransferOrder duplicate(TransferOrder of, long units) {
    return TransferOrder.sign(
        KEY, mesh.members.context(), of.orderId(), of.recipient(), of.token(), units, 0, 0);
  }

  private WithdrawalOrder foreignWithdrawal(long units) {
    return WithdrawalOrder.sign(
        KEY, mesh.members.context(), new UUID(units, 0), TestCommittee.USD, units, 0, 0, 1, "Ben");
  }

  private void refuseOnly(Order order, ErrorCode code) {
    mesh.onOrder = each -> each.equals(order) ? refused(code) : mesh.execute(each);
  }

  private void restore() throws Exception {
    site.actions().suspectRollback();
    site.actions().record("organiser", ActionKind.CONFIRM_RESTORE, "");
  }

  private void assertFails(String reason) {
    String message = String.valueOf(assertThrows(IOException.class, () -> pay(7)).getMessage());
    assertTrue(message.contains(reason), message);
  }

  private boolean isSuspended() {
    return site.state().isRestoreUnconfirmed();
  }

  private long feeUnits() throws Exception {
    return -new Journal(site.ledger().transactions())
        .balances("USD")
        .getOrDefault(Posting.FEES, 0L);
  }

  private void assertPaid(long... units) throws Exception {
    List<Order> sent = site.accounts().withStall(STALL, CustodialAccount::sent);
    assertArrayEquals(units, sent.stream().mapToLong(Order::amount).sorted().toArray());
    assertEquals(Arrays.stream(units).sum(), feeUnits());
    assertEquals(List.of(), site.accounts().unfinished());
  }

  private static void assertRefused(String code, Executable request) {
    assertEquals(code, assertThrows(SiteRefusal.class, request).code());
  }

  private void assertBlocked(String... rows) throws Exception {
    assertThrows(IOException.class, () -> pay(7));
    assertRows(rows);
  }

  private void assertRows(String... expected) throws Exception {
    String sql =
        """
        SELECT number || CASE WHEN certificate IS NULL THEN ' signed' WHEN unfinished = 1 THEN ' certified' ELSE ' finished' END
        FROM held_order ORDER BY number, part\
        """;
    assertEquals(
        List.of(expected), site.ledger().transactions().query(sql, row -> row.getString(1)));
  }
}
