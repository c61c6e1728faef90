package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.list.ListDifference;
import io.meshpay.gateway.list.RecipientList;
import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.contract.AidRequest.Aid;
import io.meshpay.site.contract.AidRequest.AidCreditList;
import io.meshpay.site.contract.AidRequest.AidCredits;
import io.meshpay.site.contract.AidRequest.AidHistory;
import io.meshpay.site.contract.AidRequest.AidLine;
import io.meshpay.site.contract.AidRequest.AidPeriod;
import io.meshpay.site.contract.AidRequest.AidPeriods;
import io.meshpay.site.contract.AidRequest.AidResults;
import io.meshpay.site.contract.AidRequest.AidStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes a list through the gateway: first as a preview, and then for payment. It keeps no progress,
 * because the gateway credits each recipient and period once.
 */
final class AidRun {
  private static final int LIST_BYTES_MAX = 8 << 20;

  /** With one more line of the greatest length, a request stays below the gateway's 16 KiB. */
  private static final int REQUEST_BYTES_TARGET = 12_000;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  private final GatewayConsole gateway;
  private final AidOptions options;
  private final Output output;
  private final String period;
  private final AidHistory history;
  private final Token token;
  private final RecipientList list;

  AidRun(GatewayConsole gateway, AidOptions options, Output output)
      throws CommandFailure, IOException {
    this.gateway = gateway;
    this.options = options;
    this.output = output;
    period = options.period();
    history = history(gateway);
    token = tokenOf(history);
    byte[] file = InputFile.read(options.list, LIST_BYTES_MAX + 1);
    try {
      if (file.length > LIST_BYTES_MAX) {
        throw new IllegalArgumentException("it is larger than 8 MiB; split it");
      }
      list =
          RecipientList.read(
              file,
              SheetChoice.option(options.sheet),
              EncodingChoice.option(options.encoding),
              token,
              each -> output.warn(options.list + ": " + each));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.input(
          "BAD_FILE",
          SavedText.printable("cannot read %s: %s".formatted(options.list, e.getMessage())));
    }
  }

  static AidHistory history(GatewayConsole gateway) throws CommandFailure {
    return gateway.call(new AidPeriods(), AidHistory.class);
  }

  static Token tokenOf(AidHistory history) {
    return new Token(1, history.token().symbol(), history.token().decimals());
  }

  /** Prints the list's difference, and adds it to {@code details}. */
  AidReport preview(ObjectNode details) throws CommandFailure {
    List<AidResult> results = send(/* isPaying= */ false);
    AidComparison.Credits credits =
        wanted -> gateway.call(new AidCredits(wanted), AidCreditList.class);
    ListDifference difference =
        new AidComparison(credits, period, results).difference(history, options.isAdditional);
    difference.print(output, token, details);
    List<String> doubts = doubts(results);
    Optional.ofNullable(difference.question(options.confirmation)).ifPresent(doubts::add);
    return new AidReport(options, period, history, results, list.problems(), doubts);
  }

  /** Books the list, unless the preview has left a doubt about who is who. */
  AidReport pay(AidReport preview) throws CommandFailure {
    if (!preview.doubts().isEmpty()) {
      throw CommandFailure.refused(
          "UNCONFIRMED",
          SavedText.printable("nothing was paid. " + String.join(" ", preview.doubts())));
    }
    preview.similarPeriods().forEach(each -> output.note("Note: " + each));
    output.note("Crediting %s for %s.".formatted(preview.total(AidStatus.DUE), period));
    return new AidReport(
        options, period, history, send(/* isPaying= */ true), list.problems(), List.of());
  }

  private List<String> doubts(List<AidResult> results) {
    List<String> doubts = new ArrayList<>();
    List<AidResult> renamed = results.stream().filter(AidResult::isRenamed).toList();
    if (!renamed.isEmpty() && !options.acceptsNewNames) {
      AidResult first = renamed.getFirst();
      doubts.add(
          ("Ids with another name than before: %d, such as %s, where %s was \"%s\". If the ids have"
                  + " moved, correct them, or money goes to other people's cards. If only the"
                  + " spelling has changed, add --renamed.")
              .formatted(
                  renamed.size(),
                  first.recipient().location(),
                  first.recipient().label(),
                  first.earlierName()));
    }
    if (results.stream().noneMatch(each -> each.status() == AidStatus.DUE)) {
      return doubts;
    }
    for (String intended : new SimilarPeriods(period, history, results).misspelled()) {
      if (!options.isNewPeriod) {
        doubts.add(
            "The new period %s looks like a misspelling of %s, which has credited recipients of this list, so they would be paid twice. Correct --period. If it really is another payment, add --new-period."
                .formatted(period, intended));
      }
    }
    long recovered = results.stream().filter(each -> each.outcome().isRecovered()).count();
    long booked = results.stream().filter(each -> each.status().isBooked()).count();
    // Version 1.1.0 left such lines out, and a repeat of its list must not pay them unasked.
    for (AidResult each : results) {
      String location = each.recipient().location();
      if (booked > 0
          && !options.isAdditional
          && each.status() == AidStatus.DUE
          && list.possibleTotals().contains(location)) {
        doubts.add(
            "The unpaid %s is the sum of the lines above it. Delete it if it is a total, and otherwise add --additional."
                .formatted(location));
      }
    }
    // The mesh does not show whether a payment was aid, so only the organiser can tell.
    long unexplained = history.recovered() - recovered;
    if (unexplained > 0 && !options.isRestored) {
      doubts.add(
          ("Credits from a restore that may be aid or top-ups: %d. First repeat every list since"
                  + " the backup, unchanged. If you have, or this is one of them, add --restored.")
              .formatted(unexplained));
    }
    return doubts;
  }

  private List<AidResult> send(boolean isPaying) throws CommandFailure {
    List<Recipient> recipients = list.recipients();
    List<AidResult> results = new ArrayList<>();
    while (results.size() < recipients.size()) {
      List<AidLine> lines = new ArrayList<>();
      int bytes = 0;
      for (Recipient each : recipients.subList(results.size(), recipients.size())) {
        if (bytes > REQUEST_BYTES_TARGET || lines.size() == Aid.LINES_MAX) {
          break;
        }
        lines.add(new AidLine(each.id(), each.name(), each.units()));
        bytes += SiteJson.write(lines.getLast()).getBytes(StandardCharsets.UTF_8).length;
      }
      AidResults answers = gateway.call(new Aid(period, isPaying, lines), AidResults.class);
      for (int i = 0; i < lines.size(); i++) {
        results.add(new AidResult(recipients.get(results.size()), answers.lines().get(i)));
      }
    }
    return results;
  }

  /** Waits while the gateway makes progress, and returns how many credits remain unpaid. */
  long awaitPayments() throws CommandFailure, InterruptedException {
    long unpaid = Long.MAX_VALUE;
    long progressNanos = System.nanoTime();
    while (System.nanoTime() - progressNanos < STALL_TIMEOUT.toNanos()) {
      long now =
          history(gateway).periods().stream()
              .filter(each -> each.period().equals(period))
              .mapToLong(AidPeriod::unpaid)
              .sum();
      if (now == 0) {
        return 0;
      }
      progressNanos = now < unpaid ? System.nanoTime() : progressNanos;
      unpaid = now;
      Thread.sleep(POLL_INTERVAL);
    }
    return unpaid;
  }
}
