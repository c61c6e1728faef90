package io.meshpay.site.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.site.contract.AidRequest.AidCurrency;
import io.meshpay.site.contract.AidRequest.AidHistory;
import io.meshpay.site.contract.AidRequest.AidOutcome;
import io.meshpay.site.contract.AidRequest.AidPeriod;
import io.meshpay.site.contract.AidRequest.AidStatus;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SimilarPeriodsTest {
  @ParameterizedTest
  @CsvSource({
    "2027-01-winter, 2027-01-wintr, true, true",
    "2027-01-week1, 2027-01-week01, true, true",
    "2027-01, 2026-01, true, true",
    "2027-01, 2072-01, true, true",
    "2027-01, 2027-10, true, false",
    "2027-01, 2027-01-winter, true, false",
    "2027-01-week1, 2027-01-week2, true, false",
    "2027-01-parta, 2027-01-partb, true, false",
    "2027-01-food, 2027-01-rent, true, false",
    "2026-12 2027-12, 2028-12, true, false",
    "2026-01 2026-12, 2027-01, false, false",
    "2027-01-winter 2027-01-wintr, 2027-01-wintr, false, false"
  })
  void onlyALikelyTypingErrorNeedsConfirmation(
      String earlier, String period, boolean isShown, boolean isMisspelled) {
    List<String> periods = List.of(earlier.split(" "));
    AidHistory history =
        new AidHistory(
            new AidCurrency("EUR", 2),
            periods.stream().map(each -> new AidPeriod(each, 1, 100, 0)).toList(),
            0);

    SimilarPeriods samePerson = new SimilarPeriods(period, history, List.of(due(periods)));
    SimilarPeriods newcomer = new SimilarPeriods(period, history, List.of(due(List.of())));

    assertEquals(isShown, !samePerson.notes().isEmpty());
    assertEquals(isMisspelled ? periods : List.of(), samePerson.misspelled());
    assertEquals(List.of(), newcomer.misspelled());
  }

  private static AidResult due(List<String> periods) {
    return new AidResult(
        new Recipient("line 2", "7", "A", 100),
        new AidOutcome(AidStatus.DUE, "900000000000", "", 100, null, periods, false, false, false));
  }
}
