package io.meshpay.site.setup.plan;

import io.meshpay.node.config.TomlText;
import java.util.Set;

/** The text that {@code meshpay site init} writes. */
public enum SiteTemplate {
  /** Five machines, which tolerate the failure of one authority. */
  FESTIVAL(
      """
      [network]
      link = "mesh"                # or "cable"
      interface = "wlan0"          # each machine's mesh radio or cable port; see "ip link"

      # Payments continue when any one of the four authorities fails.
      [[machine]]
      name = "desk"
      roles = ["gateway", "desk", "access-point"]
      visitorRadio = "wlan1"       # a second radio, for the phones; or visitorCable = "eth1"

      [[machine]]
      name = "north"
      roles = ["authority"]        # for more Wi-Fi, add "access-point" and a visitorRadio

      [[machine]]
      name = "east"
      roles = ["authority"]

      [[machine]]
      name = "south"
      roles = ["authority"]

      [[machine]]
      name = "west"
      roles = ["authority"]
      """),

  /** One machine that does everything. */
  MARKET(
      """
      # NOT FAULT TOLERANT: nobody can pay while this one machine is down, and everyone must
      # trust it. If its disk fails, the balances are lost.
      [network]
      link = "loopback"            # all services run on one machine

      [[machine]]
      name = "market"
      roles = ["authority", "gateway", "desk", "access-point"]
      visitorRadio = "wlan0"       # the radio for the phones; see "ip link"
      """);

  static final String BACKUP_PLACE = "/dev/disk/by-label/MESHPAY";
  static final long BALANCE_CAP = 150;

  private static final String LISTS =
      """
      # stalls = "stalls.xlsx"       # columns: stall, fee, iban, payee, tills
      # products = "products.xlsx"   # columns: stall, product, price, deposit, category, colour
      """;

  /** The values that an organiser must replace. */
  static final Set<String> PLACEHOLDERS =
      Set.of(
          "Your Event",
          "pay.your-domain.example",
          "Your Association",
          "Your First Stall",
          "DE00 0000 0000 0000 0000 00");

  private final String machines;

  SiteTemplate(String machines) {
    this.machines = machines;
  }

  public String text() {
    return text("EUR", "Europe/Berlin", BALANCE_CAP, stall("Your First Stall"), LISTS);
  }

  /** Returns the text with other values, other stalls and other settings under {@code [lists]}. */
  String text(String currency, String zone, long balanceCap, String stalls, String lists) {
    return """
    # Your event. Replace the examples, and then run: meshpay site build
    # Every setting is explained in docs/reference/site-file.md.
    version = 1

    [event]
    name = "Your Event"
    currency = "%s"             # can never be changed
    country = "DE"               # determines the legal Wi-Fi channels
    timeZone = "%s"
    businessDayStart = "06:00"   # a sale at 02:00 counts for the day before
    balanceCap = %s             # no wallet or card is topped up beyond this amount
    # feeOnTips = false          # stalls pay no fee on tips
    # logo = "logo.png"          # for the poster and the cards; PNG, JPEG or SVG

    [web]
    domain = "pay.your-domain.example"   # can never be changed: phones keep wallets under it
    certificate = "fullchain.pem"        # copy both files beside this one
    key = "privkey.pem"
    wifiName = "MeshPay"

    [organiser]
    name = "Your Association"
    iban = "DE00 0000 0000 0000 0000 00"   # the account that pays the stalls, or "cash"
    # cardTerminal = true                  # cashiers also take bank cards, on your own terminal
    # Outside the euro area, banks also want these: bic, street, postcode and town.
    logins = ["organiser-1"]               # a console login for each name; a second one can confirm a new IBAN
    # readOnlyLogins = ["auditor-1"]       # console logins that can change nothing

    # The poster, the cards and the pages tell visitors how to get their money back.
    [refunds]
    # contact = "refunds@your-domain.example"
    # deadline = "2027-08-31"
    # terms = "https://your-domain.example/terms"

    # Printed cards, for visitors without a phone: meshpay site cards --count 100
    [cards]
    saleLimit = 100              # the most that a card pays at once: a large round, with deposits
    dayLimit = 200               # and in a day; this bounds what a copied card can spend

    [backup]
    place = "%s"   # a USB disk named MESHPAY, or a directory
    everyMinutes = 15

    %s
    # Repeat this part for each cashier.
    [[cashier]]
    name = "cashier-1"
    limit = 5000                 # the most that they may top up in 24 hours

    # Repeat this part for each stall.
    %s
    # Or list stalls and products in CSV or XLSX files.
    [lists]
    %s\
    """
        .formatted(currency, zone, balanceCap, BACKUP_PLACE, machines, stalls, lists);
  }

  static String stall(String name) {
    return """
    [[stall]]
    name = %s
    feePercent = 5               # what you keep of its sales
    iban = "cash"                # or the stall's IBAN
    # payee = "Name"             # the holder of that account, exactly as the bank knows them
    # town = "Basel"             # the holder's town, which banks outside the euro area want
    tills = 1
    refundLimit = 100            # the most that its tills may refund in a day
    returnLimit = 200            # and the most cup deposits that they may give back
    # The buttons on its tills. A deposit is charged on top of the price.
    # To group them, add category = "Drinks" to a product, and optionally colour = "blue".
    # products = [{ name = "Tea", price = 2.50, deposit = 1 }, { name = "Cake", price = 3 }]
    """
        .formatted(TomlText.quoted(name));
  }
}
