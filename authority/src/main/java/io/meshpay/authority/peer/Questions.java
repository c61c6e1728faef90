package io.meshpay.authority.peer;

import io.meshpay.protocol.message.Message;

/** How a {@link Retrieval} asks, and whom it asks. */
interface Questions {
  /** What isn't answered after so many is left out. */
  int ATTEMPTS_MAX = 5;

  /** Sends a request to the authority that is asked; it may get lost. */
  void ask(Message.Request request);

  long nextRequestId();

  /**
   * Until when the answer is waited for to what is asked now.
   *
   * @param attempt from 0
   */
  long dueAtMicros(int attempt);
}
