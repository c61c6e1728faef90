package io.meshpay.site.accounts.sales;

import io.meshpay.gateway.document.CsvFormulaEscaper;
import io.meshpay.gateway.ledger.BasketIndex;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.DepositReturnId;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SaleItem;
import io.meshpay.gateway.ledger.SalesIndex;
import io.meshpay.gateway.ledger.StallPayment;
import io.meshpay.gateway.ledger.StallTotals;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.SalesRequest;
import io.meshpay.site.contract.SalesRequest.ExportPart;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The console's {@code export}: CSV files (RFC 4180) in parts, so that a file of any size needs
 * little memory and holds the ledger only briefly.
 */
record CsvExport(SalesSite site, PrimaryLedger ledger, SalesSite.ShiftSource shifts) {
  static final int PART_ROWS_MAX = 5_000;

  /** The cursor after the last part. */
  private static final long END = -1;

  /** Most cells are ids and times, and escaping them would dominate the time of an export. */
  private static final Pattern PLAIN = Pattern.compile("[0-9a-z][0-9a-z :-]*");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  /** A number in the token's smallest unit. Unlike text, it may start with a minus sign. */
  private record Units(long units) {}

  @FunctionalInterface
  private interface DayWriter {
    void write(StallAccount stall, LocalDate day, StallTotals totals) throws LedgerException;
  }

  @FunctionalInterface
  private interface PostingWriter {
    void write(Journal.Entry entry, Posting posting, LocalDate day);
  }

  ExportPart part(SalesRequest.Export request) throws LedgerException {
    LocalDate day = SalesRequest.selectedDay(request.day());
    Part part =
        new Part(
            day, Objects.requireNonNullElse(request.after(), 0L), "de".equals(request.language()));
    long next =
        switch (request.kind()) {
          case SALES -> part.sales();
          case TOTALS -> part.totals();
          case PRODUCTS -> part.products();
          case TOP_UPS -> part.topUps();
          case WITHDRAWALS -> part.withdrawals();
          case DRAWERS -> part.drawers();
          case JOURNAL -> part.journal();
          case HLEDGER -> part.hledger();
        };
    String name = words(request.kind()).replace(' ', '-') + (day == null ? "" : "-" + day);
    boolean isCsv = request.kind() != SalesRequest.ExportKind.HLEDGER;
    return new ExportPart(
        name + (isCsv ? ".csv" : ".journal"),
        isCsv ? "text/csv" : "text/plain",
        part.text.toString(),
        next == END ? null : next);
  }

  /** Writes one part. Each kind of file has a method, which returns the cursor of the next part. */
  private final class Part {
    final StringBuilder text = new StringBuilder();
    private final @Nullable LocalDate day;
    private final long after;
    private int rows;

    /** German spreadsheets expect semicolons, and read an amount such as 3.05 as a date. */
    private final boolean isGerman;

    Part(@Nullable LocalDate day, long after, boolean isGerman) {
      this.day = day;
      this.after = after;
      this.isGerman = isGerman;
    }

    /** The amounts of a stall add up to its balance. */
    long sales() throws LedgerException {
      header("day,time,stall,name,kind,amount,account,payment");
      Map<String, String> names = new HashMap<>();
      site.stalls().list().forEach(stall -> names.put(stall.id(), stall.name()));
      List<SalesIndex.Entry> entries = new SalesIndex(ledger).after(after, day, PART_ROWS_MAX);
      for (SalesIndex.Entry entry : entries) {
        StallPayment payment = entry.payment();
        if (payment.kind().sign() != 0) {
          row(
              payment.dated().day(),
              time(payment.dated().atMillis()),
              payment.stall(),
              names.getOrDefault(payment.stall(), ""),
              words(payment.kind()),
              new Units(payment.kind().sign() * payment.units()),
              otherAccount(payment),
              payment.id());
        }
      }
      return entries.size() < PART_ROWS_MAX ? END : entries.getLast().position();
    }

    long totals() throws LedgerException {
      header("day,stall,name,sales,sales_amount,refunds,refunds_amount,net,fees,payouts,deposits");
      return byStallAndDay(
          (stall, rowDay, totals) ->
              row(
                  rowDay,
                  stall.id(),
                  stall.name(),
                  totals.sales(),
                  new Units(totals.saleUnits()),
                  totals.refunds(),
                  new Units(totals.refundUnits()),
                  new Units(totals.netUnits()),
                  new Units(totals.feeUnits()),
                  new Units(totals.payoutUnits()),
                  new Units(totals.depositUnits())));
    }

    /** The amounts of a stall and day add up to its net takings. */
    long products() throws LedgerException {
      header("day,stall,name,kind,product,price,quantity,amount");
      BasketIndex baskets = new BasketIndex(ledger.transactions());
      return byStallAndDay(
          (stall, rowDay, _) -> {
            for (SaleItem item : baskets.of(stall.id(), rowDay)) {
              boolean hasPrice = item.priceUnits() > 0 || item.kind() == SaleItem.Kind.PRODUCT;
              row(
                  rowDay,
                  stall.id(),
                  stall.name(),
                  words(item.kind()),
                  item.name(),
                  hasPrice ? new Units(item.priceUnits()) : "",
                  item.quantity(),
                  new Units(item.units()));
            }
          });
    }

    /** The cursor counts stalls, whose list only grows. */
    private long byStallAndDay(DayWriter writer) throws LedgerException {
      List<StallAccount> stalls = site.stalls().list();
      for (long i = after; i < stalls.size(); i++) {
        if (rows >= PART_ROWS_MAX) {
          return i;
        }
        StallAccount stall = stalls.get((int) i);
        for (var each : new SalesIndex(ledger).days(stall.id()).entrySet()) {
          if (day == null || day.equals(each.getKey())) {
            writer.write(stall, each.getKey(), each.getValue());
          }
        }
      }
      return END;
    }

    long topUps() throws LedgerException {
      header("day,time,amount,account,name,id,state");
      List<BookedCredit> credits = ledger.after(after, PART_ROWS_MAX);
      for (BookedCredit booked : credits) {
        Credit credit = booked.credit();
        if (credit.token().equals(site.token().symbol())
            && !DepositReturnId.isAdvance(credit.requestId())) {
          row(
              site.days().dayOf(booked.bookedMillis()),
              time(booked.bookedMillis()),
              new Units(credit.amount()),
              credit.account(),
              credit.name(),
              credit.requestId(),
              booked.receipt() == null ? "pending" : "paid");
        }
      }
      return credits.size() < PART_ROWS_MAX ? END : credits.getLast().id();
    }

    long withdrawals() throws LedgerException {
      header("day,time,number,amount,account,to,state,paid_at,reference");
      List<BookedWithdrawal> withdrawals = ledger.withdrawals().after(after, PART_ROWS_MAX);
      for (BookedWithdrawal booked : withdrawals) {
        WithdrawalRecord withdrawal = booked.withdrawal();
        Long paidMillis = booked.paidMillis();
        if (withdrawal.token().equals(site.token().symbol())) {
          row(
              site.days().dayOf(booked.endedMillis()),
              time(booked.endedMillis()),
              booked.id(),
              new Units(withdrawal.amount()),
              withdrawal.account(),
              withdrawal.recipient(),
              booked.state().text(),
              paidMillis == null ? "" : time(paidMillis),
              booked.reference());
        }
      }
      return withdrawals.size() < PART_ROWS_MAX ? END : withdrawals.getLast().id();
    }

    /** Lists the closed shifts, on the day of their closing. */
    long drawers() throws LedgerException {
      header(
          "day,closed,cashier,shift,float,from_safe,to_safe,top_ups,corrections,cash_outs,expected,counted,difference,counted_by,"
              + "terminal_expected,terminal_counted,terminal_difference");
      for (DeskNodeRequest.CashierShifts owner : shifts.list().cashiers()) {
        for (CashierRequest.ShiftTotals each : owner.shifts()) {
          Long closedMillis = each.closedMillis();
          CashierRequest.TerminalTotals terminal =
              Objects.requireNonNullElse(
                  each.terminal(), new CashierRequest.TerminalTotals(0, 0, null, null));
          if (closedMillis != null) {
            row(
                site.days().dayOf(closedMillis),
                time(closedMillis),
                owner.login().name(),
                each.shift(),
                new Units(each.floatUnits()),
                new Units(each.fromSafeUnits()),
                new Units(each.toSafeUnits()),
                new Units(each.topUpUnits()),
                new Units(each.correctionUnits()),
                new Units(each.cashOutUnits()),
                new Units(each.expectedUnits()),
                ifKnown(each.countedUnits()),
                ifKnown(each.differenceUnits()),
                Objects.requireNonNullElse(each.countedBy(), ""),
                new Units(terminal.expectedUnits()),
                ifKnown(terminal.countedUnits()),
                ifKnown(terminal.differenceUnits()));
          }
        }
      }
      return END;
    }

    long journal() throws LedgerException {
      header("day,time,number,kind,debit,credit,amount,concerning");
      return byPosting(
          (entry, posting, rowDay) ->
              row(
                  rowDay,
                  time(posting.atMillis()),
                  entry.id(),
                  words(posting.kind()),
                  posting.debit(),
                  posting.credit(),
                  new Units(posting.units()),
                  entry.subject()));
    }

    /**
     * See "Journal" in hledger's manual. A description ends at a semicolon, and a symbol with
     * digits needs quotes.
     */
    long hledger() throws LedgerException {
      if (after == 0) {
        text.append("decimal-mark .\n");
      }
      String symbol =
          site.token().symbol().matches("[A-Z]+")
              ? site.token().symbol()
              : '"' + site.token().symbol() + '"';
      return byPosting(
          (entry, posting, rowDay) -> {
            String description =
                (words(posting.kind()) + " " + SavedText.visible(entry.subject()).replace(';', ','))
                    .strip();
            if (day == null || day.equals(rowDay)) {
              text.append(
                  "\n%s (%d) %s\n    %s  %s %s\n    %s  %s %s\n"
                      .formatted(
                          rowDay,
                          entry.id(),
                          description,
                          posting.debit(),
                          site.token().format(posting.units()),
                          symbol,
                          posting.credit(),
                          site.token().format(-posting.units()),
                          symbol));
            }
          });
    }

    private long byPosting(PostingWriter writer) throws LedgerException {
      List<Journal.Entry> entries = ledger.journal().after(after, PART_ROWS_MAX);
      for (Journal.Entry entry : entries) {
        Posting posting = entry.posting();
        if (posting.token().equals(site.token().symbol())) {
          writer.write(entry, posting, site.days().dayOf(posting.atMillis()));
        }
      }
      return entries.size() < PART_ROWS_MAX ? END : entries.getLast().id();
    }

    private void header(String columns) {
      if (after == 0) {
        // Without a byte order mark, Excel assumes the locale's legacy encoding.
        text.append(SavedText.MARK).append(isGerman ? columns.replace(',', ';') : columns);
        text.append("\r\n");
      }
    }

    /** Writes a row, unless another day is selected. */
    private void row(LocalDate rowDay, Object... cells) {
      if (day == null || day.equals(rowDay)) {
        StringJoiner line = new StringJoiner(isGerman ? ";" : ",", "", "\r\n");
        line.add(rowDay.toString());
        for (Object cell : cells) {
          line.add(format(cell));
        }
        text.append(line);
        rows++;
      }
    }

    private String format(Object cell) {
      return switch (cell) {
        case Units(long units) -> site.token().format(units).replace('.', isGerman ? ',' : '.');
        case String words when PLAIN.matcher(words).matches() -> '"' + words + '"';
        case String words ->
            '"' + CsvFormulaEscaper.of(SavedText.visible(words)).replace("\"", "\"\"") + '"';
        default -> cell.toString();
      };
    }

    private String time(long epochMillis) {
      return TIME.format(site.days().local(epochMillis));
    }
  }

  private static Object ifKnown(@Nullable Long units) {
    return units == null ? "" : new Units(units);
  }

  private static String words(Enum<?> kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private static String otherAccount(StallPayment payment) {
    TransferOrder transfer = payment.transfer();
    if (transfer == null) {
      return "";
    }
    return Address.format(payment.kind().sign() > 0 ? transfer.sender() : transfer.recipient());
  }
}
