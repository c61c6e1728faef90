package io.meshpay.cli.demo;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.console.Progress;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.setup.build.SiteBuild;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Builds the demo's site as an organiser would, and starts its authorities on this machine. */
final class DemoSite {
  static final int AUTHORITIES = 4;
  static final String ORGANISER = "organiser-1";
  static final String CASHIER = "demo";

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

  private static final long READY_MILLIS = 120_000;

  private DemoSite() {}

  /**
   * Builds the site, unpacks all bundles into one directory and starts the authorities.
   *
   * @param organiser receives {@code site.toml} and what {@code site build} makes of it
   */
  static LocalCommittee start(Path organiser, CommitteeLayout files, Progress progress)
      throws IOException, CommandFailure, ClusterException, InterruptedException {
    Files.createDirectories(organiser);
    Files.writeString(organiser.resolve("site.toml"), toml());
    List<SiteBuild.BuiltBundle> bundles = new SiteBuild(organiser).run().bundles();
    // The manifest that stays is the last one, and the site's commands need the gateway's.
    for (SiteBuild.BuiltBundle bundle : bundles.reversed()) {
      Bundle.read(bundle.file()).unpack(files.root());
    }
    // Wallets on the command line expect these two where "committee create" puts them.
    for (Path file : List.of(files.committee(), files.meshKey())) {
      Files.copy(files.gateway(1).resolve(file.getFileName()), file);
    }
    List<LocalAuthority> members = new ArrayList<>();
    for (MachineManifest.Machine machine : bundles.getFirst().manifest().machines()) {
      for (MachineManifest.Service service : machine.services()) {
        if (service.command().equals("authority")) {
          URI status = URI.create(service.statusUrl());
          Path config = files.root().resolve(service.settingsFile());
          members.add(
              new LocalAuthority(service.directory(), config, status.getHost(), status.getPort()));
        }
      }
    }
    return new LocalCommittee(
        CommitteeFile.read(files.committee()),
        files,
        LocalCluster.start(
            members,
            files.root().resolve("logs"),
            JavaCommand.SMALL_PROCESS,
            READY_MILLIS,
            progress));
  }

  private static String toml() throws IOException {
    String local = ZoneId.systemDefault().getId();
    String zone = ZoneId.getAvailableZoneIds().contains(local) ? local : "UTC";
    // The example sales are all in the current business day, whenever the demo starts.
    ZonedDateTime dayStart =
        ZonedDateTime.now(ZoneId.of(zone)).minus(ExampleSales.PERIOD).minusHours(1);
    int firstPort = FreePorts.consecutiveOnLoopback(AuthorityPorts.STRIDE * (1 + AUTHORITIES));
    StringBuilder toml = new StringBuilder();
    toml.append(
        """
        version = 1

        [event]
        name = "MeshPay Demo"
        currency = "%s"
        country = "US"
        timeZone = "%s"
        businessDayStart = "%s"
        balanceCap = 2000

        [web]
        domain = "localhost"

        [organiser]
        name = "Example Association"
        logins = ["%s"]

        [network]
        link = "loopback"
        firstPort = %s

        [[cashier]]
        name = "%s"
        limit = 1000

        [[machine]]
        name = "desk"
        roles = ["gateway", "desk", "access-point"]
        """
            .formatted(
                LocalCommittee.TOKEN.symbol(),
                zone,
                LocalTime.of(dayStart.getHour(), 0),
                ORGANISER,
                firstPort,
                CASHIER));
    for (int number = 1; number <= AUTHORITIES; number++) {
      toml.append(
          """

          [[machine]]
          name = "machine-%s"
          roles = ["authority"]
          """
              .formatted(number));
    }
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
                  stall.products().stream().map(DemoSite::toml).collect(Collectors.joining(", "))));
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
