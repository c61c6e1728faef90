package io.meshpay.client.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.testing.FlowHarness;
import io.meshpay.client.testing.FlowHarness.AuthorityStub;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ConflictResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the detection of frozen accounts, the planning of thaws, and history after a thaw. */
final class UnfreezeTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final PublicKey BOB = TestCommittee.key(2).publicKey();
  private static final TestCommittee COMMITTEE = TestCommittee.of(1, 1, 1, 1).next();
  private static final AnswerCheck CHECK = AnswerCheck.of(COMMITTEE.certificateCheck());
  private static final TransferOrder ONE = order(30, 0);
  private static final TransferOrder OTHER = order(40, 0);
  private static final ThawOrder THAW = thaw(ONE, OTHER);

  private final List<AuthorityStub> nodes = new ArrayList<>();

  private static TransferOrder order(long amount, long number) {
    return COMMITTEE.order(ALICE, BOB, amount, number);
  }

  private static ThawOrder thaw(TransferOrder... orders) {
    return ThawOrder.sign(ALICE, COMMITTEE.context(), List.of(orders));
  }

  private void add(int count, long next, @Nullable ThawOrder thaw, Order... orders) {
    for (int i = 0; i < count; i++) {
      int index = nodes.size();
      nodes.add(request -> {
        long id = request.requestId();
        if (request instanceof ConflictRequest) {
          return List.of(new ConflictResponse(id, ALICE.publicKey(), next, List.of(orders), thaw));
        }
        AccountInfo info =
            new AccountInfo(
                id, ALICE.publicKey(), next, List.of(), orders.length == 0 ? null : orders[0]);
        return List.of(new AccountInfoResponse(COMMITTEE.seal(index, info), info));
      });
    }
  }

  private @Nullable ConflictOutcome conflicts(long number) {
    ConflictQuery query =
        new ConflictQuery(
            COMMITTEE.committee(), CHECK, FlowSettings.DEFAULT, 0, ALICE.publicKey(), number);
    new FlowHarness(query, nodes).run();
    return query.outcome();
  }

  private UnfreezePlan plan(long number) {
    return UnfreezePlan.of(assertInstanceOf(ConflictOutcome.Found.class, conflicts(number)), null);
  }

  private QueryOutcome.Answered query() {
    AccountQuery query =
        new AccountQuery(COMMITTEE.committee(), CHECK, FlowSettings.DEFAULT, 0, ALICE.publicKey());
    return assertInstanceOf(
        QueryOutcome.Answered.class, new FlowHarness(query, nodes).run().query());
  }

  @Test
  void severalCarriedOrdersFreezeAnAccount() {
    add(4, 0, null, ONE, OTHER);
    QueryOutcome.Answered state = query();
    assertTrue(state.isFrozen());
    assertEquals(List.of(ONE, OTHER), state.pendingOrders());
  }

  @Test
  void oneAuthorityCannotDeclareAnAccountFrozen() {
    add(1, 0, null, ONE, OTHER);
    add(3, 0, null, ONE);
    assertFalse(query().isFrozen());
  }

  @Test
  void thePlanListsTheOrderOfTheSlowestAuthorityAndTheShortfall() {
    add(3, 0, null, ONE);
    add(1, 0, null, OTHER);
    UnfreezePlan plan = plan(0);
    assertEquals(new UnfreezePlan(0, List.of(ONE, OTHER), null, null), plan);
    List<Balance> balances =
        List.of(new Balance(TestCommittee.USD, BigInteger.valueOf(50), BigInteger.ZERO));
    assertEquals(
        Map.of(TestCommittee.USD, BigInteger.valueOf(20)),
        plan.shortfall(
            new QueryOutcome.Answered(ALICE.publicKey(), true, 0, balances, List.of(), 4)));
  }

  @Test
  void anOrderThatThePayerDidNotSignIsNeverListed() {
    TransferOrder unsigned =
        TestCommittee.of(1, 1, 1, 2).order(ALICE, BOB, 99, 0); // Signed for another ledger.
    add(1, 0, null, unsigned);
    add(3, 0, null, ONE);
    assertEquals(
        new UnfreezePlan(0, List.of(ONE), null, UnfreezePlan.Obstacle.NO_CONFLICT), plan(0));
  }

  @Test
  void aThawUnderWayIsAdoptedEvenAfterOneOfItsOrdersWasExecuted() {
    add(2, 1, THAW);
    add(2, 1, null);
    assertEquals(new UnfreezePlan(0, THAW.orders(), THAW, null), plan(1));
  }

  @Test
  void anIncompleteThawWithFewVotesIsReplaced() {
    add(1, 0, thaw(ONE), ONE);
    add(3, 0, null, OTHER);
    assertEquals(new UnfreezePlan(0, List.of(ONE, OTHER), null, null), plan(0));
  }

  @Test
  void aWithdrawalCannotBeListed() {
    add(2, 0, null, ONE);
    add(2, 0, null, COMMITTEE.withdrawal(ALICE, 5, 0));
    assertEquals(UnfreezePlan.Obstacle.NOT_TRANSFERS, plan(0).obstacle());
  }

  @Test
  void aUsedNumberIsReportedAsSpent() {
    add(2, 1, null);
    add(2, 0, null, ONE);
    assertEquals(new ConflictOutcome.Spent(), conflicts(0));
  }

  private static boolean isPlausible(boolean isLastPage, Order... newestFirst) {
    ThawedSequenceCheck check =
        new ThawedSequenceCheck(
            new HistoryQuestion(ALICE.publicKey(), HistoryRoles.SENT, HistoryQuestion.ANY, 0, 10));
    return Arrays.stream(newestFirst).allMatch(check::add) && !check.hasOmission(isLastPage);
  }

  @Test
  void historyAllowsLateReceiptsButNoDuplicatesOrOmissions() {
    assertTrue(isPlausible(true, order(1, 3), ONE, order(1, 2), OTHER, THAW));
    assertTrue(isPlausible(true, order(1, 2), THAW));
    assertTrue(isPlausible(false, ONE, order(1, 5), order(1, 4)));
    assertFalse(isPlausible(true, ONE, THAW, ONE));
    assertFalse(isPlausible(true, order(1, 3), THAW));
    assertFalse(isPlausible(true, order(1, 2), ONE));
    assertFalse(isPlausible(false, order(1, 5), order(1, 3), order(1, 2)));
  }
}
