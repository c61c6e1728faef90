package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Launcher;
import io.meshpay.command.Finding;
import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Hands a refund host's certificate over to Debian's Certbot. Certbot stores the options of its
 * first run, and its timer repeats them when renewal is due (certbot(7), "Renewing certificates").
 * The deploy hook copies the files to the web node, which reloads them without a restart.
 */
public final class CertificateRenewal {
  /**
   * A certificate that was issued with {@code --manual} has the domain's name, and cannot renew.
   */
  private static final String LINEAGE = "meshpay";

  private static final String TIMER = "certbot.timer";
  private static final String CHECK = "renewal";

  private final LinuxHost host;
  private final MachineManifest manifest;

  public CertificateRenewal(LinuxHost host, MachineManifest manifest) {
    this.host = host;
    this.manifest = manifest;
  }

  /** Returns whether this is a refund host with HTTPS. Other machines have no internet. */
  public boolean applies() {
    return manifest.describesRefundHost() && manifest.site().url().startsWith("https:");
  }

  public String domain() {
    return URI.create(manifest.site().url()).getAuthority().replaceFirst(":.*", "");
  }

  /** Refuses a machine on which {@link #enable} cannot work. */
  public void requirePossible() throws CommandFailure {
    if (!applies()) {
      throw CommandFailure.usage(
          "only a refund host with HTTPS renews its certificate. At the event, put a new one beside site.toml, build, and install the bundles");
    }
    if (!host.hasProgram("certbot")) {
      throw CommandFailure.usage("Certbot is not installed; run: sudo apt install certbot");
    }
  }

  /** Gets a certificate unless Certbot has a recent one, installs it, and starts the timer. */
  public void enable() throws IOException, CommandFailure {
    requirePossible();
    String hook = deployHook();
    List<String> certbot =
        List.of(
            "certbot",
            "certonly",
            "--standalone",
            "--non-interactive",
            "--agree-tos",
            "--register-unsafely-without-email",
            "--keep-until-expiring",
            "--cert-name=" + LINEAGE,
            "--domain=" + domain(),
            "--deploy-hook=" + hook);
    LinuxHost.Exit exit = host.programs().run(certbot);
    if (exit.code() != 0) {
      throw CommandFailure.refused(
          "NOT_ISSUED",
          "no certificate was issued, and the old one stays in use. Point %s at this host, open TCP port 80, and repeat this command. Certbot says: %s"
              .formatted(domain(), exit.output().replaceAll("\\s+", " ")));
    }
    // Certbot skips the hook if it keeps its certificate, and succeeds even if the hook fails.
    host.run("sh", "-c", hook);
    host.run("systemctl", "enable", "--now", TIMER);
  }

  private String deployHook() {
    Path live = host.path("/etc/letsencrypt/live/" + LINEAGE);
    Path web =
        manifest.machine().services().stream()
            .filter(each -> each.command().equals("web"))
            .map(each -> host.data().resolve(each.directory()))
            .findFirst()
            .orElseThrow();
    return Launcher.line(
            "install",
            "-o",
            host.user(),
            "-m",
            "600",
            live.resolve("fullchain.pem"),
            live.resolve("privkey.pem"),
            web)
        + " && "
        + Launcher.line("sync", "--file-system", web);
  }

  /** Checks the schedule. Renewals that fail show up as a certificate that is about to expire. */
  public Finding check() throws IOException {
    boolean isScheduled =
        Files.exists(host.path("/etc/letsencrypt/renewal/" + LINEAGE + ".conf"))
            && new SystemChanges(host, /* isDryRun= */ true)
                .query("is-active", TIMER)
                .equals("active");
    return isScheduled
        ? Finding.ok(CHECK, "Certbot is scheduled to renew the certificate; keep port 80 open")
        : Finding.warning(
            CHECK, "unless you renew the certificate yourself, run: sudo meshpay site certificate");
  }
}
