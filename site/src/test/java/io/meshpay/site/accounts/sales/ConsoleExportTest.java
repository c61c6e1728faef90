package io.meshpay.site.accounts.sales;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallPayment;
import io.meshpay.site.accounts.sales.index.StallPayment.Kind;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.SalesRequest;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Tests the console's CSV files on a real ledger. */
final class ConsoleExportTest {
  private static final long NIGHT_MILLIS = Instant.parse("2027-07-16T23:30:00Z").toEpochMilli();
  private static final SalesSite SITE =
      new SalesSite(
          new Token(1, "EUR", 2),
          new BusinessDays(ZoneId.of("Europe/Berlin"), LocalTime.of(6, 0)),
          TestCommittee.key(1).publicKey(),
          () -> List.of(new StallAccount("bar", "=Bar \"1\"", TestCommittee.key(2).publicKey())));

  private PrimaryLedger ledger;

  @BeforeEach
  void open(@TempDir Path folder) throws Exception {
    ledger = LedgerTemplate.openFile(folder.resolve("ledger.db"), () -> NIGHT_MILLIS);
  }

  @AfterEach
  void close() {
    ledger.close();
  }

  private static StallPayment payment(String id, Kind kind, long units) {
    return new StallPayment("bar", id, kind, units, 0, null, SITE.days().date(NIGHT_MILLIS));
  }

  /** Joins the parts of a file, and returns its lines after the header. */
  private List<String> rows(String kind, String day, String language) throws Exception {
    ObjectNode request =
        JsonNodeFactory.instance
            .objectNode()
            .put("kind", kind)
            .put("day", day)
            .put("language", language);
    StringBuilder text = new StringBuilder();
    do {
      ObjectNode part =
          SiteJson.toTree(
              new ConsoleExport(SITE, ledger, () -> new DeskNodeRequest.AllShifts(List.of()))
                  .part(SiteJson.readRequest(request.toString(), SalesRequest.Export.class)));
      text.append(part.path("text").asString());
      assertTrue(part.has("next"), "the last part has a null");
      request.set("after", part.path("next"));
    } while (request.hasNonNull("after"));
    assertEquals(0, text.lastIndexOf(SavedText.MARK + "day"));
    return text.toString().lines().skip(1).toList();
  }

  @Test
  void textCannotBecomeAFormulaAndAmountsStayNumbers() throws Exception {
    new SalesIndex(ledger)
        .record(List.of(payment("a", Kind.REFUND, 305), payment("b", Kind.DUPLICATE, 0)));
    ledger.book(List.of(new Credit("desk:1", "mp1a", "EUR", 2_000, "x;@SUM(A1)")));
    ledger
        .withdrawals()
        .recordOutcome(new WithdrawalRecord("mp1a", 0, "EUR", 50, "+1", false, "g", "", ""));
    String when = "2027-07-16,\"2027-07-17 01:30:00\",";
    assertEquals(
        List.of(when + "\"bar\",\"'=Bar \"\"1\"\"\",\"refund\",-3.05,\"\",\"a\""),
        rows("sales", "all", "en"));
    assertEquals(
        List.of("2027-07-16;\"bar\";\"'=Bar \"\"1\"\"\";0;0,00;1;3,05;-3,05;0,00;0,00;0,00"),
        rows("totals", "all", "de"));
    assertEquals(
        List.of("2027-07-16,\"bar\",\"'=Bar \"\"1\"\"\",\"refund\",\"\",\"\",1,-3.05"),
        rows("products", "all", "en"));
    assertEquals(
        List.of(when + "20.00,\"mp1a\",\"x;'@SUM(A1)\",\"desk:1\",\"pending\""),
        rows("top-ups", "2027-07-16", "en"));
    assertEquals(
        List.of(when + "1,0.50,\"mp1a\",\"'+1\",\"pending\",\"\",\"\""),
        rows("withdrawals", "all", "en"));
    for (String kind : List.of("sales", "totals", "products", "top-ups", "withdrawals")) {
      assertEquals(List.of(), rows(kind, "2027-07-17", "en"));
    }
    assertThrows(IllegalArgumentException.class, () -> rows("keys", "all", "en"));
  }

  @Test
  void aSwissSiteHasDecimalPointsAndCellsHaveTypes() throws Exception {
    ledger.book(List.of(new Credit("=1", "mp1a", "CHF", 1_250, "007")));
    ConsoleExport export =
        new ConsoleExport(
            new SalesSite(new Token(1, "CHF", 2), SITE.days(), SITE.feeAccount(), SITE.stalls()),
            ledger,
            () -> new DeskNodeRequest.AllShifts(List.of()));
    SalesRequest.ExportKind kind = SalesRequest.ExportKind.TOP_UPS;
    assertTrue(
        export
            .part(new SalesRequest.Export(kind, null, "de", null, null))
            .text()
            .contains(";12.50;"));
    assertEquals(
        new SalesRequest.ExportCells(
            List.of("day", "time", "amount", "account", "name", "id", "state"),
            List.of("date", "date", "number", "text", "text", "text", "text"),
            List.of(
                List.of(
                    "2027-07-16", "2027-07-17 01:30:00", "12.50", "mp1a", "007", "=1", "pending"))),
        export.part(new SalesRequest.Export(kind, null, "de", true, null)).cells());
  }

  @Test
  void thePartsOfALongFileHaveEveryRowOnce() throws Exception {
    int count = ConsoleExport.PART_ROWS_MAX + 1;
    new SalesIndex(ledger)
        .record(IntStream.range(0, count).mapToObj(i -> payment("p" + i, Kind.SALE, 1)).toList());
    List<String> rows = rows("sales", "2027-07-16", "en");
    assertEquals(count, rows.size());
    assertEquals(count, rows.stream().distinct().count());
  }
}
