package io.meshpay.site.web;

import io.meshpay.command.Finding;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.ShutdownSteps;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.desk.DeskFiles;
import io.meshpay.site.desk.GatewayClient;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.StallFollower;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.site.WebNodeSite;
import io.meshpay.web.site.WebNodeSite.Host;
import io.meshpay.web.site.WebNodeSiteProvider;
import java.io.IOException;
import java.util.Objects;

/**
 * Gives a web node a site's APIs, and {@code web check} its findings about the connections to the
 * gateway. {@link java.util.ServiceLoader} creates it.
 */
public final class SiteWebProvider implements WebNodeSiteProvider {
  @Override
  public WebNodeSite start(Host host, ShutdownSteps shutdown)
      throws OperatorException, IOException {
    return new SiteApis(host, shutdown).open();
  }

  /** Fetches the stall names as the node does, and tests that the API token allows no more. */
  @Override
  public Finding checkTills(WebConfig config) {
    WebConfig.Gateway settings = Objects.requireNonNull(config.gateway());
    try (GatewayConnection gateway = GatewayConnection.open(settings)) {
      int stalls = StallFollower.fetch(gateway).names().size();
      if (FilePermissions.isOpenToOthers(settings.tokenFile())) {
        return Finding.warning(
            "tills", "other users can read the API token; run: chmod 600 " + settings.tokenFile());
      }
      if (config.desk() == null && gateway.get("/credits?limit=1").status() == 200) {
        return Finding.warning(
            "tills",
            "the API token can issue money, which this node does not need; use the one that"
                + " scopes.till names in gateway.toml");
      }
      return Finding.ok(
          "tills",
          "the gateway at %s accepts the API token; open stalls: %d"
              .formatted(settings.url(), stalls));
    } catch (OperatorException | IOException e) {
      return Finding.error("tills", FailureText.describe(e));
    }
  }

  /** Calls the gateway's HTTP API with the desk's API token. */
  @Override
  public Finding checkDesk(WebConfig config, Committee committee) {
    WebConfig.Desk desk = Objects.requireNonNull(config.desk());
    try (GatewayClient gateway = GatewayClient.open(Objects.requireNonNull(config.deskGateway()))) {
      DeskFiles.check(config.directory(), committee);
      var _ = gateway.call(new DeskNodeRequest.Missing());
      if (FilePermissions.isOpenToOthers(desk.tokenFile())) {
        return Finding.warning(
            "desk", "other users can read the API token; run: chmod 600 " + desk.tokenFile());
      }
    } catch (OperatorException | IOException e) {
      return Finding.error("desk", FailureText.describe(e));
    }
    return Finding.ok("desk", "the gateway at " + desk.gateway() + " accepts the API token");
  }
}
