package io.meshpay.mesh;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Who holds how many of a server's connections. Where there is no room for more, whoever holds most
 * gives way to who holds fewer: so nobody keeps all others out, and who shares an address with many
 * loses nothing while there is room. From any thread.
 *
 * @param <T> a connection
 */
final class ConnectionShares<T> {
  /** Of an IPv6 address, what one site is given: it may use all addresses behind it. */
  private static final int SITE_BYTES = 8;

  private final Map<String, Set<T>> held = new HashMap<>();

  /** By how many they hold. */
  private final TreeMap<Integer, Set<String>> holders = new TreeMap<>();

  /** Who counts as one. On a link, as a mesh is, each machine has one address by itself. */
  static String holder(InetAddress address) {
    return site(address).getHostAddress();
  }

  /** The /64 prefix of a routed IPv6 address; any other address as it is. */
  static InetAddress site(InetAddress address) {
    if (!(address instanceof Inet6Address) || address.isLinkLocalAddress()) {
      return address;
    }
    byte[] bytes = address.getAddress();
    Arrays.fill(bytes, SITE_BYTES, bytes.length, (byte) 0);
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("16 bytes are always a valid address", e);
    }
  }

  synchronized void add(String holder, T connection) {
    Set<T> connections = held.computeIfAbsent(holder, _ -> new LinkedHashSet<>());
    if (connections.add(connection)) {
      move(holder, connections.size() - 1, connections.size());
    }
  }

  synchronized void remove(String holder, T connection) {
    Set<T> connections = held.get(holder);
    if (connections != null && connections.remove(connection)) {
      move(holder, connections.size() + 1, connections.size());
      if (connections.isEmpty()) {
        held.remove(holder);
      }
    }
  }

  private void move(String holder, int before, int now) {
    Set<String> left = holders.get(before);
    if (left != null && left.remove(holder) && left.isEmpty()) {
      holders.remove(before);
    }
    if (now > 0) {
      holders.computeIfAbsent(now, _ -> new LinkedHashSet<>()).add(holder);
    }
  }

  /**
   * Takes away the oldest connection of who holds most.
   *
   * @param newcomer for whose next one that makes room
   * @return null if nobody would still hold as many as the newcomer then has
   */
  synchronized @Nullable T takeFor(String newcomer) {
    Set<T> own = held.get(newcomer);
    int wanted = (own == null ? 0 : own.size()) + 1;
    Map.Entry<Integer, Set<String>> most = holders.lastEntry();
    if (most == null || most.getKey() <= wanted) {
      return null;
    }
    String holder = most.getValue().iterator().next();
    T oldest = held.getOrDefault(holder, Set.of()).iterator().next();
    remove(holder, oldest);
    return oldest;
  }
}
