package io.meshpay.site.accounts.payout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.BankBalance;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.sales.MoneySummary;
import io.meshpay.site.accounts.sales.MoneySummary.Code;
import io.meshpay.site.accounts.sales.MoneySummary.Reason;
import io.meshpay.site.accounts.sales.MoneySummary.Status;
import io.meshpay.site.contract.PayoutRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

final class FinalReportTest {
  @TempDir private Path directory;

  @Test
  void aWarningIsANoteAndADifferenceIsAProblem() throws Exception {
    JsonNode warned = report(Status.BALANCED, Code.RECOVERED_TOP_UPS, 0);
    assertEquals(0, warned.path("problems").size());
    assertTrue(warned.at("/notes/0").asString().startsWith("top-ups of 5.00 EUR"));

    JsonNode differing = report(Status.UNBALANCED, Code.LEDGER_LACKS_TOP_UPS, 0);
    assertEquals(0, differing.path("notes").size());
    assertTrue(differing.at("/problems/0").asString().startsWith("5.00 EUR more"));
  }

  @Test
  void depositsThatAreNotSettledAreANoteAndChangeNoRow() throws Exception {
    JsonNode held = report(Status.BALANCED, Code.RECOVERED_TOP_UPS, 18_00);
    JsonNode owed = report(Status.BALANCED, Code.RECOVERED_TOP_UPS, -4_00);

    assertTrue(held.at("/file/text").asString().contains("include 18.00 EUR of your cup deposits"));
    assertTrue(owed.at("/notes/1").asString().startsWith("you owe the stalls another 4.00 EUR"));
    assertEquals(held.required("sections"), owed.required("sections"));
  }

  private JsonNode report(Status status, Code code, long stallDepositsUnits) throws Exception {
    try (PrimaryLedger ledger = LedgerTemplate.openFile(directory.resolve("books"), () -> 0)) {
      List<Reason> reasons = List.of(new Reason(code, 500, null));
      MoneySummary money =
          new MoneySummary(status, CashFlow.read(ledger, "EUR"), 0, 0, 0, 0, 0L, reasons);
      return SiteJson.toTree(
          new FinalReport(
                  new Token(1, "EUR", 2),
                  money,
                  new AccountBalances(Map.of()),
                  new BankBalance(BankBalance.Status.UNKNOWN, 0, 0, null),
                  List.of(),
                  stallDepositsUnits,
                  List.of(),
                  List.of())
              .describe(
                  new PayoutRequest.Heading(
                      "Fair", "Club", 0, new PayoutRequest.Currency("EUR", 2))));
    }
  }
}
