package io.meshpay.site.accounts.sales;

import io.meshpay.command.export.ExportTable;
import io.meshpay.command.export.ExportTable.Dialect;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CupDepositId;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallPayment;
import io.meshpay.site.accounts.sales.index.StallTotals;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.SalesRequest;
import io.meshpay.site.contract.SalesRequest.ExportCells;
import io.meshpay.site.contract.SalesRequest.ExportPart;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The console's {@code export}: tables in parts, so that a file of any size needs little memory and
 * holds the ledger only briefly.
 */
record ConsoleExport(SalesSite site, PrimaryLedger ledger, SalesSite.ShiftSource shifts) {
  static final int PART_ROWS_MAX = 5_000;

  /** The cursor after the last part. */
  private static final long END = -1;

  private static final Pattern ASCII = Pattern.compile("[ -~]*");
  private static final Set<String> SWISS_ZONES = Set.of("Europe/Zurich", "Europe/Vaduz");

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
        new Part(day, Objects.requireNonNullElse(request.after(), 0L), dialect(request.language()));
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
    Long cursor = next == END ? null : next;
    if (request.kind() == SalesRequest.ExportKind.HLEDGER) {
      return new ExportPart(name + ".journal", "text/plain", part.text.toString(), null, cursor);
    }
    if (Boolean.TRUE.equals(request.cells())) {
      return new ExportPart(name, "application/json", "", cells(part.table), cursor);
    }
    String csv = part.after == 0 ? part.table.csv() : part.table.csvRows();
    return new ExportPart(name + ".csv", "text/csv", csv, null, cursor);
  }

  private Dialect dialect(@Nullable String language) {
    boolean isSwiss =
        site.token().symbol().equals("CHF") || SWISS_ZONES.contains(site.days().zone().getId());
    return !"de".equals(language) ? Dialect.QUOTED : isSwiss ? Dialect.SWISS : Dialect.GERMAN;
  }

  private static ExportCells cells(ExportTable table) {
    List<String> types = new ArrayList<>(Collections.nCopies(table.titles().size(), "text"));
    List<List<String>> rows = new ArrayList<>();
    for (List<Object> row : table.rows()) {
      for (int i = 0; i < row.size(); i++) {
        if (!(row.get(i) instanceof String)) {
          types.set(i, row.get(i) instanceof Number ? "number" : "date");
        }
      }
      rows.add(row.stream().map(ExportTable::text).toList());
    }
    return new ExportCells(table.titles(), types, rows);
  }

  /** Writes one part. Each kind of file has a method, which returns the cursor of the next part. */
  private final class Part {
    final StringBuilder text = new StringBuilder();
    private final @Nullable LocalDate day;
    private final long after;
    private final Dialect dialect;
    private ExportTable table;

    Part(@Nullable LocalDate day, long after, Dialect dialect) {
      this.day = day;
      this.after = after;
      this.dialect = dialect;
      table = new ExportTable(dialect, "");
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
              amount(payment.kind().sign() * payment.units()),
              otherAccount(payment),
              payment.id());
        }
      }
      return entries.size() < PART_ROWS_MAX ? END : entries.getLast().position();
    }

    long totals() throws LedgerException {
      header("day,stall,name,sales,sales_amount,refunds,refunds_amount,net,fees,payouts,deposits");
      return byStallAndDay((stall, rowDay, totals) ->
          row(
              rowDay,
              stall.id(),
              stall.name(),
              totals.sales(),
              amount(totals.saleUnits()),
              totals.refunds(),
              amount(totals.refundUnits()),
              amount(totals.netUnits()),
              amount(totals.feeUnits()),
              amount(totals.payoutUnits()),
              amount(totals.depositUnits())));
    }

    /** The amounts of a stall and day add up to its net takings. */
    long products() throws LedgerException {
      header("day,stall,name,kind,product,price,quantity,amount");
      BasketIndex baskets = new BasketIndex(ledger.transactions());
      return byStallAndDay((stall, rowDay, _) -> {
        for (SaleItem item : baskets.of(stall.id(), rowDay)) {
          boolean hasPrice = item.priceUnits() > 0 || item.kind() == SaleItem.Kind.PRODUCT;
          row(
              rowDay,
              stall.id(),
              stall.name(),
              words(item.kind()),
              item.name(),
              hasPrice ? amount(item.priceUnits()) : "",
              item.quantity(),
              amount(item.units()));
        }
      });
    }

    /** The cursor counts stalls, whose list only grows. */
    private long byStallAndDay(DayWriter writer) throws LedgerException {
      List<StallAccount> stalls = site.stalls().list();
      for (long i = after; i < stalls.size(); i++) {
        if (table.rows().size() >= PART_ROWS_MAX) {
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
            && !CupDepositId.isAdvance(credit.requestId())) {
          row(
              site.days().dayOf(booked.bookedMillis()),
              time(booked.bookedMillis()),
              amount(credit.amount()),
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
              amount(withdrawal.amount()),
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
                  each.terminal(), new CashierRequest.TerminalTotals(0, 0, null, null, null));
          if (closedMillis != null) {
            row(
                site.days().dayOf(closedMillis),
                time(closedMillis),
                owner.login().name(),
                each.shift(),
                amount(each.floatUnits()),
                amount(each.fromSafeUnits()),
                amount(each.toSafeUnits()),
                amount(each.topUpUnits()),
                amount(each.correctionUnits()),
                amount(each.cashOutUnits()),
                amount(each.expectedUnits()),
                ifKnown(each.countedUnits()),
                ifKnown(each.differenceUnits()),
                Objects.requireNonNullElse(each.countedBy(), ""),
                amount(terminal.expectedUnits()),
                ifKnown(terminal.countedUnits()),
                ifKnown(terminal.differenceUnits()));
          }
        }
      }
      return END;
    }

    long journal() throws LedgerException {
      header("day,time,number,kind,debit,credit,amount,concerning");
      return byPosting((entry, posting, rowDay) ->
          row(
              rowDay,
              time(posting.atMillis()),
              entry.id(),
              posting.description(),
              posting.debit(),
              posting.credit(),
              amount(posting.units()),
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
      return byPosting((entry, posting, rowDay) -> {
        String description =
            (posting.description() + " " + SavedText.visible(entry.subject()).replace(';', ','))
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
      table = new ExportTable(dialect, columns);
    }

    /** Writes a row, unless another day is selected. */
    private void row(LocalDate rowDay, Object... cells) {
      if (day == null || day.equals(rowDay)) {
        table.row(
            Stream.concat(Stream.of(rowDay), Stream.of(cells))
                .map(ConsoleExport::visible)
                .toArray());
      }
    }

    private LocalDateTime time(long epochMillis) {
      return LocalDateTime.from(site.days().local(epochMillis));
    }
  }

  /** Most text is an id, and searching all of it would dominate the time of an export. */
  private static Object visible(Object cell) {
    return cell instanceof String text && !ASCII.matcher(text).matches()
        ? SavedText.visible(text)
        : cell;
  }

  private BigDecimal amount(long units) {
    return ExportTable.amount(site.token(), units);
  }

  private Object ifKnown(@Nullable Long units) {
    return units == null ? "" : amount(units);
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
