package io.meshpay.site.accounts.till;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.contract.StallRequest.EditProduct;
import io.meshpay.site.contract.StallRequest.Product;
import io.meshpay.site.contract.TillRequest.Login;
import io.meshpay.site.contract.TillRequest.SoldOut;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the categories, colours and sold-out marks that a till receives. */
final class TillMenuTest extends SiteFixture {
  private static final Product TEA = new Product("Tea", 3_00, 0, "Hot", "red");

  private List<Product> edit(@Nullable Product before, Product after) throws Exception {
    call(ORGANISER, new EditProduct(null, BAR, before, after, null));
    return call(BAR, new Login()).priceList().products();
  }

  @Test
  void anEditKeepsTheAppearanceThatItOmitsAndRemovesAnEmptyOne() throws Exception {
    edit(null, TEA);
    Product chai = new Product("Chai", 4_00, 0);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertEquals(
          List.of(new Product("Chai", 4_00, 0, "Hot", "red")),
          edit(new Product("Tea", 3_00, 0), chai));
    }
    Product plain = new Product("Chai", 4_00, 0, "", "");
    assertRefused("PRODUCT_CHANGED", ORGANISER, new EditProduct(null, BAR, plain, TEA, null));
    assertEquals(List.of(chai), edit(chai, plain));
  }

  @Test
  void aMarkChangesOneProductOfOneStall() throws Exception {
    edit(null, TEA);
    edit(null, new Product("Cake", 2_00, 0));
    for (String name : List.of("Cake", "Tea", "Tea")) {
      call(BAR, new SoldOut(name, true));
    }
    assertEquals(List.of("Tea", "Cake"), call(BAR, new Login()).soldOut());
    assertEquals(List.of(), call(GRILL, new Login()).soldOut());
    assertRefused("UNKNOWN_PRODUCT", GRILL, new SoldOut("Tea", false));

    call(BAR, new SoldOut("Tea", false));
    assertEquals(List.of("Cake"), call(BAR, new Login()).soldOut());
  }

  @Test
  void marksAreRateLimited() throws Exception {
    edit(null, TEA);
    for (int i = 0; i < SoldOutProducts.CHANGES_PER_HOUR_MAX; i++) {
      call(BAR, new SoldOut("Tea", i % 2 == 0));
    }
    assertRefused("TOO_MANY", BAR, new SoldOut("Tea", true));

    nowMillis += TimeUnit.HOURS.toMillis(1);
    call(BAR, new SoldOut("Tea", true));
    assertEquals(List.of("Tea"), call(BAR, new Login()).soldOut());
  }
}
