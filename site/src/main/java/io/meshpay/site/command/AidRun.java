package io.meshpay.site.command;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.gateway.list.RecipientList;
import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.aid.AidOperations;
import io.meshpay.site.accounts.aid.AidStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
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
  private final JsonNode history;
  private final Token token;
  private final RecipientList list;

  AidRun(GatewayConsole gateway, AidOptions options, Output output)
      throws CommandFailure, IOException {
    this.gateway = gateway;
    this.options = options;
    this.output = output;
    period = options.period();
    history = gateway.call("aid-periods", Output.object());
    token = GatewayConsole.token(history);
    byte[] file = InputFile.read(options.list, LIST_BYTES_MAX + 1);
    try {
      if (file.length > LIST_BYTES_MAX) {
        throw new IllegalArgumentException("it is larger than 8 MiB; split it");
      }
      list = RecipientList.read(file, token, each -> output.warn(options.list + ": " + each));
    } catch (IllegalArgumentException e) {
      throw CommandFailure.input(
          "BAD_FILE",
          SavedText.printable("cannot read %s: %s".formatted(options.list, e.getMessage())));
    }
  }

  AidReport preview() throws CommandFailure {
    List<AidResult> results = send(/* isPaying= */ false);
    return new AidReport(
        options, period, token, history, results, list.problems(), doubts(results));
  }

  /** Books the list, unless the preview has left a doubt about who is who. */
  AidReport pay(AidReport preview) throws CommandFailure {
    if (!preview.doubts().isEmpty()) {
      throw CommandFailure.refused(
          "UNCONFIRMED",
          SavedText.printable("nothing was paid. " + String.join(" ", preview.doubts())));
    }
    output.note("Crediting %s for %s.".formatted(preview.total(AidStatus.DUE), period));
    return new AidReport(
        options, period, token, history, send(/* isPaying= */ true), list.problems(), List.of());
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
    long recovered = results.stream().filter(AidResult::isRecovered).count();
    long booked = results.stream().filter(each -> each.status().isBooked()).count();
    long absent = count(history, "recipients") + recovered - booked;
    if (absent > 0 && !options.isAdditional) {
      doubts.add(
          ("Credits of this period that match no line of this list: %d. A recipient whose id has"
                  + " changed, or whose name has in a list without ids, would be paid twice; write"
                  + " them as before. If the unpaid lines really are other people, add"
                  + " --additional.")
              .formatted(absent));
    }
    // The mesh does not show whether a payment was aid, so only the organiser can tell.
    long unexplained = history.path("recovered").asLong() - recovered;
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
      ObjectNode request = Output.object().put("period", period).put("pay", isPaying);
      ArrayNode lines = request.putArray("lines");
      int bytes = 0;
      for (Recipient each : recipients.subList(results.size(), recipients.size())) {
        if (bytes > REQUEST_BYTES_TARGET || lines.size() == AidOperations.LINES_MAX) {
          break;
        }
        ObjectNode line = lines.addObject().put("id", each.id()).put("name", each.name());
        line.put("units", Long.toString(each.units()));
        bytes += line.toString().getBytes(StandardCharsets.UTF_8).length;
      }
      JsonNode answers = gateway.call("aid", request).path("lines");
      for (int i = 0; i < lines.size(); i++) {
        results.add(AidResult.of(recipients.get(results.size()), answers.required(i)));
      }
    }
    return results;
  }

  /** Waits while the gateway makes progress, and returns how many credits remain unpaid. */
  long awaitPayments() throws CommandFailure, InterruptedException {
    long unpaid = Long.MAX_VALUE;
    long progressNanos = System.nanoTime();
    while (System.nanoTime() - progressNanos < STALL_TIMEOUT.toNanos()) {
      long now = count(gateway.call("aid-periods", Output.object()), "unpaid");
      if (now == 0) {
        return 0;
      }
      progressNanos = now < unpaid ? System.nanoTime() : progressNanos;
      unpaid = now;
      Thread.sleep(POLL_INTERVAL);
    }
    return unpaid;
  }

  private long count(JsonNode periods, String field) {
    return periods
        .path("periods")
        .valueStream()
        .filter(each -> each.path("period").asString().equals(period))
        .mapToLong(each -> each.path(field).asLong())
        .sum();
  }
}
