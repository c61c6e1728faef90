package io.meshpay.node.http;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The reverse proxies whose X-Forwarded-For header a listener believes.
 *
 * @param isLocal whether the listener is on loopback, and every peer is a proxy
 * @param networks addresses or CIDR blocks; if there are any, the listener refuses all other peers
 */
public record TrustedProxies(boolean isLocal, List<String> networks) {
  public static final TrustedProxies NONE = new TrustedProxies(false, List.of());

  /**
   * @throws IllegalArgumentException if a network is malformed, or includes every address
   */
  public TrustedProxies {
    networks = List.copyOf(networks);
    networks.forEach(TrustedProxies::rule);
  }

  /** Parses networks that are separated by commas or spaces. */
  public static TrustedProxies of(boolean isLocal, String networks) {
    return new TrustedProxies(
        isLocal, Stream.of(networks.split("[,\\s]+")).filter(each -> !each.isEmpty()).toList());
  }

  private static IpSubnetFilterRule rule(String network) {
    String[] parts = network.split("/", 2);
    InetAddress address = InetAddress.ofLiteral(parts[0]);
    int bits = parts.length == 1 ? 8 * address.getAddress().length : Integer.parseInt(parts[1]);
    if (bits == 0) {
      throw new IllegalArgumentException(network + " includes every address");
    }
    return new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT);
  }

  public boolean isPresent() {
    return isLocal || !networks.isEmpty();
  }

  /** Returns the test of whether a peer may use the listener. */
  Predicate<InetSocketAddress> admission() {
    List<IpSubnetFilterRule> rules = networks.stream().map(TrustedProxies::rule).toList();
    return peer -> rules.isEmpty() || rules.stream().anyMatch(rule -> rule.matches(peer));
  }
}
