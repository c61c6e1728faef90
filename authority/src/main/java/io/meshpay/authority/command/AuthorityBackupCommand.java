package io.meshpay.authority.command;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.node.file.LastBackup;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code meshpay authority backup}: creates or updates a backup of an authority's data, even while
 * it is running.
 */
@Command(
    name = "backup",
    description = {
      "Back up an authority's votes, payments and balances, even while it is running.",
      "",
      "On a machine of a cluster, it backs up that machine's replicas.",
      "A repeated backup to the same directory is incremental. An authority started on"
          + " a backup serves reads and never votes."
    },
    footer = {
      "",
      "Exit codes: 0 success, 1 corrupt data or a disk failure, 2 invalid usage or" + " directory."
    })
public final class AuthorityBackupCommand extends BaseCommand {
  @Mixin private ConfigOption config;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "DIR",
      description = "Backup directory on another disk: a new directory or an earlier backup.")
  private Path to;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "Accepted for consistency with the other authority commands, but ignored: a"
              + " backup contains no key.")
  @SuppressWarnings("UnusedVariable") // The option only has to be accepted.
  private @Nullable Path passphraseFile;

  @Override
  protected int run(Output output) throws OperatorException, IOException {
    AuthorityConfig parsed = config.read();
    // Normalise, because "missing/../data" does not resolve until "missing" is created.
    Path folder = to.toAbsolutePath().normalize();
    EpochStore store = EpochStore.read(parsed);
    DataBackup backup = DataBackup.update(parsed.data(), folder, store.newest());
    LastBackup.record(parsed.data());
    boolean isGenesis = backup.epoch() == store.newest().genesisEpoch();
    String ofEpoch = isGenesis ? "" : " of epoch " + backup.epoch();
    if (backup.positions().firstEntry().getKey().isReplica()) {
      printReplicas(backup, parsed.name(), ofEpoch);
      return ExitCode.DONE;
    }
    out()
        .printf(
            DataDirectory.isBackup(store.directories().folder(backup.epoch()))
                ? "%s is a copy of a backup of %s, up to position %d%s%n"
                : "%s is a complete backup of %s up to position %d%s%n",
            backup.folder(),
            parsed.name(),
            backup.journalPosition(),
            ofEpoch);
    return ExitCode.DONE;
  }

  private void printReplicas(DataBackup backup, String authority, String ofEpoch) {
    PrintWriter out = out();
    int shards = backup.positions().firstEntry().getKey().shards();
    out.printf(
        "%s is a backup of %d of the %d shards of %s%n",
        backup.folder(), backup.positions().size(), shards, authority);
    backup
        .positions()
        .forEach((replica, position) ->
            out.printf("  shard %d up to position %d%s%n", replica.shard(), position, ofEpoch));
    if (backup.positions().size() < shards) {
      out.println("Also back up machines that have the other shards, each to its own directory.");
    }
  }

  @Override
  protected @Nullable CommandFailure failureOf(Exception thrown) {
    return switch (thrown) {
      case OperatorException e when e.isConfiguration() ->
          CommandFailure.usage(FailureText.describe(e));
      case OperatorException _, IOException _ ->
          CommandFailure.failed(FailureText.describe(thrown));
      default -> super.failureOf(thrown);
    };
  }
}
