package io.meshpay.site.accounts.custody;

import static io.meshpay.site.accounts.custody.CustodialKeysTest.KEYS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.site.SiteLedger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CardRegistryTest {
  /** A multiple of 500, and more than one page of the action log. */
  private static final int CARDS = Integer.getInteger("meshpay.cards", 2_500);

  @TempDir private Path folder;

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
      try (PrimaryLedger ledger = LedgerDatabase.openFile(folder.resolve(name), () -> 0)) {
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
        number,
        ActionLog.randomKey(),
        0,
        "cashier-1",
        SiteAction.BLOCK_CARD,
        card.subject(),
        0,
        "",
        json);
  }

  private static String serial(int number) {
    return Long.toString(100_000_000_000L + number);
  }
}
