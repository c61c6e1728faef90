package io.meshpay.site.accounts.sales;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a payment gets its time, hour and business day. */
final class BusinessDaysTest {
  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin, 06:00, 2027-07-16, 2027-07-16T04:00:00Z, 24",
    "Europe/Berlin, 06:00, 2027-03-27, 2027-03-27T05:00:00Z, 23",
    "Europe/Berlin, 06:00, 2027-10-30, 2027-10-30T04:00:00Z, 25",
    "Europe/Berlin, 02:30, 2027-03-28, 2027-03-28T01:30:00Z, 23",
    "Europe/Berlin, 02:30, 2027-10-31, 2027-10-31T00:30:00Z, 25",
    "Asia/Kathmandu, 00:00, 2027-07-16, 2027-07-15T18:15:00Z, 24"
  })
  void aDayLastsFromItsStartToTheNext(
      ZoneId zone, LocalTime start, LocalDate day, Instant first, int hours) {
    BusinessDays days = new BusinessDays(zone, start);
    long endMillis = first.plus(Duration.ofHours(hours)).toEpochMilli();
    assertEquals(day.minusDays(1), days.dayOf(first.toEpochMilli() - 1));
    for (long millis = first.toEpochMilli(); millis < endMillis; millis += 60_000) {
      assertEquals(day, days.dayOf(millis));
      long intoHourMillis = millis - days.date(millis).hourMillis();
      assertEquals(days.local(millis).getMinute() * 60_000L, intoHourMillis);
    }
    assertEquals(day, days.dayOf(endMillis - 1));
    assertEquals(day.plusDays(1), days.dayOf(endMillis));
  }

  @Test
  void aTimestampOutOfOrderGetsTheTimeOfThePaymentBeforeIt() {
    assertArrayEquals(
        new long[] {20, 20, 20, 30, 40, 40, 40, 50},
        ExecutionTimes.estimate(new long[] {5, 20, 90, 30, 40, 11, 999, 50}, 10, 100));
    assertArrayEquals(new long[] {100, 100}, ExecutionTimes.estimate(new long[] {5, 999}, 10, 100));
  }

  @Test
  void estimatesAreOrderedAndInTheWindowWhateverThePayersClaim() {
    Random random = Seed.random();
    for (int round = 0; round < 1_000 * Seed.ROUNDS; round++) {
      long[] claims = random.longs(random.nextInt(20), -50, 150).toArray();
      long[] times = ExecutionTimes.estimate(claims, 10, 100);
      assertArrayEquals(Arrays.stream(times).sorted().toArray(), times);
      assertTrue(Arrays.stream(times).allMatch(time -> time >= 10 && time <= 100));
    }
  }
}
