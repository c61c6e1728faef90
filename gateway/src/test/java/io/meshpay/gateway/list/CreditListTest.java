package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Token;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CreditListTest {
  private static final Token EUR = new Token(1, "EUR", 2);
  private static final String ANNA = Address.format(TestCommittee.key(1).publicKey());

  private static List<CreditLine> lines(String text) throws Exception {
    CreditList read = CreditList.read(text, EUR);
    assertEquals(List.of(), read.problems());
    return read.lines();
  }

  @Test
  void resultIsIndependentOfCsvDialect() throws Exception {
    List<CreditLine> plain =
        lines("name,address,amount\nAnna," + ANNA + ",12.50\n\"Ben, the cook\",,3\n");
    assertEquals(
        List.of(
            new CreditLine("line 2", ANNA, "Anna", ANNA, ANNA, "EUR", 1_250),
            new CreditLine(
                "line 3", "Ben, the cook", "Ben, the cook", "Ben, the cook", "", "EUR", 300)),
        plain);
    assertEquals(
        plain, lines("Name;Adresse;Betrag\r\nAnna;" + ANNA + ";12,50\r\nBen, the cook;;3,00\r\n"));
    assertEquals(
        plain, lines("NAME\tADDRESS\tAMOUNT\nAnna\t" + ANNA + "\t€ 12.50\nBen, the cook\t\t3\n"));
  }

  @Test
  void aTitleEmptyLinesAndOtherColumnsDoNotMatter() throws Exception {
    List<CreditLine> read =
        lines("Visitors 2026;;;\n;;;\nnr.;montant;nom;tel\n1;5;Zoé;0123\n;;;\n2;6;Max;\n");
    assertEquals(List.of("Zoé", "Max"), read.stream().map(CreditLine::name).toList());
    assertEquals(List.of(500L, 600L), read.stream().map(CreditLine::amount).toList());
  }

  @Test
  void cellsMayContainOtherSeparators() throws Exception {
    assertEquals(
        List.of("Anna"),
        lines("name;amount;food\nAnna;5;no nuts, no fish, no milk, no eggs\n").stream()
            .map(CreditLine::name)
            .toList());
    assertEquals(500, lines("\"name\",\"amount\"\n\"a;b;c;d;e;f\",\"5\"\n").getFirst().amount());
  }

  @Test
  void repeatedRecipientIsCreditedTwice() throws Exception {
    assertEquals(
        List.of("Anna", "Anna #2"),
        lines("name,amount\nAnna,1\nAnna,1\n").stream().map(CreditLine::id).toList());
  }

  @Test
  void equalNamesGetSeparateWallets() throws Exception {
    assertEquals(
        List.of("Max", "Max #2"),
        lines("name,amount\nMax,1\nMax,1\n").stream().map(CreditLine::person).toList());
    assertEquals(
        List.of("Max A1", "Max A2"),
        lines("id,name,amount\nA1,Max,1\nA2,Max,1\n").stream().map(CreditLine::person).toList());
  }

  @Test
  void reportsInvalidLinesAndKeepsTheRest() throws Exception {
    CreditList read =
        CreditList.read(
            "id,name,address,amount\n1,Anna,,x\n2,,,5\n3,Ben,mp1nobody,5\n4,Carl,,5\n4,Dora,,5\n",
            EUR);
    assertEquals(List.of("4"), read.lines().stream().map(CreditLine::id).toList());
    assertEquals(
        List.of(
            "line 2: \"x\" is not a valid amount", "line 3: it has neither a name nor an address"),
        read.problems().subList(0, 2));
    assertTrue(read.problems().get(2).startsWith("line 4: its address is invalid"));
    assertEquals("line 6: duplicate id 4", read.problems().get(3));
  }

  @Test
  void skipsTrailingTotalRow() throws Exception {
    CreditList read = CreditList.read("name,amount\nAnna,12.50\nBen,3\nAll of them,15.50\n", EUR);
    assertEquals(2, read.lines().size());
    assertTrue(read.problems().getFirst().startsWith("line 4: it is the sum of the lines above"));
  }

  @Test
  void skipsNumberedTotalAndForeignCurrency() throws Exception {
    CreditList read =
        CreditList.read(
            "id;name;amount;Ccy\n1;Anna;5;EUR\n2;Bert;6;USD\n3;Total général;11;\n", EUR);
    assertEquals(List.of("Anna"), read.lines().stream().map(CreditLine::name).toList());
    assertEquals(2, read.problems().size());
  }

  @Test
  void missingHeaderErrorShowsExample() {
    IllegalArgumentException none =
        assertThrows(IllegalArgumentException.class, () -> CreditList.read("Anna,5\n", EUR));
    assertTrue(String.valueOf(none.getMessage()).contains("name,address,amount"));
    assertThrows(IllegalArgumentException.class, () -> CreditList.read("", EUR));
  }

  @Test
  @Tag("slow")
  void fuzzedListIsParsedOrRejected() throws Exception {
    SplittableRandom random = Seed.splittable();
    String parts = "name,amount\nAnna,12.50\n\";\t\r'\u00a0é€|";
    for (int round = 0; round < 5_000 * Seed.ROUNDS; round++) {
      StringBuilder text = new StringBuilder("name,amount\n");
      for (int i = random.nextInt(60); i > 0; i--) {
        text.append(parts.charAt(random.nextInt(parts.length())));
      }
      try {
        CreditList.read(text.toString(), EUR)
            .lines()
            .forEach(each -> assertTrue(each.amount() > 0));
      } catch (IllegalArgumentException refused) {
        assertTrue(!String.valueOf(refused.getMessage()).isEmpty());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nombre;dirección;importe",
        "Nome;Indirizzo;Importo (EUR)",
        "Name;Wallet address;Amount in €",
        "Name;Wallet-Adresse;Betrag EUR",
        "NOM;Adresse du portefeuille;Montant [€]"
      })
  void titlesInTheDocumentedLanguagesAreRead(String header) throws Exception {
    assertEquals(
        List.of(new CreditLine("line 2", ANNA, "Anna", ANNA, ANNA, "EUR", 500)),
        lines(header + "\nAnna;" + ANNA + ";5\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Name;Sum;Amount|Anna;120;20|both \"Sum\" and \"Amount\"",
        "Name;Adresse;Wallet;Amount|Anna;;@;5|both \"Adresse\" and \"Wallet\"",
        "Name;Pay to;Amount|Anna;@;5|address under \"Pay to\"",
        "Name;Amount|@;5|address under \"Name\"",
        "Name;Amount|Anna;5;@|address under column 3",
        "Name;Amount (USD)|Anna;5|has the unit \"USD\"",
        "Name;Amount in cents|Anna;500|has the unit \"cents\""
      })
  void anAmbiguousListIsRefusedWithItsCause(String header, String row, String cause) {
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () -> CreditList.read(header + "\n" + row.replace("@", ANNA), EUR))
            .getMessage();
    assertTrue(String.valueOf(message).contains(cause), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Total,1050,|looks like a total",
        "Zwischensumme:,7,|looks like a total",
        "Anna Ergebnis,7,|looks like a total",
        "Sous-total,7,|looks like a total",
        "Tagessumme,7,|looks like a total",
        "Tot.,7,|looks like a total",
        "Σ,7,|looks like a total",
        "Bert,12,50,|more cells",
        "Bert,1,250.00,EUR|more cells",
        "Bert,5,USD|has the unit \"USD\""
      })
  void reportsAndSkipsAmbiguousLine(String row, String cause) throws Exception {
    CreditList read =
        CreditList.read("name,amount,currency\nAnna,5,eur\n" + row + "\nCara,1,\n", EUR);
    assertEquals(List.of("Anna", "Cara"), read.lines().stream().map(CreditLine::name).toList());
    assertEquals(1, read.problems().size());
    assertTrue(
        read.problems().getFirst().matches("line 3: .*" + cause + ".*"), read.problems()::toString);
  }

  @Test
  void skipsSubtotalsUnderUnknownLabels() throws Exception {
    CreditList read =
        CreditList.read(
            "name,amount\nAnna,12\nBen,3\nTent A,15\nCleo,4\nDan,6\nTent B,10\nCamp,25\nEve,9\n",
            EUR);
    assertEquals(
        List.of("Anna", "Ben", "Cleo", "Dan", "Eve"),
        read.lines().stream().map(CreditLine::name).toList());
    assertEquals(
        List.of("line 4", "line 7", "line 8"),
        read.problems().stream().map(each -> each.split(":")[0]).toList());
  }

  /** A slash separates the rows. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        ",Eve,9/,Anna,12/,Ben,3/,Tent A,15|line 5",
        "1,Eve,15/2,Anna,12/3,Ben,3/4,Zwischensumme Zelt A,15|line 5",
        "1,Anna,10/2,Ben,10/3,Cleo,20/4,Dan,5/5,Eve,20/,Camp,65|line 7"
      })
  void skipsSumsThatHaveNoIdOrAreCalledATotal(String rows, String location) throws Exception {
    CreditList read = CreditList.read("id,name,amount\n" + rows.replace('/', '\n'), EUR);

    assertEquals(rows.split("/").length - 1, read.lines().size());
    assertTrue(
        read.problems().getFirst().matches(location + ": it is the sum .* top of the list"),
        read::toString);
  }

  @ParameterizedTest
  @CsvSource({"Cleo Park", "Suma Rao"})
  void creditsASumWithAnIdAndWarns(String name) throws Exception {
    CreditList read =
        CreditList.read("id,name,amount\n1,Anna,10\n2,Ben,10\n3," + name + ",20\n4,Dora,15\n", EUR);

    assertEquals(4, read.lines().size());
    assertEquals(List.of(), read.problems());
    assertTrue(read.warnings().getFirst().startsWith("line 4: it is the sum"), read::toString);
  }

  @Test
  void creditsASumThatIsMovedToTheTopOrIsAUsualAmount() throws Exception {
    assertEquals(3, lines("name,amount\nCleo,15\nAnna,12\nBen,3\n").size());
    assertEquals(5, lines("id,name,amount\n1,A,40\n2,B,40\n3,C,80\n4,D,30\n5,E,80\n").size());
  }

  @Test
  void refusesAnAmountWhoseSecondHalfFillsTheNextColumn() throws Exception {
    for (String text :
        List.of(
            "name,amount,note\nAnna,12,50\n",
            "name,amount,note\nAnna,1,250.00\n",
            "name,amount,note,team\nAnna,€ 12,50,late\n",
            "name,amount,uwagi\nAnna,12,50\nBen,3,20\n",
            "name,amount,uwagi\nAnna,12,50\nBen,3\n")) {
      CreditList read = CreditList.read(text, EUR);
      assertTrue(read.problems().getFirst().startsWith("line 2: the amount may be"), text);
      assertTrue(read.lines().stream().noneMatch(each -> each.name().equals("Anna")), text);
    }
    for (String text :
        List.of(
            "name,amount,table\nAnna,12,50\nBen,3,7\n",
            "name,amount,stolik\nAnna,12,50\nBen,3.00,7\n",
            "name,amount,id\nAnna,12,50\n",
            "name,note,amount\nAnna,50,12\n",
            "name,amount,note\nAnna,12.00,50\n",
            "name,amount,note\nAnna,\"12,00\",50\n",
            "name;amount;note\nAnna;12;50\n")) {
      assertEquals(1_200, lines(text).getFirst().amount(), text);
    }
  }

  @Test
  void pointIsAmbiguousAmongDecimalCommas() throws Exception {
    CreditList read = CreditList.read("name;amount\nAnna;1.250\nBen;7,5\n", new Token(1, "KWD", 3));

    assertEquals(List.of(7_500L), read.lines().stream().map(CreditLine::amount).toList());
    assertTrue(read.problems().getFirst().contains("ambiguous"), read::toString);
  }
}
