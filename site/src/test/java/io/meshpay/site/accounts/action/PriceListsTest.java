package io.meshpay.site.accounts.action;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.plan.PriceList;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.accounts.till.ReportedBasket;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the plan and the console determine a price list, and which baskets it admits. */
final class PriceListsTest {
  private static final Product BEER = new Product("Beer", 400, 200);
  private static final Product DEARER = new Product("Beer", 450, 200);
  private static final Product TEA = new Product("Tea", 250);
  private static final Product CAKE = new Product("Cake", 300);
  private static final String BASKET =
      """
      {"orderId": "00000000-0000-4000-8000-000000000001", "keypadUnits": "30", "tipUnits": "5",
       "lines": [{"name": "Beer", "priceUnits": "400", "depositUnits": "200", "quantity": 2}],
       "returns": [{"depositUnits": "200", "quantity": 1}]}\
      """;

  @TempDir private Path folder;
  private PrimaryLedger ledger;
  private PriceLists prices;

  @BeforeEach
  void open() throws Exception {
    ledger = LedgerTemplate.openFile(folder.resolve("books"), () -> 0);
    prices = start(ledger);
    plan(BEER, TEA);
  }

  @AfterEach
  void close() {
    ledger.close();
  }

  private PriceLists start(PrimaryLedger books) throws Exception {
    return new PriceLists(
        ActionLog.open(
            SiteLedger.of(books, () -> 0, () -> 0, Waiting.ASLEEP),
            new LogCopyFile(folder.resolve("log")),
            "site"));
  }

  private List<Product> plan(Product... products) throws Exception {
    prices.importPlan("site.toml", "bar", List.of(products));
    return prices.current("bar").products();
  }

  private PriceList edit(@Nullable Product before, @Nullable Product after) throws Exception {
    return prices.edit("organiser-1", "bar", before, after, null);
  }

  private void assertRefused(String code, @Nullable Product before, @Nullable Product after)
      throws Exception {
    PriceList known = prices.current("bar");
    assertEquals(code, assertThrows(SiteRefusal.class, () -> edit(before, after)).code());
    assertEquals(known, prices.current("bar"));
  }

  @Test
  void onlyAnEditOfThePlanOverridesTheConsole() throws Exception {
    edit(BEER, DEARER);
    edit(TEA, null);
    prices.edit("organiser-1", "bar", null, CAKE, 0);
    assertEquals(List.of(CAKE, DEARER), plan(BEER, TEA));
    assertEquals(
        List.of(CAKE, new Product("Beer", 450, 100)), plan(new Product("Beer", 400, 100), TEA));
    Product tea = new Product("Tea", 200);
    assertEquals(List.of(CAKE, tea), plan(tea));
  }

  @Test
  void thePlanDecidesTheOrderAndOutranksTheConsoleInAFullList() throws Exception {
    assertEquals(List.of(BEER, CAKE, TEA), plan(BEER, CAKE, TEA));
    edit(null, new Product("Soup", 1));
    assertEquals(List.of(TEA, BEER, new Product("Soup", 1)), plan(TEA, BEER));
    List<Product> full =
        IntStream.range(0, SitePlan.PRODUCTS_MAX).mapToObj(i -> new Product("p" + i, i)).toList();
    assertEquals(full, plan(full.toArray(Product[]::new)));
    assertRefused("TOO_MANY", null, CAKE);
  }

  @Test
  void anEditIsRefusedOnlyIfAnotherHasChangedItsProduct() throws Exception {
    PriceList edited = edit(BEER, DEARER);
    assertEquals(edited, edit(BEER, DEARER));
    assertRefused("PRODUCT_CHANGED", BEER, new Product("Beer", 500, 200));
    assertRefused("PRODUCT_CHANGED", BEER, null);
    assertRefused("PRODUCT_EXISTS", TEA, DEARER);
    assertRefused("PRODUCT_EXISTS", null, BEER);
    assertEquals(List.of(DEARER, CAKE), edit(TEA, CAKE).products());
    assertEquals(
        List.of(CAKE, DEARER), prices.edit("organiser-2", "bar", CAKE, CAKE, 0).products());
  }

  @Test
  void everyReaderAndARestoredLedgerHaveEveryRevision() throws Exception {
    PriceLists reader = start(ledger);
    assertEquals(1, reader.current("bar").revision());
    PriceList edited = edit(BEER, DEARER);
    assertEquals(edited, reader.current("bar"));
    try (PrimaryLedger empty = LedgerTemplate.openFile(folder.resolve("empty"), () -> 0)) {
      PriceLists restored = start(empty);
      assertEquals(edited, restored.current("bar"));
      assertEquals(Set.of(BEER, DEARER, TEA), restored.everListed("bar"));
    }
  }

  private static ReportedBasket basket(String json) {
    return ReportedBasket.of(SiteJson.readRequest(json, TillRequest.Basket.class));
  }

  @Test
  void aBasketNamesOnlyListedProductsAndBoundedAmounts() throws Exception {
    assertEquals(1_035, basket(BASKET).totalUnits());
    basket(BASKET).requireListed(List.of(BEER));
    assertThrows(SiteRefusal.class, () -> basket(BASKET).requireListed(List.of(DEARER)));
    ReportedBasket otherCup =
        basket(BASKET.replace("[{\"depositUnits\": \"2", "[{\"depositUnits\": \"3"));
    basket(BASKET).requireDepositsIn(List.of(BEER.depositUnits()));
    assertThrows(SiteRefusal.class, () -> otherCup.requireDepositsIn(List.of(BEER.depositUnits())));
    for (String amount : List.of("\"30\"", "\"5\"", "\"400\"", "\"200\"")) {
      String huge = BASKET.replace(amount, '"' + "9".repeat(18) + '"');
      assertThrows(IllegalArgumentException.class, () -> basket(huge));
    }
  }

  @Test
  void aDamagedBasketIsRefusedOrBounded() {
    Random random = Seed.random();
    List<String> insertions = List.of("", "null", "\"", "[]", "{}", "-", "999999", "\\t", "0");
    int refused = 0;
    for (int round = 0; round < 2_000 * Seed.ROUNDS; round++) {
      int start = random.nextInt(BASKET.length());
      String insertion = insertions.get(random.nextInt(insertions.size()));
      String json =
          new StringBuilder(BASKET).replace(start, start + random.nextInt(6), insertion).toString();
      try {
        assertTrue(
            basket(json).items().stream()
                .allMatch(each -> each.quantity() > 0 && !each.name().contains("\t")),
            json);
      } catch (IllegalArgumentException e) {
        refused++;
      }
    }
    assertTrue(refused > 0);
  }

  @Test
  void appearanceIsMergedByFieldAndDoesNotConcernBaskets() throws Exception {
    edit(BEER, new Product("Beer", 450, 200, "", "red"));
    assertEquals(
        List.of(new Product("Beer", 450, 200, "On tap", "red")),
        plan(new Product("Beer", 400, 200, "On tap", "")));
    assertEquals(Set.of(BEER, DEARER, TEA), prices.everListed("bar"));
  }

  @Test
  void theRecordOfEarlierReleasesReadsAStoredProduct() {
    record Earlier(String name, long priceUnits, long depositUnits) {}
    Earlier tea = new Earlier("Tea", 250, 0);
    String stored = CustodyJson.MAPPER.writeValueAsString(new Product("Tea", 250, 0, "Hot", "red"));
    assertEquals(tea, CustodyJson.MAPPER.readValue(stored, Earlier.class));
    assertEquals(
        CustodyJson.MAPPER.writeValueAsString(tea), CustodyJson.MAPPER.writeValueAsString(TEA));
  }
}
