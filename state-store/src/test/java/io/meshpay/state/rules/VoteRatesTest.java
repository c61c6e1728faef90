package io.meshpay.state.rules;

import static io.meshpay.state.rules.EntryQuotaTest.withQuota;
import static io.meshpay.state.rules.EpochLedger.ALICE;
import static io.meshpay.state.rules.EpochLedger.BOB;
import static io.meshpay.state.rules.EpochLedger.CAROL;
import static io.meshpay.state.rules.EpochLedger.GATEWAY;
import static io.meshpay.state.rules.TestOrder.buffer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.value.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the exact waiting times of a {@link VoteLimiter} whose shared queues start empty. */
final class VoteRatesTest {
  private static final long SECOND_MICROS = 1_000_000;
  private static final long ADMITTED = 0;

  private final VoteLimiter limiter = new VoteLimiter(Issuers.of(List.of(GATEWAY)));
  private final LedgerVerdict verdict = new LedgerVerdict();
  private long seconds;

  /**
   * An account has two orders and regains one in 10 s. A lane gains an order in 1 s and an entry in
   * 100 s.
   */
  VoteRatesTest() {
    limiter.enforce(
        new QuotaSettings(2, 10 * SECOND_MICROS, 0, SECOND_MICROS, 0, 100 * SECOND_MICROS),
        1_000_000,
        () -> seconds * SECOND_MICROS,
        () -> 7);
  }

  @Test
  void ordersBeyondAnAccountsOwnRateQueueInItsLane() {
    assertEquals(List.of(ADMITTED, ADMITTED, 1L, 1L), repeat(4, () -> transfer(ALICE, 1, false)));
    assertEquals(List.of(ADMITTED, ADMITTED, 2L), repeat(3, () -> transfer(BOB, 128, false)));
    assertEquals(1, transfer(CAROL, 0, false));
    seconds = 1;
    assertEquals(List.of(ADMITTED, 2L), repeat(2, () -> transfer(ALICE, 1, false)));
    seconds = 10;
    assertEquals(List.of(ADMITTED, ADMITTED, 1L), repeat(3, () -> transfer(ALICE, 1, false)));
  }

  @Test
  void busyAccountHasTenTimesTheRateAndAGatewayHasNoLimit() {
    assertEquals(20, repeat(21, () -> transfer(ALICE, 129, false)).indexOf(1L));
    assertEquals(ADMITTED, transfer(GATEWAY, 0, true));
    assertEquals(ADMITTED, reservation(GATEWAY, 0));
  }

  @Test
  void entriesBeyondTheQuotaQueueAndALongWaitIsAccountsFull() {
    assertEquals(ADMITTED, transfer(ALICE, 2, true));
    assertEquals(ADMITTED, spending(BOB, 3, 2));
    assertEquals(300, transfer(ALICE, 1, true));
    assertEquals(500, spending(BOB, 2, 2));
    assertEquals(600, spending(BOB, 1, 1));
    assertEquals(ErrorCode.OVERLOADED, verdict.error());
    assertEquals(700, spending(CAROL, 1, 1));
    assertEquals(ErrorCode.ACCOUNTS_FULL, verdict.error());
    assertEquals(ADMITTED, transfer(CAROL, 1, false));
    seconds = 300;
    assertEquals(List.of(ADMITTED, 700L), repeat(2, () -> transfer(ALICE, 1, true)));
  }

  @Test
  void reservationsBeyondSixteenQueueLikeNewPayees() {
    assertEquals(16, repeat(17, () -> reservation(ALICE, 1)).indexOf(300L));
    assertEquals(300, transfer(ALICE, 1, true));
    assertEquals(300, reservation(BOB, 0));
    seconds = 300;
    assertEquals(List.of(ADMITTED, 300L), repeat(2, () -> reservation(BOB, 0)));
  }

  @Test
  void shardsDivideTheSharedRates() {
    long yearMicros = Duration.ofDays(365).toNanos() / 1000;
    assertEquals(
        new QuotaSettings(256, 10 * SECOND_MICROS, 4096, 5000, 1000, yearMicros / 100_000),
        QuotaSettings.of(1_000_000, 1000, 5));
  }

  private static List<Long> repeat(int times, LongSupplier request) {
    return LongStream.generate(request).limit(times).boxed().toList();
  }

  private long transfer(PublicKey payer, int quota, boolean isToNew) {
    return waitSeconds(
        limiter.refusesTransfer(buffer(payer), 0, withQuota(quota), isToNew, verdict));
  }

  private long spending(PublicKey payer, int quota, int units) {
    return waitSeconds(limiter.refusesSpending(buffer(payer), 0, withQuota(quota), units, verdict));
  }

  private long reservation(PublicKey payer, int quota) {
    return waitSeconds(limiter.refusesReservation(buffer(payer), 0, withQuota(quota), verdict));
  }

  private long waitSeconds(boolean isRefused) {
    assertTrue(!isRefused || verdict.detail() > 0);
    return isRefused ? verdict.detail() / 1000 : ADMITTED;
  }
}
