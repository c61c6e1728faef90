package io.meshpay.committee.command;

import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.committee.setup.AuthorityPorts;
import io.meshpay.committee.setup.WebPorts;
import io.meshpay.gateway.config.GatewayConfig.Http;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.web.config.WebConfig;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Options that place the authorities of a new committee: on one host, on a list of hosts, or on a
 * Wi-Fi mesh.
 */
final class PlacementOptions {
  /** Avoids a port conflict when a gateway shares a machine with an authority. */
  private static final int GATEWAY_PORT_OFFSET = 40;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--authorities",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "Number of authorities, 1 to 100. A committee of 3f + 1 tolerates f faulty"
              + " authorities (default: ${DEFAULT-VALUE}).")
  private int authorities;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      defaultValue = "" + AuthorityPorts.DEFAULT_BASE_PORT,
      description = "The first authority's port (default: ${DEFAULT-VALUE}).")
  private int basePort;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      defaultValue = "127.0.0.1",
      description =
          "Listening address of all authorities, if they share a machine (default:"
              + " ${DEFAULT-VALUE}).")
  private String host;

  @Option(
      names = "--hosts",
      paramLabel = "HOST[:PORT]",
      split = ",",
      description =
          "One host per authority, such as 10.0.0.1,10.0.0.2,[fd00::3],till.lan:7500."
              + " Each authority gets a self-contained directory. Other authorities and"
              + " payers connect to these names or addresses.")
  private @Nullable List<String> hosts;

  @Option(
      names = "--mesh",
      paramLabel = "INTERFACE",
      description =
          "Run the authorities on separate machines in one Wi-Fi mesh. They need no"
              + " addresses: peers and payers discover them. INTERFACE is the mesh interface"
              + " on each machine, such as mesh0; see meshpay mesh.")
  private @Nullable String meshInterface;

  @Option(
      names = "--gateway-hosts",
      paramLabel = "HOST:PORT",
      split = ",",
      description =
          "Withdrawal endpoints of gateways on separate machines. You can also add them"
              + " to committee.json later.")
  private @Nullable List<String> gatewayHosts;

  private @Nullable HostList machines;

  /** Returns whether each authority runs on a separate machine. */
  boolean usesSeparateMachines() {
    return hosts != null || meshInterface != null;
  }

  /**
   * Returns the authorities' addresses.
   *
   * @throws IllegalArgumentException if the options are invalid or conflict
   */
  List<AuthorityAddresses> authorityAddresses() {
    if (meshInterface != null) {
      rejectCombination("--mesh", "--host");
      rejectCombination("--mesh", "--hosts");
      requireNumber("--authorities", authorities);
      return Collections.nCopies(authorities, AuthorityAddresses.inMesh(meshInterface, basePort));
    }
    if (hosts != null) {
      rejectCombination("--hosts", "--host");
      rejectCombination("--hosts", "--authorities");
      requireNumber("--hosts", hosts.size());
      machines = HostList.parse(hosts, basePort);
      return machines.places();
    }
    requireNumber("--authorities", authorities);
    if (new InetSocketAddress(host, 0).isUnresolved()) {
      throw new IllegalArgumentException("cannot resolve --host " + host);
    }
    return AuthorityPorts.from(basePort, authorities).stream()
        .map(ports -> AuthorityAddresses.on(host, ports))
        .toList();
  }

  /**
   * Returns the gateways' withdrawal endpoints: those of {@code --gateway-hosts} if given, a
   * wildcard for discovery on a mesh, or the ports after the authorities' on a single host.
   *
   * @throws IllegalArgumentException if an endpoint is invalid
   */
  List<Endpoint> gateways(int count) {
    if (gatewayHosts != null) {
      return gatewayHosts.stream().map(Endpoint::parse).toList();
    }
    if (meshInterface != null) {
      Endpoint anywhere =
          AuthorityAddresses.inMesh(meshInterface, basePort + GATEWAY_PORT_OFFSET).endpoint();
      return Collections.nCopies(count, anywhere);
    }
    int first = basePort + AuthorityPorts.STRIDE * authorities;
    return usesSeparateMachines()
        ? List.of()
        : IntStream.range(0, count).mapToObj(i -> new Endpoint(host, first + i)).toList();
  }

  /**
   * Returns the first gateway's HTTP port: the default of {@code gateway run}, unless other ports
   * extend that far.
   */
  int gatewayHttpPort(int count) {
    if (usesSeparateMachines()) {
      return Http.PORT_DEFAULT;
    }
    int usual = basePort + Http.PORT_DEFAULT - AuthorityPorts.DEFAULT_BASE_PORT;
    return Math.max(usual, basePort + AuthorityPorts.STRIDE * authorities + count);
  }

  /**
   * Returns the ports of the web nodes. On a shared machine, they follow the gateways' HTTP ports.
   *
   * @throws IllegalArgumentException if a port is out of range
   */
  List<WebPorts> webNodes(int count, int gateways) {
    if (usesSeparateMachines()) {
      return Collections.nCopies(
          count, new WebPorts(WebConfig.HTTP_PORT_DEFAULT, WebConfig.STATUS_PORT_DEFAULT));
    }
    int usual = basePort + WebConfig.HTTP_PORT_DEFAULT - AuthorityPorts.DEFAULT_BASE_PORT;
    int first = Math.max(usual, gatewayHttpPort(gateways) + gateways);
    return IntStream.range(0, count)
        .mapToObj(i -> new WebPorts(first + 2 * i, first + 2 * i + 1))
        .toList();
  }

  /** Returns warnings about the host list. Call after {@link #authorityAddresses}. */
  List<String> warnings() {
    return machines == null ? List.of() : machines.warnings();
  }

  private void rejectCombination(String all, String option) {
    if (command.commandLine().getParseResult().hasMatchedOption(option)) {
      throw new IllegalArgumentException(all + " cannot be combined with " + option);
    }
  }

  private static void requireNumber(String option, int count) {
    if (count < 1 || count > Committee.AUTHORITIES_MAX) {
      throw new IllegalArgumentException(
          option
              + " must be 1 to "
              + Committee.AUTHORITIES_MAX
              + (option.equals("--hosts") ? " machines" : ""));
    }
  }
}
