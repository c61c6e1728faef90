package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.testing.Seed;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that mistyped IBANs are detected and that other recipients are accepted. */
final class IbanCheckTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DE02120300000000202051",
        "de02 1203 0000 0000 2020 51, Anna Weber",
        "Anna Weber IBAN: DE02-1203-0000-0000-2020-51 BIC BYLADEM1001",
        "DE02\u00a01203\u00a00000 0000 2020 51 Anna",
        "GB82 WEST 1234 5698 7654 32",
        "NL91ABNA0417164300",
        "cash desk",
        "cash:ad0bb719002348b7b9433deea28e4f97",
        "cash:de02120300000000202015aaaaaaaaaa",
        "order de021203-0000-4000-8020-be1500000000",
        "DE12 cash desk",
        "Cash desk, SN 2024-0012-3456",
        "SD-20270108-001",
        "+49 171 2345678",
        "stall no 12 phone 0171 2345678",
        "0x52908400098527886E0F7030069857D2E4169EE7"
      })
  void validIbansAndOtherRecipientsPass(String recipient) {
    assertNull(IbanCheck.findInvalid(recipient));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DE02 1203 0000 0000 2020 15",
        "Anna, de02120300000000202015",
        "DE02 1203 0000 0000 2020 5",
        "DE02 1203 0000 0000 2020 511",
        "DE02 1203 0000 0000 2020 5 Anna",
        "DE 03 1203 0000 0000 2020 51",
        "DE02 12O3 0000 0000 2020 51",
        "IBANDE03120300000000202051",
        "DE03120300000000202051 ad0bb719002348b7b9433deea28e4f97",
        "NL91 ABNA 0417 1643 01"
      })
  void mistypedIbansAreFound(String recipient) {
    assertNotNull(IbanCheck.findInvalid(recipient));
  }

  @Test
  void noHashOrUuidIsTakenForAnIban() {
    Random random = Seed.random();
    for (int i = 0; i < 5_000; i++) {
      String id = new UUID(random.nextLong(), random.nextLong()).toString();
      assertNull(IbanCheck.findInvalid("order " + id), id);
      assertNull(IbanCheck.findInvalid("cash:" + id.replace("-", "")), id);
    }
  }

  @Test
  void everyWrongDigitIsFoundAndNoTextThrows() {
    Random random = Seed.random();
    String noise = "DENOgb0129 -.,\u00df\u0663\u00a0";
    for (int i = 0; i < 2_000; i++) {
      char[] iban = "DE02120300000000202051".toCharArray();
      int at = random.nextInt(2, iban.length);
      iban[at] = (char) ('0' + (iban[at] - '0' + random.nextInt(1, 10)) % 10);
      assertNotNull(IbanCheck.findInvalid(new String(iban)), new String(iban));
      for (int changes = random.nextInt(12); changes > 0; changes--) {
        iban[random.nextInt(iban.length)] = noise.charAt(random.nextInt(noise.length()));
      }
      var _ = IbanCheck.findInvalid(new String(iban));
    }
  }
}
