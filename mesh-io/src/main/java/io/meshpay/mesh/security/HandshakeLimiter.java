package io.meshpay.mesh.security;

import io.meshpay.mesh.fair.FairShare;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.protocol.transport.Link;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The rate limit on handshake steps: signing a one-time key, and agreeing on a session. Each takes
 * about 0.1 ms of an event loop, and unauthenticated clients can request one. Thread-safe.
 *
 * <p>Ten sources can use up a fair share, because each takes half of what is left. A reserve
 * therefore gives every source a few steps of its own. It is only for connections, because the
 * address of a datagram can be forged; a client whose datagrams get no key falls back to TCP.
 */
final class HandshakeLimiter {
  private static final int SHARED_PER_SECOND = 1_000;
  private static final int RESERVE_PER_SECOND = 1_000;
  private static final int RESERVE_PER_SOURCE = 4;

  private final FairShare shared = new FairShare(SHARED_PER_SECOND);
  private final Map<Object, Integer> reserveBySource = new HashMap<>();
  private int reserveUsed;
  private long second;

  synchronized boolean tryAcquire(Link link, long nowNanos) {
    long now = TimeUnit.NANOSECONDS.toSeconds(nowNanos);
    if (now != second) {
      second = now;
      shared.clear();
      reserveBySource.clear();
      reserveUsed = 0;
    }
    if (shared.tryAcquire(Sender.ofLink(link))) {
      return true;
    }
    if (!link.isConnection()
        || reserveUsed == RESERVE_PER_SECOND
        || reserveBySource.getOrDefault(link.source(), 0) == RESERVE_PER_SOURCE) {
      return false;
    }
    reserveBySource.merge(link.source(), 1, Integer::sum);
    reserveUsed++;
    return true;
  }
}
