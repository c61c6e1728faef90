package io.meshpay.web.site;

import io.meshpay.command.Finding;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.util.ServiceLoader;

/**
 * Adds an event's cash desk, console and tills to a web node. The {@code site} module registers the
 * implementation as a service, so that a node that only serves wallets loads none of its classes.
 */
public interface WebNodeSiteProvider {
  /** Opens what the node's configuration names, and adds its stops to the shutdown. */
  WebNodeSite start(WebNodeSite.Host host, ShutdownSteps shutdown)
      throws OperatorException, IOException;

  /** Checks the {@code [gateway]} section against the gateway. */
  Finding checkTills(WebConfig config);

  /** Checks the {@code [desk]} section against the node's files and the gateway. */
  Finding checkDesk(WebConfig config, Committee committee);

  /** Returns the registered implementation. */
  static WebNodeSiteProvider load() throws OperatorException {
    return ServiceLoader.load(WebNodeSiteProvider.class)
        .findFirst()
        .orElseThrow(() ->
            OperatorException.configuration(
                "the configuration has a [desk] or [gateway] section, but this program was built without"
                    + " the site module; start the node with \"meshpay web run\""));
  }
}
