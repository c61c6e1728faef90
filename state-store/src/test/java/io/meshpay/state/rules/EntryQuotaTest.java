package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.CAROL;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.receipt;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.state.rules.EpochLedger.withdrawal;
import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.Int128;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exact amounts of quota; {@link VoteLimiterTest} tests what they achieve. */
final class EntryQuotaTest {
  static int quota(AccountStore store, PublicKey account) {
    AccountCursor cursor = new AccountCursor();
    cursor.load(store, TestOrder.buffer(account), 0, USD);
    return cursor.balance().quota();
  }

  static AccountRecord withQuota(int units) {
    AccountRecord balance = new AccountRecord();
    balance.quota(units);
    return balance;
  }

  @ParameterizedTest
  @CsvSource({
    "64, 10, 0, true, 63",
    "64, 10, 0, false, 56",
    "64, 10, -5, false, 56",
    "64, 25, 75, true, 14",
    "64, 1, 999, true, 4",
    "64, 1, 999, false, 1",
    "10, 1, 999, true, 2",
    "8, 50, 50, false, 0",
    "1, 1, 1, true, 0"
  })
  void paymentCarriesAShareOfTheQuota(
      int quota, long amount, long left, boolean isToNew, int share) {
    assertEquals(
        share, EntryQuota.share(withQuota(quota), amount, new Int128().set(left), isToNew));
  }

  @ParameterizedTest
  @CsvSource({"-5, 1", "0, 1", "1, 2", "255, 9", "256, 10"})
  void laterEpochGrantsOneUnitPerBinaryDigit(long balance, int units) {
    assertEquals(units, EntryQuota.atOpening(new Int128().set(balance)));
  }

  @Test
  void paymentsMoveQuotaAndOnlyGatewaysCreateIt() {
    EpochLedger authority = EpochLedger.funded();
    assertQuotas(60, 4, authority.executed(pay(ALICE, BOB, 1, 0)));
    assertQuotas(59, 5, authority.executed(pay(ALICE, BOB, 1, 1)));
    assertQuotas(59, 5, authority.executed(pay(ALICE, ALICE, 50, 2)));
    int ofGateway = quota(authority.store, GATEWAY);
    assertQuotas(59, 69, authority.executed(pay(GATEWAY, BOB, 1, 0)));
    assertEquals(ofGateway, quota(authority.store, GATEWAY));

    // A first thaw costs an entry for itself, one for each order, and one for each new payee.
    assertNull(authority.vote(thaw(pay(ALICE, BOB, 1, 3), pay(ALICE, CAROL, 1, 3))));
    assertQuotas(55, 69, authority);
    for (int number = 0; number < 2; number++) {
      Order order = withdrawal(BOB, 1, number);
      assertNull(authority.vote(order));
      assertNull(authority.executed(order).settle(receipt(order, 0, Outcome.VOIDED, 1)));
      assertQuotas(55, 69 - number, authority);
    }
  }

  @Test
  void inAShardEveryPayeeOfAThawAndEveryForeignPaymentCostsOneUnit() throws IOException {
    PublicKey payer = TestShards.account(0, 1);
    PublicKey foreign = TestShards.account(1, 2);
    TestShard shard = TestShards.funding(2, payer).get(0);
    assertNull(shard.execute(pay(payer, foreign, 900, 0)));
    assertEquals(63, quota(shard.store(), payer));
    assertNull(shard.vote(thaw(pay(payer, foreign, 1, 1), pay(payer, payer, 1, 1))));
    assertEquals(58, quota(shard.store(), payer));
    assertNull(shard.vote(pay(payer, foreign, 1, 1)));
    assertEquals(0, shard.ledger().entriesReserved());
  }

  private static void assertQuotas(int alice, int bob, EpochLedger authority) {
    assertEquals(alice, quota(authority.store, ALICE));
    assertEquals(bob, quota(authority.store, BOB));
  }
}
