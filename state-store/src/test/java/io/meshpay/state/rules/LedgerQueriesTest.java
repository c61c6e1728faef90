package io.meshpay.state.rules;

import static io.meshpay.state.rules.TestOrder.USD;
import static io.meshpay.state.rules.TestOrder.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LedgerQueriesTest {
  private static final PublicKey ALICE = account(1);

  @Test
  void ledgerWithoutGatewaysSetsNoCapacityAside() {
    assertEquals(1 / 1000.0, LedgerFixture.onHeap().credit(ALICE, USD, 1).ledger.usage());
  }

  @Test
  void readingAnAccountTellsWhetherItExists() {
    LedgerFixture authority = LedgerFixture.onHeap().credit(ALICE, USD, 1);
    assertTrue(authority.ledger.readAccount(TestOrder.buffer(ALICE), 0, authority.view));
    assertFalse(authority.ledger.readAccount(TestOrder.buffer(account(2)), 0, authority.view));
  }

  @Test
  void pendingOrdersOfALargeCacheAreVisitedInParts() {
    LedgerFixture authority =
        new LedgerFixture(new WriteBackAccountStore(new HeapAccountStore(100), 1 << 16));
    authority.credit(ALICE, USD, 1).vote(TestOrder.pay(ALICE, ALICE, 1, 0));
    List<Order> pending = new ArrayList<>();
    int part = authority.ledger.forEachPending(0, pending::add);
    assertNotEquals(0, part);
    while (part != 0) {
      part = authority.ledger.forEachPending(part, pending::add);
    }
    assertEquals(authority.ledger.pendingOrders(), pending);
  }

  @Test
  void executionCountsEachNewAccountOnce() {
    LedgerFixture authority = LedgerFixture.onHeap();
    authority.assertExecute(TestOrder.pay(ALICE, account(2), 1, 0));
    authority.assertExecute(TestOrder.pay(account(3), account(3), 1, 0));
    assertEquals(3, authority.ledger.accounts());
  }
}
