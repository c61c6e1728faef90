package io.meshpay.site.accounts.sales;

import io.meshpay.site.accounts.sales.index.StallPayment;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;

/**
 * Divides time into business days, each of which lasts from its start until that of the next. If a
 * clock change repeats the start time, the first occurrence counts; if it skips that time, the day
 * starts later by the length of the gap (see {@link ZonedDateTime#of(LocalDate, LocalTime,
 * ZoneId)}).
 *
 * @param start the local time at which a business day starts
 */
public record BusinessDays(ZoneId zone, LocalTime start) {
  /** Returns the business day that contains an instant. */
  public LocalDate dayOf(long epochMillis) {
    ZonedDateTime time = local(epochMillis);
    LocalDate day = time.toLocalDate();
    while (time.isBefore(ZonedDateTime.of(day, start, zone))) {
      day = day.minusDays(1);
    }
    return day;
  }

  /** Returns the start of the business day that contains an instant. */
  public long startMillis(long epochMillis) {
    return ZonedDateTime.of(dayOf(epochMillis), start, zone).toInstant().toEpochMilli();
  }

  public StallPayment.Dated date(long epochMillis) {
    long hourMillis = local(epochMillis).truncatedTo(ChronoUnit.HOURS).toInstant().toEpochMilli();
    return new StallPayment.Dated(epochMillis, dayOf(epochMillis), hourMillis);
  }

  ZonedDateTime local(long epochMillis) {
    return Instant.ofEpochMilli(epochMillis).atZone(zone);
  }
}
