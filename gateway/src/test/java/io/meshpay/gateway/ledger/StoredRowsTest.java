package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.ActionKind.PayoutKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The kinds of row in {@code site_action} and {@code site_file}; see also {@link RowsContract}. */
final class StoredRowsTest {
  private static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));

  /** A name, the values of a key, that key in 1.2.0, the values of details, and those details. */
  private static final String RELEASED =
      """
      open-site | | open-site | fe5d3f8c EUR | fe5d3f8c EUR
      set-bank-account | k | k | {} | {}
      set-clock | | UUID | 1799080022127 | 1799080022127
      end-sales | k | k | | returns-continue
      resume-sales | k | k | |
      end-returns | k | k | |
      resume-returns | k | k | |
      restore | | UUID | |
      confirm-restore | k | k | |
      revoke-login | 9f | revoke-login:9f | olga | olga
      vouchers | ab | vouchers:ab | ab;20;5.00 | ab: 20 × 5.00
      add-stall | k | k | name: A -> B | name: A -> B
      edit-stall | k | k | name: $1 -> {key} | name: $1 -> {key}
      request-payee | k | k | iban: A -> B | iban: A -> B
      cancel-payee | k | k | iban: B -> A | iban: B -> A
      confirm-payee | k | k | iban: A -> B | iban: A -> B
      remove-stall | | UUID | |
      revoke-stall | k | k | |
      recover-stall | | UUID | |
      add-terminal | k | k | Till 1 | Till 1
      revoke-terminal | k | k | Till 1 | Till 1
      edit-prices | tea;1 | prices:tea:1 | {} | {}
      sold-out | | UUID | Cake | Cake
      wrong-pin | fcde | fcde/UUID | |
      refund | e704 | e704 | deposits | deposits
      refund-items | 71c6;0 | refund-items:71c6:0 | {} | {}
      auto-refund | e704 | e704 | d2a62b4f | d2a62b4f
      settle | k;tea | settle:k:tea | 1 | #1
      settle-shares | | UUID | 1;{} | 1 {}
      pay-cash | soup;2 | pay-cash:soup:2 | 1 | #1
      register-card | 0012 | register-card:0012 | 11111111 | 11111111
      block-card | k | k | |
      unblock-card | k | k | |
      set-card-pin | k | k | |
      clear-card-pin | k | k | |
      issue-card | | UUID | 0012 | 0012
      replace-card | | UUID | 0013 | 0013
      wrong-card-pin | k | k/UUID | |
      wrong-stub-code | blank | blank/UUID | |
      move-card | 0012;k | move-card:0012:k | |
      pay-out-card | 0012;k | pay-out-card:0012:k | |
      donate-card | 0012;k | donate-card:0012:k | |
      withdraw-card | 0012;1;6000;cash:ff | withdraw-card:0012:1:6000:cash:ff | |
      fund-crew | k | fund-crew:k | 1-2 | 1-2
      empty-crew | k | empty-crew:k | 1-3 | 1-3
      add-cashier | k | add-cashier:k | |
      limit-cashier | k | limit-cashier:k | |
      revoke-cashier | k | revoke-cashier:k | |
      move-cash | k | move-cash:k | float | float
      count-drawer | k | count-drawer:k | |
      replay-desk | k | k | |
      payout-reserved | | payout:UUID | 5 | #5
      payout-recorded | | payout:UUID | 4 | #4
      pay-withdrawal | mp1a;7 | pay-withdrawal:mp1a:7 | bank | bank
      redirect-payout | mp1a;0;manual-2 | redirect-payout:mp1a:0:manual-2 | DE02 Anna | DE02 Anna
      hold-release | k | hold-release:k | 2 | #2
      hold-paid | k | hold-paid:k | 1 | #1
      close-credit | mp1g;1 | close-credit:mp1g/1 | mp1b | mp1b
      reissue-credit | mp1g;1 | reissue-credit:mp1g/1 | mp1b | mp1b
      book-unclaimed | k | book-unclaimed:k | |
      reverse-unclaimed | k | book-unclaimed:k | |
      bank-file | k | bank-file:k | MP-2 | MP-2
      bank-paid | MP-2 | bank-paid:MP-2 | MP-2 | MP-2
      bank-rejected | MP-2;7 | bank-rejected:MP-2:7 | MP-2 | MP-2
      transfer-failed | | transfer-failed:UUID | MP-1-E13B | MP-1-E13B
      transfer-paid | | transfer-paid:UUID | MP-1-E13B | MP-1-E13B
      import-statement | | UUID | |
      book-entries | | book-entries:UUID | charge | charge
      undo-booking | | undo-booking:UUID | charge | charge
      move-to-bank | k | move-to-bank:k | safe | safe
      move-from-bank | k | move-to-bank:k | terminal | terminal
      till-reported | 9f1c;fcde | till-reported:9f1c:fcde | Till | Till
      count-safe | k | count-safe:k | 5000;-120 | 5000 -120
      write-off | k | write-off:k | safe;surplus;not found | safe surplus not found
      undo-write-off | k | undo-write-off:k | not found | not found
      other | print;k | print:k | text | text
      """;

  private enum Direction {
    FLOAT,
    FROM_SAFE
  }

  private static Object[] values(String cell) {
    return cell.isEmpty() ? new Object[0] : cell.split(";", -1);
  }

  private static SiteAction row(String name, String key, String details) {
    return new SiteAction(1, key, 0, "olga", name, "", 0, details, "");
  }

  @Test
  void everyKindOfActionHasItsReleasedNameKeyAndDetails() {
    Set<ActionKind> missing = EnumSet.allOf(ActionKind.class);
    for (String line : RELEASED.lines().toList()) {
      List<String> cells = Stream.of(line.split("\\|", -1)).map(String::strip).toList();
      ActionKind kind = ActionKind.of(cells.get(0));
      String key = kind.key(values(cells.get(1)));
      assertEquals(cells.get(0), kind.text());
      assertEquals(cells.get(2), key.replaceAll("[0-9a-f]{8}(-[0-9a-f]{4}){4}[0-9a-f]{8}", "UUID"));
      assertEquals(cells.get(4), kind.details(values(cells.get(3))), line);
      missing.remove(kind);
    }
    assertEquals(Set.of(), missing);
  }

  @Test
  void flagsListsAndEnumsHaveTheirReleasedText() {
    assertEquals("deposits", ActionKind.REFUND.details(true));
    assertEquals("", ActionKind.REFUND.details(false));
    assertEquals("1-40, 43-50", ActionKind.FUND_CREW.details(List.of("1-40", "43-50")));
    assertEquals("Tea, hot\nCake", ActionKind.SOLD_OUT.details(List.of("Tea, hot", "Cake")));
    assertEquals("float", ActionKind.MOVE_CASH.details(Direction.FLOAT));
    assertEquals("fromSafe", ActionKind.MOVE_CASH.details(Direction.FROM_SAFE));

    assertEquals(List.of("1-40", "43-50"), row("fund-crew", "k", "1-40, 43-50").detailValues());
    assertEquals(
        List.of("Tea, hot", "Cake"), row("sold-out", "k", "Tea, hot\nCake").detailValues());
    assertEquals(List.of(), row("sold-out", "k", "").detailValues());
    assertEquals(List.of("1", "{}"), row("settle-shares", "k", "1 {}").detailValues());
    assertEquals(Channel.TERMINAL, row("move-to-bank", "k", "terminal").detail(Channel.class));
  }

  @Test
  void onlyALaterPayoutByHandHasACountInItsKey() {
    List<String> keys = List.of("pay-withdrawal:mp1a:7", "pay-withdrawal:mp1a:7:1");
    for (int earlier = 0; earlier < keys.size(); earlier++) {
      PayoutKey key = new PayoutKey("mp1a", 7, earlier);
      assertEquals(keys.get(earlier), key.text());
      assertEquals(key, PayoutKey.of(row("pay-withdrawal", keys.get(earlier), "bank")));
    }
  }

  @Test
  void aWrongNumberOfValuesIsRefused() {
    assertThrows(NoSuchElementException.class, () -> ActionKind.SETTLE.key("k"));
    assertThrows(IllegalStateException.class, () -> ActionKind.SETTLE.key("k", "tea", 1));
  }

  @Test
  void anUnknownNameHasNoMeaning() {
    assertEquals(ActionKind.OTHER, row("END_SALES", "k", "").kind());
  }

  @Test
  void onlyItsOwnerNamesATable() throws IOException {
    Pattern table = Pattern.compile("(?i)\\bsite_(action|file)\\b");
    List<String> found = new ArrayList<>();
    try (Stream<Path> modules = Files.list(ROOT)) {
      for (Path sources :
          modules.map(each -> each.resolve("src/main/java")).filter(Files::isDirectory).toList()) {
        try (Stream<Path> files = Files.walk(sources)) {
          for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
            table
                .matcher(Files.readString(file))
                .results()
                .map(MatchResult::group)
                .forEach(name -> found.add(name + " in " + file.getFileName()));
          }
        }
      }
    }
    assertEquals(
        Set.of("site_action in ActionTable.java", "site_file in SiteFileTable.java"),
        Set.copyOf(found));
  }

  @Test
  @Tag("docs")
  void theSpecificationListsEveryKind() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/spec/formats.md"));
    List<String> rows = new ArrayList<>();
    for (ActionKind kind : ActionKind.values()) {
      String name = kind == ActionKind.OTHER ? "any other" : "`" + kind.text() + "`";
      String details = kind.detailsFormat.isEmpty() ? "" : " `" + kind.detailsFormat + "`";
      rows.add("| %s | `%s` |%s |".formatted(name, kind.keyFormat, details));
    }
    for (SiteFileTable.Kind kind : SiteFileTable.Kind.values()) {
      rows.add("| `" + (kind.prefix.isEmpty() ? "SERVICE/FILE" : kind.prefix));
    }
    for (String row : rows) {
      assertTrue(page.contains("\n" + row), "docs/spec/formats.md lacks the row " + row);
    }
  }
}
