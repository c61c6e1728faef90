package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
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
  void everyKindOfRowIsReadBackUnderItsOwnPath() throws Exception {
    TransactionRunner sql = ledger.transactions();
    lists.storeInstalledFile("web-1/stalls.json", new byte[] {7});
    var _ = sql.commit(connection -> SiteFileTable.storeCreditIds(connection, 12));
    var _ =
        sql.commit(connection -> {
          SiteFileTable.recordRepeat(connection, "key", 3);
          return true;
        });
    pay("a.csv", "a: 1");

    assertEquals(
        List.of(
            "credit-lists/" + CreditOrderId.of("a.csv"),
            "credit-repeats/" + CreditOrderId.of("key"),
            "settings/credit-ids",
            "web-1/stalls.json"),
        sql.query("SELECT path FROM site_file ORDER BY path", row -> row.getString(1)));
    assertArrayEquals(new byte[] {7}, lists.installedFile("web-1/stalls.json").orElseThrow());
    assertEquals(Optional.of(12L), sql.read(SiteFileTable::creditIds));
    assertEquals(true, sql.read(connection -> SiteFileTable.isRecordedRepeat(connection, "key")));
    assertEquals(false, sql.read(connection -> SiteFileTable.isRecordedRepeat(connection, "new")));

    lists.clearCreditIds();
    assertEquals(Optional.empty(), sql.read(SiteFileTable::creditIds));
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
