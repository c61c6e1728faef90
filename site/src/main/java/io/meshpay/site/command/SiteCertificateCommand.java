package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.Confirmation;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.install.CertificateRenewal;
import io.meshpay.site.setup.install.LinuxHost;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meshpay site certificate}: enables {@link CertificateRenewal}. */
@Command(
    name = "certificate",
    description = {
      "Make the refund host renew its certificate by itself. Needs root.",
      "It uses the package certbot and Let's Encrypt. The site's domain must point at this host, and TCP port 80 must stay open. You can repeat the command."
    })
final class SiteCertificateCommand extends JsonCommand {
  @Option(
      names = "--yes",
      description = "Accept Let's Encrypt's subscriber agreement without being asked.")
  private boolean isConfirmed;

  @Override
  protected int run(Output output) throws IOException, CommandFailure {
    LinuxHost host = LinuxHost.installed();
    CertificateRenewal renewal = new CertificateRenewal(host, MachineManifest.read(host.data()));
    renewal.requirePossible();
    if (!isConfirmed) {
      Confirmation.ask(
          "Accept Let's Encrypt's subscriber agreement (https://letsencrypt.org/repository/)?");
    }
    renewal.enable();
    output.result(
        Output.object().put("status", "renewing").put("domain", renewal.domain()),
        "The certificate of %s now renews by itself. Keep port 80 open."
            .formatted(renewal.domain()));
    return ExitCode.DONE;
  }
}
