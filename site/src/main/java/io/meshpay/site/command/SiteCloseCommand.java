package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.CommandFactory;
import io.meshpay.command.Confirmation;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.gateway.site.Request;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.close.HandoverDisk;
import io.meshpay.site.setup.close.KeyRotation;
import io.meshpay.site.setup.close.MachineHandover;
import io.meshpay.site.setup.close.RefundHost;
import io.meshpay.site.setup.close.ServiceControl;
import io.meshpay.site.setup.install.LinuxHost;
import io.meshpay.site.setup.install.SiteBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay site close}: closes one machine, or sets up the refund host. */
@Command(
    name = "close",
    description = {
      "End the event, and move the site to one host for the refund period. Needs root.",
      "Run it on each machine, the desk's first, with the same USB disk. The machine stops for good,"
          + " and its data is encrypted to the disk. Then run it with --host and --key on the refund host."
          + " You can repeat either step after an interruption."
    },
    footer = {"", "docs/event/organise.md describes the refund period."})
final class SiteCloseCommand extends JsonCommand {
  private static final Duration GATEWAY_TIMEOUT = Duration.ofMinutes(2);

  @Parameters(paramLabel = "DISK", description = "A directory on the USB disk.")
  private Path directory;

  @Option(
      names = "--host",
      description = "Make this machine the refund host, from the closed machines on the disk.")
  private boolean isHost;

  @Option(
      names = "--without",
      paramLabel = "NAME",
      description =
          "With --host: do without this lost machine or damaged authority; may be repeated.")
  private List<String> lost = new ArrayList<>();

  @Option(
      names = "--desk",
      paramLabel = "FILE",
      description =
          "With --host: the bundle or a backup of the desk machine, if that was lost after it was closed. The ledger then comes from the other machines.")
  private @Nullable Path desk;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "With --host: what decrypts the disk, either keys/site.secret from the organiser's directory or the desk machine's bundle (default: a bundle as --desk, or this machine's site secret). Without --host, it is needed only if the desk machine and its disk are lost.")
  private @Nullable Path key;

  @Option(
      names = "--backup",
      paramLabel = "DIR",
      defaultValue = "/var/backups/meshpay",
      description =
          "With --host: where the hourly backups go, on another disk or a network file system (default: ${DEFAULT-VALUE}).")
  private String backupPlace;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  protected @Nullable CommandFailure failureOf(Exception thrown) {
    return thrown instanceof OperatorException
        ? CommandFailure.input("BAD_FILE", FailureText.describe(thrown))
        : super.failureOf(thrown);
  }

  @Override
  protected int run(Output output)
      throws IOException, CommandFailure, OperatorException, InterruptedException {
    if (!isHost && (isGiven("--without") || desk != null || isGiven("--backup"))) {
      throw usageError("--without, --desk and --backup need --host");
    }
    if (!backupPlace.matches(MachineManifest.ABSOLUTE_PATH)) {
      throw usageError("--backup needs an absolute path without spaces");
    }
    LinuxHost host = LinuxHost.installed();
    if (isHost) {
      openHost(host, output);
    } else {
      closeMachine(host, output);
    }
    return ExitCode.DONE;
  }

  private void closeMachine(LinuxHost host, Output output) throws IOException, CommandFailure {
    MachineHandover handover = new MachineHandover(host.data(), ServiceControl.systemd(host));
    MachineManifest manifest = handover.manifest();
    if (!isConfirmed && !handover.isClosed()) {
      Confirmation.ask(
          "Close %s of %s permanently? Payments stop until the refund host runs."
              .formatted(manifest.name(), manifest.site().name()));
    }
    HandoverDisk disk = new HandoverDisk(directory, key);
    handover.run(disk, output::note);
    List<String> missing = disk.missing(manifest);
    ObjectNode json = Output.object().put("status", "closed").put("machine", manifest.name());
    missing.forEach(json.putArray("missing")::add);
    output.printableResult(
        json,
        List.of(
            manifest.name() + " is closed.",
            missing.isEmpty()
                ? "Copy the disk's files to the refund host, and keys/site.secret separately. Then run there: sudo meshpay site close DIR --host --key site.secret"
                : "Repeat this command with the same disk on: " + String.join(", ", missing)));
  }

  private void openHost(LinuxHost host, Output output)
      throws IOException, CommandFailure, OperatorException, InterruptedException {
    SiteBackup.requireOtherDevice(host, backupPlace);
    MachineManifest manifest =
        new RefundHost(host.data(), ServiceControl.systemd(host), output::note)
            .open(
                new HandoverDisk(directory, diskKey(host)),
                new RefundHost.Options(
                    lost, desk, key, backupPlace, AuthorityPorts.DEFAULT_BASE_PORT));
    Committee committee =
        new KeyRotation(host.data(), manifest, lost, CommandFactory.of(spec), output::note).run();
    endSales();
    try {
      // Phones would refuse a committee that is restored from before the new keys.
      var _ = new SiteBackup(host, InstantSource.system()).run();
    } catch (CommandFailure e) {
      output.warn(e.getMessage());
    }
    String url = manifest.site().url();
    output.printableResult(
        Output.object()
            .put("status", "refund_period")
            .put("url", url)
            .put("epoch", Long.toString(committee.epoch())),
        List.of(
            "This host now runs %s, with new keys. Sales have ended."
                .formatted(manifest.site().name()),
            "Point the name of %s at this host, and allow its port and port 80 through the firewall."
                .formatted(url),
            "Then run: sudo meshpay site certificate, and sudo meshpay site check"));
  }

  private @Nullable Path diskKey(LinuxHost host) throws IOException {
    if (key != null) {
      return key;
    }
    return desk != null && Bundle.isBundle(desk) ? desk : MachineHandover.siteSecret(host.data());
  }

  private static void endSales() throws CommandFailure, InterruptedException {
    long deadlineNanos = System.nanoTime() + GATEWAY_TIMEOUT.toNanos();
    while (true) {
      try {
        GatewayConsole gateway = new GatewayConsole();
        var _ = gateway.call(new StallRequest.EndSales(null, true), StallRequest.SalesState.class);
        var _ = gateway.call(new StallRequest.EndReturns(null, true), Request.Done.class);
        return;
      } catch (CommandFailure e) {
        if (e.exitCode() != ExitCode.NO_QUORUM || System.nanoTime() - deadlineNanos > 0) {
          throw e;
        }
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
  }
}
