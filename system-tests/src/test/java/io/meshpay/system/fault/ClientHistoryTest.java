package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.system.fault.ClientHistory.BalanceRead;
import io.meshpay.system.fault.ClientHistory.CompletedPayment;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * In these tests both accounts start with 100. Account 0 pays account 1 an amount of 10 between
 * times 10 and 20, and 5 between times 30 and 40.
 */
@Tag("slow")
final class ClientHistoryTest {
  private static final List<CompletedPayment> PAYMENTS =
      List.of(new CompletedPayment(0, 0, 1, 10, 10, 20), new CompletedPayment(0, 1, 1, 5, 30, 40));

  private static int contradictions(BalanceRead... seen) {
    return new ClientHistory(100, PAYMENTS, List.of(seen)).contradictions().size();
  }

  @Test
  void acceptsConsistentHistory() {
    assertEquals(
        0,
        contradictions(
            new BalanceRead(0, 100, 1, 5),
            new BalanceRead(0, 90, 22, 28),
            new BalanceRead(1, 110, 22, 28),
            new BalanceRead(1, 110, 32, 38),
            new BalanceRead(1, 115, 32, 38),
            new BalanceRead(0, 85, 41, 50),
            new BalanceRead(1, 115, 41, 50)));
  }

  @Test
  void detectsLostAndDuplicatedMoney() {
    assertEquals(1, contradictions(new BalanceRead(1, 110, 41, 50)), "lost");
    assertEquals(1, contradictions(new BalanceRead(1, 125, 41, 50)), "credited twice");
    assertEquals(1, contradictions(new BalanceRead(0, 100, 22, 28)), "spent, and still there");
    assertEquals(1, contradictions(new BalanceRead(1, 115, 22, 28)), "there before it was paid");
  }

  @Test
  void detectsReusedSequenceNumber() {
    List<CompletedPayment> twice =
        List.of(new CompletedPayment(0, 3, 1, 1, 1, 2), new CompletedPayment(0, 3, 2, 1, 3, 4));
    assertEquals(1, new ClientHistory(100, twice, List.of()).contradictions().size());
  }
}
