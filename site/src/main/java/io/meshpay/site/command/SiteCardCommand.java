package io.meshpay.site.command;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay site card}: the desk's card operations, without a desk or the holder's proof. */
@Command(
    name = "card",
    description = {
      "Show a card's state and balance, and block, unblock, replace or empty it.",
      "Run it on the gateway's machine. It asks for no proof, so check who the holder is."
    },
    footer = {"", "docs/event/cards.md describes cards."})
final class SiteCardCommand extends JsonCommand {
  @Mixin GatewayConsole gateway;

  @Parameters(arity = "0..1", paramLabel = "SERIAL", description = "The card's 12-digit number.")
  private @Nullable String serial;

  @Option(
      names = "--recipient",
      paramLabel = "ID",
      description = "Find the current card of this recipient of an aid list instead.")
  private @Nullable String recipient;

  @ArgGroup private Change change = new Change();

  /** At most one of these options is set. */
  static final class Change {
    @Option(names = "--block", description = "Stop the card from paying.")
    boolean blocks;

    @Option(
        names = "--unblock",
        description = "Let the card pay again, and end a lock-out of its PIN or stub code.")
    boolean unblocks;

    @Option(names = "--clear-pin", description = "Remove the card's PIN.")
    boolean clearsPin;

    @Option(
        names = "--replace-with",
        paramLabel = "LINK",
        description = "Give the balance and the PIN to the blank card with this link or code.")
    @Nullable String newCard;

    @Option(
        names = "--move-to",
        paramLabel = "ADDRESS",
        description = "Move the whole balance to this wallet. You cannot undo this.")
    @Nullable String wallet;
  }

  @Override
  protected int run(Output output) throws CommandFailure {
    if ((serial == null) == (recipient == null)) {
      throw usageError("give either the card's number or --recipient");
    }
    Token token = AidRun.tokenOf(AidRun.history(gateway));
    ObjectNode card =
        find(
            serial == null
                ? Output.object().put("recipient", recipient)
                : Output.object().put("serial", serial));
    String number = card.path("serial").asString();
    ObjectNode request = Output.object().put("serial", number).put("key", GatewayConsole.newKey());
    List<String> lines = new ArrayList<>();
    int exitCode = ExitCode.DONE;
    if (change.blocks || change.unblocks) {
      card.setAll(gateway.callDesk(change.blocks ? "card-block" : "card-unblock", request));
    } else if (change.clearsPin) {
      card.setAll(gateway.callDesk("card-pin", request.put("pin", "")));
    } else if (change.newCard != null) {
      String digits = change.newCard.strip().replaceFirst(".*#card=", "");
      // When the command is repeated, the recipient already has the new card.
      if (recipient == null || !digits.startsWith(number)) {
        card = gateway.callDesk("card-replace", request.put("newCard", digits));
      }
    } else if (change.wallet != null) {
      String units = move(request.put("address", change.wallet));
      card.put("balanceUnits", "0").put("movedUnits", units);
      lines.add(
          "Moved %s %s to %s."
              .formatted(token.format(Long.parseLong(units)), token.symbol(), change.wallet));
    } else if (!card.has("balanceUnits")) {
      exitCode = ExitCode.NO_QUORUM;
    }
    card.remove("sequenceNumber");
    lines.add(describe(card, token));
    if (!card.path("recipientName").asString("").isEmpty()) {
      lines.add("Recipient: " + card.path("recipientName").asString());
    }
    output.printableResult(
        card.put("status", exitCode == ExitCode.DONE ? "ok" : "no_quorum"), lines);
    return exitCode;
  }

  /** Without a quorum, the card has no balance, so that it can still be blocked. */
  private ObjectNode find(ObjectNode request) throws CommandFailure {
    try {
      return gateway.callDesk("card", request);
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.NO_QUORUM) {
        throw e;
      }
      return gateway.callDesk("card", request.put("withoutBalance", true));
    }
  }

  /** Returns the units moved. A repeat finds the card empty, which is what was asked for. */
  private String move(ObjectNode request) throws CommandFailure {
    try {
      return gateway.callDesk("card-move", request).path("units").asString();
    } catch (CommandFailure e) {
      if (!e.code().equals("CARD_EMPTY")) {
        throw e;
      }
      return "0";
    }
  }

  private static String describe(ObjectNode card, Token token) {
    return "Card %s is %s%s, and has %s PIN. Balance: %s."
        .formatted(
            card.path("serial").asString(),
            card.path("state").asString(),
            card.has("replacedBy") ? " by card " + card.path("replacedBy").asString() : "",
            card.path("hasPin").asBoolean() ? "a" : "no",
            card.has("balanceUnits")
                ? GatewayConsole.amount(token, card, "balanceUnits") + " " + token.symbol()
                : "unknown, because no quorum answers");
  }
}
