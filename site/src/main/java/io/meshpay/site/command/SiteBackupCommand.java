package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meshpay site backup}: takes one backup of the gateway's machine. */
@Command(
    name = "backup",
    description = {
      "Back up the gateway and the desk now, to the place that site.toml names.",
      "An installed site does this by itself. The site secret decrypts a backup."
    })
final class SiteBackupCommand extends JsonCommand {
  /** A USB disk appears some seconds after the boot. */
  private static final Duration DISK_WAIT = Duration.ofSeconds(15);

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "An unpacked bundle (default: " + LinuxHost.DATA + ", which needs root).")
  private @Nullable Path directory;

  @Option(
      names = "--check",
      description =
          "Take no backup; only stop the gateway if this machine is older than its latest backup, and allow payouts if it is not. An installed site does this at every boot.")
  private boolean isCheck;

  @Override
  protected int run(Output output) throws IOException, CommandFailure {
    LinuxHost host = directory == null ? LinuxHost.installed() : LinuxHost.unpacked(directory);
    SiteBackup backup = new SiteBackup(host, InstantSource.system());
    if (isCheck) {
      boolean isCompared = backup.checkForRollback(DISK_WAIT);
      output.result(
          Output.object().put("status", isCompared ? "current" : "not_checked"),
          isCompared
              ? "This machine is not older than its latest backup."
              : "Nothing was checked: the ledger has copies, this machine takes no backups, or another site command is running.");
      return ExitCode.DONE;
    }
    long number = backup.run();
    output.result(
        Output.object().put("status", "backed_up").put("number", number),
        "Backup " + number + " is complete.");
    return ExitCode.DONE;
  }
}
