package io.meshpay.committee.setup;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.committee.Token;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a new committee.
 *
 * @param places the addresses of its authorities
 * @param isForMachines true if each authority's directory is self-contained, for use on a separate
 *     machine; false if the authorities share the public files in the parent directory
 * @param tokens the currencies; at least one, with distinct ids and symbols
 * @param accounts the number of funded wallets, 0 to {@value #ACCOUNTS_MAX}
 * @param balances each wallet's opening balance per token, in smallest units and in the same
 *     sequence as {@code tokens}; 0 for none
 * @param tuning the configuration overrides of all authorities
 * @param gateways the number of gateways, 0 to {@link Committee#GATEWAYS_MAX}
 * @param gatewayEndpoints the withdrawal endpoints, starting with the first gateway's; gateways
 *     beyond the end of the list have none
 * @param gatewayHttpPort the first gateway's HTTP port; the other gateways use the next ports; 0
 *     for any free port
 * @param webNodes the ports of each web node
 */
public record CommitteePlan(
    List<AuthorityAddresses> places,
    boolean isForMachines,
    List<Token> tokens,
    int accounts,
    List<Long> balances,
    AuthorityTuning tuning,
    int gateways,
    List<Endpoint> gatewayEndpoints,
    int gatewayHttpPort,
    List<WebPorts> webNodes) {
  /** One file per wallet is impractical beyond this number. */
  public static final int ACCOUNTS_MAX = 1_000_000;

  public CommitteePlan {
    places = List.copyOf(places);
    tokens = List.copyOf(tokens);
    balances = List.copyOf(balances);
    gatewayEndpoints = List.copyOf(gatewayEndpoints);
    webNodes = List.copyOf(webNodes);
    if (accounts < 0 || accounts > ACCOUNTS_MAX) {
      throw new IllegalArgumentException(
          "invalid number of accounts %d: must be 0 to %d".formatted(accounts, ACCOUNTS_MAX));
    }
    if (gateways < 0 || gateways > Committee.GATEWAYS_MAX) {
      throw new IllegalArgumentException(
          "invalid number of gateways %d: must be 0 to %d"
              .formatted(gateways, Committee.GATEWAYS_MAX));
    }
    if (gatewayEndpoints.size() > gateways) {
      throw new IllegalArgumentException(
          "%d gateway endpoints given for only %d gateways"
              .formatted(gatewayEndpoints.size(), gateways));
    }
    if (balances.size() != tokens.size()) {
      throw new IllegalArgumentException(
          balances.size() + " balances for " + tokens.size() + " tokens");
    }
  }

  /** Returns the Wi-Fi mesh interface of all machines; null if the committee is not on a mesh. */
  public @Nullable String meshInterface() {
    return places.getFirst().networkInterface();
  }

  /** Creates a plan whose gateways serve HTTP on any free port. */
  public CommitteePlan(
      List<AuthorityAddresses> places,
      boolean isForMachines,
      List<Token> tokens,
      int accounts,
      List<Long> balances,
      AuthorityTuning tuning,
      int gateways,
      List<Endpoint> gatewayEndpoints) {
    this(
        places,
        isForMachines,
        tokens,
        accounts,
        balances,
        tuning,
        gateways,
        gatewayEndpoints,
        0,
        List.of());
  }

  /** Creates a plan with all authorities on one host, given by name or address. */
  public CommitteePlan(
      String host,
      List<AuthorityPorts> ports,
      List<Token> tokens,
      int accounts,
      List<Long> balances,
      AuthorityTuning tuning) {
    this(
        ports.stream().map(each -> AuthorityAddresses.on(host, each)).toList(),
        false,
        tokens,
        accounts,
        balances,
        tuning,
        0,
        List.of());
  }

  /** Returns a copy with one gateway at each endpoint. */
  public CommitteePlan withGateways(List<Endpoint> endpoints) {
    return new CommitteePlan(
        places, isForMachines, tokens, accounts, balances, tuning, endpoints.size(), endpoints);
  }

  /** Returns a copy with web nodes, whose cash desks reach the first gateway on the given port. */
  public CommitteePlan withWebNodes(List<WebPorts> ports, int firstGatewayHttpPort) {
    return new CommitteePlan(
        places,
        isForMachines,
        tokens,
        accounts,
        balances,
        tuning,
        gateways,
        gatewayEndpoints,
        firstGatewayHttpPort,
        ports);
  }
}
