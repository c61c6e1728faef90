package io.meshpay.gateway.command;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.command.client.CommitteeOption;
import io.meshpay.gateway.ledger.LedgerBackup;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code meshpay gateway backup} command, which writes a consistent copy of the ledger database
 * to a new file.
 */
@Command(
    name = "backup",
    description = {
      "Write a consistent copy of the ledger to a new file, also while the gateway runs.",
      "A PostgreSQL ledger is dumped with pg_dump. Restore a backup with \"gateway restore\"."
    })
final class GatewayBackup extends GatewaySubcommand {
  @Mixin LedgerOptions ledgerOptions;

  /** Not needed here, but accepted so that scripts can give all commands the same options. */
  @Mixin CommitteeOption committee;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "FILE",
      description = "The backup file to create. An existing file is never replaced.")
  Path target;

  @Override
  protected int run(Output output) throws CommandFailure, IOException, LedgerException {
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      throw CommandFailure.usage(target + " already exists; choose a new name for the backup");
    }
    try (PrimaryLedger ledger = ledgerOptions.openExisting()) {
      Path file = ledgerOptions.file();
      if (file != null) {
        LedgerBackup.ofFile(file, target);
      } else {
        LedgerBackup.ofServer(
            Objects.requireNonNull(ledgerOptions.location),
            ledgerOptions.user,
            LedgerDatabaseOptions.password(ledgerOptions.passwordFile),
            target);
      }
      RollbackMarker.beside(ledgerOptions.wallet).advance(ledger);
    }
    output.result(
        Output.object().put("status", "backed_up").put("file", target.toString()),
        "The ledger was backed up to " + target + ".");
    return ExitCode.DONE;
  }
}
