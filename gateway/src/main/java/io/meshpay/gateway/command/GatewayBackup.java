package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.CommitteeOption;
import io.meshpay.client.command.Output;
import io.meshpay.gateway.ledger.LedgerBackup;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RollbackMarker;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.node.file.LastBackup;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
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
      "A PostgreSQL ledger is dumped with pg_dump. Restore a backup with \"gateway restore\".",
      "The file holds no key, but names and bank details, so only its owner can read it."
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
    try (PrimaryLedger ledger = ledgerOptions.openToBackUp()) {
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
      if (!LogWriter.isReplicated(ledger)) {
        RollbackMarker.beside(ledgerOptions.wallet).advance(ledger);
      }
    }
    // A copy in a draft directory is only the first step of a site backup.
    if (!target.resolveSibling("").toString().endsWith(DurableFiles.DRAFT_SUFFIX)) {
      LastBackup.record(ledgerOptions.wallet.resolveSibling(""));
    }
    output.result(
        Output.object().put("status", "backed_up").put("file", target.toString()),
        List.of("The ledger was backed up to " + target + "."));
    return ExitCode.DONE;
  }
}
