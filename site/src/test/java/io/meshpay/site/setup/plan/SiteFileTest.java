package io.meshpay.site.setup.plan;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.node.tls.PemFiles;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.setup.plan.SiteFile.StallEntry;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.SplittableRandom;
import org.dhatim.fastexcel.Workbook;
import org.dhatim.fastexcel.Worksheet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class SiteFileTest {
  private static final String STALLS = "stall,fee,iban,tills\nGrill,7.5,cash,2\n";
  private static final String PRODUCTS = "stall,product,price,note\nGrill,Bratwurst,4.50,\n";

  @TempDir private Path directory;
  private EditedSite site;

  @BeforeEach
  void edit() throws Exception {
    site = EditedSite.of(SiteTemplate.FESTIVAL, directory);
  }

  private SiteFile read() throws Exception {
    return SiteFile.read(directory, Instant.now());
  }

  private List<String> mistakes() {
    String message = assertThrows(CommandFailure.class, this::read).toString();
    return message.lines().skip(1).map(String::strip).toList();
  }

  private void assertOnly(String start, String remedy) {
    List<String> found = mistakes();
    assertTrue(
        found.size() == 1
            && found.getFirst().startsWith(start)
            && found.getFirst().contains(remedy),
        "expected " + start + remedy + ", but found " + found);
  }

  private void addLists(String stalls, String products) throws Exception {
    Files.writeString(directory.resolve("stalls.csv"), stalls);
    Files.writeString(directory.resolve("products.csv"), products);
    if (!site.text().contains("stalls.csv")) {
      site.append("stalls = \"stalls.csv\"\nproducts = \"products.csv\"");
    }
  }

  @Test
  void productsHaveACategoryAndAColour() throws Exception {
    site.replace("price = 3", "price = 3, category = 'Food', colour = 'Gray'");
    String stalls = "stall,fee\nGrill,5\n";
    addLists(
        stalls,
        "Stand;Artikel;Preis;Kategorie;Farbe\nGrill;Wurst;4;Essen;Grün\nGrill;Shirt;9;;black\n");
    SiteFile read = read();
    assertEquals(
        new Product("Cake", 300, 0, "Food", "grey"), read.stalls().getFirst().products().getLast());
    assertEquals(
        List.of(new Product("Wurst", 400, 0, "Essen", "green"), new Product("Shirt", 900)),
        read.stalls().getLast().products());
    assertTrue(read.warnings().toString().contains("the colour of Shirt is ignored: choose one"));

    addLists(stalls, "stall,product,price,category\nGrill,Wurst,2,50\n");
    assertOnly("products.csv, line 2: ", "one number or two cells");
  }

  @Test
  void aPriceMayBeZeroAndWhatABankMayRefuseIsAWarning() throws Exception {
    site.replace("price = 2.50", "price = 0")
        .replace("price = 3", "price = 0")
        .replace("iban = \"cash\"", "iban = 'DE02120300000000202051'")
        .replace("EUR", "GBP")
        .replace("# cardTerminal", "cardTerminal");
    SiteFile read = read();
    assertEquals(
        List.of(new SitePlan.Product("Tea", 0, 100), new SitePlan.Product("Cake", 0)),
        read.stalls().getFirst().products());
    assertTrue(read.organiser().hasCardTerminal());
    for (String advice : List.of("Cake is free", "add it as payee", "add bic", "add street")) {
      assertEquals(
          1, read.warnings().stream().filter(each -> each.contains(advice)).count(), advice);
    }
    assertFalse(read.warnings().toString().contains("Tea is free"));
  }

  @Test
  void readsTheTemplateInEveryEncodingThatEditorsSave() throws Exception {
    String text = site.replace("\"Tea\"", "\"Süßes Café\"").text();
    List<Product> products = List.of(new Product("Tea", 250, 100), new Product("Cake", 300));
    for (byte[] saved :
        List.of(
            text.getBytes(UTF_8),
            ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_8),
            text.getBytes(UTF_16))) {
      Files.write(directory.resolve(SiteFile.NAME), saved);
      SiteFile file = read();
      assertEquals(
          List.of(
              new StallEntry(
                  "susses-cafe",
                  "Süßes Café",
                  500,
                  "Süßes Café",
                  "",
                  1,
                  10_000,
                  20_000,
                  "",
                  products)),
          file.stalls());
      assertEquals(15_000, file.event().balanceCapUnits());
      assertEquals(1, file.toleratedFaults());
    }
    String line = site.write(text).lineOf("Café");
    Files.write(directory.resolve(SiteFile.NAME), text.getBytes(Charset.forName("windows-1252")));
    assertOnly(line, "UTF-8");
  }

  @Test
  void reportsEveryExampleThatWasLeftInPlace() throws Exception {
    site.write(SiteTemplate.MARKET.text());
    List<String> found = mistakes();
    assertEquals(SiteTemplate.PLACEHOLDERS.size(), found.size(), found::toString);
    for (String example : SiteTemplate.PLACEHOLDERS) {
      String line = site.lineOf(example);
      assertTrue(found.stream().anyMatch(each -> each.startsWith(line)), example);
    }
  }

  @Test
  void eachMistakeNamesItsLineAndRemedy() throws Exception {
    String[][] cases = {
      {"currency = \"EUR\"", "currency = \"Euro\"", "\"EUR\""},
      {"Europe/Berlin", "Vienna", "did you mean \"Europe/Vienna\""},
      {"\"06:00\"", "\"6 am\"", "\"23:59\""},
      {"balanceCap = 150", "balancecap = 150", "did you mean balanceCap"},
      {"[event]", "[evnet]", "did you mean event"},
      {"limit = 5000", "limit = 5.000", "ambiguous"},
      {"limit = 5000", "limit = 1e999999999", "limit"},
      {"limit = 5000", "limit = 5000 €", "without a unit"},
      {"price = 2.50", "price = 2,50", "decimal point"},
      {"# cardTerminal = true", "cardTerminal = 1", "true or false"},
      {"# cardTerminal = true", "bic = 'BYLA'", "not a valid BIC"},
      {"Festival Association", "\u062c\u0645\u0639\u064a\u0629", "Latin letters"},
      {"iban = \"cash\"", "iban = 'TR330006100519786457841326'", "outside SEPA"},
      {
        "iban = \"cash\"",
        "payee = '\u0634\u0627\u064a'\niban = 'DE02120300000000202051'",
        "transliterated"
      },
      {"price = 3 }", "price = 3 },\n{ name = \"Pie\", price = -1 }", "not negative"},
      {"feePercent = 5", "feePercent = 0.05", "\"5 %\" or \"0.05 %\""},
      {"feePercent = 5", "feePercent = 101", "0 to 100"},
      {"tills = 1", "tills = 1\ntills = 2", "occurs twice"},
      {"[[stall]]", "[stall]", "[[stall]]"},
      {"0532 0130 00", "0532 0130 01", "check digits"},
      {"\"Summer Festival\"", "“Summer Festival”", "straight"},
      {"\"Summer Festival\"", "\"Summer Festival”", "straight"},
      {"\"Summer Festival\"", "Summer Festival", "must be quoted"},
      {"\"Summer Festival\"", "\"Summer Festival", "closing quote"},
      {"\"cashier-1\"", "\"first cashier\"", "no spaces"},
      {"name = \"west\"", "name = \"east\" ", "another machine"},
      {"\"gateway\", ", "\"gatway\", ", "write one of"},
      {"\"desk\", \"access-point\"", "\"access-point\"", "same machine"},
      {"\"wlan1\"", "\"wlan0\" ", "already connects"},
      {"\"wlan1\"", "\"wlan1\"\nvisitorChannel = 1", "the mesh uses"},
      {"\"wlan1\"", "\"wlan1; reboot\"", "ip link"},
      {"\"fullchain.pem\"", "\"privkey.pem\" ", "no certificate"},
      {"version = 1", "version = 2\nfuture = 1 ", "newer"},
    };
    String correct = site.text();
    for (String[] each : cases) {
      site.write(correct).replace(each[0], each[1] + "\0");
      String line = site.lineOf(each[2].equals("newer") ? "version" : "\0");
      site.replace("\0", "");
      assertOnly(line, each[2]);
    }
  }

  @Test
  void reportsAllSyntaxErrorsAtOnce() throws Exception {
    site.replace("\"EUR\"", "„EUR“").replace("feePercent = 5", "feePercent = 5%");
    List<String> found = mistakes();
    assertEquals(2, found.size(), found::toString);
    assertTrue(found.get(0).startsWith(site.lineOf("EUR")), found::toString);
    assertTrue(found.get(1).startsWith(site.lineOf("5%")), found::toString);
  }

  @Test
  void reportsSyntaxErrorsWrongValuesAndWrongRowsTogether() throws Exception {
    addLists(STALLS, PRODUCTS + "Grill,Fries,1.250,\nBar,Beer,4.00,\nBar,Wine,5.00,\n");
    site.replace("\"Tea\"\n", "\"Your First Stall\"\n")
        .replace("link = \"mesh\"", "link = mesh")
        .replace("Europe/Berlin", "Vienna");
    assertEquals(
        List.of(
            "products.csv, line 3: ",
            "products.csv, line 4: ",
            site.lineOf("Vienna"),
            site.lineOf("link = mesh"),
            site.lineOf("Your First Stall")),
        mistakes().stream().map(each -> each.substring(0, each.indexOf(": ") + 2)).toList());
  }

  @Test
  void checksTheCertificateAgainstDomainAndDate() throws Exception {
    assertTrue(
        SiteFile.read(directory, Instant.now().plus(Duration.ofDays(80))).warnings().stream()
            .anyMatch(each -> each.contains("expires")));
    Instant late = Instant.now().plus(Duration.ofDays(91));
    assertTrue(
        assertThrows(CommandFailure.class, () -> SiteFile.read(directory, late))
            .toString()
            .contains("renew it"));
    site.replace("pay.example.org", "pay.example.net");
    assertOnly(site.lineOf("fullchain.pem"), "not valid for pay.example.net");
  }

  @Test
  void warnsOfACertificateThatEndsBeforeTheRefundsDo() throws Exception {
    PemFiles files =
        new PemFiles(directory.resolve("fullchain.pem"), directory.resolve("privkey.pem"));
    LocalDate expiry =
        LocalDate.ofInstant(TlsIdentity.read(files, null).expiry(), read().event().timeZone());
    String text = site.text();
    for (int days = -1; days <= 1; days++) {
      site.write(text).replace("# deadline =", "deadline = " + expiry.plusDays(days) + " #");
      assertEquals(days >= 0, read().warnings().toString().contains("site certificate"));
    }
  }

  @Test
  void theTemplateLetsABarSellAndRefundARoundOfEight() throws Exception {
    long roundUnits = 8 * (700 + 300);
    assertTrue(read().cards().saleUnits() >= roundUnits);
    assertTrue(read().cards().dayUnits() >= 2 * roundUnits);
    assertTrue(read().stalls().getFirst().refundLimitUnits() >= roundUnits);
  }

  @Test
  void refusesALogoThatWouldNotPrint() throws Exception {
    site.replace("# logo =", "logo =");
    assertOnly(site.lineOf("logo ="), "no such file");
    for (String content : List.of("", "%PDF-1.7", "<svg></svg>")) {
      Files.writeString(directory.resolve("logo.png"), content);
      assertOnly(site.lineOf("logo ="), "PNG, JPEG or SVG");
    }
    for (String start : List.of("\u0089PNG\r\n", "\u00ff\u00d8\u00ff\u00d9\u00ff\u00da")) {
      Files.writeString(directory.resolve("logo.png"), start, StandardCharsets.ISO_8859_1);
      assertOnly(site.lineOf("logo ="), "cut short");
    }
    Files.writeString(
        directory.resolve("logo.png"),
        "<s:svg xmlns:s='http://www.w3.org/2000/svg'></s:svg>\n<!-- An editor's note. -->\n",
        StandardCharsets.UTF_16);
    var _ = read();
    Files.write(directory.resolve("logo.png"), new byte[3 << 20]);
    assertOnly(site.lineOf("logo ="), "larger than 2 MiB");
  }

  @Test
  void readsAGermanWorkbookAndAnExcelCsv() throws Exception {
    try (InputStream workbook = getClass().getResourceAsStream("stalls.xlsx")) {
      Files.copy(workbook, directory.resolve("stalls.xlsx"));
    }
    Files.writeString(
        directory.resolve("products.csv"),
        "Preisliste;;\r\nStand;Artikel;Preis in €;Pfand\r\ncrêpes;Süß;3,5;0,5\r\n;;\r\nGrill;Wurst;4,00 €\r\n");
    site.append("stalls = \"stalls.xlsx\"\nproducts = \"products.csv\"");
    List<Product> sweet = List.of(new Product("Süß", 350, 50));
    String iban = "DE02120300000000202051";
    assertEquals(
        List.of(
            new StallEntry("crepes", "Crêpes", 750, "Crêpes GbR", iban, 2, 2_050, 2_050, "", sweet),
            new StallEntry(
                "grill",
                "Grill",
                1_000,
                "Grill",
                "",
                1,
                0,
                0,
                "",
                List.of(new Product("Wurst", 400)))),
        read().stalls().subList(1, 3));
  }

  @Test
  void aCardLimitThatIsNotGivenFollowsTheOther() throws Exception {
    site.replace("saleLimit = 100", "saleLimit = 300");
    assertOnly(site.lineOf("dayLimit"), "below saleLimit");
    site.replace("dayLimit =", "# dayLimit =");
    assertEquals(new CardLimits(30_000, 30_000), read().cards());
    site.replace("saleLimit = 300", "dayLimit = 20");
    assertEquals(new CardLimits(2_000, 2_000), read().cards());
  }

  @Test
  void refusesListsThatCouldBeMisread() throws Exception {
    addLists(STALLS, PRODUCTS.replace("4.50,", "4,50"));
    assertOnly("products.csv, line 2: ", "one number or two cells");
    addLists(STALLS, "stall,product,price,deposit,note\nGrill,Beer,4,50,2\n");
    assertOnly("products.csv, line 2: ", "one number or two cells");
    addLists(STALLS, PRODUCTS.replace("price", "price (cents)"));
    assertOnly("products.csv: ", "the currency is EUR");
    addLists(STALLS, PRODUCTS.replace("price", "Preis (inkl. Pfand)"));
    assertOnly("products.csv: ", "inkl. Pfand");
    addLists(STALLS, PRODUCTS.replace("Grill", "Gril"));
    assertOnly("products.csv, line 2: ", "did you mean Grill?");
    addLists(STALLS.replace("fee", "fee (EUR)"), PRODUCTS);
    assertOnly("stalls.csv: ", "percentage");
    addLists(STALLS + "TEA,5,,1\n", PRODUCTS);
    assertOnly("stalls.csv, line 3: ", "another stall");
    addLists(STALLS + "Total,7.5,,2\n", PRODUCTS);
    assertOnly("stalls.csv, line 3: ", "a total");
    addLists("stall,fee,account no\nGrill,5," + EditedSite.IBAN + "\n", PRODUCTS);
    assertOnly("stalls.csv, line 2: ", "the title \"iban\"");
    addLists(STALLS, PRODUCTS + ",Beer,4.00,\n,Water,2.00,\n");
    assertOnly("products.csv: ", "if cells are merged");
    Files.write(
        directory.resolve("products.csv"),
        "Stand;Artikel;Preis\nGrill;Käse;3,00\nGrill;Öl;1,00\n"
            .getBytes(Charset.forName("windows-1252")));
    assertOnly("products.csv: ", "not UTF-8 text; save it as \"CSV UTF-8\"");
  }

  @Test
  void eachListIsReadFromItsSheetOfOneWorkbook() throws Exception {
    try (OutputStream file = Files.newOutputStream(directory.resolve("lists.xlsx"));
        Workbook book = new Workbook(file, "test", null)) {
      fill(book.newWorksheet("Old"), PRODUCTS.replace("4.50", "4.00"));
      fill(book.newWorksheet("Stalls"), STALLS);
      fill(book.newWorksheet("Prices"), PRODUCTS);
    }
    site.append("stalls = 'lists.xlsx'\nstallsSheet = 'Stalls'\nproducts = 'lists.xlsx'\n");
    assertOnly("lists.xlsx: several sheets", "\"Prices\" with productsSheet under [lists]");
    site.append("productsSheet = 'Prices'\n");
    assertEquals(List.of(new Product("Bratwurst", 450)), read().stalls().getLast().products());

    site.replace("'Stalls'", "'Stands'");
    assertOnly("lists.xlsx: \"Stands\" does not identify", "with stallsSheet");
    Files.writeString(directory.resolve("stalls.csv"), STALLS);
    site.replace("stalls = 'lists.xlsx'", "stalls = 'stalls.csv'");
    assertOnly("stalls.csv: it is not a workbook", "remove stallsSheet");
    site.replace("stallsSheet = 'Stands'", "").replace("products = 'lists.xlsx'", "");
    assertOnly(SiteFile.NAME, "productsSheet needs a workbook");
  }

  @Test
  void aMergedCategoryAppliesToEachOfItsLines() throws Exception {
    Files.writeString(directory.resolve("stalls.csv"), STALLS);
    try (OutputStream file = Files.newOutputStream(directory.resolve("menu.xlsx"));
        Workbook book = new Workbook(file, "test", null)) {
      Worksheet sheet = book.newWorksheet("Menu");
      fill(sheet, "stall,product,price,category\nGrill,Steak,9,Meat\nGrill,Wurst,4\nGrill,Bun,1");
      sheet.range(1, 3, 2, 3).merge();
    }
    site.append("stalls = 'stalls.csv'\nproducts = 'menu.xlsx'");
    assertEquals(
        List.of("Meat", "Meat", ""),
        read().stalls().getLast().products().stream().map(Product::category).toList());
  }

  private static void fill(Worksheet sheet, String csv) {
    List<String> rows = csv.lines().toList();
    for (int row = 0; row < rows.size(); row++) {
      String[] cells = rows.get(row).split(",", -1);
      for (int column = 0; column < cells.length; column++) {
        sheet.value(row, column, cells[column]);
      }
    }
  }

  @Test
  void readsOrdinaryTitlesAmountsAndNames() throws Exception {
    addLists(
        STALLS,
        "Stand;Produit;Prix (CHF);Preis (inkl. MwSt.);Pfand\nGrill;Café ☕\ufe0f;9;3,- €;- €\nGrill;آب\u200cمیوه;9;٢٫٥;2.–\n");
    assertEquals(
        List.of(new SitePlan.Product("Café ☕", 300), new SitePlan.Product("آب میوه", 250, 200)),
        read().stalls().getLast().products());
  }

  @Test
  void readsWrappedNamesAndFeesInOtherDigits() throws Exception {
    addLists(
        "stall;fee;tills\nGrill;٢٫٥٪;２\n", "stall;product;price\nGrill;\"Beer\n0.5 l\";４．５０\n");
    StallEntry grill = read().stalls().getLast();
    assertEquals(List.of(250, 2), List.of(grill.feeBasisPoints(), grill.tills()));
    assertEquals(List.of(new Product("Beer 0.5 l", 450)), grill.products());
  }

  @Test
  void threeDecimalsAreAmbiguousOnlyInAListOfIraqiDinars() throws Exception {
    site.replace("EUR", "KWD").replace("price = 2.50", "price = 2.125");
    assertEquals(2_125, read().stalls().getFirst().products().getFirst().priceUnits());
    addLists(STALLS, PRODUCTS.replace("4.50", "4.500"));
    assertTrue(
        read().stalls().stream()
            .flatMap(each -> each.products().stream())
            .anyMatch(each -> each.priceUnits() == 4_500));
    site.replace("KWD", "IQD");
    assertOnly("products.csv, line 2: ", "write 4500, or 4.5000 if you mean decimals");
  }

  @Test
  void aFileBeyondItsLimitIsRefusedAndNotCut() throws Exception {
    addLists(STALLS, PRODUCTS + "\n".repeat(32 << 20) + "Grill,Beer,4.00,\n");
    assertOnly("products.csv: ", "larger than the limit of 33554432 bytes");
    site.append("\n".repeat(32 << 20));
    String message = assertThrows(IOException.class, this::read).toString();
    assertTrue(message.contains("larger than the limit of 33554432 bytes"), message);
  }

  @Test
  void damagedFilesAreReadOrRefusedWithAPlace() throws Exception {
    SplittableRandom random = Seed.splittable();
    // Checking a certificate would take most of the time.
    site.replace("pay.example.org", "localhost").replace("\"mesh\"", "\"loopback\"");
    site.write(site.text().replaceAll("(?m)^(certificate|key|visitorRadio) =.*", ""));
    addLists(STALLS, PRODUCTS);
    assertEquals(2, read().stalls().size());
    List<String> names = List.of(SiteFile.NAME, SiteFile.NAME, "stalls.csv", "products.csv");
    List<String> pieces =
        List.of(
            "\"",
            "'",
            "\"\"\"",
            "[",
            "]",
            "[[",
            "{",
            "}",
            "=",
            ",",
            ".",
            "\n",
            "\r",
            "#",
            "\\",
            "\0",
            "%",
            "-",
            "0",
            "99999999999999999999",
            "e9",
            "nan",
            "true",
            "\\uD800",
            "ü",
            "");
    int refused = 0;
    for (int round = 0; round < Seed.rounds(150, 600); round++) {
      Path file = directory.resolve(names.get(round % names.size()));
      String correct = Files.readString(file);
      StringBuilder text = new StringBuilder(correct.replaceAll(" *#.*", ""));
      for (int edits = random.nextInt(1, 4); edits > 0; edits--) {
        int at = random.nextInt(text.length());
        text.replace(at, at + random.nextInt(6), pieces.get(random.nextInt(pieces.size())));
      }
      Files.writeString(file, text);
      try {
        read().stalls().forEach(stall -> assertEquals(stall.name(), stall.settings().name()));
      } catch (CommandFailure e) {
        refused++;
        assertTrue(
            e.toString().lines().skip(1).allMatch(line -> line.matches("  \\w+\\.\\w+[,:] .+")),
            e::getMessage);
      }
      Files.writeString(file, correct);
    }
    assertTrue(refused > 0);
  }

  @Test
  void aLoginIsEitherFullOrReadOnly() throws Exception {
    site.replace("# readOnlyLogins", "readOnlyLogins");
    assertEquals(List.of("auditor-1"), read().organiser().readOnlyLogins());
    site.replace("auditor-1", "organiser-1");
    assertOnly(site.lineOf("readOnlyLogins"), "organiser-1 is also in logins");
  }
}
