package io.meshpay.site.accounts.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import org.junit.jupiter.api.Test;

final class DeskEntryTest {
  private static final CashierLogin ANNA = new CashierLogin("anna", "USD", 100, "");
  private static final String RELEASED =
      """
      {"kind":"KIND","key":"k","cashier":"anna","address":"","token":"USD","units":"0","sequenceNumber":"0","state":"DONE","atMillis":"0","topUp":"earlier"}\
      """;

  @Test
  void aCorrectionNamesOnlyATopUp() {
    var key = new DeskEntry.TopUpKey("earlier");
    DeskEntry entry = new EntryDraft(EntryKind.CORRECTION, "k", ANNA).corrects(key).build();

    assertEquals(key, entry.correctedTopUp());
    assertNull(entry.reversedRefund());
    assertEquals(RELEASED.replace("KIND", "CORRECTION"), SiteJson.write(entry));
  }

  @Test
  void aReversalNamesOnlyARefund() {
    var key = new DeskEntry.RefundKey("earlier");
    DeskEntry entry = new EntryDraft(EntryKind.TOP_UP, "k", ANNA).reverses(key).build();

    assertEquals(key, entry.reversedRefund());
    assertNull(entry.correctedTopUp());
    assertEquals(RELEASED.replace("KIND", "TOP_UP"), SiteJson.write(entry));
  }
}
