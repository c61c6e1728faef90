package io.meshpay.gateway.bank;

import io.meshpay.command.export.ExportTable;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The withdrawals to pay, as a table. */
public final class WithdrawalTable {

  private WithdrawalTable() {}

  public static ExportTable of(List<BookedWithdrawal> withdrawals, Committee committee) {
    ExportTable table =
        new ExportTable(
            ExportTable.Dialect.GUARDED, "number,amount,token,to,iban,address,ended_at,order");
    for (BookedWithdrawal each : withdrawals) {
      WithdrawalRecord withdrawal = each.withdrawal();
      Token token = committee.tokenBySymbol(withdrawal.token());
      BankRecipient bank = BankRecipient.find(withdrawal.recipient());
      table.row(
          each.id(),
          token == null ? "?" : ExportTable.amount(token, withdrawal.amount()),
          withdrawal.token(),
          withdrawal.visibleRecipient(),
          bank == null ? "" : bank.iban(),
          withdrawal.account(),
          Instant.ofEpochMilli(each.endedMillis()).truncatedTo(ChronoUnit.SECONDS),
          each.reference());
    }
    return table;
  }
}
