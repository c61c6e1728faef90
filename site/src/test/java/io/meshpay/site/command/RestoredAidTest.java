package io.meshpay.site.command;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.contract.AidRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Aid lists after a restore has lost January's. A line is written {@code ID/AMOUNT}. */
final class RestoredAidTest extends SiteFixture {
  private static final String JANUARY = "2027-01";
  private static final String FEBRUARY = "2027-02";

  @BeforeEach
  void payAndRestore() throws Exception {
    var _ = send(JANUARY, true, "a/5 12E4/5 13E4/6");
    List<MeshPayment> paid = new ArrayList<>();
    for (BookedCredit each : ledger().after(0, 10)) {
      Credit credit = each.credit();
      paid.add(
          new MeshPayment(
              "g",
              paid.size(),
              CreditOrderId.of(credit.requestId()),
              credit.account(),
              credit.token(),
              credit.amount(),
              nowMillis,
              "r"));
    }
    nowMillis += TimeUnit.DAYS.toMillis(2);
    loseLedger();
    new RecoveryRepository(ledger()).adopt(paid);
  }

  private List<AidResult> send(String period, boolean isPaying, String list) throws Exception {
    List<AidResult> results = new ArrayList<>();
    for (String each : list.split(" ", -1)) {
      String[] fields = each.split("/", -1);
      var line = new AidRequest.AidLine(fields[0], fields[0], Long.parseLong(fields[1]));
      results.add(
          new AidResult(
              new Recipient(each, line.id(), line.name(), line.units()),
              call(ORGANISER, new AidRequest.Aid(period, isPaying, List.of(line)))
                  .lines()
                  .getFirst()));
    }
    return results;
  }

  /** A question mark stands for the confirmation that the difference needs. */
  private String kinds(String period, String list) throws Exception {
    ListDifference difference =
        new AidComparison(
                wanted ->
                    assertDoesNotThrow(() -> call(ORGANISER, new AidRequest.AidCredits(wanted))),
                period,
                send(period, false, list))
            .difference(call(ORGANISER, new AidRequest.AidPeriods()), false);
    return difference.items().stream()
            .map(each -> each.kind().name())
            .collect(Collectors.joining(" "))
        + (difference.isDoubtful() ? "?" : "");
  }

  @ParameterizedTest
  @CsvSource({
    "a/5 120000/5, NEW PAID MISSING?",
    "120000/5 130000/6 b/7, NEW NEW NEW MISSING MISSING?",
    "a/5 12E4/5 b/5, NEW PAID PAID",
    "120000/5, NEW MISSING?",
    "120000/5 c/7 d/7, NEW NEW NEW MISSING?",
    "b/7, NEW",
    "known/9 b/5, NEW",
    "known/9 120000/5 130000/6, NEW NEW MISSING MISSING?",
    "known/9 a/5 120000/5, NEW NEW PAID MISSING?"
  })
  void aNewcomerMayHaveReceivedARecoveredCredit(String list, String expected) throws Exception {
    var _ = send("2026-12", true, "known/9");
    assertEquals(expected, kinds(JANUARY, list));
  }

  @Test
  void theDoubtOutlastsAPartialRepeatButSparesLaterPeriods() throws Exception {
    var _ = send(JANUARY, true, "a/5");
    var _ = send(FEBRUARY, true, "a/5");

    assertEquals("NEW PAID MISSING?", kinds(JANUARY, "a/5 120000/5"));
    assertEquals("NEW PAID", kinds(FEBRUARY, "a/5 b/5"));
  }
}
