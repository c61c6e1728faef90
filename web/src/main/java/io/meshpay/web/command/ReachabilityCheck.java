package io.meshpay.web.command;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.ReachabilityProbe;
import io.meshpay.command.Finding;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.FilePermissions;
import io.meshpay.web.config.Loopback;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.desk.DeskApi;
import io.meshpay.web.desk.GatewayClient;
import io.meshpay.web.desk.GatewayException;
import io.meshpay.web.gateway.GatewayConnection;
import io.meshpay.web.gateway.StallFollower;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Checks the web node's name, and whether it reaches the authorities and gateways. */
final class ReachabilityCheck {
  private final WebConfig config;
  private final Committee committee;
  private final Duration timeout;

  ReachabilityCheck(WebConfig config, Committee committee, Duration timeout) {
    this.config = config;
    this.committee = committee;
    this.timeout = timeout;
  }

  /** Never an error, because this machine may use another DNS server than the phones do. */
  Finding name() throws IOException {
    if (config.url() == null) {
      return Finding.warning("name", "url is not set; phones need a name that never changes");
    }
    String host = config.host();
    String advice = "; the Wi-Fi's DNS server must answer it with this node's address";
    InetAddress[] addresses;
    try {
      addresses = InetAddress.getAllByName(host);
    } catch (UnknownHostException e) {
      return Finding.warning("name", host + " does not resolve on this machine" + advice);
    }
    for (InetAddress address : addresses) {
      if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
        String text = host + " resolves to " + address.getHostAddress() + ", this machine";
        return Loopback.includes(config.http().host())
            ? Finding.warning("name", text + ", but http.host is loopback; phones need a proxy")
            : Finding.ok("name", text);
      }
    }
    return Finding.warning(
        "name", host + " resolves to another machine, " + addresses[0].getHostAddress() + advice);
  }

  /** Queries every authority, and counts only validly signed responses. */
  Finding authorities() throws OperatorException, IOException {
    ClientOptions options =
        ClientOptions.ofThisMachine()
            .withTransport(config.mesh().transport())
            .withInterface(config.mesh().networkInterface())
            .withMeshKeys(config.readMeshKeys());
    FlowSettings settings =
        FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.MICROSECONDS.convert(timeout));
    Set<Integer> responded = ReachabilityProbe.probe(committee, options, settings);
    List<String> silent = new ArrayList<>();
    long power = 0;
    for (int index = 0; index < committee.members().size(); index++) {
      if (responded.contains(index)) {
        power += committee.members().get(index).votingPower();
      } else {
        silent.add(committee.members().get(index).name());
      }
    }
    if (silent.isEmpty()) {
      return Finding.ok("authorities", "all " + responded.size() + " respond");
    }
    String text = "no response from " + String.join(", ", silent);
    return power >= committee.quorum()
        ? Finding.warning("authorities", text + "; the others form a quorum")
        : Finding.error(
            "authorities",
            text + ", so there is no quorum; check that they run, the network and the mesh key");
  }

  /**
   * Connects to each active gateway's withdrawal port. Gateways found by discovery are left out.
   */
  List<Finding> withdrawals() {
    List<Finding> findings = new ArrayList<>();
    for (int index = 0; index < committee.gateways().size(); index++) {
      if (committee.isRetired(index)) {
        continue;
      }
      GatewayMember gateway = committee.gateways().get(index);
      Endpoint endpoint = gateway.endpoint();
      if (endpoint == null) {
        findings.add(
            Finding.warning(
                "withdrawals", gateway.name() + " has no endpoint in the committee file"));
      } else if (!endpoint.isAnywhere()) {
        findings.add(connect(gateway.name(), endpoint));
      }
    }
    return findings;
  }

  private Finding connect(String name, Endpoint endpoint) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(endpoint.host(), endpoint.port()),
          Math.toIntExact(timeout.toMillis()));
      return Finding.ok("withdrawals", name + " accepts connections at " + endpoint);
    } catch (IOException e) {
      return Finding.warning(
          "withdrawals",
          "cannot reach %s at %s: %s".formatted(name, endpoint, FailureText.describe(e)));
    }
  }

  /** Fetches the stall names as the node does, and tests that the API token allows no more. */
  Finding tills(WebConfig.Gateway settings) {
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
  Finding desk() {
    WebConfig.Desk desk = config.desk();
    if (desk == null) {
      return Finding.ok("desk", "off, because [desk] is not set");
    }
    try (GatewayClient gateway = GatewayClient.open(Objects.requireNonNull(config.deskGateway()))) {
      DeskApi.checkJournal(config.directory(), committee);
      gateway.check();
      if (FilePermissions.isOpenToOthers(desk.tokenFile())) {
        return Finding.warning(
            "desk", "other users can read the API token; run: chmod 600 " + desk.tokenFile());
      }
    } catch (GatewayException | OperatorException | IOException e) {
      return Finding.error("desk", FailureText.describe(e));
    }
    return desk.gateway().getScheme().equals("http") && !Loopback.includes(desk.gateway().getHost())
        ? Finding.warning(
            "desk", "the API token crosses the network unencrypted; use a tunnel or HTTPS")
        : Finding.ok("desk", "the gateway at " + desk.gateway() + " accepts the API token");
  }
}
