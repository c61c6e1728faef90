package io.meshpay.authority.command;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.epoch.EpochStore;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit codes: 0 success, 1 corrupt data or a disk failure, 2 invalid usage or" + " directory."
    })
public final class AuthorityBackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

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
  public Integer call() {
    try {
      AuthorityConfig parsed = config.read();
      // Normalise, because "missing/../data" does not resolve until "missing" is created.
      Path folder = to.toAbsolutePath().normalize();
      EpochStore store = EpochStore.read(parsed);
      DataBackup backup = DataBackup.update(parsed.data(), folder, store.newest());
      boolean isGenesis = backup.epoch() == store.newest().genesisEpoch();
      String ofEpoch = isGenesis ? "" : " of epoch " + backup.epoch();
      if (backup.positions().firstEntry().getKey().isReplica()) {
        printReplicas(backup, parsed.name(), ofEpoch);
        return ExitCode.DONE;
      }
      spec.commandLine()
          .getOut()
          .printf(
              DataDirectory.isBackup(store.directories().folder(backup.epoch()))
                  ? "%s is a copy of a backup of %s, up to position %d%s%n"
                  : "%s is a complete backup of %s up to position %d%s%n",
              backup.folder(),
              parsed.name(),
              backup.journalPosition(),
              ofEpoch);
      return ExitCode.DONE;
    } catch (OperatorException e) {
      return failed(e, e.isConfiguration() ? ExitCode.USAGE : ExitCode.REFUSED);
    } catch (IOException e) {
      return failed(e, ExitCode.REFUSED);
    }
  }

  private void printReplicas(DataBackup backup, String authority, String ofEpoch) {
    PrintWriter out = spec.commandLine().getOut();
    int shards = backup.positions().firstEntry().getKey().shards();
    out.printf(
        "%s is a backup of %d of the %d shards of %s%n",
        backup.folder(), backup.positions().size(), shards, authority);
    backup
        .positions()
        .forEach(
            (replica, position) ->
                out.printf("  shard %d up to position %d%s%n", replica.shard(), position, ofEpoch));
    if (backup.positions().size() < shards) {
      out.println("Also back up machines that have the other shards, each to its own directory.");
    }
  }

  private int failed(Exception failure, int exitCode) {
    spec.commandLine().getErr().println("meshpay: " + FailureText.describe(failure));
    return exitCode;
  }
}
