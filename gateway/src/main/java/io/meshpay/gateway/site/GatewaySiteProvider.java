package io.meshpay.gateway.site;

import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.replication.SiteLog;
import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Adds a cash desk, and an event's stalls and cards, to a gateway. The {@code site} module
 * registers the implementation as a service, so that a gateway does not depend on it.
 */
public interface GatewaySiteProvider {
  /**
   * Reads the site's plan and secret.
   *
   * @throws OperatorException if a file is missing or invalid, or the secret is not the plan's
   */
  GatewaySite read(GatewayConfig.Site settings, Path gatewayWallet) throws OperatorException;

  /** Returns the operations of the cash desk in a gateway that has no site. */
  SiteOperations startDesk(GatewaySite.Host host, Path gatewayWallet)
      throws IOException, LedgerException;

  /** Returns the log on the site's other machines; null if it has too few of them. */
  @Nullable SiteLog log(GatewayConfig.Site settings) throws OperatorException;

  /** Returns the site's {@link #log}; null also if there is no {@code [site]}. */
  static @Nullable SiteLog findLog(GatewayConfig.@Nullable Site settings) throws OperatorException {
    GatewaySiteProvider provider = settings == null ? null : find().orElse(null);
    return settings == null || provider == null ? null : provider.log(settings);
  }

  /** Returns the registered implementation, if the program has one. */
  static Optional<GatewaySiteProvider> find() {
    return ServiceLoader.load(GatewaySiteProvider.class).findFirst();
  }

  /** Reads the site with the registered implementation; null if there is no {@code [site]}. */
  static @Nullable GatewaySite load(GatewayConfig.@Nullable Site settings, Path gatewayWallet)
      throws OperatorException {
    if (settings == null) {
      return null;
    }
    return find()
        .orElseThrow(() ->
            OperatorException.configuration(
                "the configuration has a [site] section, but this program was built without"
                    + " the site module; start the gateway with \"meshpay gateway run\""))
        .read(settings, gatewayWallet);
  }
}
