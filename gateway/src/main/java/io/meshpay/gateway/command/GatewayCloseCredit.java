package io.meshpay.gateway.command;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Connection;
import io.meshpay.client.command.Output;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.credit.LostCreditResolver;
import io.meshpay.gateway.credit.LostCreditResolver.Resolution;
import io.meshpay.gateway.credit.MeshAccountReader;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LostCreditRepository;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code meshpay gateway close-credit} command. */
@Command(
    name = "close-credit",
    description = {
      "Close a credit whose certificate is lost, which \"gateway status\" names. Also works while \"gateway run\" is running.",
      "The gateway's signed balance often proves that the payee has received it. If it does not, ask the payee, and add --received or --not-received."
    })
final class GatewayCloseCredit extends GatewaySubcommand {
  @Mixin LedgerOptions ledgerOptions;

  @Mixin GatewayMeshOptions mesh;

  @Parameters(paramLabel = "NUMBER", description = "The credit's number.")
  private long id;

  @Option(names = "--received", description = "The payee has the money; record it as paid.")
  private boolean wasReceived;

  @Option(
      names = "--not-received",
      description = "The payee lacks the money; pay it again. If that is wrong, it is paid twice.")
  private boolean wasNotReceived;

  @Override
  protected int run(Output output)
      throws CommandFailure, IOException, WalletException, LedgerException, NotPaidException {
    if (wasReceived && wasNotReceived) {
      throw usageError("give either --received or --not-received");
    }
    Committee committee = mesh.newestCommittee();
    var _ = GatewayMeshOptions.gatewayAccount(committee, ledgerOptions.wallet);
    Resolution closed;
    try (Connection connection = mesh.network.connect(committee);
        PrimaryLedger ledger = ledgerOptions.openExisting()) {
      if (RollbackMarker.beside(ledgerOptions.wallet).isAheadOf(ledger)) {
        throw CommandFailure.refused(LedgerGuard.LEDGER_BEHIND, LedgerGuard.ROLLED_BACK);
      }
      MeshAccountReader reader = new MeshAccountReader(connection.calls());
      closed =
          new LostCreditResolver(
                  new LostCreditRepository(ledger),
                  (gateway, token) -> account(reader, gateway, token))
              .close(
                  id,
                  (wasReceived || wasNotReceived) ? wasReceived : null,
                  ActionTable.commandLineUser(),
                  System.currentTimeMillis());
    }
    String source = closed.isProven() ? "The gateway's signed balance shows" : "You have stated";
    output.result(
        Output.object()
            .put("status", closed.wasReceived() ? "paid_out" : "booked")
            .put("number", Long.toString(id))
            .put("proven", closed.isProven()),
        closed.wasReceived()
            ? "%s that credit %d has arrived. It is now recorded as paid.".formatted(source, id)
            : "%s that credit %d has not arrived. A running gateway pays it now; otherwise run: %s"
                .formatted(source, id, ledgerOptions.commandLine("resume")));
    return ExitCode.DONE;
  }

  private static LostCreditResolver.Account account(
      MeshAccountReader reader, String gateway, String symbol)
      throws IOException, NotPaidException {
    Committee committee = reader.committee();
    QueryOutcome.Answered state =
        reader.query(
            committee.issuers().stream()
                .filter(each -> Address.format(each).equals(gateway))
                .findFirst()
                .orElseThrow());
    return new LostCreditResolver.Account(
        state.nextSequenceNumber(),
        state.balance(Objects.requireNonNull(committee.tokenBySymbol(symbol)).id()));
  }
}
