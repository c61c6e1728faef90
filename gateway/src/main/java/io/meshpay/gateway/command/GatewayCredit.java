package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.TokenOption;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.bank.Reconciliation;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditIds;
import io.meshpay.gateway.ledger.CreditLimits;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.list.DerivedWallets;
import io.meshpay.gateway.list.WalletCards;
import io.meshpay.gateway.list.WalletDirectory.KeySource;
import io.meshpay.gateway.site.GatewaySite;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code meshpay gateway credit} command, which credits cash or bank transfers to accounts on
 * the mesh, one at a time or from a spreadsheet or bank statement.
 */
@Command(
    name = "credit",
    aliases = "deposit",
    description = {
      "Credit an account with money received outside the mesh, in cash or by bank" + " transfer.",
      "Each credit is first booked in the ledger and then paid on the mesh. After an"
          + " interruption, \"gateway resume\" continues, and no credit is paid twice.",
      "From a bank file (camt.052, camt.053 or camt.054), each booked payment is"
          + " credited to the address (mp1...) in its remittance text, unless the bank has"
          + " reversed it. Files may overlap and may be read in any order. Payouts of"
          + " \"gateway withdrawals --pain001\" are recorded as paid, and are owed again if"
          + " the bank returns them."
    },
    footer = {
      "",
      "Examples:",
      "  meshpay gateway credit --wallet gateway.wallet --committee committee.json \\",
      "    --to ADDRESS --amount 20",
      "  meshpay gateway credit --wallet gateway.wallet --committee committee.json \\",
      "    --file visitors.xlsx --new-wallets visitors --dry-run",
      "  meshpay gateway credit --wallet gateway.wallet --committee committee.json \\",
      "    --file statement.xml"
    })
final class GatewayCredit extends GatewaySubcommand {
  @Mixin LedgerOptions ledgerOptions;
  @Mixin GatewayMeshOptions mesh;
  @Mixin CreditInputOptions list;
  @Mixin TokenOption tokenOption;

  @Option(
      names = "--cards",
      paramLabel = "FILE",
      description =
          "Write a printable HTML page with a card for each recipient: name, address"
              + " and QR code.")
  @Nullable Path cards;

  @Option(names = "--dry-run", description = "Show the credits without booking or paying them.")
  boolean isDryRun;

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException {
    Committee committee =
        isDryRun
            ? mesh.committee.read(mesh.network, tokenOption::isKnownTo)
            : mesh.newestCommittee();
    CreditInput incoming = list.read(committee, tokenOption);
    if (incoming.isStatement()) {
      requireNoListOptions();
    }

    incoming.credits().warnings().forEach(output::warn);
    CreditSummary outcome =
        new CreditSummary(committee, incoming, isDryRun, output, failureDetails);
    if (isDryRun) {
      try (PrimaryLedger ledger = ledgerOptions.open()) {
        List<PlannedCredit> planned = plan(ledger, planner(ledger), committee, incoming, outcome);
        outcome.add(planned, ledger.preview(credits(planned)));
      }
    } else {
      credit(committee, incoming, outcome);
    }
    outcome.report();
    return outcome.hasNoProblems() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private static List<Credit> credits(List<PlannedCredit> planned) {
    return planned.stream().map(PlannedCredit::credit).toList();
  }

  /**
   * Rejects the options that apply only to lists; a bank statement supplies these values itself.
   */
  private void requireNoListOptions() throws CommandFailure {
    for (String option : List.of("--batch", "--channel", "--confirm", "--new-wallets", "--token")) {
      if (isGiven(option)) {
        throw CommandFailure.usage(
            option + " applies only to lists, but the file is a bank statement");
      }
    }
  }

  private void credit(Committee committee, CreditInput incoming, CreditSummary outcome)
      throws CommandFailure, IOException, WalletException, LedgerException {
    try (CreditSession session = CreditSession.open(ledgerOptions, mesh, committee, err())) {
      PrimaryLedger ledger = session.ledger();
      CreditListPlanner planner = planner(ledger);
      List<PlannedCredit> planned = plan(ledger, planner, committee, incoming, outcome);
      List<Credit> credits = credits(planned);
      if (cards != null) {
        writeCards(cards, credits);
      }

      outcome.add(
          planned,
          incoming.isStatement() ? ledger.book(credits, Channel.BANK) : planner.book(credits));
      // A statement omits credits that an interrupted import booked but did not pay, so pay
      // everything that is owed.
      outcome.creditsPaid(incoming.isStatement() ? session.payAll() : session.pay(credits));
    }
  }

  /** Returns the credits to book, and adds the skipped ones to the summary as problems. */
  private List<PlannedCredit> plan(
      PrimaryLedger ledger,
      CreditListPlanner planner,
      Committee committee,
      CreditInput incoming,
      CreditSummary outcome)
      throws CommandFailure, IOException, WalletException, LedgerException {
    BankStatement statement = incoming.statement();
    if (statement != null) {
      Reconciliation reconciled = statement.reconcile(ledger, isDryRun);
      outcome.add(reconciled);
      return PlannedCredit.of(reconciled.credits().lines(), Reconciliation.BATCH, null, isDryRun);
    }

    List<PlannedCredit> accepted = new ArrayList<>();
    for (PlannedCredit each : planner.plan(incoming.credits(), isDryRun, outcome::difference)) {
      String violation = CreditLimits.violation(committee, each.credit());
      if (violation == null) {
        accepted.add(each);
        BookedCredit earlier =
            list.id == null ? null : CreditIds.earlierCredit(ledger, each.credit());
        if (earlier != null) {
          outcome.earlierCredit(earlier);
        }
      } else {
        outcome.problem(each.location() + ": " + violation);
      }
    }
    return accepted;
  }

  private CreditListPlanner planner(PrimaryLedger ledger)
      throws CommandFailure, IOException, LedgerException {
    GatewaySite site = list.newWallets == null ? null : ledgerOptions.site();
    KeySource keys = site == null ? KeySource.RANDOM : new DerivedWallets(ledger, site::walletSeed);
    return new CreditListPlanner(ledger, list, keys);
  }

  private static void writeCards(Path file, List<Credit> credits) throws IOException {
    try (Writer page = Files.newBufferedWriter(file)) {
      WalletCards.write(
          credits.stream()
              .map(each -> new WalletCards.Card(each.name(), each.account()))
              .distinct()
              .toList(),
          page);
    }
  }
}
