package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.Output;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerSchema;
import io.meshpay.gateway.ledger.LostCreditRepository;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.service.RunningGateway;
import io.meshpay.gateway.withdrawal.WithdrawalReconciler;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code meshpay gateway status} command, which reconciles the gateway's ledger with its
 * account as reported by a quorum of authorities.
 */
@Command(
    name = "status",
    aliases = "reconcile",
    description = {
      "Compare the ledger with this gateway's account at a quorum of authorities. Also"
          + " works while \"gateway run\" is running.",
      "All money that the gateway issued must be in circulation, refunded or withdrawn."
          + " If more is in circulation than the ledger shows, the gateway's wallet was used"
          + " manually, and the exit code is 1. It is 3 if the balances keep changing during the comparison."
    })
final class GatewayStatus extends GatewaySubcommand {

  @Mixin LedgerOptions ledgerOptions;
  @Mixin GatewayMeshOptions mesh;

  @Override
  protected int run(Output output)
      throws CommandFailure,
          IOException,
          WalletException,
          LedgerException,
          NotPaidException,
          InterruptedException {
    Committee committee = mesh.newestCommittee();
    PublicKey account = GatewayMeshOptions.gatewayAccount(committee, ledgerOptions.wallet);
    try (Connection connection = mesh.network.connect(committee)) {
      return compare(output, committee, account, new MeshAccountReader(connection.calls()));
    }
  }

  private int compare(
      Output output, Committee committee, PublicKey account, MeshAccountReader reader)
      throws CommandFailure, IOException, LedgerException, NotPaidException, InterruptedException {
    QueryOutcome.Answered known = reader.query(account);
    ObjectNode json = Output.object();
    json.put("address", Address.format(account));
    ArrayNode tokens = json.putArray("tokens");
    List<String> lines = new ArrayList<>();
    boolean isConsistent = true;
    int index = committee.issuers().indexOf(account);
    boolean isRevoked = committee.isRetired(index);
    try (PrimaryLedger ledger = ledgerOptions.openToRead()) {
      RecoveryRepository recovery = new RecoveryRepository(ledger);
      mesh.recoverStranded(committee, ledger, account);
      long unknown = recovery.countUnknown(Address.format(account), 0, known.nextSequenceNumber());
      boolean isRolledBack = RollbackMarker.beside(ledgerOptions.wallet).isAheadOf(ledger);
      json.put("unknownPayments", unknown).put("rolledBack", isRolledBack);
      if (unknown > 0 || isRolledBack) {
        isConsistent = false;
        lines.add(
            "The ledger %s. Nothing is paid from it until you run \"meshpay gateway restore\"."
                .formatted(
                    unknown > 0
                        ? "is missing %,d of this gateway's payments".formatted(unknown)
                        : "is older than the one that this gateway used last"));
      }
      lines.addAll(RestoreReport.matchingByAmount(recovery.unmatched()));
      FormatLevel level = LedgerSchema.levelOf(ledger);
      level.addTo(json);
      if (!level.isFinalized()) {
        lines.add("The upgrade is not finalized; see docs/operate/upgrade.md#finalize.");
      }
      ArrayNode lostCredits = json.putArray("lostCredits");
      for (LostCreditRepository.LostCredit each : new LostCreditRepository(ledger).all()) {
        lostCredits.add(Long.toString(each.id()));
        lines.add(
            "The certificate of credit %1$d is lost. Do not credit it again; run \"meshpay gateway close-credit %1$d\"."
                .formatted(each.id()));
      }
      WithdrawalReconciler.Report receipts = reader.reconciler(ledger.withdrawals()).compare();
      ArrayNode contradicted = json.putArray("contradictedWithdrawals");
      for (BookedWithdrawal each : receipts.contradicted()) {
        isConsistent = false;
        contradicted.add(Long.toString(each.id()));
        lines.add(
            ("Withdrawal %1$d has a different receipt on the mesh. Do not pay it; run"
                    + " \"meshpay gateway withdrawals --resolve %1$d\".")
                .formatted(each.id()));
      }
      if (isConsistent && receipts.unanswered() > 0) {
        throw CommandFailure.noQuorum(
            "the receipts of %,d withdrawals could not be compared, because no quorum answered; try again"
                .formatted(receipts.unanswered()));
      }
      BalanceComparison balances =
          SteadyReading.of(
              () -> BalanceComparison.read(committee, account, reader, ledger),
              BalanceComparison::isConsistent);
      if (balances == null && isConsistent) {
        throw CommandFailure.noQuorum(
            "the balances could not be compared, because payments kept changing them; try again when the gateway is less busy");
      }
      isConsistent &= balances != null && balances.isConsistent();
      for (BalanceComparison.OfToken each :
          balances == null ? List.<BalanceComparison.OfToken>of() : balances.tokens()) {
        each.addTo(tokens.addObject(), lines);
        if (each.owed().signum() > 0 && !isRevoked) {
          lines.add(
              "%s: %s is booked but not yet paid; unless another process is paying it, run: %s"
                  .formatted(
                      each.token().symbol(),
                      each.token().format(each.owed()),
                      ledgerOptions.commandLine("resume")));
        }
      }
      if (isRevoked) {
        lines.addAll(
            RevokedCreditsReport.of(
                committee, ledger, Address.format(account), json.putArray("credits")));
      }
    }
    json.put("status", isConsistent ? "right" : "wrong");
    lines.addFirst(
        isConsistent ? "The ledger and the mesh agree." : "The ledger and the mesh do not agree.");
    if (isRevoked) {
      json.put("revoked", true);
      lines.add("Note: " + RunningGateway.revocation(committee, index) + ".");
    } else {
      lines.add("This gateway's address, for refunds: " + Address.format(account));
    }
    output.result(json, lines);
    return isConsistent ? ExitCode.DONE : ExitCode.REFUSED;
  }
}
