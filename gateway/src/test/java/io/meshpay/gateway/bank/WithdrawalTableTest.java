package io.meshpay.gateway.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WithdrawalTableTest {
  @Test
  void showsInvisibleCharactersAndOffersNoIbanBesideThem() throws Exception {
    String recipient = "Zoë \u202eDE02120300000000202051\u200b\udb40\udc41";
    WithdrawalRecord withdrawal =
        new WithdrawalRecord("mp1a", 0, "USD", 500, recipient, false, "mp1g", "", "");
    BookedWithdrawal booked =
        new BookedWithdrawal(1, withdrawal, 0, null, "", true, BookedWithdrawal.Hold.NONE);
    String csv =
        WithdrawalTable.of(List.of(booked), TestCommittee.of(1, 1, 1, 1).committee()).csv();
    assertEquals(
        "1,5.00,USD,Zoë \\u202eDE02120300000000202051\\u200b\\ue0041,,mp1a,1970-01-01T00:00:00Z,",
        csv.lines().toList().getLast());
  }
}
