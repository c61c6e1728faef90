package io.meshpay.site.command;

import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.WitnessSocket;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;

/** {@code meshpay site witness}: the process of {@code meshpay-witness.service}. */
@Command(
    name = "witness",
    description =
        "Keep one key from running on two machines. An installed site runs this by itself.")
final class SiteWitnessCommand extends JsonCommand {
  @Override
  protected int run(Output output) throws IOException {
    WitnessSocket.serve(Path.of(LinuxHost.DATA), output::note);
    return ExitCode.DONE;
  }
}
