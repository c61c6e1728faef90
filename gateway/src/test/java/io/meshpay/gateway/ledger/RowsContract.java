package io.meshpay.gateway.ledger;

import static io.meshpay.gateway.ledger.ActionKind.REDIRECT_PAYOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Contract tests for {@link SiteFileTable} and {@link ActionTable}, on every database. */
interface RowsContract {
  /** The open ledger of this test. */
  PrimaryLedger ledger();

  private ActionTable actions() {
    return new ActionTable(ledger().transactions());
  }

  private void redirect(String account, long number, String attempt, String recipient)
      throws LedgerException {
    String key = REDIRECT_PAYOUT.key(account, number, attempt);
    actions().append(new ActionTable.Action(key, "holder", REDIRECT_PAYOUT, "", 5, recipient), 7);
  }

  @Test
  default void everyKindOfSiteFileHasItsReleasedPathAndContent() throws Exception {
    SiteFileTable table = new SiteFileTable(ledger().transactions());
    Credit first = new Credit("a: 1", "mp1anna", "USD", 1, "");
    table.recordList(
        "a.csv", ledger().book(List.of(new Credit("a: 2", "mp1ben", "USD", 1, ""), first)));
    CreditIds.SHARED.storeIn(ledger());
    var _ = ledger().book(List.of(new Credit("desk: a: 1", "mp1anna", "USD", 1, "")));
    table.storeInstalledFile("web-1/stalls.json", "[]".getBytes(UTF_8));

    assertEquals(
        Map.of(
            "settings/credit-ids", "9223372036854775807",
            "credit-repeats/9c879616-07e0-8d6c-8962-79ab9b4fcd00", "2",
            "credit-lists/3117451c-d557-8e02-a4a9-2480e8528b00",
                "7303d429-a129-8a09-88e8-463015981b00",
            "web-1/stalls.json", "[]"),
        ledger()
            .transactions()
            .queryMap(
                "SELECT path, content FROM site_file", row -> new String(row.getBytes(2), UTF_8)));
    assertTrue(table.hasList(List.of("a: 1", "a: 2")));
    assertFalse(table.hasList(List.of("a: 1")));
  }

  @Test
  default void aKeyPrefixIsNoPattern() throws Exception {
    redirect("anna", 1, "9", "older");
    redirect("anna", 1, "10", "newer");
    redirect("anna", 10, "1", "of another withdrawal");
    redirect("ANNA", 1, "1", "of another account");

    assertEquals(
        "newer", requireNonNull(actions().lastWithKey(REDIRECT_PAYOUT, "anna", 1)).details());
    for (String account : List.of("a%", "ann_", "Anna", "ann")) {
      assertNull(actions().lastWithKey(REDIRECT_PAYOUT, account, 1), account);
    }
  }

  @Test
  default void aRestoredActionKeepsItsIdUnlessThatIsTaken() throws Exception {
    redirect("anna", 1, "9", "DE02");
    SiteAction free = new SiteAction(5, "free", 8, "olga", "unknown", "tea", 3, "text", "{}");
    actions().restore(free, 0);
    actions().restore(free, 0);
    actions().restore(new SiteAction(1, "taken", 9, "olga", "restore", "", 0, "", ""), 0);

    assertEquals(
        List.of(
            new SiteAction(
                1, "redirect-payout:anna:1:9", 7, "holder", "redirect-payout", "", 5, "DE02", ""),
            free,
            new SiteAction(6, "taken", 9, "olga", "restore", "", 0, "", "")),
        actions().after(0, 10));
  }
}
