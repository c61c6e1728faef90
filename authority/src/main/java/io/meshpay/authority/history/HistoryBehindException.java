package io.meshpay.authority.history;

import java.io.IOException;

/** Signals that an earlier epoch is still being indexed, so the request should be repeated. */
final class HistoryBehindException extends IOException {
  private static final long serialVersionUID = 1;

  HistoryBehindException() {
    super("the history of an earlier epoch is still being indexed");
  }
}
