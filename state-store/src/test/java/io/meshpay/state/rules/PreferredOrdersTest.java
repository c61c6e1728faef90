package io.meshpay.state.rules;

import static io.meshpay.state.rules.TestOrder.USD;
import static io.meshpay.state.rules.TestOrder.account;
import static io.meshpay.state.rules.TestOrder.pay;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * If an account has signed several orders with one sequence number, only the preferred order gets
 * the vote.
 */
final class PreferredOrdersTest {
  private static final PublicKey ALICE = account(1);
  private static final PublicKey BOB = account(2);

  private final LedgerFixture authority =
      LedgerFixture.onHeap().credit(ALICE, USD, 1000).credit(BOB, USD, 100);
  private final TestOrder favourite = pay(ALICE, BOB, 10, 0);
  private final TestOrder other = pay(ALICE, BOB, 20, 0);

  private void favour(TestOrder... orders) {
    authority.ledger.prefer(
        List.of(orders).stream()
            .map(order -> TransferOrder.read(new UnsafeBuffer(order.toBytes()), 0))
            .toList());
  }

  @Test
  void onlyPreferredOrderGetsVote() {
    favour(favourite);
    authority.assertConflict(other, favourite);
    authority.assertVote(favourite);
    authority.assertConflict(other, favourite);
  }

  @Test
  void otherAccountsAndSequenceNumbersAreUnaffected() {
    favour(pay(ALICE, BOB, 10, 1));
    authority.assertVote(other);
    authority.assertVote(pay(BOB, ALICE, 1, 0));
  }

  @Test
  void accountWhoseKeyStartsLikeAnotherIsUnaffected() {
    byte[] key = ALICE.toBytes();
    key[PublicKey.BYTES - 1] ^= 1;
    PublicKey similar = PublicKey.of(key);
    authority.credit(similar, USD, 10);
    favour(favourite);
    authority.assertVote(pay(similar, BOB, 1, 0));
  }

  @Test
  void unvotablePreferredOrderBlocksNothing() {
    favour(pay(ALICE, BOB, 1001, 0));
    authority.assertVote(other);
  }

  @Test
  void executesCertificateOfNonPreferredOrder() {
    favour(favourite);
    authority.assertExecute(other);
    assertEquals("980", authority.balance(ALICE, USD));
  }

  @Test
  void newPreferencesReplaceOld() {
    favour(favourite);
    favour();
    authority.assertVote(other);
  }

  @Test
  void listsVotedButUnexecutedOrders() {
    authority.assertVote(favourite);
    authority.assertVote(pay(BOB, ALICE, 1, 0));
    authority.assertExecute(pay(BOB, ALICE, 1, 0));
    List<Order> pending = new ArrayList<>();
    assertEquals(0, authority.ledger.forEachPending(0, pending::add));
    assertEquals(List.of(TransferOrder.read(new UnsafeBuffer(favourite.toBytes()), 0)), pending);
  }
}
