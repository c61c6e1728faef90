package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.replication.LogAccess;
import io.meshpay.gateway.replication.PayloadCipher;
import io.meshpay.gateway.replication.SiteLog;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.accounts.action.LogCopy;
import io.meshpay.site.accounts.action.LogCopyFile;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.witness.LogSurvey;
import io.meshpay.site.witness.WitnessClient;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A site's plan and secret, which are known to belong together, and the places of its state beside
 * the gateway's wallet.
 *
 * @param wallets where version 1.0.0 kept the stalls' wallets; null to look for none
 * @param logCopy the second copy of the action log
 */
public record SiteFiles(
    SitePlan plan, CustodialKeys keys, Path secretFile, @Nullable Path wallets, LogCopy logCopy) {
  /**
   * Reads the files that a configuration names.
   *
   * @param gatewayWallet the gateway's own wallet
   * @throws OperatorException if a file is missing or invalid, or the secret is not the plan's
   */
  public static SiteFiles read(GatewayConfig.Site site, Path gatewayWallet)
      throws OperatorException {
    SitePlan plan = readPlan(site.plan());
    CustodialKeys keys = readSecret(site.secretFile());
    if (!keys.fingerprint().equals(plan.secretFingerprint())) {
      throw unusableSecret(site.secretFile(), "it is not the one that " + site.plan() + " is for");
    }
    Path wallet = DurableFiles.target(gatewayWallet);
    String name = String.valueOf(wallet.getFileName()).replace(".wallet", "");
    return new SiteFiles(
        plan,
        keys,
        site.secretFile(),
        wallet.resolveSibling(name + ".held"),
        LogCopyFile.beside(wallet));
  }

  /** Returns the log of a gateway that was installed from a bundle; null if its site has none. */
  public static @Nullable SiteLog log(GatewayConfig.Site site) throws OperatorException {
    Path data = site.secretFile().toAbsolutePath().resolve("../..").normalize();
    try {
      WitnessGroup group = WitnessGroup.read(data);
      if (group == null) {
        return null;
      }
      Map<String, Path> files = new TreeMap<>();
      MachineManifest manifest = MachineManifest.read(data);
      for (MachineManifest.Entry each : manifest.files()) {
        if (each.path().matches(".*/(site-plan|site-cashiers|organisers)\\.json")) {
          files.put(each.path(), data.resolve(each.path()));
        }
      }
      for (MachineManifest.Service each : manifest.machine().services()) {
        if (each.command().equals("web")) {
          String path = each.directory() + "/stalls.json";
          files.put(path, data.resolve(path));
        }
      }
      PayloadCipher cipher = new PayloadCipher(readSecret(site.secretFile()).logKey());
      return new SiteLog(
          LogAccess.of(new WitnessClient(group), () -> LogSurvey.ask(manifest, data), cipher),
          files);
    } catch (IOException e) {
      throw OperatorException.configuration(
          "cannot find the site's other machines: %s. Install this machine's bundle again"
              .formatted(FailureText.describe(e)));
    }
  }

  private static SitePlan readPlan(Path file) throws OperatorException {
    try {
      return SitePlan.read(file);
    } catch (IOException | IllegalArgumentException e) {
      throw OperatorException.configuration(
          "cannot use the site plan %s: %s. Install this machine's bundle again"
              .formatted(file, FailureText.describe(e)));
    }
  }

  private static CustodialKeys readSecret(Path file) throws OperatorException {
    try {
      CustodialKeys keys = CustodialKeys.read(file);
      if (FilePermissions.isOpenToOthers(file)) {
        throw OperatorException.configuration(
            "other users can read the site secret and spend the stalls' money; run: chmod 600 "
                + file);
      }
      return keys;
    } catch (IOException | IllegalArgumentException e) {
      throw unusableSecret(file, FailureText.describe(e));
    }
  }

  private static OperatorException unusableSecret(Path file, String reason) {
    return OperatorException.configuration(
        ("cannot use the site secret %s: %s. Only the original can reach the stalls' money; copy it"
                + " from a backup, or from this machine's bundle")
            .formatted(file, reason));
  }
}
