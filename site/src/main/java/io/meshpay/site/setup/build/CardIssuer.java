package io.meshpay.site.setup.build;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.custody.SiteFiles;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.site.print.Logo;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.plan.Mistakes;
import io.meshpay.site.setup.plan.SiteFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What it takes to print a site's cards. No service needs to run for it.
 *
 * @param url the origin that phones open
 */
public record CardIssuer(
    String event,
    String url,
    CustodialKeys keys,
    TillRequest.RefundTerms refunds,
    @Nullable Logo logo) {
  static final String LOGO_FILE = "logo";

  /** Reads it from an organiser's directory. */
  public static CardIssuer ofOrganiser(Path directory) throws CommandFailure, IOException {
    KeyEraser.requireKeysNotErased(directory);
    KeyDirectory keys = new KeyDirectory(directory);
    if (!keys.exists()) {
      throw CommandFailure.input("BAD_FILE", "this site has no keys yet; run: meshpay site build");
    }
    SiteFile site = SiteFile.read(directory, Instant.now());
    BuildRecord record = keys.record().updatedFor(site, List.of(), new Mistakes());
    SiteLayout layout = new SiteLayout(site, record, keys.authorities(record));
    String secret = Objects.requireNonNull(keys.readKeys().get(KeyDirectory.SITE_SECRET));
    return new CardIssuer(
        site.event().name(),
        layout.url(layout.gateway()),
        CustodialKeys.parse(secret),
        site.refunds(),
        site.event().logo());
  }

  /** Reads it from the unpacked bundle of the gateway's machine. */
  public static CardIssuer ofMachine(Path data) throws CommandFailure, IOException {
    Path settings =
        data.resolve(SiteLayout.GATEWAY_DIRECTORY).resolve(CommitteeLayout.GATEWAY_CONFIG);
    if (!Files.isReadable(settings)) {
      throw CommandFailure.input(
          "BAD_FILE",
          "cannot read %s; run this command beside site.toml, or with sudo on the gateway's machine"
              .formatted(settings));
    }
    MachineManifest manifest = MachineManifest.read(data);
    try {
      GatewayConfig config = GatewayConfig.read(settings);
      GatewayConfig.Site site = config.site();
      if (site == null) {
        throw CommandFailure.input("BAD_FILE", settings + " has no [site] table, so no cards");
      }
      // This checks the secret against the plan; cards from a damaged one would be worthless.
      SiteFiles files = SiteFiles.read(site, config.wallet());
      // The file stays on the machine when a later bundle has no logo.
      Logo logo = manifest.hasFile(LOGO_FILE) ? Logo.read(data.resolve(LOGO_FILE)) : null;
      return new CardIssuer(
          files.plan().event(), manifest.site().url(), files.keys(), files.plan().refunds(), logo);
    } catch (OperatorException | IllegalArgumentException e) {
      throw CommandFailure.input("BAD_FILE", FailureText.describe(e));
    }
  }
}
