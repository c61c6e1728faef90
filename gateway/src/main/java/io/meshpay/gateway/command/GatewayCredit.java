package io.meshpay.gateway.command;

import io.meshpay.client.MeshPay;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.TokenOption;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.bank.PaidTransfer;
import io.meshpay.gateway.desk.WalletCards;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalBooks;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code meshpay gateway credit}. */
@Command(
    name = "credit",
    aliases = "deposit",
    description = {
      "Bring in money that somebody has paid outside of the mesh, as cash at a desk or by bank.",
      "It is booked first and then paid out on the mesh. If that is interrupted, \"gateway resume\""
          + " goes on, and nobody gets anything twice.",
      "From a bank's statement, who has paid into the account gets his money on the mesh if he has"
          + " written his address (mp1...) as the purpose of the payment. Statements may overlap:"
          + " the bank's references say what is new. Withdrawals that the bank has paid by an order"
          + " of \"gateway withdrawals --pain001\" are noted as paid."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "For instance:",
      "  meshpay gateway credit --wallet gateway.wallet --committee committee.json \\",
      "    --to ADDRESS --amount 20",
      "  meshpay gateway credit --wallet gateway.wallet --committee committee.json \\",
      "    --file visitors.xlsx --new-wallets visitors --dry-run",
      "  meshpay gateway credit --wallet gateway.wallet --committee committee.json \\",
      "    --file statement.xml"
    })
final class GatewayCredit extends GatewaySubcommand {
  /** Names what comes by bank, whichever file says so. */
  private static final String STATEMENTS = "bank";

  @Mixin BooksOptions books;
  @Mixin MeshOptions mesh;
  @Mixin ListOptions list;
  @Mixin TokenOption tokenOption;

  @Option(
      names = "--cards",
      paramLabel = "FILE",
      description =
          "Where to write a page to print: a card for each of the list, with name, address and its"
              + " QR code.")
  @Nullable Path cards;

  @Option(names = "--dry-run", description = "Only say who would get what.")
  boolean isTrial;

  @Override
  int run(Output output) throws CommandFailure, IOException, WalletException, LedgerException {
    Committee committee = mesh.committee.read();
    Incoming incoming = list.read(committee, tokenOption);
    if (incoming.isStatement()) {
      requireNoListOptions();
    }
    CreditOutcome outcome = new CreditOutcome(committee, incoming, isTrial);
    if (isTrial) {
      try (PrimaryLedger ledger = books.open()) {
        List<PlannedCredit> planned = plan(ledger, incoming);
        outcome.take(planned, ledger.preview(credits(planned)));
        notePaid(ledger.withdrawals(), committee, incoming, outcome);
      }
    } else {
      credit(committee, incoming, outcome);
    }
    outcome.report(output);
    return outcome.isWhole() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private static List<Credit> credits(List<PlannedCredit> planned) {
    return planned.stream().map(PlannedCredit::credit).toList();
  }

  /** A statement says itself what these would say of a list. */
  private void requireNoListOptions() throws CommandFailure {
    for (String option : List.of("--batch", "--new-wallets", "--token")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
        throw CommandFailure.usage(option + " is for lists, and the file is a bank's statement");
      }
    }
  }

  /** Notes the withdrawals that the bank has paid, or finds them for a trial. */
  private void notePaid(
      WithdrawalBooks withdrawals, Committee committee, Incoming incoming, CreditOutcome outcome)
      throws LedgerException {
    for (PaidTransfer each : incoming.transfers()) {
      try {
        BookedWithdrawal paid = each.find(withdrawals, committee);
        if (paid != null && (isTrial || withdrawals.paid(paid.id(), each.reference()))) {
          outcome.paid(paid);
        }
      } catch (IllegalArgumentException otherAmount) {
        outcome.problem(FailureText.describe(otherAmount));
      }
    }
  }

  private void credit(Committee committee, Incoming incoming, CreditOutcome outcome)
      throws CommandFailure, IOException, WalletException, LedgerException {
    try (MeshPay meshpay = mesh.open(books.wallet, committee);
        PrimaryLedger ledger = books.open()) {
      List<PlannedCredit> planned = plan(ledger, incoming);
      if (cards != null) {
        writeCards(cards, planned);
      }
      outcome.take(planned, ledger.book(credits(planned)));
      notePaid(ledger.withdrawals(), committee, incoming, outcome);
      Progress progress = Progress.on(spec.commandLine().getErr());
      outcome.paidOut(new Payout(books, mesh, progress).run(ledger, meshpay, committee));
    }
  }

  private List<PlannedCredit> plan(PrimaryLedger ledger, Incoming incoming)
      throws CommandFailure, IOException, WalletException, LedgerException {
    return incoming.isStatement()
        ? PlannedCredit.of(incoming.credits().lines(), STATEMENTS, null, isTrial)
        : ListPlan.of(ledger, list, incoming.credits().lines(), isTrial);
  }

  private static void writeCards(Path file, List<PlannedCredit> planned) throws IOException {
    try (Writer page = Files.newBufferedWriter(file)) {
      WalletCards.write(
          planned.stream()
              .map(each -> new WalletCards.Card(each.credit().name(), each.credit().account()))
              .distinct()
              .toList(),
          page);
    }
  }
}
