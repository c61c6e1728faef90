package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.DeskCardRequest.CardBlock;
import io.meshpay.site.contract.DeskCardRequest.CardMove;
import io.meshpay.site.contract.DeskCardRequest.CardPin;
import io.meshpay.site.contract.DeskCardRequest.CardReplace;
import io.meshpay.site.contract.DeskCardRequest.CardUnblock;
import io.meshpay.site.contract.DeskCardRequest.DeskCard;
import io.meshpay.site.contract.DeskCardRequest.MovedBalance;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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

  @Parameters(arity = "0..1", paramLabel = "SERIAL", description = "The card's number.")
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
    DeskCard found = find();
    ObjectNode card = SiteJson.toTree(found);
    String number = found.serial();
    String key = GatewayConsole.newKey();
    List<String> lines = new ArrayList<>();
    int exitCode = ExitCode.DONE;
    if (change.blocks || change.unblocks) {
      card.setAll(
          change(change.blocks ? new CardBlock(key, number) : new CardUnblock(key, number)));
    } else if (change.clearsPin) {
      card.setAll(change(new CardPin(key, number, "")));
    } else if (change.newCard != null) {
      String digits = change.newCard.strip().replaceFirst(".*#card=", "");
      // When the command is repeated, the recipient already has the new card.
      if (recipient == null || !digits.startsWith(number)) {
        card = change(new CardReplace(number, digits));
      }
    } else if (change.wallet != null) {
      long units = move(key, number, change.wallet);
      card.put("balanceUnits", "0").put("movedUnits", Long.toString(units));
      lines.add("Moved %s %s to %s.".formatted(token.format(units), token.symbol(), change.wallet));
    } else if (found.balanceUnits() == null) {
      exitCode = ExitCode.NO_QUORUM;
    }
    card.remove("sequenceNumber");
    DeskCard now = SiteJson.read(card.toString(), DeskCard.class);
    lines.add(describe(now, token));
    if (now.recipientName() != null && !now.recipientName().isEmpty()) {
      lines.add("Recipient: " + now.recipientName());
    }
    output.printableResult(
        card.put("status", exitCode == ExitCode.DONE ? "ok" : "no_quorum"), lines);
    return exitCode;
  }

  private ObjectNode change(Request<DeskCard> request) throws CommandFailure {
    return SiteJson.toTree(gateway.call(request, DeskCard.class));
  }

  /** Without a quorum, the card has no balance, so that it can still be blocked. */
  private DeskCard find() throws CommandFailure {
    try {
      return gateway.call(
          new DeskCardRequest.Card(null, serial, recipient, null, null, false), DeskCard.class);
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.NO_QUORUM) {
        throw e;
      }
      return gateway.call(
          new DeskCardRequest.Card(null, serial, recipient, null, null, true), DeskCard.class);
    }
  }

  /** Returns the units moved. A repeat finds the card empty, which is what was asked for. */
  private long move(String key, String number, String wallet) throws CommandFailure {
    try {
      return gateway
          .call(new CardMove(key, number, Address.parse(wallet)), MovedBalance.class)
          .units();
    } catch (InvalidAddressException e) {
      throw CommandFailure.refused("INVALID_REQUEST", "invalid --move-to: " + e.getMessage());
    } catch (CommandFailure e) {
      if (!e.code().equals("CARD_EMPTY")) {
        throw e;
      }
      return 0;
    }
  }

  private static String describe(DeskCard card, Token token) {
    return "Card %s is %s%s, and has %s PIN. Balance: %s."
        .formatted(
            card.serial(),
            card.state().name().toLowerCase(Locale.ROOT),
            card.replacedBy() != null ? " by card " + card.replacedBy() : "",
            card.hasPin() ? "a" : "no",
            card.balanceUnits() != null
                ? token.format(card.balanceUnits()) + " " + token.symbol()
                : "unknown, because no quorum answers");
  }
}
