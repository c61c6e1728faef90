package io.meshpay.site.accounts.access;

import static io.meshpay.site.accounts.key.CustodialKeysTest.KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.action.ActionLog;
import io.meshpay.site.accounts.action.CustodialCard;
import io.meshpay.site.accounts.action.LogCopy;
import io.meshpay.site.accounts.action.LogCopyFile;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.plan.CustodyJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class CardRegistryTest {
  /** A multiple of 500, and more than one page of the action log. */
  private static final int CARDS = Integer.getInteger("meshpay.cards", 2_500);

  @TempDir private Path folder;

  private static final CardCode FIRST = CardCode.of(KEYS, "012345678901").withNonce("11111111");
  private static final CardCode TWIN = FIRST.withNonce("22222222");

  @Test
  void aSecondCardWithARegisteredSerialIsRefusedEvenAfterARestore() throws Exception {
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("lost"), () -> 0)) {
      CardRegistry cards = new CardRegistry(KEYS, log(ledger));
      assertTrue(cards.scanned(TWIN.digits()).isBlank());
      var _ = cards.register(FIRST.digits());
    }
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("restored"), () -> 0)) {
      ActionLog log = log(ledger);
      CardRegistry cards = new CardRegistry(KEYS, log);
      List<SiteAction> before = log.table().before(Long.MAX_VALUE, 10);

      assertRefused("UNKNOWN_CARD", () -> cards.scanned(TWIN.digits()));
      assertRefused("UNKNOWN_CARD", () -> cards.register(TWIN.digits()));
      assertRefused("UNKNOWN_CARD", () -> cards.payee(TWIN.digits()));
      assertRefused(
          "UNKNOWN_CARD",
          () -> cards.replace("Ann", serial(1), TWIN.digits(), CardRegistry.Candidate.UNUSED));
      assertEquals(FIRST.account(), cards.payee(FIRST.digits()));
      assertEquals(serial(1), cards.register(CardCode.of(KEYS, serial(1)).digits()).serial());
      assertEquals(before, log.table().before(Long.MAX_VALUE, 10));
    }
  }

  @Test
  void aRefusedReplacementRegistersNothing() throws Exception {
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("ledger"), () -> 0)) {
      CardRegistry cards = new CardRegistry(KEYS, log(ledger));

      assertRefused(
          "CARD_IN_USE",
          () -> cards.replace("Ann", serial(1), TWIN.digits(), CardRegistry.Candidate.IN_USE));
      cards.replace("Ann", serial(1), FIRST.digits(), CardRegistry.Candidate.UNUSED);

      assertEquals("11111111", cards.nonce(FIRST.serial()));
    }
  }

  @Test
  void theStubOfASecondCardProvesNothingOnceTheFirstIsRegistered() throws Exception {
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("ledger"), () -> 0)) {
      CardRegistry cards = new CardRegistry(KEYS, log(ledger));
      CustodialCard card = cards.card(FIRST.serial());
      cards.checkStubCode(card, "Ann", FIRST.stubCode());
      assertRefused(
          "WRONG_STUB_CODE",
          () -> cards.checkStubCode(card, "Ann", FIRST.stubCode().substring(0, 6)));
      assertRefused("WRONG_STUB_CODE", () -> cards.checkStubCode(card, "Ann", "0000000000"));

      var _ = cards.register(FIRST.digits());

      cards.checkStubCode(card, "Ann", FIRST.stubCode());
      assertRefused("WRONG_STUB_CODE", () -> cards.checkStubCode(card, "Ann", TWIN.stubCode()));
    }
  }

  @Test
  void aLockOutEndsAfterARestoreWithAnEarlierDate() throws Exception {
    AtomicLong wallMillis = new AtomicLong(TimeUnit.DAYS.toMillis(365));
    CustodialCard card = CustodialCard.blank(FIRST.serial());
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("lost"), () -> 0)) {
      CardRegistry cards = new CardRegistry(KEYS, log(ledger, wallMillis::get));
      for (int guess = 0; guess < 5; guess++) {
        assertRefused("WRONG_STUB_CODE", () -> cards.checkStubCode(card, "Ann", "0000000000"));
      }
    }
    wallMillis.set(0);
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("restored"), () -> 0)) {
      CardRegistry cards = new CardRegistry(KEYS, log(ledger, wallMillis::get));
      assertRefused("STUB_CODE_LOCKED", () -> cards.checkStubCode(card, "Ann", FIRST.stubCode()));

      wallMillis.set(TimeUnit.MINUTES.toMillis(15));

      cards.checkStubCode(card, "Ann", FIRST.stubCode());
    }
  }

  private ActionLog log(PrimaryLedger ledger) throws Exception {
    return log(ledger, () -> 0);
  }

  private ActionLog log(PrimaryLedger ledger, LongSupplier wallMillis) throws Exception {
    return ActionLog.open(
        SiteLedger.of(ledger, wallMillis, () -> 0, Waiting.ASLEEP),
        new LogCopyFile(folder.resolve("log")),
        "site");
  }

  private static void assertRefused(String code, Executable request) {
    assertEquals(code, assertThrows(SiteRefusal.class, request).code());
  }

  @Test
  void manyBlocksPassFromTheCopyToALedgerAndBack() throws Exception {
    LogCopyFile copy = new LogCopyFile(folder.resolve("log"));
    for (int first = 1; first <= CARDS; first += 500) {
      copy.append(
          LogCopy.Kind.ACTION,
          IntStream.range(first, first + 500)
              .mapToObj(CardRegistryTest::block)
              .map(CustodyJson.MAPPER::writeValueAsString)
              .toList());
    }
    for (String name : List.of("first", "second")) {
      try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve(name), () -> 0)) {
        var _ =
            ActionLog.open(SiteLedger.of(ledger, () -> 0, () -> 0, Waiting.ASLEEP), copy, "site");
        Files.delete(copy.file());
        ActionLog log =
            ActionLog.open(SiteLedger.of(ledger, () -> 0, () -> 0, Waiting.ASLEEP), copy, "site");
        CardRegistry cards = new CardRegistry(KEYS, log);
        for (int number = 1; number <= CARDS + 1; number++) {
          assertEquals(number <= CARDS, cards.card(serial(number)).blocked(), serial(number));
        }
      }
    }
  }

  private static SiteAction block(int number) {
    CustodialCard card = new CustodialCard(serial(number), true, "", "", "");
    String json = CustodyJson.MAPPER.writeValueAsString(card);
    return new SiteAction(
        number, ActionLog.randomKey(), 0, "cashier-1", "block-card", card.subject(), 0, "", json);
  }

  private static String serial(int number) {
    return Long.toString(100_000_000_000L + number);
  }
}
