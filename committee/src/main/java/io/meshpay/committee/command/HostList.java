package io.meshpay.committee.command;

import io.meshpay.committee.setup.AuthorityAddresses;
import io.meshpay.protocol.committee.Endpoint;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses {@code --hosts}: one host name or IP address per authority, with IPv6 addresses in
 * brackets and an optional port. A host listed several times runs several authorities on separate
 * ports.
 *
 * <p>Names are not resolved, because they may resolve differently on the committee's network.
 *
 * @param places the authorities' addresses, in list order
 * @param warnings warnings about valid but probably unintended input
 */
public record HostList(List<AuthorityAddresses> places, List<String> warnings) {
  /** The wildcard bind address. */
  private static final String ANY_ADDRESS = "0.0.0.0";

  private static final String LOOPBACK = "127.0.0.1";
  private static final int PORT_STRIDE = 10;
  private static final int PORT_MAX = 65_535;
  private static final Pattern ENTRY =
      Pattern.compile("(\\[(?<six>[^\\[\\]]+)\\]|(?<name>[^:\\[\\]]+))(:(?<port>[0-9]{1,5}))?");
  private static final Pattern DIGITS = Pattern.compile("[0-9.]+");
  private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");

  /** Host names that refer to the local machine (RFC 6761, section 6.3, and /etc/hosts). */
  private static final Pattern LOCAL_NAME =
      Pattern.compile("(.+\\.)?localhost(\\.localdomain)?\\.?|ip6-(localhost|loopback)");

  /**
   * One entry of the list.
   *
   * @param address null for a host name
   * @param port 0 if none is given
   */
  private record Entry(String host, @Nullable InetAddress address, int port) {
    boolean isLoopback() {
      return address == null
          ? LOCAL_NAME.matcher(host.toLowerCase(Locale.ROOT)).matches()
          : address.isLoopbackAddress();
    }

    /** Returns a canonical form, equal for all spellings of one address or name. */
    String machine() {
      if (address != null) {
        int zone = host.indexOf('%');
        return address.getHostAddress() + (zone < 0 ? "" : host.substring(zone));
      }
      return isLoopback() ? LOOPBACK : host.toLowerCase(Locale.ROOT).replaceAll("\\.$", "");
    }
  }

  /**
   * Parses the list.
   *
   * @param basePort the default port of a host's first authority; further authorities follow in
   *     steps of ten
   * @throws IllegalArgumentException with a message for the user
   */
  static HostList parse(List<String> texts, int basePort) {
    List<Entry> entries = texts.stream().map(text -> entry(text.strip())).toList();
    List<String> warnings = new ArrayList<>();
    long local = entries.stream().filter(Entry::isLoopback).count();
    if (local == entries.size()) {
      warnings.add(
          "no other machine can reach these authorities, because all hosts are loopback"
              + " addresses");
    } else if (local > 0) {
      throw new IllegalArgumentException(
          "%s is a loopback address, so other machines cannot reach that authority; use a"
                  .formatted(entries.stream().filter(Entry::isLoopback).findFirst().get().host())
              + " name or address that they can reach");
    }
    String sizeWarning = sizeWarning(entries.size());
    if (sizeWarning != null) {
      warnings.add(sizeWarning);
    }
    return new HostList(places(entries, basePort), List.copyOf(warnings));
  }

  /** Parses the list for the machines of a cluster, to which the warnings do not apply. */
  public static List<AuthorityAddresses> addresses(List<String> texts, int basePort) {
    return parse(texts, basePort).places();
  }

  private static Entry entry(String text) {
    Matcher parts = ENTRY.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          text.isEmpty()
              ? "--hosts has an empty entry"
              : text.matches("[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:[^\\[\\]]*")
                  ? "an IPv6 address must be in brackets: [" + text + "]"
                  : "\"" + text + "\" is not a valid HOST or HOST:PORT");
    }
    boolean isInBrackets = parts.group("six") != null;
    String host = parts.group(isInBrackets ? "six" : "name");
    if (isInBrackets && !host.contains(":")) {
      throw new IllegalArgumentException("brackets are only for IPv6 addresses: " + text);
    }
    String port = parts.group("port");
    Endpoint checked = new Endpoint(host, port == null ? 1 : Integer.parseInt(port));
    return new Entry(host, address(host), port == null ? 0 : checked.port());
  }

  /** Parses an IP address literal; returns null for a host name. */
  private static @Nullable InetAddress address(String host) {
    if (!host.contains(":") && !DIGITS.matcher(host).matches()) {
      return null;
    }
    // The zone names an interface on the other machines, which may not exist here.
    String literal = host.replaceAll("%.*", "");
    InetAddress address;
    try {
      if (!host.contains(":") && !IPV4.matcher(host).matches()) {
        throw new IllegalArgumentException("an IPv4 address must have four parts");
      }
      address = InetAddress.ofLiteral(literal);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(host + " is not a valid IP address", e);
    }
    if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
      throw new IllegalArgumentException(host + " is not a unicast address");
    }
    if (host.contains(":") && address.isLinkLocalAddress() && literal.equals(host)) {
      throw new IllegalArgumentException(
          host
              + " is a link-local address: add the interface, as in ["
              + host
              + "%mesh0], which must have the same name on all machines");
    }
    return address;
  }

  /** Returns a warning about the committee size; null if the size is 3f + 1 with f at least 1. */
  private static @Nullable String sizeWarning(int authorities) {
    int toleratedFaults = toleratedFaults(authorities);
    if (toleratedFaults == 0) {
      return "with %d %s nobody can pay as soon as one is down; use four to tolerate one failure"
          .formatted(authorities, authorities == 1 ? "authority" : "authorities");
    }
    int enough = 3 * toleratedFaults + 1;
    return authorities == enough
        ? null
        : "%d authorities tolerate only %d faulty, the same as %d: use %d or %d"
            .formatted(authorities, toleratedFaults, enough, enough, enough + 3);
  }

  /** Returns how many authorities can fail while the rest still form a quorum. */
  private static int toleratedFaults(int authorities) {
    return (authorities - 1) / 3;
  }

  private static List<AuthorityAddresses> places(List<Entry> entries, int basePort) {
    Map<String, Set<Integer>> taken = new HashMap<>();
    for (Entry entry : entries) {
      if (entry.port() > 0 && !ports(taken, entry).add(entry.port())) {
        throw new IllegalArgumentException(
            "two authorities cannot both listen on " + new Endpoint(entry.host(), entry.port()));
      }
    }
    List<AuthorityAddresses> places = new ArrayList<>();
    for (Entry entry : entries) {
      Set<Integer> ports = ports(taken, entry);
      int port = entry.port();
      if (port == 0) {
        port = basePort;
        while (ports.contains(port) || ports.contains(port + 1)) {
          port += PORT_STRIDE;
        }
        ports.add(port);
      }
      places.add(place(entry, port, ports));
    }
    return List.copyOf(places);
  }

  private static Set<Integer> ports(Map<String, Set<Integer>> taken, Entry entry) {
    return taken.computeIfAbsent(entry.machine(), _ -> new HashSet<>());
  }

  private static AuthorityAddresses place(Entry entry, int port, Set<Integer> ports) {
    int httpPort = port + 1;
    while (!ports.add(httpPort)) {
      httpPort++;
    }
    Endpoint endpoint = new Endpoint(entry.host(), port);
    if (httpPort > PORT_MAX) {
      throw new IllegalArgumentException(endpoint + " has no port above it for HTTP");
    }
    return entry.isLoopback()
        ? new AuthorityAddresses(endpoint, entry.host(), entry.host(), httpPort)
        // Bind the wildcard address, because a machine often resolves its own name to loopback
        // (127.0.1.1 on Debian). The status port stays on loopback.
        : new AuthorityAddresses(
            endpoint, entry.address() == null ? ANY_ADDRESS : entry.host(), LOOPBACK, httpPort);
  }
}
