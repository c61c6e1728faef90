package io.meshpay.node.http;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps a client's address to the source against which its connections and requests count. */
final class SourceAddress {
  private static final int IPV6_PREFIX_BYTES = 8;

  private SourceAddress() {}

  /**
   * Returns an IPv4 address, or the /64 prefix of an IPv6 address. That includes link-local ones,
   * of which a phone can take any number.
   */
  static String of(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (bytes.length > IPV6_PREFIX_BYTES) {
      Arrays.fill(bytes, IPV6_PREFIX_BYTES, bytes.length, (byte) 0);
    }
    return NetUtil.bytesToIpAddress(bytes);
  }

  /**
   * Returns the source that a proxy names in its X-Forwarded-For headers, or null if it names none.
   * The proxy appends the address that it saw, so every entry but the last is the client's claim.
   */
  static @Nullable String forwarded(List<String> headers) {
    if (headers.isEmpty()) {
      return null;
    }
    String list = headers.getLast();
    String last = list.substring(list.lastIndexOf(',') + 1).strip();
    try {
      // Without the IPv6 zone, which parsing would have to look up.
      return of(InetAddress.ofLiteral(last.split("%", 2)[0]));
    } catch (IllegalArgumentException notALiteral) {
      return null;
    }
  }
}
