package io.meshpay.gateway.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.CreditTransfer.Payment;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.committee.Token;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Locale;
import javax.xml.XMLConstants;
import javax.xml.transform.stream.StreamSource;
import javax.xml.validation.SchemaFactory;
import org.junit.jupiter.api.Test;

final class CreditTransferTest {
  private static final Token EUR = new Token(1, "EUR", 2);
  private static final Token CHF = new Token(2, "CHF", 4);
  private static final Debtor MARKET =
      new Debtor("Wochenmarkt M\u00fcnchen & S\u00f6hne", "DE89370400440532013000", null);

  private static BookedWithdrawal withdrawal(long id, Token token, long amount, String to) {
    return new BookedWithdrawal(
        id,
        new WithdrawalRecord(
            "mp1anna", id, token.symbol(), amount, to, false, "mp1gate", "certificate " + id, ""),
        0,
        null,
        "");
  }

  private static Payment payment(long id, Token token, long amount, String to) {
    return Payment.of(withdrawal(id, token, amount, to), token);
  }

  private static String write(Debtor debtor, Payment... payments) throws Exception {
    byte[] file =
        new CreditTransfer(
                "MP-261221153000-7",
                debtor,
                LocalDateTime.of(2026, 12, 21, 15, 30),
                List.of(payments))
            .write();
    SchemaFactory.newInstance(XMLConstants.W3C_XML_SCHEMA_NS_URI)
        .newSchema(CreditTransferTest.class.getResource("credit-transfer.xsd"))
        .newValidator()
        .validate(new StreamSource(new ByteArrayInputStream(file)));
    return new String(file, StandardCharsets.UTF_8);
  }

  @Test
  void orderIsSchemaValidForAnyName() throws Exception {
    String iban = "DE02 1203 0000 0000 2020 51, ";
    String file =
        write(
            MARKET,
            payment(7, EUR, 2_050, iban + "Zo\u00eb <M\u00fcller> & Ko\u00df"),
            payment(8, EUR, 1, iban + "\u0418\u0432\u0430\u043d \ud83d\ude00"),
            payment(9, CHF, 50_000, "CH93 0076 2011 6238 5295 7"),
            payment(999_999_999_999_999L, EUR, 1, iban));
    assertTrue(file.contains("<Nm>Zoe Muller + Koss</Nm>"), file);
    assertTrue(file.contains("<InstdAmt Ccy=\"CHF\">5.00</InstdAmt>"), file);
    assertTrue(file.contains("<NbOfTxs>4</NbOfTxs><CtrlSum>25.52</CtrlSum>"), file);
    assertEquals(2, file.split("<PmtInf>", -1).length - 1, "one group for each currency");
    assertTrue(
        write(new Debtor("M", MARKET.iban(), "BYLADEM1001"), payment(1, EUR, 1, iban))
            .contains("<BICFI>BYLADEM1001</BICFI>"));
  }

  @Test
  void aSwissOrderNamesItsBankItsAddressAndItsEvent() throws Exception {
    DebtorDetails address = new DebtorDetails("", "Seeweg 1", "8001", "Z\u00fcrich", "CH");
    String file =
        write(
            new Debtor("Verein", "CH9300762011623852957", address, "Seefest"),
            payment(7, CHF, 50_000, "Raclette CH5604835012345678009 @ Gen\u00e8ve, CH"));
    for (String part :
        List.of(
            "<ClrSysMmbId><ClrSysId><Cd>CHBCC</Cd></ClrSysId><MmbId>00762</MmbId></ClrSysMmbId>",
            "<StrtNm>Seeweg 1</StrtNm><PstCd>8001</PstCd><TwnNm>Zurich</TwnNm><Ctry>CH</Ctry>",
            "<Nm>Raclette</Nm><PstlAdr><TwnNm>Geneve</TwnNm><Ctry>CH</Ctry></PstlAdr>",
            "<Ustrd>Seefest, MeshPay withdrawal 7</Ustrd>")) {
      assertTrue(file.contains(part), file);
    }
  }

  @Test
  void namesAreTransliterated() throws Exception {
    String file =
        write(
            new Debtor(
                "\u039b\u03ad\u03c3\u03c7\u03b7 \u0392\u03cc\u03bb\u03bf\u03c2",
                MARKET.iban(),
                null),
            payment(1, EUR, 1, "DE02120300000000202051 I\u015f\u0131l \u00de\u00f3r"),
            payment(
                2,
                EUR,
                1,
                "GR1601101250000000012300695 \u0418\u0432\u0430\u043d \u0416\u0435\u043a\u043e\u0432"));
    for (String name : List.of("Leschi Volos", "Isil THor", "Ivan ZHekov")) {
      assertTrue(file.contains("<Nm>" + name + "</Nm>"), file);
    }
    for (String name : List.of("\u5e02\u5834", "***", "\u00df".repeat(36))) {
      assertThrows(IllegalArgumentException.class, () -> new Debtor(name, MARKET.iban(), null));
    }
  }

  @Test
  void manualPayoutHasAReason() {
    String iban = "DE02120300000000202051 ";
    assertNull(Payment.obstacle(withdrawal(1, EUR, 1, iban + "\u00df".repeat(35)), EUR));
    for (String[] each :
        new String[][] {
          {
            iban + "\u00df".repeat(36),
            "the name has 72 characters in Latin letters, and banks accept 70"
          },
          {iban + "Li \u660e", "the name has letters that cannot be transliterated"},
          {
            "CH4431999123000889012 Deniz",
            "a QR-IBAN accepts only QR-bills; use the account's ordinary IBAN"
          },
          {"TR330006100519786457841326 Deniz", "the IBAN is outside SEPA"}
        }) {
      assertThrows(
          IllegalArgumentException.class, () -> Payment.of(withdrawal(1, EUR, 1, each[0]), EUR));
      assertEquals(each[1], Payment.obstacle(withdrawal(1, EUR, 1, each[0]), EUR));
    }
  }

  @Test
  void payoutUnsupportedByBanksIsManual() {
    String iban = "DE02120300000000202051";
    Token beans = new Token(3, "BEANS", 0);
    assertThrows(
        IllegalArgumentException.class, () -> Payment.of(withdrawal(1, EUR, 1, "cash desk"), EUR));
    assertThrows(
        IllegalArgumentException.class, () -> Payment.of(withdrawal(1, beans, 1, iban), beans));
    assertThrows(
        IllegalArgumentException.class,
        () -> Payment.of(withdrawal(1, CHF, 1, iban), CHF),
        "a hundredth of a Rappen");
    assertThrows(
        IllegalArgumentException.class,
        () -> Payment.of(withdrawal(1, EUR, 100_000_000_000L, iban), EUR));
    assertThrows(
        IllegalArgumentException.class, () -> Payment.of(withdrawal(1, EUR, 1, iban), null));
  }

  @Test
  void endToEndIdIdentifiesOnlyItsWithdrawal() {
    BookedWithdrawal seventh = withdrawal(7, EUR, 1, "");
    String hash =
        PayoutEndToEndId.hashIn(" " + PayoutEndToEndId.of(seventh).toLowerCase(Locale.ROOT));
    assertTrue(PayoutEndToEndId.hashes(seventh.withdrawal()).contains(hash));
    assertFalse(PayoutEndToEndId.hashes(withdrawal(8, EUR, 1, "").withdrawal()).contains(hash));
    assertEquals("", PayoutEndToEndId.hashIn("NOTPROVIDED"));
  }
}
