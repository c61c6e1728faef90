package io.meshpay.protocol.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PayoutDetailsTest {
  private static final SigningKey GATEWAY = TestCommittee.key(50);
  private static final PayoutDetails DETAILS =
      new PayoutDetails("000102030405060708090a0b0c0d0e0f", "Zoë");

  private final TestCommittee committee = TestCommittee.of(1);

  private WithdrawalOrder order(int payer, PayoutDetails details) {
    return WithdrawalOrder.sign(
        TestCommittee.key(payer),
        committee.context(),
        new UUID(1, 2),
        1,
        5,
        0,
        0,
        1,
        details.commitment());
  }

  @Test
  void hashIsSalted() {
    assertEquals("bank:523e5aeaf1154ef4ad82895f2f137033", DETAILS.commitment());
    assertNotEquals(
        Objects.requireNonNull(PayoutDetails.conceal("Zoë")).commitment(),
        Objects.requireNonNull(PayoutDetails.conceal("Zoë")).commitment());
    assertNull(PayoutDetails.conceal("cash:" + DETAILS.code()), "the desk's hash stays as it is");
  }

  @Test
  void onlyTheGatewayOpensDetailsAndOnlyForTheirOrder() {
    for (int bytes = 1; bytes <= 128; bytes += 9 + bytes % 2) {
      PayoutDetails details = new PayoutDetails(DETAILS.code(), "x".repeat(129 - bytes));
      SigningKey gateway = TestCommittee.key(50 + bytes);
      byte[] sealed = details.seal(order(1, details), gateway.publicKey());
      assertEquals(details, PayoutDetails.open(sealed, order(1, details), gateway));
      assertNull(PayoutDetails.open(sealed, order(1, details), GATEWAY));
      assertNull(PayoutDetails.open(sealed, order(2, details), gateway));
    }
  }

  @Test
  void changedAndRandomBytesOpenToNothing() {
    Random random = Seed.random();
    WithdrawalOrder order = order(1, DETAILS);
    byte[] sealed = DETAILS.seal(order, GATEWAY.publicKey());
    for (int i = 0; i < sealed.length; i++) {
      byte[] changed = sealed.clone();
      changed[i] ^= (byte) (1 << random.nextInt(8));
      assertNull(PayoutDetails.open(changed, order, GATEWAY));
      random.nextBytes(changed);
      assertNull(PayoutDetails.open(changed, order, GATEWAY));
    }
    assertNull(PayoutDetails.open(new byte[sealed.length], order, GATEWAY));
  }
}
