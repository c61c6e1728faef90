package io.meshpay.web.relay;

/**
 * A class of requests with its own queue and window on each link, so that no class delays another.
 *
 * <p>The windows keep the relay within one address's share at a node (docs/reference/limits.md).
 * Together they are below the 1,024 requests of a connection. Only the last three can contain an
 * ARRIVAL_REQUEST, and they add up to less than the 256 long polls of an address.
 */
enum Lane {
  /** Votes, confirmations, settlements and account reads. Below a gateway's share of 333. */
  PAYMENT(256),
  /** Reads of the history index, including polls that do not wait. */
  HISTORY(64),
  /** Brief polls for a payment that the relay has seen confirmed. */
  EXPECTED_ARRIVAL(48),
  LONG_POLL(128);

  private final int window;

  Lane(int window) {
    this.window = window;
  }

  /** Returns the maximum number of sent and unanswered requests. */
  int window() {
    return window;
  }
}
