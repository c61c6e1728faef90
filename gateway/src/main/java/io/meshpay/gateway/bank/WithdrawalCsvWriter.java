package io.meshpay.gateway.bank;

import io.meshpay.gateway.document.CsvFormulaEscaper;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.QuoteMode;

/** Exports withdrawals as CSV (RFC 4180) that spreadsheet programs open correctly in any locale. */
public final class WithdrawalCsvWriter {
  /** Spreadsheet programs of some locales split cells at these too. */
  private static final Pattern OTHER_SEPARATOR = Pattern.compile("[;\t]");

  private static final CSVFormat QUOTED =
      CSVFormat.RFC4180.builder().setQuoteMode(QuoteMode.NON_NUMERIC).get();

  private WithdrawalCsvWriter() {}

  /** Returns the CSV text. */
  public static String write(List<BookedWithdrawal> withdrawals, Committee committee)
      throws IOException {
    // Without a byte order mark, Excel assumes the locale's legacy encoding.
    StringBuilder text = new StringBuilder().append(SavedText.MARK);
    text.append("number,amount,token,to,iban,address,ended_at,order\r\n");
    for (BookedWithdrawal each : withdrawals) {
      WithdrawalRecord withdrawal = each.withdrawal();
      Token token = committee.tokenBySymbol(withdrawal.token());
      BankRecipient bank = BankRecipient.find(withdrawal.recipient());
      String recipient = CsvFormulaEscaper.of(withdrawal.visibleRecipient());
      String order = CsvFormulaEscaper.of(each.reference());
      boolean hasSeparator = OTHER_SEPARATOR.matcher(recipient + order).find();
      (hasSeparator ? QUOTED : CSVFormat.RFC4180)
          .printRecord(
              text,
              each.id(),
              token == null ? "?" : token.format(withdrawal.amount()),
              withdrawal.token(),
              recipient,
              bank == null ? "" : bank.iban(),
              withdrawal.account(),
              Instant.ofEpochMilli(each.endedMillis()).truncatedTo(ChronoUnit.SECONDS),
              order);
    }
    return text.toString();
  }
}
