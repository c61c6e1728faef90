package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class SiteFileTableTest {
  @AutoClose private final InMemoryLedger database = new InMemoryLedger(() -> 0);
  private final PrimaryLedger ledger = database.open();
  private final SiteFileTable lists = new SiteFileTable(ledger.transactions());

  private void pay(String file, String... keys) throws LedgerException {
    lists.recordList(
        file,
        ledger.book(Stream.of(keys).map(key -> new Credit(key, "anna", "USD", 1, "")).toList()));
  }

  @Test
  void onlyTheVersionThatHasPaidLastIsRemembered() throws Exception {
    pay("a.csv", "a: 1");
    pay("a.csv", "a: 2", "a: 1");
    pay("a.csv", "a: 2");

    assertTrue(lists.hasList(List.of("a: 1", "a: 2")));
    assertFalse(lists.hasList(List.of("a: 1")));
    assertFalse(lists.hasList(List.of("a: 2")));
  }

  @Test
  void aRenamedListReplacesItsEarlierVersionButNoOtherFile() throws Exception {
    pay("a.csv", "a: 1");
    pay("other.csv", "a: 3");
    pay("renamed.csv", "a: 1", "a: 2");

    assertFalse(lists.hasList(List.of("a: 1")));
    assertTrue(lists.hasList(List.of("a: 3")));
  }
}
