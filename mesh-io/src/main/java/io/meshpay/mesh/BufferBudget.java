package io.meshpay.mesh;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the unsent responses and undecoded input of all connections of a TCP server together.
 * Above the limit, the source address that holds the most loses its largest connection.
 * Thread-safe.
 *
 * <p>Netty reports a finished write only to a listener, which would be allocated for each write.
 * There is therefore no running total. Instead, the buffers are measured whenever an eighth of the
 * limit has passed through them, so that is how far they can exceed it.
 */
final class BufferBudget {
  /** The limit, as a multiple of one connection's limit of unsent responses. */
  static final int FULL_CONNECTIONS = 16;

  private static final int CHECKS_PER_LIMIT = 8;

  private final long bytesMax;
  private final Map<TcpLink, String> sources = new ConcurrentHashMap<>();
  private final AtomicLong uncheckedBytes = new AtomicLong();

  BufferBudget(MeshLimits limits) {
    bytesMax = (long) FULL_CONNECTIONS * limits.outboundBytesMax();
  }

  /**
   * A connection's buffers.
   *
   * @param sourceBytes what its source holds once its larger connections are closed
   */
  private record Usage(TcpLink link, long bytes, long sourceBytes) {}

  /** Counts a connection until it closes. */
  void join(String source, TcpLink link) {
    sources.put(link, source);
    link.closeFuture().onComplete(_ -> sources.remove(link));
  }

  /** Records that a connection's buffers have grown, and closes connections if necessary. */
  void grew(int bytes) {
    long intervalBytes = bytesMax / CHECKS_PER_LIMIT;
    if (uncheckedBytes.addAndGet(bytes) >= intervalBytes
        && uncheckedBytes.getAndSet(0) >= intervalBytes) {
      enforce();
    }
  }

  private synchronized void enforce() {
    long excessBytes = -bytesMax;
    for (TcpLink link : sources.keySet()) {
      excessBytes += link.bufferedBytes();
    }
    if (excessBytes <= 0) {
      return;
    }
    for (Usage usage : inOrderOfEviction()) {
      if (excessBytes > 0 && usage.bytes() > 0) {
        usage.link().closeForMemory();
        excessBytes -= usage.bytes();
      }
    }
  }

  private List<Usage> inOrderOfEviction() {
    List<Usage> usages = new ArrayList<>();
    sources.keySet().forEach(link -> usages.add(new Usage(link, link.bufferedBytes(), 0)));
    usages.sort(Comparator.comparingLong(Usage::bytes));
    Map<String, Long> bytesBySource = new HashMap<>();
    usages.replaceAll(usage -> {
      String source = sources.getOrDefault(usage.link(), "");
      long sourceBytes = bytesBySource.merge(source, usage.bytes(), Long::sum);
      return new Usage(usage.link(), usage.bytes(), sourceBytes);
    });
    usages.sort(Comparator.comparingLong(Usage::sourceBytes).reversed());
    return usages;
  }
}
