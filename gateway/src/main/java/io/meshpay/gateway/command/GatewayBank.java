package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.bank.BankBalance;
import io.meshpay.gateway.bank.BankBookings;
import io.meshpay.gateway.bank.StatementEntry;
import io.meshpay.gateway.bank.WaitReason;
import io.meshpay.gateway.bank.WaitingList;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankBooking.Decision;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository.UnfinishedImport;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The {@code meshpay gateway bank} command. */
@Command(
    name = "bank",
    description = {
      "List and book the bank statement entries that wait for a decision, or mark a transfer as failed.",
      "Import statements with \"gateway credit --file\". Unless it makes a change, the command exits with 1 while an entry waits, a statement is missing, or the bank's balance differs from the ledger's."
    },
    footer = {
      "",
      "Example:",
      "  meshpay gateway bank --book 3fa94c0e71b2 --as failed-payout \\",
      "    --transfer MP-7-73AB551672EE --charge 3"
    })
final class GatewayBank extends GatewaySubcommand {
  @Mixin LedgerOptions ledgerOptions;
  @Mixin GatewayMeshOptions mesh;

  @Option(names = "--all", description = "Also list the booked entries and the transfers.")
  private boolean isAll;

  @Option(names = "--book", paramLabel = "ENTRY", split = ",", description = "Entries to book.")
  private @Nullable Set<String> book;

  @Option(
      names = "--as",
      paramLabel = "KIND",
      description =
          "What they are: top-up, failed-payout, payout, safe-deposit, terminal-deposit, charge, overpayment, recorded, not-ours or split.")
  private String kind = "";

  @Option(names = "--to", paramLabel = "ADDRESS", description = "The address of a top-up.")
  private String address = "";

  @Option(names = "--transfer", paramLabel = "ID", description = "The transfer of a payout.")
  private String transfer = "";

  @Option(
      names = "--parts",
      paramLabel = "AMOUNTS",
      description = "The amounts of a split, such as 100+30. Each part then waits as an entry.")
  private String parts = "";

  @Option(
      names = "--charge",
      paramLabel = "AMOUNT",
      description = "What the bank or the terminal's provider has kept of a payout or deposit.")
  private @Nullable String charge;

  @Option(names = "--confirm", description = "Book although the money may count twice.")
  private boolean isConfirmed;

  @Option(
      names = "--undo",
      paramLabel = "ENTRY",
      description = "Reverse an entry's booking. What has been paid since becomes an overpayment.")
  private @Nullable String undo;

  @Option(
      names = "--failed",
      paramLabel = "ID",
      description =
          "Mark a transfer as failed, so that its withdrawal is owed again. If that is wrong, it is paid twice.")
  private @Nullable String failed;

  @Option(
      names = "--not-failed",
      paramLabel = "ID",
      description = "Mark a failed transfer as paid after all.")
  private @Nullable String notFailed;

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException {
    long changes =
        Stream.of("--book", "--undo", "--failed", "--not-failed").filter(this::isGiven).count();
    if (changes > 1) {
      throw usageError("give only one of --book, --undo, --failed and --not-failed");
    }
    if (book == null
        && Stream.of("--as", "--to", "--transfer", "--parts", "--charge", "--confirm")
            .anyMatch(this::isGiven)) {
      throw usageError("--as, --to, --transfer, --parts, --charge and --confirm require --book");
    }
    ledgerOptions.requireExisting();
    if (kind.equals(Choice.TOP_UP.text())) {
      Committee committee = mesh.newestCommittee();
      try (CreditSession session = CreditSession.open(ledgerOptions, mesh, committee, err())) {
        BankBookings bookings = change(session.ledger(), committee);
        session.payAll();
        show(output, bookings);
        return ExitCode.DONE;
      }
    }
    try (PrimaryLedger ledger = ledgerOptions.open()) {
      return show(output, change(ledger, mesh.committee.read())) || changes > 0
          ? ExitCode.DONE
          : ExitCode.REFUSED;
    }
  }

  private BankBookings change(PrimaryLedger ledger, Committee committee)
      throws CommandFailure, IOException, LedgerException {
    BankBookings bookings = new BankBookings(ledger, committee, "", System::currentTimeMillis);
    try {
      if (apply(bookings)) {
        RollbackMarker.beside(ledgerOptions.wallet).advance(ledger);
      }
      return bookings;
    } catch (SiteRefusal e) {
      String hint = e.code().equals("NEEDS_CONFIRMATION") ? " with --confirm" : "";
      throw CommandFailure.refused(e.code(), e.getMessage() + hint);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(FailureText.describe(e));
    }
  }

  /** Returns whether a change was asked for. */
  private boolean apply(BankBookings bookings) throws SiteRefusal, LedgerException, IOException {
    return Stream.of(book, undo, failed, notFailed).anyMatch(Objects::nonNull)
        && bookings.withList(
            list -> bookings.ledger().transactions().atomically(() -> apply(bookings, list)));
  }

  private boolean apply(BankBookings bookings, WaitingList list)
      throws SiteRefusal, LedgerException {
    String caller = ActionTable.commandLineUser();
    String marked = failed == null ? notFailed : failed;
    if (book != null) {
      long chargeUnits = 0;
      for (StatementEntry each : list.waiting()) {
        Token token = bookings.committee().tokenBySymbol(each.line().currency());
        if (charge != null && token != null && book.contains(each.id())) {
          chargeUnits = token.parseAmount(charge);
        }
      }
      bookings.book(
          list,
          book,
          new Decision(Choice.parse(kind), address + transfer + parts, chargeUnits, caller),
          isConfirmed);
    } else if (undo != null) {
      bookings.undo(list, undo, null, caller);
    } else if (marked != null) {
      bookings.mark(marked, failed != null, caller);
    }
    return true;
  }

  /** Returns whether nothing is left to do. */
  private boolean show(Output output, BankBookings bookings) throws LedgerException {
    ObjectNode json = Output.object();
    List<String> lines = new ArrayList<>();
    WaitingList list = bookings.list();
    ArrayNode entries = json.putArray("entries");
    for (StatementEntry each : list.entries()) {
      BankLine line = each.line();
      WaitReason reason = each.reason();
      BankBooking booking = each.booking();
      String booked = booking == null ? null : booking.decision().choice().text();
      if (reason != null || (isAll && booked != null)) {
        entries
            .addObject()
            .put("entry", each.id())
            .put("day", Objects.toString(line.day(), null))
            .put("amount", line.signedAmount().toPlainString())
            .put("token", line.currency())
            .put("party", line.partyName())
            .put("reference", line.reference())
            .put("text", each.text())
            .put("reason", Objects.toString(reason, null))
            .put("bookedAs", booked)
            .put("partOf", each.part() == 0 ? null : each.whole().id())
            .put("order", each.order().isEmpty() ? null : each.order());
        lines.add(each.id() + (line.isCredit() ? "  +" : "  -") + each.describe());
        Stream.of(each.text(), line.references().endToEndId())
            .filter(text -> !text.isEmpty())
            .forEach(text -> lines.add("  " + text));
        if (each.part() > 0) {
          lines.add("  Part %d of %s".formatted(each.part(), each.whole().id()));
        }
        if (!each.order().isEmpty()) {
          lines.add("  It names your bank order " + each.order());
        }
        lines.add(reason == null ? "  Booked as " + booked : "  Waits: " + reason.text);
      }
    }
    for (BankBookings.Transfer each :
        isAll ? bookings.transfers() : List.<BankBookings.Transfer>of()) {
      String amount = GatewayWithdrawals.amount(each.withdrawal(), bookings.committee());
      String token = each.withdrawal().token();
      String to = each.to();
      json.withArrayProperty("transfers")
          .addObject()
          .put("transfer", each.id())
          .put("amount", amount)
          .put("token", token)
          .put("to", to)
          .put("state", each.state().name());
      lines.add("%s  %s %s to %s: %s".formatted(each.id(), amount, token, to, each.state()));
    }
    UnfinishedImport unfinished = list.unfinished();
    if (unfinished != null) {
      json.putObject("unfinishedImport")
          .put("stored", unfinished.stored())
          .put("total", unfinished.total());
      lines.add(
          "An import has stored %,d of %,d entries, and none counts yet. Unless it is still running, import its files again."
              .formatted(unfinished.stored(), unfinished.total()));
    }
    boolean isClean = true;
    for (Token token : bookings.committee().tokens()) {
      BankBalance balance = BankBalance.of(list, bookings.ledger().journal(), token);
      json.withObjectProperty("balances").put(token.symbol(), balance.status().name());
      lines.add(token.symbol() + ": " + balance.text(token) + ".");
      isClean &= !balance.isProblem();
    }
    output.printableResult(json.put("status", isClean ? "ok" : "problems"), lines);
    return isClean;
  }
}
