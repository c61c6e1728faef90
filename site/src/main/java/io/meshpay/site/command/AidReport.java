package io.meshpay.site.command;

import io.meshpay.client.command.Output;
import io.meshpay.command.export.ExportTable;
import io.meshpay.command.export.ExportTable.Code;
import io.meshpay.gateway.list.RecipientIdentity;
import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.contract.AidRequest.AidHistory;
import io.meshpay.site.contract.AidRequest.AidPeriod;
import io.meshpay.site.contract.AidRequest.AidStatus;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The preview or the outcome of a list: its totals, its sheets of cards, and what is left out. */
final class AidReport {
  private final AidOptions options;
  private final String period;
  private final Token token;
  private final AidHistory history;
  private final List<AidResult> results;
  private final List<String> problems;
  private final List<String> doubts;
  private final List<Path> sheets = new ArrayList<>();
  private final List<Path> earlierSheets = new ArrayList<>();

  /**
   * @param history the response of {@code aid-periods} before this run
   * @param unreadable the lines that could not be read
   * @param doubts what the organiser must confirm before the list is paid
   */
  AidReport(
      AidOptions options,
      String period,
      AidHistory history,
      List<AidResult> results,
      List<String> unreadable,
      List<String> doubts) {
    this.options = options;
    this.period = period;
    token = AidRun.tokenOf(history);
    this.history = history;
    this.results = results;
    this.doubts = doubts;
    problems = new ArrayList<>(unreadable);
    results.stream()
        .map(each -> each.problem(token))
        .filter(Objects::nonNull)
        .forEach(problems::add);
  }

  List<String> doubts() {
    return doubts;
  }

  /** Describes the earlier periods that resemble a new one. */
  List<String> similarPeriods() {
    return new SimilarPeriods(period, history, results).notes();
  }

  /** Returns the sum and the number of the lines with a status. */
  String total(AidStatus status) {
    List<AidResult> lines = with(each -> each.status() == status);
    return "%s %s (recipients: %d)".formatted(sum(lines), token.symbol(), lines.size());
  }

  private List<AidResult> with(Predicate<AidResult> filter) {
    return results.stream().filter(filter).toList();
  }

  private String sum(List<AidResult> lines) {
    return token.format(
        lines.stream()
            .map(each -> BigInteger.valueOf(each.outcome().units()))
            .reduce(BigInteger.ZERO, BigInteger::add));
  }

  /**
   * Writes the new cards. Those that an earlier run has credited get a file of their own: that run
   * may have been killed before it wrote them, or they may be handed out already.
   */
  void printCards(CardPrinter printer, CustodialKeys keys, Path file) throws IOException {

    if (options.isReprinting) {
      sheets.addAll(printer.write(file, cards(keys, _ -> true)));
      return;
    }
    Predicate<AidResult> isNew = each -> each.outcome().isNewCard();
    Predicate<AidResult> isFromThisRun = each -> each.status() == AidStatus.CREDITED;
    earlierSheets.addAll(printer.write(file, cards(keys, isNew.and(isFromThisRun.negate()))));
    sheets.addAll(printer.write(file, cards(keys, isNew.and(isFromThisRun))));
  }

  private List<CardPrinter.Entry> cards(CustodialKeys keys, Predicate<AidResult> filter) {
    List<CardPrinter.Entry> cards = new ArrayList<>();
    for (AidResult each : with(filter)) {
      if (each.status().isBooked() && !each.outcome().isBlocked()) {
        CardCode code =
            CardCode.of(keys, each.outcome().serial()).withNonce(each.outcome().nonce());
        cards.add(new CardPrinter.Entry(code, each.recipient().label()));
      }
    }
    return cards;
  }

  /** Prints the report, and returns the exit code. */
  int print(Output output, ObjectNode details, long unpaid) {
    boolean isComplete = problems.isEmpty() && doubts.isEmpty();
    String done = options.isPaying ? "paid" : "preview";
    ObjectNode json =
        Output.object().put("status", unpaid > 0 ? "unpaid" : isComplete ? done : "incomplete");
    output.printableResult(addDetails(json.put("unpaid", unpaid)).setAll(details), lines(unpaid));
    return unpaid > 0 ? ExitCode.NO_QUORUM : isComplete ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private AidStatus fresh() {
    return options.isPaying ? AidStatus.CREDITED : AidStatus.DUE;
  }

  private long newCards() {
    return with(each -> each.status() == fresh() && each.outcome().isNewCard()).size();
  }

  private List<String> lines(long unpaid) {
    List<String> lines = new ArrayList<>();
    for (AidPeriod each : history.periods()) {
      lines.add(
          "Earlier runs credited %s %s for %s (recipients: %d)."
              .formatted(
                  token.format(each.units()), token.symbol(), each.period(), each.recipients()));
    }
    lines.add(
        "%s for %s: %s. New cards: %d."
            .formatted(
                options.isPaying ? "Credited" : "To credit", period, total(fresh()), newCards()));
    if (!with(each -> each.status() == AidStatus.ALREADY_CREDITED).isEmpty()) {
      lines.add(
          "Already credited for %s, and not again: %s. Another month needs another --period."
              .formatted(period, total(AidStatus.ALREADY_CREDITED)));
    }
    notes().forEach(each -> lines.add("Note: " + each));
    problems.forEach(each -> lines.add("Left out: " + each));
    lines.addAll(doubts);
    earlierSheets.forEach(each ->
        lines.add(
            "The cards of an earlier run are in %s; print them unless you have.".formatted(each)));
    sheets.forEach(
        each -> lines.add("Print %s, and then delete it: its codes can pay.".formatted(each)));
    if (unpaid > 0) {
      lines.add(
          ("Credits that are booked but not on their cards yet: %d. The gateway keeps trying; run"
                  + " \"meshpay site check\", and repeat this command.")
              .formatted(unpaid));
    } else if (!options.isPaying) {
      lines.add("Nothing was paid. To credit the list, add --pay.");
    }
    return lines;
  }

  private List<String> notes() {
    List<String> notes = new ArrayList<>(options.isPaying ? List.of() : similarPeriods());
    int withoutId = with(each -> each.recipient().id().isEmpty()).size();
    if (withoutId > 0) {
      notes.add(
          "lines without an id: %d. Another spelling of such a name is a new recipient."
              .formatted(withoutId));
    }
    Map<String, Recipient> byName = new HashMap<>();
    for (AidResult result : results) {
      Recipient each = result.recipient();
      Recipient namesake = byName.putIfAbsent(RecipientIdentity.fold(each.name()), each);
      if (namesake != null) {
        notes.add(
            "%s and %s are both called %s, and count as two people."
                .formatted(namesake.location(), each.location(), each.name()));
      }
    }
    return notes;
  }

  private ObjectNode addDetails(ObjectNode json) {
    json.put("period", period)
        .put("token", token.symbol())
        .put("total", sum(with(each -> each.status() == fresh())))
        .put("newCards", newCards());
    ArrayNode recipients = json.putArray("recipients");
    for (AidResult each : results) {
      recipients
          .addObject()
          .put("id", each.recipient().id())
          .put("name", each.recipient().name())
          .put("amount", token.format(each.recipient().units()))
          .put("serial", each.outcome().serial())
          .put("result", each.word());
    }
    problems.forEach(json.putArray("problems")::add);
    doubts.forEach(json.putArray("doubts")::add);
    sheets.stream().map(Path::toString).forEach(json.putArray("sheets")::add);
    earlierSheets.stream().map(Path::toString).forEach(json.putArray("earlierSheets")::add);
    return json;
  }

  /**
   * Returns a row for each recipient, without any card's secret. The spaces keep Excel from
   * rounding a card number.
   */
  ExportTable table() {
    ExportTable table =
        new ExportTable(
            ExportTable.Dialect.QUOTED, "period,id,name,amount,currency,card,result,earlier name");
    for (AidResult each : results) {
      table.row(
          new Code(period),
          each.recipient().id(),
          each.recipient().name(),
          ExportTable.amount(token, each.recipient().units()),
          new Code(token.symbol()),
          new Code(each.outcome().serial().replaceAll("\\d{4}(?=\\d)", "$0 ")),
          new Code(each.word()),
          each.isRenamed() ? each.earlierName() : "");
    }
    return table;
  }
}
