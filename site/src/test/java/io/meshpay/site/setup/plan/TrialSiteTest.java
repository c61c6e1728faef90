package io.meshpay.site.setup.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.setup.plan.SiteFile.StallEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class TrialSiteTest {
  private static final Instant NOW = Instant.parse("2027-01-05T12:00:00Z");

  @TempDir private Path directory;

  private String draft(String menu, String currency) throws Exception {
    return SiteDraft.forMenu(
        Files.writeString(directory.resolve("menu.csv"), menu), null, currency);
  }

  @Test
  void theDraftOfAMenuCanBeTriedButBuildsOnlyWithoutItsExamples() throws Exception {
    String draft = draft("Artikel;Preis;Pfand\nPils;4,50 €;2\n", "EUR");
    SiteFile trial = TrialSite.read(Files.writeString(directory.resolve("site.toml"), draft), NOW);
    assertEquals(List.of(new Product("Pils", 450, 200)), trial.stalls().getFirst().products());
    assertEquals("localhost", trial.web().domain());
    String mistakes =
        assertThrows(CommandFailure.class, () -> SiteFile.read(directory, NOW)).toString();
    assertTrue(mistakes.contains("\"Your Event\": this is the example"), mistakes);
  }

  @Test
  void everyStallOfAMenuGetsAnIdAndAWalletCanPayItsPrices() throws Exception {
    SiteFile trial =
        TrialSite.of(
            draft(
                "stall,product,price\nBar,Beer,600\n茶屋,Tea,300\nbar,Sake,900\nBar!,Gin,800", "JPY"),
            NOW);
    assertEquals(
        List.of("bar", "menu-2", "menu-3"), trial.stalls().stream().map(StallEntry::id).toList());
    assertEquals(2, trial.stalls().getFirst().products().size());
    assertEquals(9_000, trial.event().balanceCapUnits());
  }

  @Test
  void reportsEveryWrongRowOfAMenu() throws Exception {
    String draft = draft("product,price\nTea,free?\nBeer,4\nBeer,5\nTotal,9\n", "EUR");
    List<String> lines =
        assertThrows(CommandFailure.class, () -> TrialSite.of(draft, NOW))
            .toString()
            .lines()
            .skip(1)
            .map(each -> each.replaceAll(".*menu.csv, (line \\d): .*", "$1"))
            .toList();
    assertEquals(List.of("line 2", "line 4", "line 5"), lines);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        ";4,50 | the cell under \"Artikel\" is empty; fill it in",
        "Pils; | the cell under \"Preis\" is empty; fill it in",
        "Pils;3,50 € / 5,00 € | write one price; list each size",
        // The workbook's reader marks a number with three decimals in this way.
        "Pils;€ 0003.555 | price \"€ 3.555\": "
      })
  void describesAWrongCellAsTheOrganiserSeesIt(String row, String expected) throws Exception {
    String draft = draft("Artikel;Preis\nTee;2\n" + row + "\n", "EUR");
    String mistakes = assertThrows(CommandFailure.class, () -> TrialSite.of(draft, NOW)).toString();
    assertTrue(mistakes.contains(expected), mistakes);
  }
}
