package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.message.Message;

/**
 * Sends the requests of a {@link CatchUpSession} to its peer, and computes their retry deadlines.
 */
interface CatchUpRequests {
  /** A request is abandoned after this many attempts. */
  int ATTEMPTS_MAX = 5;

  /** Sends a request to the peer. Delivery is not guaranteed. */
  void send(Message.Request request);

  long nextRequestId();

  /** Reports that a response is overdue. Call it before the retry. */
  default void onTimeout() {}

  /**
   * Returns the deadline for a request that is sent now.
   *
   * @param attempt counted from 0
   */
  long deadlineMicros(int attempt);
}
