package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.document.XlsxWorkbook;
import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.protocol.committee.Token;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RecipientListTest {
  private static final Token EUR = new Token(1, "EUR", 2);

  private static RecipientList read(String... lines) throws IOException {
    byte[] file = String.join("\r\n", lines).getBytes(StandardCharsets.UTF_8);
    return RecipientList.read(file, SheetChoice.NONE, EncodingChoice.NONE, EUR, _ -> {});
  }

  private static List<String> payments(RecipientList list) {
    return list.recipients().stream()
        .map(each -> RecipientIdentity.of(each.id(), each.name()) + ": " + each.units())
        .sorted()
        .toList();
  }

  @Test
  void identitiesSurviveTheWayASpreadsheetSavesThem() throws IOException {
    List<String> expected =
        List.of("id 12345: 1250", "id 7: 4000", "id hh 3: 500", "name zoe a: 100");
    assertEquals(
        expected,
        payments(read("id,name,amount", "007,A,40", "12345,B,12.50", "HH-3,C,5", ",Zoë A,1")));
    assertEquals(
        expected,
        payments(
            read(
                "Distribution list",
                "No.;Amount (EUR);First name;Surname;Address;Household ID",
                "1;1;ZOE;A;Tent 4;",
                "2;5;;C;Tent 5;hh 3",
                "3;12,50;;B;Tent 6;12.345",
                "4;40 €;;;Tent 7;7,0")));
    assertEquals(List.of("id 7: 100"), payments(read("case number,amount", "7,1")));
  }

  @Test
  void onlyOptionalMarksAreIgnoredInNames() throws IOException {
    RecipientList distinct =
        read("name,amount", "रमा,1", "रीमा,1", "Андрій,1", "Андріи,1", "Їва,1", "Іва,1");
    assertEquals(List.of(), distinct.problems());
    assertEquals(6, Set.copyOf(payments(distinct)).size());
    for (String id : List.of("١٣", "۰۱۳", "१३")) {
      assertEquals("id 13", RecipientIdentity.of(id, ""));
    }
    assertEquals(
        RecipientIdentity.of("", "Nguyen Петр محمد שרה"),
        RecipientIdentity.of("", "NGUYỄN Пётр مُحَمَّد שָׂרָה"));
  }

  @ParameterizedTest
  @CsvSource({"windows-1252,Zoë", "x-MacRoman,María", "windows-1251,Анна", "Shift_JIS,山田"})
  void anEncodingIsNamedAndNeverGuessed(Charset charset, String name) throws IOException {
    byte[] file = ("name,amount\n" + name + ",5\n").getBytes(charset);
    String refusal =
        assertThrows(IllegalArgumentException.class, () -> read(file, null)).toString();
    assertTrue(refusal.contains("not UTF-8") && refusal.contains("--encoding"), refusal);
    assertEquals(name, read(file, charset).recipients().getFirst().name());
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,'\ufeff',Al", "UTF-8,'',Zoë", "UTF-16,'',Al"})
  void aCodePageDoesNotGarbleUnicode(Charset charset, String mark, String name) throws IOException {
    Charset western = Charset.forName("windows-1252");
    byte[] file = (mark + "id,name,amount\n7," + name + ",5\n").getBytes(charset);
    String refusal =
        assertThrows(IllegalArgumentException.class, () -> read(file, western)).toString();
    assertTrue(refusal.contains("leave that option out"), refusal);
    assertEquals(name + " (7)", read(file, charset).recipients().getFirst().label());
    assertEquals(1, read("name,amount\nAl,5".getBytes(western), western).recipients().size());
  }

  private static RecipientList read(byte[] file, @Nullable Charset charset) throws IOException {
    return RecipientList.read(file, SheetChoice.NONE, EncodingChoice.option(charset), EUR, _ -> {});
  }

  @Test
  void readsAnXlsxWorkbook() throws IOException {
    try (InputStream file =
        Objects.requireNonNull(XlsxWorkbook.class.getResourceAsStream("libreoffice.xlsx"))) {
      assertEquals(
          List.of(
              new Recipient("line 4", "4711", "Zoë", 1250),
              new Recipient("line 5", "4712", "Ben, the cook", 250)),
          RecipientList.read(
                  file.readAllBytes(), SheetChoice.NONE, EncodingChoice.NONE, EUR, _ -> {})
              .recipients());
    }
  }

  @Test
  void leavesOutEveryLineThatCouldPayTheWrongPersonOrOneTwice() throws IOException {
    RecipientList list =
        read(
            "id,name,amount",
            "1,A,10",
            "01,B,20",
            ",Same,1",
            ",SAME,2",
            "1.23457E+11,C,3",
            ",????,4",
            "5,D,1.000",
            "6,E,7",
            ",Total,7");
    assertEquals(List.of("id 6: 700"), payments(list));
    assertEquals(
        Stream.of(10, 2, 3, 4, 5, 6, 7, 8).map(each -> "line " + each).toList(),
        list.problems().stream().map(each -> each.replaceFirst(":.*", "")).sorted().toList());
    RecipientList garbled = read("id,name,amount", "#N/A,A,1", "#REF!,B,2", "3,??? ??,4", "#5,C,8");
    assertEquals(List.of("id #5: 800"), payments(garbled));
    assertEquals(3, garbled.problems().size());
    assertThrows(IllegalArgumentException.class, () -> read("id,case id,amount", "1,2,3"));
  }

  @Test
  @Tag("slow")
  void damagedListsAreRefusedOrNameNobodyTwice() throws IOException {
    SplittableRandom random = Seed.splittable();
    String pieces = ",;\"\n\t 01.-é\u0000";
    for (int run = 0; run < 2_000; run++) {
      StringBuilder text =
          new StringBuilder("id,first name,name,amount\n1,A,B,5\n01,C,D,6.50\n,E,F,7");
      for (int edit = random.nextInt(1, 5); edit > 0; edit--) {
        int at = random.nextInt(text.length());
        char piece = pieces.charAt(random.nextInt(pieces.length()));
        text.replace(at, at + random.nextInt(2), String.valueOf(piece));
      }
      try {
        List<String> identities =
            read(text.toString()).recipients().stream()
                .map(each -> RecipientIdentity.of(each.id(), each.name()))
                .toList();
        assertEquals(identities.size(), Set.copyOf(identities).size(), text::toString);
      } catch (IllegalArgumentException refusal) {
        assertNotNull(refusal.getMessage(), text::toString);
      }
    }
  }
}
