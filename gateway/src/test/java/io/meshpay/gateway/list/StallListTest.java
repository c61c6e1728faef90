package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.protocol.committee.Token;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StallListTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Stand;Kategorie;Getränk;Preis;Pfand | the product; give \"Getränk\" one of the titles product,",
        "stall,product | the price; give a new column one of the titles price, unit price, preis,",
        "Bude;Getränk;Preis | no line is a header row"
      })
  void aHeaderThatLacksOneColumnIsToldItsTitles(String header, String expected) {
    byte[] file = ("Menu\n" + header + "\nBar;Bier;Pils;4,50;2\n").getBytes(StandardCharsets.UTF_8);
    Token token = new Token(1, "EUR", 2);

    Exception refusal =
        assertThrows(
            IllegalArgumentException.class,
            () -> StallList.PRODUCTS.read(file, SheetChoice.NONE, token, _ -> {}));

    assertTrue(String.valueOf(refusal.getMessage()).contains(expected), refusal.getMessage());
  }
}
