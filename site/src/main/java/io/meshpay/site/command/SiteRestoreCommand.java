package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import io.meshpay.site.setup.install.SiteRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meshpay site restore}: restores the gateway's machine from a site backup. */
@Command(
    name = "restore",
    description = {
      "Restore the gateway and the desk, here or on a replacement. Needs root.",
      "The keys come from a backup or the desk machine's bundle. With four authority machines, the whole ledger comes from them. They must be running. If this machine replaces one that ran all authorities, their balances come from the backup too."
    },
    footer = {
      "",
      "docs/event/network.md#what-a-site-survives lists what each kind of site recovers."
    })
final class SiteRestoreCommand extends JsonCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "BACKUP",
      description =
          "A backup's file, directory or disk, or the bundle (default: the place in site.toml, or the USB disk named MESHPAY).")
  private @Nullable Path from;

  @Option(
      names = "--number",
      paramLabel = "N",
      description = "Take this backup instead of the latest.")
  private @Nullable Long number;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "What decrypts the backup: the desk machine's bundle, or keys/site.secret from the organiser's directory (default: this machine's site secret).")
  private @Nullable Path key;

  @Option(
      names = "--replacement",
      description = "This machine replaces the gateway's, which will never be switched on again.")
  private boolean isReplacement;

  @Override
  protected int run(Output output) throws IOException, CommandFailure {
    LinuxHost host = LinuxHost.installed();
    SiteRestore.Outcome outcome =
        new SiteRestore(host, output::note)
            .run(from == null ? null : from.toAbsolutePath(), number, key, isReplacement);
    try {
      output.note(
          "Backup "
              + new SiteBackup(host, InstantSource.system()).run()
              + " holds the restored ledger.");
    } catch (CommandFailure e) {
      output.warn(e.getMessage());
    }
    boolean isDeskComplete = outcome != SiteRestore.Outcome.DESK_INCOMPLETE;
    boolean isNothingLost = outcome == SiteRestore.Outcome.NOTHING_LOST;
    output.result(
        Output.object()
            .put("status", "restored")
            .put("isDeskComplete", isDeskComplete)
            .put("isNothingLost", isNothingLost),
        isDeskComplete
            ? "The gateway and the desk are restored."
            : "The gateway is restored. Resolve the desk's problems above before you release any withdrawal.",
        isNothingLost
            ? "Tills, cashiers and the console carry on with their logins."
            : "Refunds and payouts wait until you have checked the tills and payees in the console, and confirmed the restore there.");
    return isDeskComplete ? ExitCode.DONE : ExitCode.REFUSED;
  }
}
