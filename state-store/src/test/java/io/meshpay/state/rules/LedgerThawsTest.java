package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.CAROL;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.OTHER_GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.testing.TestCommittee.BEANS;
import static io.meshpay.testing.TestCommittee.USD;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link EpochLedger} also asserts that refusals and repetitions change nothing. */
final class LedgerThawsTest {
  private static final TransferOrder A = pay(ALICE, BOB, 30, 0);
  private static final TransferOrder B = pay(ALICE, CAROL, 20, 0);
  private static final TransferOrder C = pay(ALICE, CAROL, 5, 0);
  private static final TransferOrder NEXT = pay(ALICE, BOB, 1, 1);
  private static final ThawOrder AB = thaw(A, B);

  private final EpochLedger authority = EpochLedger.funded();

  @Test
  void paysAllListedOrdersAndSpendsBothNumbers() {
    assertNull(authority.vote(A));
    assertNull(authority.vote(AB));
    assertEquals(AB, authority.reopen().ledger.thaws().voted(ALICE));
    assertEquals(List.of(A), authority.ledger.pendingOrders());

    authority.executed(AB);

    assertEquals(
        List.of(50L, 30L, 20L), Stream.of(ALICE, BOB, CAROL).map(authority::balance).toList());
    assertEquals(0, authority.reopen().ledger.entriesReserved());
    assertNull(authority.ledger.thaws().voted(ALICE));
    assertTrue(authority.ledger.thaws().isThawed(ALICE, 0));
    assertFalse(authority.ledger.thaws().isThawed(ALICE, 2));
    assertEquals(ErrorCode.SEQUENCE_ALREADY_USED, authority.vote(B));
    assertEquals(ErrorCode.SEQUENCE_ALREADY_USED, authority.vote(AB));
    assertNull(authority.vote(pay(ALICE, BOB, 50, 2)));
  }

  @Test
  void doesNotPayAnExecutedOrderAgain() {
    EpochLedger restarted = authority.executed(B).reopen();
    assertEquals(ErrorCode.THAW_INCOMPLETE, restarted.vote(thaw(A, C)));
    assertEquals(ErrorCode.THAW_INCOMPLETE, restarted.execute(thaw(A, C)));
    assertNull(restarted.vote(AB));
    assertEquals(
        EpochLedger.funded().executed(AB).export().hash(), restarted.executed(AB).export().hash());
  }

  private static TransferOrder duplicateOfA(long amount) {
    return new TransferOrder(A.orderId(), ALICE, BOB, A.token(), amount, 0, 1, A.signature());
  }

  private static ThawOrder merging(TransferOrder... orders) {
    ThawOrder plain = thaw(orders);
    return new ThawOrder(ALICE, 1, plain.orders(), true, plain.signature());
  }

  @Test
  void paysTheLargestDuplicateOnceWhicheverWasExecuted() {
    for (long amount : new long[] {10, 30, 80}) {
      TransferOrder duplicate = duplicateOfA(amount);
      ThawOrder thaw = merging(A, duplicate, B);
      EpochLedger voter = EpochLedger.funded();
      assertNull(voter.vote(thaw));
      assertEquals(thaw, voter.reopen().ledger.thaws().voted(ALICE));
      assertEquals(Math.max(30, amount), voter.executed(thaw, duplicate).balance(BOB));
      assertEquals(80 - Math.max(30, amount), voter.balance(ALICE));
      for (TransferOrder first : thaw.orders()) {
        assertEquals(
            voter.export().hash(), EpochLedger.funded().executed(first, thaw).export().hash());
      }
    }
  }

  @Test
  void thawOfAReleasedWalletStillPaysEveryDuplicate() {
    authority.ledger.thaws().restoreExecution(thaw(A, duplicateOfA(30)));
    assertEquals(60, authority.balance(BOB));
  }

  @Test
  void duplicatesGetNoReceipts() {
    ThawOrder thaw = merging(A, duplicateOfA(10), B);
    authority.executed(thaw);
    LedgerVerdict verdict = new LedgerVerdict();
    for (TransferOrder listed : thaw.orders()) {
      authority.ledger.thaws().voteForReceipt(thaw, listed.digest(), verdict);
      assertEquals(listed.equals(B) ? null : ErrorCode.SEQUENCE_ALREADY_USED, verdict.error());
    }
  }

  @Test
  void transfersToThePayerNeedNoCommonCover() {
    assertEquals(
        ErrorCode.INSUFFICIENT_BALANCE, authority.vote(thaw(A, pay(ALICE, ALICE, 101, 0))));
    ThawOrder thaw = thaw(pay(ALICE, BOB, 100, 0), pay(ALICE, ALICE, 1, 0));
    assertNull(authority.vote(thaw));
    assertEquals(0, authority.executed(thaw).balance(ALICE));
  }

  @Test
  void cancelsACarriedWithdrawalUnlessThatHasTheVote() {
    WithdrawalOrder withdrawal = withdrawal(ALICE, 100, 0);
    EpochLedger thawing = authority.change(EpochLedger.REVOKED, A, withdrawal);
    assertEquals(ErrorCode.THAW_INCOMPLETE, thawing.vote(thaw(B)));
    assertNull(thawing.vote(thaw(A)));
    assertEquals(ErrorCode.THAW_PENDING, thawing.recertify(withdrawal));
    assertEquals(70, thawing.executed(thaw(A)).balance(ALICE));
    assertEquals(ErrorCode.SEQUENCE_ALREADY_USED, thawing.recertify(withdrawal));
    assertNull(thawing.ledger.withdrawals().receipt(ALICE, 0));

    EpochLedger withdrawing = authority.change(EpochLedger.REVOKED, A, withdrawal);
    assertNull(withdrawing.recertify(withdrawal));
    assertEquals(ErrorCode.THAW_INCOMPLETE, withdrawing.vote(thaw(A)));
  }

  @Test
  void mustListTheVotedOrder() {
    assertNull(authority.vote(C));
    assertEquals(ErrorCode.THAW_INCOMPLETE, authority.vote(AB));
  }

  @Test
  void cannotFollowAWithdrawal() {
    WithdrawalOrder withdrawal = withdrawal(ALICE, 10, 0);
    assertNull(authority.vote(withdrawal));
    assertEquals(ErrorCode.THAW_INCOMPLETE, authority.vote(AB));
    assertEquals(ErrorCode.THAW_INCOMPLETE, authority.executed(withdrawal).vote(AB));
  }

  @Test
  void voteForAThawAllowsOnlyListedOrders() {
    assertNull(authority.vote(AB));
    assertEquals(ErrorCode.THAW_PENDING, authority.vote(C));
    assertEquals(ErrorCode.THAW_PENDING, authority.vote(withdrawal(ALICE, 1, 0)));
    assertEquals(ErrorCode.THAW_PENDING, authority.vote(thaw(A, B, C)));
    assertNull(authority.vote(B));
    assertEquals(ErrorCode.CONFLICTING_ORDER, authority.vote(A));
  }

  @Test
  void thawKeepsTheVoteOfItsNumberUntilThatIsSpent() {
    assertNull(authority.vote(AB));
    authority.executed(A);
    assertEquals(2, authority.reopen().ledger.entriesReserved());
    assertEquals(ErrorCode.THAW_PENDING, authority.vote(NEXT));
    assertEquals(ErrorCode.THAW_PENDING, authority.vote(thaw(NEXT)));
    assertNull(authority.vote(AB));

    authority.executed(NEXT);
    assertEquals(0, authority.reopen().ledger.entriesReserved());
    assertNull(authority.vote(pay(ALICE, BOB, 1, 2)));
  }

  @Test
  void getsNoVoteIfItsNumberHasOne() {
    assertNull(authority.executed(A).vote(NEXT));
    assertEquals(ErrorCode.CONFLICTING_ORDER, authority.vote(AB));
  }

  @Test
  void needsFundsForAllUnpaidOrdersInEachToken() {
    authority.credit(ALICE, BEANS, 3);
    TransferOrder large = pay(ALICE, CAROL, 71, 0);
    TransferOrder huge = pay(ALICE, CAROL, Long.MAX_VALUE, 0);
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, authority.vote(thaw(A, large)));
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, authority.vote(thaw(A, huge)));
    assertEquals(
        ErrorCode.INSUFFICIENT_BALANCE, authority.vote(thaw(A, pay(ALICE, BOB, BEANS, 4, 0))));
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, authority.executed(A).vote(thaw(A, large)));
    ThawOrder exact = thaw(A, pay(ALICE, CAROL, 70, 0), pay(ALICE, BOB, BEANS, 3, 0));
    assertNull(authority.vote(exact));
    assertEquals(
        List.of(), requireNonNull(authority.executed(exact).export().account(ALICE)).balances());
  }

  @Test
  void refusesWhatCouldNotBeExecuted() {
    assertEquals(ErrorCode.UNKNOWN_TOKEN, authority.vote(thaw(A, pay(ALICE, BOB, -4, 1, 0))));
    assertEquals(ErrorCode.UNKNOWN_TOKEN, authority.execute(thaw(pay(ALICE, BOB, 0, 1, 0))));
    assertEquals(ErrorCode.INVALID_AMOUNT, authority.vote(thaw(A, pay(ALICE, BOB, -1, 0))));
    assertEquals(
        ErrorCode.INVALID_ACCOUNT_KEY,
        authority.vote(thaw(A, pay(ALICE, EpochLedger.UNACCEPTABLE, 1, 0))));
    assertEquals(ErrorCode.UNKNOWN_ACCOUNT, authority.vote(thaw(pay(BOB, ALICE, 1, 0))));
    assertEquals(ErrorCode.SEQUENCE_TOO_HIGH, authority.vote(thaw(NEXT)));
    assertEquals(ErrorCode.MISSING_PREDECESSOR, authority.execute(thaw(NEXT)));
  }

  @Test
  void reservesCapacityForItsEntriesAndRecipients() {
    // The key, four gateway entries and Alice exist. The thaw needs four entries and two
    // recipients.
    assertEquals(ErrorCode.ACCOUNTS_FULL, EpochLedger.funded(13).vote(AB));
    EpochLedger exact = EpochLedger.funded(14);
    assertNull(exact.vote(AB));
    assertEquals(12, exact.ledger.entries() + exact.ledger.entriesReserved());
    assertEquals(12, exact.executed(AB).ledger.entries());
  }

  @Test
  void gatewayThawsWithinTheSupplyLimit() {
    long half = Long.MAX_VALUE / 2;
    TransferOrder first = pay(GATEWAY, BOB, half, 0);
    assertEquals(
        ErrorCode.INSUFFICIENT_BALANCE,
        authority.vote(thaw(first, pay(GATEWAY, CAROL, half + 2, 0))));
    assertNull(authority.vote(thaw(first, pay(GATEWAY, CAROL, half, 0))));
    assertEquals(ErrorCode.INSUFFICIENT_BALANCE, authority.vote(pay(OTHER_GATEWAY, BOB, 2, 0)));
    assertNull(authority.vote(pay(OTHER_GATEWAY, BOB, 1, 0)));
  }

  @Test
  void certificateOfAPaidOrderIsJournaledOnceAndMovesNoMoney() {
    ThawOrder all = thaw(A, B, C);
    authority.executed(A);
    assertEquals(ErrorCode.MISSING_PREDECESSOR, authority.execute(B));
    authority.executed(all, pay(ALICE, BOB, 1, 2));
    Digest paid = authority.export().hash();
    long position = authority.ledger.journalPosition();

    assertEquals(position, authority.executed(A).ledger.journalPosition());
    assertEquals(position + 1, authority.executed(B).ledger.journalPosition());
    EpochLedger restarted = authority.reopen().executed(B, C, A);
    assertEquals(position + 2, restarted.ledger.journalPosition());
    assertEquals(paid, restarted.export().hash());
  }

  @Test
  void laggingAuthorityExecutesTheThawOfAnUnknownPayer() {
    ThawOrder thaw = thaw(pay(BOB, CAROL, 4, 0), pay(BOB, BOB, 3, 0));
    authority.executed(thaw);
    assertEquals(-4, authority.reopen().balance(BOB));
    assertEquals(
        EpochLedger.funded().executed(A, thaw).export().hash(),
        authority.executed(A).export().hash());
  }

  @Test
  void listedTransferGetsAReceiptVoteOnlyAfterTheThaw() {
    assertEquals(ErrorCode.MISSING_PREDECESSOR, voteForReceipt(AB));
    authority.executed(A);
    assertEquals(ErrorCode.MISSING_PREDECESSOR, voteForReceipt(AB));
    authority.executed(AB);
    assertNull(voteForReceipt(AB));
    assertEquals(ErrorCode.INVALID_AMOUNT, voteForReceipt(thaw(A, pay(ALICE, BOB, 0, 0))));
  }

  private @Nullable ErrorCode voteForReceipt(ThawOrder thaw) {
    LedgerVerdict verdict = new LedgerVerdict();
    verdict.refuse(ErrorCode.MALFORMED, 0);
    authority.ledger.thaws().voteForReceipt(thaw, B.digest(), verdict);
    assertFalse(verdict.hasChanged());
    return verdict.error();
  }

  @Test
  void needsACommitteeWithEpochsAndANumberAfterItsOwn() {
    Committee released = TestCommittee.of(1, 1, 1, 1).committee();
    EpochLedger without =
        new EpochLedger(new HeapAccountStore(100), released, List.of()).credit(ALICE, USD, 100);
    assertEquals(ErrorCode.UNSUPPORTED, without.vote(AB));
    assertEquals(ErrorCode.UNSUPPORTED, without.execute(AB));
    ThawOrder last = thaw(pay(ALICE, BOB, 1, Long.MAX_VALUE - 1));
    assertEquals(ErrorCode.SEQUENCE_TOO_HIGH, authority.execute(last));
  }

  @Test
  void laterThawNeedsRoomOnlyForNewPayeesAndNewSlots() {
    EpochLedger full = EpochLedger.funded(14);
    assertNull(full.vote(AB));
    full.executed(AB, pay(GATEWAY, TestOrder.account(9), 1, 0));
    assertEquals(ErrorCode.ACCOUNTS_FULL, full.vote(thaw(pay(ALICE, TestOrder.account(8), 1, 2))));
    assertNull(full.vote(thaw(pay(ALICE, BOB, 1, 2), pay(ALICE, CAROL, 1, 2))));
  }

  @Test
  void existingRecipientNeedsNoKeyCheck() {
    authority.executed(pay(GATEWAY, EpochLedger.UNACCEPTABLE, 1, 0));
    assertNull(authority.vote(thaw(pay(ALICE, EpochLedger.UNACCEPTABLE, 1, 0))));
    assertNull(authority.ledger.thaws().voted(BOB));
  }

  @Test
  void olderCertificateIsADuplicateWhateverWasExecutedSince() {
    authority.executed(A, NEXT);
    assertNull(authority.execute(A));
    assertNull(authority.change(EpochLedger.REVOKED).execute(NEXT));
    assertEquals(69, authority.balance(ALICE));
  }

  @Test
  void payerAwaitsCertificatesOnlyWhileATransferOfTheThawLacksOne() {
    assertTrue(awaitsCertificates(authority.executed(AB, A)));
    assertEquals(ErrorCode.MISSING_PREDECESSOR, authority.execute(pay(ALICE, BOB, 1, 3)));
    String payee = requireNonNull(authority.state().entries().get(CAROL.toHex() + "/0"));
    assertFalse(awaitsCertificates(authority.executed(B)));
    assertEquals(payee, authority.state().entries().get(CAROL.toHex() + "/0"));
    assertFalse(awaitsCertificates(EpochLedger.funded().executed(A, thaw(A))));
  }

  private static boolean awaitsCertificates(EpochLedger ledger) {
    AccountRecord head = new AccountRecord();
    assertTrue(ledger.store.load(TestOrder.buffer(ALICE), 0, AccountStore.HEAD_SLOT, head));
    return head.awaitsCertificates();
  }

  @Test
  void unknownPayerGetsAnEntryOnlyForTheTokenThatItPays() {
    long entries = authority.ledger.entries();
    authority.executed(thaw(pay(BOB, GATEWAY, BEANS, 4, 0)));
    assertEquals(entries + 2, authority.ledger.entries(), "the balance and the executed thaw");
  }

  /** Three honest authorities get requests in random order; the fourth member signs anything. */
  @Test
  @Tag("slow")
  void everyCertifiedOrderIsPaidExactlyOnce() {
    Random random = Seed.random();
    List<Order> orders =
        List.of(A, B, C, NEXT, AB, thaw(A, C), thaw(B, C), thaw(A, B, C), thaw(NEXT));
    int thawed = 0;
    for (int round = 0; round < 60 * Seed.ROUNDS; round++) {
      List<EpochLedger> members = Stream.generate(EpochLedger::funded).limit(3).toList();
      Map<Order, Set<EpochLedger>> voters = new HashMap<>();
      List<Order> certified = new ArrayList<>();
      for (int step = 0; step < 30; step++) {
        EpochLedger member = members.get(random.nextInt(3));
        Order order = orders.get(random.nextInt(orders.size()));
        Set<EpochLedger> votes = voters.computeIfAbsent(order, _ -> new HashSet<>());
        if (!certified.isEmpty() && random.nextInt(4) == 0) {
          var _ = member.execute(certified.get(random.nextInt(certified.size())));
        } else if (member.vote(order) == null && votes.add(member) && votes.size() == 2) {
          certified.add(order);
        }
      }
      Set<Order> paid = new HashSet<>();
      for (Order order : certified) {
        paid.addAll(order instanceof ThawOrder thaw ? thaw.orders() : List.of(order));
        thawed += order instanceof ThawOrder ? 1 : 0;
      }
      certified.sort(Comparator.comparingLong(Order::sequenceNumber));
      for (EpochLedger member : members) {
        member.executed(certified.toArray(Order[]::new));
        assertEquals(
            100 - paid.stream().mapToLong(Order::amount).sum(), member.reopen().balance(ALICE));
        assertEquals(members.getFirst().export().hash(), member.export().hash());
      }
    }
    assertTrue(thawed > 0, "no thaw was certified");
  }
}
