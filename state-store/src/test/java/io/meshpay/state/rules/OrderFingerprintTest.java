package io.meshpay.state.rules;

import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.CAROL;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.EpochLedger.OTHER_GATEWAY;
import static io.meshpay.state.rules.EpochLedger.pay;
import static io.meshpay.state.rules.EpochLedger.thaw;
import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.SipHash;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class OrderFingerprintTest {
  /** The vector of appendix A of the SipHash paper. */
  @Test
  void matchesTheSipHashTestVector() {
    UnsafeBuffer message = new UnsafeBuffer(new byte[18]);
    for (int i = 0; i < 15; i++) {
      message.putByte(3 + i, (byte) i);
    }
    SipHash hash = new SipHash(0x0706050403020100L, 0x0f0e0d0c0b0a0908L);
    assertEquals(0xa129ca6149be45e5L, hash.of(message, 3, 15));
  }

  @Test
  void keepsTheKeyOfItsStore() {
    UnsafeBuffer order = new UnsafeBuffer(pay(ALICE, BOB, 1, 0).toBytes());
    AccountStore store = new HeapAccountStore(10);
    long first = OrderFingerprint.open(store, () -> 1).of(order, 0);
    assertEquals(first, OrderFingerprint.open(store, () -> 2).of(order, 0));
    assertNotEquals(first, OrderFingerprint.open(new HeapAccountStore(10), () -> 2).of(order, 0));
  }

  @Test
  void committeeWithoutEpochsStoresNeitherKeyNorFingerprint() {
    Committee plain = TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY, OTHER_GATEWAY).committee();
    EpochLedger without =
        new EpochLedger(new HeapAccountStore(100), plain, List.of()).credit(ALICE, USD, 100);
    EpochLedger with = EpochLedger.funded();
    without.executed(pay(ALICE, BOB, 100, 0));
    with.executed(pay(ALICE, BOB, 100, 0));

    without.store.forEach((account, offset, slot, record) -> {
      assertTrue(slot >= AccountStore.HEAD_SLOT);
      assertEquals(0, record.fingerprint());
    });
    assertEquals(without.state().digest(), with.state().digest());
    assertEquals(ErrorCode.UNSUPPORTED, without.vote(thaw(pay(BOB, CAROL, 1, 0))));
    assertEquals(ErrorCode.UNSUPPORTED, without.execute(thaw(pay(BOB, CAROL, 1, 0))));
  }
}
