package io.meshpay.mesh;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Finds distinct loopback ports that are currently free for both TCP and UDP. They lie outside
 * Linux's ephemeral range, so they are likely to stay free. Another process may still take one, so
 * callers must retry with other ports.
 */
public final class FreePorts {
  private static final int FIRST = 16_384;

  /** The start of the ephemeral port range: the default of Linux's net.ipv4.ip_local_port_range. */
  static final int END = 32_768;

  private static final int ATTEMPTS_PER_PORT = 100;

  /**
   * An odd step visits every port of the range, whose size is a power of two, before it repeats
   * one. Separate calls therefore return different ports even if none is bound yet. Start and step
   * are random so that processes rarely choose the same port.
   */
  private static final int STEP = ThreadLocalRandom.current().nextInt() | 1;

  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt());

  private FreePorts() {}

  /** Finds {@code count} free ports. */
  public static List<Integer> onLoopback(int count) throws IOException {
    Set<Integer> ports = new LinkedHashSet<>();
    for (int attempt = 0; ports.size() < count; attempt++) {
      if (attempt == count * ATTEMPTS_PER_PORT) {
        throw new IOException("found only " + ports.size() + " of " + count + " free ports");
      }
      int port = FIRST + Math.floorMod(NEXT.getAndAdd(STEP), END - FIRST);
      if (isFree(port)) {
        ports.add(port);
      }
    }
    return List.copyOf(ports);
  }

  /** Finds {@code count} consecutive free ports, and returns the first. */
  public static int consecutiveOnLoopback(int count) throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS_PER_PORT; attempt++) {
      int first = onLoopback(1).getFirst();
      if (first + count <= END
          && IntStream.range(first, first + count).allMatch(FreePorts::isFree)) {
        return first;
      }
    }
    throw new IOException("found no " + count + " consecutive free ports");
  }

  private static boolean isFree(int port) {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (var stream = new ServerSocket(port, 1, loopback);
        var datagrams = new DatagramSocket(port, loopback)) {
      return stream.isBound() && datagrams.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
