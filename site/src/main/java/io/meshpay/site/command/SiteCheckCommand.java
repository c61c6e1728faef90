package io.meshpay.site.command;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.Finding;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.command.client.NetworkOptions;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.check.SiteCheck;
import io.meshpay.site.setup.close.MachineHandover;
import io.meshpay.site.setup.install.LinuxHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meshpay site check}: tests the whole site from this machine. */
@Command(
    name = "check",
    description = {
      "Test the whole site from this machine, and say what to fix.",
      "On the desk's machine, it ends with a test payment that changes no balance and no total."
          + " Safe to use during the event."
    },
    footer = {
      "",
      "Exit codes: 0 no errors (possibly warnings), 1 a check failed, 2 invalid usage or files, 3 no quorum."
    })
final class SiteCheckCommand extends JsonCommand {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "An unpacked bundle (default: " + LinuxHost.DATA + ", which needs root).")
  private @Nullable Path directory;

  @Option(
      names = "--roots",
      paramLabel = "FILE",
      description =
          "PEM file of the root certificates that the phones trust (default: the public roots).")
  private @Nullable Path roots;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "5",
      converter = NetworkOptions.Seconds.class,
      description = "How long to wait for the authorities (default: ${DEFAULT-VALUE}).")
  private long timeoutMillis;

  @Override
  protected int run(Output output) throws IOException, CommandFailure {
    LinuxHost host = directory == null ? LinuxHost.installed() : LinuxHost.unpacked(directory);
    if (Files.notExists(host.data().resolve(MachineManifest.FILE))) {
      throw CommandFailure.usage(
          "there is no site in "
              + host.data()
              + "; run this on a machine where you have run \"meshpay site install\"");
    }
    MachineHandover.requireOpen(host.data());
    SiteCheck.Result result;
    try {
      result = new SiteCheck(host, Duration.ofMillis(timeoutMillis)).run(directory == null, roots);
    } catch (OperatorException e) {
      throw CommandFailure.input("BAD_FILE", FailureText.describe(e));
    }
    boolean hasErrors =
        result.findings().stream().anyMatch(each -> each.result() == Finding.Result.ERROR);
    Finding.print(
        result.findings(),
        Output.object()
            .put("status", hasErrors ? "failed" : "passed")
            .set("health", result.health().toJson()),
        hasErrors
            ? "If a machine was just installed or switched on, wait a minute and check again."
                + " Otherwise fix the errors from the top."
            : "No errors found.",
        output);
    if (!result.health().canPay()) {
      return ExitCode.NO_QUORUM;
    }
    return hasErrors ? ExitCode.REFUSED : ExitCode.DONE;
  }
}
