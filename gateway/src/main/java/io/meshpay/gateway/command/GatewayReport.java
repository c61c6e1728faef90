package io.meshpay.gateway.command;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.DayOption;
import io.meshpay.client.command.Output;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.WalletException.Reason;
import io.meshpay.command.export.ExportOptions;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.IssuerAccount;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PeriodClosing;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.Turnover;
import io.meshpay.gateway.list.PayeeList;
import io.meshpay.gateway.list.PayeeList.Payee;
import io.meshpay.gateway.report.DailyReportTable;
import io.meshpay.gateway.report.DailyReportText;
import io.meshpay.gateway.report.DailyTokenReport;
import io.meshpay.gateway.report.DiscrepancyChecker;
import io.meshpay.gateway.report.PaymentDates;
import io.meshpay.gateway.report.Takings;
import io.meshpay.gateway.report.TakingsQuery;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code meshpay gateway report} command, which prints the end-of-day report of a gateway and
 * checks its totals.
 */
@Command(
    name = "report",
    description = {
      "Print the end-of-day report (default: today): opening and closing amounts in"
          + " circulation, deposits, refunds and the net amount left at the cash desk. With"
          + " --payees, also print what each payee received.",
      "A refund counts for the day on which a gateway command records it, so run the"
          + " report at the end of the day. Discrepancies are listed and cause exit code 1."
    },
    footer = {
      "",
      "Example:",
      "  meshpay gateway report --wallet gateway.wallet --committee committee.json \\",
      "    --payees stalls.csv --xlsx 2026-08-14.xlsx --day 2026-08-14"
    })
final class GatewayReport extends GatewaySubcommand {
  private static final int PAGE_CREDITS = 1_000;

  @Mixin LedgerOptions ledgerOptions;
  @Mixin GatewayMeshOptions mesh;
  @Mixin DayOption day;

  @Mixin PayeesOption payeesOption;

  @Mixin ExportOptions export;

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException {
    Committee committee = mesh.newestCommittee();
    LocalDate date = day.dateOrToday();
    List<String> problems = new ArrayList<>();
    List<Payee> payees = payees(output, committee, problems);
    List<PeriodClosing> closings;
    Map<String, Long> firstTopUpMicros;
    try (PrimaryLedger ledger = ledgerOptions.openToRead()) {
      problems.addAll(recordRedemptionsAndVerify(output, committee, ledger, date));
      closings = ledger.closings(millis(date), millis(date.plusDays(1)));
      firstTopUpMicros = payees.isEmpty() ? Map.of() : firstTopUpMicros(ledger);
    }
    requireTokens(committee, closings);
    List<Takings> takings = takings(committee, date, payees, firstTopUpMicros);
    List<DailyTokenReport> tokens = DailyTokenReport.of(committee, closings, takings);

    DiscrepancyChecker findings = new DiscrepancyChecker(committee);
    tokens.forEach(each -> problems.addAll(findings.checkLedger(each.token(), each.closing())));
    problems.addAll(findings.checkTakings(takings));
    export.write(DailyReportTable.of(date, tokens));
    show(output, date, tokens, problems);
    findings.differences(takings).forEach(each -> output.note(SavedText.printable(each)));
    return problems.isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private void requireTokens(Committee committee, List<PeriodClosing> closings)
      throws CommandFailure {
    for (PeriodClosing each : closings) {
      String symbol = each.turnover().token();
      if (committee.tokenBySymbol(symbol) == null) {
        throw CommandFailure.usage(
            ("the ledger belongs to another committee: it contains the token %s, which"
                    + " is not in %s")
                .formatted(symbol, mesh.committee.file()));
      }
    }
  }

  /**
   * Reads the payee list. Skipped lines count as problems, because the totals omit those payees.
   */
  private List<Payee> payees(Output output, Committee committee, List<String> problems)
      throws CommandFailure, IOException {
    Path file = payeesOption.file;
    if (file != null && (isSame(file, export.csv) || isSame(file, export.xlsx))) {
      throw CommandFailure.usage(
          (isSame(file, export.csv) ? "--csv" : "--xlsx")
              + " would overwrite the --payees file; choose another name");
    }
    PayeeList list = payeesOption.read();
    list.problems().forEach(each -> problems.add("Skipped in " + file + ", " + each));
    List<String> gateways = committee.issuers().stream().map(Address::format).toList();
    List<Payee> payees = new ArrayList<>(list.payees());
    payees.removeIf(each -> gateways.contains(each.address()));
    if (payees.size() < list.payees().size()) {
      output.note(
          "meshpay: the payee list includes a gateway; payments to gateways are counted as"
              + " refunds");
    }
    return payees;
  }

  private static boolean isSame(Path one, @Nullable Path other) throws IOException {
    return other != null && Files.exists(other) && Files.isSameFile(one, other);
  }

  private static Map<String, Long> firstTopUpMicros(PrimaryLedger ledger) throws LedgerException {
    Map<String, Long> first = new HashMap<>();
    List<BookedCredit> page = ledger.after(0, PAGE_CREDITS);
    for (; !page.isEmpty(); page = ledger.after(page.getLast().id(), PAGE_CREDITS)) {
      for (BookedCredit each : page) {
        long micros = TimeUnit.MILLISECONDS.toMicros(each.bookedMillis());
        first.merge(each.credit().account(), micros, Math::min);
      }
    }
    return first;
  }

  private List<Takings> takings(
      Committee committee, LocalDate date, List<Payee> payees, Map<String, Long> firstTopUpMicros)
      throws IOException, CommandFailure {
    List<Takings> takings = new ArrayList<>();
    if (!payees.isEmpty()) {
      Path file = Path.of(ledgerOptions.wallet + ".takings");
      PaymentDates dates =
          PaymentDates.read(
              file, TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()), firstTopUpMicros);
      try (Connection connection = mesh.network.connect(committee)) {
        TakingsQuery query =
            new TakingsQuery(
                committee,
                (request, isWanted) -> {
                  HistoryOutcome page =
                      HistoryPager.readAll(connection.calls()::history, request, isWanted);
                  // Authority indexes of another epoch would mislead the query.
                  return connection.committee().epoch() == committee.epoch()
                      ? page
                      : new HistoryOutcome.NoAnswer(List.of());
                },
                dates,
                TimeUnit.MILLISECONDS.toMicros(millis(date)),
                TimeUnit.MILLISECONDS.toMicros(millis(date.plusDays(1))));
        for (Payee each : payees) {
          takings.add(query.query(each));
          if (connection.committee().epoch() != committee.epoch()) {
            throw CommandFailure.noQuorum(
                "the committee changed while the takings were queried; run the report again");
          }
        }
      }
      dates.save();
    }
    return takings;
  }

  /**
   * Records new refunds in the ledger and, for today's report, compares the ledger with the
   * gateway's balance on the mesh. Does nothing while {@code gateway run} holds the wallet, because
   * that process records refunds itself.
   *
   * @return the discrepancies
   */
  private List<String> recordRedemptionsAndVerify(
      Output output, Committee committee, PrimaryLedger ledger, LocalDate date)
      throws CommandFailure, IOException, WalletException, LedgerException {
    List<String> problems = new ArrayList<>();
    PublicKey self = GatewayMeshOptions.account(ledgerOptions.wallet);
    try (MeshPay meshpay = mesh.open(ledgerOptions.wallet, committee)) {
      mesh.recoverStranded(committee, ledger, self);
      new CreditIssuer(ledger, IssuerAccount.of(meshpay), meshpay::committee).recordRedemptions();
      if (date.equals(LocalDate.now(day.zoneOfDay()))) {
        DiscrepancyChecker findings = new DiscrepancyChecker(committee);
        List<Turnover> booked = ledger.turnoverOf(meshpay.address());
        for (Token token : committee.tokens()) {
          BigInteger balance = meshpay.balance(token.symbol()).unscaledValue();
          problems.addAll(findings.checkGateway(token, booked, balance.negate()));
        }
      }
    } catch (NotPaidException unreachable) {
      output.note(
          "meshpay: recent refunds may be missing from the report: " + unreachable.getMessage());
    } catch (WalletException e) {
      if (e.reason() != Reason.BUSY) {
        throw e;
      }
    }
    return problems;
  }

  private void show(
      Output output, LocalDate date, List<DailyTokenReport> tokens, List<String> problems) {
    String when = date + " (" + day.zoneOfDay() + ")";
    ObjectNode json = Output.object();
    json.put("day", date.toString());
    json.put("zone", day.zoneOfDay().getId());
    ArrayNode all = json.putArray("tokens");
    List<String> lines = new ArrayList<>();
    lines.add(tokens.isEmpty() ? "No activity on " + when : when);
    for (DailyTokenReport each : tokens) {
      put(all.addObject(), each);
      lines.addAll(DailyReportText.of(each));
    }
    problems.forEach(json.putArray("problems")::add);
    lines.add(
        problems.isEmpty()
            ? "No discrepancies."
            : "The report has discrepancies or may be incomplete:");
    problems.forEach(each -> lines.add("  " + SavedText.printable(each)));
    output.result(json, lines);
  }

  private static void put(ObjectNode json, DailyTokenReport day) {
    Token token = day.token();
    Turnover sums = day.closing().turnover();
    json.put("token", token.symbol());
    json.put("opening", token.format(day.closing().opening()));
    json.put("received", token.format(sums.received()));
    json.put("credits", sums.credits());
    json.put("paidOut", token.format(sums.issued()));
    json.put("deposits", sums.topUps());
    json.put("returned", token.format(sums.returned()));
    json.put("refunds", sums.redemptions());
    json.put("withdrawn", token.format(sums.withdrawn()));
    json.put("withdrawals", sums.withdrawals());
    json.put("left", token.format(sums.left()));
    json.put("closing", token.format(day.closing().closing()));
    ArrayNode payees = json.putArray("payees");
    for (DailyTokenReport.PayeeTotals each : day.payees()) {
      payees
          .addObject()
          .put("name", each.payee().name())
          .put("address", each.payee().address())
          .put("payments", each.all().payments())
          .put("amount", token.format(each.all().units()))
          .put("paymentsFromOthers", each.fromOthers().payments())
          .put("amountFromOthers", token.format(each.fromOthers().units()))
          .put("refunds", each.refunded().payments())
          .put("refunded", token.format(each.refunded().units()))
          .put("paymentsOnOtherDays", each.otherDays().payments())
          .put("amountOnOtherDays", token.format(each.otherDays().units()));
    }
  }

  private long millis(LocalDate date) {
    return date.atStartOfDay(day.zoneOfDay()).toInstant().toEpochMilli();
  }
}
