package io.meshpay.mesh.fair;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts how often this process has reached the limits that have no metric of their own. The counts
 * are only ever exported, so no decision depends on them. Thread-safe and allocation-free.
 * docs/reference/limits.md describes each limit.
 */
@SuppressWarnings("ImmutableEnumChecker") // The constants are the process's counters.
public enum Limit {
  ACCOUNT_LOCK,
  CHAINS,
  CHANGE_MESSAGES,
  DTN_PAYMENTS,
  DTN_WAITING,
  HTTP_BODY,
  HTTP_CONNECTIONS,
  HTTP_MEMORY,
  HTTP_REQUESTS,
  HTTP_TIMEOUT,
  MACHINE_CALLS,
  MACHINE_CONNECTIONS,
  STUCK_ORDERS,
  TCP_BACKPRESSURE,
  TCP_CONNECTIONS,
  TCP_MEMORY,
  TCP_SLOW_READER,
  TLS_HANDSHAKES,
  UDP_PEERS,
  UDP_REQUESTS;

  private final AtomicLong count = new AtomicLong();

  /** Counts one request, message or connection that was refused, delayed or evicted. */
  public void reached() {
    count.incrementAndGet();
  }

  public long count() {
    return count.get();
  }
}
