package io.meshpay.site.web;

import io.meshpay.command.Finding;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.desk.DeskFiles;
import io.meshpay.site.desk.GatewayClient;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.StallFollower;
import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.util.Objects;

/** The findings of {@code web check} about a node's connections to the site's gateway. */
final class GatewayChecks {
  private GatewayChecks() {}

  /** Fetches the stall names as the node does, and tests that the API token allows no more. */
  static Finding tills(WebConfig config) {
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
  static Finding desk(WebConfig config, Committee committee) {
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
    return desk.gateway().getScheme().equals("http") && !Loopback.includes(desk.gateway().getHost())
        ? Finding.warning(
            "desk", "the API token crosses the network unencrypted; use a tunnel or HTTPS")
        : Finding.ok("desk", "the gateway at " + desk.gateway() + " accepts the API token");
  }
}
