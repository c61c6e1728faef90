package io.meshpay.gateway.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BankRecipientTest {
  private static final String IBAN = "DE02120300000000202051";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DE02120300000000202051 | ''",
        "de02 1203 0000 0000 2020 51 | ''",
        "IBAN: DE02 1203 0000 0000 2020 51, Zoë Müller | Zoë Müller",
        "Zoë Müller; IBAN DE02-1203-0000-0000-2020-51; BIC BYLADEM1001 | Zoë Müller",
        "Market e.V. DE02 1203 0000 0000 2020 51 | Market e.V.",
        "Ben Ott IBAN DE02120300000000202051 | Ben Ott",
        "Ben Ott (IBAN DE02120300000000202051) | Ben Ott",
        "Joseba Iban DE02120300000000202051 | Joseba Iban",
        "JOSEBA IBAN DE02120300000000202051 | JOSEBA IBAN",
        "DE02120300000000202051, Iban Mayo | Iban Mayo",
        "Swift Catering Ltd DE02120300000000202051 | Swift Catering Ltd",
        "DE02120300000000202051, BIC SERVICES | BIC SERVICES",
        "(Bio) Hof Ott (Nord) DE02120300000000202051 | (Bio) Hof Ott (Nord)",
        "DE02 1203 0000 0000 2020 51 Ben | Ben"
      })
  void findsIbanAndNameInFreeText(String text, String name) {
    assertEquals(new BankRecipient(IBAN, name, ""), BankRecipient.find(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "cash desk, Zoë",
        "DE03120300000000202051",
        "DE0212030000000020205",
        "DE021203000000002020511",
        "XX02120300000000202051",
        "XDE02120300000000202051",
        "DE89\u200b370400440532013000 DE02120300000000202051",
        "DE02120300000000202051 \u202eneB",
        "DE02120300000000202051 Ben\u3164",
        "DE0212030000000020205\u0661",
        "DE02120300000000202051 or DE89370400440532013000"
      })
  void rejectsInvalidOrMultipleIbans(String text) {
    assertNull(BankRecipient.find(text));
  }

  @Test
  void rejectsTextTooLongForAName() {
    assertNull(BankRecipient.find(IBAN + " please pay it in two parts, ".repeat(3)));
  }
}
