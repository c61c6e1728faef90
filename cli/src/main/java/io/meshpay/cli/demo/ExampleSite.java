package io.meshpay.cli.demo;

import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.setup.plan.TrialSite;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.Collectors;

/** The event and the stalls that the demo shows unless it is given a menu. */
final class ExampleSite {
  /** A custodial stall. */
  record ExampleStall(String id, String name, List<Product> products) {
    ExampleStall(String id, String name, Product... products) {
      this(id, name, List.of(products));
    }
  }

  static final List<ExampleStall> STALLS =
      List.of(
          new ExampleStall(
              "bar",
              "Bar",
              new Product("Beer", 450, 200, "On tap", "yellow"),
              new Product("Pale ale", 500, 200, "On tap", "yellow"),
              new Product("Stout", 500, 200, "On tap", "yellow"),
              new Product("Shandy", 400, 200, "On tap", "yellow"),
              new Product("Cider", 450, 200, "On tap", "yellow"),
              new Product("Alcohol-free", 400, 200, "On tap", "yellow"),
              new Product("Wine", 500, 200, "Wines", "red"),
              new Product("Rosé", 500, 200, "Wines", "red"),
              new Product("Spritz", 600, 200, "Wines", "red"),
              new Product("Lemonade", 300, 200, "Soft", "blue"),
              new Product("Cola", 300, 200, "Soft", "blue"),
              new Product("Water", 150, 200, "Soft", "blue"),
              new Product("Apple juice", 300, 200, "Soft", "blue"),
              new Product("Iced tea", 300, 200, "Soft", "blue"),
              new Product("Mate", 350, 200, "Soft", "blue"),
              new Product("Pretzel", 250, 0, "Snacks", "purple"),
              new Product("Crisps", 200, 0, "Snacks", "purple"),
              new Product("Peanuts", 200, 0, "Snacks", "purple")),
          new ExampleStall(
              "pizza", "Pizza Oven", new Product("Margherita", 600), new Product("Funghi", 700)),
          new ExampleStall(
              "falafel", "Falafel", new Product("Wrap", 500), new Product("Mint tea", 200, 200)),
          new ExampleStall("ice-cream", "Ice Cream", new Product("Scoop", 250)),
          new ExampleStall("records", "Records", new Product("Single", 300)));

  private ExampleSite() {}

  /** Returns the parts of {@code site.toml} that a {@link TrialSite} needs. */
  static String toml() {
    // The example sales are all in the current business day, whenever the demo starts.
    ZonedDateTime dayStart =
        ZonedDateTime.now(TrialSite.localZone()).minus(ExampleSales.PERIOD).minusHours(1);
    StringBuilder toml = new StringBuilder();
    toml.append(
        """
        [event]
        name = "MeshPay Demo"
        currency = "%s"
        country = "US"
        timeZone = "%s"
        businessDayStart = "%s"
        balanceCap = 2000

        [organiser]
        name = "Example Association"
        """
            .formatted(
                LocalCommittee.TOKEN.symbol(),
                dayStart.getZone(),
                LocalTime.of(dayStart.getHour(), 0)));
    for (ExampleStall stall : STALLS) {
      toml.append(
          """

          [[stall]]
          id = "%s"
          name = "%s"
          feePercent = 5
          iban = "cash"
          products = [%s]
          """
              .formatted(
                  stall.id(),
                  stall.name(),
                  stall.products().stream()
                      .map(ExampleSite::toml)
                      .collect(Collectors.joining(", "))));
    }
    return toml.toString();
  }

  private static String toml(Product product) {
    return "{ name = \"%s\", price = %s, deposit = %s, category = \"%s\", colour = \"%s\" }"
        .formatted(
            product.name(),
            LocalCommittee.TOKEN.format(product.priceUnits()),
            LocalCommittee.TOKEN.format(product.depositUnits()),
            product.category(),
            product.colour());
  }
}
