package io.meshpay.site.accounts.key;

import static io.meshpay.site.accounts.key.CustodialKeysTest.KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.Seed;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class CardCodeTest {
  private static final String CODE = "12345678901253172523627826264446662714831434";

  @Test
  void crewCardsHaveConsecutiveSerials() {
    assertEquals(
        List.of("80009998", "80009999"),
        CrewRange.parse("9998-9999").cards(KEYS).map(CardCode::serial).toList());
    for (String each : List.of("", "5", "0-1", "2-1", "1-10000", "1-99999999999")) {
      assertThrows(IllegalArgumentException.class, () -> CrewRange.parse(each), each);
    }
  }

  @Test
  void aCrewCardsCodePadsItsSerial() throws SiteRefusal {
    String serial = "80000001";
    CardCode card = CardCode.parse(KEYS, CardCode.of(KEYS, "8000 0001").digits());

    assertEquals(serial, card.serial());
    assertEquals(
        "0000" + serial + KEYS.digits("card secret", serial, 30), card.digits().substring(0, 42));
    assertEquals(KEYS.digits("card stub", serial, 10), card.stubCode());
    assertEquals(KEYS.key("card-" + serial).publicKey(), card.account());
    assertThrows(IllegalArgumentException.class, () -> CardCode.of(KEYS, "8001 0001"));
  }

  /** Printed cards stop working if this changes. The values are from Python's hmac module. */
  @Test
  void derivationIsStable() throws SiteRefusal {
    CardCode card = CardCode.of(KEYS, "1234 5678 9012");
    assertEquals("https://pay.example/#card=" + CODE, card.link("https://pay.example/"));
    assertEquals("4167507960", card.stubCode());
    String seed = "96a29e3e3d0502ec49794c4b0d0b4c27ded40f78a8d9822a44de782eceb94b58";
    assertEquals(
        SigningKey.fromSeed(HexFormat.of().parseHex(seed)).publicKey(),
        CardCode.parse(KEYS, CODE).account());
  }

  @Test
  void derivationWithANonceIsStable() throws SiteRefusal {
    String code = "01234567890187654321200154266686793777559939";

    assertEquals(code, CardCode.of(KEYS, "012345678901").withNonce("87654321").digits());
    assertEquals("3554519520", CardCode.parse(KEYS, code).stubCode());
    assertEquals(CODE, CardCode.of(KEYS, "123456789012").withNonce("87654321").digits());
  }

  @Test
  void theSecretAuthenticatesTheNonce() {
    String digits = CardCode.of(KEYS, "012345678901").withNonce("87654321").digits();
    String body = digits.substring(0, 42).replace("87654321", "87654418");

    // The nonces differ by 97, so the check digits still fit.
    assertRefused("UNKNOWN_CARD", body + digits.substring(42));
  }

  @Test
  void aMisreadIsToldFromTheCardOfAnotherSite() throws SiteRefusal {
    CustodialKeys other = CustodialKeys.parse(CustodialKeys.generateSecret());
    Random random = Seed.random();
    for (int round = 0; round < 1_000 * Seed.ROUNDS; round++) {
      String serial =
          Long.toString(random.nextLong(1_000_000_000_000L, 2_000_000_000_000L)).substring(1);
      String nonce = Integer.toString(random.nextInt(10_000_000, 100_000_000));
      String code = CardCode.of(KEYS, serial).withNonce(nonce).digits();
      assertEquals(serial, CardCode.parse(KEYS, code).serial());
      assertRefused("UNKNOWN_CARD", CardCode.of(other, serial).withNonce(nonce).digits());
      int at = random.nextInt(code.length());
      String typed = random.nextBoolean() ? "" : Character.toString(random.nextInt('!', 'A'));
      String misread = new StringBuilder(code).replace(at, at + 1, typed).toString();
      if (!misread.equals(code)) {
        assertRefused("CARD_MISREAD", misread);
      }
    }
  }

  private static void assertRefused(String code, String digits) {
    assertEquals(code, assertThrows(SiteRefusal.class, () -> CardCode.parse(KEYS, digits)).code());
  }
}
