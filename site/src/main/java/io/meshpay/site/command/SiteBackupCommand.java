package io.meshpay.site.command;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meshpay site backup}: takes one backup of the gateway's machine. */
@Command(
    name = "backup",
    description = {
      "Back up the gateway and the desk now, to the place that site.toml names.",
      "An installed site does this by itself. A backup holds the keys that issue money."
    })
final class SiteBackupCommand extends JsonCommand {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "An unpacked bundle (default: " + LinuxHost.DATA + ", which needs root).")
  private @Nullable Path directory;

  @Override
  protected int run(Output output) throws IOException, CommandFailure {
    LinuxHost host = directory == null ? LinuxHost.installed() : LinuxHost.unpacked(directory);
    long number = new SiteBackup(host, InstantSource.system()).run();
    output.result(
        Output.object().put("status", "backed_up").put("number", number),
        "Backup " + number + " is complete.");
    return ExitCode.DONE;
  }
}
